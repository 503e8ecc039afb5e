#!/usr/bin/env python3
""".ci/run with steps and programs that only record that they ran."""

import re
import unittest

from checkout import ROOT, CheckoutTest

STEPS = """
register plain,release,nightly alone bootstrap
register plain idle beside
register plain,release main first second
register release,nightly main seeded
register nightly waiting waits
register nightly main signals
register nightly alone timed
record() { echo "$1" >>build/ran; }
step_bootstrap() { true; }
step_beside() { [[ -z ${FAIL_BESIDE:-} ]]; }
step_first() { record first; }
step_second() { eval "${FAULT:-}"; record second; }
step_seeded() { record "$seed"; eval "${FAULT_OF_SEED:-}"; }
step_waits() { timeout 60 sh -c 'until grep -q signals build/ran; do sleep 0.05; done'; sleep 0.3; record waits; }
step_signals() { record signals; }
step_timed() { record timed; }
"""
INTERRUPT = "kill -TERM $$; exit 1"


class Steps(CheckoutTest):
    steps = STEPS

    def setUp(self):
        super().setUp()
        self.write(".ci/steps.sh", self.steps)

    def steps_run(self, *options, **arguments):
        record = self.write("build/ran", "")
        self.printed = self.output(".ci/run", *options, **arguments)
        return record.read_text().splitlines()


class Runner(Steps):
    def test_selects_steps(self):
        self.assertEqual(self.steps_run(), ["first", "second"])
        self.assertTrue(self.printed.endswith("\n4 passed, 0 failed\n"), self.printed)
        self.assertEqual(self.steps_run("timed", "first"), ["timed", "first"])
        self.assertEqual(self.steps_run("--release", "--list"), [])
        self.assertEqual(self.printed.split(), ["bootstrap", "first", "second", "seeded"])

    def test_refuses_bad_arguments(self):
        self.assertIn("first second seeded", self.output(".ci/run", "third", status=2))
        self.assertIn("only one of", self.output(".ci/run", "--release", "--nightly", status=2))
        self.assertIn("a positive integer", self.output(".ci/run", "--nightly", CAF_GOSSIP_SEED="x", status=2))

    def test_step_stops_at_its_first_error_and_the_run_names_the_steps_to_repeat(self):
        self.assertEqual(self.steps_run("--release", FAULT="false", status=1), ["first", "1"])
        self.assertTrue(self.printed.endswith(": .ci/run --release second\n"), self.printed)
        self.steps_run(FAIL_BESIDE="1", FAULT="false", status=1)
        self.assertTrue(self.printed.endswith(": .ci/run beside second\n"), self.printed)

    def test_skip_fails_its_step(self):
        self.steps_run(FAULT="echo skipped: no server", status=1)

    def test_an_interruption_names_the_remaining_steps(self):
        self.assertEqual(self.steps_run("--release", FAULT=INTERRUPT, status=130), ["first"])
        self.assertIn(": .ci/run --release second seeded\n", self.printed)

    def test_a_run_does_not_depend_on_earlier_runs(self):
        for fault, status in ("true", 0), ("false", 1), (INTERRUPT, 130):
            self.steps_run("--release", FAULT=fault, status=status)
            self.assertEqual(self.steps_run("--release"), ["first", "second", "1"])

    def test_only_the_night_has_other_seeds(self):
        self.assertEqual(self.steps_run("seeded"), ["1"])
        self.assertIn("needs --nightly", self.output(".ci/run", "--release", CAF_GOSSIP_SEED="7", status=2))

    def test_each_night_draws_a_new_seed_and_a_failure_can_be_repeated(self):
        [failing] = self.steps_run("--nightly", "seeded", FAULT_OF_SEED="false", status=1)
        self.assertIn(f": CAF_GOSSIP_SEED={failing} .ci/run --nightly seeded\n", self.printed)
        self.assertNotEqual(self.steps_run("--nightly", "seeded"), [failing])
        self.assertEqual(self.steps_run("--nightly", "seeded", CAF_GOSSIP_SEED=failing), [failing])

    def test_prints_the_cpu_time_of_each_target(self):
        self.write("build/dev/records", "".join(f"{seconds} 1.00 1000000 c++ -o CMakeFiles/core.dir/{name}.o -c x\n"
                                                for seconds, name in ((90, "a"), (10, "a"), (20, "b"))))
        output = self.output(".ci/run", FAULT="cp build/dev/records build/dev/compile_times.txt")
        self.assertRegex(output, r" 32 +1024 +core\n")

    def test_prints_the_cpu_time_of_the_last_run_of_each_test(self):
        self.write("build/dev/test_times.txt", "90.00 1.00 1000 core.slow\n20.00 1.00 2000 core.slow\n")
        self.assertRegex(self.output(".ci/run", FAULT="touch build/dev/compile_times.txt"), r" 21 +2 +core.slow\n")

    def test_waiting_step_runs_beside_others_and_a_timed_step_alone(self):
        self.assertEqual(self.steps_run("waits", "signals", "timed", "first"), ["signals", "waits", "timed", "first"])


