"""Checks the trips of saga.hpp against the books of the provider and the final ledgers.

A trip takes a seat, charges the card, and moves bonus points in a transaction. Its fate decides which step fails.
It appends its number to each ledger that it changes, and the next number when it frees the seat."""

import collections
import dataclasses
import typing

from history import FAILED, NOT_DELIVERED, OK

BOOKED, CARD_DECLINED, EXPIRED, NO_POINTS = FATES = ("booked", "declined", "expired", "no-points")
FLIGHTS, POOL, POINTS = range(200, 204), 210, 211
SAGA_LEDGERS = (*FLIGHTS, POOL, POINTS)
PRICE = 100
REFUSAL = "the card was declined"
GIVEN_UP = "it is not retried after three lost connections"


@dataclasses.dataclass
class Trip:
    store: str
    number: int  # a multiple of 10
    fate: str
    attempts: list = dataclasses.field(default_factory=list)  # the `reason` of a successful one is its response

    def responses(self):
        return [attempt.reason for attempt in self.attempts if attempt.outcome == OK]


class Payment(typing.NamedTuple):
    trip: int
    cents: int  # negative for a refund
    receipt: str


def is_given_up(attempt):
    """`once` ends such a call with an unknown outcome. A repetition of its key must tell the outcome."""
    return attempt.outcome == FAILED and GIVEN_UP in attempt.reason


def trip_violations(trip, payments, entries, clients):
    charges = [payment for payment in payments if payment.cents > 0]
    flight = FLIGHTS[trip.number // 10 % len(FLIGHTS)]
    receipt = charges[0].receipt if charges else None
    if trip.fate == BOOKED:
        outcome, amounts = f"booked {receipt}", [PRICE]
        changes = [(flight, trip.number), (POOL, trip.number), (POINTS, trip.number)]
    else:
        outcome, amounts = (REFUSAL, []) if trip.fate == CARD_DECLINED else (f"refunded {receipt}", [PRICE, -PRICE])
        changes = [(flight, trip.number), (flight, trip.number + 1)]
    if len(charges) > 1:
        yield "charged twice"
    elif len(payments) - len(charges) > 1:
        yield "refunded twice"
    elif len(set(entries)) < len(entries):
        yield "repeated step"
    elif [payment.cents for payment in payments] != amounts or entries != changes:
        yield "not booked" if trip.fate == BOOKED else "not compensated"
    if not trip.responses():
        yield "no outcome"
    elif set(trip.responses()) != {outcome}:
        yield "wrong outcome"
    if any(attempt.outcome in (FAILED, NOT_DELIVERED) and attempt.node in clients and not is_given_up(attempt)
           for attempt in trip.attempts):
        yield "failed call"


def check_sagas(trips, payments, ledgers, clients):
    """Returns examples by violation. `ledgers` has the final values by (store, key).

    `clients` names the processes that never stop, so that their calls may only be given up."""
    paid, entries, violations = (collections.defaultdict(list) for _ in range(3))
    for payment in payments:
        paid[payment.trip].append(payment)
    for (store, key), values in sorted(ledgers.items()):
        for value in values:
            entries[store, value - value % 10].append((key, value))
    for trip in trips:
        effects = paid.pop(trip.number, []), entries.pop((trip.store, trip.number), [])
        for violation in trip_violations(trip, *effects, clients):
            violations[violation].append((trip, *effects))
    if paid or entries:
        violations["phantom"] = [*paid.values(), *entries.values()]
    return dict(violations)
