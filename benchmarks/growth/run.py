#!/usr/bin/python3
"""Measures how the cost of entities grows with the hosts and types, on real processes.

  starts    cold starts with no, one and ten types
  double    a cold start of twice the hosts, and first requests
  small     three hosts: first requests, and small writes to a large state
  running   idle traffic, gossip while entities are activated, and a kill
  rolling   ten types on PostgreSQL behind pgbouncer, and a rolling restart under light load. It fails if a request
            fails or a member is declared dead. Not run by default.
"""

import argparse
import pathlib
import sys
from collections.abc import Callable

import scenarios
from testbed import enter_namespace

DEFAULT_PARTS: dict[str, Callable[[pathlib.Path, int], scenarios.Rows]] = {
    "starts": scenarios.starts, "double": scenarios.double, "small": scenarios.small, "running": scenarios.running}


def version(argument: str) -> tuple[str, pathlib.Path]:
    name, _, program = argument.partition("=")
    if not pathlib.Path(program).is_file():
        raise argparse.ArgumentTypeError(f"expected a name, '=' and the path of a bench_growth_node: {argument}")
    return name, pathlib.Path(program).resolve()


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("versions", metavar="NAME=PROGRAM", nargs="+", type=version,
                        help="a label, and bench_growth_node as built against that version")
    parser.add_argument("--parts", nargs="+", choices=[*DEFAULT_PARTS, "rolling"], default=[*DEFAULT_PARTS])
    parser.add_argument("--hosts", type=int, default=30)
    parser.add_argument("--restarts", type=int, help="how many hosts `rolling` restarts; by default all")
    parser.add_argument("--wave", type=int, default=0, help="how many hosts `rolling` starts at once; by default all")
    options = parser.parse_args()
    if options.wave and not ("rolling" in options.parts and options.wave > 0):
        parser.error("--wave needs the part rolling, and must be positive")
    if not 2 <= options.hosts <= 500:
        parser.error("--hosts must be between 2 and 500")
    if options.restarts is not None and not ("rolling" in options.parts and 1 <= options.restarts <= options.hosts):
        parser.error("--restarts needs the part rolling, and must be between 1 and --hosts")
    return options


def main() -> None:
    options = parse_options()
    enter_namespace()
    table: dict[str, dict[str, str]] = {}
    for part in options.parts:
        for name, program in options.versions:
            rows = (scenarios.rolling(program, options.hosts, options.restarts or options.hosts, options.wave)
                    if part == "rolling" else DEFAULT_PARTS[part](program, options.hosts))
            for label, value in rows:
                print(f"{name}: {label}: {value}", file=sys.stderr, flush=True)
                table.setdefault(label, {})[name] = value
    names = dict(options.versions)
    print(f"| whole cluster | {' | '.join(names)} |\n|---|{'---|' * len(names)}")
    for label, values in table.items():
        print(f"| {label} | {' | '.join(values.values())} |")


if __name__ == "__main__":
    main()
