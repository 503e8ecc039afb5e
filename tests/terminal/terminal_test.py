#!/usr/bin/python3
"""What gossipctl shows on a terminal, and what it offers in a shell: terminal_test.py GOSSIPCTL."""

import fcntl
import http.server
import json
import os
import pathlib
import pty
import re
import struct
import subprocess
import sys
import termios
import threading
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from timing import backstop

PROGRAM = pathlib.Path(sys.argv[1]).resolve()
PATIENCE = backstop(120)


class Node(http.server.ThreadingHTTPServer):
    """Answers like a node with these members."""

    def __init__(self, members):
        super().__init__(("127.0.0.1", 0), Answer)
        events = [{"at": i, "text": f"event {i}"} for i in range(50)]
        self.answers = {
            "/v1/node": json.dumps({"id": "a", "address": "127.0.0.1:1", "why_not_ready": ""}),
            "/v1/members": json.dumps([{"id": name, "status": status, "address": "127.0.0.1:1", "cause": "heard"}
                                       for name, status in members], indent=2, sort_keys=True, ensure_ascii=False),
            "/metrics": "\ncaf_gossip_network_bytes_sent_total 1\n",
            "/v1/events": "".join(f"data: {json.dumps(one)}\n\n" for one in events)}
        self.address = f"127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, args=[0.05]).start()

    def close(self):
        self.shutdown()
        self.server_close()


