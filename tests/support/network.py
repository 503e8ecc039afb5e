"""Hosts in network namespaces on one switch, which can be divided into two parts."""

import os
import shutil
import subprocess

HUB = f"gossip-{os.getpid()}"
PREFIX = "10.77.0."


def ip(*words, check=True):
    return subprocess.run(["ip", *words], check=check, capture_output=True, text=True)


def is_allowed():
    if shutil.which("ip") is None:
        return False
    allowed = ip("netns", "add", HUB, check=False).returncode == 0
    ip("netns", "del", HUB, check=False)
    return allowed


class Network:
    def __init__(self, count):
        self.count = count
        self.blocked = {}
        self.close()
        ip("netns", "add", HUB)
        for switch in ("whole", "part"):
            ip("-n", HUB, "link", "add", switch, "type", "bridge")
            ip("-n", HUB, "link", "set", switch, "up")
        for index in range(count):
            self._add_host(index)

    @staticmethod
    def host(index):
        return f"{HUB}-{index}"

    @staticmethod
    def address(index):
        return f"{PREFIX}{index + 1}"

    def _add_host(self, index):
        host, port = self.host(index), f"port{index}"
        ip("netns", "add", host)
        ip("-n", HUB, "link", "add", port, "type", "veth", "peer", "name", "eth0", "netns", host)
        ip("-n", HUB, "link", "set", port, "master", "whole")
        ip("-n", HUB, "link", "set", port, "up")
        ip("-n", host, "address", "add", self.address(index) + "/24", "dev", "eth0")
        for device in ("lo", "eth0"):
            ip("-n", host, "link", "set", device, "up")

    def divide(self, indexes):
        """These hosts reach only each other from now on; none = all reach all."""
        for index in range(self.count):
            switch = "part" if index in indexes else "whole"
            ip("-n", HUB, "link", "set", f"port{index}", "master", switch)

    def inside(self, index):
        """The prefix that runs a command on a host."""
        return ["ip", "netns", "exec", self.host(index)]

    def filter(self, index, rule=None, hook="input"):
        """What arrives at a host meets this rule of nftables, until the next call; none = all gets in.

        With the hook "output" the rule applies to outgoing packets instead. The change is atomic."""
        script = "flush ruleset"
        if rule:
            script += (f"; add table inet f; add chain inet f i {{ type filter hook {hook} priority 0; }}; "
                       f"add rule inet f i {rule}")
        subprocess.run([*self.inside(index), "nft", script], check=True)

    def block(self, routes=()):
        """Drops all packets of these (source, destination) pairs, and no others, until the next call."""
        for index in range(self.count):
            sources = ", ".join(sorted({self.address(source) for source, target in routes if target == index}))
            if sources != self.blocked.get(index, ""):
                self.filter(index, sources and f"ip saddr {{ {sources} }} drop")
                self.blocked[index] = sources

    def close(self):
        for name in [HUB, *map(self.host, range(self.count))]:
            ip("netns", "del", name, check=False)
