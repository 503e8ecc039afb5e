#!/usr/bin/env python3
"""Follows each tutorial of the manual in one shell, and compares the output with that of the page.

usage: check_tutorial.py BUILD_DIR [CXX [CXX_FLAGS [CAF_DIR [PAGE...]]]]
       check_tutorial.py --verbatim [RELEASE]

The first form installs BUILD_DIR into a temporary prefix instead of running the block with the title "Install".
The second form needs root. It runs the first tutorial of the last commit in a fresh Debian (default: bookworm).

A block `sh` is run. A block `text` is the end of the output of the block before it; there `…` matches
any text within a line. Any other block is saved under the file name that ends the sentence before it.
check_snippets.py compiles the C++ blocks that have no file name.
All steps after the installation run in their own network, mount and process namespaces.
"""

import dataclasses
import os
import pathlib
import re
import shlex
import subprocess
import sys
import tempfile

from snippets import TUTORIALS, read_blocks

ROOT = pathlib.Path(__file__).resolve().parents[2]
MARKER = "@@ next step"
SKIPPED = 77
NAMESPACES = ["--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"]
# Unlike `set -e` alone, this also stops at a failure on the left of `&&` in a block's last command.
END_OF_STEP = '(exit $?)\n'


@dataclasses.dataclass
class Step:
    commands: str
    is_installation: bool = False
    expected: str = ""


def read_steps(page):
    steps = []
    for block in read_blocks(page):
        if block.language == "sh":
            steps.append(Step(block.text, block.title == "Install"))
        elif block.language == "text":
            steps[-1].expected = block.text
        elif block.file:
            steps.append(Step(f"cat > {block.file} <<'END_OF_FILE'\n{block.text}END_OF_FILE\n"))
    if not any(step.expected for step in steps):
        sys.exit(f"{page.name} shows no output")
    return steps


def script(steps):
    return "set -e -o pipefail\n" + "".join(
        f"echo '{MARKER}'\n{step.commands}{END_OF_STEP}" for step in steps)


def isolated(steps, hide_run=True):
    """The command that runs the steps without touching the ports and namespaces of this machine."""
    user = [] if os.geteuid() == 0 else ["--user", "--map-root-user"]
    setup = "mount -t tmpfs tmpfs /run || exit\n" if hide_run else ""  # /run/netns has the names.
    setup += "ip link set lo up || exit\n"
    return ["unshare", *user, *NAMESPACES, "bash", "-c", setup + script(steps)]


def matches(expected, output):
    """Does the output end with these lines? The width of columns does not matter."""
    wanted = [" ".join(line.split()) for line in expected.splitlines()]
    found = [" ".join(line.split()) for line in output.splitlines()][-len(wanted):]
    return len(found) == len(wanted) and all(
        re.fullmatch(".*".join(map(re.escape, pattern.split("…"))), line)
        for pattern, line in zip(wanted, found))


def follow(command, steps, seconds, environment=None, directory=None):
    done = subprocess.run(command, env=environment, cwd=directory, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          encoding="utf-8", errors="replace", timeout=seconds, check=False)
    before, *outputs = done.stdout.split(MARKER + "\n")
    print(before, end="")
    for step, output in zip(steps, outputs):
        print(f"$ {step.commands.splitlines()[0]}\n{output}", end="", flush=True)
    if done.returncode != 0 or len(outputs) != len(steps):
        sys.exit(f"step {len(outputs)} of {len(steps)} failed with exit code {done.returncode}")
    for step, output in zip(steps, outputs):
        if step.expected and not matches(step.expected, output):
            sys.exit(f"{step.commands}printed:\n{output}but the tutorial shows:\n{step.expected}")
    print(f"all {len(steps)} steps of the tutorial work")


def check_build(work, build_dir, cxx="c++", flags="", caf_dir="", *pages):
    prefix = work / "prefix"
    environment = {**os.environ, "HOME": str(work), "CXX": cxx, "CAF_DIR": caf_dir,
                   "CXXFLAGS": f"{flags} -Werror=deprecated-declarations", "CMAKE_PREFIX_PATH": str(prefix),
                   "PATH": f"{prefix}/bin:{os.environ['PATH']}:/usr/sbin"}
    if subprocess.run(isolated([]), env=environment, check=False).returncode != 0:
        print("skipped: the tutorial needs iproute2 and the permission to create namespaces")
        sys.exit(SKIPPED)
    subprocess.run(["cmake", "--install", build_dir, "--prefix", prefix], check=True, stdout=subprocess.DEVNULL)
    for page in pages or TUTORIALS:
        print(page, flush=True)
        steps = [step for step in read_steps(ROOT / page) if not step.is_installation]
        follow(isolated(steps), steps, 540, environment, tempfile.mkdtemp(dir=work))


def check_verbatim(work, release="bookworm"):
    clone = work / "caf_gossip"  # A new clone has no Debian root from an earlier run.
    subprocess.run(["git", "clone", "--quiet", ROOT, clone], check=True)
    steps = read_steps(clone / TUTORIALS[0])
    installation = [step for step in steps if step.is_installation]
    rest = [step for step in steps if not step.is_installation]
    commands = script(installation) + shlex.join(isolated(rest, hide_run=False))
    follow([clone / "scripts/in_debian", release, "bash", "-c", commands], installation + rest, 7200)


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory(prefix="tutorial-") as directory:
        if sys.argv[1] == "--verbatim":
            check_verbatim(pathlib.Path(directory), *sys.argv[2:])
        else:
            check_build(pathlib.Path(directory), *sys.argv[1:])
