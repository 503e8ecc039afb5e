"""One run of the fault test: start a cluster, load it, inject a fault, read everything, check the history."""

import dataclasses
import math
import pathlib
import shutil
import subprocess
import tempfile
import time
import typing

from alarms import Alarms, timed_types
from cluster import APPEND, CLIENTS, HOSTS, READ, THROW, Bootstrap, Cluster, Failure
from history import DELETE, OK, check_leases, check_lists
from timing import miss_counts, patient_options
from workload import DELETED_KEYS, KEYS, Workload

STORES = ("sqlite", "postgres")
LOAD_SECONDS = 3  # at the full rate, before and after the fault
SETTLE_SECONDS = 3  # for late saves to do their damage, and for write-behind to save
ACKNOWLEDGED_MIN = 0.25  # of the appends to each entity type, in a timing run


@dataclasses.dataclass
class Plan:
    name: str
    fault: typing.Callable
    in_partition: str
    types: list
    programs: list  # for each host and client
    rate: float  # requests per second
    with_standby: bool = False
    security: str = "keyring"
    reminders: tuple = ()  # those of `types` that are also tested with reminders and remembered entities
    bootstrap: Bootstrap = Bootstrap()
    scenario: type | None = None  # a subclass of Scenario
    with_pooler: bool = False  # only for ledgers
    with_defaults: bool = False  # the nodes set no option of entities, singletons or the shutdown
    is_patient: bool = False  # no slow host is declared dead, so the fault must not rely on a timeout
    cuts_off_shards: bool = False  # the fault can cut off all replicas of a shard, which then refuses until the repair
    loses_shards: bool = False  # the fault can end all replicas of a shard, which then refuses for good

    def is_timed(self):
        return getattr(getattr(self.fault, "func", self.fault), "is_timed", False)


@dataclasses.dataclass
class Result:
    plan: Plan
    seconds: float
    findings: dict  # by entity type; empty if the run was aborted
    alarm_findings: dict  # the same for reminders
    problems: list  # all but the violations in the findings
    notes: list
    directory: pathlib.Path  # has the logs and the history; removed if nothing was found
    misses: list  # of promises about real time

    def is_clean(self):
        return self.is_correct() and not self.misses

    def is_correct(self):
        return not self.problems and not any(findings.violations()
                                             for findings in (self.findings | self.alarm_findings).values())


