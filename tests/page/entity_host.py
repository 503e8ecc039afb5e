"""Processes of durability_node, faulty_node and examples/members, with an admin endpoint."""

import contextlib
import itertools
import json
import pathlib
import socket
import threading
import time

from gossipd import PATIENCE, AdminNode
from timing import patient_options

IN_FLIGHT_MAX = 10


class EntityHost(AdminNode):
    """All hosts with the same `folder` share one SQLite file."""

    def __init__(self, program, name, zone, folder, seeds=(), types=("sqlite", "replicas")):
        super().__init__(name, folder)
        self.database = pathlib.Path(folder, "entities.db")
        # The program does not print its admin address. This socket reserves a port without listening on it.
        with socket.socket() as reservation:
            reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            reservation.bind(("127.0.0.1", 0))
            admin_address = f"127.0.0.1:{reservation.getsockname()[1]}"
            self.url = f"http://{admin_address}"
            options = {"gossip.node-id": name, "gossip.port": 0,
                       "gossip.seeds": json.dumps(list(seeds)), "gossip.admin-address": admin_address, "gossip.roles": '["host"]'}
            if zone:
                options["gossip.zone"] = zone
            self._sent = self._completed = 0
            self.launch([pathlib.Path(program).resolve(), *self.program_options(types), *patient_options(),
                         *(f"--{key}={value}" for key, value in options.items())], cwd=folder)
            self._wait_until_ready()

    def program_options(self, types):
        return ["--patient", f"--types={json.dumps(list(types))}", f"--sqlite={self.database}"]

    def on_line(self, line):
        self._completed += '"id":' in line

    def _wait_until_ready(self):
        deadline = time.monotonic() + PATIENCE
        while time.monotonic() < deadline:
            with contextlib.suppress(ConnectionError):
                if (node := self.ask("/v1/node"))["ready"]:
                    self.address = node["address"]
                    return
            time.sleep(0.05)
        self.stop()
        raise RuntimeError(f"the node is not ready; {self.describe()}")

    def request(self, entity_type, key, value):
        self._sent += 1
        self.send(f"1 {entity_type} {key} {value}")

    @contextlib.contextmanager
    def load(self, entity_types, keys):
        """Sends up to 50 requests a second to the entities 0 to `keys` - 1 of each type."""
        done = threading.Event()

        def send():
            entities = itertools.cycle(itertools.product(range(keys), entity_types))
            while not done.wait(0.02):
                if self._sent - self._completed < IN_FLIGHT_MAX:
                    key, entity_type = next(entities)
                    self.request(entity_type, key, 1)

        sender = threading.Thread(target=send)
        sender.start()
        try:
            yield
        finally:
            done.set()
            sender.join()

    def stop(self):
        self.kill()


class FaultyHost(EntityHost):
    def program_options(self, types):
        return ["--gossip.actors-enabled=true"]

    def command(self, entity_type, command, *entity_ids):
        for entity_id in entity_ids:
            self.send(f"{entity_type} {command} {entity_id}")

    @contextlib.contextmanager
    def repeating(self, *command):
        """The figures of a single command expire."""
        done = threading.Event()

        def send():
            while not done.is_set():
                self.command(*command)
                done.wait(8)

        sender = threading.Thread(target=send)
        sender.start()
        try:
            yield
        finally:
            done.set()
            sender.join()

    def repair(self):
        self.database.with_name("repaired").touch()


class ClusterMember(EntityHost):
    """A process of examples/members, which has neither remote actors nor entities."""

    def program_options(self, types):
        return []
