#!/usr/bin/python3
"""Dead members in the dashboard and in gossipctl, across restarts: deaths_test.py GOSSIPD GOSSIPCTL [TEST...]."""

import pathlib
import subprocess
import sys
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from browser import BrowserTest  # noqa: E402
from gossipd import PATIENCE, Node  # noqa: E402
from skipping import require_programs  # noqa: E402
from timing import patient_options, wait_until  # noqa: E402

GOSSIPD, GOSSIPCTL, *TESTS = sys.argv[1:]


def gossipctl(node, *arguments):
    return subprocess.run([GOSSIPCTL, "-a", node.url, *arguments], capture_output=True, text=True,
                          timeout=PATIENCE, check=False)


def dead_members(node):
    rows = [line.split() for line in gossipctl(node, "members").stdout.splitlines()]
    return sorted(row[0] for row in rows if row[1:2] == ["dead"])


class DeathsTest(BrowserTest):
    def start(self, name, *seeds, in_place_of=None, options=()):
        port = in_place_of.address.rsplit(":", 1)[1] if in_place_of else 0
        node = Node(GOSSIPD, name, self.folder, [seed.address for seed in seeds],
                    [f"--gossip.port={port}", "--gossip.admin-address=127.0.0.1:0", *options, *patient_options()])
        self.addCleanup(node.stop)
        wait_until(f"{name} is ready",
                   lambda: node.ask("/v1/node")["ready"] and all(name in seed.members() for seed in seeds),
                   interval=0.1)
        return node

    def kill(self, node, witness):
        node.process.kill()
        node.process.wait()
        wait_until(f"{node.name} is dead", lambda: node.name in dead_members(witness), interval=0.1)

    def check_death(self, node, name, summary):
        """The page, `members` and `doctor` agree that only this member is dead."""
        wait_until(f"{node.name} lists {name}", lambda: dead_members(node) == [name], interval=0.1)
        doctor = gossipctl(node, "doctor")
        self.assertEqual((3, 1), (doctor.returncode, doctor.stdout.count(" is dead")), doctor.stdout)
        self.browser.get(node.url)
        self.wait_for_text("#summary", summary)
        self.wait_for_text("#findings", f"{name} is dead")
        self.wait_for_text("#findings-tile", "Needs attention")

    def test_one_restart_clears_only_its_predecessor(self):
        first = self.start("s1")
        others = [self.start(name, first) for name in ("s2", "s3")]
        for node in others:
            self.kill(node, first)
        restarted = self.start("s4", first, in_place_of=others[1])
        for node in first, restarted:
            self.check_death(node, "s2", "2 of 3 members up, 1 dead")

    def test_a_death_outlasts_a_rolling_restart_until_it_is_dismissed(self):
        first = self.start("s1")
        second = self.start("s2", first)
        self.kill(self.start("s3", first, second), first)
        first.stop()
        first = self.start("s1", second, in_place_of=first)
        self.check_death(first, "s3", "2 of 3 members up, 1 dead")
        second.stop()
        second = self.start("renamed", first)
        for node in second, first:
            self.check_death(node, "s3", "2 of 3 members up, 1 dead")

        self.browser.get(first.url + "#findings")
        self.wait_for_text("#findings", "gossipctl down")
        self.assertEqual(0, gossipctl(second, "down", "s3").returncode)
        self.wait_for_text("#summary", "2 of 2 members up")
        self.wait("the finding is gone", "!document.getElementById('findings').textContent.includes('is dead')")

    def test_a_sole_survivor_keeps_a_death_in_its_state_directory(self):
        options = [f"--gossip.state-dir={self.folder}/state"]
        survivor = self.start("s1", options=options)
        self.kill(self.start("s2", survivor), survivor)
        survivor.stop()
        self.check_death(self.start("s1", options=options), "s2", "1 of 2 members up, 1 dead")


if __name__ == "__main__":
    require_programs("chromedriver")
    unittest.main(argv=sys.argv[:1] + TESTS)
