"""Runs the containers of a deployment as processes, with their own commands, environment and secrets, and a real PostgreSQL.

All share one private network namespace, so each gets its own address in place of 0.0.0.0. /etc/hosts stands for the engine's DNS.
"""

import contextlib
import ctypes
import dataclasses
import http.client
import json
import multiprocessing
import os
import pathlib
import shutil
import signal
import subprocess
import time

from container import address_of
from postgres_server import PostgresServer

PATIENCE = 90  # seconds
ADMIN_PORT = 8558
CLONE_NEWNS, CLONE_NEWNET = 0x20000, 0x40000000


def wait_until(condition, description):
    deadline = time.monotonic() + PATIENCE
    while not condition():
        assert time.monotonic() < deadline, f"timed out: {description}"
        time.sleep(0.2)


def volume_of(container, path):
    """The containers share one root, so each volume has a directory of its own."""
    return f"/run/volumes/{container.name}{path}"


def empty_volumes(container, root):
    """The owner and the mode are those that a kubelet sets for `fsGroup`."""
    for path, group in container.volumes.items():
        directory = pathlib.Path(root, volume_of(container, path).lstrip("/"))
        shutil.rmtree(directory, ignore_errors=True)
        directory.mkdir(parents=True)
        os.chown(directory, 0, group)
        directory.chmod(0o2775)


class Deployment:
    def __init__(self, containers, programs, work, database_port):
        self.containers, self.programs, self.work, self.database_port = containers, programs, work, database_port
        self.processes, self.published = {}, []

    def command(self, container, words):
        """The programs of a build directory run as root, because other users may not reach them.

        For gossipctl, the container's address stands for its loopback address."""
        environment = {"PATH": self.programs.path, "PGPORT": self.database_port, **container.environment,
                       "CAF_GOSSIP_ADMIN": f"{container.address}:{ADMIN_PORT}", "CAF_GOSSIP_ADMIN_INSECURE": "true"}
        user = "0:0" if self.programs.root == "/" else container.user
        return ["chroot", f"--userspec={user}", self.programs.root, "env", "-i",
                *(f"{name}={value}" for name, value in environment.items()), *words]

    def write_hosts(self):
        lines = ["127.0.0.1 localhost postgres", *(f"{container.address} {container.name}" for container in self.containers),
                 *(f"{container.address} {name}" for container in self.published for name in container.dns_names)]
        (self.work / "hosts").write_text("\n".join(lines) + "\n")

    def log(self, container):
        return self.work / f"{container.name}.log"

    def succeeds(self, container, check):
        assert self.processes[container.name].poll() is None, f"{container.name} has exited"
        if not check[0].startswith("/"):
            return subprocess.run(self.command(container, check), capture_output=True).returncode == 0
        with contextlib.suppress(OSError), contextlib.closing(http.client.HTTPConnection(container.address, ADMIN_PORT)) as admin:
            admin.request("GET", check[0])
            return admin.getresponse().status == 200
        return False

    def launch(self, container):
        self.published.append(container)
        self.write_hosts()
        words = [*(container.entrypoint or self.programs.entrypoint),
                 *(word.replace("0.0.0.0", container.address) for word in container.arguments)]
        for path in container.volumes:
            words = [word.replace(f"={path}", f"={volume_of(container, path)}") for word in words]
        with open(self.log(container), "w") as log:
            self.processes[container.name] = subprocess.Popen(self.command(container, words), stdin=subprocess.DEVNULL,
                                                              stdout=log, stderr=log)

    def wait_until_ready(self, container):
        wait_until(lambda: self.succeeds(container, container.ready_check), f"{container.name} is ready")
        assert not container.live_path or self.succeeds(container, [container.live_path])

    def start_all(self, containers, first_number):
        """The service's durable counter numbers the starts, once a cluster has formed."""
        for container in containers:
            self.launch(container)
            self.wait_until_ready(container)
        for number in range(first_number, first_number + len(containers)):
            line = f"start number {number}\n"
            wait_until(lambda: any(line in self.log(container).read_text() for container in containers), line.strip())

    def stop(self, container):
        self.published.remove(container)
        self.write_hosts()
        process = self.processes[container.name]
        process.send_signal(signal.SIGTERM)
        assert process.wait(container.grace_seconds) == 0, f"{container.name} has failed"

    def check_members(self):
        for container in self.containers:
            wait_until(lambda: self.succeeds(container, ["gossipctl", "wait", "--members", "3"]), "three members")
        listed = json.loads(subprocess.check_output(self.command(self.containers[0], ["gossipctl", "--json", "members"])))
        zones = {member["id"]: member.get("zone", "") for member in listed}
        assert zones == {container.name: container.zone for container in self.containers}, listed

    def check(self):
        first, *others = self.containers
        self.start_all(self.containers, 1)
        self.check_members()
        self.stop(first)
        self.start_all([first], 4)
        self.check_members()
        for container in (*others, first):
            self.stop(container)
        self.start_all([first, others[0]], 5)
        self.stop(others[0])
        self.stop(first)
        if first.volumes:
            self.start_all([first], 7)
            self.stop(first)
            Voters(self).check()


