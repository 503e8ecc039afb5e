"""Plain memberlist, as memberlist_node.go runs it."""

import os
import shutil
import subprocess
from pathlib import Path

HERE = Path(__file__).resolve().parent


class Memberlist:
    name = "memberlist"
    is_peer = True

    def __init__(self, program):
        self.program = program
        self.address = None

    def command(self, name, index, seed):
        return [self.program, name, "127.0.0.1", "0", *([seed] if seed else [])]

    def event_of(self, line):
        kind, what = (line.decode().split() + ["", ""])[:2]
        if kind not in ("ready", "sees", "failed"):
            return None
        if kind == "ready":
            self.address = self.address or what
            return "ready"
        return (kind, what)


def build_memberlist(folder):
    """Returns the program, or nothing when Debian's golang-github-hashicorp-memberlist-dev is missing."""
    program = f"{folder}/memberlist_node"
    command = ["go", "build", "-o", program, str(HERE / "memberlist_node.go")]
    where = {"GO111MODULE": "off", "GOPATH": "/usr/share/gocode", "GOCACHE": f"{folder}/cache"}
    if shutil.which("go") and subprocess.run(command, env={**os.environ, **where}, check=False).returncode == 0:
        return program
    print("without memberlist, which needs golang-go and golang-github-hashicorp-memberlist-dev")
    return None