class Scenario:
    """What a fault acts on."""

    def __init__(self, plan, cluster):
        self.plan, self.cluster = plan, cluster
        self.in_partition = plan.in_partition
        self.workload = Workload(cluster, plan.rate)
        self.workload.throws = self.workload.deletes = True
        cluster.bootstrap = plan.bootstrap
        if plan.is_patient:
            cluster.options.update(option.removeprefix("--").split("=") for option in patient_options())
        if plan.with_defaults:
            cluster.options.update({"defaults": True, "gossip.leave-timeout": None})
        self.alarms = Alarms(cluster, self.workload)
        self.timed_types = cluster.timed_types = timed_types(plan.reminders)
        self.workload.send_alarm = self.alarms.send_next if self.timed_types else None
        self.stored_types = [name for name in plan.types if name.startswith(STORES)]
        self.is_quiet = False
        self.reported_losses = set()
        self.problems, self.misses, self.notes = [], [], []
        self.begin = time.monotonic()

    @property
    def network(self):
        return self.cluster.network

    def expect_service(self, client, types=None):
        """Returns when every key has acknowledged an append from this client."""
        self.workload.sweep([client], is_append=True, types=types)

    def report_miss(self, description, excess, begin, end=math.inf):
        """For a promise about real time; see `miss_counts`."""
        if miss_counts(f"{self.plan.name}: {description}", excess, begin, end):
            self.misses.append(description)

    def check_share(self, acknowledged, sent, description):
        if acknowledged < ACKNOWLEDGED_MIN * sent:
            outage = (ACKNOWLEDGED_MIN - acknowledged / sent) * (time.monotonic() - self.begin)
            self.report_miss(f"only {acknowledged} of {sent} {description}", outage, self.begin)

    def load_and_inject_fault(self):
        self.workload.start()
        self.workload.await_acknowledgments(LOAD_SECONDS)
        self.workload.is_fault_active = True
        self.workload.allows_lost_shards = self.plan.cuts_off_shards or self.plan.loses_shards
        self.workload.burst()
        self.plan.fault(self)
        self.workload.is_fault_active = False
        self.workload.allows_lost_shards = self.plan.loses_shards

    def stop_writes(self):
        """Nothing is written from now on until the final reads are done."""
        self.workload.stop()
        self.is_quiet = True

    def restart(self, host, program=None):
        self.cluster.leave(host)
        self.cluster.programs[host] = program or self.cluster.programs[host]
        self.cluster.start(host)
        self.cluster.await_members()
        time.sleep(1.5)

    def execute(self):
        self.cluster.launch(self.plan.with_standby)
        self.cluster.callback(self.workload.stop)
        self._await_recovery()
        self.alarms.activate_remembered()
        self._throw_and_delete()
        self.alarms.set_many(1, 0.5, 4)
        self.load_and_inject_fault()
        self._await_recovery()
        if self.workload.is_running():
            self.workload.await_acknowledgments(LOAD_SECONDS)
        self.workload.stop()
        time.sleep(SETTLE_SECONDS)
        self._read_all(self.plan.types)
        if self.is_quiet and "replicas" in self.plan.types:
            self.expect_service(CLIENTS[0], ["replicas"])
        self.reported_losses = set(self.cluster.reported_losses)  # before the restart, which loses `replicas`
        if self.stored_types:
            # A graceful leave would save what only the memory has.
            self.cluster.types = self.stored_types
            self.cluster.timed_types = timed_types(name for name in self.plan.reminders if name in self.stored_types)
            self.alarms.set_many(10, 0.5, 4)
            self.cluster.kill(*HOSTS)
            self.cluster.start(*HOSTS)
            self.cluster.await_members()
            self._read_all(self.stored_types)
            self.expect_service(CLIENTS[0], self.stored_types)
        self.cluster.check_processes()

    def _throw_and_delete(self):
        """Even the shortest run has a failing handler and a deletion of each type."""
        self.workload.sweep_deleted(CLIENTS[0], APPEND)
        self.workload.complete([(CLIENTS[0], name, key, value) for name in self.plan.types
                                for key, value in ((KEYS[0], THROW), (DELETED_KEYS[0], DELETE))])

    def _await_recovery(self):
        self.cluster.await_members()
        if not self.is_quiet:
            self.expect_service(CLIENTS[0])
        since = time.monotonic()
        for name in self._singletons():
            ticks = self.cluster.lease_ticks[name]
            self.cluster.wait(f"the singleton '{name}' runs", lambda: ticks and ticks[-1].time > since)

    def _singletons(self):
        return [name for name in self.plan.types if name in STORES]

    def _read_all(self, types):
        reads = self.workload.sweep(CLIENTS, is_append=False, types=types)
        for request in reads + self.workload.sweep_deleted(CLIENTS[1], READ):
            (self._last_response(request) if request.is_of_lost_shard() else request).is_final = True
        self.alarms.await_remembered()
        self.alarms.read_all()

    def _last_response(self, refused):
        """Stands in for the final read of an entity whose shard is lost."""
        return max((request for request in list(self.cluster.requests.values())
                    if (request.type, request.key, request.outcome) == (refused.type, refused.key, OK)
                    and request.value != DELETE), key=lambda request: request.begin)

    def history(self):
        return self.cluster.requests.values()

    def check(self):
        requests = self.cluster.requests.values()
        findings = {name: check_lists([request for request in requests if request.type == name])
                    for name in self.plan.types}
        for name, found in findings.items():
            sent = sum(request.type == name and request.value > 0 for request in requests)
            self.check_share(found.acknowledged, sent, f"appends to {name} were acknowledged")
            if self.workload.throws and not found.thrown:
                self.problems.append(f"{name}: no request has failed with the exception of its handler")
            refused = {request.key for request in requests if request.type == name and request.is_of_lost_shard()}
            if refused:
                self.notes.append(f"{len(refused)} entities of {name} were refused for lack of a replica")
            if name in self.reported_losses and not found.lost and not refused:
                self.problems.append(f"{name}: entity_states_lost was emitted, although nothing was lost")
        for name in self._singletons():
            ticks = self.cluster.lease_ticks[name]
            self.notes.append(f"{len({tick.token for tick in ticks})} {name} leases")
            if violations := check_leases(ticks, self.cluster.freezes):
                self.problems.append(f"singleton '{name}': {len(violations)} violations: {violations[0]}")
        alarm_findings = self.alarms.check(self.timed_types)
        for name, found in alarm_findings.items():
            if not found.fired:
                self.problems.append(f"{name}: no reminder has fired")
        for name in self.reported_losses.intersection(self.timed_types):
            self.problems.append(f"{name}: entity_states_lost was emitted")
        return findings, alarm_findings


def run_scenario(plan):
    """Network namespaces are named after the process, so each process may run only one scenario at a time."""
    begin = time.monotonic()
    directory = pathlib.Path(tempfile.mkdtemp(prefix=f"durability-{plan.name}-{plan.in_partition}-"))
    cluster = Cluster(directory, plan.programs, plan.types, plan.in_partition, plan.security)
    scenario = (plan.scenario or Scenario)(plan, cluster)
    findings, alarm_findings = {}, {}
    try:
        with cluster:
            scenario.execute()
        findings, alarm_findings = scenario.check()
    except (Failure, RuntimeError, subprocess.SubprocessError) as failure:
        scenario.problems.append(str(failure))
    result = Result(plan, time.monotonic() - begin, findings, alarm_findings, scenario.problems, scenario.notes,
                    directory, scenario.misses)
    if result.is_clean():
        shutil.rmtree(directory)
    else:
        with open(directory / "history", "w") as history:
            print(f"monotonic time 0 is Unix time {time.time() - time.monotonic():.3f}", *scenario.history(),
                  sep="\n", file=history)
    return result
