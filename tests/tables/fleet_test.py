#!/usr/bin/python3
"""Five gateways keep their tables through kills, a lost disk, a rolling restart, a partition and a restart of all.

At scale 1 they have 50 000 revocations, 100 000 users and 150 000 increments, and their costs are asserted too.
"""

import argparse
import collections
import contextlib
import itertools
import os
import time

from fleet import HOSTS, Fleet, Meter, Refused, Silent
from namespaces import require_virtual_hosts
from timing import wait_until

BATCH = 50  # rows between two waits for storage, while nodes are killed


def check(label, holds, actual):
    if not holds:
        raise AssertionError(f"expected {label}, got {actual}")


def check_equal(label, actual, expected):
    check(f"{expected} as {label}", actual == expected, actual)


def await_equal(label, read, expected):
    with contextlib.suppress(RuntimeError):
        wait_until(label, lambda: read() == expected, interval=0.2)
        return
    check_equal(label, read(), expected)


def report_cost(label, value, limit, is_asserted):
    print(f"{label}: {value:.4g} (limit {limit:g})", flush=True)
    check(f"at most {limit} as {label}", not is_asserted or value <= limit, value)


def start_all(fleet):
    for host in HOSTS:
        fleet.start(host)
    await_whole(fleet)


def await_whole(fleet):
    fleet.each(lambda node: node.ask("joined"))
    await_equal("the members", lambda: set(fleet.numbers("members")), {len(fleet.nodes)})


