#!/usr/bin/env python3
"""scripts/lint omits only units whose findings cannot have changed. The step lint of .ci/run runs this test."""

import json
import unittest

from checkout import CheckoutTest

CONFIGURATION = "Checks: '-*,{}'\nWarningsAsErrors: '*'\nHeaderFilterRegex: '.*'\n"


class Lint(CheckoutTest):
    def setUp(self):
        super().setUp()
        self.environment["XDG_CACHE_HOME"] = str(self.root / "cache")
        self.write(".clang-tidy", CONFIGURATION.format("modernize-use-nullptr"))
        self.write("unit.hpp", "typedef int count;\nint* first = 0; // NOLINT\n")
        source = self.write("unit.cpp", '#include "unit.hpp"\n')
        self.write("build/compile_commands.json", json.dumps(
            [{"directory": str(self.root), "file": str(source), "command": f"clang++ -o unit.o -c {source}"}]))
        self.assertNotIn("unchanged", self.output("scripts/lint", "build"))

    def test_omits_an_unchanged_unit(self):
        self.assertIn("unchanged", self.output("scripts/lint", "build"))
        self.assertNotIn("unchanged", self.output("scripts/lint", "build", "--all"))

    def test_changed_header_fails_every_time(self):
        self.write("unit.hpp", "typedef int count;\nint* first = 0;\n")
        for _ in range(2):
            self.assertIn("use nullptr", self.output("scripts/lint", "build", status=1))

    def test_changed_checks(self):
        self.write(".clang-tidy", CONFIGURATION.format("modernize-use-using"))
        self.assertIn("typedef", self.output("scripts/lint", "build", status=1))


if __name__ == "__main__":
    unittest.main()
