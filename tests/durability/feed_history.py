"""Checks the event feed of one store against its ledgers. It does no I/O.

Each append to a ledger adds an event. Every second operation is traced, with its number as the trace id."""

import collections
import itertools
import typing

from ledger_history import Checker

DELETION = 0
FOREIGN_KEY = -1  # of the event that the test itself commits


class Event(typing.NamedTuple):
    key: int
    value: int = DELETION
    amount: int = 0
    trace: int = 0  # of the handler that has added or got it; 0 if none


class Feed(typing.NamedTuple):
    rows: list  # (position, event) from the SQL view, at the end
    pages: list  # lists of such pairs, which a watcher has got during the run
    journal: list  # the events that the follower has applied


def number_of(value):
    return value - value % 10


def trace_of(value):
    return number_of(value) if value // 10 % 2 else 0


def by_ledger(events):
    return sorted(events, key=lambda event: event.key)


class FeedChecker(Checker):
    def __init__(self, operations, feed):
        super().__init__(operations)
        self.feed = feed
        self.events = [event for _, event in feed.rows if event.key != FOREIGN_KEY]

    def check_events(self):
        for expected, (position, _) in enumerate(self.feed.rows, 1):
            self.require(position == expected, "gap", expected)
        seen, last_places = set(), {}
        for event in (event for event in self.events if event.value != DELETION):
            effect = event.key, event.value
            self.require(effect not in seen, "duplicated event", event)
            self.require(effect in self.places, "uncommitted event", event)
            if effect in self.places and effect not in seen:
                generation, place = self.places[effect]
                self.require(place > last_places.get(generation, -1), "disorder", event)
                last_places[generation] = place
            seen.add(effect)
        for effect in self.places:
            self.require(effect in seen, "lost event", effect)

    def check_replay(self):
        """The events between two deletions add up to one generation of a ledger."""
        ended, current = [], {key: [] for key, _ in self.generations}
        for event in self.events:
            if event.value == DELETION:
                ended.append((event.key, current.get(event.key, [])))
                current[event.key] = []
            else:
                current.setdefault(event.key, []).append(event)
        states = collections.Counter((key, view.balance, *view.values) for key, view in self.generations)
        states.subtract((key, sum(event.amount for event in events), *(event.value for event in events))
                        for key, events in (*ended, *current.items()))
        for state, surplus in states.items():
            self.require(surplus == 0, "wrong replay", state)

    def check_readers(self):
        for got, stored in itertools.zip_longest(itertools.chain(*self.feed.pages), self.feed.rows):
            self.require(got == stored, "wrong watcher", (got, stored))
        for got, stored in itertools.zip_longest(by_ledger(self.feed.journal), by_ledger(self.events)):
            self.require(got == stored, "wrong follower", (got, stored))
        first_pages = {}
        for index, page in enumerate(self.feed.pages):
            for _, event in page:
                self.require(event.value == DELETION or first_pages.setdefault(event.value, index) == index,
                             "split commit", event)

    def check_traces(self):
        for event in self.events:
            self.require(event.trace == trace_of(event.value), "wrong trace", event)


def check_feed(operations, feed):
    """Returns examples for each kind of violation."""
    checker = FeedChecker(operations, feed)
    checker.check_events()
    checker.check_replay()
    checker.check_readers()
    checker.check_traces()
    return dict(checker.violations)
