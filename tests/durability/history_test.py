#!/usr/bin/python3
"""Shows that the history checker finds each anomaly, and accepts what is allowed."""

import unittest

from alarm_history import CANCEL, check_alarms
from history import DELETE, FAILED, NOT_DELIVERED, OK, LeaseTick, Request, check_leases, check_lists


def append(value, begin, values=(), outcome=OK, key=0):
    return Request(0, "list", key, value, begin, begin + 1, outcome, tuple(values))


def read(begin, values, key=0):
    return append(0, begin, values, key=key)


def final(values, begin=100, key=0):
    return Request(0, "list", key, 0, begin, begin + 1, OK, tuple(values), is_final=True)


class Lists(unittest.TestCase):
    def expect(self, history, **violations):
        findings = check_lists(history)
        self.assertEqual(findings.violations(), violations)
        return findings

    def test_accepts_a_linearizable_history(self):
        findings = self.expect([append(1, 0, [1]), read(2, [1]), append(2, 4, [1, 2]), final([1, 2])])
        self.assertEqual((findings.acknowledged, findings.reads, findings.failed), (2, 2, 0))

    def test_a_concurrent_read_may_miss_an_append(self):
        self.expect([append(1, 0, [1]), read(0.5, []), final([1])])

    def test_counts_a_loss_once_and_not_as_stale_reads(self):
        self.expect([append(1, 0, [1]), read(2, []), append(2, 4, [2]), final([2])], lost=[1])

    def test_finds_a_loss_that_only_the_restart_shows(self):
        self.expect([append(1, 0, [1]), final([1]), final([], 200)], lost=[1])

    def test_finds_an_acknowledged_value_that_no_response_contains(self):
        self.expect([append(1, 0, []), final([])], lost=[1])

    def test_finds_the_change_of_a_handler_that_has_thrown(self):
        self.expect([append(-2, 0, outcome=FAILED), final([])])
        self.expect([append(-2, 0, outcome=FAILED), read(2, [-2]), final([])], not_rolled_back=[-2])
        self.expect([append(-2, 0), final([])], not_rolled_back=[-2])

    def test_finds_a_value_that_returns_after_its_deletion(self):
        self.expect([append(1, 0, [1]), append(DELETE, 2), append(2, 4, [2]), final([2])])
        self.expect([append(1, 0, [1]), append(DELETE, 2), final([1])], resurrected=[1])
        self.expect([append(1, 0, [1]), append(DELETE, 2, outcome=FAILED), read(4, []), final([1])], resurrected=[1])

    def test_a_concurrent_or_failed_deletion_has_either_outcome(self):
        for values in ([], [1]):
            self.expect([append(1, 0, [1]), append(DELETE, 0.5), final(values)])
            self.expect([append(1, 0, [1]), append(DELETE, 2, outcome=FAILED), final(values)])

    def test_a_deletion_excuses_no_other_loss(self):
        self.expect([append(DELETE, 0), append(1, 2, [1]), final([])], lost=[1])
        self.expect([append(1, 0, [1]), read(2, []), append(DELETE, 4), final([])], lost=[1])
        self.expect([append(1, 0, [1]), append(DELETE, 2, outcome=NOT_DELIVERED), final([])], lost=[1])

    def test_finds_a_duplicate(self):
        self.expect([append(1, 0, outcome=FAILED), final([1, 1])], duplicated=[1])

    def test_finds_a_read_that_misses_an_acknowledged_append(self):
        stale = read(2, [])
        self.expect([append(1, 0, [1]), stale, final([1])], stale=[stale])

    def test_finds_a_read_that_misses_what_an_earlier_read_returned(self):
        stale = read(4, [])
        self.expect([append(1, 0, outcome=FAILED), read(2, [1]), stale, final([1])], stale=[stale])

    def test_finds_a_read_of_an_uncommitted_value(self):
        self.expect([append(1, 0, outcome=FAILED), read(2, [1]), final([])], dirty=[1])

    def test_finds_concurrent_reads_in_different_orders(self):
        other = read(2, [2, 1])
        self.expect([append(1, 0, outcome=FAILED), append(2, 0, outcome=FAILED), other, final([1, 2])],
                    reordered=[other])

    def test_finds_a_value_of_another_list(self):
        self.expect([append(1, 0, [1]), final([1]), final([1], key=1)], phantom=[1])

    def test_a_failed_append_may_apply_late_or_never(self):
        findings = self.expect([append(1, 0, outcome=FAILED), append(2, 0, outcome=FAILED), final([]), final([1], 200)])
        self.assertEqual(findings.failed_present, [1])

    def test_an_undelivered_append_must_not_apply(self):
        self.expect([append(1, 0, outcome=NOT_DELIVERED), final([1])], not_delivered_present=[1])

    def test_refuses_a_history_without_a_final_read(self):
        self.assertRaises(ValueError, check_lists, [append(1, 0, [1])])