class CafVersions(Steps):
    steps = (ROOT / ".ci/steps.sh").read_text() + """
step_bootstrap() { true; }
step_test() { configure dev; configure release; configure caf-1; }
"""

    def test_only_the_presets_for_caf_1_can_find_it(self):
        self.write_program("scripts/configure", 'echo "$* path=$CMAKE_PREFIX_PATH" >>build/ran')
        *others, caf_1 = self.steps_run("test", CAF_GOSSIP_CAF_1_PREFIX="/opt/caf")
        self.assertEqual(len(others), 2)
        for command in others:
            self.assertRegex(command, "REQUIRE_CAF=0.17 -DCMAKE_PREFIX_PATH=/usr path=$")
        self.assertRegex(caf_1, "CPU_TIMES=ON path=/opt/caf$")


class RealModes(Steps):
    """The real list of steps. Each step must be defined, and is then replaced."""

    steps = (ROOT / ".ci/steps.sh").read_text() + """
for step in "${all_steps[@]}"; do
  declare -F "step_${step//-/_}" >/dev/null
  eval "step_${step//-/_}() { echo $step >>build/ran; }"
done
"""

    def test_each_mode_has_exactly_its_steps(self):
        self.environment["CAF_GOSSIP_CAF_1_PREFIX"] = str(self.root / "build/caf")
        self.write("build/caf/include/caf/actor_system.hpp", "")
        documents = "format scripts layers seam links site recipes api-listing api-docs"
        library = "libraries install manual purity chaos discovery entities effects sagas"
        plain = f"bootstrap test lint decoders {documents}"
        release = (f"bootstrap {library} sanitize-core sanitize-cluster sanitize-actors caf-1-manual "
                   "faults transactions saga-faults upgrade")
        self.assertCountEqual(self.steps_run(), plain.split())
        self.assertCountEqual(self.steps_run("--release"), release.split())
        changed = "sanitize-stores sanitize-caf-0"
        others = set(self.output(".ci/run", "--list").split()) - set(f"{plain} {release} {changed}".split())
        self.assertCountEqual(self.steps_run("--nightly"), [*others, *f"bootstrap test lint {library}".split()])

    def test_each_step_is_documented_and_each_of_a_release_has_its_cost(self):
        def names_in_tables(text):
            return {name.strip() for cell in re.findall(r"(?m)^\|(.*?)\|", text) for name in cell.split(",")}

        steps = (ROOT / ".ci/README.md").read_text().partition("\n## Steps\n")[2]
        costs = (ROOT / "docs/internals/measurements.md").read_text().partition("\n## Build times\n")[2]
        self.assertLessEqual(set(self.output(".ci/run", "--list").split()), names_in_tables(steps))
        self.assertLessEqual(set(self.output(".ci/run", "--release", "--list").split()), names_in_tables(costs))

    def test_release_needs_caf_1(self):
        for steps in (), ("sanitize-actors",):
            self.assertIn("CAF_GOSSIP_CAF_1_PREFIX", self.output(".ci/run", "--release", *steps, status=2))

    def test_a_change_runs_the_steps_of_its_directories(self):
        self.release()
        self.assertEqual(self.steps_run("--changed"), [])
        self.assertIn("no slow step", self.printed)
        self.write("actors/remoting/links/new.cpp", "")
        self.assertCountEqual(self.steps_run("--changed"), ["bootstrap", "sanitize-actors", "faults", "upgrade"])
        first = self.commit()
        self.write("simulator/tables/new.cpp", "")
        self.write("simulator/README.md", "")
        self.assertCountEqual(self.steps_run(f"--changed={first}"), ["bootstrap", "tables"])
        self.assertIn("sanitize-actors", self.steps_run("--changed"))

    def test_without_caf_1_a_change_is_refused_with_the_command_for_its_other_steps(self):
        self.release()
        self.write("README.md", "")
        self.assertTrue(self.output(".ci/run", "--changed", status=2).endswith(": .ci/run manual\n"))

    def test_a_deleted_file_counts(self):
        source = self.write("tools/gossip_sim/old.cpp", "")
        self.release()
        source.unlink()
        self.assertIn("chaos", self.steps_run("--changed"))

    def test_a_change_in_an_unlisted_place_selects_the_release_check(self):
        self.release()
        self.write("new_directory/new.cpp", "")
        self.assertEqual(self.output(".ci/run", "--changed", "--list"), self.output(".ci/run", "--release", "--list"))

    def test_refuses_an_unknown_commit(self):
        self.release()
        self.assertIn("no commit 'absent'", self.output(".ci/run", "--changed=absent", status=2))

    def test_the_table_of_changes_names_only_existing_steps_and_paths(self):
        steps = self.output(".ci/run", "--list").split()
        for patterns, affected in re.findall(r"(?m)^([^#\n].*):(.*)$", (ROOT / ".ci/affected.txt").read_text()):
            self.assertLessEqual(set(affected.split()), {*steps, "--release"})
            for pattern in patterns.split():
                self.assertTrue(any(ROOT.glob(pattern)), pattern)


