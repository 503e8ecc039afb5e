#!/usr/bin/python3
"""Plants each violation in the history of one trip, and expects the checker of sagas to name it."""

import unittest

from history import FAILED, NOT_DELIVERED, OK
from ledger_history import Attempt
from saga_history import (BOOKED, CARD_DECLINED, EXPIRED, FLIGHTS, GIVEN_UP, NO_POINTS, POINTS, POOL, REFUSAL, Payment,
                          Trip, check_sagas)

CHARGE, REFUND = Payment(10, 100, "r1"), Payment(10, -100, "r2")
COMPLETE = {"fate": BOOKED, "responses": ["booked r1"], "payments": [CHARGE], "seats": [10], "pool": [10],
            "points": [10], "failures": []}
UNDONE = COMPLETE | {"fate": EXPIRED, "responses": ["refunded r1"], "payments": [CHARGE, REFUND], "seats": [10, 11],
                     "pool": [], "points": []}
UNPAID = UNDONE | {"fate": CARD_DECLINED, "responses": [REFUSAL], "payments": []}


def violations(fate, responses, payments, seats, pool, points, failures):
    attempts = [Attempt("client", 0, 1, OK, reason=response) for response in responses]
    attempts += [Attempt(node, 0, 1, outcome, reason=reason) for node, outcome, reason in failures]
    ledgers = {("store", FLIGHTS[1]): seats, ("store", POOL): pool, ("store", POINTS): points}
    return set(check_sagas([Trip("store", 10, fate, attempts)], payments, ledgers, {"client"}))


class Violations(unittest.TestCase):
    def expect(self, history, *names, **changes):
        self.assertEqual(violations(**history | changes), set(names))

    def test_correct_histories(self):
        self.expect(COMPLETE, responses=["booked r1"] * 2, failures=[("host", FAILED, "timeout")])
        self.expect(UNDONE)
        self.expect(UNDONE, fate=NO_POINTS)
        self.expect(UNPAID)

    def test_repetitions(self):
        self.expect(COMPLETE, "charged twice", payments=[CHARGE, CHARGE, REFUND])
        self.expect(UNDONE, "refunded twice", payments=[CHARGE, REFUND, REFUND])
        self.expect(COMPLETE, "repeated step", points=[10, 10])
        self.expect(UNDONE, "repeated step", seats=[10, 11, 11])

    def test_partial_bookings(self):
        for ledger in ("seats", "pool", "points"):
            self.expect(COMPLETE, "not booked", **{ledger: []})
        self.expect(COMPLETE, "not booked", payments=[CHARGE, REFUND])
        self.expect(COMPLETE, "not booked", "wrong outcome", payments=[])

    def test_partial_compensations(self):
        self.expect(UNDONE, "not compensated", payments=[CHARGE])
        self.expect(UNDONE, "not compensated", seats=[10])
        self.expect(UNDONE, "not compensated", seats=[11, 10])
        self.expect(UNDONE, "not compensated", points=[10])
        self.expect(UNPAID, "not compensated", payments=[REFUND])

    def test_callers(self):
        self.expect(COMPLETE, "no outcome", responses=[])
        self.expect(COMPLETE, "wrong outcome", responses=["booked r1", "booked r9"])
        self.expect(UNDONE, "wrong outcome", responses=[REFUSAL])
        for outcome in (FAILED, NOT_DELIVERED):
            self.expect(COMPLETE, "failed call", failures=[("client", outcome, "timeout")])

    def test_calls_that_are_given_up(self):
        given_up = [("client", FAILED, GIVEN_UP)]
        self.expect(COMPLETE, failures=given_up)
        self.expect(COMPLETE, "no outcome", failures=given_up, responses=[])
        self.expect(COMPLETE, "failed call", failures=[("client", NOT_DELIVERED, GIVEN_UP)])

    def test_effects_without_a_trip(self):
        self.expect(COMPLETE, "phantom", payments=[CHARGE, Payment(20, 100, "r3")])
        self.expect(COMPLETE, "phantom", seats=[10, 20])


if __name__ == "__main__":
    unittest.main()