class Answer(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        path = self.path.split("?")[0]
        text = self.server.answers.get(path, "").encode()
        self.send_response(200 if path in self.server.answers else 404)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    do_DELETE = do_GET

    def log_message(self, *_):
        pass


class TerminalTest(unittest.TestCase):
    def node(self, *members):
        result = Node(members)
        self.addCleanup(result.close)
        return result

    def first_picture(self, node, lines):
        """Returns what the monitor shows first on a terminal with so many lines."""
        ours, theirs = pty.openpty()
        fcntl.ioctl(theirs, termios.TIOCSWINSZ, struct.pack("HHHH", lines, 80, 0, 0))
        process = subprocess.Popen([PROGRAM, "-a", node.address, "monitor"], stdout=theirs, env={**os.environ, "NO_COLOR": "1"})
        os.close(theirs)
        shown = b""
        patience = threading.Timer(PATIENCE, process.kill)  # then there is no more to read
        patience.start()
        try:
            while b"\x1b[?7h" not in shown:
                shown += os.read(ours, 65536)
        finally:
            patience.cancel()
            process.kill()
            process.wait()
            os.close(ours)
        return re.sub(r"\x1b\[[?0-9]*[A-Za-z]", "", shown.decode().split("\x1b[?7h")[0]).split("\r\n")

    def test_the_monitor_fits_into_the_terminal(self):
        node = self.node(*((f"n{i}", "suspect" if i == 299 else "up") for i in range(300)))
        for lines in (12, 24, 50):
            shown = self.first_picture(node, lines)
            self.assertLessEqual(len(shown), lines)
            self.assertGreaterEqual(len(shown), lines - 2)
            self.assertTrue(shown[0].startswith("a at 127.0.0.1:1, ready"))
            self.assertTrue(shown[3].startswith("n299  suspect"), "what needs attention comes first")
            self.assertRegex("\n".join(shown), r"\nand 2\d\d more\n")
            self.assertTrue(shown[-2].endswith("event 49"))
        few = self.first_picture(self.node(("a", "up")), 24)
        self.assertEqual(10, sum("event" in line for line in few))

    def test_columns_stand_below_each_other(self):
        node = self.node(("a", "up"), ("Zo\u00eb", "up"), ("e\u0301", "up"), ("\u4e2d\u6587", "up"))
        lines = subprocess.run([PROGRAM, "-a", node.address, "members"], capture_output=True, check=True,
                               timeout=PATIENCE).stdout.decode().splitlines()
        # A Chinese letter has two columns, and an accent of its own none.
        self.assertEqual(["id    status", "a     up", "Zo\u00eb   up", "e\u0301     up", "\u4e2d\u6587  up"],
                         [re.match(r"\S+ +\S+", line)[0] for line in lines])

    def offered(self, line):
        """Returns what bash offers at the end of a line. Like readline it breaks words at colons."""
        script = f"""
            PATH={PROGRAM.parent}:$PATH
            source <(gossipctl completion bash)
            COMP_LINE=$1 COMP_POINT=${{#1}}
            _gossipctl gossipctl
            printf '%s\\n' "${{COMPREPLY[@]}}"
        """
        done = subprocess.run(["bash", "-c", script, "bash", line], capture_output=True, text=True, check=True, timeout=PATIENCE)
        self.assertEqual("", done.stderr)
        return done.stdout.split()

    def test_show_prints_the_state(self):
        node = self.node()
        node.answers["/v1/entity/user"] = json.dumps({"reminders": [], "state": {"id": 2**64 - 1, "name": "\x1b"}, "state_problem": ""})
        shown = subprocess.check_output([PROGRAM, "-a", node.address, "entities", "show", "user", "anna"], text=True, timeout=PATIENCE)
        self.assertIn('\nstate\n{\n  "id": 18446744073709551615,\n  "name": "\\u001b"\n}\n', shown)
        self.assertNotIn("state_problem", shown)

    def test_show_says_why_an_entity_is_parked(self):
        node = self.node()
        node.answers["/v1/entity/user"] = json.dumps({"exists": True, "reminders": []})

        def show(*arguments):
            return subprocess.check_output([PROGRAM, "-a", node.address, "entities", "show", "user", *arguments],
                                           text=True, timeout=PATIENCE)

        self.assertNotIn("parked", show("anna"), "an older node has no list of parked entities")
        node.answers["/v1/parked"] = json.dumps({"entities": [{"type": "order", "id": "bert", "reason": "other type"},
                                                              {"type": "user", "id": "anna", "reason": "crashed"}]})
        self.assertRegex(show("anna"), r"\nparked +crashed\n")
        self.assertEqual("crashed", json.loads(show("anna", "--json"))["parked"])
        self.assertNotIn("parked", show("bert"))

    def test_delete_reports_an_unknown_id(self):
        node = self.node()

        def delete(exists, *arguments):
            node.answers["/v1/entity/user"] = json.dumps({"exists": exists})
            done = subprocess.run([PROGRAM, "-a", node.address, "entities", "delete", "user", *arguments],
                                  capture_output=True, text=True, timeout=PATIENCE)
            return done.returncode, done.stderr.split(";")[0]

        self.assertEqual((0, ""), delete(True, "anna", "--must-exist"))
        self.assertEqual((0, r'gossipctl: user "\ufeffanna\r" does not exist'), delete(False, "\ufeffanna\r"))
        self.assertEqual((1, 'gossipctl: user "Anna" does not exist'), delete(False, "Anna", "--must-exist"))

    def test_prints_no_control_characters(self):
        name = "a\u202e\u2067\x9b"
        node = self.node((name, "up"))
        node.answers["/v1/events"] = f"data: {json.dumps({'at': 0, 'text': name})}\n\n"
        for command in ("members", "events", "events --json", name, "members --json"):
            done = subprocess.run([PROGRAM, "-a", node.address, *command.split()], capture_output=True, timeout=PATIENCE)
            self.assertRegex(done.stdout + done.stderr, rb"a(\?\?\?|\\u202e\\u2067\\u009b)")
        self.assertEqual(name, json.loads(done.stdout)[0]["id"])

    def test_bash_offers_what_there_is(self):
        at = self.node(("first", "up"), ("two words", "up"), ("$(exit)", "up"), ("host:1", "up")).address
        self.assertEqual(["members", "member", "messages", "metrics"], self.offered("gossipctl me"))
        self.assertEqual(["members", "member", "messages", "metrics"], self.offered(f"gossipctl --json -a {at} me"))
        self.assertEqual(["first", "host:1"], self.offered(f"gossipctl -a {at} member "))
        self.assertEqual(["first"], self.offered(f"gossipctl --address={at} --json ping f"))
        self.assertEqual(["1"], self.offered(f"gossipctl member --address {at} host:"))
        self.assertEqual(["get"], self.offered("gossipctl --json state g"))
        self.assertEqual([], self.offered(f"gossipctl -a {at} member first "))
        self.assertEqual([], self.offered("gossipctl -a "))


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
