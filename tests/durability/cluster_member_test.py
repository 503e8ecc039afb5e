#!/usr/bin/python3
"""Runs a member without remoting and entities beside three entity hosts. Docs: internals/fault-test.md."""

import argparse
import contextlib
import json
import os
import pathlib
import re
import shutil
import sys
import tempfile

sys.path += [str(pathlib.Path(__file__).resolve().parents[1] / folder) for folder in ("support", "demo")]
import processes  # noqa: E402
from cluster import APPEND, Bootstrap, Cluster, Failure  # noqa: E402
from gossipd import Connection  # noqa: E402
from history import OK  # noqa: E402
from namespaces import require_virtual_hosts  # noqa: E402
from timing import patient_options  # noqa: E402

HOSTS = CALLER, LEAVING, KILLED = 0, 1, 2
MEMBER = 3
MEMBER_ID = f"n{MEMBER}"
# A finding about another node can name the member as its source.
MEMBER_AS_SOURCE = rf"(reported|recently|the last time) by {MEMBER_ID}\b|\b{MEMBER_ID} says so"
STRATEGIES = ("everybody", "majority")
TYPE = "replicas"  # It has no store and needs a majority, so its states depend on the member's vote.
ENTITIES = 100
IN_FLIGHT_MAX = 10


class MixedCluster(Cluster):
    def __init__(self, directory, host_program, member_program, in_partition):
        super().__init__(directory, [host_program] * len(HOSTS) + [member_program], [TYPE], in_partition, "keyring")
        self.bootstrap = Bootstrap(seeds=(CALLER,))
        self.options = dict(option.removeprefix("--").split("=") for option in patient_options())
        self.program_options = {host_program: {"patient": True},
                                member_program: {"gossip.log-file": directory / f"{MEMBER_ID}.log"}}
        self.acknowledged = {key: () for key in range(ENTITIES)}

    def start_member(self):
        """The member has the same settings as the hosts."""
        command = [word for word in self._command(MEMBER) if not word.startswith(("--types=", "--sqlite="))]
        member = processes.Node(command, self.directory)
        self.callback(member.kill)
        return member

    def start_nodes(self):
        self.callback(lambda: self._kill(list(self.nodes)))
        self.start(CALLER)
        self.start(LEAVING, KILLED)

    def ask(self, host, path):
        with contextlib.closing(Connection(f"unix:{self.directory}/n{host}.admin")) as connection:
            connection.request("GET", path)
            response = connection.getresponse()
            if response.status != 200:
                raise Failure(f"n{host} responds to {path} with {response.status}: {response.read().decode()}")
            return json.load(response)

    def append_to_all_entities(self):
        """Each response is the entity's whole list, so it shows a lost state."""
        requests = []
        for key in self.acknowledged:
            self.wait("a call returns", lambda: self.in_flight() < IN_FLIGHT_MAX)
            requests.append(self.request(CALLER, TYPE, key, APPEND))
        self.count_down("all calls return", self.in_flight)
        for request in requests:
            self.acknowledged[request.key] += (request.value,)
            if request.outcome != OK or request.values != self.acknowledged[request.key]:
                raise Failure(f"expected the list {self.acknowledged[request.key]}, got {request}")

    def check_doctor(self):
        for finding in self.ask(CALLER, "/v1/doctor"):
            subject = re.sub(MEMBER_AS_SOURCE, "", finding["what"])
            if re.search(rf"\b({MEMBER_ID}|{re.escape(self.network.address(MEMBER))})\b", subject):
                raise Failure(f"doctor has a finding about the member: {finding}")

    def check(self, situation, member_count):
        print(f"in-partition={self.in_partition}: {situation}", flush=True)
        self.count_down(f"each host sees {member_count} members",
                        lambda: sum(node.members != member_count for node in self.nodes.values()))
        self.append_to_all_entities()
        self.check_doctor()


def run(cluster):
    cluster.create_network(MEMBER + 1)
    cluster.start_nodes()
    member = cluster.start_member()
    member.expect("members: n0 n1 n2 n3\n")
    cluster.check("all nodes run", 4)
    cluster.leave(LEAVING)
    member.expect(f"n{LEAVING} left\n")
    cluster.check("a host has left", 3)
    cluster.kill(KILLED)
    member.expect(f"n{KILLED} is dead\n")
    cluster.check("a host was killed", 2)
    member.leave()
    cluster.check("the member has left", 1)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("host", type=os.path.abspath, help="durability_node, of today or of the previous release")
    parser.add_argument("member", type=os.path.abspath, help="the program of examples/members")
    parser.add_argument("--in-partition", choices=STRATEGIES, help="run only this strategy")
    arguments = parser.parse_args()
    require_virtual_hosts()
    for strategy in [arguments.in_partition] if arguments.in_partition else STRATEGIES:
        directory = pathlib.Path(tempfile.mkdtemp(prefix="cluster-member-"))
        try:
            with MixedCluster(directory, arguments.host, arguments.member, strategy) as cluster:
                run(cluster)
        except (Failure, processes.Failure) as failure:
            sys.exit(f"FAILED: {failure}\nlogs: {directory}")
        shutil.rmtree(directory)
    print(f"ok: all calls to {ENTITIES} entities have succeeded, and no state is lost")


if __name__ == "__main__":
    main()
