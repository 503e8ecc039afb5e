#!/usr/bin/env python3
"""Copies examples out of the source tree, builds each against an installation, and runs it and its tests.

usage: check_examples.py BUILD_DIR EXAMPLE_DIR... -DOPTION=VALUE...
"""

import pathlib
import shutil
import sys
import tempfile

from check_snippets import run


def check_example(example, work, options):
    copy = shutil.copytree(example, work / example.name)
    build = copy / "build"
    run("cmake", "-S", copy, "-B", build, "-G", "Ninja", f"-DCMAKE_PREFIX_PATH={work / 'prefix'}", *options)
    run("cmake", "--build", build)
    if "--gossip.seeds" not in run(build / example.name, "--long-help", cwd=copy):
        sys.exit(f"{example.name} does not list its settings")
    if any(copy.glob("*_test.cpp")):
        run("ctest", "--test-dir", build, "--output-on-failure", "--no-tests=error")
    print(f"{example.name} builds when it is copied")


def main(build_dir, *arguments):
    options = [argument for argument in arguments if argument.startswith("-D")]
    examples = [pathlib.Path(argument) for argument in arguments if argument not in options]
    if not examples:
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory() as directory:
        work = pathlib.Path(directory)
        run("cmake", "--install", build_dir, "--prefix", work / "prefix")
        for example in examples:
            check_example(example, work, options)


if __name__ == "__main__":
    main(*sys.argv[1:])
