"""Applies the manifests to a real kube-apiserver, etcd and StatefulSet controller on loopback. No kubelet runs."""

import base64
import contextlib
import json
import os
import re
import secrets
import subprocess
import time

from container import Container, address_of
from kubernetes_rollout import check_rollout
from postgres_server import free_port
from timing import backstop, wait_until

PATIENCE = backstop(180)  # seconds
ZONE_LABEL = "topology.kubernetes.io/zone"
NAMESPACE = "shop"


@contextlib.contextmanager
def server(command, log):
    with open(log, "w") as output, subprocess.Popen(["setpriv", "--pdeathsig=KILL", *command], stdin=subprocess.DEVNULL,
                                                    stdout=output, stderr=output) as process:
        try:
            yield process
        finally:
            process.kill()


@contextlib.contextmanager
def api_server(work):
    """Yields a function that runs kubectl against it."""
    token, port = secrets.token_hex(16), free_port()
    etcd, peer = f"http://127.0.0.1:{free_port()}", f"http://127.0.0.1:{free_port()}"
    (work / "tokens.csv").write_text(f"{token},admin,admin,system:masters\n")
    subprocess.run(["openssl", "genrsa", "-out", work / "accounts.key", "2048"], check=True, capture_output=True)
    cluster = {"server": f"https://127.0.0.1:{port}", "certificate-authority": f"{work}/certificates/apiserver.crt"}
    (work / "kubeconfig").write_text(json.dumps({
        "current-context": "test", "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
        "clusters": [{"name": "test", "cluster": cluster}], "users": [{"name": "test", "user": {"token": token}}]}))

    def kubectl(*arguments, document=None):
        result = subprocess.run(
            ["kubectl", f"--kubeconfig={work}/kubeconfig", f"--namespace={NAMESPACE}", "--warnings-as-errors", *arguments],
            env={"PATH": os.environ["PATH"], "HOME": str(work)}, input=json.dumps(document), capture_output=True, text=True,
            timeout=PATIENCE)
        if result.returncode != 0:
            raise RuntimeError(f"kubectl {' '.join(map(str, arguments))}: {result.stderr}")
        return result.stdout

    with (server(["etcd", f"--data-dir={work}/etcd", f"--listen-client-urls={etcd}", f"--advertise-client-urls={etcd}",
                  f"--listen-peer-urls={peer}", f"--initial-advertise-peer-urls={peer}", f"--initial-cluster=default={peer}"],
                 work / "etcd.log"),
          server(["kube-apiserver", f"--etcd-servers={etcd}", "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1",
                  f"--secure-port={port}", "--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.96.0.0/24",
                  f"--cert-dir={work}/certificates", f"--token-auth-file={work}/tokens.csv", "--authorization-mode=RBAC",
                  "--service-account-issuer=test", f"--service-account-key-file={work}/accounts.key",
                  f"--service-account-signing-key-file={work}/accounts.key", "--feature-gates=PodTopologyLabelsAdmission=true"],
                 work / "apiserver.log") as process):
        deadline = time.monotonic() + PATIENCE
        while True:
            with contextlib.suppress(RuntimeError):
                kubectl("get", "--raw=/readyz")
                break
            if process.poll() is not None or time.monotonic() > deadline:
                raise RuntimeError(f"kube-apiserver did not start:\n{(work / 'apiserver.log').read_text()[-3000:]}")
            time.sleep(1)
        yield kubectl


def schedule(kubectl, stateful_set, index, zone):
    """Does for one pod what the controller and the scheduler do. Returns the pod as a kubelet would get it."""
    def create(kind, metadata, **fields):
        kubectl("create", "--filename=-", document={"apiVersion": "v1", "kind": kind, "metadata": metadata, **fields})

    name, host = f"{stateful_set['metadata']['name']}-{index}", f"host-{index}"
    template = stateful_set["spec"]["template"]
    create("Node", {"name": host, "labels": {ZONE_LABEL: zone} if zone else {}})
    claims = [{"name": claim["metadata"]["name"], "persistentVolumeClaim": {"claimName": f"{claim['metadata']['name']}-{name}"}}
              for claim in stateful_set["spec"]["volumeClaimTemplates"]]
    for claim in claims:  # The controller has created it, and has kept it since.
        kubectl("get", "persistentvolumeclaim", claim["persistentVolumeClaim"]["claimName"])
    create("Pod", {"name": name, "labels": template["metadata"]["labels"]},
           spec={**template["spec"], "volumes": [*template["spec"]["volumes"], *claims]})
    kubectl("create", f"--raw=/api/v1/namespaces/{NAMESPACE}/pods/{name}/binding", "--filename=-",
            document={"apiVersion": "v1", "kind": "Binding", "metadata": {"name": name}, "target": {"kind": "Node", "name": host}})
    return json.loads(kubectl("get", "pod", name, "--output=json"))


