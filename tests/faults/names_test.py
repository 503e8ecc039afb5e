#!/usr/bin/python3
"""Nodes that look for each other by names, with name servers that fail: names_test.py GOSSIPD [Names.TEST...]"""

import itertools
import pathlib
import select
import socket
import subprocess
import sys
import tempfile
import time
import unittest

sys.path.append(str(pathlib.Path(__file__).parents[1] / "support"))
from gossipd import PATIENCE, Node
from name_server import A, AAAA, ADDRESS, SILENT, SRV, NameServer
from namespaces import enter_namespaces, failure_of
from skipping import missing_programs, run_unittests

PROGRAM = sys.argv[1]
PORT = 7946
V4, V6 = "10.78.0.{}", "fd00::{}"


class Names(unittest.TestCase):
    def setUp(self):
        self.folder = self.enterContext(tempfile.TemporaryDirectory())
        self.server = NameServer(self.folder)
        self.addCleanup(self.server.close)
        self.names = (f"n{number}" for number in itertools.count(1))

    def start(self, host, *seeds, options=()):
        node = Node(PROGRAM, next(self.names), self.folder, seeds,
                    [f"--gossip.port={PORT}", f"--gossip.bind-address={host}", "--gossip.security-insecure=true",
                     "--gossip.admin-address=127.0.0.1:0", *options])
        self.addCleanup(self.end, node)
        return node

    @staticmethod
    def end(node):
        node.process.kill()
        node.process.wait(PATIENCE)

    def wait(self, what, holds):
        deadline = time.monotonic() + PATIENCE
        while not (result := holds()):
            if time.monotonic() > deadline:
                self.fail(f"not within {PATIENCE} s: {what}")
            time.sleep(0.05)
        return result

    @staticmethod
    def hindrance(node):
        """Why the node is not ready; empty if it is."""
        try:
            node.read("/health/ready")
            return ""
        except RuntimeError as error:
            return str(error)

    def require_ipv6(self):
        for number in (1, 2, 3):
            if reason := failure_of("ip", "address", "replace", V6.format(number) + "/128", "dev", "lo", "nodad"):
                self.skipTest(f"it needs IPv6; {reason}")

    def one_cluster(self, *nodes):
        names = {node.name for node in nodes}
        self.wait("all are one cluster", lambda: all(not self.hindrance(node) and node.members() == names for node in nodes))

    def test_dead_first_server(self):
        self.server.use(SILENT, ADDRESS, options="attempts:5")
        self.server.set("nodes.test", A, V4.format(1), V4.format(2), V4.format(3))
        self.server.may_answer.clear()
        nodes = [self.start(V4.format(number), f"dns:nodes.test:{PORT}", options=["--gossip.form-alone-after=0s"])
                 for number in (1, 2, 3)]
        for node in nodes:
            self.assertIn("no DNS response yet for 'nodes.test'", self.hindrance(node))
        self.server.may_answer.set()
        self.one_cluster(*nodes)

    def test_no_server_answers(self):
        self.server.use(SILENT, options="timeout:1 attempts:1")
        node = self.start(V4.format(1), "srv:_gossip._tcp.test", options=["--gossip.form-alone-after=0s"])
        reason = "cannot resolve '_gossip._tcp.test'"
        self.wait("it says so", lambda: reason in self.hindrance(node))
        for path in ("/v1/events?follow=false", "/v1/doctor"):
            self.wait(f"{path} says so", lambda path=path: reason in node.read(path))
        self.server.set("_gossip._tcp.test", SRV, (0, 0, PORT, "n1.test"))
        self.server.set("n1.test", A, V4.format(1))
        self.server.use()
        self.one_cluster(node)

    def test_outage_before_another_source_of_hosts(self):
        """The system then reports the last source's "not found", as with `hosts: files dns myhostname`."""
        self.server.switch.write_text("hosts: files dns files\n")
        seeds = pathlib.Path(self.folder, "seeds")
        seeds.write_text(f"nodes.test:{PORT}\n")
        for server, seed in ((SILENT, f"dns:nodes.test:{PORT}"), ("127.0.0.3", f"file:{seeds}")):
            self.server.use(server, options="timeout:1 attempts:1")
            node = self.start(V4.format(1), seed, options=["--gossip.form-alone-after=0s"])
            self.wait("the lookup has ended", lambda: "no DNS response yet" not in self.hindrance(node))
            self.assertIn("cannot resolve 'nodes.test'", self.hindrance(node))
            self.assertNotIn("not known", self.hindrance(node))
            self.server.use()
            self.one_cluster(node)  # DNS says that the name does not exist.
            self.end(node)

    def test_unknown_name_on_a_host_without_dns(self):
        self.server.switch.write_text("hosts: files\n")
        self.server.use(SILENT, options="timeout:1 attempts:1")
        self.one_cluster(self.start(V4.format(1), f"dns:nodes.test:{PORT}", options=["--gossip.form-alone-after=0s"]))

    def test_cold_start_with_a_malformed_line_in_the_seed_file(self):
        seeds = pathlib.Path(self.folder, "seeds")
        seeds.write_text(f":{PORT}\n{V4.format(1)}:{PORT}\n{V4.format(2)}:{PORT}\n")
        self.one_cluster(*[self.start(V4.format(number), f"file:{seeds}", options=["--gossip.form-alone-after=100ms"])
                           for number in (1, 2)])

    def test_slow_answers(self):
        self.server.delay = 1.5
        self.server.set("nodes.test", A, V4.format(1), V4.format(2))
        self.one_cluster(*[self.start(V4.format(number), f"dns:nodes.test:{PORT}") for number in (1, 2)])

    def test_unknown_name(self):
        node = self.start(V4.format(1), f"dns:nodes.test:{PORT}", options=["--gossip.form-alone-after=3600s"])
        self.wait("it says so", lambda: "cannot resolve 'nodes.test': Name or service not known" in self.hindrance(node))

    def test_names_of_ready_nodes_only(self):
        """As Kubernetes does: a name has the addresses of those that say they are ready."""
        nodes = {V4.format(number): self.start(V4.format(number), f"dns:nodes.test:{PORT}",
                                               options=["--gossip.form-alone-after=3s"]) for number in (1, 2, 3)}
        reason = "cannot resolve 'nodes.test': Name or service not known"
        for node in nodes.values():
            self.wait("it has said so", lambda: reason in node.read("/v1/events?follow=false"))
        names = {node.name for node in nodes.values()}

        def are_one():
            self.server.set("nodes.test", A, *(host for host, node in nodes.items() if not self.hindrance(node)))
            return all(node.members() == names for node in nodes.values())

        self.wait("all are one cluster", are_one)

    def test_hosts_with_two_families(self):
        """All hosts have addresses of both, and the nodes listen at one of them."""
        self.require_ipv6()
        records = []
        for number in (1, 2, 3):
            self.server.set(f"n{number}.test", A, V4.format(number))
            self.server.set(f"n{number}.test", AAAA, V6.format(number))
            records.append((0, 0, PORT, f"n{number}.test"))
        self.server.set("_gossip._tcp.test", SRV, *records)
        seeds = pathlib.Path(self.folder, "seeds")
        seeds.write_text("".join(f"n{number}.test:{PORT}\n" for number in (1, 2, 3)))
        for family, seed in ((V4, "srv:_gossip._tcp.test"), (V6, "srv:_gossip._tcp.test"), (V6, f"file:{seeds}")):
            nodes = [self.start(family.format(number), seed) for number in (1, 2, 3)]
            self.one_cluster(*nodes)
            for node in nodes:
                self.end(node)

    def test_priorities(self):
        """The seed with the higher address comes first."""
        asked = self.enterContext(select.epoll())
        for number in (1, 2):
            self.server.set(f"n{number}.test", A, V4.format(number))
            listener = self.enterContext(socket.create_server((V4.format(number), PORT)))
            asked.register(listener, select.EPOLLIN)
        self.server.set("_gossip._tcp.test", SRV, (20, 0, PORT, "n1.test"), (10, 0, PORT, "n2.test"))
        self.start(V4.format(3), "srv:_gossip._tcp.test")
        # The kernel tells in the order in which they came.
        self.assertEqual(listener.fileno(), asked.poll(PATIENCE, 1)[0][0])

    def test_search_list_and_answers_that_are_cut(self):
        self.server.use(search="example test")
        self.server.truncates = True
        self.server.set("n1.test", A, V4.format(1))
        self.server.set("_gossip._tcp.test", SRV, (0, 0, PORT, "n1.test"))
        self.one_cluster(self.start(V4.format(1), "srv:_gossip._tcp"))
        self.assertIn(("tcp", "_gossip._tcp.test", SRV), self.server.questions)

    def test_no_such_service(self):
        self.server.set("_gossip._tcp.test", SRV, (0, 0, 0, "."))
        self.one_cluster(self.start(V4.format(1), "srv:_gossip._tcp.test", options=["--gossip.form-alone-after=1s"]))

    def test_certificates_that_have_only_names(self):
        """The seeds are found by name, and called at their addresses."""
        if reason := missing_programs("openssl"):
            self.skipTest(reason)
        authority = [f"{self.folder}/authority.{kind}" for kind in ("pem", "key")]
        self.certificate(authority, "/CN=authority")
        records, nodes = [], []
        for number in (1, 2):
            self.server.set(f"n{number}.test", A, V4.format(number))
            records.append((0, 0, PORT, f"n{number}.test"))
        self.server.set("_gossip._tcp.test", SRV, *records)
        for number, seed in ((1, "srv:_gossip._tcp.test"), (2, f"dns:n1.test:{PORT}")):
            files = [f"{self.folder}/{number}.{kind}" for kind in ("pem", "key")]
            self.certificate(files, f"/CN={number}", "-CA", authority[0], "-CAkey", authority[1], "-addext",
                             "basicConstraints=critical,CA:FALSE", "-addext", f"subjectAltName=DNS:n{number}.test")
            nodes.append(self.start(V4.format(number), seed, options=[
                f"--gossip.advertise=n{number}.test:{PORT}", f"--gossip.security-certificate-file={files[0]}",
                f"--gossip.security-certificate-key-file={files[1]}", f"--gossip.security-authorities-file={authority[0]}"]))
        self.one_cluster(*nodes)

    @staticmethod
    def certificate(files, subject, *more):
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes",
                        "-days", "2", "-subj", subject, "-out", files[0], "-keyout", files[1], *more],
                       check=True, capture_output=True)

    def test_slow_names_of_single_hosts(self):
        """The name of a seed, and that of a newcomer, take longer than an attempt to join."""
        self.server.delay = 1.2
        for number in (1, 2):
            self.server.set(f"n{number}.test", A, V4.format(number))
        self.one_cluster(self.start(V4.format(1)),
                         self.start(V4.format(2), f"n1.test:{PORT}", options=[f"--gossip.advertise=n2.test:{PORT}"]))

    def test_localhost(self):
        """As Debian defines it. A node listens at both of its addresses."""
        self.require_ipv6()
        hosts = pathlib.Path(self.folder, "hosts")
        hosts.write_text("127.0.0.1 localhost\n::1 localhost ip6-localhost ip6-loopback\n")
        subprocess.run(["mount", "--bind", hosts, "/etc/hosts"], check=True)
        self.addCleanup(subprocess.run, ["umount", "/etc/hosts"], check=True)
        node = self.start("localhost", options=["--gossip.admin-address=localhost:0"])
        for port in (PORT, int(node.url.rsplit(":", 1)[1])):
            for address in ("127.0.0.1", "::1"):
                socket.create_connection((address, port), PATIENCE).close()


enter_namespaces()
for host_number in (1, 2, 3):
    subprocess.run(["ip", "address", "add", V4.format(host_number) + "/32", "dev", "lo"], check=True)
run_unittests(sys.argv[2:], verbosity=2)
