#!/usr/bin/python3
"""Checks clusters of real processes that span zones. Docs: operate/zones.md.

layouts:
  zones    three zones of three nodes, 2 ms apart, with profile=lan
  regions  two zones of three nodes, 150 ms apart, with profile=wan
checks:
  traffic  an update costs at most a quarter of the cross-zone bytes that it costs without gossip.zone
  quiet    no member is suspected while 1 % of all packets are lost
  kill     a whole zone is lost under writes, and entities with copies=1 keep every acknowledged write"""

import argparse
import concurrent.futures
import contextlib
import dataclasses
import itertools
import json
import math
import multiprocessing
import os
import pathlib
import random
import shutil
import sys
import tempfile
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from cluster import APPEND, PATIENCE, PORT, READ, Cluster, Failure
from credentials import security_options
from gossipd import Connection
from history import OK, check_lists
from namespaces import require_virtual_hosts
from timing import IS_TIMING_RUN, Progress, miss_counts
from workload import Workload
from zoned_network import ZonedNetwork

NODES_PER_ZONE = 3
ENTITY_TYPE = "one-replica"
KEYS = range(200)
VALUE_SIZES = (100, 10_000)
UPDATE_SHARE_MAX = 0.25
UPDATE_WINDOW = 8  # seconds; all traffic within this time, less the idle traffic, counts for an update
LOSS = 0.01
SUSPICION_DELAY = 1.7  # seconds of silence that cause a suspicion with profile=lan


@dataclasses.dataclass(frozen=True)
class Layout:
    zones: int
    round_trip: float  # seconds
    profile: str


LAYOUTS = {"zones": Layout(3, 0.002, "lan"), "regions": Layout(2, 0.150, "wan")}


class ZonedCluster(Cluster):
    """Node n is in zone n % zones of the network. With `names_zones` it is told so."""

    def __init__(self, directory, layout, arguments, types, names_zones):
        self.hosts = range(layout.zones * NODES_PER_ZONE)
        programs = [arguments.program] * len(self.hosts)
        super().__init__(pathlib.Path(tempfile.mkdtemp(dir=directory)), programs, types, "everybody", "keyring")
        self.layout, self.names_zones = layout, names_zones
        self.profile = arguments.profile or layout.profile

    def launch(self):
        self.network = self.enter_context(
            ZonedNetwork([host % self.layout.zones for host in self.hosts], self.layout.round_trip))
        self.network.launch()
        self.callback(lambda: self._kill(list(self.nodes)))
        self.start(0)
        self.start(*self.hosts[1:])
        self.await_members()

    def _command(self, index):
        options = {
            "gossip.node-id": f"n{index}",
            "gossip.bind-address": self.network.address(index),
            "gossip.port": PORT,
            "gossip.seeds": json.dumps([f"{self.network.address(0)}:{PORT}"]),
            "gossip.profile": self.profile,
            "gossip.log-file": "stderr",
            "gossip.admin-address": f"unix:{self.directory}/n{index}.admin",
            **security_options(self.security, self.directory, f"n{index}", self.network.address(index)),
        }
        if self.types:
            options["types"] = json.dumps(self.types)
        if self.names_zones:
            options["gossip.zone"] = f"zone-{index % self.layout.zones}"
        return [*self.network.inside(index), "setpriv", "--pdeathsig=KILL", self.programs[index],
                *(f"--{name}={value}" for name, value in options.items())]

    def await_members(self):
        self.count_down("all nodes see all nodes", self.wrong_member_counts)

    def wrong_member_counts(self):
        return sum(node.members != len(self.nodes) for node in self.nodes.values())

    def http(self, index, path, method="GET", body=None):
        with contextlib.closing(Connection(f"unix:{self.directory}/n{index}.admin")) as connection:
            connection.request(method, path, body)
            response = connection.getresponse()
            text = response.read().decode()
        if response.status >= 300:
            raise Failure(f"{method} {path}: {response.status} {text}")
        return text

    def suspicions(self):
        """Returns how many suspicions and deaths all nodes together have seen."""
        names = [f"caf_gossip_membership_{name}_total" for name in ("suspected", "dead")]
        samples = [line.split() for index in self.nodes for line in self.http(index, "/metrics").splitlines()]
        counts = [float(sample[-1]) for sample in samples if sample and sample[0] in names]
        if len(counts) != len(names) * len(self.nodes):
            raise Failure(f"not every node reports {' and '.join(names)}")
        return int(sum(counts))

    def idle_for(self, seconds):
        for _ in range(math.ceil(seconds)):
            time.sleep(1)
            self.check_processes()