def container_of(pod, address, zone, secret, service):
    spec, metadata = pod["spec"], pod["metadata"]
    (container,), (volume, claim) = spec["containers"], spec["volumes"]
    mount, claim_mount = container["volumeMounts"]
    assert claim_mount["name"] == claim["name"] and not claim_mount.get("readOnly")
    assert f"--gossip.state-dir={claim_mount['mountPath']}/state" in container["args"]
    assert "--gossip.node-id=$(POD_NAME)" in container["args"]
    assert metadata["labels"].get(ZONE_LABEL, "") == zone, metadata["labels"]
    assert volume["secret"]["secretName"] == secret["metadata"]["name"] and mount["name"] == volume["name"]
    values = {key: base64.b64decode(value).decode() for key, value in secret["data"].items()}
    fields = {"metadata.name": metadata["name"], "metadata.namespace": metadata["namespace"], "status.podIP": address,
              f"metadata.labels['{ZONE_LABEL}']": zone}

    def value_of(variable):
        source = variable.get("valueFrom", {})
        if "secretKeyRef" in source:
            assert source["secretKeyRef"]["name"] == secret["metadata"]["name"]
            return values[source["secretKeyRef"]["key"]]
        return fields[source["fieldRef"]["fieldPath"]] if source else variable["value"]

    environment = {variable["name"]: value_of(variable) for variable in container["env"]}
    ports = {port["name"]: port["containerPort"] for port in container["ports"]}
    assert {port["name"]: port["targetPort"] for port in service["spec"]["ports"]} == ports
    startup, live, ready = (container[f"{kind}Probe"]["httpGet"] for kind in ("startup", "liveness", "readiness"))
    assert startup == live and live["path"] != ready["path"] and ports[live["port"]] == ports[ready["port"]] == 8558
    security = spec["securityContext"]
    service_name = f"{service['metadata']['name']}.{metadata['namespace']}.svc.cluster.local"
    return Container(
        name=metadata["name"], address=address, entrypoint=[], environment=environment, zone=zone,
        arguments=[re.sub(r"\$\((\w+)\)", lambda match: environment[match[1]], word) for word in container["args"]],
        user=f"{security['runAsUser']}:{security['runAsGroup']}",
        files={f"{mount['mountPath']}/{key}": (value, volume["secret"]["defaultMode"], 0, security["fsGroup"])
               for key, value in values.items()},
        volumes={claim_mount["mountPath"]: security["fsGroup"]},
        dns_names=[service_name, f"{metadata['name']}.{service_name}"],
        ready_check=[ready["path"]], live_path=live["path"], grace_seconds=spec["terminationGracePeriodSeconds"])


def check_recovery(stateful_set, service):
    """Lost pods are replaced beside an unready survivor and find it, and no volume is deleted."""
    spec = stateful_set["spec"]
    assert spec["podManagementPolicy"] == "Parallel" and service["spec"].get("publishNotReadyAddresses")
    assert spec["persistentVolumeClaimRetentionPolicy"] == {"whenScaled": "Retain", "whenDeleted": "Retain"}


def check(directory, work):
    """Returns the containers of the nodes."""
    with api_server(work) as kubectl:
        kubectl("create", "namespace", NAMESPACE)
        kubectl("label", "namespace", NAMESPACE, *(f"pod-security.kubernetes.io/{mode}=restricted" for mode in ("enforce", "warn")))
        kubectl("create", "serviceaccount", "default")
        kubectl("create", "--filename=-", document={
            "apiVersion": "rbac.authorization.k8s.io/v1", "kind": "Role", "metadata": {"name": "owner"},
            "rules": [{"apiGroups": ["*"], "resources": ["*"], "verbs": ["*"]}]})
        kubectl("create", "rolebinding", "owner", "--role=owner", "--user=owner")
        wait_until("the role is in effect", lambda: "*.*" in kubectl("auth", "can-i", "--list", "--as=owner"))
        applied = json.loads(kubectl("apply", "--as=owner", "--validate=strict", "--output=json", "--kustomize", directory))
        objects = {item["kind"]: item for item in applied["items"]}
        assert sorted(objects) == ["PodDisruptionBudget", "Secret", "Service", "StatefulSet"], sorted(objects)
        stateful_set, service = objects["StatefulSet"], objects["Service"]
        template = stateful_set["spec"]["template"]
        spread = template["spec"]["topologySpreadConstraints"]
        assert service["spec"]["clusterIP"] == "None" and stateful_set["spec"]["serviceName"] == service["metadata"]["name"]
        check_recovery(stateful_set, service)
        assert ZONE_LABEL in (constraint["topologyKey"] for constraint in spread)
        for selector in (service["spec"]["selector"], objects["PodDisruptionBudget"]["spec"]["selector"]["matchLabels"],
                         *(constraint["labelSelector"]["matchLabels"] for constraint in spread)):
            assert selector == template["metadata"]["labels"], selector
        with server(["kube-controller-manager", f"--kubeconfig={work}/kubeconfig", "--controllers=statefulset",
                     "--leader-elect=false", "--secure-port=0"], work / "controller.log"):
            check_rollout(kubectl, work / "controller.log", directory / "rollout-guard.yaml")
        kubectl("annotate", "pods", "--all", "--overwrite", "caf-gossip/may-stop=true")
        kubectl("delete", "pods", "--all")
        zones = ["zone-a", "zone-b", ""]  # The last host has no zone.
        assert stateful_set["spec"]["replicas"] == len(zones)
        return [container_of(schedule(kubectl, stateful_set, index, zone), address_of(index), zone, objects["Secret"], service)
                for index, zone in enumerate(zones)]