class RealSweeps(Steps):
    """The real steps of the simulator, with a simulator that records its seeds."""

    steps = (ROOT / ".ci/steps.sh").read_text() + "build() { :; }\nstep_bootstrap() { :; }\n"

    def seeds(self, *options, **environment):
        self.write_program("build/release/tools/gossip_sim", 'echo "$*" >>build/ran')
        self.write_program("tests/simulation/planted_faults.py", "true")
        found = {}
        for call in self.steps_run(*options, "chaos", "discovery", "entities", "effects", "sagas", **environment):
            scenario, first, count = re.fullmatch(r"--scenario (\w+) --seed (\d+) --seeds (\d+)", call).groups()
            found[scenario] = sorted([*found.get(scenario, []), *range(int(first), int(first) + int(count))])
        return found

    def test_a_release_has_the_same_seeds_on_any_machine(self):
        counts = {"chaos": 100, "discovery": 300, "entities": 500, "outages": 100, "effects": 500, "backlog": 216,
                  "sagas": 500, "seats": 300}
        for jobs in "2", "7":
            self.assertEqual(self.seeds("--release", CAF_GOSSIP_JOBS=jobs),
                             {scenario: list(range(1, 1 + count)) for scenario, count in counts.items()})

    def test_the_night_has_more_seeds(self):
        counts = {"chaos": 1000, "discovery": 6000, "entities": 10000, "outages": 2000, "effects": 10000,
                  "backlog": 216, "sagas": 10000, "seats": 3000}
        self.assertEqual(self.seeds("--nightly", CAF_GOSSIP_SEED="700"),
                         {scenario: list(range(700, 700 + count)) for scenario, count in counts.items()})


if __name__ == "__main__":
    unittest.main()
