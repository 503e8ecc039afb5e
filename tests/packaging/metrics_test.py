#!/usr/bin/env python3
"""Prometheus can read the metrics, and the alerts and the dashboard use only those that there are:
metrics_test.py GOSSIPD."""

import json
import pathlib
import re
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).parents[2]
sys.path.append(str(ROOT / "tests" / "support"))
from gossipd import Node
from skipping import missing_programs, skip_part


def main():
    with tempfile.TemporaryDirectory() as folder:
        node = Node(sys.argv[1], "a", folder)
        metrics = node.read("/metrics")
        node.stop()
    offered = set(re.findall(r"^(?:# TYPE )?(caf_gossip_\w+)", metrics, re.M))
    histograms = re.findall(r"^# TYPE (\w+) histogram", metrics, re.M)
    offered |= {f"{name}_{series}" for name in histograms for series in ("bucket", "count", "sum")}
    for file in ("prometheus/alerts.yml", "grafana/dashboard.json"):
        text = (ROOT / "packaging" / file).read_text()
        used = set(re.findall(r"\bcaf_gossip_\w+", text))
        assert used, f"{file} uses no metrics"
        assert used <= offered, f"{file} uses metrics that no node has: {used - offered}"
    dashboard = json.loads((ROOT / "packaging/grafana/dashboard.json").read_text())
    queries = [target["expr"] for panel in dashboard["panels"] for target in panel.get("targets", [])]
    entity_metrics = re.findall(r"^# TYPE (caf_gossip_(?:entities|store)_\w+)", metrics, re.M)
    assert entity_metrics, "the node has no metrics of entities or stores"
    for name in entity_metrics:
        assert any(name in query for query in queries), f"the Grafana dashboard has no panel for {name}"
    if reason := missing_programs("promtool"):
        return skip_part("the checks of metrics and alerts by Prometheus", reason)
    checked = subprocess.run(["promtool", "check", "metrics"], input=metrics, text=True, capture_output=True)
    assert checked.returncode == 0, checked.stdout + checked.stderr
    subprocess.run(["promtool", "test", "rules", "alerts_test.yml"], cwd=ROOT / "packaging/prometheus", check=True)
    rules = [{"record": f"query{i}", "expr": query.replace("$__rate_interval", "1m")} for i, query in enumerate(queries)]
    with tempfile.NamedTemporaryFile("w") as file:
        json.dump({"groups": [{"name": "dashboard", "rules": rules}]}, file)
        file.flush()
        subprocess.run(["promtool", "check", "rules", file.name], check=True)


main()
