#!/usr/bin/env python3
"""Checks that each wrong use in diagnostics.cpp gives one diagnostic, with the expected sentence.

usage: check_diagnostics.py CXX INCLUDE_DIRECTORY...

The headers count as system headers, as they do once they are installed: compilers report no warnings inside those."""

import os
import pathlib
import re
import subprocess
import sys

SOURCE = pathlib.Path(__file__).with_name("diagnostics.cpp")


def check(command, macro):
    """Returns the problems of one variant of the file."""
    def run(*options):
        return subprocess.run([*command, f"-D{macro}", *options, SOURCE], text=True, capture_output=True,
                              env={**os.environ, "LC_ALL": "C"})

    expected = re.findall(r"\(void\).*// (error|warning): (.*)", run("-E", "-C").stdout.split("void host(")[-1])
    compiled = run("-fsyntax-only", "-Wall", "-Wextra")
    output = compiled.stderr
    given = re.findall(r"^(\S+:\d+):\d+: (?:fatal )?(error|warning): (.*)", output, re.MULTILINE)
    # clang warns twice of one call: for the template, and for its instance.
    warnings = {line: (kind, text) for line, kind, text in given if kind == "warning"}
    unexpected = [*warnings.values(), *((kind, text) for _, kind, text in given if kind == "error")]
    if macro == "RIGHT_USES":
        problems = ["it does not compile"] if compiled.returncode else []
    else:
        problems = [] if expected else ["nothing is expected"]
    for kind, text in expected:
        if found := next((item for item in unexpected if item[0] == kind and text in item[1]), None):
            unexpected.remove(found)
        else:
            problems.append(f"missing {kind}: {text}")
    problems += [f"unexpected {kind}: {text}" for kind, text in unexpected]
    print(f"{macro}: {len(expected)} diagnostics expected", *problems, *([output] if problems else []), sep="\n")
    return problems


def main(cxx, *directories):
    command = [cxx, "-std=c++20", *(f"-isystem{directory}" for directory in directories)]
    if "clang" in subprocess.check_output([cxx, "--version"], text=True):
        command.append("-ferror-limit=0")  # It would stop after 20 errors.
    return any([check(command, macro) for macro in ("RIGHT_USES", "WRONG_USES", "MISSING_INCLUDE")])


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
