#!/usr/bin/env python3
"""tests/install/check_changed_pages.py, with checks that only print their arguments."""

import shutil
import unittest

from checkout import ROOT, CheckoutTest

CHECK = """import os, sys
SETTINGS = {}
if __name__ == "__main__":
    print("checked by", os.path.basename(sys.argv[0]), *(page for page in sys.argv if page.endswith(".md")))
    sys.exit(int(os.environ.get("STATUS", 0)))
"""
PROGRAM = "```cpp\nint main() {}\n```\n"


class ChangedPages(CheckoutTest):
    def setUp(self):
        super().setUp()
        self.write("tests/install/check_snippets.py", CHECK)
        self.write("tests/install/check_tutorial.py", CHECK)
        for name in "snippets.py", "check_changed_pages.py":
            shutil.copy(ROOT / "tests/install" / name, self.root / "tests/install")
        self.write("build/CMakeCache.txt", "CMAKE_CXX_COMPILER:STRING=c++\nCMAKE_CXX_FLAGS:STRING=\n")
        self.write("README.md", "```cmake\nproject(a)\n```\n")
        self.write("docs/index.md", PROGRAM)
        self.write("docs/start/tutorial.md", "```sh\ntrue\n```\n")
        self.assertEqual(self.checks(), [])

    def checks(self, *build, **arguments):
        output = self.output("tests/install/check_changed_pages.py", "build/record", "caf_1", *build, **arguments)
        return [line.removeprefix("checked by ") for line in output.splitlines() if line.startswith("checked by ")]

    def test_prose_needs_no_check(self):
        self.write("docs/index.md", "A sentence.\n\n" + PROGRAM)
        self.assertEqual(self.checks("build"), [])

    def test_changed_code_is_checked_until_it_passes(self):
        self.write("docs/index.md", PROGRAM.replace("{}", "{ return 0; }"))
        self.checks("build", STATUS="1", status=1)
        self.assertEqual(self.checks("build"), ["check_snippets.py docs/index.md"])
        self.assertEqual(self.checks("build"), [])

    def test_changed_command_repeats_its_tutorial(self):
        self.write("docs/start/tutorial.md", "```sh\nfalse\n```\n")
        self.assertIn("check_tutorial.py docs/start/tutorial.md", self.checks("build"))

    def test_all_programs_use_the_project_of_the_readme(self):
        self.write("README.md", "```cmake\nproject(b)\n```\n")
        self.assertIn("check_snippets.py README.md docs/index.md docs/start/tutorial.md", self.checks("build"))


if __name__ == "__main__":
    unittest.main()
