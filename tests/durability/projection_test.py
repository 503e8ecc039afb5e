#!/usr/bin/python3
"""Takes a projection through its life, under load and with kills. Docs: internals/fault-test.md."""

import argparse
import contextlib
import dataclasses
import pathlib
import shutil
import subprocess
import sys
import tempfile
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from cluster import PATIENCE, Failure, pause_delivery  # noqa: E402
from namespaces import enter_namespaces  # noqa: E402
from postgres_server import PostgresServer, missing_postgres  # noqa: E402
from projection_cluster import (  # noqa: E402
    HOSTS,
    PostgresDatabase,
    Projection,
    ProjectionCluster,
    Release,
    SqliteDatabase,
    Sums,
)
from skipping import require_programs, skip_script  # noqa: E402

SHORT_RETENTION = "--gossip.feed-retention=1s"
STOPPED = "gets no events, because"


class WrongTotal(Failure):
    """A follower claims to have all events, but its total is not that of the states."""


def require(condition, problem):
    if not condition:
        raise Failure(problem)


class ProjectionLife:
    """Each step starts from the previous step's cluster, and names the outcome that it expects."""

    def __init__(self, cluster):
        self.cluster = cluster
        self.first = Projection("first", self.keys_on_each_host(range(100, 132)))
        # The rebuild needs the handler of a later release, which also counts the payments.
        self.second = Projection("second", self.keys_on_each_host(range(200, 232)), counts_payments=True)
        self.renamed = dataclasses.replace(self.second, label="renamed")
        self.with_first = Release((self.first, self.renamed))
        self.without_first = Release((self.renamed,))
        self.early_backup = cluster.directory / "early.backup"

    def keys_on_each_host(self, candidates):
        def find():
            totals = self.cluster.read("total", candidates)
            keys = {total["host"]: key for key, total in zip(candidates, totals, strict=True)}
            return len(keys) == len(HOSTS) and tuple(keys[f"n{host}"] for host in HOSTS)

        return self.cluster.wait("each host has a total", find)

    # -- the two outcomes --------------------------------------------------------------------------------------------

    def expect_equal(self, *projections):
        """Does not wait for the right total: it compares as soon as `gossipctl feed` says that nothing is left."""
        cluster = self.cluster
        names = [name for projection in projections for name in projection.followers()]

        def settled_sums():
            states, feed = cluster.sum_of_states(), cluster.feed()
            followers = [feed["followers"].get(name) for name in names]
            if feed["head"] != states.payments or any(not row or row["lag"] or row["waiting"] for row in followers):
                return None
            totals = [cluster.totals(projection) for projection in projections]
            return cluster.sum_of_states() == states and (states, totals)  # A failed payment may commit late.

        with cluster.paused_load():
            states, totals = cluster.wait(f"{names} have all events", settled_sums)
        for projection, found in zip(projections, totals, strict=True):
            for name, total in zip(projection.followers(), found, strict=True):
                if total.cents != states.cents or (projection.counts_payments and total != states):
                    raise WrongTotal(f"{name} has {total}, but the states have {states}")
        self.await_doctor(f"doctor has no finding on {names}",
                          lambda output: not any(f"'{name}' {STOPPED}" in output for name in names))

    def expect_equal_after_load(self, *projections):
        self.cluster.await_payments()
        self.expect_equal(*projections)

    def expect_stopped(self, projection, reason):
        """`gossipctl doctor` fails with the reason, and further payments leave the totals as they are."""
        findings = [f"'{name}' {STOPPED} {reason}" for name in projection.followers()]
        self.await_doctor(f"doctor says {findings}", lambda output: all(finding in output for finding in findings))
        require(self.cluster.control("doctor").returncode != 0, "doctor succeeds beside a stopped follower")
        before = self.cluster.totals(projection)
        self.expect_equal_after_load(self.renamed)
        require(self.cluster.totals(projection) == before, f"{projection.label} is stopped, but gets events")

    def await_doctor(self, description, is_expected):
        def check():
            result = self.cluster.control("doctor")
            (self.cluster.directory / "doctor.log").write_text(result.stdout + result.stderr)
            return result.stdout and is_expected(" ".join(result.stdout.split()))

        self.cluster.wait(description, check)

    def expect_refusal(self, sentence, *arguments):
        result = self.cluster.control(*arguments)
        require(result.returncode != 0 and sentence in result.stderr, f"expected '{sentence}': {result}")

    # -- the operator ------------------------------------------------------------------------------------------------

    def operate(self, *arguments):
        result = self.cluster.control(*arguments)
        require(result.returncode == 0, f"a command has failed: {result}")

    def drop_first(self):
        for name in self.first.followers():
            self.operate("feed", "drop", name)

    def delete_first(self):
        for key in self.first.keys:
            self.cluster.wait(f"total {key} is deleted",
                              lambda key=key: self.cluster.control("entities", "delete", "total", key).returncode == 0)

    def retire_first(self, release):
        """The load pauses during the rollout, because the drop would discard the events left in the inboxes."""
        with self.cluster.paused_load():
            self.expect_equal(self.first)
            self.cluster.roll_out(release)
        self.cluster.await_payments()
        self.drop_first()

    def await_copies(self, *names):
        self.cluster.wait(f"events wait in the inboxes of {names}",
                          lambda: all(self.cluster.feed()["followers"][name]["waiting"] for name in names))

    # -- the steps ---------------------------------------------------------------------------------------------------

    def added(self):
        """It gets the events from before its release too."""
        self.cluster.await_payments()
        self.cluster.roll_out(Release((self.first,)))
        self.cluster.crash(0)
        self.cluster.database.back_up(self.early_backup)
        self.expect_equal_after_load(self.first)

    def rolled_back(self):
        """The release without it leaves it a visible lag, and the next release catches up."""
        self.cluster.roll_out(Release())
        before = self.cluster.totals(self.first)
        self.cluster.await_payments()
        self.cluster.wait("the feed shows a lag",
                          lambda: all(self.cluster.feed()["followers"][name]["lag"] for name in self.first.followers()))
        require(self.cluster.totals(self.first) == before, "a release without the follower has handled its events")
        self.cluster.roll_out(Release((self.first,)))
        self.expect_equal_after_load(self.first)

    def rebuilt_during_a_rollout(self):
        """The old host owns one new entity, and inherits the other with a full inbox. Its handler must not run."""
        release = Release((self.first, self.second))
        self.cluster.replace(0, release.with_options("--gossip.wakeups-paused=true"))
        self.await_copies("second-0")
        self.cluster.kill(0)
        self.expect_equal_after_load(self.first)
        totals = self.cluster.totals(self.second)
        require(set(totals) == {Sums(0, 0)}, f"the old release has handled events of the rebuild: {totals}")
        self.cluster.start(0, release)
        self.cluster.await_payments()
        self.cluster.replace(1, release)
        self.expect_equal_after_load(self.first, self.second)

    def renamed_and_back(self):
        """The hosts disagree on the name, and the last one to start decides."""
        self.cluster.replace(0, self.with_first)
        self.expect_equal_after_load(self.renamed)
        self.cluster.crash(1)
        self.expect_equal_after_load(self.second)
        self.cluster.replace(1, self.with_first)
        self.expect_equal_after_load(self.first, self.renamed)
        names = set(self.cluster.feed()["followers"])
        require(names == {*self.first.followers(), *self.renamed.followers()}, f"the feed has the followers {names}")

    def dropped_and_rolled_back(self):
        """The release that names it starts, and resumes it."""
        self.retire_first(self.without_first)
        self.cluster.await_payments()
        self.cluster.roll_out(self.with_first)
        self.expect_equal_after_load(self.first, self.renamed)

    def dropped_with_a_full_inbox(self):
        """It cannot resume, but its release starts."""
        with self.cluster.paused_load():
            self.expect_equal(self.first)
            for host in HOSTS:
                pause_delivery(self.cluster.directory, host, True)
        self.await_copies(*self.first.followers())
        position = self.cluster.feed()["followers"]["first-0"]["position"]
        self.drop_first()
        self.cluster.crash(0)
        pause_delivery(self.cluster.directory, 1, False)
        self.expect_stopped(self.first, "a drop, a purge or an unfinished deletion has discarded some of its events")
        self.expect_refusal("cannot resume there", "feed", "move", "first-0", position)

    def deleted_and_rolled_back(self):
        """After the drop and the deletion, a start of its release rebuilds it."""
        self.cluster.roll_out(self.without_first)
        self.delete_first()
        self.cluster.crash(1)
        self.cluster.roll_out(self.with_first)
        self.expect_equal_after_load(self.first, self.renamed)

    def deleted_while_running(self):
        """It stops until an operator asks for the rebuild."""
        self.cluster.await_payments()
        self.delete_first()
        self.cluster.crash(1)
        self.expect_stopped(self.first, "its entity was deleted")
        for name in self.first.followers():
            self.operate("feed", "move", name, "resume")
        self.cluster.crash(0)
        self.expect_equal_after_load(self.first, self.renamed)

    def outrun_by_the_retention(self):
        """Nothing can rebuild it now. The follower that was not dropped loses no event."""
        self.retire_first(self.without_first.with_options(SHORT_RETENTION))
        head = self.cluster.feed()["head"]
        self.cluster.crash(1)
        self.cluster.wait("its next events expire", lambda: self.cluster.feed()["start"] > head)
        self.cluster.roll_out(self.with_first)
        self.expect_stopped(self.first, "it was dropped, and its next events have expired")
        self.expect_refusal("the feed has no position", "feed", "move", "first-0", head)
        rebuild = Release((Projection("third", (300, 301)),))
        result = subprocess.run(self.cluster.command(len(HOSTS), rebuild), stdin=subprocess.DEVNULL,
                                capture_output=True, text=True, timeout=PATIENCE)
        require(result.returncode == 2 and "it cannot get the whole history" in result.stderr,
                f"a new follower was not told that its history has expired: {result}")

    def restored_after_a_kill(self):
        """Totals go back with the states, and a follower that had stopped stays so."""
        backup = self.cluster.directory / "late.backup"
        self.cluster.database.back_up(backup)
        self.cluster.await_payments()
        with self.cluster.paused_load():
            before = self.cluster.sum_of_states()
            self.cluster.kill(*HOSTS)
            self.cluster.database.restore(backup)
            for host in HOSTS:
                self.cluster.start(host, self.with_first)
            require(self.cluster.sum_of_states().payments < before.payments, "the restore has undone no payment")
        self.expect_stopped(self.first, "it was dropped, and its next events have expired")

    def restored_beside_running_hosts(self):
        """In the early backup, the stopped follower still runs, and the rebuilt follower does not exist yet."""
        self.cluster.database.restore(self.early_backup)
        require(self.cluster.feed()["start"] == 0, "the restore has not brought back the expired events")
        self.expect_equal_after_load(self.first, self.renamed)

    def wrong_totals_are_noticed(self):
        """Tests the check itself, with the commands that repeat and skip events on purpose."""
        with self.cluster.paused_load():
            self.expect_equal(self.first, self.renamed)
            back = "feed", "move", "renamed-1", self.cluster.feed()["head"] - 1
            self.expect_refusal("a second time", *back)
            self.operate(*back, "--repeat")
            self.delete_first()
            for name in self.first.followers():
                self.operate("feed", "move", name, "end")
            for projection in self.first, self.renamed:
                with contextlib.suppress(WrongTotal):
                    self.expect_equal(projection)
                    raise Failure(f"the check accepts a wrong total of {projection.label}")

    STEPS = (added, rolled_back, rebuilt_during_a_rollout, renamed_and_back, dropped_and_rolled_back,
             dropped_with_a_full_inbox, deleted_and_rolled_back, deleted_while_running, outrun_by_the_retention,
             restored_after_a_kill, restored_beside_running_hosts, wrong_totals_are_noticed)


