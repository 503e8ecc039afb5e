"""The results of several versions side by side, as a Markdown table and as an SVG."""

import dataclasses
import itertools
import pathlib
import subprocess
from collections.abc import Iterator

from scenarios import FAULTS, LOADS, Overload

SAMPLES_PER_POINT = 4  # a second
PANELS = ("successes, % of capacity", "p99 latency with retries, ms", "memory of the host, MiB")


@dataclasses.dataclass(frozen=True)
class Result:
    overloads: dict[str, Overload]
    isolation: dict[str, tuple[int, int]]


def figures(result: Result) -> Iterator[tuple[str, str]]:
    for bottleneck, run in result.overloads.items():
        recovery = run.recovery_seconds()
        observed = sum(sample.seconds for sample in run.phases["after"])
        yield f"{bottleneck}: capacity", f"{run.capacity:.0f}/s"
        for phase in "2x", "10x":
            yield f"{bottleneck}: successes at {phase}, of capacity", f"{100 * run.share(phase):.0f} %"
        yield (f"{bottleneck}: peak memory {', '.join(run.phases)}",
               ", ".join(f"{run.memory_mib(phase):.0f}" for phase in run.phases) + " MiB")
        yield (f"{bottleneck}: the same of the client",
               ", ".join(f"{max(each.client_mib for each in samples):.0f}" for samples in run.phases.values()) + " MiB")
        yield (f"{bottleneck}: latency is normal after",
               f"more than {observed:.0f} s" if recovery is None else f"{recovery:.1f} s")
    for fault in FAULTS:
        successes, requests = result.isolation[fault]
        yield f"other requests that succeed beside one {fault}", f"{100 * successes / requests:.2f} % of {requests}"


def table(results: dict[str, Result]) -> str:
    columns = [dict(figures(result)) for result in results.values()]
    rows = [["measurement", *results], ["---"] * (1 + len(columns)),
            *([name, *(column[name] for column in columns)] for name in columns[0])]
    return "\n".join(f"| {' | '.join(row)} |" for row in rows)


def points(run: Overload) -> Iterator[str]:
    """The time, and a value for each of PANELS."""
    elapsed = 0.0
    for samples in run.phases.values():
        for start in range(0, len(samples), SAMPLES_PER_POINT):
            group = samples[start:start + SAMPLES_PER_POINT]
            seconds = sum(sample.seconds for sample in group)
            elapsed += seconds
            share = 100 * sum(sample.successes for sample in group) / seconds / run.capacity
            p99_ms = max(sample.p99_ms for sample in group) or "NaN"
            yield f"{elapsed:.2f} {share:.1f} {p99_ms} {group[-1].memory_mib:.1f}"


def plot(results: dict[str, Result], scale: float, path: pathlib.Path) -> None:
    bottlenecks = list(next(iter(results.values())).overloads)
    ends = list(itertools.accumulate(scale * seconds for _, _, seconds in LOADS))
    loads = ", ".join(f"'{load:g}×' {end - scale * seconds / 2}" for (_, load, seconds), end in zip(LOADS, ends))
    script = ["set encoding utf8",
              "set terminal svg size 960,840 dynamic background rgb 'white' font 'sans-serif,13' noenhanced",
              f"set xrange [0:{ends[-1]}]; set x2range [0:{ends[-1]}]; set yrange [0:*]; set grid ytics",
              f"set xtics nomirror; set x2tics scale 0 ({loads}); set xlabel 'seconds'; set lmargin 10",
              "set offsets 0, 0, graph 0.25, 0; set key top right horizontal",
              *(f"set arrow from {end}, graph 0 to {end}, graph 1 nohead dashtype 2 linecolor 'gray'"
                for end in ends[:-1])]
    for (column, bottleneck), (curve, result) in itertools.product(enumerate(bottlenecks), enumerate(results.values())):
        script += [f"$run_{column}_{curve} << END", *points(result.overloads[bottleneck]), "END"]
    script.append(f"set multiplot layout {len(PANELS)},{len(bottlenecks)}")
    for (row, panel), (column, bottleneck) in itertools.product(enumerate(PANELS), enumerate(bottlenecks)):
        title = f"{bottleneck}, by offered load" if row == 0 else ""
        curves = (f"$run_{column}_{curve} using 1:{row + 2} with lines linewidth 2 title '{version}'"
                  for curve, version in enumerate(results))
        script += [f"set title '{title}'; set ylabel '{panel}'", f"plot {', '.join(curves)}"]
    drawn = subprocess.run(["gnuplot"], input="\n".join([*script, "unset multiplot\n"]).encode(),
                           stdout=subprocess.PIPE, check=True)
    path.write_bytes(drawn.stdout)
