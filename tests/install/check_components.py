#!/usr/bin/env python3
"""Checks what is compiled, installed and found with and without the layers above caf_gossip::cluster.

usage: check_components.py SOURCE_DIR CXX CAF_DIR

Nothing is compiled: projects are only configured, and placeholders are installed instead of the libraries.
"""

import os
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

SOURCE, CXX, CAF_DIR = sys.argv[1:]
CLUSTER = {"core", "wire", "net", "cluster"}
ACTORS = CLUSTER | {"entity_core", "actors"}
NO_DATABASES = [f"-DCMAKE_DISABLE_FIND_PACKAGE_{name}=ON" for name in ("SQLite3", "PostgreSQL")]
PROJECT = """cmake_minimum_required(VERSION 3.25)
project(user LANGUAGES CXX)
{body}
"""
LIST_TARGETS = """
get_directory_property(targets IMPORTED_TARGETS)
message(STATUS "${targets}")
"""


class Components(unittest.TestCase):
    def setUp(self) -> None:
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.work = Path(directory.name)
        self.build = self.work / "build"
        self.prefix = self.work / "prefix"

    def output(self, *command: object, succeeds: bool = True) -> str:
        done = subprocess.run(list(map(str, command)), text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode == 0, succeeds, done.stdout)
        return " ".join(done.stdout.split())

    def configure(self, source: object, build: Path, *options: str, succeeds: bool = True) -> str:
        return self.output("cmake", "-S", source, "-B", build, "-G", "Ninja", f"-DCMAKE_CXX_COMPILER={CXX}",
                           f"-DCAF_DIR={CAF_DIR}", *options, succeeds=succeeds)

    def configure_user(self, body: str, build: Path, *options: str, succeeds: bool = True) -> str:
        (self.work / "CMakeLists.txt").write_text(PROJECT.format(body=body))
        (self.work / "main.cpp").touch()
        return self.configure(self.work, build, *options, succeeds=succeeds)

    def compiled(self, target: str = "all") -> set[str]:
        commands = self.output("ninja", "-C", self.build, "-t", "commands", target)
        return set(re.findall(r"-o \S*CMakeFiles/(?:caf_gossip_)?(\w+)\.dir/", commands))

    def configure_with_placeholders(self, preset: str, *options: str) -> None:
        self.configure(SOURCE, self.build, "--preset", preset, "-DCAF_GOSSIP_TOOLS=OFF", "-DCAF_GOSSIP_TESTS=OFF",
                       "-DCMAKE_SKIP_RPATH=ON", "-DCMAKE_INSTALL_LIBDIR=lib", *options)
        targets = self.output("ninja", "-C", self.build, "-t", "targets", "all")
        for library in re.findall(r"(\w+/libcaf_gossip_\S+):", targets):
            (self.build / library).write_text("placeholder")

    def install(self, *options: str) -> str:
        return self.output("cmake", "--install", self.build, "--prefix", self.prefix, *options)

    def find(self, arguments: str, succeeds: bool = True) -> str:
        return self.configure_user(f"find_package(caf_gossip REQUIRED {arguments})" + LIST_TARGETS, self.work / "user",
                                   f"-DCMAKE_PREFIX_PATH={self.prefix}", *NO_DATABASES, succeeds=succeeds)

    def found(self, arguments: str = "") -> set[str]:
        return set(re.findall(r"caf_gossip::(\w+)", self.find(arguments)))

    def check_cluster_installation(self) -> None:
        for arguments in "", "COMPONENTS cluster", "COMPONENTS cluster OPTIONAL_COMPONENTS actors postgres":
            self.assertEqual(self.found(arguments), CLUSTER)
        for component in "actors", "postgres", "test_kit":
            self.assertIn(f"component {component}: it needs the full library",
                          self.find(f"COMPONENTS {component}", succeeds=False))
        self.assertEqual([path.name for path in self.prefix.rglob("*.pc")], ["caf_gossip-cluster.pc"])
        self.assertNotRegex((self.prefix / "lib/pkgconfig/caf_gossip-cluster.pc").read_text(), "caf_io|_actors|sqlite")
        headers = {path.name for path in self.prefix.rglob("*.hpp")}
        self.assertEqual(headers & {"cluster_main.hpp", "main.hpp", "entities.hpp"}, {"cluster_main.hpp"})

    def test_cluster_preset(self) -> None:
        self.configure(SOURCE, self.build, "--preset", "install-cluster", *NO_DATABASES)
        self.assertEqual(self.compiled(), CLUSTER | {"gossipctl"})
        self.configure_with_placeholders("install-cluster")
        self.install()
        self.check_cluster_installation()

    def test_cluster_only_refuses_what_it_cannot_build(self) -> None:
        for name in "CORE_ONLY", "TESTS", "EXAMPLES", "BENCHMARKS", "SIMULATOR", "POSTGRES":
            text = self.configure(SOURCE, self.build, "-UCAF_GOSSIP_*", "-DCAF_GOSSIP_CLUSTER_ONLY=ON",
                                  f"-DCAF_GOSSIP_{name}=ON", succeeds=False)
            self.assertIn(f"cannot be combined with CAF_GOSSIP_{name}", text)
        self.configure(SOURCE, self.build, "-UCAF_GOSSIP_*", "-DCAF_GOSSIP_CLUSTER_ONLY=ON")
        self.assertEqual(self.compiled(), CLUSTER | {"gossipctl"})

    def test_core_preset(self) -> None:
        self.configure_with_placeholders("core-only")
        self.install()
        self.assertEqual(self.found(), {"core"})

    def test_packages_add_up_to_the_full_library(self) -> None:
        self.configure_with_placeholders("install", "-DBUILD_SHARED_LIBS=ON", *NO_DATABASES)
        self.install("--component", "cluster_library")
        self.install("--component", "cluster_development")
        self.check_cluster_installation()
        # Two packages must not own the same file.
        for component in "library", "development":
            self.assertNotRegex(self.install("--component", component), r"Up-to-date: \S+\.(hpp|cmake|pc|so)")
        self.assertEqual(self.found(), ACTORS)
        self.assertEqual(self.found("COMPONENTS actors"), ACTORS)
        self.assertEqual(self.found("COMPONENTS cluster"), CLUSTER)

    def test_linker_script_replaces_the_link_of_an_earlier_version(self) -> None:
        self.configure_with_placeholders("install", "-DBUILD_SHARED_LIBS=ON", *NO_DATABASES)
        earlier = self.prefix / "lib/libcaf_gossip_actors.so.0.5"
        earlier.parent.mkdir(parents=True)
        earlier.write_text("earlier library")
        generated = next(self.build.glob("linker_script/*/*")).stat()
        os.utime(earlier, ns=(generated.st_atime_ns, generated.st_mtime_ns))
        script = self.prefix / "lib/libcaf_gossip_actors.so"
        script.symlink_to(earlier.name)
        self.install()
        self.assertEqual(earlier.read_text(), "earlier library")
        libraries = dict(re.findall(r"(libcaf_gossip_(\w+)\.so\S+)", script.read_text()))
        self.assertEqual(set(libraries.values()), {"actors", "entity_core", "cluster"})
        for library in libraries:
            self.assertEqual((script.parent / library).read_text(), "placeholder")

    def test_subproject_compiles_only_what_it_links(self) -> None:
        body = f"""
include(FetchContent)
FetchContent_Declare(caf_gossip SOURCE_DIR "{SOURCE}")
FetchContent_MakeAvailable(caf_gossip)
add_executable(user main.cpp)
target_link_libraries(user PRIVATE caf_gossip::cluster)
foreach(layer IN ITEMS actors test_kit)
  add_executable(${{layer}}_user EXCLUDE_FROM_ALL main.cpp)
  target_link_libraries(${{layer}}_user PRIVATE caf_gossip::${{layer}})
endforeach()"""
        self.configure_user(body, self.build)
        self.assertEqual(self.compiled(), CLUSTER | {"user"})
        self.assertEqual(self.compiled("actors_user"), ACTORS | {"sqlite", "actors_user"})
        self.assertEqual(self.compiled("test_kit_user"), ACTORS | {"sqlite", "test_kit", "test_kit_user"})
        self.configure_user(body, self.build, "-DCAF_GOSSIP_INSTALL=ON")
        self.assertGreater(self.compiled(), ACTORS | {"sqlite", "test_kit"})


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