def run_steps(directory, arguments):
    with contextlib.ExitStack() as stack:
        database = (SqliteDatabase(directory / "entities.db") if arguments.store == "sqlite"
                    else PostgresDatabase(stack.enter_context(PostgresServer())))
        cluster = stack.enter_context(ProjectionCluster(directory, arguments.program, arguments.gossipctl, database))
        cluster.launch(Release())
        life = ProjectionLife(cluster)
        for step in life.STEPS:
            begin = time.monotonic()
            step(life)
            print(f"ok: {step.__name__.replace('_', ' ')}, {time.monotonic() - begin:.1f} s", flush=True)
        print(f"{sum(cluster.acknowledged.values())} acknowledged payments, {cluster.kills} kills")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", help="the path of projection_node")
    parser.add_argument("gossipctl", help="the path of gossipctl")
    parser.add_argument("store", choices=["sqlite", "postgres"])
    arguments = parser.parse_args()
    require_programs("setpriv")
    if arguments.store == "postgres" and (reason := missing_postgres()):
        skip_script(reason)
    enter_namespaces()
    directory = pathlib.Path(tempfile.mkdtemp(prefix="caf-gossip-projection-"))
    try:
        run_steps(directory, arguments)
    except BaseException:
        print(f"FAILED; the logs are in {directory}", flush=True)
        raise
    shutil.rmtree(directory)


if __name__ == "__main__":
    main()
