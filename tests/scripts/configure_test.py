#!/usr/bin/env python3
"""How a build chooses its tools, and what it says about missing ones."""

import os
import shutil
import unittest

from checkout import ROOT, CheckoutTest


class Configure(CheckoutTest):
    def configure(self, *options, **arguments):
        return self.output(ROOT / "scripts/configure", "demo", self.root / "build", *options, **arguments)

    def test_names_missing_programs(self):
        self.restrict_path("bash", "dirname", "cmake")
        self.assertIn("not on the PATH: ninja python3", self.configure(status=1))

    def test_names_all_missing_libraries(self):
        output = self.configure(*(f"-DCMAKE_DISABLE_FIND_PACKAGE_{name}=ON" for name in ("CAF", "CLI11")), status=1)
        self.assertIn("libcaf-dev", output)
        self.assertIn("libcli11-dev", output)

    def test_follows_a_changed_compiler_without_werror(self):
        compiler = os.environ.get("CXX") or shutil.which("g++") or shutil.which("clang++")
        for name in ("first-c++", "second-c++"):
            self.write_program(f"bin/{name}", f'exec {compiler} "$@"')
            self.configure("-DCAF_GOSSIP_CORE_ONLY=ON", CXX=name,
                           CMAKE_PREFIX_PATH=os.environ.get("CMAKE_PREFIX_PATH", ""))
            commands = (self.root / "build/compile_commands.json").read_text()
            self.assertIn(name, commands)
            self.assertNotIn("-Werror", commands)

    def test_limits_the_compilers(self):
        self.configure("-DCAF_GOSSIP_CORE_ONLY=ON", CAF_GOSSIP_JOBS="7",
                       CMAKE_PREFIX_PATH=os.environ.get("CMAKE_PREFIX_PATH", ""))
        self.assertIn("caf_gossip_compilers\n  depth = 7", (self.root / "build/CMakeFiles/rules.ninja").read_text())
        self.assertIn("pool = caf_gossip_compilers", (self.root / "build/build.ninja").read_text())


if __name__ == "__main__":
    unittest.main()
