#!/usr/bin/python3
"""Overloads one host of durable entities, and measures what still succeeds.

Callers send at a fixed rate, time out and retry. For each bottleneck the run measures the capacity, and then offers
a normal load, 2 and 10 times the capacity, and the normal load again. Then it floods, blocks or locks one entity.
It starts its own PostgreSQL server on loopback, and takes about three minutes for each version.
"""

import argparse
import pathlib
import sys
from typing import Any

from report import Result, plot, table
from scenarios import BOTTLENECKS, FAULTS, measure_isolation, measure_overload
from testbed import Testbed, temporary_database


def measure(program: pathlib.Path, database: Any, scale: float, calls: str) -> Result:
    result = Result({}, {})
    for scenario in *BOTTLENECKS, *FAULTS:
        if (calls, scenario) == ("transaction", "slow handlers"):
            continue  # a transaction runs no handler
        print(f"{program}: {scenario}", file=sys.stderr, flush=True)
        with Testbed(program, database, calls) as testbed:
            testbed.start()
            if scenario in BOTTLENECKS:
                result.overloads[scenario] = measure_overload(testbed, scenario, scale)
            else:
                result.isolation[scenario] = measure_isolation(testbed, scenario, scale)
    return result


def version(argument: str) -> tuple[str, pathlib.Path]:
    name, _, program = argument.partition("=")
    if not pathlib.Path(program).is_file() or "'" in name:
        raise argparse.ArgumentTypeError(f"expected a name without quotes, '=' and a bench_overload_node: {argument}")
    return name, pathlib.Path(program).resolve()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("versions", metavar="NAME=PROGRAM", nargs="+", type=version,
                        help="a label, and bench_overload_node as built against that version")
    parser.add_argument("--svg", type=pathlib.Path, help="plot all versions into this file; needs gnuplot")
    parser.add_argument("--scale", type=float, default=1, help="shortens all phases by this factor, for a smoke test")
    parser.add_argument("--calls", choices=("plain", "once", "transaction"), default="plain",
                        help="the last two add the library's automatic retries to those of the callers")
    options = parser.parse_args()
    if not 0.05 <= options.scale <= 1:
        parser.error("--scale must be between 0.05 and 1")
    with temporary_database() as database:
        results = {name: measure(program, database, options.scale, options.calls) for name, program in options.versions}
    print(table(results), flush=True)
    if options.svg:
        plot(results, options.scale, options.svg)


if __name__ == "__main__":
    main()