class Reminders(unittest.TestCase):
    SET = append(2000, 0)  # due at second 2

    def expect(self, history, *violations):
        self.assertEqual(check_alarms(history).violations(), dict.fromkeys(violations, [0]))

    def test_accepts_one_late_firing(self):
        self.expect([self.SET, final([50e9]), final([50e9], 200)])

    def test_finds_a_reminder_that_never_fires(self):
        self.expect([self.SET, final([])], "never_fired")
        self.expect([self.SET, append(CANCEL, 1, outcome=NOT_DELIVERED), final([])], "never_fired")

    def test_finds_a_reminder_that_only_the_read_has_triggered(self):
        self.expect([self.SET, final([100.5e9])], "never_fired")

    def test_finds_a_firing_that_the_restart_loses(self):
        self.expect([self.SET, final([2e9]), final([], 200)], "never_fired")

    def test_finds_two_changes_of_the_state(self):
        self.expect([self.SET, final([2e9, 3e9])], "fired_twice")
        self.expect([self.SET, final([2e9]), final([150e9], 200)], "fired_twice")

    def test_finds_a_firing_after_an_acknowledged_cancel(self):
        self.expect([self.SET, append(CANCEL, 1), final([2e9])], "fired_after_cancel")

    def test_a_cancel_may_come_too_late(self):
        self.expect([self.SET, append(CANCEL, 3, [2e9]), final([2e9])])

    def test_a_failed_request_may_apply_or_not(self):
        for times in ([], [2e9]):
            self.expect([append(2000, 0, outcome=FAILED), final(times)])
            self.expect([self.SET, append(CANCEL, 1, outcome=FAILED), final(times)])

    def test_finds_an_early_firing(self):
        self.expect([self.SET, final([1.9e9])], "fired_early")


def ticks(*rows):
    return [LeaseTick(time, process, token) for time, (process, token) in enumerate(rows)]


class Leases(unittest.TestCase):
    def test_accepts_successive_holders(self):
        self.assertEqual(check_leases(ticks(("a", 1), ("a", 1), ("b", 2), ("a", 5))), [])

    def test_finds_two_holders_at_once(self):
        self.assertEqual(len(check_leases(ticks(("a", 1), ("b", 2), ("a", 1)))), 1)

    def test_finds_a_token_that_does_not_increase(self):
        self.assertEqual(len(check_leases(ticks(("a", 2), ("b", 2), ("c", 1)))), 2)

    def test_excuses_a_frozen_process_only_while_it_wakes_up(self):
        history = ticks(("a", 1), ("b", 2), ("a", 1), ("b", 2), ("a", 1))
        self.assertEqual(check_leases(history, [("a", 0.5, 4)]), [])
        self.assertEqual(len(check_leases(history, [("a", 0.5, 3)])), 1)
        self.assertEqual(len(check_leases(history, [("c", 0.5, 4)])), 2)


if __name__ == "__main__":
    unittest.main()
