#!/usr/bin/env python3
""".ci/run with steps that only record that they ran."""

import re
import unittest

from checkout import ROOT, CheckoutTest

# `start` is also a function of the runner, and must not count as a part of the step.
STEPS = """
register plain,full,release alone bootstrap -- .ci scripts
register plain,full idle beside -- src
register plain,full,release main first -- src
register plain,full,release main second -- docs @feature
register full main slow -- src
register nightly main seeded -- src
register nightly waiting waits -- src
register nightly main signals -- src
register nightly alone timed -- src
feature() { echo "${FEATURE:-}"; }
record() { echo "$1" >>build/ran; }
step_bootstrap() { true; }
step_beside() { [[ -z ${FAIL_BESIDE:-} ]]; }
step_first() { record first; }
step_second() { : start; eval "${FAULT:-}"; echo second >>build/ran; }
step_slow() { echo slow >>build/ran; }
step_seeded() { draw_seed; record "$seed"; eval "${FAULT:-}"; }
step_waits() { timeout 60 sh -c 'until grep -q signals build/ran; do sleep 0.05; done'; sleep 0.3; record waits; }
step_signals() { record signals; }
step_timed() { record timed; }
"""
INTERRUPT = "kill -TERM $$; exit 1"


class Repository(CheckoutTest):
    steps = STEPS

    def setUp(self):
        super().setUp()
        self.write(".ci/steps.sh", self.steps)
        self.write(".gitignore", "build\n")
        self.write("source.cpp", "")
        self.write("src/a.cpp", "")
        self.write("docs/a.txt", "")
        self.environment["GIT_CONFIG_GLOBAL"] = str(self.write("gitconfig", "[user]\nname=ci\nemail=ci@example.org\n"))
        self.output("sh", "-c", "git init && git add . && git commit -m start")

    def steps_run(self, *options, **arguments):
        record = self.write("build/ran", "")
        self.output(".ci/run", *options, **arguments)
        return record.read_text().split()


class Ci(Repository):
    def test_selects_steps_and_repeats_a_finished_run(self):
        self.assertEqual(self.steps_run(), ["first", "second"])
        self.assertEqual(self.steps_run("slow", "first"), ["slow", "first"])
        self.assertEqual(self.steps_run("--full"), ["first", "second", "slow"])
        self.assertIn("first second slow", self.output(".ci/run", "third", status=2))

    def test_step_stops_at_its_first_error_and_the_run_continues(self):
        self.assertEqual(self.steps_run("--full", FAULT="false", status=1), ["first", "slow"])
        self.assertEqual(self.steps_run("--full"), ["second"])
        self.steps_run(FAIL_BESIDE="1", status=1)

    def test_skip_fails_its_step(self):
        self.steps_run(FAULT="echo skipped: no server", status=1)

    def test_resumes_after_an_interruption(self):
        self.assertEqual(self.steps_run(FAULT=INTERRUPT, status=130), ["first"])
        self.assertEqual(self.steps_run(), ["second"])

    def test_starts_again_after_a_change_or_on_request(self):
        for name, options in (("source.cpp", []), ("new.cpp", []), ("build/ignored", ["--restart"])):
            self.steps_run(FAULT="false", status=1)
            self.write(name, "changed")
            self.assertEqual(self.steps_run(*options), ["first", "second"])

    def test_prints_the_cpu_time_of_each_target(self):
        self.write("build/dev/records", "".join(f"{seconds} 1.00 1000000 c++ -o CMakeFiles/core.dir/{name}.o -c x\n"
                                                for seconds, name in ((90, "a"), (10, "a"), (20, "b"))))
        output = self.output(".ci/run", FAULT="cp build/dev/records build/dev/compile_times.txt")
        self.assertRegex(output, r" 32 +1024 +core\n")

    def test_waiting_step_runs_beside_others_and_a_timed_step_alone(self):
        self.assertEqual(self.steps_run("waits", "signals", "timed", "first"), ["signals", "waits", "timed", "first"])

    def test_draws_new_seeds_but_keeps_a_failing_one(self):
        [failing] = self.steps_run("seeded", FAULT="false", status=1)
        self.assertEqual(self.steps_run("seeded", CAF_GOSSIP_SEED="7"), ["7"])
        self.assertIn(f"CAF_GOSSIP_SEED={failing} .ci/run seeded", self.output(".ci/run", "seeded"))
        [fresh] = self.steps_run("seeded")
        self.assertNotEqual(fresh, failing)
        self.assertIn(f"seed: {fresh};", self.output(".ci/run", "--release", "seeded"))
        self.assertIn("expected a positive integer", self.output(".ci/run", CAF_GOSSIP_SEED="x", status=2))


