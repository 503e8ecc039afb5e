"""Hosts in network namespaces, grouped into zones. A thread carries their IP packets, with delay and loss.

It does the work of netem, which not every kernel has, and counts the bytes that cross a zone boundary.
It uses veth pairs and packet sockets, which need no device file and so work in a user namespace."""

import array
import collections
import contextlib
import fcntl
import os
import random
import select
import socket
import struct
import threading
import time

from network import ip

SIOCETHTOOL, ETHTOOL_STXCSUM, ETH_P_IP = 0x8946, 0x17, 0x0800
MAC_ADDRESS = "02:00:00:00:00:01"  # of all hosts; without ARP a host addresses its frames to its own
ETHERNET_HEADER_BYTES = 14
QUEUE_BYTES = 16 << 20  # of each host; the kernel grants at most net.core.rmem_max
PACKET_BYTES_MAX = 2048
IDLE_WAIT = 0.1  # seconds


def disable_offloading(name):
    """Otherwise the device would send oversized packets without checksums."""
    command = array.array("I", [ETHTOOL_STXCSUM, 0])
    with socket.socket() as control:
        fcntl.ioctl(control, SIOCETHTOOL, struct.pack("16sP16x", name.encode(), command.buffer_info()[0]))


class ZonedNetwork(contextlib.ExitStack):
    """`zone_of_host` has the zone of each host. `round_trip` applies between zones, and `loss` to every packet."""

    def __init__(self, zone_of_host, round_trip):
        super().__init__()
        self.zone_of_host, self.round_trip = zone_of_host, round_trip
        self.loss = 0
        self.lost_zone = None  # its hosts neither send nor receive
        self.cross_zone_bytes = 0
        self.dropped_packets = 0
        self._devices = []
        self._stopped = threading.Event()

    @staticmethod
    def namespace(host):
        return f"gz{os.getpid()}-{host}"

    @staticmethod
    def address(host):
        return f"10.78.0.{host + 1}"

    def inside(self, host):
        """The prefix that runs a command on a host."""
        return ["ip", "netns", "exec", self.namespace(host)]

    def launch(self):
        for host in range(len(self.zone_of_host)):
            name = self.namespace(host)
            ip("netns", "add", name)
            self.callback(ip, "netns", "del", name, check=False)
            port = f"{name}p"
            ip("link", "add", name, "address", MAC_ADDRESS, "type", "veth", "peer", "name", port)
            self.callback(ip, "link", "del", port, check=False)
            ip("link", "set", "dev", port, "up")
            disable_offloading(name)
            device = self.enter_context(socket.socket(socket.AF_PACKET, socket.SOCK_RAW))
            device.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, QUEUE_BYTES)
            device.bind((port, ETH_P_IP))
            self._devices.append(device.fileno())
            ip("link", "set", "dev", name, "netns", name)
            ip("-n", name, "address", "add", self.address(host) + "/24", "dev", name)
            ip("-n", name, "link", "set", "dev", name, "arp", "off", "up")
            ip("-n", name, "link", "set", "dev", "lo", "up")
        thread = threading.Thread(target=self._carry, daemon=True)
        thread.start()
        self.callback(thread.join)
        self.callback(self._stopped.set)

    def _carry(self):
        hosts = {socket.inet_aton(self.address(host)): host for host in range(len(self._devices))}
        delayed = collections.deque()  # (due, host, packet), in order, because all have the same delay
        while not self._stopped.is_set():
            wait = max(0, delayed[0][0] - time.monotonic()) if delayed else IDLE_WAIT
            for device in select.select(self._devices, [], [], wait)[0]:
                packet = os.read(device, PACKET_BYTES_MAX)
                target = hosts.get(packet[ETHERNET_HEADER_BYTES:][16:20])
                if target is None:
                    continue
                zones = {self.zone_of_host[self._devices.index(device)], self.zone_of_host[target]}
                if self.lost_zone in zones:
                    continue
                if random.random() < self.loss:
                    self.dropped_packets += 1
                elif len(zones) == 1:
                    os.write(self._devices[target], packet)
                else:
                    self.cross_zone_bytes += len(packet) - ETHERNET_HEADER_BYTES
                    delayed.append((time.monotonic() + self.round_trip / 2, target, packet))
            while delayed and delayed[0][0] <= time.monotonic():
                _, target, packet = delayed.popleft()
                os.write(self._devices[target], packet)
