#!/usr/bin/env python3
"""The routes, commands and metrics of replicated tables: commands_test.py TABLE_NODE GOSSIPCTL [TEST...]."""

import json
import pathlib
import re
import signal
import subprocess
import sys
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from gossipd import PATIENCE  # noqa: E402
from skipping import missing_programs, run_unittests  # noqa: E402
from table_node import TableTest, eventually  # noqa: E402


class CommandsTest(TableTest):
    def single(self, *options):
        return self.node("a").start(*options).wait_until_ready()

    def test_reads_and_writes_each_kind_on_any_member(self):
        a, b = self.cluster("ab")
        self.data(a, "put", "flags", "theme", "dark")
        self.data(a, "put", "limits", "floor", "-9223372036854775808")
        earliest = time.time()
        self.data(a, "insert", "revoked", "token", "2h")
        latest = time.time()
        self.assertEqual("1", self.data(a, "add", "usage", "acme"))
        # Both members form the majority, so these reads need not wait.
        self.assertEqual("9007199254740993", self.data(b, "add", "usage", "acme", "9007199254740992"))
        self.assertEqual("dark", self.data(b, "get", "flags", "theme"))
        self.assertEqual("floor\t-9223372036854775808", self.data(b, "list", "limits"))
        self.assertEqual(
            {"key": "acme", "total": 2**53 + 1}, json.loads(self.data(a, "get", "usage", "acme", "--json"))
        )
        expires = json.loads(self.data(b, "get", "revoked", "token", "--json"))["expires"] / 1000
        self.assertTrue(earliest - 1 <= expires - 7200 <= latest + 1, expires)
        self.assertEqual(
            time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime(expires)), self.data(b, "get", "revoked", "token")
        )
        self.assertRegex(
            self.data(b),
            r"(?m)^name +kind +storage +state +rows +bytes +replicas +lag\nflags +map +disk +ready +1 +\d+ +2 +0$",
        )
        self.assertEqual(
            ["flags", "limits", "revoked", "routes", "usage"],
            [table["name"] for table in json.loads(self.data(b, "--json"))],
        )
        self.data(b, "erase", "flags", "theme")
        self.expect_refusal(a, ["get", "flags", "theme"], "the table 'flags' has no key 'theme'")
        self.assertEqual([], json.loads(self.data(a, "list", "flags", "--json")))
        self.data(a, "add", "usage", "trial", "--ttl", "2s")
        eventually(
            "the increment expires",
            lambda: "has no key" in self.run_gossipctl(b, "data", "get", "usage", "trial").stderr,
        )

    def test_any_key_round_trips(self):
        node = self.single()
        plain = ["a b ", "k" * 1024, *"a/b .. a&key=b a+b 100% %41 ?# zażółć -x --json list members [a,b] ++".split()]
        binary = [b"\xff\xfe", b"a\tb\n", b"\x1b[31m", b"\x7f", "\x9b".encode(), "\u202e".encode(), b"\xff" * 1024]
        printed = {key: key for key in plain} | {key: "hex:" + key.hex() for key in binary}
        printed |= {key: key for key in ("hex:6100", "hex:" + b"hex:1".hex())}
        for index, key in enumerate(printed):
            self.data(node, "put", "flags", "--", key, str(index))
        self.assertCountEqual(
            [f"{text}\t{index}" for index, text in enumerate(printed.values())],
            self.data(node, "list", "flags").split("\n"),
        )
        for index, text in enumerate(printed.values()):
            self.assertEqual(str(index), self.data(node, "get", "flags", "--", text))
        self.assertEqual("a&key=b\t4", self.data(node, "list", "flags", "--prefix", "a&"))
        self.assertEqual(2, len(self.data(node, "list", "flags", "--prefix", "hex:ff").split("\n")))
        listing = self.data(node, "list", "flags", "--json")
        self.assertNotRegex(listing, "[\x00-\x09\x0b-\x1f\x7f-\x9f\u202e]")
        self.assertCountEqual(
            [*(key.encode() for key in plain), *binary, b"a\0", b"hex:1"],
            [row["key"].encode() if "key" in row else bytes.fromhex(row["key_hex"]) for row in json.loads(listing)],
        )

    def test_shows_values_as_written_or_marks_them(self):
        node = self.single("--rows=1")
        for value, printed in (
            ("", ""),
            ("a+b&c %41 ż", "a+b&c %41 ż"),
            ("[1,2]", "[1,2]"),
            ("v" * 60_000, "v" * 60_000),
            (b"\xff", "hex:ff"),
            ("hex:ff", '"hex:ff"'),
            ('"a"', r'"\"a\""'),
            ("a\n\x1b\x7f\x9b", r'"a\n\u001b\u007f\u009b"'),
        ):
            self.data(node, "put", "flags", "key", value)
            self.assertEqual(printed, self.data(node, "get", "flags", "key"))
        self.data(node, "put", "flags", "key", "--hex", "6100")
        self.assertEqual("a\0", node.ask("/v1/data/flags?key=key")["value"])
        self.assertRegex(self.data(node, "get", "routes", "api"), "backend.*8080")

    def test_lists_all_pages_without_padding(self):
        node = self.single("--rows=12000")
        self.data(node, "put", "flags", "wide", "w" * 60_000)
        rows = [f"flag-{index}\t{index}" for index in range(12_000)]
        self.assertEqual(sorted([*rows, "wide\t" + "w" * 60_000]), sorted(self.data(node, "list", "flags").split("\n")))
        self.assertEqual(12_001, len(json.loads(self.data(node, "list", "flags", "--json"))))
        matches = sorted(row for row in rows if row.startswith("flag-11"))
        self.assertEqual(matches, sorted(self.data(node, "list", "flags", "--prefix", "flag-11").split("\n")))
        pages = [{"next": "", "rows": []}]
        while pages[-1]["next"] is not None:
            pages.append(node.ask(f"/v1/data/flags?prefix=flag-11&limit=100&after={pages[-1]['next']}"))
        self.assertEqual(matches, sorted(f"{row['key']}\t{row['value']}" for page in pages for row in page["rows"]))
        self.assertTrue(all(100 <= len(page["rows"]) < 120 for page in pages[1:-1]))
        self.assertGreater(len(pages), 10)
        with open("/dev/full", "w") as full:
            result = subprocess.run(
                [self.gossipctl, "--address", node.url, "data", "list", "flags"],
                stdout=full,
                stderr=subprocess.PIPE,
                timeout=PATIENCE,
            )
        self.assertEqual((1, b"gossipctl: cannot write to standard output\n"), (result.returncode, result.stderr))

    def test_bad_arguments_name_their_cause_and_write_nothing(self):
        node = self.single()
        for arguments, pattern in (
            ("put limits key 1.5", "invalid value '1.5'; expected a number"),
            ("put limits key 9223372036854775808", "expected a number"),
            ("put routes key text", "only the program can write"),
            ("put revoked key value", "it is an expiring set"),
            ("put usage key 1", "it has counters"),
            ("insert flags key 1h", "it is a map"),
            ("add flags key", "it is a map"),
            ("erase revoked key", "only time removes"),
            ("erase usage key", "it has counters"),
            ("put flags key", "VALUE is required"),
            ("insert revoked key 60", "TTL"),
            ("insert revoked key 0s", "invalid ttl '0'"),
            ("insert revoked key -1h", "TTL"),
            ("insert revoked key 50000d", "TTL"),
            ("add usage key -1", "invalid amount '-1'"),
            ("add usage key 0", "invalid amount"),
            ("add usage key 18446744073709551616", "invalid amount"),
            ("put flags key value --seconds 61", "from 1 to 60"),
            ("put flags key value --members -1", "--members"),
            ("put flags hex:f value", "pairs of hexadecimal digits"),
            ("put flags key xy --hex", "pairs of hexadecimal digits"),
            ("erase flags hex:", "'key' is empty"),
            ("erase flags ", "must not be empty"),
            ("list flags --prefix ", "must not be empty"),
        ):
            self.expect_refusal(node, arguments.split(" "), pattern, exit_code=2)
        for arguments in ("list other", "get other key", "put other key value", "force-load other"):
            self.expect_refusal(node, arguments.split(), "has not opened the table 'other'")
        for request, body, text in (
            ("GET flags?after=x", None, "invalid after"),
            ("GET flags?after=4294967296", None, "invalid after"),
            ("GET flags?limit=0", None, "invalid limit"),
            ("GET flags?key=a&prefix=a", None, "no other parameter"),
            ("PUT flags", "value", "'key' is missing"),
            ("PUT flags?key=a&key=b", "value", "is repeated"),
            ("PUT flags?key=a&member=1", "value", "unknown parameter 'member'"),
            ("POST usage?key=a", "5", "and no body"),
            ("PUT revoked?key=a&ttl=1&expires=1", None, "only one of"),
            ("PUT revoked?key=a&expires=1", None, "expected a future time"),
        ):
            method, path = request.split()
            status, problem = node.request(method, f"/v1/data/{path}", body)
            self.assertEqual(400, status, request)
            self.assertIn(text, problem)
        self.assertEqual([0] * 5, [table["rows"] for table in node.ask("/v1/data")])

    def test_a_write_waits_for_a_majority(self):
        a, b, c = self.cluster("abc")
        c.process.send_signal(signal.SIGSTOP)
        self.data(a, "put", "flags", "key", "1")
        self.assertEqual("1", self.data(b, "get", "flags", "key"))
        self.expect_refusal(
            a, ["put", "flags", "key", "2", "--members", "3", "--seconds", "1"], "of 3 members have stored"
        )
        b.process.send_signal(signal.SIGSTOP)
        self.expect_refusal(
            a, ["add", "usage", "key", "--seconds", "1"], "of 2 members have stored .* the write has taken effect"
        )
        self.assertEqual(504, a.request("DELETE", "/v1/data/flags?key=key&timeout=1")[0])
        self.assertEqual("2", self.data(a, "add", "usage", "key", "--members", "0"))
        b.process.send_signal(signal.SIGCONT)
        self.wait_for_value(b, "usage", "key", "2")
        c.kill()
        self.expect_refusal(
            a,
            ["insert", "revoked", "key", "1h", "--members", "3", "--seconds", "1"],
            "of 3 members .* has taken effect",
        )
        self.data(a, "put", "flags", "key", "3")

    def test_a_shutdown_ends_a_waiting_write(self):
        node = self.single()
        command = [self.gossipctl, "--address", node.url, *"data put flags key value --members 2 --seconds 60".split()]
        with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as write:
            eventually("the write waits", lambda: 'table_waiters{table="flags"} 1' in node.read("/metrics"))
            node.process.terminate()
            self.assertRegex(write.stderr.read(), "applied, but not confirmed: .*has stopped|closed the connection")
        self.assertEqual((1, 0), (write.returncode, node.process.wait(PATIENCE)))

    def test_metrics(self):
        node = self.single("--rows=3")
        self.expect_refusal(node, ["put", "flags", "k" * 1025, "value"], "the key has 1025 bytes", exit_code=2)
        metrics = "".join(re.findall(r"^(?:# \w+ )?caf_gossip_table.*\n", node.read("/metrics"), re.M))
        flags = dict(re.findall(r'^caf_gossip_table_(\w+)\{table="flags"\} (\d+)$', metrics, re.M))
        wanted = {
            "ready": "1",
            "problems": "0",
            "rows": "3",
            "replicas": "1",
            "writes_total": "3",
            "calls_refused_total": "1",
        }
        self.assertEqual(wanted, {name: flags[name] for name in wanted})
        page = (pathlib.Path(__file__).parents[2] / "docs/reference/routes.md").read_text()
        self.assertEqual(
            [],
            [
                name
                for name in re.findall(r"^# TYPE caf_gossip_(tables?_\w+)", metrics, re.M)
                if f"`{name}`" not in page
            ],
        )
        if reason := missing_programs("promtool"):
            self.skipTest(reason)
        checked = subprocess.run(["promtool", "check", "metrics"], input=metrics, text=True, capture_output=True)
        self.assertEqual(0, checked.returncode, checked.stdout + checked.stderr)


if __name__ == "__main__":
    TableTest.table_node, TableTest.gossipctl = sys.argv[1:3]
    run_unittests(sys.argv[3:])
