#!/usr/bin/env python3
"""How real processes end. usage: program_end_test.py ENDING_NODE [TEST...]"""
import json
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import unittest

PROGRAM = sys.argv.pop(1)
PATIENCE = 90  # seconds
STUCK = 70
AS_PROCESS_1 = ["unshare", "--map-root-user", "--pid", "--fork", "--kill-child"]


class Processes(unittest.TestCase):
    def start(self, scenario, *arguments, prefix=(), **environment):
        process = self.enterContext(subprocess.Popen(
            [*prefix, PROGRAM, *arguments], env={**os.environ, "SCENARIO": scenario, **environment}, text=True,
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE))
        self.addCleanup(process.kill)
        return process


class ShutdownTimeout(Processes):
    def start_node(self, scenario, *arguments, timeout="2s", **environment):
        return self.start(scenario, "--gossip.bind-address=127.0.0.1", "--gossip.port=0",
                          f"--gossip.shutdown-timeout={timeout}", *arguments, **environment)

    def expect_stuck(self, scenario, cause, **environment):
        """Returns the names of the events in the log."""
        log = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()), "log")
        process = self.start_node(scenario, f"--gossip.log-file={log}", "--gossip.log-format=json", **environment)
        output, errors = process.communicate(timeout=PATIENCE)
        self.assertEqual(process.returncode, STUCK, errors)
        self.assertIn("buffered output", output)
        events = [json.loads(line) for line in log.read_text().splitlines()]
        for text in errors, events[-1]["text"]:
            self.assertIn("gossip.shutdown-timeout (2000 ms) has expired", text)
            self.assertIn(cause, text)
        self.assertEqual(events[-1]["event"], "shutdown_stuck")
        return [event["event"] for event in events]

    def test_stuck_entity(self):
        self.expect_stuck("entity", "waiting for a handler")

    def test_stuck_entity_without_leave_on_return(self):
        self.expect_stuck("entity", "waiting for a handler", WITHOUT_LEAVE_ON_RETURN="1")

    def test_stuck_published_actor(self):
        self.expect_stuck("published", "not terminated: actor ")

    def test_stuck_store(self):
        self.expect_stuck("store", "a call to a store")

    def test_node_leaves_and_logs_while_all_workers_are_stuck(self):
        self.assertIn("stopped", self.expect_stuck("workers", "all workers are stuck"))

    def test_healthy_programs_are_not_killed(self):
        processes = {scenario: self.start_node(scenario)
                     for scenario in ("busy-actors", "continues-after-leave", "continues-after-system")}
        for scenario, process in processes.items():
            _, errors = process.communicate(timeout=PATIENCE)
            self.assertEqual((process.returncode, errors), (0, ""), scenario)

    def test_nothing_is_killed_without_the_setting(self):
        self.assertRaises(subprocess.TimeoutExpired, self.start_node("published", timeout="0s").wait, 6)


class Signals(Processes):
    def start_as_process_1(self):
        """Returns the wrapper, and the program's process id outside its namespace."""
        if subprocess.run([*AS_PROCESS_1, "true"], capture_output=True).returncode != 0:
            self.skipTest("cannot create a PID namespace")
        wrapper = self.start("signals", prefix=AS_PROCESS_1)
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
    unittest.main()