def load_revocations(fleet, meter, count):
    """Each node writes a fifth. Returns the bytes sent, the largest growth of a heap, CPU seconds and seconds."""
    heap_before, spent = fleet.numbers("heap"), {}

    def load(node):
        node.ask("revoke", f"t{node.host}", 0, count // len(HOSTS))
        node.ask("stored", len(HOSTS))

    def load_all():
        cpu, begin = sum(fleet.numbers("cpu")), time.monotonic()
        fleet.each(load)
        spent.update(seconds=time.monotonic() - begin, cpu=(sum(fleet.numbers("cpu")) - cpu) / 1000)

    sent = meter.measure(f"loading {count} revocations", load_all)
    heap = max(after - before for before, after in zip(heap_before, fleet.numbers("heap")))
    print(f"  {spent['seconds']:.2f} s, {spent['cpu']:.2f} CPU s, {heap / 1e6:.1f} MB of heap on a node", flush=True)
    return {"bytes": sent, "heap": heap, **spent}


class Scenario:
    """Each step adds to what all nodes must have."""

    def __init__(self, fleet, scale):
        self.fleet = fleet
        self.is_full_size = scale >= 1
        self.tokens, self.users, self.tenants = (round(count * scale) for count in (10_000, 20_000, 5_000))
        self.rows = {}  # by (query, prefix, first, count): the least and the greatest result
        self.seen = collections.defaultdict(int)  # the last total that each process has returned
        self.online = {}  # the first connected user of each host
        self.meter = None
        self.table_bytes = self.presence_bytes = 0  # of one copy

    def expect(self, query, prefix, count, least, greatest=None, first=0):
        self.rows[query, prefix, first, count] = (least, least if greatest is None else greatest)

    def read(self, node, query):
        result = node.number(*query)
        if query[0] == "total":
            check(f"that {query} of {node.name} stays at {self.seen[node, query]} or more",
                  result >= self.seen[node, query], result)
            self.seen[node, query] = result
        return result

    def verify(self, node):
        """The node has all expected rows now, without a wait."""
        for query, (least, greatest) in self.rows.items():
            result = self.read(node, query)
            check(f"{least} to {greatest} for {query} at {node.name}", least <= result <= greatest, result)

    def converge(self):
        """Waits until all nodes agree. Uncertain writes that have arrived must then stay."""
        for query, (least, greatest) in self.rows.items():
            def agreed():
                results = set(self.fleet.each(lambda node: self.read(node, query)))
                check(f"at most {greatest} for {query}", max(results) <= greatest, results)
                return results if len(results) == 1 and min(results) >= least else None
            self.rows[query] = (min(wait_until(f"all nodes have {least} for {query}", agreed, interval=0.2)), greatest)

    def await_presence(self, nodes=None):
        """Each of these nodes sees the users of exactly these nodes."""
        nodes = nodes or list(self.fleet.nodes.values())
        expected = [self.users if any(node.host == host for node in nodes) else 0 for host in HOSTS]
        for node in nodes:
            await_equal(f"the users at {node.name}",
                        lambda: [node.number("online", f"u{host}", self.online[host], self.users) for host in HOSTS],
                        expected)

    def connect_users(self, node):
        node.ask("connect", f"u{node.host}", self.online.setdefault(node.host, 0), self.users)
        node.ask("converged")

    def write(self, node, prefix, count):
        """Writes to each kind of table without a wait."""
        for command, query in ("revoke", "revoked"), ("flag", "flagged"), ("add", "total"):
            node.ask(command, prefix, 0, count)
            self.expect(query, prefix, count, count)

    def write_until_killed(self, node, prefix, confirmed):
        """Only the last batch is uncertain. Each batch adds to the same counters, so a repeated one would show."""
        with contextlib.suppress(Silent):
            for first in itertools.count(0, BATCH):
                confirmed[node.host] = first
                node.ask("revoke", prefix, first, BATCH)
                node.ask("flag", prefix, first, BATCH)
                node.ask("add", prefix, 0, BATCH)
                node.ask("stored", 0)

    def kill_during_writes(self, prefix, hosts):
        confirmed = dict.fromkeys(hosts, 0)
        writers = [self.fleet.pool.submit(self.write_until_killed, self.fleet.nodes[host], f"{prefix}{host}", confirmed)
                   for host in hosts]
        wait_until("each writer has stored three batches",
                   lambda: min(confirmed.values()) >= 3 * BATCH or any(writer.done() for writer in writers),
                   interval=0.01)
        for host in hosts:
            self.fleet.nodes[host].process.kill()
        for writer in writers:
            writer.result()
        self.fleet.kill(*hosts)
        for host, count in confirmed.items():
            check("three confirmed batches", count >= 3 * BATCH, count)
            self.expect("revoked", f"{prefix}{host}", count, count)
            self.expect("flagged", f"{prefix}{host}", count, count)
            self.expect("total", f"{prefix}{host}", BATCH, count, count + BATCH)

    def load(self):
        fleet = self.fleet
        start_all(fleet)
        self.meter = Meter(fleet, 3 if self.is_full_size else 0.2)
        revocations = len(HOSTS) * self.tokens
        cost = load_revocations(fleet, self.meter, revocations)
        report_cost("MB for 50 000 revocations", cost["bytes"] / revocations / 20, 11.5, self.is_full_size)
        report_cost("heap bytes for a revocation", cost["heap"] / revocations, 150, self.is_full_size)
        for host in HOSTS:
            self.expect("revoked", f"t{host}", self.tokens, self.tokens)
        self.expect("revoked", "never", 100, 0)
        users = self.meter.measure("connecting the users", lambda: fleet.each(self.connect_users))
        counts = self.meter.measure("counting", lambda: fleet.each(self.count))
        self.expect("total", "tenant", self.tenants, 6 * len(HOSTS) * self.tenants)
        # A copy is what one receiver got for one write of each row. Each counter was written six times.
        self.table_bytes = (cost["bytes"] + counts / 6) / (len(HOSTS) - 1)
        self.presence_bytes = users / (len(HOSTS) - 1)
        print(f"one copy: {self.table_bytes / 1e6:.2f} MB of tables, {self.presence_bytes / 1e6:.2f} MB of presence")
        self.write(fleet.nodes[4], "old", 10)
        fleet.nodes[4].ask("stored", len(HOSTS))
        fleet.each(self.verify)
        self.await_presence()
        await_equal("the owners of 400 paths", lambda: sum(fleet.numbers("owned", "path", 0, 400)), 400)

    def count(self, node):
        for _ in range(6):
            node.ask("add", "tenant", 0, self.tenants)
            time.sleep(1 if self.is_full_size else 0)
        node.ask("stored", len(HOSTS))

    def change_presence(self):
        """On each node, 100 users leave and 100 others connect each second."""
        rounds = self.users // 400

        def change(node):
            for _ in range(rounds):
                node.ask("disconnect", f"u{node.host}", self.online[node.host], 20)
                node.ask("connect", f"u{node.host}", self.online[node.host] + self.users, 20)
                self.online[node.host] += 20
                time.sleep(0.2)
            node.ask("converged")

        meter = Meter(self.fleet, self.meter.seconds, steady="off")  # The changes are steady writes themselves.
        sent = meter.measure("changing the presence", lambda: self.fleet.each(change))
        self.fleet.nodes[0].ask("steady", "on")
        deliveries = rounds * 40 * len(HOSTS) * (len(HOSTS) - 1)
        # tests/wire/state_cost.cpp limits a change without a value to 100 bytes. Here values, encryption, TCP's
        # acknowledgements and Ethernet add about 20 bytes.
        report_cost("bytes for a presence change and receiver", sent / deliveries, 120, self.is_full_size)
        self.await_presence()
        for host in HOSTS:
            await_equal("former users", lambda: set(self.fleet.numbers("online", f"u{host}", 0, 20 * rounds)), {0})

    def kill_and_replace(self):
        self.kill_during_writes("kill", [4])
        self.fleet.lose_disk(4)
        self.converge()
        self.await_presence()
        await_equal("the owners of 400 paths", lambda: sum(self.fleet.numbers("owned", "path", 0, 400)), 400)
        sent = self.meter.measure("the join of a replacement", lambda: self.fleet.start(4, "h4").ask("joined"))
        state_bytes = self.table_bytes + self.presence_bytes * (len(HOSTS) - 1) / len(HOSTS)
        report_cost("copies of the state in that join", sent / state_bytes, 1.25, self.is_full_size)
        self.verify(self.fleet.nodes[4])
        self.connect_users(self.fleet.nodes[4])
        self.await_presence()

    def rolling_restart(self):
        """The leaving node's last writes are on the other nodes before its disk returns."""
        for host in HOSTS:
            name = self.fleet.nodes[host].name
            self.write(self.fleet.nodes[host], f"leave{host}", self.tenants // 5)
            check_equal("the exit code of a leave", self.fleet.nodes.pop(host).close(), 0)
            self.converge()
            self.fleet.start(host, name).ask("joined")
            self.verify(self.fleet.nodes[host])
            await_whole(self.fleet)
            self.connect_users(self.fleet.nodes[host])
        self.await_presence()

    def divide(self, hosts):
        self.fleet.network.divide(hosts)
        expected = {host: len(hosts) if host in hosts else len(HOSTS) - len(hosts) for host in HOSTS}
        await_equal("the members", lambda: dict(zip(self.fleet.nodes, self.fleet.numbers("members"))), expected)

    def heal(self):
        self.divide([])
        self.fleet.each(lambda node: node.ask("converged"))

    def rejoin(self):
        """The others declare a node dead, and it returns with its memory."""
        self.divide([4])
        sent = self.meter.measure("a rejoin", self.heal)
        state_bytes = self.table_bytes + self.presence_bytes
        report_cost("copies of the state in that rejoin", sent / state_bytes, 0.05, self.is_full_size)
        self.await_presence()

    def partition(self):
        nodes = self.fleet.nodes
        self.divide([3, 4])
        self.await_presence([nodes[host] for host in (0, 1, 2)])
        self.await_presence([nodes[host] for host in (3, 4)])
        nodes[0].ask("unflag", "old", 0, 10)
        self.expect("flagged", "old", 10, 0)
        for host, side in (0, "left"), (3, "right"):
            self.write(nodes[host], side, 100)
            nodes[host].ask("add", "both", 0, 100)
            nodes[host].ask("put", "beta", side)
            nodes[host].ask("stored", 0 if side == "left" else 2)  # A minority gets no confirmation.
        self.expect("total", "both", 100, 200)
        check_equal("the revocations of the other side", nodes[0].number("revoked", "right", 0, 100), 0)
        self.heal()
        await_equal("the erased flags", lambda: set(self.fleet.numbers("flagged", "old", 0, 10)), {0})
        self.converge()
        await_equal("the later flag", lambda: set(self.fleet.each(lambda node: node.ask("get", "beta"))), {"right"})
        self.await_presence()

    @staticmethod
    def refuses_reads(node, reason):
        """Is this reason the last obstacle to loading? Fails if the node answers a read."""
        for words in ("revoked", "t0", 0, 1), ("total", "tenant", 0, 1), ("get", "beta"), ("loaded",):
            try:
                check(f"a refusal of {words}", False, repr(node.ask(*words)))
            except Refused as refusal:
                text = str(refusal)
        check_equal("the readiness", node.number("ready"), 0)
        return reason in text

    def restart_all(self):
        self.kill_during_writes("all", list(HOSTS))
        self.fleet.lose_disk(0)
        first = self.fleet.start(0, "h0")
        wait_until("the node waits for members", lambda: self.refuses_reads(first, "bootstrap-expect"), interval=0)
        self.fleet.start(1)
        wait_until("the node waits for disks", lambda: self.refuses_reads(first, "a majority"), interval=0)
        for host, name in (2, "g2"), (3, "g3"), (4, "h4"):
            self.fleet.start(host, name)
        await_whole(self.fleet)
        self.fleet.each(self.verify)
        self.converge()


def run_scenario(program, scale):
    with Fleet(program) as fleet:
        scenario = Scenario(fleet, scale)
        steps = [scenario.load, scenario.change_presence, scenario.kill_and_replace, scenario.rejoin,
                 scenario.rolling_restart, scenario.partition, scenario.restart_all]
        if not scenario.is_full_size:
            steps.remove(scenario.rejoin)  # It only adds a cost to what the partition checks.
        for step in steps:
            begin = time.monotonic()
            step()
            print(f"passed: {step.__name__}, {time.monotonic() - begin:.1f} s", flush=True)


def cost_of_revocations(program, count):
    """Loads a new fleet, and then restarts all its nodes from their journals."""
    with Fleet(program) as fleet:
        start_all(fleet)
        cost = load_revocations(fleet, Meter(fleet, 3), count)
        fleet.kill(*HOSTS)
        start_all(fleet)
        cost["restart cpu"] = sum(fleet.numbers("cpu")) / 1000
        print(f"  {cost['restart cpu']:.2f} CPU s for a restart of all", flush=True)
        for host in HOSTS:
            share = count // len(HOSTS)
            check_equal("the revocations", set(fleet.numbers("revoked", f"t{host}", 0, share)), {share})
        return cost


def run_growth(program, scale):
    """A quadratic cost would grow by 100. The elapsed time depends on the machine, and is only reported."""
    small, large = (cost_of_revocations(program, round(count * scale)) for count in (50_000, 500_000))
    print(f"growth of seconds: {large['seconds'] / small['seconds']:.3g}")
    for name, limit in ("bytes", 12), ("heap", 12), ("cpu", 20), ("restart cpu", 20):
        report_cost(f"growth of {name}", large[name] / small[name], limit, scale >= 1)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=os.path.abspath, help="fleet_node")
    parser.add_argument("--scale", type=float, default=1, help="multiplies the rows; at least 0.02")
    parser.add_argument("--growth", action="store_true", help="only compares the costs of ten times the revocations")
    arguments = parser.parse_args()
    if arguments.scale < 0.02:
        parser.error("--scale must be at least 0.02")
    require_virtual_hosts()
    (run_growth if arguments.growth else run_scenario)(arguments.program, arguments.scale)


if __name__ == "__main__":
    main()
