"""Five processes of fleet_node, each on a virtual host, with default settings and a cluster key."""

import concurrent.futures
import contextlib
import json
import pathlib
import secrets
import shutil
import sys
import tempfile
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from network import HUB, Network, ip  # noqa: E402
from node_process import NodeProcess  # noqa: E402
from timing import backstop  # noqa: E402

HOSTS = range(5)
PORT = 4711
PATIENCE = backstop(300)


class Refused(Exception):
    """The node has responded with an error."""


class Silent(Exception):
    """The node has exited, or hangs."""


class Node(NodeProcess):
    patience = PATIENCE

    def __init__(self, command, host, name):
        super().__init__(name)
        self.host = host
        self.launch(command)

    def ask(self, *words):
        line = " ".join(map(str, words))
        with contextlib.suppress(BrokenPipeError):
            self.send(line)
        status, _, text = self.read_line().strip().partition(" ")
        if status != "ok":
            raise (Refused if status else Silent)(f"{self.name}: {line}: {text}")
        return text

    def number(self, *words):
        return int(self.ask(*words))

    def close(self):
        """The end of the input is a graceful leave. Returns the exit code."""
        self.close_input()
        return self.wait()


class Fleet(contextlib.ExitStack):
    def __init__(self, program):
        super().__init__()
        self.program = program
        self.nodes = {}
        self.directory = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory()))
        self.keys = self.directory / "keys"
        self.keys.touch(0o600)
        self.keys.write_text(secrets.token_hex(32))
        self.network = Network(len(HOSTS))
        self.callback(self.network.close)
        for host in HOSTS:  # Without segmentation offload, the counters include the headers of each packet.
            ip("-n", Network.host(host), "link", "set", "eth0", "gso_max_segs", "1")
        self.pool = self.enter_context(concurrent.futures.ThreadPoolExecutor(len(HOSTS)))
        self.callback(lambda: self.kill(*self.nodes))

    def start(self, host, name=None):
        name = name or f"g{host}"
        seeds = ",".join(f"{Network.address(seed)}:{PORT}" for seed in HOSTS[:3])
        settings = {"node-id": name, "bind-address": Network.address(host), "port": PORT, "seeds": seeds,
                    "state-dir": self.directory / str(host), "security-keyring-file": self.keys}
        command = [*self.network.inside(host), "setpriv", "--pdeathsig=KILL", self.program,
                   *(f"--gossip.{key}={value}" for key, value in settings.items())]
        self.nodes[host] = Node(command, host, name)
        return self.nodes[host]

    def kill(self, *hosts):
        for host in hosts:
            self.nodes[host].process.kill()
        for host in hosts:
            self.nodes.pop(host).kill()

    def lose_disk(self, host):
        shutil.rmtree(self.directory / str(host))

    def each(self, work):
        """Runs `work` for all nodes at once, and returns the results."""
        return list(self.pool.map(work, self.nodes.values()))

    def numbers(self, *words):
        return self.each(lambda node: node.number(*words))

    @staticmethod
    def traffic():
        """The Ethernet bytes that all hosts have sent, and the time."""
        links = json.loads(ip("-n", HUB, "-s", "-j", "link").stdout)
        ports = [link for link in links if link["ifname"].startswith("port")]
        return sum(port["stats64"]["rx"]["bytes"] for port in ports), time.monotonic()


class Meter:
    """Counts the bytes of a phase, by default while host 0 keeps writing. `seconds` is the length of its pauses."""

    def __init__(self, fleet, seconds, steady="on"):
        fleet.nodes[0].ask("steady", steady)
        time.sleep(seconds)
        begin_bytes, begin = Fleet.traffic()
        time.sleep(seconds)
        end_bytes, end = Fleet.traffic()
        self.steady_rate = (end_bytes - begin_bytes) / (end - begin)
        self.seconds = seconds

    def measure(self, label, work):
        """Returns the bytes beyond the heartbeats and steady writes, of which a slower machine has more."""
        begin_bytes, begin = Fleet.traffic()
        work()
        time.sleep(self.seconds)  # A repair that the work has caused counts too.
        end_bytes, end = Fleet.traffic()
        gross = end_bytes - begin_bytes
        net = gross - self.steady_rate * (end - begin)
        print(f"{label}: {gross / 1e6:.3f} MB, or {net / 1e6:.3f} MB without the steady traffic", flush=True)
        return net
