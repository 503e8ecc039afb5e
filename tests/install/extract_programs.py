#!/usr/bin/env python3
"""Writes the manual's programs for CAF 1.x into a directory, and prints their paths as a CMake list.

usage: extract_programs.py SOURCE_DIR OUTPUT_DIR
"""

import pathlib
import sys

from snippets import manual_pages, programs


def extract(source, output):
    for page in manual_pages(source, "caf_1"):
        for number, text in enumerate(programs(page, "caf_1", line_markers=False), 1):
            path = output / f"{page.parent.name}_{page.stem}_{number}.cpp"
            if not path.exists() or path.read_text("utf-8") != text:  # Only changed programs are recompiled.
                path.write_text(text, "utf-8")
            yield str(path)


if __name__ == "__main__":
    print(";".join(extract(*map(pathlib.Path, sys.argv[1:]))), end="")
