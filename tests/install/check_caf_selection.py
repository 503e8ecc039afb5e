#!/usr/bin/env python3
"""Checks which installation of CAF the build and the installed package select or refuse.

usage: check_caf_selection.py SOURCE_DIR BUILD_DIR CXX CAF_VERSION

The installations consist of a version number and empty files, so projects are only configured.
"""

import os
import pathlib
import subprocess
import sys
import tempfile

PROJECT = """cmake_minimum_required(VERSION 3.25)
project(user LANGUAGES CXX)
{find}
set(targets "")
foreach(target IN ITEMS CAF::io caf_gossip::actors)
  if(TARGET ${{target}})
    string(APPEND targets " ${{target}}")
  endif()
endforeach()
message(STATUS "targets:${{targets}}.")
"""
WITHOUT_IO = "targets: caf_gossip::actors."


def write(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


def caf_package(work, version):
    """Returns the prefix of a CAF that has a package configuration, and no caf_io."""
    prefix = work / f"package-{version}"
    write(prefix / "lib/cmake/CAF/CAFConfig.cmake", "add_library(CAF::core INTERFACE IMPORTED)\n")
    write(prefix / "lib/cmake/CAF/CAFConfigVersion.cmake",
          f"set(PACKAGE_VERSION {version})\nset(PACKAGE_VERSION_COMPATIBLE TRUE)\n")
    return prefix


def caf_files(work, version):
    """Returns the prefix of a CAF that has no package configuration, and no caf_io."""
    prefix = work / f"files-{version}"
    write(prefix / "include/caf/actor_system.hpp", "")
    write(prefix / "include/caf/detail/build_config.hpp", f'#define CAF_VERSION 0100\n#define CAF_VERSION_STR "{version}"\n')
    write(prefix / "include/caf/resumable.hpp", "resume_result resume();\n")
    write(prefix / "lib/libcaf_core.so", "")
    return prefix


def main(source, build_dir, cxx, built_with, work):
    # Each case names its own CAF.
    environment = {name: value for name, value in os.environ.items()
                   if name not in ("CMAKE_PREFIX_PATH", "CAF_DIR", "CAF_ROOT")}
    failures = []
    # CMake searches the install prefix like a prefix of the system.
    system_caf = caf_package(work, "1.9.0")

    def check(find, prefixes, succeeds, expected, *options):
        # All cases share the build directory, so the compiler is detected once.
        write(work / "user/CMakeLists.txt", PROJECT.format(find=find))
        done = subprocess.run(["cmake", "-S", work / "user", "-B", work / "build", "-G", "Ninja", "-UCAF_*",
                               f"-DCMAKE_CXX_COMPILER={cxx}", f"-DCMAKE_PREFIX_PATH={';'.join(map(str, prefixes))}",
                               f"-DCMAKE_INSTALL_PREFIX={system_caf}", *options],
                              text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, env=environment)
        if (done.returncode == 0) != succeeds or expected not in " ".join(done.stdout.split()):
            failures.append(f"{find} with {prefixes}: expected '{expected}', got {done.returncode}:\n{done.stdout}")

    part = f'add_subdirectory("{source}" caf_gossip)'
    for version in "0.17.5", "0.18.7", "1.0.2", "2.0.0":
        check(part, [caf_package(work, version)], False, f"CAF {version} is not supported; expected 1.x")
    check(part, [caf_package(work, "0.17.6")], False, "Found CAF 0.17.6, but this build requires CAF 1.x",
          "-DCAF_GOSSIP_REQUIRE_CAF=1")
    check(part, [caf_package(work, "1.1.0")], False, "Found CAF 1.1.0, but this build requires CAF 0.17.x",
          "-DCAF_GOSSIP_REQUIRE_CAF=0.17")
    check(part, [caf_package(work, "1.1.0")], False, "expected 1, 0.17 or nothing", "-DCAF_GOSSIP_REQUIRE_CAF=2")
    development = caf_files(work / "development", "1.1.0")
    write(development / "include/caf/resumable.hpp", "void resume();\n")
    check(part, [development], False, "Found CAF's development branch")
    # The system's CAF is taken only if no named prefix has a CAF, with or without a package configuration.
    check(part, [], True, "Found CAF 1.")
    check(part, [caf_files(work, "0.17.6")], True, "Found CAF 0.17.6")
    # The caf_io of another installation is never taken.
    write(work / "other/lib/libcaf_io.so", "")
    check(part, [caf_package(work, "1.2.0"), work / "other"], True, WITHOUT_IO)
    check(part, [caf_files(work, "1.1.0"), work / "other"], True, WITHOUT_IO)

    installed = work / "installed"
    subprocess.run(["cmake", "--install", build_dir, "--prefix", installed], check=True, stdout=subprocess.DEVNULL)
    package = "find_package(caf_gossip REQUIRED)"
    for version in "0.17.6" if built_with.startswith("1.") else "1.1.0", "1.0.2", "2.0.0":
        check(package, [installed, caf_package(work, version)], False,
              f"caf_gossip was built for CAF {built_with}, but found CAF {version}")
    check(package, [installed, development], False, "Found CAF's development branch")
    check(package, [installed, caf_package(work, built_with)], True, WITHOUT_IO)
    return "\n".join(failures) or None


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as directory:
        sys.exit(main(*sys.argv[1:], pathlib.Path(directory)))
