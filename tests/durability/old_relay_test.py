#!/usr/bin/python3
"""A node of the release adfde30 is the only relay between two nodes of today. scripts/check_released calls it.

The relayed connection must close when it is unused, and reopen for the next request."""

import argparse
import contextlib
import json
import os
import pathlib
import queue
import re
import sys
import tempfile
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from cluster import PATIENCE, PORT, Failure, Node  # noqa: E402
from credentials import SECURITY, security_options  # noqa: E402
from faults import between  # noqa: E402
from gossipd import Connection  # noqa: E402
from namespaces import require_virtual_hosts  # noqa: E402
from network import Network  # noqa: E402

RELAY, CALLER, CALLEE = range(3)
ROUNDS = 2


class Peer:
    """One process of actor_peer."""

    def __init__(self, index, program, network, directory, security, cleanup):
        name = f"n{index}"
        self.events = queue.Queue()
        self.admin_address = f"unix:{directory}/{name}.admin"
        options = {
            "gossip.node-id": name,
            "gossip.bind-address": network.address(index),
            "gossip.port": PORT,
            "gossip.seeds": json.dumps([f"{network.address(RELAY)}:{PORT}"]),
            "gossip.admin-address": self.admin_address,
            **security_options(security, directory, name, network.address(index)),
        }
        command = [*network.inside(index), program, *(f"--{option}={value}" for option, value in options.items())]
        self.node = Node(name, command, directory / f"{name}.log", lambda _, event: self.events.put(event))
        cleanup.callback(self.node.wait)
        cleanup.callback(self.node.process.kill)
        self.await_event("joined")

    def await_event(self, name):
        try:
            while (event := self.events.get(timeout=PATIENCE))["event"] != name:
                pass
        except queue.Empty:
            raise Failure(f"{self.node.name} has not printed '{name}': {self.node.log.read_text()[-2000:]}") from None
        return event

    def metric(self, name):
        with contextlib.closing(Connection(self.admin_address)) as connection:
            connection.request("GET", "/metrics")
            text = connection.getresponse().read().decode()
        return int(re.search(rf"^caf_gossip_actors_{name} (\d+)$", text, re.M)[1])


def wait(description, condition):
    """Returns the seconds until the condition holds."""
    begin = time.monotonic()
    while not condition():
        if time.monotonic() > begin + PATIENCE:
            raise Failure(f"not within {PATIENCE} s: {description}")
        time.sleep(0.2)
    return time.monotonic() - begin


def check(old, new, security, cleanup):
    directory = pathlib.Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
    network = cleanup.enter_context(contextlib.closing(Network(3)))
    relay, caller, callee = (Peer(index, program, network, directory, security, cleanup)
                             for index, program in enumerate((old, new, new)))
    callee.node.send("publish worker")
    caller.node.send("watch worker")
    caller.await_event("up")
    network.block(between([CALLER], [CALLEE]))
    gauges = [(caller, "relayed_connections"), (callee, "relayed_connections"), (relay, "relay_circuits")]
    for _ in range(ROUNDS):
        begin = time.monotonic()
        caller.node.send("call worker")
        if (response := caller.await_event("called"))["number"] != callee.node.process.pid:
            raise Failure(f"the request has failed: {response['what']}")
        response_seconds = time.monotonic() - begin
        if relay.metric("relay_circuits") == 0:
            raise Failure("the request has succeeded without a relay")
        close_seconds = wait("the connection closes", lambda: not any(peer.metric(name) for peer, name in gauges))
        print(f"{security}: response after {response_seconds:.1f} s, closed {close_seconds:.0f} s later", flush=True)
    for peer in (caller, callee):
        if lost := peer.metric("connections_lost_total"):
            raise Failure(f"{peer.node.name} has lost {lost} connections")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("old", type=os.path.abspath, help="actor_peer of adfde30")
    parser.add_argument("new", type=os.path.abspath, help="actor_peer of today")
    arguments = parser.parse_args()
    require_virtual_hosts()
    for security in SECURITY:
        try:
            with contextlib.ExitStack() as cleanup:
                check(arguments.old, arguments.new, security, cleanup)
        except Failure as failure:
            sys.exit(f"FAILED: {security}: {failure}")


if __name__ == "__main__":
    main()
