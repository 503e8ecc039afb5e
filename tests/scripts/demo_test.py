#!/usr/bin/env python3
"""The order of building and running in scripts/demo, whose output goes into a pipe."""

import unittest

from checkout import CheckoutTest


class Demo(CheckoutTest):
    def setUp(self):
        super().setUp()
        self.write_program("scripts/bootstrap", "")
        self.write_program("scripts/configure", "")
        self.write_program("bin/cmake", 'echo "[1/1] Linking $4"; [ "$4" != "$BROKEN_TARGET" ]')
        self.write_program("build/dev/examples/two_nodes", "echo ran two_nodes")
        self.write_program("tests/demo/driver.py", 'echo "ran ${1##*/}"; [ "${1##*/}" != "$BROKEN_SCENARIO" ]')

    def test_runs_scenarios_between_the_progress_lines(self):
        output = self.output("scripts/demo")
        self.assertRegex(output, "(?s)Linking members.*ran members.*Linking shop.*ran shop.*ran bank.*ran two_nodes")
        self.assertEqual(output.index("Linking"), output.index("Linking members"))
        self.assertEqual(output.count("\nran "), 9)
        self.assertIn("Linking shop", (self.root / "build/dev/demo.log").read_text())

    def test_fails_with_the_build_or_a_scenario(self):
        self.assertNotIn("ran shop", self.output("scripts/demo", BROKEN_TARGET="shop", status=1))
        self.assertNotIn("ran bank", self.output("scripts/demo", BROKEN_SCENARIO="shop", status=1))


if __name__ == "__main__":
    unittest.main()
