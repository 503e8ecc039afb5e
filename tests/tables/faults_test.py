#!/usr/bin/env python3
"""Each fault of a table gives an error and a finding, deletes nothing elsewhere, and can be repaired:
faults_test.py TABLE_NODE GOSSIPCTL [TEST...]."""

import pathlib
import re
import resource
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from skipping import run_unittests  # noqa: E402
from table_node import TableTest, eventually  # noqa: E402


class FaultsTest(TableTest):
    def doctor(self, node):
        return self.run_gossipctl(node, "doctor").stdout

    def wait_for_finding(self, node, pattern):
        eventually(f"{node.name} reports {pattern}", lambda: re.search(pattern, self.doctor(node)))

    def wait_for_recovery(self, node):
        node.wait_until_ready()
        eventually(f"{node.name} reports no table", lambda: "table '" not in self.doctor(node))

    def damage(self, node):
        journal = node.state_dir / "flags.table"
        content = bytearray(journal.read_bytes())
        content[content.index(b"first-value")] ^= 1
        journal.write_bytes(content)
        return content

    def test_missing_replicas_keep_a_node_unready_until_the_load_is_forced(self):
        a, b, c = self.cluster("abc")
        self.data(a, "insert", "revoked", "token", "1h", "--members", "3")
        for table, value in (("flags", "on"), ("limits", "1")):
            self.data(a, "put", table, "key", value, "--members", "3")
        a.kill()
        b.kill()
        c.kill()
        a.start()
        self.wait_for_finding(
            a, "'revoked' is not loaded: .*a majority of the members.*\n.*`gossipctl data force-load revoked`"
        )
        self.assertEqual(1, self.doctor(a).count("'flags' is not loaded"))
        status, reason = a.request("GET", "/health/ready")
        self.assertEqual(503, status)
        self.assertIn("is not loaded", reason)
        self.assertIn('caf_gossip_table_ready{table="revoked"} 0', a.read("/metrics"))
        self.assertRegex(
            self.data(a), r"revoked +expiring_set +disk +loading (?s:.*)\* the table 'revoked' is not loaded"
        )
        for arguments in ("get revoked token", "list revoked --json", "put flags key off"):
            self.expect_refusal(a, arguments.split(), "the table is not loaded")
        for table in ("flags", "limits", "revoked", "routes"):
            self.data(a, "force-load", table)
        self.assertEqual(503, a.request("GET", "/health/ready")[0])
        a.ask("/v1/force-load/usage", "POST")
        a.wait_until_ready()
        self.data(a, "get", "revoked", "token")
        for absent in (b, c):
            a.request("POST", f"/v1/remove-voter/{absent.address}")
        self.wait_for_recovery(a)
        self.data(a, "erase", "flags", "key")
        b.start().wait_until_ready()
        self.assertEqual("", self.data(b, "list", "flags"))
        self.assertEqual("1", self.data(b, "get", "limits", "key"))

    def test_a_full_disk(self):
        a, b = self.cluster("ab")
        self.data(a, "put", "flags", "old", "kept")
        limits = resource.prlimit(b.process.pid, resource.RLIMIT_FSIZE)
        resource.prlimit(b.process.pid, resource.RLIMIT_FSIZE, (4096, limits[1]))
        large_write = ["put", "flags", "large", "v" * 8192, "--members", "2", "--seconds", "1"]
        self.expect_refusal(a, large_write, "of 2 members have stored")
        self.wait_for_finding(
            b, "'flags' refuses writes, because its journal has failed: .*flags.table.*File too large\n.*free"
        )
        self.expect_refusal(b, ["erase", "flags", "old"], "the table cannot be stored: .*File too large")
        self.assertIn('caf_gossip_table_problems{table="flags"} 1', b.read("/metrics"))
        self.data(b, "put", "limits", "other", "1")
        self.assertEqual(["kept", "kept"], [self.data(node, "get", "flags", "old") for node in (a, b)])
        resource.prlimit(b.process.pid, resource.RLIMIT_FSIZE, limits)
        self.wait_for_recovery(b)
        self.data(b, "put", "flags", "new", "stored")
        a.kill()
        b.kill()
        b.seeds = []
        b.start()
        self.data(b, "force-load", "flags")
        self.assertCountEqual(
            ["old\tkept", "large\t" + "v" * 8192, "new\tstored"], self.data(b, "list", "flags").split("\n")
        )

    def test_a_damaged_journal_is_replaced_from_other_members(self):
        a, b = self.cluster("ab")
        self.data(a, "put", "flags", "first", "first-value")
        self.data(a, "put", "flags", "second", "second-value")
        b.kill()
        damaged = self.damage(b)
        b.start().wait_until_ready()
        self.wait_for_finding(b, "'flags' has found its journal damaged: .*flags.table")
        self.data(b, "put", "flags", "third", "third-value")
        self.assertEqual([3, 3], [len(self.data(node, "list", "flags").split("\n")) for node in (a, b)])
        self.assertEqual(damaged, (b.state_dir / "flags.table.unusable").read_bytes())
        b.kill()
        self.wait_for_recovery(b.start())

    def test_a_damaged_only_journal_is_no_empty_table(self):
        (node,) = self.cluster("a")
        self.data(node, "put", "flags", "first", "first-value")
        self.data(node, "put", "flags", "second", "second-value")
        node.kill()
        backup = (node.state_dir / "flags.table").read_bytes()
        self.damage(node)
        node.start()
        self.wait_for_finding(node, "'flags' is not loaded: its journal is damaged")
        self.expect_refusal(node, ["get", "flags", "second"], "its journal is damaged")
        node.kill()
        (node.state_dir / "flags.table").write_bytes(backup)
        self.wait_for_recovery(node.start())
        self.assertEqual("first-value", self.data(node, "get", "flags", "first"))

    def test_a_wrong_clock(self):
        library = next(
            (
                path
                for pattern in ("lib/*", "lib*")
                for path in pathlib.Path("/usr").glob(f"{pattern}/*faketime/libfaketimeMT.so.1")
            ),
            None,
        )
        if library is None:
            self.skipTest("libfaketimeMT.so.1 is missing (Debian package libfaketime)")
        clock = pathlib.Path(self.folder, "clock")

        def set_clock(offset):
            clock.with_suffix(".new").write_text(offset)
            clock.with_suffix(".new").replace(clock)

        a, b = self.cluster("ab")
        set_clock("+0")
        c = (
            self.node("c", a)
            .start(
                environment={
                    "LD_PRELOAD": library,
                    "FAKETIME_TIMESTAMP_FILE": clock,
                    "FAKETIME_NO_CACHE": "1",
                    "FAKETIME_DONT_FAKE_MONOTONIC": "1",
                }
            )
            .wait_until_ready()
        )
        self.data(a, "insert", "revoked", "token", "1h", "--members", "3")
        set_clock("+2d")
        self.wait_for_finding(c, "'revoked' is affected by a wrong clock: no majority.*\n.*NTP")
        self.wait_for_finding(a, "is affected by a wrong clock: the clocks of 1 of the members")
        for arguments in ("get revoked token", "put flags key value", "add usage key"):
            self.expect_refusal(c, arguments.split(), "no majority of the members agrees with this node's clock")
        eventually("c is unready", lambda: c.request("GET", "/health/ready")[0] == 503)
        self.data(b, "get", "revoked", "token")
        set_clock("+0")
        for node in (c, b, a):
            self.wait_for_recovery(node)
            self.data(node, "get", "revoked", "token")
        self.data(c, "put", "flags", "key", "value")

    def test_a_value_of_another_type(self):
        a = self.node("a").start().wait_until_ready()
        b = self.node("b", a).start("--limits=strings").wait_until_ready()
        self.data(b, "put", "limits", "key", "many", "--members", "2")
        self.wait_for_finding(a, "'limits' has values of another type, such as that of 'key'")
        self.expect_refusal(a, ["get", "limits", "key"], "has a different type")
        self.assertRegex(self.doctor(a), "a call has failed: table 'limits': key 'key'")
        self.assertRegex(self.data(a, "list", "limits"), rf"^key\thex:\w*{b'many'.hex()} \(another type\)$")
        self.assertEqual("many", self.data(b, "get", "limits", "key"))
        self.data(a, "put", "limits", "key", "7")
        self.assertEqual("7", self.data(a, "get", "limits", "key"))
        self.wait_for_recovery(a)

    def test_a_table_of_another_kind(self):
        (a,) = self.cluster("a")
        self.data(a, "put", "limits", "key", "7")
        b = self.node("b", a).start("--limits=counters")
        self.wait_for_finding(a, "'limits' is not replicated to all members: 'b' has a table of another kind")
        self.wait_for_finding(b, "(?s)'limits' is not loaded: other members .*'a' has a table of another kind")
        self.expect_refusal(b, ["add", "limits", "key"], "not loaded: .*another kind")
        b.kill()
        self.wait_for_recovery(b.start())
        self.assertEqual(["7", "7"], [self.data(node, "get", "limits", "key") for node in (a, b)])
        self.wait_for_recovery(a)

    def test_the_limits_of_a_writer(self):
        node = self.node("a").start("--gossip.table-bytes-max=20000").wait_until_ready()
        self.data(node, "put", "flags", "first", "v" * 15_000)
        self.data(node, "add", "usage", "key", str(2**64 - 1))
        for arguments, exit_code, reason in (
            (["put", "flags", "second", "v" * 15_000], 1, r"limit of \d+ bytes"),
            (["put", "flags", "k" * 1025, "v"], 2, "the key has 1025 bytes; expected 1 to 1024"),
            (["put", "flags", "key", "v" * 70_000], 2, r"the value has \d+ bytes; expected at most 65536"),
            (["add", "usage", "key"], 1, "the count would exceed"),
        ):
            self.expect_refusal(node, arguments, reason, exit_code)
            self.assertRegex(self.doctor(node), f"a call has failed: .*{reason}")
        self.assertEqual("first\t" + "v" * 15_000, self.data(node, "list", "flags"))
        self.data(node, "erase", "flags", "first")
        self.data(node, "put", "flags", "second", "v" * 15_000)
        self.wait_for_recovery(node)

    def test_a_receiver_without_room(self):
        (a,) = self.cluster("a")
        b = self.node("b", a).start("--gossip.table-bytes-max=20000").wait_until_ready()
        self.data(a, "put", "flags", "small", "kept", "--members", "2")
        large_write = ["put", "flags", "large", "v" * 50_000, "--members", "2", "--seconds", "1"]
        self.expect_refusal(a, large_write, "of 2 members have stored")
        self.wait_for_finding(b, "'flags' lacks rows of other members.*\n.*gossip.table-bytes-max")
        self.assertEqual(200, b.request("GET", "/health/ready")[0])
        self.assertIn('caf_gossip_table_problems{table="flags"} 1', b.read("/metrics"))
        self.data(b, "put", "flags", "own", "kept")
        b.kill()
        self.wait_for_recovery(b.start())
        self.assertEqual([3, 3], [len(self.data(node, "list", "flags").split("\n")) for node in (a, b)])


if __name__ == "__main__":
    TableTest.table_node, TableTest.gossipctl = sys.argv[1:3]
    run_unittests(sys.argv[3:])
