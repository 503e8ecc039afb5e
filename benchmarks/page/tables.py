"""Turns the output of a benchmark into a Markdown table, and keeps tables between the markers of a document."""

import dataclasses
import re
import statistics
from collections.abc import Sequence

NOT_MEASURED = "not measured"
NUMBER = r" *(?<![\d.])(\d+(?: \d{3})*(?:\.\d+)?)(?![\d.e])"


class BenchmarkError(Exception):
    pass


def rounded(value: float) -> str:
    """At most three significant digits, with spaces between the thousands."""
    value = float(f"{value:.3g}")
    return f"{value:,.0f}".replace(",", " ") if value >= 100 else f"{value:g}"


@dataclasses.dataclass(frozen=True)
class Figure:
    """Each # in the regular expression `pattern` captures a number, which fills a {} of `layout`.

    If the pattern matches several times, the cell has the medians."""
    pattern: str
    layout: str = "{}"

    def cell(self, output: str | None) -> str:
        if output is None:
            return NOT_MEASURED
        expression = re.compile(self.pattern.replace("#", NUMBER), re.MULTILINE)
        rounds = [[float(text.replace(" ", "")) for text in match.groups()] for match in expression.finditer(output)]
        if not rounds:
            raise BenchmarkError(f"the output has no match for: {self.pattern}")
        return self.layout.format(*(rounded(statistics.median(values)) for values in zip(*rounds)))


class OverRounds(Figure):
    """`pattern` precedes a summary of vs_serf/rounds.py, whose median, minimum and maximum fill `layout`.

    Unless the cluster has converged in all rounds, the cell also has their count."""

    def cell(self, output: str | None) -> str:
        if output is None:
            return NOT_MEASURED
        if not (count := re.search(rf"{self.pattern} ((\d+) of (\d+) rounds)", output, re.MULTILINE)):
            raise BenchmarkError(f"the output has no match for: {self.pattern}")
        if count[2] == "0":
            return f"converged in {count[1]}"
        figure = Figure(rf"{self.pattern} {count[1]},# \(# to #\)", self.layout).cell(output)
        return figure if count[2] == count[3] else f"{figure}, converged in {count[1]}"


class Versions(Figure):
    """Each # of `pattern` captures a version, which fills a {} of `layout` as it is."""

    def cell(self, output: str | None) -> str:
        if output is None:
            return NOT_MEASURED
        if not (match := re.search(self.pattern.replace("#", r"(\d+(?:\.\d+)*)"), output, re.MULTILINE)):
            raise BenchmarkError(f"the output has no match for: {self.pattern}")
        return self.layout.format(*match.groups())


Row = Sequence[str | Figure]
Table = Sequence[Row]  # The first row is the header.


def render(table: Table, output: str | None = None) -> str:
    header, *rows = (f"| {' | '.join(cell if isinstance(cell, str) else cell.cell(output) for cell in row)} |"
                     for row in table)
    return "\n".join([header, "|---" * len(table[0]) + "|", *rows])


def parse(markdown: str) -> list[list[str]]:
    return [[cell.strip() for cell in line.split("|")[1:-1]] for line in markdown.splitlines() if line.startswith("| ")]


def find_block(document: str, name: str) -> re.Match[str]:
    begin, end = f"<!-- benchmarks/run: {name} -->", "<!-- end -->"
    if not (block := re.search(f"{begin}((?:(?!<!--).)*){end}", document, re.DOTALL)):
        raise BenchmarkError(f"expected the lines {begin} and {end}")
    return block


def read_block(document: str, name: str) -> str:
    return find_block(document, name)[1].strip()


def replace_block(document: str, name: str, content: str) -> str:
    begin, end = find_block(document, name).span(1)
    return f"{document[:begin]}\n\n{content}\n\n{document[end:]}"
