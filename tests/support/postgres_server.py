#!/usr/bin/python3
"""A temporary PostgreSQL server from the programs in CAF_GOSSIP_POSTGRES_BIN, or else the system's.

usage: postgres_server.py COMMAND...    runs the command; {} in an argument becomes the connection string
"""

import contextlib
import glob
import os
import pathlib
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
import types

from skipping import missing_programs, skip_script
from timing import backstop

PATIENCE = backstop(180)
NOBODY = 65534  # the user and the group


def find_binaries():
    """Debian and the PostgreSQL project's RPMs have a directory for each version. Other systems use the PATH."""
    if chosen := os.environ.get("CAF_GOSSIP_POSTGRES_BIN"):
        return os.path.abspath(chosen)
    versions = [path for pattern in ("/usr/lib/postgresql/*", "/usr/pgsql-*", "/usr/lib*/postgresql?*")
                for path in glob.glob(f"{pattern}/bin/postgres")]
    server = max(versions, default=shutil.which("postgres"),
                 key=lambda path: [int(number) for number in re.findall(r"\d+", path.split("/")[-3])])
    return server and os.path.dirname(os.path.realpath(server))


def has_other_users():
    """False in a user namespace that maps only root."""
    mapping = pathlib.Path("/proc/self/uid_map")
    return not mapping.exists() or mapping.read_text().split()[2::3] != ["1"]


BINARIES = find_binaries()
IS_ROOT = os.geteuid() == 0 and has_other_users()
# PostgreSQL refuses to run as root. SIGQUIT stops the server when its parent dies.
AS_OWNER = ["setpriv", "--pdeathsig=QUIT"]
if IS_ROOT:
    AS_OWNER += [f"--reuid={NOBODY}", f"--regid={NOBODY}", "--clear-groups"]
elif os.geteuid() == 0:
    AS_OWNER = ["unshare", f"--map-user={NOBODY}", f"--map-group={NOBODY}", *AS_OWNER]


def missing_postgres():
    """Returns the reason for a skip, or an empty string. A wrong CAF_GOSSIP_POSTGRES_BIN fails later instead."""
    if BINARIES is None:
        return "the PostgreSQL server is missing (Debian package postgresql, or set CAF_GOSSIP_POSTGRES_BIN)"
    return missing_programs("setpriv")


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]


