#!/usr/bin/python3
"""Plants each anomaly in a small history, and expects the checker of ledgers to name it."""

import unittest

from history import FAILED, NOT_DELIVERED, OK
from ledger_history import ACCOUNTS, CHOSEN, DECLINED, Attempt, Operation, Step, View, check_ledgers

X, Y = 10, 11


def read(key, *values, balance=0, map_size=None):
    return Step(key, "read"), View(list(values), balance, map_size)


def write(key, *values, action="append", amount=0, receiver=-1):
    return Step(key, action, amount, receiver), View(list(values), amount)


def send(*values, action="send", amount=0):
    return write(X, *values, action=action, amount=amount, receiver=Y)


def operation(number, *observations, outcome=OK, begin=0):
    steps, views = zip(*observations)
    return Operation("store", number, CHOSEN, steps,
                     [Attempt("node", begin, begin + 1, outcome, views if outcome == OK else ())])


class Anomalies(unittest.TestCase):
    def expect(self, violations, operations, *final_reads):
        final = operation(1000, *final_reads, begin=100)
        final.is_final = True
        self.assertCountEqual(check_ledgers([*operations, final]), violations)

    def test_serial_history(self):
        self.expect([], [operation(10, read(Y), write(X, 10)), operation(20, read(X, 10), write(Y, 20), begin=2)],
                    read(X, 10), read(Y, 20))

    def test_write_cycle(self):
        self.expect(["cycle"], [operation(10, write(X, 10), write(Y, 20, 10)),
                                operation(20, write(X, 10, 20), write(Y, 20))], read(X, 10, 20), read(Y, 20, 10))

    def test_circular_information_flow(self):
        self.expect(["cycle"], [operation(10, write(X, 10), read(Y, 20)), operation(20, write(Y, 20), read(X, 10))],
                    read(X, 10), read(Y, 20))

    def test_write_skew(self):
        self.expect(["cycle"], [operation(10, write(X, 10), read(Y)), operation(20, write(Y, 20), read(X))],
                    read(X, 10), read(Y, 20))

    def test_read_skew(self):
        self.expect(["cycle"], [operation(10, write(X, 10), write(Y, 10)), operation(20, read(X, 10), read(Y))],
                    read(X, 10), read(Y, 10))

    def test_stale_read(self):
        for begin, violations in ((0.5, []), (2, ["cycle"])):
            self.expect(violations, [operation(10, write(X, 10)), operation(20, read(X), begin=begin)], read(X, 10))

    def test_lost_duplicated_and_phantom(self):
        self.expect(["lost", "dirty"], [operation(10, write(X, 10))], read(X))
        self.expect(["duplicated", "cycle"], [operation(10, write(X, 10))], read(X, 10, 10))
        self.expect(["phantom"], [], read(X, 10))

    def test_unknown_outcome_is_atomic(self):
        unknown = [operation(10, write(X), write(Y), outcome=FAILED)]
        self.expect([], unknown, read(X), read(Y))
        self.expect([], unknown, read(X, 10), read(Y, 10))
        self.expect(["torn"], unknown, read(X, 10), read(Y))
        self.expect(["dirty"], [*unknown, operation(20, read(X, 10))], read(X), read(Y))

    def test_aborted(self):
        for outcome, action in ((DECLINED, "send"), (NOT_DELIVERED, "send"), (FAILED, "throw")):
            self.expect(["aborted but present"], [operation(10, send(action=action), outcome=outcome)],
                        read(X, 10), read(Y, 11))

    def test_responses(self):
        repeated = operation(20, read(X))
        repeated.attempts += operation(20, read(X, 10)).attempts
        self.expect(["different responses"], [operation(10, write(X, 10)), repeated], read(X, 10))
        self.expect(["wrong response"], [operation(10, write(X))], read(X, 10))

    def test_messages(self):
        sent = [operation(10, send(10)), operation(20, send(10, 20))]
        self.expect([], sent, read(X, 10, 20), read(Y, 11, 21))
        self.expect(["overtaking"], sent, read(X, 10, 20), read(Y, 21, 11))
        self.expect(["lost", "torn"], sent, read(X, 10, 20), read(Y, 21))
        self.expect(["cycle"], [sent[0], operation(20, read(X), read(Y, 11))], read(X, 10), read(Y, 11))

    def test_returned_message(self):
        sent = [operation(10, send(10, action="bounce", amount=-5))]
        self.expect([], sent, read(X, 10, 12), read(Y, 11))
        self.expect(["lost", "torn", "wrong total"], sent, read(X, 10, balance=-5), read(Y, 11))

    def test_bank(self):
        for amount, violations in ((5, []), (50, ["overdrawn"])):
            transfer = operation(10, write(0, 10, amount=amount), write(1, 10, amount=-amount))
            final = [read(0, 10, balance=amount), read(1, 10, balance=-amount), *map(read, ACCOUNTS[2:])]
            self.expect(violations, [transfer], *final)
            audit = operation(20, final[0], *map(read, ACCOUNTS[1:]))
            self.expect([*violations, "wrong total", "cycle"], [transfer, audit], *final)
        self.expect(["wrong balance"], [], read(0, balance=1), read(1, balance=-1))

    def test_deletion(self):
        deleted = [operation(10, write(X, 10, action="index")), operation(20, write(X, 10, 20, action="delete"))]
        self.expect([], deleted, read(X, map_size=0))
        self.expect(["wrong map"], deleted, read(X, map_size=1))
        self.expect(["duplicated"], deleted, read(X, 10))
        self.expect(["cycle"], [*deleted, operation(30, read(X, 10), begin=2)], read(X))


if __name__ == "__main__":
    unittest.main()
