#!/usr/bin/python3
"""Runs examples/cells on three PostgreSQL servers, and kills servers and hosts. Docs: internals/fault-test.md."""

import argparse
import contextlib
import functools
import itertools
import pathlib
import random
import shutil
import signal
import sys
import tempfile
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from cells_cluster import CELLS, HOSTS, LIMIT, Call, CellCluster, Load, cell_of, check_accounts, require  # noqa: E402
from namespaces import enter_namespaces  # noqa: E402
from postgres_server import PostgresServer, missing_postgres  # noqa: E402
from skipping import require_programs, skip_script  # noqa: E402
from wal_meter import WalMeter  # noqa: E402

LOCAL_COMMANDS = ("limit", "deposit", "pay", "transfer")
WAL_SHARE_MAX = 0.4
WAL_ROUNDS = 2  # of 20 calls for each cell
LEASE_COMMITS_MAX, LEASE_PERIOD = 2 * len(HOSTS), 4  # on one server, in so many seconds
TRANSACTION_SHARE_MAX = 0.7
CONTENDED_CALLS_MIN = 200
LONG_OUTAGE = 45  # seconds; longer than the `retry_for` of a relay, whose message is then repeated


def local_call(command, account, other, amount):
    return Call(command, (account, other, amount) if command in ("pay", "transfer") else (account, amount))


class Accounts:
    """Accounts that nothing has used yet, and calls on them."""
    _first_ids = itertools.count(0, 300)

    def __init__(self, randomness, count_per_cell=4):
        first = next(self._first_ids)
        self.ids = range(first, first + count_per_cell * len(CELLS))
        self.randomness = randomness

    def of(self, cell):
        return [account for account in self.ids if cell_of(account) == cell]

    def local_calls(self, commands, cells, count):
        """`count` calls for each cell and command. No new limit refuses a small payment, or accepts a large one."""
        return [local_call(command, *self.randomness.sample(self.of(cell), 2),
                           self.randomness.randint(*((100, LIMIT) if command == "limit" else (1, 99))))
                for _ in range(count) for cell in cells for command in commands]

    def relayed_payments(self, count):
        """Each payer has few payees, so that several payments of a pair are under way. Every eighth is refused."""
        payers = [self.randomness.choice(self.of(cell)[:2]) for _ in range(count) for cell in CELLS]
        return [Call("pay", (payer, payer + self.randomness.choice((1, 2)),
                             LIMIT + 1 if index % 8 == 0 else self.randomness.randint(1, 99)))
                for index, payer in enumerate(payers)]

    def keyed_calls(self, count):
        """5 * `count` for each cell. A plain write would be allowed to fail when its host is killed."""
        calls = [*self.local_calls(("pay", "transfer"), CELLS, count), *self.relayed_payments(3 * count)]
        return self.randomness.sample(calls, len(calls))


def wal_per_call(cluster, randomness, command, cells):
    """Of the busiest server. Each cell has one call in flight, and an account rests for 20 calls.

    So the machine's speed hardly changes which writes are combined."""
    accounts = Accounts(randomness, 40)
    Load(cluster).add(Call("limit", (account, LIMIT + 1)) for cell in cells for account in accounts.of(cell)).finish()
    calls = [local_call(command, ids[index], ids[index + 20], amount)
             for ids in map(accounts.of, cells) for amount in range(1, WAL_ROUNDS + 1) for index in range(20)]
    meters = [WalMeter(server) for server in cluster.servers]
    Load(cluster, window=1).add(calls).finish()
    cluster.await_empty_inboxes()
    usages = [meter.read() for meter in meters]
    for usage in usages:
        require(usage.lease_commits <= LEASE_COMMITS_MAX * (usage.seconds / LEASE_PERIOD + 2),
                f"calls write leases: {usage}")
    return max(usage.bytes for usage in usages) / len(calls)


def check_wal(cluster, randomness):
    Load(cluster).add(Accounts(randomness).local_calls(LOCAL_COMMANDS, CELLS, 2)).finish()  # creates the tables
    cluster.await_empty_inboxes()
    for command in LOCAL_COMMANDS:
        alone, shared = (wal_per_call(cluster, randomness, command, cells) for cells in (CELLS[:1], CELLS))
        result = f"{command}: {alone:.0f} bytes of WAL a call on one server, {shared:.0f} on the busiest of three"
        require(0 < shared <= WAL_SHARE_MAX * alone, result)
        print(f"ok: {result} ({shared / alone:.0%})", flush=True)


def check_coordinators(cluster, randomness):
    calls = Accounts(randomness).local_calls(["transfer"], CELLS, 30)
    before = cluster.handled_requests()
    Load(cluster, HOSTS).add(calls).finish()

    def counted_runs():
        counts = [end - begin for begin, end in zip(before, cluster.handled_requests(), strict=True)]
        return sum(counts) >= len(calls) and counts

    runs = cluster.wait("the metrics count the transactions", counted_runs)
    require(max(runs) <= TRANSACTION_SHARE_MAX * sum(runs), f"the hosts have run {runs} transactions")
    check_accounts(cluster, calls)
    print(f"ok: the hosts have run {runs} transactions", flush=True)


