"""Rolls the StatefulSet out under the real controller. This module is the kubelet, and runs no container."""

import json

from timing import wait_until

REFUSAL = "a ready pod may stop only"
LONG_AGO = "2000-01-01T00:00:00Z"  # so that minReadySeconds has passed


class Rollout:
    def __init__(self, kubectl, controller_log):
        self.kubectl, self.controller_log = kubectl, controller_log

    def pods(self):
        return {pod["metadata"]["name"]: pod for pod in json.loads(self.kubectl("get", "pods", "-ojson"))["items"]}

    def versions(self):
        return [pod["metadata"].get("annotations", {}).get("version") for pod in self.pods().values()]

    def report(self, name, is_ready):
        condition = {"type": "Ready", "status": str(is_ready), "lastTransitionTime": LONG_AGO}
        self.kubectl("patch", "pod", name, "--subresource=status", "--type=merge", "--patch",
                     json.dumps({"status": {"phase": "Running", "conditions": [condition]}}))

    def begin(self, version):
        self.kubectl("patch", "statefulset/counters", "--type=merge", "--patch",
                     json.dumps({"spec": {"template": {"metadata": {"annotations": {"version": version}}}}}))

    def complete(self, version):
        def step():
            is_updated = self.versions() == [version] * 3
            for name, pod in self.pods().items():
                if pod["status"]["phase"] != "Running":
                    self.report(name, True)
            return is_updated

        wait_until(f"all pods have the version {version}", step)

    def may_delete(self, name, *options):
        try:
            return bool(self.kubectl("delete", "pod", name, "--dry-run=server", *options))
        except RuntimeError as failure:
            assert REFUSAL in str(failure), failure
            return False

    def install_guard(self, manifest):
        """The first pod has never been ready, so the policy sees it unready however far its cache lags."""
        wait_until("the pods exist", lambda: len(self.pods()) == 3)
        for name in self.pods():
            self.report(name, name != "counters-0")
        assert self.may_delete("counters-2")
        self.kubectl("apply", "--validate=strict", "--filename", manifest)
        wait_until("the ready pods are protected", lambda: not self.may_delete("counters-2"))

    def check_unready_pod(self):
        """The controller begins with the last pod, and by itself ignores the pods before it."""
        self.begin("good")
        wait_until("the controller is refused", lambda: REFUSAL in self.controller_log.read_text())
        assert self.versions() == [None] * 3
        assert self.may_delete("counters-0")
        assert self.may_delete("counters-1", "--as=system:kube-scheduler")
        assert not self.may_delete("counters-1", "--as=system:serviceaccount:kube-system:statefulset-controller")
        self.kubectl("annotate", "pod", "counters-1", "caf-gossip/may-stop=true")
        assert self.may_delete("counters-1")
        self.report("counters-0", True)
        self.complete("good")

    def check_undo(self):
        """A release that never becomes ready stops at its first pod, and can be rolled back."""
        self.begin("broken")
        wait_until("the last pod is replaced", lambda: self.versions() == ["good", "good", "broken"])
        self.report("counters-2", False)
        self.begin("good")
        self.complete("good")

    def check_lost_pods(self):
        """Two lost pods are replaced beside an unready survivor."""
        for name in self.pods():
            self.report(name, False)
        self.kubectl("delete", "pod", "counters-1", "counters-2", "--wait=false")
        self.complete("good")

    def check_scaling(self):
        """A scale-down to 0 passes the guard, and leaves each claim without an owner that would delete it."""
        for name in self.pods():
            self.report(name, True)
        self.kubectl("scale", "statefulset/counters", "--replicas=0")
        wait_until("no pod is left", lambda: not self.pods())
        claims = json.loads(self.kubectl("get", "persistentvolumeclaims", "-ojson"))["items"]
        assert [claim["metadata"]["name"] for claim in claims] == [f"state-counters-{index}" for index in range(3)]
        assert not any(claim["metadata"].get("ownerReferences") for claim in claims)
        self.kubectl("scale", "statefulset/counters", "--replicas=3")
        self.complete("good")


def check_rollout(kubectl, controller_log, guard_manifest):
    rollout = Rollout(kubectl, controller_log)
    rollout.install_guard(guard_manifest)
    rollout.check_unready_pod()
    rollout.check_undo()
    rollout.check_lost_pods()
    rollout.check_scaling()
