#!/usr/bin/env python3
""".ci/run with steps that only record that they ran."""

import unittest

from checkout import ROOT, CheckoutTest

STEPS = """
quick_steps=(bootstrap beside first second) slow_steps=(slow) background_steps=(beside)
step_bootstrap() { true; }
step_beside() { [[ -z ${FAIL_BESIDE:-} ]]; }
step_first() { echo first >>build/ran; }
step_second() { eval "${FAULT:-}"; echo second >>build/ran; }
step_slow() { echo slow >>build/ran; }
"""
INTERRUPT = "kill -TERM $$; exit 1"


class Ci(CheckoutTest):
    def setUp(self):
        super().setUp()
        self.write(".ci/steps.sh", STEPS)
        self.write(".gitignore", "build\n")
        self.write("source.cpp", "")
        self.environment["GIT_CONFIG_GLOBAL"] = str(self.write("gitconfig", "[user]\nname=ci\nemail=ci@example.org\n"))
        self.output("sh", "-c", "git init && git add . && git commit -m start")

    def steps_run(self, *options, **arguments):
        record = self.write("build/ran", "")
        self.output(".ci/run", *options, **arguments)
        return record.read_text().split()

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

    def test_each_real_step_is_defined_and_documented(self):
        script = ('root=.; source "$0"; for step in "${quick_steps[@]}" "${slow_steps[@]}"; do '
                  'declare -F "step_${step//[^a-z0-9]/_}" >/dev/null; echo "$step"; done')
        steps = self.output("bash", "-ec", script, ROOT / ".ci/steps.sh").split()
        documented = {name.strip() for line in (ROOT / "CONTRIBUTING.md").read_text().splitlines()
                      if line.startswith("|") for name in line.split("|")[1].split(",")}
        self.assertIn("test", steps)
        self.assertEqual(set(steps) - documented, set())


if __name__ == "__main__":
    unittest.main()