def check_transfers_after_kill(cluster, randomness, victim):
    calls = Accounts(randomness).local_calls(["transfer"], CELLS, 20)
    load = Load(cluster, set(HOSTS) - {victim}).add(calls)
    load.await_responses(10)
    cluster.kill(victim)
    check_accounts(cluster, load.finish())
    cluster.start(victim)
    print(f"ok: transfers continue without n{victim}", flush=True)


def check_crash(cluster, randomness, failed_cell, victim, outage):
    """Kills a server, and then a host, both under load. The server is down for at least `outage` seconds."""
    accounts, other_cells = Accounts(randomness), set(CELLS) - {failed_cell}
    load = Load(cluster, set(HOSTS) - {victim}).add(accounts.keyed_calls(6))
    load.await_responses(randomness.randint(10, 50))
    cluster.servers[failed_cell].stop(signal.SIGQUIT)
    outage_end = time.monotonic() + outage
    # These accounts also have payments that wait for the failed cell.
    load.add(accounts.local_calls(LOCAL_COMMANDS, other_cells, 5)).finish(other_cells)
    cluster.await_empty_inboxes(other_cells, "account")
    load.add(accounts.keyed_calls(6)).await_responses(randomness.randint(5, 40))
    cluster.kill(victim)
    load.finish(other_cells)
    cluster.await_empty_inboxes(other_cells, "account")
    time.sleep(max(0, outage_end - time.monotonic()))
    cluster.servers[failed_cell].start()
    cluster.start(victim)
    calls = load.finish()
    cluster.await_empty_inboxes()
    check_accounts(cluster, calls)
    print(f"ok: {len(calls)} calls are exact and in order after cell {failed_cell} and n{victim} were killed",
          flush=True)


def check_contending_callers(cluster, randomness):
    """The old host and a new host both want the same three accounts of cell 1.

    Each host goes on until both have enough responses, so neither may starve the other."""
    accounts, callers, finished = Accounts(randomness, 3), {}, []
    counts = dict.fromkeys(HOSTS[:2], 0)

    def send(host):
        call, = accounts.local_calls(["transfer"], [1], 1)
        callers[id(call)] = host
        cluster.hosts[host].call(call)

    for host in [*counts] * 8:
        send(host)
    while callers:
        finished.append(cluster.next_response())
        host = callers.pop(id(finished[-1]))
        counts[host] += 1
        require(counts[host] < 100 * CONTENDED_CALLS_MIN, f"a host starves; responses by host: {counts}")
        if min(counts.values()) < CONTENDED_CALLS_MIN:
            send(host)
    check_accounts(cluster, finished)
    print(f"ok: {counts[0]} transfers of an old caller and {counts[1]} of a new caller are exact", flush=True)


def run_checks(directory, arguments):
    randomness = random.Random(arguments.seed)
    programs = [arguments.old or arguments.program, arguments.program, arguments.program]
    with contextlib.ExitStack() as stack:
        servers = [stack.enter_context(PostgresServer()) for _ in CELLS]
        for server in servers:  # The WAL of a vacuum, and the page images after a checkpoint, belong to no call.
            server.query("ALTER SYSTEM SET autovacuum = off")
            server.query("ALTER SYSTEM SET checkpoint_timeout = '1d'")
            server.query("SELECT pg_reload_conf()")
        cluster = stack.enter_context(CellCluster(directory, programs, servers))
        for host in HOSTS:
            cluster.start(host)
        checks = [check_coordinators, check_contending_callers if arguments.old else check_wal]
        checks += [functools.partial(check_transfers_after_kill, victim=host) for host in HOSTS]
        pairs = itertools.cycle(randomness.sample([*itertools.product(CELLS, HOSTS)], len(CELLS) * len(HOSTS)))
        for run, (cell, host) in enumerate(itertools.islice(pairs, arguments.runs)):
            outage = LONG_OUTAGE if arguments.long_outage and run == 0 else 0
            checks.append(functools.partial(check_crash, failed_cell=cell, victim=host, outage=outage))
        for check in checks:
            check(cluster, randomness)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", help="the path of the example cells")
    parser.add_argument("--old", help="the example of the previous release, for the host with the lowest id")
    parser.add_argument("--runs", type=int, default=1, help="how often a server and a host are killed")
    parser.add_argument("--long-outage", action="store_true", help=f"the first outage lasts {LONG_OUTAGE} s")
    parser.add_argument("--seed", type=int, default=1)
    arguments = parser.parse_args()
    require_programs("setpriv")
    if reason := missing_postgres():
        skip_script(reason)
    enter_namespaces()
    directory = pathlib.Path(tempfile.mkdtemp(prefix="caf-gossip-cells-"))
    try:
        run_checks(directory, arguments)
    except BaseException:
        print(f"the logs of the hosts are in {directory}", file=sys.stderr)
        raise
    shutil.rmtree(directory)


if __name__ == "__main__":
    main()
