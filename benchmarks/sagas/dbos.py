"""Installs DBOS into a build directory, in the versions of dbos/package-lock.json."""

import json
import os
import pathlib
import shutil
import subprocess

SOURCES = pathlib.Path(__file__).resolve().parent / "dbos"
NODEJS_MIN = 20  # the major version that DBOS requires
# `scripts/bootstrap --nodejs` installs into the first directory.
PATH = os.pathsep.join([str(SOURCES.parents[2] / "build/nodejs/bin"), *os.get_exec_path()])


class Dbos:
    def __init__(self, build: pathlib.Path) -> None:
        node, npm = (shutil.which(program, path=PATH) for program in ("node", "npm"))
        nodejs_version = subprocess.check_output([node, "--version"], text=True).strip("v\n") if node else "0"
        if not node or not npm or int(nodejs_version.split(".")[0]) < NODEJS_MIN:
            raise SystemExit(f"DBOS needs npm and Node.js {NODEJS_MIN} or later; run: scripts/bootstrap --nodejs")
        directory = build / "dbos"
        lock, installed_lock = (SOURCES / "package-lock.json").read_text(), directory / "installed-lock.json"
        shutil.copytree(SOURCES, directory, dirs_exist_ok=True)
        if not installed_lock.exists() or installed_lock.read_text() != lock:
            installed_lock.unlink(missing_ok=True)
            if subprocess.call([npm, "ci", "--ignore-scripts", "--no-audit", "--no-fund"], cwd=directory,
                               env=os.environ | {"PATH": PATH}) != 0:
                raise SystemExit(f"`npm ci` has failed in {directory}; it needs the npm registry")
            installed_lock.write_text(lock)
        package = json.loads((directory / "node_modules/@dbos-inc/dbos-sdk/package.json").read_text())
        self.description = f"DBOS {package['version']} on Node.js {nodejs_version}"
        self.command = [node, str(directory / "node.js")]