class PostgresServer:
    """A context manager. `inside` is a command prefix that enters a network namespace.

    With `primary` the server is a synchronous standby of that server."""

    def __init__(self, address="127.0.0.1", inside=(), primary=None):
        if reason := missing_postgres():
            raise RuntimeError(reason)
        self.address, self.inside, self.primary = address, list(inside), primary
        self._reservation = socket.socket()  # keeps other tests from getting the port while no server listens
        self._reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        if not inside:
            self._reservation.bind(("127.0.0.1", 0))
        self.port = 5432 if inside else self._reservation.getsockname()[1]
        self.directory = None
        self.process = None

    def __enter__(self):
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="caf-gossip-postgres-"))
        try:
            if IS_ROOT:
                shutil.chown(self.directory, NOBODY)
            self._create()
            self.start()
            if self.primary:
                self.primary.require_standby(True)
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        self.stop(signal.SIGQUIT)
        self._reservation.close()
        shutil.rmtree(self.directory)

    def _command(self, tool, *arguments):
        return [*self.inside, *AS_OWNER, f"{BINARIES}/{tool}", "-D", "data", *arguments]

    def _create(self):
        if self.primary:
            command = self._command("pg_basebackup", "--no-sync", "--write-recovery-conf", "--checkpoint=fast",
                                    "--dbname", connection_string(self.primary))
        else:
            command = self._command("initdb", "--no-sync", "--no-locale", "--auth=trust", "--username=postgres")
        subprocess.run(command, cwd=self.directory, check=True, stdout=subprocess.DEVNULL, timeout=PATIENCE)
        if self.inside:
            with open(self.directory / "data/pg_hba.conf", "a") as rules:
                rules.write("host all,replication all samenet trust\n")

    def start(self):
        with open(self.directory / "log", "a") as log:
            self.process = subprocess.Popen(
                self._command("postgres", "-h", self.address, "-p", str(self.port), "-k", self.directory,
                              "-c", "synchronous_commit=on", "-c", "shared_buffers=32MB"),
                cwd=self.directory, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self._await("SELECT true")

    def stop(self, mode=signal.SIGINT):
        """SIGINT is a fast shutdown. SIGQUIT is an immediate one, which needs crash recovery."""
        if self.process:
            self.process.send_signal(mode)
            self.process.wait(PATIENCE)

    def _psql(self):
        """Uses the Unix socket, which network faults do not affect."""
        return [f"{BINARIES}/psql", "-XAtq", "-h", self.directory, "-p", str(self.port), "-U", "postgres"]

    @contextlib.contextmanager
    def transaction(self, statement):
        """Runs a statement without a result, and commits it after the block."""
        with subprocess.Popen([*self._psql(), "-vON_ERROR_STOP=1"], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                              text=True) as session:
            def run(statements):
                print(f"{statements}; SELECT 1;", file=session.stdin, flush=True)
                if not session.stdout.readline():
                    raise RuntimeError(f"{statements} has failed")

            run(f"BEGIN; {statement}")
            yield
            run("COMMIT")

    def query(self, statement, check=True):
        result = subprocess.run([*self._psql(), "-c", statement], capture_output=True, text=True, timeout=PATIENCE)
        if check and result.returncode != 0:
            raise RuntimeError(f"{statement}: {result.stderr}")
        return result.stdout.strip()

    def _await(self, condition):
        deadline = time.monotonic() + PATIENCE
        while self.query(condition, check=False) != "t":
            if self.process.poll() is not None or time.monotonic() > deadline:
                raise RuntimeError(f"PostgreSQL did not reach '{condition}':\n{(self.directory / 'log').read_text()}")
            time.sleep(0.2)

    def require_standby(self, required):
        self.query(f"ALTER SYSTEM SET synchronous_standby_names = '{'*' if required else ''}'")
        self.query("SELECT pg_reload_conf()")
        if required:
            self._await("SELECT count(*) > 0 FROM pg_stat_replication WHERE sync_state = 'sync'")

    def promote(self):
        self.query("SELECT pg_promote()")
        self._await("SELECT NOT pg_is_in_recovery()")


@contextlib.contextmanager
def pgbouncer(server, program="pgbouncer", extra_settings=""):
    """Runs a transaction pooler with 20 sessions beside the server. Yields an argument for `connection_string`."""
    pooler = types.SimpleNamespace(address=server.address, port=free_port())
    settings = server.directory / "pgbouncer.ini"
    settings.write_text(f"[databases]\npostgres = host={server.address} port={server.port} user=postgres\n"
                        f"[pgbouncer]\nlisten_addr = {pooler.address}\nlisten_port = {pooler.port}\nunix_socket_dir =\n"
                        "auth_type = any\npool_mode = transaction\ndefault_pool_size = 20\nmax_client_conn = 2000\n"
                        + extra_settings)
    settings.chmod(0o644)
    with subprocess.Popen([*server.inside, *AS_OWNER, program, "--quiet", settings],
                          stdin=subprocess.DEVNULL) as process:
        try:
            yield pooler  # A store retries while the pooler starts.
        finally:
            process.kill()


def connection_string(*servers):
    """Names the servers in order; libpq uses the first one that accepts writes. They have no TLS."""
    return (f"host={','.join(server.address for server in servers)} "
            f"port={','.join(str(server.port) for server in servers)} "
            "user=postgres dbname=postgres sslmode=disable target_session_attrs=read-write")


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    if missing := missing_postgres():
        skip_script(missing)
    with PostgresServer() as temporary:
        sys.exit(subprocess.call([word.replace("{}", connection_string(temporary)) for word in sys.argv[1:]]))
