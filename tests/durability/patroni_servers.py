"""Three database servers with etcd, Patroni, PostgreSQL and optionally pgbouncer, configured by packaging/patroni."""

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
from timing import wait_until

CONFIGURE = pathlib.Path(__file__).resolve().parents[2] / "packaging/patroni/configure"
POOLER_PORT = 6432


class Server:
    """One machine: a network namespace, and a directory that stands for its root."""

    def __init__(self, network, index, etc, logs):
        """Changes nothing in the files of `etc` but the paths."""
        self.name, self.root, self.logs = etc.name, etc.with_suffix(".root"), logs
        self.index, self.namespace = index, network.host(index)
        self.address, self.inside = network.address(index), network.inside(index)
        self.processes = []
        self.pooler = self.pooler_config = None
        for path in "var/lib/etcd", "var/lib/postgresql", "var/run/postgresql":
            (self.root / path).mkdir(parents=True)
        etc.rename(self.root / "etc")
        self.config, self.etcd_config = self.root / "etc/patroni/config.yml", self.root / "etc/default/etcd"
        for file in self.config, self.etcd_config:
            file.write_text(re.sub(r"(?<=[ =])(?=/(etc|var|dev)/)", str(self.root), file.read_text()))
        self.environment = {"PATH": os.environ["PATH"], "HOME": str(self.root), "LC_ALL": "C.UTF-8"}

    def add_pooler(self, secret):
        """The pool's settings are those of docs/operate/postgresql.md. Both sides have TLS and SCRAM."""
        etc = self.root / "etc"
        users = etc / "pgbouncer.users"
        users.write_text(f'"app" "{secret}"\n')
        self.pooler_config = etc / "pgbouncer.ini"
        self.pooler_config.write_text(
            f"[databases]\nshop = host={self.address}\n[pgbouncer]\nlisten_addr = {self.address}\n"
            f"listen_port = {POOLER_PORT}\nunix_socket_dir =\nauth_type = scram-sha-256\n"
            f"auth_file = {users}\nserver_tls_sslmode = require\nclient_tls_sslmode = require\n"
            f"client_tls_cert_file = {etc}/patroni/server.pem\nclient_tls_key_file = {etc}/patroni/server.key\n"
            "pool_mode = transaction\nmax_client_conn = 800\ndefault_pool_size = 20\n")
        for file in users, self.pooler_config:
            file.chmod(0o644)
        self._start_pooler()

    def _start_pooler(self):
        if self.pooler_config and not self.pooler:
            self.pooler = self._run_as_owner([], ["pgbouncer", self.pooler_config], {})

    def start(self):
        self._start_pooler()
        self._spawn(["etcd"], dict(re.findall(r"^(\w+)=(.*)", self.etcd_config.read_text(), re.M)))
        self._spawn(["patroni", self.config], {})

    def _spawn(self, command, variables):
        """Patroni detaches PostgreSQL, so only a PID namespace ends it with the test. The shell reaps orphans."""
        init = ["setpriv", "--pdeathsig=KILL", "unshare", "--pid", "--kill-child", "--mount-proc",
                "sh", "-c", '"$@" & wait', "init"]
        self.processes.append(self._run_as_owner(init, command, variables))

    def _run_as_owner(self, prefix, command, variables):
        with open(self.logs / f"{self.name}-{command[0]}.log", "a") as log:
            return subprocess.Popen([*self.inside, *prefix, *AS_OWNER, *command], cwd=self.root,
                                    env=self.environment | variables, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def send_signal(self, number, spares_pooler=False):
        """Reaches all processes of the machine, including those that are forked meanwhile."""
        signalled = {str(self.pooler.pid).encode()} if spares_pooler and self.pooler else set()
        while pids := set(subprocess.check_output(["ip", "netns", "pids", self.namespace]).split()) - signalled:
            for pid in pids:
                with contextlib.suppress(ProcessLookupError):
                    os.kill(int(pid), number)
            signalled |= pids

    def kill(self, spares_pooler=False):
        self.send_signal(signal.SIGKILL, spares_pooler)
        if self.pooler and not spares_pooler:
            self.pooler.wait(PATIENCE)
            self.pooler = None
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

    def add_poolers(self):
        """Returns their connection string. Each pooler has then cached the present role of its server."""
        def has_served(server):
            with contextlib.suppress(RuntimeError):
                return self._psql(f"host={server.address} port={POOLER_PORT} target_session_attrs=any", "SELECT 1")
            return None

        secret = self._as_superuser("SELECT rolpassword FROM pg_authid WHERE rolname = 'app'")
        for server in self.servers:
            server.add_pooler(secret)
            wait_until(f"the pooler of {server.name} runs a query", lambda: has_served(server))
        return f"{self.connection_string} port={POOLER_PORT}"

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
