#!/usr/bin/python3
"""The address that a node announces, on two hosts with one link: addresses_test.py GOSSIPD [Addresses.TEST...]"""

import json
import pathlib
import subprocess
import sys
import tempfile
import time
import unittest

sys.path.append(str(pathlib.Path(__file__).parents[1] / "support"))
from gossipd import PATIENCE, Node  # noqa: E402
from namespaces import failure_of, require_virtual_hosts  # noqa: E402
from skipping import run_unittests  # noqa: E402

PROGRAM = sys.argv[1]
PORT = 7946
INTERFACES = {"one": "eth0", "two": "enp3s0"}


def ip(command):
    subprocess.run(["ip", *command.split()], check=True)


class Addresses(unittest.TestCase):
    """The hosts "one" and "two" have 10.1.0.1 and 10.1.0.2, and no default route."""

    def setUp(self):
        self.folder = self.enterContext(tempfile.TemporaryDirectory())
        for host in INTERFACES:
            ip(f"netns add {host}")
            self.addCleanup(ip, f"netns delete {host}")
        ip("-n one link add eth0 type veth peer name enp3s0 netns two")
        for number, (host, interface) in enumerate(INTERFACES.items(), 1):
            ip(f"-n {host} address add 10.1.0.{number}/24 dev {interface}")
            failure_of(*f"ip -n {host} link set {interface} addrgenmode none".split())  # It needs IPv6.
            for device in "lo", interface:
                ip(f"-n {host} link set {device} up")
        for host, interface in INTERFACES.items():
            self.wait("the link is up", lambda: "state UP" in subprocess.check_output(
                ["ip", "-n", host, "link", "show", interface], text=True))
        self.replace("/etc/nsswitch.conf", "hosts: files\n")

    def replace(self, path, text):
        file = pathlib.Path(self.folder, pathlib.Path(path).name)
        file.write_text(text)
        subprocess.run(["mount", "--bind", file, path], check=True)
        self.addCleanup(subprocess.run, ["umount", path], check=True)

    def add_ipv6(self, prefix):
        for number, (host, interface) in enumerate(INTERFACES.items(), 1):
            if reason := failure_of(*f"ip -n {host} address add {prefix}{number}/64 dev {interface} nodad".split()):
                self.skipTest(f"it needs IPv6; {reason}")

    @staticmethod
    def options(bind):
        return [f"--gossip.port={PORT}", f"--gossip.bind-address={bind}", "--gossip.security-insecure=true"]

    def start(self, host, bind, *seeds):
        node = Node(PROGRAM, host, self.folder, [f"{seed}:{PORT}" for seed in seeds],
                    [*self.options(bind), f"--gossip.admin-address=unix:{self.folder}/{host}.sock"],
                    inside=["ip", "netns", "exec", host])
        self.addCleanup(node.process.wait, PATIENCE)
        self.addCleanup(node.process.kill)
        return node

    def wait(self, what, holds):
        deadline = time.monotonic() + PATIENCE
        while not holds():
            if time.monotonic() > deadline:
                self.fail(f"not within {PATIENCE} s: {what}")
            time.sleep(0.05)

    def one_cluster(self, nodes, *hosts):
        self.assertEqual([node.address for node in nodes], [f"{host}:{PORT}" for host in hosts])
        self.wait("all are one cluster", lambda: all(node.members() == set(INTERFACES) for node in nodes))

    def test_ipv4_wildcard_and_seeds_with_both_families(self):
        self.add_ipv6("2001:db8::")
        self.replace("/etc/hosts", "10.1.0.1 one\n10.1.0.2 two\n2001:db8::1 one\n2001:db8::2 two\n")
        self.one_cluster([self.start(host, "0.0.0.0", "one", "two") for host in INTERFACES], "10.1.0.1", "10.1.0.2")

    def test_own_name_is_a_loopback_address(self):
        """As Debian defines it. The route to the other seed decides between two interfaces."""
        ip("-n one address add 10.2.0.1/24 dev eth0")
        self.replace("/etc/hosts", "127.0.1.1 one\n10.1.0.2 two\n")
        self.one_cluster([self.start("one", "0.0.0.0", "one", "two"), self.start("two", "0.0.0.0", "10.1.0.1")],
                         "10.1.0.1", "10.1.0.2")

    def test_sole_seed_is_a_loopback_address(self):
        self.one_cluster([self.start("one", "0.0.0.0", "127.0.0.1"), self.start("two", "0.0.0.0", "10.1.0.1")],
                         "10.1.0.1", "10.1.0.2")

    def test_default_route(self):
        ip("-n one address add 10.2.0.1/24 dev eth0")
        ip("-n one route add default via 10.2.0.2")
        self.replace("/etc/hosts", "127.0.1.1 one\n")
        self.assertEqual(self.start("one", "0.0.0.0", "one").address, f"10.2.0.1:{PORT}")

    def test_host_with_loopback_only(self):
        ip("-n one address flush dev eth0")
        self.assertEqual(self.start("one", "0.0.0.0", "127.0.0.1").address, f"127.0.0.1:{PORT}")

    def test_several_addresses_without_a_route_need_advertise(self):
        ip("-n one address add 10.2.0.1/24 dev eth0")
        self.replace("/etc/hosts", "127.0.1.1 one\n")
        result = subprocess.run(["ip", "netns", "exec", "one", PROGRAM, *self.options("0.0.0.0"),
                                 "--gossip.seeds=" + json.dumps([f"one:{PORT}"])],
                                capture_output=True, text=True, timeout=PATIENCE)
        self.assertNotEqual(result.returncode, 0)
        self.assertIn("set gossip.advertise", result.stdout + result.stderr)

    def test_link_local_addresses_on_interfaces_with_different_names(self):
        self.add_ipv6("fe80::")
        self.one_cluster([self.start("one", "fe80::1%eth0"), self.start("two", "::", "[fe80::1%enp3s0]")],
                         "[fe80::1%eth0]", "[fe80::2%enp3s0]")

    def test_link_local_node_and_a_seed_with_a_routable_address(self):
        self.add_ipv6("fe80::")
        self.start("one", "10.1.0.1")
        node = self.start("two", "fe80::2%enp3s0", "10.1.0.1")
        self.wait("it says why", lambda: "is a link-local address" in node.read("/v1/events?follow=false"))


require_virtual_hosts()
run_unittests(sys.argv[2:], verbosity=2)
