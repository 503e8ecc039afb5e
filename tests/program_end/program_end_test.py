#!/usr/bin/env python3
"""How real processes end. usage: program_end_test.py ENDING_NODE [TEST...]"""
import json
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import time
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from namespaces import failure_of, unshare  # noqa: E402
from skipping import run_unittests  # noqa: E402
from timing import backstop  # noqa: E402

PROGRAM = sys.argv.pop(1)
PATIENCE = backstop(90)
TIMEOUT = round(backstop(10))  # seconds of shutdown-timeout, in which a healthy node must leave
BUSY_SECONDS = 2 * TIMEOUT + 4  # twice the timeout with its grace period
STUCK = 70


class Processes(unittest.TestCase):
    @classmethod
    def start(cls, scenario, *arguments, prefix=(), **environment):
        process = cls.enterClassContext(subprocess.Popen(
            [*prefix, PROGRAM, *arguments], env={**os.environ, "SCENARIO": scenario, **environment}, text=True,
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE))
        cls.addClassCleanup(process.kill)
        return process


class ShutdownTimeout(Processes):
    HEALTHY = ("busy-actors", "continues-after-leave", "continues-after-system")

    @classmethod
    def setUpClass(cls):
        """All nodes wait for their timeouts at the same time."""
        def start_node(scenario, *arguments, timeout=TIMEOUT, **environment):
            return cls.start(scenario, "--gossip.bind-address=127.0.0.1", "--gossip.port=0",
                             f"--gossip.shutdown-timeout={timeout}s", *arguments, **environment)

        def start_with_log(scenario, **environment):
            log = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()), "log")
            return start_node(scenario, f"--gossip.log-file={log}", "--gossip.log-format=json", **environment), log

        cls.unlimited = start_node("published", timeout=0)
        cls.busy_until = time.monotonic() + BUSY_SECONDS
        cls.healthy = {scenario: start_node(scenario, BUSY_SECONDS=str(BUSY_SECONDS)) for scenario in cls.HEALTHY}
        cls.stuck = {scenario: start_with_log(scenario) for scenario in ("entity", "published", "store", "workers")}
        cls.stuck["entity-without-leave"] = start_with_log("entity", WITHOUT_LEAVE_ON_RETURN="1")

    def expect_stuck(self, name, cause):
        """Returns the names of the events in the log."""
        process, log = self.stuck[name]
        output, errors = process.communicate(timeout=PATIENCE)
        self.assertEqual(process.returncode, STUCK, errors)
        self.assertIn("buffered output", output)
        events = [json.loads(line) for line in log.read_text().splitlines()]
        for text in errors, events[-1]["text"]:
            self.assertIn(f"gossip.shutdown-timeout ({1000 * TIMEOUT} ms) has expired", text)
            self.assertIn(cause, text)
        self.assertEqual(events[-1]["event"], "shutdown_stuck")
        return [event["event"] for event in events]

    def test_stuck_entity(self):
        self.expect_stuck("entity", "waiting for a handler")

    def test_stuck_entity_without_leave_on_return(self):
        self.expect_stuck("entity-without-leave", "waiting for a handler")

    def test_stuck_published_actor(self):
        self.expect_stuck("published", "not terminated: actor ")

    def test_stuck_store(self):
        self.expect_stuck("store", "a call to a store")

    def test_node_leaves_and_logs_while_all_workers_are_stuck(self):
        self.assertIn("stopped", self.expect_stuck("workers", "all workers are stuck"))

    def test_healthy_programs_are_not_killed(self):
        for scenario, process in self.healthy.items():
            _, errors = process.communicate(timeout=PATIENCE)
            self.assertEqual((process.returncode, errors), (0, ""), scenario)

    def test_nothing_is_killed_without_the_setting(self):
        self.assertRaises(subprocess.TimeoutExpired, self.unlimited.wait, max(0, self.busy_until - time.monotonic()))


class FailedLeave(Processes):
    def end(self, scenario, **environment):
        """Returns the exit status and the output of a node that has reported its lost state once."""
        process = self.start(scenario, "--gossip.leave-timeout=200ms", **environment)
        output, errors = process.communicate(timeout=PATIENCE)
        self.assertEqual(errors.count("caf_gossip: the leave has failed"), 1, errors)
        self.assertIn("1 of type 'counter'", errors)
        return process.returncode, output

    def test_leave_on_return_fails_the_process_after_its_destructors(self):
        for scenario in "unsaved", "unsaved-after-stop", "unsaved-after-exit-signal":
            self.assertEqual(self.end(scenario), (1, "buffered output\nstatic destructor\n"), scenario)

    def test_main_macro_replaces_only_the_status_0(self):
        self.assertEqual(self.end("unsaved-in-macro")[0], 1)
        self.assertEqual(self.end("unsaved-in-macro", STATUS="3")[0], 3)

    def test_program_that_takes_the_result_keeps_its_status(self):
        status, output = self.end("unsaved-and-handled")
        self.assertEqual(status, 0)
        self.assertIn("handled", output)


class Signals(Processes):
    def start_as_process_1(self):
        """Returns the wrapper, and the program's process id outside its namespace."""
        prefix = unshare("--pid", "--fork", "--kill-child")
        if reason := failure_of(*prefix, "true"):
            self.skipTest(f"it needs root or user namespaces; {reason}")
        wrapper = self.start("signals", prefix=prefix)
        program = int(wrapper.stdout.readline())
        self.assertEqual(wrapper.stdout.readline(), f"child {signal.SIGTERM.value}\n")
        return wrapper, program

    def test_process_1_keeps_an_early_signal_and_exits_at_the_next(self):
        wrapper, program = self.start_as_process_1()
        os.kill(program, signal.SIGTERM)
        print(file=wrapper.stdin, flush=True)
        self.assertEqual(wrapper.stdout.readline(), f"signal {signal.SIGTERM.value}\n")
        os.kill(program, signal.SIGTERM)
        self.assertEqual(wrapper.wait(PATIENCE), 128 + signal.SIGTERM)

    def test_other_processes_keep_the_default_action(self):
        process = self.start("signals")
        for _ in range(2):
            process.stdout.readline()
        process.terminate()
        self.assertEqual(process.wait(PATIENCE), -signal.SIGTERM)


if __name__ == "__main__":
    run_unittests(sys.argv[1:])
