#!/usr/bin/python3
"""The rotations of the release check cover what they replace."""

import argparse
import itertools
import sys
import unittest

from checkout import ROOT

sys.path.append(str(ROOT / "tests/durability"))
from durability_test import FAULTS, STRATEGIES, faults_and_strategies  # noqa: E402


class Rotations(unittest.TestCase):
    def test_each_run_has_each_fault_once_and_three_runs_have_all_strategies(self):
        runs = [faults_and_strategies(argparse.Namespace(rotate=seed)) for seed in range(len(STRATEGIES))]
        for run in runs:
            self.assertEqual([fault for fault, _ in run], list(FAULTS))
            self.assertEqual({strategy for _, strategy in run}, set(STRATEGIES))
        self.assertCountEqual(itertools.chain(*runs), itertools.product(FAULTS, STRATEGIES))


if __name__ == "__main__":
    unittest.main()