class Release(Repository):
    def setUp(self):
        super().setUp()
        self.assertEqual(self.steps_run("--release"), ["first", "second"])

    def test_reuses_passes_and_names_their_commit(self):
        commit = self.output("git", "rev-parse", "--short", "HEAD")
        self.output("git", "commit", "--allow-empty", "-m", "later")
        self.assertRegex(self.output(".ci/run", "--release"), f"first +reused, passed at {commit}")
        self.assertEqual(self.steps_run("--release"), [])
        self.assertEqual(self.steps_run(), ["first", "second"])
        self.assertEqual(self.steps_run("--release", "--restart"), ["first", "second"])

    def test_a_change_repeats_the_steps_that_list_it(self):
        for change in ("echo 1 >src/a.cpp", "touch src/untracked.cpp", "chmod +x src/a.cpp", "rm src/a.cpp"):
            self.output("sh", "-c", change)
            self.assertEqual(self.steps_run("--release"), ["first"], change)
        self.assertEqual(self.steps_run("--release", FEATURE="1"), ["second"])

    def test_an_unlisted_path_or_another_toolchain_repeats_all_steps(self):
        self.write("unlisted/file", "")
        self.assertEqual(self.steps_run("--release"), ["first", "second"])
        self.assertEqual(self.steps_run("--release", CXX="g++"), ["first", "second"])

    def test_a_changed_function_repeats_the_steps_that_call_it(self):
        self.write(".ci/steps.sh", STEPS.replace("record() {", "record() { true;"))
        self.assertEqual(self.steps_run("--release"), ["first"])

    def test_a_failure_revokes_the_pass(self):
        self.steps_run("second", FAULT="false", status=1)
        self.steps_run("--release", FAULT="false", status=1)

    def test_keeps_no_pass_if_an_input_changes_during_the_step(self):
        self.steps_run("second", FAULT="echo changed >docs/a.txt")
        self.assertRegex(self.output(".ci/run", "--release", "--dry-run"), "second +would run")
        self.write("docs/a.txt", "")
        self.assertEqual(self.steps_run("--release"), ["second"])

    def test_dry_run_changes_nothing(self):
        self.write("src/a.cpp", "changed")
        self.assertRegex(self.output(".ci/run", "--release", "--dry-run"), "first +would run\nsecond +reused")
        self.assertEqual(self.steps_run("--release", "--dry-run", "--restart"), [])
        self.assertEqual(self.steps_run("--release"), ["first"])


class RealSteps(Repository):
    """The real lists of inputs. Each step must be defined, and is then replaced."""

    steps = (ROOT / ".ci/steps.sh").read_text() + """
for step in "${all_steps[@]}"; do
  declare -F "step_${step//[^a-z0-9]/_}" >/dev/null
  eval "step_${step//[^a-z0-9]/_}() { true; }"
done
"""

    def repeated_after(self, name, text):
        path = self.root / name
        before = path.read_text()
        path.write_text(before + text)
        output = self.output(".ci/run", "--release", "--dry-run")
        path.write_text(before)
        return set(re.findall(r"(?m)^(\S+) +would run", output)) - {"bootstrap"}

    def test_each_step_is_documented(self):
        documented = {name.strip() for line in (ROOT / ".ci/README.md").read_text().splitlines()
                      if line.startswith("|") for name in line.split("|")[1].split(",")}
        self.assertEqual(set(self.output(".ci/run", "--list").split()) - documented, set())

    def test_release_needs_caf_1(self):
        self.assertIn("CAF_GOSSIP_CAF_1_PREFIX", self.output(".ci/run", "--release", status=2))

    def test_each_kind_of_change_repeats_its_steps(self):
        self.environment["CAF_GOSSIP_CAF_1_PREFIX"] = str(self.root / "build/caf")
        self.write("build/caf/include/caf/actor_system.hpp", "")
        self.write("CHANGELOG.md", "### Added\n\n- A feature.\n\n### Fixed\n\n")
        self.write("actors/include/caf_gossip/a.hpp", '#include "caf_gossip/base/b.hpp"\n')
        self.write("caf_gossip/base/b.hpp", '#include "caf_gossip/base/c.hpp"\n')
        for name in "actors/a.cpp", "caf_gossip/base/c.hpp", "caf_gossip/entities/a.hpp":
            self.write(name, "")
        self.output(".ci/run", "--release")

        documents = {"links", "site", "recipes", "manual"}
        self.assertEqual(self.repeated_after("docs/a.txt", "text"), documents)
        self.assertEqual(self.repeated_after("CHANGELOG.md", "- A fix.\n"), documents)
        library = self.repeated_after("actors/a.cpp", "code")
        self.assertLess({"test", "install", "sanitize-actors", "caf-1-actors", "faults", "previous-release"}, library)
        self.assertFalse(library & {"chaos", "sanitize", "durability", "debian-13"})
        self.assertEqual(self.repeated_after("caf_gossip/entities/a.hpp", "code"),
                         library | {"chaos", "entities", "effects", "sagas"})
        self.assertIn("debian-13", self.repeated_after("caf_gossip/base/c.hpp", "code"))
        self.assertLess({"sanitize", "caf-1", "durability", "all-releases", "debian-13"},
                        self.repeated_after("CHANGELOG.md", "### Added\n- Another feature.\n"))


if __name__ == "__main__":
    unittest.main()
