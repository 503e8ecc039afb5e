"""A temporary checkout with the project's scripts, and nothing to compile."""

import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
SETTINGS = ("CI", "CXX", "CMAKE_PREFIX_PATH", "CAF_GOSSIP_JOBS", "CAF_GOSSIP_POSTGRES_BIN", "CAF_GOSSIP_SEED",
            "CAF_GOSSIP_CAF_1_PREFIX")


class CheckoutTest(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.root = pathlib.Path(directory.name).resolve()
        for name in ("scripts", ".ci"):
            shutil.copytree(ROOT / name, self.root / name)
        self.environment = {name: value for name, value in os.environ.items() if name not in SETTINGS}
        self.environment["PATH"] = f"{self.root}/bin:{os.environ['PATH']}"

    def write(self, name, text):
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def write_program(self, name, commands):
        self.write(name, f"#!/bin/sh\n{commands}\n").chmod(0o755)

    def commit(self):
        """Commits all files, and returns the commit."""
        self.write(".gitignore", "build/\nbin/\n__pycache__/\n")
        self.output("git", "init", "--quiet")
        self.output("git", "add", "--all")
        self.output("git", "-c", "user.name=test", "-c", "user.email=test@example.org", "-c", "commit.gpgSign=false",
                    "commit", "--quiet", "--allow-empty", "--message=test")
        return self.output("git", "rev-parse", "HEAD").strip()

    def release(self):
        """Makes the present files the last release."""
        self.write(".ci/released", self.commit() + "\n")
        self.commit()

    def restrict_path(self, *programs):
        (self.root / "bin").mkdir(exist_ok=True)
        for program in programs:
            (self.root / "bin" / program).symlink_to(shutil.which(program))
        self.environment["PATH"] = str(self.root / "bin")

    def output(self, *command, status=0, **environment):
        result = subprocess.run(command, cwd=self.root, env={**self.environment, **environment}, text=True,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(result.returncode, status, result.stdout)
        return result.stdout
