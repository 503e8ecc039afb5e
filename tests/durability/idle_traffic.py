#!/usr/bin/python3
"""Measures what an idle host of entities sends, with all headers, in clusters of two sizes. Docs: operations.md."""

import argparse
import os
import pathlib
import sys
import tempfile
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from cluster import CLIENTS, HOSTS, Cluster  # noqa: E402
from runner import require_namespaces  # noqa: E402

SETTLE_SECONDS, MEASURED_SECONDS = 20, 30


def sent_bytes(node):
    counters = pathlib.Path(f"/proc/{node.process.pid}/net/dev").read_text().partition("eth0:")[2]
    return int(counters.split()[8])


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=os.path.abspath, help="the path of durability_node")
    programs = [parser.parse_args().program] * len(HOSTS + CLIENTS)
    require_namespaces()
    with tempfile.TemporaryDirectory() as directory, \
            Cluster(pathlib.Path(directory), programs, ["one-replica"], "everybody", "keyring") as cluster:
        cluster.launch(with_standby=False)
        for leaving in (CLIENTS, HOSTS[3:]):
            for index in leaving:
                cluster.leave(index)
            time.sleep(SETTLE_SECONDS)
            hosts = cluster.nodes.values()
            before = sum(map(sent_bytes, hosts))
            time.sleep(MEASURED_SECONDS)
            rate = (sum(map(sent_bytes, hosts)) - before) / MEASURED_SECONDS / len(hosts)
            print(f"{len(hosts)} hosts: {rate:.0f} bytes/s each", flush=True)


if __name__ == "__main__":
    main()
