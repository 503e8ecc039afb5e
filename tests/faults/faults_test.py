#!/usr/bin/python3
"""Hosts and networks that fail, with real processes in network namespaces: faults_test.py GOSSIPD [Faults.TEST...]

After each fault all members agree on who is in, nobody is in who has died, and every value that a living
member has written is at all of them."""

import json
import pathlib
import secrets
import signal
import subprocess
import sys
import tempfile
import time
import unittest

sys.path.append(str(pathlib.Path(__file__).parents[1] / "support"))
from gossipd import PATIENCE, Node
from namespaces import require_virtual_hosts
from network import Network
from skipping import require_programs, run_unittests
from timing import IS_TIMING_RUN, miss_counts, patient_options

PROGRAM = sys.argv[1]
PORT = 7946
HOSTS = 5
RETURN_MAX = 10  # seconds; less than the quarantine of an unstable member
SUSPICION_TIMEOUT = 6  # seconds, the default
IS_SANITIZED = b"__asan_init" in pathlib.Path(PROGRAM).read_bytes()


def without_deaths(test):
    """Marks a test that counts deaths. A stalled machine may cause some, so only a timing run has the default timers."""
    test.node_options = [] if IS_TIMING_RUN else patient_options()
    return test


class Faults(unittest.TestCase):
    def setUp(self):
        self.folder = self.enterContext(tempfile.TemporaryDirectory())
        keys = pathlib.Path(self.folder, "keys")
        keys.touch(0o600)
        keys.write_text(secrets.token_hex(32) + "\n")
        self.network = Network(HOSTS)
        self.addCleanup(self.network.close)
        self.options = getattr(getattr(self, self._testMethodName), "node_options", [])
        self.begin = time.monotonic()
        self.nodes = {}
        self.written = {}
        for index in range(HOSTS):
            self.start(index)
        self.settle()

    def start(self, index, options=(), environment=(), name=None, seeds=(0, 1)):
        name = name or f"n{index}"
        address = self.network.address(index)
        node = Node(PROGRAM, name, self.folder, [f"{self.network.address(seed)}:{PORT}" for seed in seeds],
                    [f"--gossip.port={PORT}", f"--gossip.bind-address={address}",
                     f"--gossip.security-keyring-file={self.folder}/keys",
                     f"--gossip.admin-address=unix:{self.folder}/{name}.admin", *self.options, *options],
                    ["ip", "netns", "exec", self.network.host(index)], environment)
        self.nodes[index] = node
        self.written.pop(name, None)
        self.addCleanup(self.end, node)
        return node

    @staticmethod
    def end(node):
        node.process.kill()
        node.process.wait(PATIENCE)

    def write(self, *indexes):
        """The nodes write a new value. They have it when this returns."""
        for index in indexes or self.nodes:
            value = secrets.token_hex(4)
            self.nodes[index].ask("/v1/state/value", "PUT", value)
            self.written[f"n{index}"] = value

    def values(self, node):
        try:
            return {one["member"]: one["value"] for one in node.ask("/v1/state/value")}
        except RuntimeError:  # nobody has written
            return {}

    def wait(self, what, holds):
        deadline = time.monotonic() + PATIENCE
        while not holds():
            if time.monotonic() > deadline:
                views = {node.name: (sorted(node.members()), self.values(node)) for node in self.nodes.values()}
                self.fail(f"not within {PATIENCE} s: {what}\n{json.dumps(views, indent=1)}")
            time.sleep(0.05)

    def sees(self, index, *indexes):
        return self.nodes[index].members() == {f"n{one}" for one in indexes}

    def settle(self):
        """Waits until all living nodes see each other, and what each of them has written."""
        self.write()
        begin = time.monotonic()
        names = {node.name for node in self.nodes.values()}
        written = {name: value for name, value in self.written.items() if name in names}
        self.wait("all agree", lambda: all(node.members() == names and self.values(node) == written
                                           for node in self.nodes.values()))
        return time.monotonic() - begin

    def deaths(self):
        counts = [int(line.split()[1]) for node in self.nodes.values() for line in node.read("/metrics").splitlines()
                  if line.startswith("caf_gossip_membership_dead_total ")]
        self.assertEqual(len(counts), len(self.nodes))
        return sum(counts)

    def expect_deaths(self, expected):
        miss = f"{(deaths := self.deaths())} deaths; expected {expected}"
        if deaths != expected and (not IS_TIMING_RUN or miss_counts(miss, SUSPICION_TIMEOUT, self.begin)):
            self.fail(miss)

    def test_partition(self):
        self.network.divide([3, 4])
        self.wait("the parts give each other up", lambda: self.sees(0, 0, 1, 2) and self.sees(4, 3, 4))
        self.write()
        self.network.divide([])
        print(f"whole again {self.settle():.1f} s after the network")

    def test_host_that_hears_nobody(self):
        self.network.filter(4, "iifname eth0 drop")
        self.wait("it is given up", lambda: self.sees(0, 0, 1, 2, 3))
        self.write()
        self.network.filter(4)
        self.settle()

    def test_host_that_nobody_hears(self):
        for _ in range(3):
            for index in range(4):
                self.network.filter(index, f"ip saddr {self.network.address(4)} drop")
            self.wait("it is given up", lambda: self.sees(0, 0, 1, 2, 3))
            self.write()
            for index in range(4):
                self.network.filter(index)
            repaired = time.monotonic()
            seconds = self.settle()
            print(f"back {seconds:.1f} s after the network")
            miss = f"back after {seconds:.1f} s; expected less than {RETURN_MAX} s"
            self.assertFalse(seconds >= RETURN_MAX and miss_counts(miss, seconds - RETURN_MAX, repaired), miss)

    def lost_datagrams(self, index):
        return [finding["what"] for finding in self.nodes[index].ask("/v1/doctor") if "UDP datagrams" in finding["what"]]

    def check_blocked_udp(self, rules, reporters):
        """`rules` maps a host to its input filter, and `reporters` a node to a text of its finding."""
        self.assertEqual([], [text for index in self.nodes for text in self.lost_datagrams(index)])
        for index, rule in rules.items():
            self.network.filter(index, rule)
        begin = time.monotonic()
        for index, text in reporters.items():
            self.wait(f"doctor on n{index} says '{text}'", lambda: text in "".join(self.lost_datagrams(index)))
        print(f"reported after {time.monotonic() - begin:.1f} s")
        self.settle()
        for index in rules:
            self.network.filter(index)
        begin = time.monotonic()
        self.wait("the findings end", lambda: not any(map(self.lost_datagrams, self.nodes)))
        print(f"cleared after {time.monotonic() - begin:.1f} s")

    def test_udp_blocked_everywhere(self):
        self.check_blocked_udp({index: "meta l4proto udp drop" for index in self.nodes},
                               {index: "are lost, while TCP works" for index in self.nodes})

    def test_udp_blocked_towards_one_host(self):
        self.check_blocked_udp({4: "meta l4proto udp drop"}, {4: "are lost, while TCP works"})

    def test_udp_blocked_from_one_host(self):
        self.check_blocked_udp({index: f"ip saddr {self.network.address(4)} meta l4proto udp drop" for index in range(4)},
                               {0: "between this node and n4"})

    @without_deaths
    def test_loss_of_30_percent(self):
        for index in self.nodes:
            self.network.filter(index, "iifname eth0 numgen random mod 100 < 30 drop")
        for _ in range(20):
            self.write()
            time.sleep(0.2)
        self.settle()
        self.expect_deaths(0)

    def test_frozen_process(self):
        frozen = self.nodes.pop(4)
        frozen.process.send_signal(signal.SIGSTOP)
        self.wait("it is given up", lambda: self.sees(0, 0, 1, 2, 3))
        frozen.process.send_signal(signal.SIGCONT)
        self.nodes[4] = frozen
        self.settle()

    def test_killed_processes_do_not_come_back(self):
        for index in (2, 3):
            self.end(self.nodes.pop(index))
        self.settle()
        time.sleep(3)
        self.assertLessEqual(self.nodes[0].members(), {"n0", "n1", "n4"})
        self.settle()

    def test_address_that_another_cluster_uses_again(self):
        self.end(self.nodes.pop(3))
        self.start(3, name="other", seeds=())
        other = self.nodes.pop(3)
        time.sleep(3)
        self.settle()
        self.assertEqual({"other"}, other.members())

    def test_changed_address(self):
        self.end(self.nodes.pop(4))
        host = self.network.host(4)
        subprocess.run(["ip", "-n", host, "address", "flush", "dev", "eth0"], check=True)
        self.network.address = lambda index: f"10.77.0.{index + 101 if index == 4 else index + 1}"
        subprocess.run(["ip", "-n", host, "address", "add", self.network.address(4) + "/24", "dev", "eth0"], check=True)
        self.start(4)
        self.settle()

    @without_deaths
    def test_clock_that_jumps(self):
        library = next((path for pattern in ("lib/*", "lib*")
                        for path in pathlib.Path("/usr").glob(f"{pattern}/*faketime/libfaketimeMT.so.1")), None)
        if library is None:
            self.skipTest("libfaketimeMT.so.1 is missing (Debian package libfaketime)")
        self.end(self.nodes.pop(4))
        clock = pathlib.Path(self.folder, "clock")
        clock.write_text("+0")
        environment = {"LD_PRELOAD": library, "FAKETIME_TIMESTAMP_FILE": clock, "FAKETIME_NO_CACHE": "1",
                       "FAKETIME_DONT_FAKE_MONOTONIC": "1"}
        node = self.start(4, environment=environment.items())
        self.assertIn("libfaketime", pathlib.Path(f"/proc/{node.process.pid}/maps").read_text())
        self.settle()
        before = self.deaths()
        for hours in (1, -1, 0):
            clock.with_suffix(".new").write_text(f"{hours:+}h")
            clock.with_suffix(".new").replace(clock)
            faked = int(subprocess.check_output(["date", "+%s"], env=environment))
            self.assertEqual(round((faked - time.time()) / 3600), hours)
            time.sleep(1)
            self.settle()
        self.expect_deaths(before)

    def test_full_disk(self):
        disk = pathlib.Path(self.folder, "disk")
        disk.mkdir()
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=64k", "none", disk], check=True)
        self.addCleanup(subprocess.run, ["umount", "-l", disk], check=True)
        self.end(self.nodes.pop(4))
        node = self.start(4, [f"--gossip.state-dir={disk}/state", f"--gossip.log-file={disk}/log"])
        self.settle()
        with self.assertRaisesRegex(OSError, "No space left"):
            pathlib.Path(disk, "rest").write_bytes(bytes(1 << 20))
        self.end(self.nodes.pop(3))  # so there is something to save
        self.wait("it warns", lambda: "security_warning" in node.read("/v1/events?follow=false"))
        self.settle()

    def test_no_memory(self):
        starved = self.nodes.pop(4)
        subprocess.run(["prlimit", "--pid", str(starved.process.pid), "--data=1:1"], check=True)
        for number in range(50):
            self.nodes[0].ask(f"/v1/state/large{number}", "PUT", "x" * 50_000)
        self.wait("it has ended", lambda: starved.process.poll() is not None)
        self.settle()
        self.start(4)
        self.settle()

    def test_no_descriptors(self):
        # Without descriptors the sanitizer cannot examine the type of an object, and calls it wrong.
        rule = pathlib.Path(self.folder, "rule")
        rule.write_text("vptr:*\n")
        self.end(self.nodes.pop(4))
        node = self.start(4, environment={"UBSAN_OPTIONS": f"suppressions={rule}"}.items())
        self.settle()
        subprocess.run(["prlimit", "--pid", str(node.process.pid), "--nofile=8:4096"], check=True)
        self.end(self.nodes.pop(3))
        self.wait("the others go on", lambda: self.nodes[0].members() >= {"n0", "n1", "n2"} and not self.sees(0, 0, 1, 2, 3, 4))
        subprocess.run(["prlimit", "--pid", str(node.process.pid), "--nofile=4096:4096"], check=True)
        self.start(3)
        self.settle()


require_programs("prlimit")
require_virtual_hosts()
if IS_SANITIZED:
    print("test_clock_that_jumps and test_no_memory apply only to builds without sanitizers", flush=True)
    del Faults.test_clock_that_jumps, Faults.test_no_memory
run_unittests(sys.argv[2:], verbosity=2)
