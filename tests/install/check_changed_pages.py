#!/usr/bin/env python3
"""Checks the programs and tutorials of only those pages whose code has changed since they last passed.

usage: check_changed_pages.py RECORD SEAM BUILD_DIR   checks the changed pages, and records them if they pass
       check_changed_pages.py RECORD SEAM             records all pages; after install.snippets and install.tutorial

SEAM is caf_1 or caf_0_17. The record does not cover the library: a changed library needs the two tests.
"""

import dataclasses
import hashlib
import pathlib
import re
import subprocess
import sys

from check_snippets import SETTINGS
from snippets import TUTORIALS, first_block, manual_pages, programs, read_blocks

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[1]


def digests(seam):
    """For each page with code, a digest of all that the two tests read for it."""
    found = {}
    for page in manual_pages(ROOT, seam):
        name = str(page.relative_to(ROOT))
        code = programs(page, seam, line_markers=False)
        if name in TUTORIALS:
            code += [dataclasses.replace(block, line=0) for block in read_blocks(page)]
        if page.name in SETTINGS and code:
            _, settings_page, language, _ = SETTINGS[page.name]
            code += [first_block(ROOT / settings_page, language)]
        if code:
            found[name] = hashlib.sha256(repr([first_block(ROOT / "README.md", "cmake"), code]).encode()).hexdigest()
    return found


def check(pages, seam, build):
    cache = dict(re.findall(r"(?m)^(\w+):\w+=(.*)$", (build / "CMakeCache.txt").read_text("utf-8")))
    compiler, flags = cache["CMAKE_CXX_COMPILER"], cache["CMAKE_CXX_FLAGS"]
    caf_dir = "" if cache.get("CAF_DIR", "").endswith("NOTFOUND") else cache.get("CAF_DIR", "")
    commands = [[HERE / "check_snippets.py", ROOT, build, build / "changed_pages", compiler, flags, seam, caf_dir,
                 *pages]]
    if tutorials := [page for page in pages if page in TUTORIALS]:
        commands.append([HERE / "check_tutorial.py", build, compiler, flags, caf_dir, *tutorials])
    if any(subprocess.call([sys.executable, *command]) != 0 for command in commands):
        sys.exit("check_changed_pages: error: a changed page has failed")


def main(record, seam, build=None):
    record, current = pathlib.Path(record), digests(seam)
    if build:
        passed = record.read_text().split() if record.exists() else []
        changed = [page for page, digest in current.items() if digest not in passed]
        print(f"check_changed_pages: {seam}:", " ".join(changed) or "no code has changed", flush=True)
        if changed:
            check(changed, seam, pathlib.Path(build).resolve())
    record.write_text("".join(f"{digest} {page}\n" for page, digest in current.items()))


if __name__ == "__main__":
    if len(sys.argv) not in (3, 4):
        sys.exit(__doc__)
    main(*sys.argv[1:])
