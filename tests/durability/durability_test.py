#!/usr/bin/python3
"""Injects faults into clusters of real processes, and checks that entities lose nothing. Docs: internals/fault-test.md.

Without FAULT, --all, --rotate and --defaults it runs a short selection."""

import itertools
import os
import pathlib
import sys
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from alarms import REMINDER_TYPES
from cluster import CLIENTS, HOSTS, Bootstrap
from credentials import SECURITY
from faults import (BOOTSTRAPS, DATABASE_FAULTS, DEFAULT_RUNS, DOUBLE_KILLS, FAULTS, PARTITIONS, RELAYED_FAULTS,
                    database_failover, kill_all)
from namespaces import require_virtual_hosts
from runner import argument_parser, can_use_postgres, report, run_all
from scenario import Plan

STRATEGIES = ("everybody", "majority", "oldest")
TYPES = ("sqlite", "postgres", "sqlite-replicas", "replicas")
SHORT = (("freeze-15-quiet", "majority"), ("partition-20", "everybody"), ("kill-all", "oldest"),
         ("unknown-commit", "everybody"))


def parse_arguments():
    parser = argument_parser(__doc__)
    parser.add_argument("program", type=os.path.abspath, help="the path of durability_node")
    parser.add_argument("faults", nargs="*", metavar="FAULT", help=", ".join(FAULTS))
    parser.add_argument("--all", action="store_true", help="every fault under every value of in-partition")
    parser.add_argument("--rotate", type=int, metavar="SEED",
                        help="every fault once; consecutive seeds give each fault the next value of in-partition")
    parser.add_argument("--defaults", action="store_true",
                        help="set no option; kills, freezes, partitions and restarts, or each FAULT among them")
    parser.add_argument("--in-partition", action="append", choices=STRATEGIES, help="only this value")
    parser.add_argument("--security", action="append", choices=SECURITY,
                        help="default: keyring; with --all, faults that need a relay run with each value")
    parser.add_argument("--reminders", action="append", choices=REMINDER_TYPES, help="only in this configuration")
    parser.add_argument("--without-postgres", action="store_true", help="for a build without libpq")
    arguments = parser.parse_intermixed_args()
    if unknown := set(arguments.faults) - set(FAULTS):
        parser.error(f"unknown fault {', '.join(sorted(unknown))}; expected one of {', '.join(FAULTS)}")
    if arguments.rotate is not None and (arguments.all or arguments.faults or arguments.in_partition):
        parser.error("--rotate selects the faults and strategies; expected no FAULT, --all or --in-partition")
    if arguments.defaults and (arguments.all or arguments.rotate is not None or arguments.in_partition
                               or arguments.reminders):
        parser.error("--defaults sets no option; expected no --all, --rotate, --in-partition or --reminders")
    return arguments


def faults_and_strategies(arguments):
    if arguments.rotate is not None:
        return [(name, STRATEGIES[index % len(STRATEGIES)]) for index, name in enumerate(FAULTS, arguments.rotate)]
    names = FAULTS if arguments.all else arguments.faults
    return itertools.product(names, STRATEGIES) if names else SHORT


def make_plans(arguments):
    for name, strategy in faults_and_strategies(arguments):
        fault, types = FAULTS[name], list(TYPES)
        if arguments.in_partition and strategy not in arguments.in_partition:
            continue
        if arguments.without_postgres:
            if fault in DATABASE_FAULTS:
                continue
            types.remove("postgres")
        if fault is kill_all:
            types.remove("replicas")  # nothing but a store survives
        reminders = tuple(name for name in arguments.reminders or REMINDER_TYPES if name in types)
        for security in arguments.security or (SECURITY if arguments.all and name in RELAYED_FAULTS else SECURITY[:1]):
            yield Plan(name, fault, strategy, types, [arguments.program] * len(HOSTS + CLIENTS), arguments.rate,
                       with_standby=fault is database_failover, security=security, reminders=reminders,
                       bootstrap=BOOTSTRAPS.get(name, Bootstrap()))


def default_plans(arguments):
    for name, seeds in DEFAULT_RUNS:
        if arguments.faults and name not in arguments.faults:
            continue
        types = ["sqlite", *["postgres"] * (not arguments.without_postgres), *["replicas"] * (name != "kill-all")]
        for security in arguments.security or SECURITY[:1]:
            yield Plan(name + "-sole-seed" * (len(seeds) == 1), FAULTS[name], "auto", types,
                       [arguments.program] * len(HOSTS + CLIENTS), arguments.rate, security=security,
                       bootstrap=Bootstrap(seeds), with_defaults=True,
                       cuts_off_shards=name in PARTITIONS, loses_shards=name in DOUBLE_KILLS)


def main():
    arguments = parse_arguments()
    require_virtual_hosts()
    arguments.without_postgres = not can_use_postgres(not arguments.without_postgres)
    begin, results = time.monotonic(), []
    for result in run_all((default_plans if arguments.defaults else make_plans)(arguments), arguments.jobs):
        report(result, result.is_clean())
        results.append(result)
    findings = [found for result in results for found in result.findings.values()]
    passed = sum(result.is_clean() for result in results)
    print(f"{passed} of {len(results)} runs passed in {time.monotonic() - begin:.0f} s: "
          f"{sum(found.acknowledged for found in findings)} acknowledged appends, "
          f"{sum(found.reads for found in findings)} reads, "
          f"{sum(found.deletions for found in findings)} deletions, "
          f"{sum(found.thrown for found in findings)} failed handlers, "
          f"{sum(len(found.failed_present) for found in findings)} failed but present,",
          ", ".join(f"{sum(len(getattr(found, name)) for found in findings)} {name}"
                    for name in ("lost", "duplicated", "stale", "resurrected")))
    alarms = [found for result in results for found in result.alarm_findings.values()]
    print(f"{sum(found.acknowledged for found in alarms)} acknowledged reminders:",
          ", ".join(f"{sum(len(getattr(found, name)) for found in alarms)} {name.replace('_', ' ')}"
                    for name in ("never_fired", "fired_twice", "fired_after_cancel", "not_reactivated")))
    return 0 if results and passed == len(results) else 1


if __name__ == "__main__":
    sys.exit(main())
