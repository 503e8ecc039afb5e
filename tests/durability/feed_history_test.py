#!/usr/bin/python3
"""Plants each anomaly in a small feed, and expects the checker to name it."""

import dataclasses
import unittest

from feed_history import FOREIGN_KEY, Event, Feed, check_feed
from history import FAILED
from ledger_history_test import X, Y, operation, read, write

OPERATIONS = [operation(10, write(X, 10, action="delete")),
              operation(20, write(X, 20, amount=5), write(Y, 20, amount=-5)),
              operation(30, write(X, 20, 30)),
              operation(40, write(Y, action="throw"), outcome=FAILED),
              dataclasses.replace(operation(50, read(X, 20, 30, balance=5), read(Y, 20, balance=-5)), is_final=True)]
FIRST, DELETED, CREDIT, DEBIT, LAST = EVENTS = [Event(X, 10, 0, 10), Event(X), Event(X, 20, 5), Event(Y, 20, -5),
                                                Event(X, 30, 0, 30)]
ROWS = list(enumerate(EVENTS, 1))


class Anomalies(unittest.TestCase):
    def expect(self, violations, events=EVENTS, **parts):
        rows = parts.get("rows", list(enumerate(events, 1)))
        feed = Feed(rows, [rows], events)._replace(**parts)
        self.assertCountEqual(check_feed(OPERATIONS, feed), violations)

    def test_correct_feeds(self):
        self.expect([], pages=[ROWS[:2], ROWS[2:]], journal=[DEBIT, FIRST, DELETED, CREDIT, LAST])
        self.expect([], [*EVENTS, Event(FOREIGN_KEY)], journal=EVENTS)

    def test_positions(self):
        self.expect(["gap"], rows=[*ROWS[:4], (6, LAST)])
        self.expect(["gap"], rows=list(enumerate(EVENTS, 2)))

    def test_events(self):
        for violation, events in (("lost event", EVENTS[:4]), ("lost event", []),
                                  ("duplicated event", [*EVENTS, DEBIT]),
                                  ("uncommitted event", [*EVENTS, Event(Y, 40)]),
                                  ("disorder", [FIRST, DELETED, LAST, CREDIT, DEBIT])):
            self.expect([violation, "wrong replay"], events)

    def test_amounts_and_deletions(self):
        for events in ([FIRST, DELETED, Event(X, 20, 6), DEBIT, LAST], [FIRST, *EVENTS[2:]],
                       [FIRST, DELETED, *EVENTS[1:]], [DELETED, FIRST, *EVENTS[2:]]):
            self.expect(["wrong replay"], events)

    def test_watcher(self):
        for page in ROWS[1:], ROWS[:4], ROWS + ROWS[4:], [*ROWS[:4], (5, Event(Y, 40))]:
            self.expect(["wrong watcher"], pages=[page])
        self.expect(["split commit"], pages=[ROWS[:3], ROWS[3:]])

    def test_follower(self):
        for journal in EVENTS[:4], [*EVENTS, DEBIT], EVENTS[::-1], [*EVENTS[:4], Event(X, 30)]:
            self.expect(["wrong follower"], journal=journal)

    def test_traces(self):
        for last in [DEBIT, Event(X, 30)], [DEBIT, Event(X, 30, 0, 10)], [Event(Y, 20, -5, 10), LAST]:
            self.expect(["wrong trace"], EVENTS[:3] + last)


if __name__ == "__main__":
    unittest.main()