def measure_traffic(cluster, updates):
    """Returns the idle cross-zone bytes per second, and those of an update by the size of its value."""
    def bytes_and_seconds(action):
        before, begin = cluster.network.cross_zone_bytes, time.monotonic()
        action()
        return cluster.network.cross_zone_bytes - before, time.monotonic() - begin

    def update(size):
        for number in range(updates):
            writer, path = cluster.hosts[-1 - number % len(cluster.hosts)], f"/v1/state/key-{size}-{number}"
            value = "".join(random.choices("abcdef", k=size))
            cluster.http(writer, path, "PUT", value)
            begin = time.monotonic()
            cluster.idle_for(UPDATE_WINDOW)
            if missing := [host for host in cluster.hosts if value not in cluster.http(host, path)]:
                cluster.wait("the update arrives", lambda: all(value in cluster.http(host, path) for host in missing))
                miss = f"nodes {missing} lack an update after {UPDATE_WINDOW} s"
                if miss_counts(miss, time.monotonic() - begin - UPDATE_WINDOW, begin):
                    raise Failure(miss)

    cluster.idle_for(2 * UPDATE_WINDOW)
    idle_bytes, idle_seconds = bytes_and_seconds(lambda: cluster.idle_for(updates * UPDATE_WINDOW))
    idle, costs = idle_bytes / idle_seconds, {}
    for size in VALUE_SIZES:
        total, seconds = bytes_and_seconds(lambda size=size: update(size))
        costs[size] = (total - idle * seconds) / updates
    return idle, costs


def check_traffic(make_cluster, arguments):
    results = []
    for names_zones in (not arguments.without_zones, False):
        with make_cluster([], names_zones) as cluster:
            cluster.launch()
            results.append(measure_traffic(cluster, arguments.updates))
    (idle, costs), (control_idle, control_costs) = results
    figures = [f"idle {idle:.0f} B/s, without zones {control_idle:.0f} B/s"]
    figures += [f"update of {size} B: {costs[size]:.0f} B, without zones {control_costs[size]:.0f} B "
                f"({costs[size] / control_costs[size]:.0%})" for size in VALUE_SIZES]
    return all(costs[size] <= UPDATE_SHARE_MAX * control_costs[size] for size in VALUE_SIZES), "; ".join(figures)


def check_quiet(make_cluster, arguments):
    with make_cluster([], not arguments.without_zones) as cluster:
        cluster.launch()
        before, begin = cluster.suspicions(), time.monotonic()
        cluster.network.loss = LOSS
        cluster.idle_for(arguments.quiet_seconds)
        count = cluster.suspicions() - before
        figures = f"{count} suspicions in {arguments.quiet_seconds} s, {cluster.network.dropped_packets} packets dropped"
        is_quiet = count == 0 or not miss_counts(figures, SUSPICION_DELAY, begin)
        return cluster.network.dropped_packets > 0 and is_quiet, figures


