"""Collects what the readers of the ledgers' feeds have got, and holds a transaction with an event open."""

import collections
import json
import time

from cluster import CLIENTS, Failure
from faults import FAULTS
from feed_history import FOREIGN_KEY, Event, Feed, check_feed
from ledger_history import ACCOUNTS, Step

WATCHER = CLIENTS[1]  # no fault restarts it
OPEN_SECONDS = 60
DELAY_MAX = 2  # seconds
# What a host's commit writes for an event. A real host would cancel its statement long before a minute has passed.
ADD_EVENT = r"""INSERT INTO caf_gossip_inbox (type, key_hash, key, shard, sender_type, sender_key, sender_tag, payload)
VALUES ('\001feed', sha256(''), '', 0, 'foreign', '', 1, 'felate\000-1\000[0]\000')"""


def to_row(position, entity_id, values):
    return position, Event(int(entity_id), *values or ())


class Feeds:
    """Gives events, traces and followers to all nodes."""

    def __init__(self, run):
        self.run, self.cluster = run, run.cluster
        self.pages = collections.defaultdict(list)  # by store
        self.final = {}
        self._responses = []
        self.cluster.options["feed"] = True
        self.cluster.on_feed_result = self._on_result

    def _on_result(self, event):
        if "page" in event:
            self.pages[event["feed"]].append([to_row(*row) for row in event["page"]])
        else:
            self._responses.append(event)

    def request(self, node, command, store):
        self.cluster.wait("the node reads its input", lambda: self.cluster.nodes[node].send(f"feed {command} {store}"))
        self.cluster.wait(f"'{command}' has a result on {store}", lambda: self._responses)
        return self._responses.pop()

    def start_watchers(self):
        for store in self.run.plan.types:
            self.request(WATCHER, "watch", store)

    def watched(self, store):
        return [event for page in list(self.pages[store]) for _, event in page]

    def await_followers(self, store):
        """One snapshot covers an event on each step of its way."""
        self.cluster.count_down(f"{store}: the followers have all events", lambda: int(self.run.query(store, """
            SELECT 3 * (SELECT count(*) FROM caf_gossip_inbox WHERE length(key) = 0)
              + (SELECT count(*) FROM caf_gossip_inbox WHERE length(key) > 0 AND mark <> 3)
              + 2 * (SELECT count(*) FROM caf_gossip_events e JOIN caf_gossip_followers f
                     ON e.type = f.source_type AND e.position > f.position)""")))

    def read_journal(self, store):
        results = []

        def has_response():
            results.append(self.request(WATCHER, "read", store))
            return "entries" in results[-1]

        self.cluster.wait(lambda: f"the journal responds: {results[-1]}", has_response)
        return [Event(*entry) for entry in results[-1]["entries"]]

    def read_all(self):
        for store in self.run.plan.types:
            self.await_followers(store)
            rows = [to_row(*json.loads(line)) for line in self.run.query(store, """
                SELECT '[' || position || ',"' || id || '",'
                  || CASE WHEN is_deletion THEN 'null' ELSE CAST(data AS text) END || ']'
                FROM caf_gossip_feed ORDER BY position""").splitlines()]
            self.cluster.count_down(f"{store}: the watcher has all events",
                                    lambda: max(0, len(rows) - len(self.watched(store))))
            self.final[store] = Feed(rows, self.pages[store], self.read_journal(store))

    def check(self, store, operations):
        feed = self.final[store]
        for violation, examples in check_feed(operations, feed).items():
            self.run.problems.append(f"{store} feed: {len(examples)} {violation}, first: {examples[0]}")
        self.run.notes.append(f"{len(feed.rows)} events, {sum(event.trace > 0 for _, event in feed.rows)} traced")


def measure_delay(run):
    """From the response to a write until the watcher has its event."""
    write, = (operation for operation in run.workload.perform([Step(ACCOUNTS[0], "append")])
              if operation.store == "postgres")
    begin = time.monotonic()
    run.cluster.wait("an event passes the open transaction",
                     lambda: any(event.value == write.number for event in run.feeds.watched("postgres")))
    if (delay := time.monotonic() - begin) > DELAY_MAX:
        run.report_miss(f"an event took {delay:.1f} s; expected at most {DELAY_MAX} s", delay - DELAY_MAX, begin)
    return write.number, delay


def open_transaction(run):
    """Its event has a lower inbox position than all that pass it. Hosts that start meanwhile must find it too."""
    def foreign_events():
        return sum(event.key == FOREIGN_KEY for event in run.feeds.watched("postgres"))

    with run.cluster.databases[0].transaction(ADD_EVENT):
        end, before = time.monotonic() + OPEN_SECONDS, len(run.feeds.watched("postgres"))
        FAULTS["kill-two"](run)
        delays = dict([measure_delay(run)])
        while time.monotonic() < end:
            time.sleep(1)
            delays.update([measure_delay(run)])
        run.cluster.count_down("the follower passes the open transaction", lambda: len(
            delays.keys() - {event.value for event in run.feeds.read_journal("postgres")}))
        if foreign_events():
            raise Failure("the watcher has an event before its commit")
        run.notes.append(f"{len(run.feeds.watched('postgres')) - before} events passed the open transaction, "
                         f"the slowest of {len(delays)} in {max(delays.values()):.2f} s")
    run.cluster.wait("the event of the long transaction arrives once", lambda: foreign_events() == 1)
