#!/usr/bin/env python3
"""Checks requests, errors, typed find, monitors and a singleton between two processes, in both directions."""
import argparse
import contextlib
import pathlib
import re
import sys

sys.dont_write_bytecode = True
sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "topics"))
from topics_test import PATIENCE, Node, require, wait_until

EXIT_REASONS = ("normal", "kill", "user_shutdown", "unreachable", "invalid_argument", "limit_reached")


def expectations(peer, is_mixed):
    """Yields commands, each with a regular expression for the response."""
    yield f"order {peer} tea", r"3 tea 3\.75 101"
    yield f"order {peer} invalid_argument", "failed invalid_argument: .*"
    yield f"order {peer} limit_reached", "failed limit_reached: sold out"
    yield f"mistyped {peer}", "wrong_interface"
    yield f"route {peer}", "not_delivered .*nobody.*"
    yield f"delegate {peer}", "failed .*nobody.*"  # An actor has seen this request before the router.
    yield f"atom {peer}", "not_delivered .*use an empty struct.*" if is_mixed else "atom"
    for reason in EXIT_REASONS:
        yield f"monitor {peer} {reason}", f"{reason}, then not_delivered .*"


def check(cleanup, first_program, second_program, is_mixed):
    first = Node(cleanup, first_program, "first", [])
    wait_until(lambda: first("leader") == "first", "the singleton runs")
    second = Node(cleanup, second_program, "second", [first])
    count = 0
    for node, peer in ((first, second), (second, first)):
        for command, pattern in expectations(peer.name, is_mixed):
            response = node(command)
            require(re.fullmatch(pattern, response), f"{node.name}: `{command}` gave `{response}`; expected `{pattern}`")
            count += 1
    wait_until(lambda: second("leader") == "first", "the singleton responds to the other node")
    first.process.kill()
    wait_until(lambda: second("leader") == "second", "the singleton fails over")
    second.process.stdin.close()
    require(second.process.wait(PATIENCE) == 0, f"second has exited with {second.process.returncode}")
    print(f"peers: {count} responses as expected, and the singleton has failed over from {first_program}", flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", help="peer_node")
    parser.add_argument("other", nargs="?", help="peer_node for the other major version of CAF, or of another release")
    parser.add_argument("--same-caf", action="store_true", help="both programs have the same major version of CAF")
    arguments = parser.parse_args()
    programs = [arguments.program, arguments.other or arguments.program]
    for order in (programs, programs[::-1]) if arguments.other else [programs]:
        with contextlib.ExitStack() as cleanup:
            check(cleanup, *order, is_mixed=bool(arguments.other) and not arguments.same_caf)


if __name__ == "__main__":
    main()