def check_kill(make_cluster, arguments):
    with make_cluster([ENTITY_TYPE], not arguments.without_zones) as cluster:
        cluster.launch()

        def have_all_shards():
            time.sleep(0.5)  # Each query reaches all hosts.
            views = (json.loads(cluster.http(host, "/v1/entities")) for host in cluster.nodes)
            return all(len(view) == len(cluster.nodes) and all(row["slots"] for row in view) for view in views)

        cluster.wait("every node hosts shards", have_all_shards)
        lost_zone = cluster.layout.zones - 1
        victims = cluster.hosts[lost_zone::cluster.layout.zones]
        survivors = [host for host in cluster.hosts if host not in victims]
        workload = Workload(cluster, arguments.rate)
        workload.complete([(random.choice(cluster.hosts), ENTITY_TYPE, key, APPEND) for key in KEYS])

        def write_while(description, remaining):
            progress = Progress(PATIENCE)
            while count := remaining():
                if progress.has_stopped(count):
                    raise Failure(f"no progress for {PATIENCE:.0f} s while {description}")
                if workload.has_capacity():
                    cluster.request(random.choice(list(cluster.nodes)), ENTITY_TYPE, random.choice(KEYS), APPEND)
                time.sleep(1 / arguments.rate)

        goal = len(KEYS) + 3 * arguments.rate
        write_while("writing", lambda: max(0, goal - workload.acknowledged(ENTITY_TYPE)))
        outage = time.monotonic()
        workload.is_fault_active = True
        cluster.network.lost_zone = lost_zone  # first, so that no closing connection announces the deaths
        cluster.kill(*victims)
        write_while("the lost zone is not declared dead", cluster.wrong_member_counts)
        detected = time.monotonic() - outage
        for read in workload.complete([(random.choice(survivors), ENTITY_TYPE, key, READ) for key in KEYS]):
            read.is_final = True
        recovered = time.monotonic() - outage
        requests = list(cluster.requests.values())
        found = check_lists(requests)
        damaged = {request.key for request in requests if request.outcome == OK and request.value in found.lost}
        violations = {name: len(examples) for name, examples in found.violations().items()}
        return not violations and not cluster.reported_losses, (
            f"{len(found.lost)} of {found.acknowledged} acknowledged writes lost, in {len(damaged)} of {len(KEYS)} "
            f"entities; violations: {violations or 'none'}; loss reported: {bool(cluster.reported_losses)}; "
            f"zone seen dead after {detected:.1f} s, all entities read after {recovered:.1f} s")


CHECKS = {"traffic": check_traffic, "quiet": check_quiet, "kill": check_kill}


def run_check(layout, check, arguments):
    directory = tempfile.mkdtemp(prefix="zones-")
    try:
        passed, figures = CHECKS[check](
            lambda types, names_zones: ZonedCluster(directory, LAYOUTS[layout], arguments, types, names_zones),
            arguments)
    except Failure as failure:
        passed, figures = False, str(failure)
    print(f"{'ok' if passed else 'FAILED'}: {layout}, {check}: {figures}", flush=True)
    if passed:
        shutil.rmtree(directory)
    else:
        print(f"  logs: {directory}", flush=True)
    return passed


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=os.path.abspath, help="the path of durability_node")
    parser.add_argument("--layout", action="append", choices=LAYOUTS, help="only this layout")
    parser.add_argument("--check", action="append", choices=CHECKS, help="only this check")
    parser.add_argument("--jobs", type=int, default=1 if IS_TIMING_RUN else 2, help="clusters at a time")
    parser.add_argument("--quiet-seconds", type=int, default=600, help="duration of the check 'quiet'")
    parser.add_argument("--updates", type=int, default=10, help="of each size, in the check 'traffic'")
    parser.add_argument("--rate", type=float, default=80, help="most writes per second, in the check 'kill'")
    parser.add_argument("--profile", choices=("local", "lan", "wan"), help="instead of the layout's profile")
    parser.add_argument("--without-zones", action="store_true",
                        help="the control: no node gets gossip.zone, so 'traffic' and 'kill' fail")
    return parser.parse_args()


def main():
    arguments = parse_arguments()
    require_virtual_hosts()
    plans = list(itertools.product(arguments.check or CHECKS, arguments.layout or LAYOUTS))
    with concurrent.futures.ProcessPoolExecutor(arguments.jobs, multiprocessing.get_context("spawn")) as pool:
        results = [pool.submit(run_check, layout, check, arguments) for check, layout in plans]
    return 0 if all(result.result() for result in results) else 1


if __name__ == "__main__":
    sys.exit(main())
