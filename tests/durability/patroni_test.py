#!/usr/bin/python3
"""Runs the ledgers or the sagas on three PostgreSQL servers under Patroni, while the primary fails.

No keyed call may fail. The settings are those of docs/operate/high-availability.md, so the ledgers' `once` has its
defaults. Without FAULT it injects all faults, one after the other."""

import contextlib
import functools
import math
import os
import pathlib
import signal
import sys
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from cluster import CLIENTS, HOSTS, PRIMARY  # noqa: E402
from faults import between  # noqa: E402
from history import OK  # noqa: E402
from ledger_history import DECLINED, GENERATED, NO_KEY, Step  # noqa: E402
from ledgers import LISTS, LedgerScenario  # noqa: E402
from namespaces import require_virtual_hosts  # noqa: E402
from patroni_servers import PatroniServers  # noqa: E402
from postgres_server import missing_postgres  # noqa: E402
from runner import argument_parser, report  # noqa: E402
from sagas import SagaScenario  # noqa: E402
from scenario import LOAD_SECONDS, Plan, run_scenario  # noqa: E402
from skipping import require_programs, skip_script  # noqa: E402
from timing import wait_until  # noqa: E402

SERVERS = range(PRIMARY, PRIMARY + 3)
FAILOVER_TIME_MAX = 300  # seconds that `once` waits by default
PAUSE = 35  # seconds; longer than `once` retries other failures
LEADER, SYNC_STANDBY = "Leader", "Sync Standby"


class OnPatroni(LedgerScenario):
    """A subclass has `keyed_attempts`, and `send_keyed_call`."""

    def launch(self):
        cluster = self.cluster
        cluster.create_network(SERVERS.stop)
        self.database = cluster.enter_context(PatroniServers(cluster.network, SERVERS, cluster.directory))
        for server in self.database.servers:
            server.start()
        self.await_roles()
        self.database.create_database()
        cluster.databases.append(self.database)
        cluster.options["postgres"] = (self.database.add_poolers() if self.plan.with_pooler
                                       else self.database.connection_string)
        cluster.options.setdefault("retry-seconds", 0)
        cluster.start_nodes()

    def await_roles(self):
        """Returns the servers by role, as soon as they can survive the next fault."""
        def complete_roles():
            roles = self.database.roles()
            return len(roles) == len(SERVERS) and roles

        return wait_until("there are a leader, a synchronous standby and a replica", complete_roles, interval=2)

    def calls_in_flight(self):
        """The block starts a fault."""
        return contextlib.nullcontext()

    def expect_repeated_calls(self):
        """The fault has lost the commits since `calls_in_flight`."""

    def await_service(self):
        """Returns when the database commits again, and the keyed calls of the outage are complete."""
        self.send_keyed_call()
        attempts = self.keyed_attempts()

        def have_ended():
            self.cluster.check_processes()
            return all(attempt.end != math.inf for attempt in attempts)

        wait_until("the keyed calls have ended", have_ended, 2 * FAILOVER_TIME_MAX)
        self.expect_service(CLIENTS[0])


class PatroniLedgers(OnPatroni):
    def keyed_attempts(self):
        return [attempt for operation in self.workload.operations for attempt in operation.attempts
                if operation.keying != NO_KEY and not operation.has("throw")]

    def send_keyed_call(self):
        self.workload.send(self.workload.add("postgres", GENERATED, [Step(LISTS[0], "append")]), CLIENTS[0])

    def check(self):
        attempts = self.keyed_attempts()
        failed = [attempt for attempt in attempts if attempt.outcome not in (OK, DECLINED)]
        self.notes.append(f"{len(failed)} of {len(attempts)} keyed calls failed")
        self.problems += [f"a keyed call has failed: {attempt}" for attempt in failed[:5]]
        return super().check()


