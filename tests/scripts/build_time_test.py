#!/usr/bin/env python3
"""What a tiny project with our CMake modules compiles again: in another checkout, and after an edit."""

import re
import shutil
import sys
import unittest

from checkout import ROOT, CheckoutTest

FILES = {
    "CMakeLists.txt": """
cmake_minimum_required(VERSION 3.25)
project(tiny LANGUAGES CXX)
include(cmake/CafGossipBuildTime.cmake)
include(cmake/CafGossipTarget.cmake)
add_executable(test_tiny library/first.cpp library/second.cpp library/main.cpp)
set_target_properties(test_tiny PROPERTIES RUNTIME_OUTPUT_DIRECTORY tests)
target_include_directories(test_tiny PRIVATE .)
caf_gossip_options(test_tiny)
caf_gossip_precompile(test_tiny tiny)
""",
    "cmake/precompiled/tiny.hpp": '#include <cstdio>\n#include "library/shared.hpp"\n',
    "library/shared.hpp": "#pragma once\nconstexpr int shared = 1;\nint first();\nint second();\n",
    "library/first.cpp": '#include "library/shared.hpp"\nint first() { return 1; }\n',
    "library/second.cpp": '#include "library/shared.hpp"\nint second() { return 1; }\n',
    "library/main.cpp": 'int main() { std::printf("result %d%d%d %s\\n", shared, first(), second(), __FILE__); }\n',
}


class BuildTime(CheckoutTest):
    def setUp(self):
        super().setUp()
        shutil.copytree(ROOT / "cmake", self.root / "cmake")
        shutil.copy(ROOT / "CMakePresets.json", self.root)
        self.write_program("scripts/bootstrap", "")
        for name, text in FILES.items():
            self.write(name, text)
        self.commit()
        self.environment.update(CCACHE_DIR=str(self.root / "build/cache"), CXX="clang++")

    def edit(self, name, value):
        self.write(name, FILES[name].replace("1;", f"{value};"))

    def compiled(self, result):
        """Runs the program, and returns the sources that the build has compiled for it."""
        output = self.output("scripts/test", "tiny")
        self.assertIn(f"result {result} library/main.cpp\n", output)
        return re.findall(r"Building CXX object \S*/(\S+)\.o", output)

    def cache_hits(self):
        return sum(map(int, re.findall(r"(?m)^\w+_cache_hit\s(\d+)", self.output("ccache", "--print-stats"))))

    def test_another_checkout_compiles_only_what_differs(self):
        self.compiled("111")
        self.output("git", "clone", "--quiet", ".", "build/another")
        self.root /= "build/another"
        self.compiled("111")
        self.assertEqual(self.cache_hits(), 1)
        self.edit("library/shared.hpp", 2)  # Only the precompiled header has changed for main.cpp.
        self.compiled("211")
        self.assertEqual(self.cache_hits(), 1)

    def test_ci_takes_objects_from_other_builds_and_still_fails_on_their_warnings(self):
        self.compiled("111")
        self.output("scripts/configure", "dev", "build/dev", "-DCAF_GOSSIP_WERROR=ON")
        self.compiled("111")
        self.assertEqual(self.cache_hits(), 1)
        self.write("library/first.cpp", "int first() { int unused; return 1; }\n")
        self.commit()
        self.output("scripts/configure", "dev", "build/dev", "-DCAF_GOSSIP_WERROR=OFF")
        self.compiled("111")
        self.output("scripts/configure", "dev", "build/dev", "-DCAF_GOSSIP_WERROR=ON")
        self.assertIn("unused variable", self.output("scripts/test", "tiny", status=1))

    def test_an_edited_source_leaves_its_unit_until_it_is_committed(self):
        self.compiled("111")
        self.edit("library/second.cpp", 2)
        self.assertCountEqual(self.compiled("112"), ["second.cpp", "unity_0_cxx.cxx"])
        self.edit("library/second.cpp", 3)
        self.assertEqual(self.compiled("113"), ["second.cpp"])
        self.commit()
        self.assertEqual(self.compiled("113"), ["unity_0_cxx.cxx"])


if __name__ == "__main__":
    if not shutil.which("ccache") or not shutil.which("clang++"):
        print("skipped: this test needs ccache and clang++")
        sys.exit(77)
    unittest.main()
