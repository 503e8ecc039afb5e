"""Counts the write-ahead log (WAL) of a PostgreSQL server's transactions.

The distance between two WAL positions depends on the machine's speed: hosts renew their leases by the clock, and
concurrent snapshots decide how often a page is pruned. So the meter reads the records with pg_waldump."""

import collections
import re
import subprocess
import time

from postgres_server import BINARIES, PATIENCE

RECORD = re.compile(r"len \(rec/tot\): *\d+/ *(?P<bytes>\d+), tx: *(?P<transaction>\d+), .*?desc: (?P<description>.*)")
# Random keys decide which insertion splits an index page.
PAGE_SPLIT = ("SPLIT_", "NEWROOT", "INSERT_UPPER")

Usage = collections.namedtuple("Usage", "bytes lease_commits seconds")


class WalMeter:
    """Measures from its construction."""

    def __init__(self, server):
        self.server = server
        self.begun = time.monotonic()
        self.start = self._flushed_position()

    def _flushed_position(self):
        """The commit of the message flushes all earlier records."""
        return self.server.query("SELECT pg_logical_emit_message(true, 'position', '')")

    def read(self):
        """Returns the bytes of the transactions that write more than leases, and the number of the others."""
        command = [f"{BINARIES}/pg_waldump", "--path", self.server.directory / "data/pg_wal",
                   "--start", self.start, "--end", self._flushed_position()]
        sizes, relations = collections.Counter(), collections.defaultdict(set)
        for record in RECORD.finditer(subprocess.check_output(command, text=True, timeout=PATIENCE)):
            transaction, description = int(record["transaction"]), record["description"]
            if transaction != 0 and not description.startswith(PAGE_SPLIT):  # Pruning has no transaction.
                sizes[transaction] += int(record["bytes"])
                relations[transaction].update(re.findall(r"rel \d+/\d+/(\d+)", description))
        leases = set(self.server.query("SELECT relfilenode FROM pg_class WHERE relname ~ '^caf_gossip_leases'").split())
        return Usage(sum(sizes[transaction] for transaction, written in relations.items() if written - leases),
                     sum(bool(written) and written <= leases for written in relations.values()),
                     time.monotonic() - self.begun)
