#!/usr/bin/env python3
"""scripts/run_tests reports every kind of skip, and hides no failure."""

import unittest

from checkout import CheckoutTest

TESTS = """
add_test(passing true)
add_test(whole sh -c "echo 'skipped: no browser'; exit 77")
add_test(silent sh -c "exit 77")
add_test(partial sh -c "seq 100000; echo 'skipped: no IPv6'")
add_test(failing sh -c "echo 'skipped: no namespace'; exit 1")
set_tests_properties(whole silent PROPERTIES SKIP_RETURN_CODE 77)
"""


class RunTests(CheckoutTest):
    def run_tests(self, *options, **arguments):
        self.write("build/CTestTestfile.cmake", TESTS)
        return self.output("scripts/run_tests", "build", *options, **arguments).splitlines()

    def test_last_lines_name_each_skip(self):
        self.assertEqual(self.run_tests("-E", "failing")[-3:],
                         ["  partial: no IPv6", "  silent: the test did not run, and gave no reason",
                          "  whole: no browser"])

    def test_skip_fails_in_ci(self):
        for name in ("whole", "silent", "partial"):
            self.run_tests("-R", name, CI="true", status=1)
        self.assertEqual(self.run_tests("-R", "passing", CI="true")[-1], "No test was skipped.")

    def test_skip_hides_no_failure(self):
        self.run_tests("-R", "failing", status=8)


if __name__ == "__main__":
    unittest.main()
