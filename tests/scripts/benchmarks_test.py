#!/usr/bin/env python3
"""benchmarks/run, and the tables that it keeps in the manual. No benchmark runs."""

import re
import shutil
import sys
import unittest

from checkout import ROOT, CheckoutTest

sys.path.append(str(ROOT / "benchmarks/page"))
from documents import PAGE, README, headline  # noqa: E402
from sections import SECTIONS, SETUPS  # noqa: E402
from tables import NOT_MEASURED, BenchmarkError, Figure, OverRounds, parse, read_block, render  # noqa: E402


def cell_pattern(cell):
    if isinstance(cell, str):
        return re.escape(cell)
    figure = re.escape(cell.layout).replace(r"\{\}", r"\d[\d .]*")
    if isinstance(cell, OverRounds) and "ours" not in cell.pattern:
        figure += rf"|({figure}, )?converged in \d+ of \d+ rounds"
    return f"{figure}|{NOT_MEASURED}"


class Manual(unittest.TestCase):
    page = (ROOT / PAGE).read_text()

    def test_the_page_has_the_tables_of_the_command(self):
        for name, section in SECTIONS.items():
            with self.subTest(name):
                for texts, cells in zip(parse(read_block(self.page, name)), section.table, strict=True):
                    for text, cell in zip(texts, cells, strict=True):
                        self.assertRegex(text, f"^({cell_pattern(cell)})$")

    def test_the_page_has_no_other_table(self):
        blocks = [block for setup in SETUPS
                  for block in (setup, *(name for name, section in SECTIONS.items() if section.setup == setup))]
        self.assertEqual(re.findall(r"(?m)^\|.*", self.page),
                         [line for name in blocks for line in read_block(self.page, name).splitlines()])

    def test_the_readme_has_the_figures_of_the_page(self):
        self.assertEqual(read_block((ROOT / README).read_text(), "headline"), headline(self.page))


class Figures(unittest.TestCase):
    def test_a_cell_is_the_rounded_median(self):
        output = "99999 in 0.5\n12 345 in 0.12345\n7 in 0.1\n"
        self.assertEqual(Figure("^# in #", "{} in {} s").cell(output), "12 300 in 0.123 s")

    def test_anything_but_a_plain_number_fails(self):
        for text in "never", "-12", "1.25e-05", "":
            with self.subTest(text), self.assertRaises(BenchmarkError):
                Figure("^time#").cell(f"time {text}\n")


class Command(CheckoutTest):
    def setUp(self):
        super().setUp()
        for name in "benchmarks", "tests/support":
            shutil.copytree(ROOT / name, self.root / name)
        for name in PAGE, README:
            self.write(name, (ROOT / name).read_text())
        self.write("out/CMakeCache.txt", "CMAKE_PROJECT_VERSION:STATIC=9.0.0\n")
        self.write_program("out/benchmarks/bench_entities",
                           'echo "of which 1000 run: made in 1 ms, $2 bytes each"\n'
                           'echo "of which 5000 run: made in 1 ms, 2457 bytes each"')
        self.end_program_with("exit 0")

    def end_program_with(self, command):
        self.write_program("out/benchmarks/bench_state_memory",
                           f"echo ' 1000 members: 190 per entry, 152 beyond key and value'; {command}")

    def run_command(self, *arguments, status=0):
        return self.output("benchmarks/run", "--build", "out", *arguments, status=status)

    def memory_table(self):
        return read_block((self.root / PAGE).read_text(), "memory")

    def test_only_write_changes_the_page(self):
        output = self.run_command("memory")
        self.assertEqual((self.root / PAGE).read_text(), Manual.page)
        self.write(README, "<!-- benchmarks/run: headline -->\n<!-- end -->\n")
        self.run_command("--write", "memory")
        self.assertIn(self.memory_table(), output)
        self.assertEqual([row[1] for row in parse(self.memory_table())], ["bytes", "2 460", "500", "152"])
        self.assertIn(headline((self.root / PAGE).read_text()), (self.root / README).read_text())

    def test_quick_loads_are_small_and_never_written(self):
        self.assertIn("| 5 |", self.run_command("--quick", "memory"))
        self.run_command("--quick", "--write", "memory", status=2)

    def test_it_continues_after_a_missing_program_and_a_missing_figure(self):
        output = self.run_command("--write", "feed", "recovery", "memory", status=1)
        self.assertIn("build the targets bench_feed_node", output)
        self.assertIn("failed sections: feed recovery\n", output)
        self.assertIn("2 460", self.memory_table())

    def test_a_failed_or_hanging_program_leaves_no_figures(self):
        for command, timeout, reason in ("exit 3", "3600", "exited with 3"), ("exec sleep 3600", "0.5", "timed out"):
            self.end_program_with("exit 0")
            self.run_command("--write", "memory")
            self.end_program_with(command)
            self.assertIn(reason, self.run_command("--write", "--timeout", timeout, "memory", status=1))
            self.assertEqual(self.memory_table(), render(SECTIONS["memory"].table))

    def test_other_sections_keep_their_figures_only_with_the_same_setup(self):
        self.run_command("--write", "memory")
        self.run_command("--write", "feed", status=1)
        self.assertIn("2 460", self.memory_table())
        self.write("out/CMakeCache.txt", "CMAKE_PROJECT_VERSION:STATIC=9.1.0\n")
        self.run_command("--write", "feed", status=1)
        self.assertEqual(self.memory_table(), render(SECTIONS["memory"].table))

    def test_each_part_of_the_page_has_its_own_setup(self):
        def blocks(*names):
            return [read_block((self.root / PAGE).read_text(), name) for name in names]

        membership = "membership-setup", "membership", "start", "tables"
        rest = "setup", *(name for name in SECTIONS if name not in membership)
        before = blocks(*membership)
        self.run_command("--write", "memory")
        self.assertEqual(blocks(*membership), before)
        before = blocks(*rest)
        self.write("out/CMakeCache.txt", "CMAKE_PROJECT_VERSION:STATIC=9.1.0\n")
        self.run_command("--write", "membership", status=1)
        self.assertEqual(blocks(*rest), before)
        self.assertIn("caf_gossip 9.1.0", *blocks("membership-setup"))
        self.assertEqual(blocks("start"), [render(SECTIONS["start"].table)])

    def test_it_builds_only_the_programs_of_the_sections(self):
        self.write_program("bin/cmake", 'echo "$@"; mkdir -p build; cp -rT out build/release')
        self.assertIn("--target bench_entities bench_state_memory\n", self.output("benchmarks/run", "memory"))

    def test_bad_input_is_named(self):
        self.assertIn("unknown section speed; expected one of membership", self.run_command("speed", status=2))
        self.assertIn("expected a build directory", self.run_command("--build", "docs", status=2))
        self.write(README, "")
        self.assertIn("benchmarks/run: headline", self.run_command("--write", "memory", status=1))
        self.assertFalse((self.root / "out/benchmark-logs").exists())


if __name__ == "__main__":
    unittest.main()
