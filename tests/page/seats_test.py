#!/usr/bin/python3
"""A stopped side and its absent seats in the dashboard: seats_test.py GOSSIPD GOSSIPCTL [TEST...]."""

import pathlib
import shlex
import signal
import subprocess
import sys
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from browser import BrowserTest  # noqa: E402
from gossipd import PATIENCE, Node  # noqa: E402
from skipping import require_programs  # noqa: E402
from timing import patient_options, wait_until  # noqa: E402

GOSSIPD, GOSSIPCTL, *TESTS = sys.argv[1:]

# What a user gets who selects and copies each command.
COPIED_COMMANDS = """
return [...document.querySelectorAll("#findings code")].map(code => {
  getSelection().selectAllChildren(code);
  return getSelection().toString();
});
"""


class SeatsTest(BrowserTest):
    def start(self, name, *seeds):
        options = ["--gossip.port=0", "--gossip.admin-address=127.0.0.1:0", "--gossip.in-partition=majority",
                   f"--gossip.state-dir={self.folder}/{name.encode().hex()}", *patient_options()]
        node = Node(GOSSIPD, name, self.folder, [seed.address for seed in seeds], options)
        self.addCleanup(node.stop)
        return node

    def crashed_cluster(self, *names):
        """No node sees another die, so each has saved all seats."""
        nodes = []
        for name in names:
            nodes.append(self.start(name, *nodes[:1]))
            wait_until(f"{name} has a seat",
                       lambda: all(f"\ncaf_gossip_seats {len(nodes)}\n" in node.read("/metrics") for node in nodes),
                       interval=0.1)
        for number in signal.SIGSTOP, signal.SIGKILL:
            for node in nodes:
                node.process.send_signal(number)
        for node in nodes:
            node.process.wait()
        return nodes

    def paste(self, node, *arguments):
        """Runs the command of the page that has these arguments."""
        commands = [shlex.split(text) for text in self.browser.execute_script(COPIED_COMMANDS)]
        self.assertIn(["gossipctl", *arguments], commands)
        subprocess.run([GOSSIPCTL, "-a", node.url, *arguments], capture_output=True, timeout=PATIENCE, check=True)

    def wait_until_gone(self, text):
        self.wait(f"'{text}' is gone", f"!document.getElementById('findings').textContent.includes('{text}')")

    def test_a_stopped_side_names_each_absent_seat(self):
        _, *absent = self.crashed_cluster("s1", "s2", "s3")
        node = self.start("s1")
        self.browser.get(node.url)
        self.wait_for_text("#findings", "this side has no majority")
        self.wait_for_text("#findings-tile", "Needs attention")
        self.go("findings")
        for seat in absent:
            self.wait_for_text("#findings .findings", f"the seat of '{seat.name}' at {seat.address} is absent")
            self.assertIn(f'\ncaf_gossip_seat_absent{{seat="{seat.name}"}} 1\n', node.read("/metrics"))
        self.assertIn("\ncaf_gossip_side_stopped 1\n", node.read("/metrics"))
        self.check_fits("stopped-side")
        for seat in absent:
            self.paste(node, "remove-voter", seat.address)
            self.wait_until_gone(seat.address + " is absent")
            if "no majority" not in self.texts("#findings")[0]:  # The lowest id wins a tie.
                break
        self.wait_until_gone("no majority")
        self.check_console()

    def test_the_command_for_an_absent_seat_keeps_its_id(self):
        name = "<b>o`x'  y"
        *_, absent = self.crashed_cluster("s1", "s2", name)
        node = self.start("s1")
        self.start("s2", node)
        self.browser.get(node.url + "#findings")
        self.wait_for_text("#findings", "gossipctl down '")
        self.wait_for_text("#findings", f"the seat of '{name}' at {absent.address} is absent")
        self.assertNotIn("no majority", self.texts("#findings")[0])
        self.assertEqual([], self.texts("#findings b"))
        self.paste(node, "down", name)
        self.wait_until_gone("is absent")
        self.check_console()


if __name__ == "__main__":
    require_programs("chromedriver")
    unittest.main(argv=sys.argv[:1] + TESTS)
