"""Three database servers with etcd, Patroni and PostgreSQL, configured by packaging/patroni."""

import contextlib
import json
import os
import pathlib
import re
import secrets
import shutil
import signal
import subprocess
import tempfile

from postgres_server import AS_OWNER, BINARIES, IS_ROOT, NOBODY, PATIENCE

CONFIGURE = pathlib.Path(__file__).resolve().parents[2] / "packaging/patroni/configure"


class Server:
    """One machine: a network namespace, and a directory that stands for its root."""

    def __init__(self, network, index, etc, logs):
        """Changes nothing in the files of `etc` but the paths."""
        self.name, self.root, self.logs = etc.name, etc.with_suffix(".root"), logs
        self.index, self.namespace = index, network.host(index)
        self.address, self.inside = network.address(index), network.inside(index)
        self.processes = []
        for path in "var/lib/etcd", "var/lib/postgresql", "var/run/postgresql":
            (self.root / path).mkdir(parents=True)
        etc.rename(self.root / "etc")
        self.config, self.etcd_config = self.root / "etc/patroni/config.yml", self.root / "etc/default/etcd"
        for file in self.config, self.etcd_config:
            file.write_text(re.sub(r"(?<=[ =])(?=/(etc|var|dev)/)", str(self.root), file.read_text()))
        self.environment = {"PATH": os.environ["PATH"], "HOME": str(self.root), "LC_ALL": "C.UTF-8"}

    def start(self):
        self._spawn(["etcd"], dict(re.findall(r"^(\w+)=(.*)", self.etcd_config.read_text(), re.M)))
        self._spawn(["patroni", self.config], {})

    def _spawn(self, command, variables):
        """Patroni detaches PostgreSQL, so only a PID namespace ends it with the test. The shell reaps orphans."""
        init = ["setpriv", "--pdeathsig=KILL", "unshare", "--pid", "--kill-child", "--mount-proc",
                "sh", "-c", '"$@" & wait', "init"]
        with open(self.logs / f"{self.name}-{command[0]}.log", "a") as log:
            self.processes.append(subprocess.Popen([*self.inside, *init, *AS_OWNER, *command], cwd=self.root,
                                                   env=self.environment | variables, stdin=subprocess.DEVNULL,
                                                   stdout=log, stderr=log))

    def send_signal(self, number):
        """Reaches all processes of the machine, including those that are forked meanwhile."""
        signalled = set()
        while pids := set(subprocess.check_output(["ip", "netns", "pids", self.namespace]).split()) - signalled:
            for pid in pids:
                with contextlib.suppress(ProcessLookupError):
                    os.kill(int(pid), number)
            signalled |= pids

    def kill(self):
        self.send_signal(signal.SIGKILL)
        while self.processes:
            self.processes.pop().wait(PATIENCE)
        for file in (self.root / "var/run/postgresql").iterdir():  # as a reboot does
            file.unlink()

    def run(self, *command):
        result = subprocess.run([*self.inside, *command], env=self.environment, capture_output=True, text=True,
                                timeout=PATIENCE)
        if result.returncode != 0:
            raise RuntimeError(f"{command[0]} on {self.name}: {result.stderr}")
        return result.stdout.strip()

    def patronictl(self, *arguments):
        return self.run("patronictl", "-c", self.config, *arguments)


class PatroniServers(contextlib.ExitStack):
    def __init__(self, network, indexes, logs):
        super().__init__()
        self.directory = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory(prefix="patroni-")))
        files = self.directory / "files"
        subprocess.run([CONFIGURE, files, *map(network.address, indexes), "--bin-dir", BINARIES], check=True)
        self.servers = [Server(network, index, files / f"db{number}", logs) for number, index in enumerate(indexes, 1)]
        for path in [self.directory, *self.directory.rglob("*")] if IS_ROOT else ():
            shutil.chown(path, NOBODY)
        for server in self.servers:
            self.callback(server.kill)
        self._password = secrets.token_hex(16)
        self.connection_string = (f"host={','.join(server.address for server in self.servers)} dbname=shop user=app "
                                  f"password={self._password} sslmode=verify-full sslrootcert={files}/ca.pem")

    def _psql(self, login, *statements):
        return self.servers[0].run(f"{BINARIES}/psql", "-XAtq", "-vON_ERROR_STOP=1",
                                   f"{self.connection_string} target_session_attrs=read-write {login}",
                                   *(f"--command={statement}" for statement in statements))

    def _as_superuser(self, *statements):
        password = re.search(r'username: postgres\s+password: "(\w+)"', self.servers[0].config.read_text())[1]
        return self._psql(f"dbname=postgres user=postgres password={password}", *statements)

    def create_database(self):
        self._as_superuser(f"CREATE ROLE app LOGIN PASSWORD '{self._password}'", "CREATE DATABASE shop OWNER app")

    def query(self, statement):
        return self._psql("", statement)

    def roles(self):
        """The servers by their role in `patronictl list`; empty unless both standbys stream from the primary."""
        with contextlib.suppress(RuntimeError):
            if self._as_superuser("SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'") == "2":
                by_name = {server.name: server for server in self.servers}
                return {member["Role"]: by_name[member["Member"]]
                        for member in json.loads(self.servers[0].patronictl("list", "--format=json"))}
        return {}