class PatroniSagas(SagaScenario, OnPatroni):
    """A failover may repeat a call to the provider, but only with its key."""

    def keyed_attempts(self):
        return [attempt for trip in self.workload.trips for attempt in trip.attempts]

    def send_keyed_call(self):
        self.workload.book(self.workload.add_each_fate())

    @contextlib.contextmanager
    def calls_in_flight(self):
        """The provider responds to some calls just after the fault has begun."""
        with self.provider.holding():
            self.send_keyed_call()
            self.cluster.wait("a call reaches the provider", lambda: self.provider.held)
            yield

    def expect_repeated_calls(self):
        if not self.provider.repeated:
            self.problems.append("no call was repeated, so the failover has lost no response")


def kill(run, roles, spares_pooler=False):
    with run.calls_in_flight():
        roles[LEADER].kill(spares_pooler)
    run.await_service()
    roles[LEADER].start()


def crash(run, roles):
    """The server's pgbouncer still accepts logins."""
    kill(run, roles, spares_pooler=True)


def late(run, roles):
    """The other failovers can be too fast to need more than 30 s of retries."""
    roles[SYNC_STANDBY].patronictl("pause", "--wait")
    roles[LEADER].kill()
    time.sleep(PAUSE)
    roles[SYNC_STANDBY].patronictl("resume")
    run.await_service()
    roles[LEADER].start()


def switchover(run, roles):
    roles[LEADER].patronictl("switchover", "--candidate", roles[SYNC_STANDBY].name, "--force")
    run.await_service()


def freeze(run, roles):
    """The kernel still accepts connections. The server wakes up as a second primary, until Patroni demotes it."""
    roles[LEADER].send_signal(signal.SIGSTOP)
    run.await_service()
    roles[LEADER].send_signal(signal.SIGCONT)


def isolate(run, roles):
    """The hosts still reach the primary, whose commits no standby gets. Asynchronous replication would lose them."""
    leader = roles[LEADER].index
    with run.calls_in_flight():
        run.network.block(between([leader], set(SERVERS) - {leader}))
    run.await_service()
    run.expect_repeated_calls()
    run.network.block()


FAULTS = {fault.__name__: fault for fault in (kill, crash, late, switchover, freeze, isolate)}


def inject(run, names):
    roles = run.await_roles()
    for name in names:
        begin, old_leader = time.monotonic(), roles[LEADER]
        run.workload.burst()
        FAULTS[name](run, roles)
        roles = run.await_roles()
        if roles[LEADER] is old_leader:
            run.problems.append(f"{old_leader.name} is still the leader after the fault '{name}'")
        run.workload.await_acknowledgments(LOAD_SECONDS)
        longest = max(min(attempt.end, time.monotonic()) - attempt.begin
                      for attempt in run.keyed_attempts() if attempt.begin >= begin)
        print(f"{name}: the slowest keyed call took {longest:.0f} s", flush=True)


def main():
    parser = argument_parser(__doc__)
    parser.add_argument("program", type=os.path.abspath, help="the path of durability_node")
    parser.add_argument("faults", nargs="*", metavar="FAULT", help=", ".join(FAULTS))
    parser.add_argument("--pooler", action="store_true", help="connect through one pgbouncer for each server")
    parser.add_argument("--sagas", action="store_true", help="book trips instead of running the ledgers")
    parser.set_defaults(rate=20)
    arguments = parser.parse_intermixed_args()
    if unknown := set(arguments.faults) - set(FAULTS):
        parser.error(f"unknown fault {', '.join(sorted(unknown))}; expected one of {', '.join(FAULTS)}")
    require_programs("etcd", "openssl", "patroni", *["pgbouncer"] * arguments.pooler)
    if reason := missing_postgres():
        skip_script(reason)
    require_virtual_hosts()
    # Without a pooler, `crash` is the same as `kill`.
    faults = arguments.faults or [name for name in FAULTS if name != "crash" or arguments.pooler]
    name = "patroni" + "-sagas" * arguments.sagas + "-pooler" * arguments.pooler
    result = run_scenario(Plan(name, functools.partial(inject, names=faults), "majority", ["postgres"],
                               [arguments.program] * len(HOSTS + CLIENTS), arguments.rate,
                               scenario=PatroniSagas if arguments.sagas else PatroniLedgers,
                               with_pooler=arguments.pooler))
    report(result, result.is_clean())
    return 0 if result.is_clean() else 1


if __name__ == "__main__":
    sys.exit(main())
