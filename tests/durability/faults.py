"""The faults. Each function injects one into a `Scenario` under load, and repairs it before it returns."""

import contextlib
import functools
import itertools
import signal
import sqlite3
import time

from cluster import APPEND, CLIENTS, HOSTS, PATIENCE, PRIMARY, STANDBY, Bootstrap, Failure
from history import DELETE, OK
from timing import backstop

LEFT, RIGHT = CLIENTS
FAILOVER_TIME = 10  # seconds after which a broken link must not fail requests any more


def timed(fault):
    """Marks a fault whose subject is a time limit. A timing run has no other cluster meanwhile."""
    fault.is_timed = True
    return fault


def between(side, other_side):
    """The routes in both directions."""
    return [*itertools.product(side, other_side), *itertools.product(other_side, side)]


TWO_SEEDS = (0, 1)
TWO_AND_THREE = between((0, 1, LEFT), (2, 3, 4, RIGHT))


@contextlib.contextmanager
def lasting(seconds):
    """The block takes at least this long."""
    end = time.monotonic() + seconds
    yield
    time.sleep(max(0, end - time.monotonic()))


# -- processes -------------------------------------------------------------------------------------

def kill_one(run):
    run.cluster.kill(0)
    with lasting(5):
        run.expect_service(LEFT)
    run.cluster.start(0)


def kill_two(run):
    run.cluster.kill(1, 3)
    with lasting(5):
        run.expect_service(LEFT)
    run.cluster.start(1, 3)


def kill_all(run):
    run.cluster.kill(*HOSTS)
    time.sleep(2)
    run.cluster.start(*HOSTS)


def rolling_restart(run):
    for host in HOSTS:
        run.restart(host)


@contextlib.contextmanager
def frozen(run, host):
    """Holds SQLite's write lock at the moment of the freeze. So the host has unsaved writes when it wakes up, and
    is not frozen inside a transaction, which would keep all other hosts from writing."""
    with contextlib.closing(sqlite3.connect(run.cluster.directory / "entities.db", timeout=PATIENCE)) as file:
        file.execute("BEGIN IMMEDIATE")
        run.workload.burst()
        time.sleep(0.3)
        run.cluster.freeze(host)
    yield
    run.cluster.thaw(host)


def freeze(run, seconds, quiet):
    """If `quiet`, nothing is written at or after the wake-up, so no later write can hide a late save."""
    with frozen(run, 0):
        with lasting(seconds - 2):
            if seconds > 10:
                run.expect_service(LEFT)
        if quiet:
            run.stop_writes()
        time.sleep(2)


# -- the network -----------------------------------------------------------------------------------

def partition(run, seconds):
    run.network.block(TWO_AND_THREE)
    with lasting(seconds):
        if seconds > 10:
            # Under `oldest` the types with a store run on the left, and those that need a majority on the right.
            run.expect_service(LEFT if run.in_partition == "oldest" else RIGHT, run.stored_types)
            if run.in_partition != "oldest":
                run.expect_service(RIGHT)
    run.network.block()


def shifting_partition(run):
    run.network.block(TWO_AND_THREE)
    time.sleep(16)
    run.network.block(between((0, 1, 2, LEFT), (3, 4, RIGHT)))
    time.sleep(16)
    run.network.block()


def flapping(run):
    for _ in range(4):
        partition(run, 5)
        time.sleep(2)


def one_way(run):
    """Host 0 can send, but receives nothing from the other hosts. Clients and the database still reach it."""
    run.network.block([(host, 0) for host in HOSTS[1:]])
    time.sleep(15)
    run.network.block()


def await_requests_since(run, begin):
    """Returns the requests that have begun so far and can succeed, as soon as all of them are complete."""
    requests = [request for request in list(run.cluster.requests.values())
                if begin <= request.begin and not request.must_fail()]
    run.cluster.count_down("all requests complete", lambda: sum(request.end == float("inf") for request in requests))
    return requests


@timed
def partial_partition(run, routes):
    """Every pair of hosts is connected directly or through a third one, so all keys must stay available."""
    run.network.block(routes)
    begin = time.monotonic()
    time.sleep(FAILOVER_TIME)
    with lasting(8):
        run.workload.sweep(HOSTS + CLIENTS, is_append=True)
    end = time.monotonic()
    failed = [request for request in await_requests_since(run, begin) if request.outcome != OK]
    late = [request for request in failed if begin + FAILOVER_TIME <= request.begin <= end]
    run.notes.append(f"last failed request began after {max((r.begin - begin for r in failed), default=0):.1f} s")
    if late:
        run.report_miss(f"{len(late)} requests failed more than {FAILOVER_TIME} s after the link broke: {late[0]}",
                        max(request.begin for request in late) - begin - FAILOVER_TIME, begin)
    run.network.block()


# -- restarts --------------------------------------------------------------------------------------

def append_through(run, hosts, seconds):
    """A host that has founded a cluster of its own would acknowledge these appends."""
    senders, run.workload.senders = run.workload.senders, run.workload.senders + hosts * 8
    time.sleep(seconds)
    run.workload.senders = senders


def restart_hosts(run, hosts, pauses):
    """After the longer pause the survivors have removed these hosts, and contact them only now and then."""
    for pause in pauses:
        run.cluster.kill(*hosts)
        time.sleep(pause)
        run.cluster.spawn(*hosts)
        append_through(run, hosts, 5)
        run.cluster.await_members()
        run.expect_service(RIGHT)


def restart_in_partition(run):
    """The minority has all seeds. It restarts, and stays cut off for longer than a founder waits."""
    run.network.block(TWO_AND_THREE)
    time.sleep(2)
    run.cluster.kill(*TWO_SEEDS)
    run.cluster.spawn(*TWO_SEEDS)
    append_through(run, TWO_SEEDS, 25)
    run.network.block()


