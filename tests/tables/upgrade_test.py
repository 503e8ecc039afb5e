#!/usr/bin/python3
"""Five gateways keep their tables and their presence through a rolling upgrade and a rollback, under writes.

scripts/check_released calls it."""

import argparse
import itertools
import os
import threading
import time

from fleet import HOSTS, Fleet
from fleet_test import BATCH, Scenario, await_whole, check_equal
from namespaces import require_virtual_hosts

SCALE = 0.02


class Upgrade(Scenario):
    def __init__(self, fleet):
        super().__init__(fleet, SCALE)
        self.restarts = itertools.count()

    def write_batches(self, node, prefix, stopped):
        """Returns the number of rows in each table. A majority has stored each batch before the next begins."""
        for first in itertools.count(0, BATCH):
            node.ask("revoke", prefix, first, BATCH)
            node.ask("flag", prefix, first, BATCH)
            node.ask("add", prefix, 0, BATCH)
            node.ask("stored", 0)
            if stopped.wait(0.2):
                return first + BATCH

    def replace(self, host, program):
        """The host leaves right after a write, and returns with `program`. The next host writes all the time."""
        fleet, number, stopped = self.fleet, next(self.restarts), threading.Event()
        name = fleet.nodes[host].name
        writer = fleet.pool.submit(self.write_batches, fleet.nodes[(host + 1) % len(HOSTS)], f"load{number}", stopped)
        try:
            self.write(fleet.nodes[host], f"leave{number}", BATCH)
            check_equal("the exit code of a leave", fleet.nodes.pop(host).close(), 0)
            fleet.program = program
            fleet.start(host, name).ask("joined")
            self.verify(fleet.nodes[host])
        finally:
            stopped.set()
        count = writer.result()
        self.expect("revoked", f"load{number}", count, count)
        self.expect("flagged", f"load{number}", count, count)
        self.expect("total", f"load{number}", BATCH, count)
        await_whole(fleet)
        self.connect_users(fleet.nodes[host])
        self.converge()

    def roll(self, hosts, program):
        for host in hosts:
            self.replace(host, program)
        self.await_presence()

    def crash_into(self, program, prefix):
        """All nodes are killed during writes, and `program` has only their journals."""
        names = {host: node.name for host, node in self.fleet.nodes.items()}
        self.kill_during_writes(prefix, list(HOSTS))
        self.fleet.program = program
        for host, name in names.items():
            self.fleet.start(host, name)
        await_whole(self.fleet)
        self.fleet.each(self.verify)
        self.converge()
        self.fleet.each(self.connect_users)
        self.await_presence()


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("old", type=os.path.abspath, help="fleet_node of the previous release")
    parser.add_argument("new", type=os.path.abspath, help="fleet_node of today")
    arguments = parser.parse_args()
    old, new = arguments.old, arguments.new
    require_virtual_hosts()
    with Fleet(old) as fleet:
        run = Upgrade(fleet)
        steps = {"the release loads the tables": run.load,
                 "three hosts are upgraded": lambda: run.roll((0, 1, 3), new),
                 "a partition with both versions on each side": run.partition,
                 "the other hosts are upgraded": lambda: run.roll((2, 4), new),
                 "all hosts are rolled back": lambda: run.roll(HOSTS, old),
                 "all hosts crash, and start upgraded": lambda: run.crash_into(new, "upgrade"),
                 "all hosts crash, and start rolled back": lambda: run.crash_into(old, "rollback")}
        for name, step in steps.items():
            begin = time.monotonic()
            step()
            print(f"passed: {name}, {time.monotonic() - begin:.1f} s", flush=True)


if __name__ == "__main__":
    main()
