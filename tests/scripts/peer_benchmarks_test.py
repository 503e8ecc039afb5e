#!/usr/bin/env python3
"""The benchmarks beside DBOS, pgbouncer and Erlang: what they count, set and compare. No benchmark runs."""

import contextlib
import io
import os
import pathlib
import runpy
import socket
import sys
import types
import unittest
from unittest import mock

from checkout import ROOT, CheckoutTest

sys.path += [str(ROOT / "benchmarks" / name) for name in ("page", "sagas")]
import dbos  # noqa: E402
import run as sagas  # noqa: E402
from relay import CountingRelay  # noqa: E402
from sections import SECTIONS  # noqa: E402
from tables import parse, render  # noqa: E402


def transfer(sender, receiver, data):
    sender.sendall(data)
    return receiver.recv(len(data), socket.MSG_WAITALL)


class Relay(unittest.TestCase):
    def test_a_round_trip_is_a_response_that_follows_a_request(self):
        with (socket.create_server(("127.0.0.1", 0)) as listener, CountingRelay(*listener.getsockname()) as relay,
              socket.create_connection((relay.address, relay.port)) as client, listener.accept()[0] as server):
            for sender, data, round_trips in ((server, b"notification", 0), (client, b"first", 0),
                                              (client, b"pipelined", 0), (server, b"one part", 1),
                                              (server, b"another", 1), (client, b"next", 1), (server, b"done", 2)):
                self.assertEqual(transfer(sender, client if sender is server else server, data), data)
                self.assertEqual(relay.round_trips, round_trips, data)


class Comparison(unittest.TestCase):
    def test_the_sides_alternate_and_each_ratio_is_from_one_round(self):
        turns, rates = [], {"caf_gossip": iter([10, 40, 90]), "DBOS": iter([10, 10, 45])}

        def side(name, commits):
            return lambda: turns.append(name) or sagas.Sample(next(rates[name]), commits, 1000 * commits, 0)

        with contextlib.redirect_stdout(io.StringIO()) as output:
            sagas.Testbed(None, types.SimpleNamespace(rounds=3)).compare(
                sagas.Load("sagas", 1), {"caf_gossip": side("caf_gossip", 7), "DBOS": side("DBOS", 5)})
        self.assertEqual(turns, ["caf_gossip", "DBOS", "DBOS", "caf_gossip", "caf_gossip", "DBOS"])
        header, row, *_, versions = SECTIONS["sagas"].table
        text = (f"DBOS 5.10.0 on Node.js 22.1.0\n{output.getvalue()}sagas, 1 in flight: caf_gossip: 14.0 round trips\n"
                "sagas, 1 in flight: DBOS: 29.0 round trips\n")
        self.assertEqual(parse(render([header, row, versions], text))[1:],
                         [["1 in flight", "40/s", "10/s", "2 (1–4)", "7 / 5", "14 / 29", "7 000 / 5 000"],
                          ["version", "", "5.10.0 on Node.js 22.1.0", "", "", "", ""]])

    def test_erlang_encrypts_when_we_do_and_is_tuned_unless_both_have_defaults(self):
        script = runpy.run_path(str(ROOT / "benchmarks/vs_erlang/run"))
        for load in script["LOADS"]:
            for defaults in False, True:
                with self.subTest(load.name, defaults=defaults):
                    flags = script["erlang_flags"](types.SimpleNamespace(defaults=defaults), pathlib.Path(), load)
                    self.assertEqual("inet_tls" in flags, load.encrypted)
                    self.assertEqual("+zdbbl" in flags, load.bytes > 100 and not defaults)


class Programs(CheckoutTest):
    def test_pgbouncer_comes_from_the_environment_or_the_path(self):
        self.write_program("bin/pgbouncer", "echo PgBouncer 1.18.0")
        self.write_program("newer", "echo PgBouncer 1.24.1; echo libevent 2.1")
        self.write_program("other", "echo 1.24.1")

        def find(name):
            with mock.patch.dict(os.environ, PATH=self.environment["PATH"], CAF_GOSSIP_PGBOUNCER=name):
                return sagas.find_pgbouncer()

        self.assertEqual(find(""), (f"{self.root}/bin/pgbouncer", (1, 18, 0)))
        self.assertEqual(find(f"{self.root}/newer"), (f"{self.root}/newer", (1, 24, 1)))
        for name in "other", "missing":
            with self.subTest(name), self.assertRaisesRegex(SystemExit, f"{name} is no pgbouncer; expected"):
                find(f"{self.root}/{name}")

    def test_dbos_is_installed_once_and_a_failure_is_named(self):
        def install(nodejs_version, npm_status):
            self.write_program("bin/node", f"echo v{nodejs_version}")
            self.write_program("bin/npm", f"exit {npm_status}")
            with mock.patch("dbos.PATH", f"{self.root}/bin"):
                return dbos.Dbos(self.root / "out")

        self.write("out/dbos/node_modules/@dbos-inc/dbos-sdk/package.json", '{"version": "5.3.0"}')
        self.assertRaisesRegex(SystemExit, "Node.js 20 or later", install, "18.20.4", 0)
        self.assertRaisesRegex(SystemExit, "`npm ci` has failed", install, "20.0.0", 1)
        install("20.0.0", 0)
        self.assertEqual(install("22.1.0", 1).description, "DBOS 5.3.0 on Node.js 22.1.0")
        self.write("out/dbos/installed-lock.json", "of other versions")
        self.assertRaisesRegex(SystemExit, "`npm ci` has failed", install, "20.0.0", 1)


if __name__ == "__main__":
    unittest.main()