def delete_in_partition(run):
    """Host 4 is cut off with its states. The majority deletes them, and moves their shards many times."""
    run.workload.deletes = False
    run.workload.sweep_deleted(LEFT, APPEND)
    run.network.block(between([4], HOSTS[:4] + CLIENTS))
    run.workload.sweep_deleted(LEFT, DELETE)
    for host in HOSTS[:4] * 3:
        run.cluster.wait("the majority has four hosts",
                         lambda: all(run.cluster.nodes[index].members == 4 for index in HOSTS[:4]))
        run.expect_service(LEFT)
        run.cluster.leave(host)
        run.cluster.start(host)
        time.sleep(1)
    run.network.block()


# -- the database ----------------------------------------------------------------------------------

def database_restart(run):
    for mode in (signal.SIGINT, signal.SIGQUIT):
        run.cluster.databases[0].stop(mode)
        time.sleep(3)
        run.cluster.databases[0].start()
        run.expect_service(LEFT)
        time.sleep(1)


def database_unreachable(run):
    """Host 0 stays a member, and holds the lease when it loses the database."""
    run.network.block(between([0], [PRIMARY]))
    time.sleep(15)
    run.network.block()


def unknown_commit(run):
    """The server receives statements and commits them, but each response resets its connection instead.

    The last round outlasts `entity_options::wait`, so that requests fail although their write is committed."""
    def rows():
        return run.cluster.databases[0].query(
            "SELECT md5(string_agg(e::text, '' ORDER BY e::text)) FROM caf_gossip_states e")

    confirmed, required = 0, 3
    for _ in range(20):
        # Statements wait in TCP until the next filter. Otherwise a busy workload loses its connections during `rows`.
        run.network.filter(PRIMARY, "tcp dport 5432 drop")
        before = rows()
        for key in range(10):
            run.cluster.request(LEFT, "postgres", key, APPEND)
        run.network.filter(PRIMARY, "tcp sport 5432 tcp flags & psh == psh reject with tcp reset", hook="output")
        time.sleep(backstop(1))
        confirmed += rows() != before
        if confirmed == required:
            time.sleep(6)
        run.network.filter(PRIMARY)
        if confirmed == required:
            return
        run.expect_service(RIGHT, ["postgres"])
    raise Failure(f"only {confirmed} of 20 rounds committed a write whose response was cut; expected {required}")


def database_failover(run):
    """Replication stops first, so the primary dies with commits that the standby lacks."""
    primary, standby = run.cluster.databases
    run.network.block(between([PRIMARY], [STANDBY]))
    run.cluster.wait("a commit waits for the standby", lambda: primary.query(
        "SELECT count(*) > 0 FROM pg_stat_activity WHERE wait_event = 'SyncRep'") == "t")
    time.sleep(7)
    primary.stop(signal.SIGQUIT)
    standby.promote()


FAULTS = {
    "kill-one": kill_one,
    "kill-two": kill_two,
    "kill-all": kill_all,
    "freeze-3": functools.partial(freeze, seconds=3, quiet=False),
    "freeze-3-quiet": functools.partial(freeze, seconds=3, quiet=True),
    "freeze-15": functools.partial(freeze, seconds=15, quiet=False),
    "freeze-15-quiet": functools.partial(freeze, seconds=15, quiet=True),
    "partition-5": functools.partial(partition, seconds=5),
    "partition-20": functools.partial(partition, seconds=20),
    "shifting-partition": shifting_partition,
    "bridge": functools.partial(partial_partition, routes=between((0, 1), (3, 4))),
    "broken-link": functools.partial(partial_partition, routes=between([0], [1])),
    "one-way": one_way,
    "flapping": flapping,
    "rolling-restart": rolling_restart,
    "restart-seeds": functools.partial(restart_hosts, hosts=TWO_SEEDS, pauses=(0, 8)),
    "restart-minority": functools.partial(restart_hosts, hosts=(0, 3), pauses=(0, 8)),
    "restart-in-partition": restart_in_partition,
    "delete-in-partition": delete_in_partition,
    "database-restart": database_restart,
    "database-unreachable": database_unreachable,
    "unknown-commit": unknown_commit,
    "database-failover": database_failover,
}
BOOTSTRAPS = {
    "restart-seeds": Bootstrap(TWO_SEEDS),
    "restart-minority": Bootstrap(TWO_SEEDS),
    "restart-in-partition": Bootstrap(TWO_SEEDS, expect=3),
}
FAULTS |= {f"{name}-state-dir": FAULTS[name] for name in BOOTSTRAPS}
BOOTSTRAPS |= {f"{name}-state-dir": Bootstrap(TWO_SEEDS, has_state_dir=True) for name in BOOTSTRAPS}
# The runs without any option: the name of each fault, and the seeds.
THREE_SEEDS, SOLE_SEED = (0, 1, 2), (0,)
DEFAULT_RUNS = [
    *((name, THREE_SEEDS) for name in (
        "kill-one", "kill-two", "kill-all", "freeze-3", "freeze-15", "freeze-15-quiet", "partition-5", "partition-20",
        "shifting-partition", "flapping", "one-way", "rolling-restart", "restart-seeds", "restart-in-partition")),
    *((name, SOLE_SEED) for name in ("kill-one", "rolling-restart")),
]
PARTITIONS = ("partition-5", "partition-20", "shifting-partition", "flapping")
DOUBLE_KILLS = ("kill-two", "restart-seeds", "restart-in-partition")
RELAYED_FAULTS = ("broken-link", "bridge")
DATABASE_FAULTS = (database_restart, database_unreachable, unknown_commit, database_failover)
