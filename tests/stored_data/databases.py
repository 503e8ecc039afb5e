"""A database of either store: how a node and SQL reach it, and how it becomes a file and comes back."""
import contextlib
import re
import shutil
import sqlite3
import subprocess

from postgres_server import BINARIES, connection_string


class Sqlite:
    suffix = ".db"

    def __init__(self, path):
        self.path = path
        self.option = f"--sqlite={path}"

    def query(self, statement):
        with contextlib.closing(sqlite3.connect(self.path)) as connection:
            return ["|".join(map(str, row)) for row in connection.execute(statement)]

    def create(self):
        """Small pages keep the file small. The table and the user version belong to the application."""
        with contextlib.closing(sqlite3.connect(self.path)) as connection:
            connection.executescript("PRAGMA page_size = 512; PRAGMA user_version = 42; "
                                     "CREATE TABLE application (note)")

    def is_utf8(self):
        return self.query("PRAGMA encoding") == ["UTF-8"]

    def save(self, file):
        self.query("PRAGMA wal_checkpoint(TRUNCATE)")
        shutil.copyfile(self.path, file)

    def restore(self, file):
        shutil.copyfile(file, self.path)

    def schema(self):
        """Omits the order and the defaults of columns, which depend on the time of a migration."""
        return {*self.query("SELECT m.name, c.name, c.type, c.[notnull], c.pk "
                            "FROM sqlite_master m, pragma_table_info(m.name) c"),
                *self.query("SELECT sql FROM sqlite_master WHERE type != 'table'"), *self.query("PRAGMA user_version")}


class Postgres:
    suffix = ".sql"

    def __init__(self, server, name):
        server.query(f"""CREATE DATABASE "{name}" TEMPLATE template0 ENCODING 'UTF8'""")
        self.address = f"{connection_string(server)} dbname={name}"
        self.option = f"--postgres={self.address}"

    def _run(self, tool, *arguments):
        return subprocess.check_output([f"{BINARIES}/{tool}", "--dbname", self.address, *arguments], encoding="utf-8")

    def query(self, statement):
        return self._run("psql", "-XAtq", "-c", statement).splitlines()

    def create(self):
        """A node needs only the empty database."""

    def is_utf8(self):
        return True

    def _dump(self, *options):
        """Without pg_dump's comments, and without the lines that an older psql or server refuses."""
        text = self._run("pg_dump", "--no-owner", *options)
        return re.sub(r"^(--( .*)?|\\(un)?restrict .*|SET transaction_timeout .*|)\n", "", text, flags=re.MULTILINE)

    def save(self, file):
        file.write_text(self._dump(), "utf-8")

    def restore(self, file):
        self._run("psql", "-Xq", "-vON_ERROR_STOP=1", "--single-transaction", "-f", file)

    def schema(self):
        """Omits the order of columns, and the random id in a function of the feed.

        The databases of 0.4.0 also lack a replica identity, which only an update of the format or the id needs."""
        text = re.sub(r"[0-9a-f-]{36}", "ID", self._dump("--schema-only"))
        return {line.rstrip(",") for line in text.splitlines() if "caf_gossip_meta REPLICA IDENTITY" not in line}