class Voters:
    """Runs gossipd as a voter in each container, because the service's store spares it the vote."""

    def __init__(self, deployment):
        self.deployment = deployment
        self.addresses = map(address_of, range(len(deployment.containers), 254))
        self.running = {}

    def start(self, *indices):
        """Each start has a new address, as a pod has."""
        for index in indices:
            template, address = self.deployment.containers[index], next(self.addresses)
            subprocess.run(["ip", "address", "add", f"{address}/32", "dev", "lo"], check=True)
            arguments = [word.replace(template.address, address) for word in template.arguments]
            self.running[index] = dataclasses.replace(template, address=address, entrypoint=["gossipd"],
                                                      arguments=[*arguments, "--gossip.in-partition=majority"])
            self.deployment.launch(self.running[index])
        for index in indices:
            self.deployment.wait_until_ready(self.running[index])

    def release_address(self, container):
        subprocess.run(["ip", "address", "delete", f"{container.address}/32", "dev", "lo"], check=True)

    def stop(self, *indices):
        for index in indices:
            self.deployment.stop(self.running[index])
            self.release_address(self.running.pop(index))

    def kill_all(self):
        processes = [self.deployment.processes[container.name] for container in self.running.values()]
        for number in signal.SIGSTOP, signal.SIGKILL:  # so that no node sees another die
            for process in processes:
                process.send_signal(number)
        for process in processes:
            process.wait()
        while self.running:
            self.release_address(self.running.popitem()[1])
        self.deployment.published.clear()
        self.deployment.write_hosts()

    def wait_for(self, path, *texts):
        def has_texts(container):
            with contextlib.closing(http.client.HTTPConnection(container.address, ADMIN_PORT)) as admin:
                admin.request("GET", path)
                response = admin.getresponse().read().decode()
            return all(text in response for text in texts)

        wait_until(lambda: all(map(has_texts, self.running.values())), f"{path} has {texts}")

    def wait_for_majority(self, seats):
        self.wait_for("/metrics", f"\ncaf_gossip_seats {seats}\n", "\ncaf_gossip_side_stopped 0\n")

    def check_founding(self):
        """Two pods with empty volumes wait for the first pod, which may belong to an older cluster."""
        for container in self.deployment.containers:
            empty_volumes(container, self.deployment.programs.root)
        self.start(1, 2)

        def names_first_pod(container):
            doctor = subprocess.run(self.deployment.command(container, ["gossipctl", "doctor"]), capture_output=True, text=True)
            return f"the seed {self.deployment.containers[0].name}." in doctor.stdout

        wait_until(lambda: any(map(names_first_pod, self.running.values())), "the new pods wait for the first pod")
        self.wait_for("/metrics", "\ncaf_gossip_seats 0\n")
        self.start(0)
        self.wait_for_majority(3)

    def check(self):
        self.check_founding()
        for index in 2, 1, 0:  # a rollout
            self.stop(index)
            self.wait_for_majority(2)
            self.start(index)
            self.wait_for_majority(3)
        self.kill_all()
        self.start(1, 2)  # a cold start without the first pod
        self.wait_for_majority(3)
        self.start(0)
        self.wait_for_majority(3)
        self.stop(2, 1, 0)
        self.start(0)  # The last pod to stop has the only seat.
        self.wait_for_majority(1)
        self.start(1, 2)
        self.wait_for_majority(3)
        self.stop(2, 1, 0)


def enter_namespaces(containers, root, work):
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNS | CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), "cannot create namespaces")
    subprocess.run(["mount", "--make-rprivate", "/"], check=True)
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    for name, text in ("hosts", ""), ("nsswitch.conf", "passwd: files\ngroup: files\nhosts: files\n"):
        (work / name).write_text(text)
        (work / name).chmod(0o644)
        if not (root / "etc" / name).exists():
            (root / "etc" / name).touch()
        subprocess.run(["mount", "--bind", work / name, root / "etc" / name], check=True)
    subprocess.run(["mount", "-t", "tmpfs", "tmpfs", root / "run"], check=True)
    if root != pathlib.Path("/"):
        subprocess.run(["mount", "-t", "proc", "proc", root / "proc"], check=True)
        subprocess.run(["mount", "--rbind", "/dev", root / "dev"], check=True)
    for container in containers:
        subprocess.run(["ip", "address", "add", f"{container.address}/32", "dev", "lo"], check=True)
        empty_volumes(container, root)
        for name, (text, mode, owner, group) in container.files.items():
            path = root / name.lstrip("/")
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)
            path.chmod(mode)
            os.chown(path, owner, group)


def run(containers, programs, work):
    enter_namespaces(containers, pathlib.Path(programs.root), work)
    with PostgresServer() as database:
        database.query("CREATE ROLE counters LOGIN")
        database.query("CREATE DATABASE counters OWNER counters")
        deployment = Deployment(containers, programs, work, database.port)
        deployment.write_hosts()
        try:
            deployment.check()
        except BaseException:
            for container in containers:
                if container.name in deployment.processes:
                    print(f"--- {container.name}\n{deployment.log(container).read_text()[-3000:]}", flush=True)
            raise
        finally:
            for process in deployment.processes.values():
                process.kill()
                process.wait()


def run_isolated(containers, programs, work):
    """In a child process, so that the mounts and addresses end with it."""
    child = multiprocessing.get_context("fork").Process(target=run, args=(containers, programs, work))
    child.start()
    child.join()
    if child.exitcode != 0:
        raise SystemExit("check_deployment: the nodes have failed")
