#!/usr/bin/env python3
"""Runs topics on real processes: subscribed entities migrate, and a client loses its gateway.

With --old it checks instead that nodes of two builds exchange topic messages.
"""
import argparse
import collections
import contextlib
import json
import pathlib
import sys
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from node_process import NodeProcess
from timing import Progress, backstop, patient_options

PATIENCE = backstop(150)
CREDIT = 5  # seconds that a publisher may run ahead of the last response from its subscribers' nodes
Tally = collections.namedtuple("Tally", "count last disorder")


class Node(NodeProcess):
    patience = PATIENCE

    def __init__(self, cleanup, program, name, seeds, *options):
        super().__init__(name)
        self.launch([program, f"--gossip.node-id={name}", "--gossip.bind-address=127.0.0.1", "--gossip.port=0",
                     f"--gossip.seeds={json.dumps([seed.address for seed in seeds])}", *patient_options(), *options])
        cleanup.callback(self.kill)
        self.address = self("start")

    def __call__(self, command):
        self.send(command)
        response = self.read_line()
        require(response, f"{self.name} has exited or hangs during `{command}`")
        return response.strip()

    def tallies(self, command):
        """Repeats the command while requests fail, as they do when a host is killed."""
        deadline = time.monotonic() + PATIENCE
        while "failed" in (response := self(command)):
            require(time.monotonic() < deadline, f"`{command}` keeps failing")
        return [Tally(*map(int, fields.split(","))) for fields in response.split()]


def require(condition, text):
    if not condition:
        sys.exit(f"{pathlib.Path(sys.argv[0]).stem}: {text}")


def count_down(remaining, text):
    progress = Progress(PATIENCE)
    while count := remaining():
        require(not progress.has_stopped(count), f"timed out until {text}")
        time.sleep(0.1)


def wait_until(condition, text):
    count_down(lambda: not condition(), text)


def await_flow(publisher, read, stream):
    """Waits until each subscriber gets a message that is published from now on. Leaves the publisher a full credit."""
    def renew_credit():
        return int(publisher(f"credit {stream} {CREDIT}"))

    def backlog():
        tallies = read(stream)
        renew_credit()
        return sum(max(0, awaited - tally.last) for tally in tallies)

    awaited = renew_credit() + 1
    count_down(backlog, f"{stream} flows")


def probe(publisher, read, rate):
    """Waits until the publisher knows all subscribers."""
    stream = f"probe-{publisher.name}"
    publisher(f"publish {stream} {rate}")
    await_flow(publisher, read, stream)
    publisher("halt")


def finish(publisher, read, stream, may_lose=False):
    await_flow(publisher, read, stream)
    published = int(publisher("halt"))
    count_down(lambda: sum(abs(published - tally.last) for tally in read(stream)), f"the end of {stream} has arrived")
    tallies = read(stream)
    expected = published * len(tallies)
    require(expected > 0, f"{stream} has no messages or no subscribers")
    lost, disorder = expected - sum(tally.count for tally in tallies), sum(tally.disorder for tally in tallies)
    print(f"{stream}: {expected} deliveries expected, {lost} lost, {disorder} duplicated or reordered", flush=True)
    require(disorder == 0 and (may_lose or lost == 0), f"{stream} has failed")


def check_migration(cleanup, program, entities, rate):
    first = Node(cleanup, program, "publisher", [])
    client = Node(cleanup, program, "client", [first], "--gossip.mode=client")

    def add_host(name):
        host = Node(cleanup, program, name, [first])
        host("host")
        return host

    def read(stream):
        return first.tallies(f"entities {stream} {entities}")

    def await_streams():
        for publisher, stream in publishers.items():
            await_flow(publisher, read, stream)

    def has_entities(host):
        for publisher, stream in publishers.items():
            publisher(f"credit {stream} {CREDIT}")
        return int(host("owned") or 0) > 0

    hosts = [add_host("host-0")]
    publishers = {first: "join-and-leave", client: "join-and-leave-from-client"}
    for publisher, stream in publishers.items():
        probe(publisher, read, rate)
        publisher(f"publish {stream} {rate}")
    for name in ("host-1", "host-2", "host-3"):
        await_streams()
        hosts.append(add_host(name))
        wait_until(lambda: has_entities(hosts[-1]), f"{name} has entities")
        if len(hosts) > 2:
            hosts.pop(0)("stop")
    for publisher, stream in publishers.items():
        finish(publisher, read, stream)
    first(f"publish crash {rate}")
    await_flow(first, read, "crash")
    hosts.pop(0).process.kill()
    finish(first, read, "crash", may_lose=True)


def check_gateway(cleanup, program, rate):
    """The publisher accepts no clients, so each member that is killed is the gateway."""
    publisher = Node(cleanup, program, "publisher", [], "--gossip.clients-max=0")
    members = [Node(cleanup, program, "member-0", [publisher])]
    client = Node(cleanup, program, "client", members, "--gossip.mode=client")
    client("join")

    def read(stream):
        return client.tallies(f"actor {stream}")

    probe(publisher, read, rate)
    publisher(f"publish gateway-killed {rate}")
    for name in ("member-1", "member-2"):
        members.append(Node(cleanup, program, name, [publisher]))
        wait_until(lambda: name in client("members").split(), f"the client knows {name}")
        await_flow(publisher, read, "gateway-killed")
        members.pop(0).process.kill()
        await_flow(publisher, read, "gateway-killed")
    finish(publisher, read, "gateway-killed", may_lose=True)


def check_releases(cleanup, program, old_program, entities, rate):
    old = Node(cleanup, old_program, "old", [])
    new = Node(cleanup, program, "new", [old])
    old_client = Node(cleanup, old_program, "old-client", [old], "--gossip.mode=client")
    new_client = Node(cleanup, program, "new-client", [old], "--gossip.mode=client")
    new("host")
    subscribers = (old, new, new_client)
    for node in subscribers:
        node("join")

    def read(stream):
        actors = [node.tallies(f"actor {stream}")[0] for node in subscribers]
        return actors + new.tallies(f"entities {stream} {entities}")

    for publisher in (old, new, old_client, new_client):
        probe(publisher, read, rate)
        publisher(f"publish from-{publisher.name} {rate}")
        finish(publisher, read, f"from-{publisher.name}")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", help="topic_node")
    parser.add_argument("--old", help="topic_node of the previous release, or on another version of CAF")
    parser.add_argument("--entities", type=int, default=20)
    parser.add_argument("--rate", type=int, default=10, help="most messages a second of each publisher")
    arguments = parser.parse_args()
    if arguments.old:
        with contextlib.ExitStack() as cleanup:
            return check_releases(cleanup, arguments.program, arguments.old, arguments.entities, arguments.rate)
    with contextlib.ExitStack() as cleanup:
        check_migration(cleanup, arguments.program, arguments.entities, arguments.rate)
    with contextlib.ExitStack() as cleanup:
        check_gateway(cleanup, arguments.program, arguments.rate)


if __name__ == "__main__":
    main()
