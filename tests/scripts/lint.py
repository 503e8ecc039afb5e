#!/usr/bin/env python3
"""Which files scripts/lint checks. The step lint of .ci/run runs this test."""

import json
import shutil
import unittest

from checkout import ROOT, CheckoutTest

CONFIGURATION = "Checks: '-*,{}'\nWarningsAsErrors: '*'\nHeaderFilterRegex: '.*'\n"
CHECKS = "modernize-use-nullptr,performance-no-int-to-ptr"


def warning(name):
    return f"inline int* {name} = 0;\n"


class Lint(CheckoutTest):
    """The release has a warning in each of its two merged units."""

    def setUp(self):
        super().setUp()
        self.environment["XDG_CACHE_HOME"] = str(self.root / "build/cache")
        self.write(".clang-tidy", CONFIGURATION.format(CHECKS))
        self.write("library/old.hpp", "#pragma once\n")
        self.write("library/old.cpp", '#include "library/old.hpp"\n' + warning("released"))
        self.write("library/edited.hpp", "#pragma once\ntypedef int count;\n")
        self.write("library/edited.cpp", '#include "library/edited.hpp"\n')
        self.write("library/alone.cpp", "")
        self.write("tests/support/shown_values.hpp", '#include "library/old.hpp"\n')
        self.write("tests/old.cpp", warning("released_test"))
        self.write("tests/edited.cpp", "")
        (self.root / "cmake").mkdir()
        shutil.copy(ROOT / "cmake/merge_tests.cmake", self.root / "cmake")
        self.release()
        self.write("build/unity.cxx",
                   "".join(f'#include "{self.root}/library/{name}.cpp"\n' for name in ("old", "edited")))
        self.write("build/compile_commands.json", json.dumps(
            [{"directory": str(self.root), "file": f"{self.root}/{name}",
              "command": f"clang++ -std=c++20 -I{self.root} -o unit.o -c {self.root}/{name}"}
             for name in ("build/tests/merged.cpp", "build/unity.cxx", "library/alone.cpp")]))

    def lint(self, *options, status=0):
        tests = f"{self.root}/tests/old.cpp;{self.root}/tests/edited.cpp"
        self.output("cmake", "-DOUTPUT=build/tests/merged.cpp", f"-DBODIES={tests}", f"-DINCLUDES={tests}",
                    "-P", "cmake/merge_tests.cmake")
        return self.output("scripts/lint", "build", *options, status=status)

    def test_only_all_checks_unchanged_files(self):
        self.assertIn("lint: 0 units", self.lint())
        self.assertRegex(self.lint("--all", status=1), "(?s)(?=.*released = 0)(?=.*released_test = 0)")

    def test_finds_a_warning_in_each_kind_of_changed_file_every_time(self):
        for name in "library/edited.cpp", "library/alone.cpp", "library/old.hpp", "tests/edited.cpp":
            with self.subTest(name):
                released = (self.root / name).read_text()
                self.write(name, released + warning("planted"))
                for _ in range(2):
                    output = self.lint(status=1)
                    self.assertRegex(output, "use nullptr.*\n.*planted = 0")
                    self.assertNotIn("released", output)
                self.write(name, released)

    def test_finds_a_warning_in_a_build_that_was_configured_through_a_symbolic_link(self):
        (self.root / "build/link").symlink_to(self.root)
        self.write("build/unity.cxx", f'#include "{self.root}/build/link/library/edited.cpp"\n')
        self.write("library/edited.cpp", warning("planted"))
        self.assertIn("use nullptr", self.lint(status=1))

    def test_finds_a_warning_that_is_committed(self):
        self.write("library/edited.cpp", warning("planted"))
        self.commit()
        self.assertIn("use nullptr", self.lint(status=1))

    def test_header_of_the_library_gets_all_checks_although_a_changed_test_reads_it(self):
        self.write("tests/edited.cpp", "int changed;\n")
        self.write("library/old.hpp", "#pragma once\ninline void* pointer(long value) { return (void*) value; }\n")
        self.assertIn("no-int-to-ptr", self.lint(status=1))

    def test_omits_a_unit_that_has_passed_until_one_of_its_headers_changes(self):
        self.write("library/edited.cpp", '#include "library/edited.hpp"\nint changed;\n')
        self.assertNotIn("unchanged", self.lint())
        self.assertIn("unchanged", self.lint())
        self.write("library/edited.hpp", "#pragma once\n" + warning("planted"))
        self.lint(status=1)

    def test_changed_checks_apply_to_all_files(self):
        self.write(".clang-tidy", CONFIGURATION.format("modernize-use-using"))
        self.assertIn("typedef", self.lint(status=1))

    def test_refuses_a_history_without_the_release(self):
        self.write(".ci/released", "0123abcd\n")
        self.assertIn("no commit '0123abcd'", self.lint(status=2))


if __name__ == "__main__":
    unittest.main()
