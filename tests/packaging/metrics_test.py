#!/usr/bin/env python3
"""Prometheus can read the metrics, and the alerts and the dashboard use only those that there are:
metrics_test.py GOSSIPD."""

import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).parents[2]
sys.path.append(str(ROOT / "tests" / "support"))
from gossipd import Node


def main():
    with tempfile.TemporaryDirectory() as folder:
        node = Node(sys.argv[1], "a", folder)
        metrics = node.read("/metrics")
        node.stop()
    offered = set(re.findall(r"^(?:# TYPE )?(caf_gossip_\w+)", metrics, re.M))
    for file in ("prometheus/alerts.yml", "grafana/dashboard.json"):
        text = (ROOT / "packaging" / file).read_text()
        unknown = set(re.findall(r"\bcaf_gossip_\w+", text)) - offered
        assert not unknown, f"{file} uses metrics that no node has: {unknown}"
    promtool = shutil.which("promtool")
    if promtool is None:
        sys.exit("skipped: this needs promtool of the package prometheus")
    checked = subprocess.run([promtool, "check", "metrics"], input=metrics, text=True, capture_output=True)
    assert checked.returncode == 0, checked.stdout + checked.stderr
    subprocess.run([promtool, "test", "rules", "alerts_test.yml"], cwd=ROOT / "packaging/prometheus", check=True)


main()
