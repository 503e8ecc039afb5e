#!/usr/bin/env python3
"""The benchmarks beside serf and memberlist, from their samples to the cells of the page. No cluster runs."""

import contextlib
import io
import math
import runpy
import sys
import types
import unittest
from unittest import mock

from checkout import ROOT

sys.path += [str(ROOT / "benchmarks" / name) for name in ("page", "vs_serf", "recovery")]
import measure  # noqa: E402
import report  # noqa: E402
from cluster import Failed, NotConverged  # noqa: E402
from memberlist import Memberlist  # noqa: E402
from ours import Gossipd, Ours, OursWithSharing  # noqa: E402
from rounds import summary  # noqa: E402
from sections import SECTIONS  # noqa: E402
from serf import Serf  # noqa: E402
from tables import BenchmarkError, OverRounds, parse, render  # noqa: E402


class Cells(unittest.TestCase):
    def cell(self, *values):
        return OverRounds("^time:", "{} s ({}–{})").cell(f"time: {summary(list(values))}\n")

    def test_a_cell_counts_the_rounds_unless_all_have_converged(self):
        self.assertEqual(self.cell(3, 1, 2), "2 s (1–3)")
        self.assertEqual(self.cell(3, math.inf, 2), "2.5 s (2–3), converged in 2 of 3 rounds")
        self.assertEqual(self.cell(math.inf, math.inf), "converged in 0 of 2 rounds")

    def test_a_missing_line_or_figure_fails(self):
        for output in "", "time: 2 of 3 rounds\n":
            with self.subTest(output), self.assertRaises(BenchmarkError):
                OverRounds("^time:").cell(output)

    def test_each_row_shows_its_own_measurement(self):
        ours = {key: [1] for key, _, _ in report.ROWS} | {
            "idle_cpu": [2], "idle_cpu_sharing": [3], "rss": [4], "rss_sharing": [5], "rss_gossipd": [6],
            "update_all_sharing": [10]}
        serf = {key: [7] for key, _, _ in report.ROWS if key not in report.SERF_KEYS} | {"idle_cpu": [8], "rss": [9]}
        rounds = [{"side": "ours", **ours}, {"side": "serf", **serf},
                  {"side": "ours", **ours}, {"side": "serf", **serf, "update_all": [1, 1, math.inf], "pause": []}]
        rows = parse(render(SECTIONS["membership"].table, report.by_rounds(rounds)))
        for row in (["idle CPU per node", "2 s/min", "8 s/min", "3 s/min"],
                    ["resident memory per node", "4 MB", "9 MB", "5 MB"],
                    ["resident memory of `gossipd`", "6 MB", "9 MB", ""],
                    ["all nodes have an update", "1 ms", "7 ms, converged in 1 of 2 rounds", "10 ms"],
                    ["longest pause survived", "1 s (1–1)", "7 s (7–7), converged in 1 of 2 rounds", ""]):
            self.assertIn(row, rows)


class Convergence(unittest.TestCase):
    def round_of(self, side, *steps):
        def run_steps(*_):
            for step in steps:
                if isinstance(step, Exception):
                    raise step
                yield step

        with contextlib.redirect_stderr(io.StringIO()):
            return measure.one_round(side, types.SimpleNamespace(nodes=3), 0, run_steps)

    def test_a_peer_keeps_the_samples_of_an_incomplete_round(self):
        self.assertEqual(self.round_of(Serf, {"start": [1]}, {"freeze": [math.inf]}, NotConverged()),
                         {"start": [1], "freeze": [math.inf]})

    def test_our_own_side_must_converge(self):
        for side in Ours, OursWithSharing, Gossipd:
            for step in {"freeze": [math.inf]}, NotConverged():
                with self.subTest(side=side.name, step=step), self.assertRaises(NotConverged):
                    self.round_of(side, step)

    def test_a_peer_that_exits_is_a_failure(self):
        with self.assertRaises(Failed):
            self.round_of(Serf, Failed())

    def test_only_a_peer_may_time_out_at_the_start(self):
        start = runpy.run_path(str(ROOT / "benchmarks/recovery/start"))
        with mock.patch("cluster.Cluster.start"), mock.patch("cluster.Cluster.wait", return_value=False):
            self.assertEqual(start["measure"](Memberlist, 3), [math.inf, math.inf])
            with self.assertRaises(NotConverged):
                start["measure"](start["OurMembers"], 3)


class LongestPause(unittest.TestCase):
    def search(self, limit, estimate):
        trials = []

        def survives(seconds):
            trials.append(seconds)
            return seconds <= limit

        return measure.longest_pause(survives, estimate, 0.5), trials

    def test_the_result_and_the_next_step_were_both_tried(self):
        self.assertEqual(self.search(6.2, estimate=5.7), (6, [5.5, 6, 6.5]))
        self.assertEqual(self.search(6.2, estimate=7.3), (6, [7, 6.5, 6]))

    def test_it_is_zero_if_no_pause_is_survived(self):
        self.assertEqual(self.search(0, estimate=1), (0, [1, 0.5]))
        self.assertEqual(self.search(0, estimate=0.1), (0, [0.5]))


if __name__ == "__main__":
    unittest.main()
