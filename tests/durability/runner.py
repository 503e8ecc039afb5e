"""Runs scenarios in parallel processes, and prints their results."""

import argparse
import concurrent.futures
import multiprocessing
import os
import shutil
import sys

from namespaces import require_virtual_hosts
from postgres_server import missing_postgres
from scenario import run_scenario
from skipping import skip_part
from timing import IS_TIMING_RUN


def argument_parser(description):
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--jobs", type=int, default=min(8, 2 * os.cpu_count()), help="clusters at a time")
    parser.add_argument("--rate", type=float, default=80, help="most requests per second to each cluster")
    return parser


def can_use_postgres(is_built_in=True):
    """Reports a skip if not."""
    if reason := missing_postgres() if is_built_in else "durability_node was built without libpq (libpq-dev)":
        skip_part(f"{os.path.basename(sys.argv[0])} on PostgreSQL", reason)
    return not reason


def run_all(plans, jobs):
    """Yields the results as they become available. Only a cluster that runs alone fails for being slow."""
    plans = list(plans)
    alone = [plan for plan in plans if IS_TIMING_RUN and (plan.is_timed() or min(jobs, len(plans)) == 1)]
    for result in run_in_processes([plan for plan in plans if plan not in alone], jobs):
        if result.misses and result.is_correct():
            print(f"{result.plan.name} will be measured alone: {result.misses[0]}", flush=True)
            shutil.rmtree(result.directory)
            alone.append(result.plan)
        else:
            yield result
    yield from run_in_processes(alone, 1)


def run_in_processes(plans, jobs):
    context = multiprocessing.get_context("spawn")  # a forked process would reuse the names of the namespaces
    pool = concurrent.futures.ProcessPoolExecutor(jobs, context)
    try:
        for future in concurrent.futures.as_completed([pool.submit(run_scenario, plan) for plan in plans]):
            yield future.result()
    finally:
        pool.shutdown(cancel_futures=True)


def compare_programs(description, old_help, new_help, make_plans):
    """The main function of a test with two builds of durability_node. Returns the exit code."""
    parser = argument_parser(description)
    parser.add_argument("old", type=os.path.abspath, help=old_help)
    parser.add_argument("new", type=os.path.abspath, help=new_help)
    parser.add_argument("--only", default="", help="run the scenarios whose names start with this")
    arguments = parser.parse_args()
    require_virtual_hosts()
    plans = [plan for plan in make_plans(arguments.old, arguments.new, arguments.rate)
             if plan.name.startswith(arguments.only)]
    passed = 0
    for result in run_all(plans, arguments.jobs):
        report(result, result.is_clean())
        passed += result.is_clean()
    print(f"{passed} of {len(plans)} runs passed")
    return 0 if plans and passed == len(plans) else 1


def report(result, passed):
    print(f"{'ok' if passed else 'FAILED'}: {result.plan.name}, in-partition={result.plan.in_partition}, "
          f"{result.plan.security}, {result.seconds:.0f} s", *result.notes, sep="; ")
    for name, found in result.findings.items():
        print(f"  {name:16}{found.acknowledged:5} acknowledged {found.reads:5} reads {found.failed:5} failed "
              f"{len(found.failed_present):3} failed but present {len(found.lost):4} lost "
              f"{len(found.duplicated):2} duplicated {len(found.stale):3} stale {found.thrown:3} thrown "
              f"{found.deletions:3} deletions {len(found.resurrected):2} resurrected")
    for name, found in result.alarm_findings.items():
        print(f"  {name:16}{found.acknowledged:5} acknowledged {found.fired:5} fired {found.cancelled:5} cancelled "
              f"{len(found.never_fired):3} never fired {len(found.fired_twice):2} twice "
              f"{len(found.fired_after_cancel):2} after a cancel {len(found.not_reactivated):2} not reactivated")
    for name, found in (result.findings | result.alarm_findings).items() if not passed else ():
        for violation, examples in found.violations().items():
            print(f"  {name}: {len(examples)} {violation}, first: {examples[0]}")
    for problem in result.problems + result.misses:
        print(f"  {problem}")
    if passed:
        shutil.rmtree(result.directory, ignore_errors=True)
    else:
        print(f"  logs and history: {result.directory}")
    sys.stdout.flush()
