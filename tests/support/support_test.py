#!/usr/bin/env python3
"""Tests the helpers that decide whether a Python test waits, fails or is skipped."""
import os
import pathlib
import subprocess
import sys
import unittest
from unittest import mock

import timing


def run_python(code, **environment):
    result = subprocess.run([sys.executable, "-B", "-c", code], cwd=pathlib.Path(__file__).parent, text=True,
                            env={**os.environ, **environment}, capture_output=True, timeout=timing.backstop(120))
    return result.returncode, result.stdout


class Timing(unittest.TestCase):
    def test_backstops_are_scaled(self):
        with mock.patch.dict(os.environ, CAF_GOSSIP_TEST_TIME_SCALE="2.5"):
            self.assertEqual(timing.backstop(4), 10)
            self.assertEqual(timing.backstop_setting(2000), "3600000ms")

    def test_only_a_new_minimum_is_progress(self):
        progress = timing.Progress(10)
        for now, remaining, has_stopped in (0, 5, False), (50, 4, False), (59, 5, False), (61, 4, True):
            with mock.patch("timing.time") as clock:
                clock.monotonic.return_value = now
                self.assertEqual(progress.has_stopped(remaining), has_stopped, now)

    def test_a_miss_counts_only_in_a_timing_run_without_stalls(self):
        for is_timing_run, stalls, counts in ((False, [], False), (True, [], True), (True, [(11, 14)], False),
                                              (True, [(11, 12.5), (13, 14.5)], True),
                                              (True, [(1, 9), (21, 29)], True)):
            with mock.patch.multiple(timing, IS_TIMING_RUN=is_timing_run, _stalls=stalls), mock.patch("sys.stdout"):
                self.assertEqual(timing.miss_counts("late", 2, 10, 20), counts, stalls)

    def test_the_probe_notices_a_stall(self):
        code = ("import os, timing\n"
                "while timing.miss_counts('late', 0.2, 0):\n"
                "    os.system('kill -STOP $PPID; sleep 0.3; kill -CONT $PPID')")
        self.assertRegex(run_python(code, CAF_GOSSIP_TIMING="1")[1], "^inconclusive: late")


class Skipping(unittest.TestCase):
    def test_a_missing_program_names_its_package(self):
        self.assertEqual(run_python("import os, skipping; os.environ['PATH'] = ''; skipping.require_programs('nft')"),
                         (77, "skipped: -c: nft is missing (Debian package nftables)\n"))

    def test_a_skipped_case_is_reported_and_hides_no_failure(self):
        for other_case, exit_code in ("pass", 0), ("self.fail()", 1), ("self.skipTest('too')", 77):
            code, output = run_python("import skipping, unittest\n"
                                      "class Cases(unittest.TestCase):\n"
                                      "    def test_a(self): self.skipTest('reason')\n"
                                      f"    def test_b(self): {other_case}\n"
                                      "skipping.run_unittests([])")
            self.assertEqual((code, output.splitlines()[0]), (exit_code, "skipped: Cases.test_a: reason"))

    def test_the_variable_selects_postgres(self):
        code = "import postgres_server; print(postgres_server.BINARIES)"
        self.assertEqual(run_python(code, CAF_GOSSIP_POSTGRES_BIN="/chosen/bin"), (0, "/chosen/bin\n"))


if __name__ == "__main__":
    unittest.main()
