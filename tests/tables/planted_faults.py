#!/usr/bin/env python3
"""Plants shortcuts in a copy of the tables' core, and requires that the seeds of `table_faults` catch each of them.

Usage: planted_faults.py BUILD, where BUILD is a Ninja directory with a static test_tables.
One binary has all faults, and the environment variable PLANTED selects one.
"""
import collections
import os
import pathlib
import re
import shlex
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
SOURCES = [*sorted(ROOT.glob("caf_gossip/tables/*.cpp")), *sorted(ROOT.glob("simulator/tables/*.cpp"))]
SEEDS = 300

# Each value of `edits` goes before the first statement of its function. `symptom` is a part of the violation.
Fault = collections.namedtuple("Fault", "name case symptom edits")
KEEP_ROWS = ("for (const auto& part : pull_->pages) for (const auto item : part.rows)"
             " if (!context_.state.vector().covers(item.id)) { merge_row(context_.state, item); %s }")
# The index relies on the rule that these faults break.
SKIP_DISORDER = {"void merge_row(": "if (!state.rows().dots().can_append(item.id)) return;"}
PRUNE_WRITERS = ("for (const auto id : vector_.entries()) if (id.writer != writer_ && !running.contains(id.writer)"
                 " && rows_.dots().count(id.writer) == 0) { vector_.erase(id.writer); recorded_.erase(id.writer); }")
FAULTS = [
    Fault("an interrupted pull that keeps its rows", "a_deleted*", "a deleted row has returned",
          {"void inbound::abandon_pull(": KEEP_ROWS % "", **SKIP_DISORDER}),
    Fault("an interrupted pull that advances the vector", "a_deleted*", "a write is lost",
          {"void inbound::abandon_pull(": KEEP_ROWS % "context_.state.advance(item.id);"}),
    Fault("a restart that keeps the writer id", "a_deleted*", "a write is lost",
          {"std::uint64_t seed_of_start(": "return self.address.port;"}),
    Fault("a pull without an audit", "a_deleted*", "a deleted row has returned", {"> audit_of(": "return {};"}),
    Fault("a newer base without folding", "a_total*", "a total has fallen",
          {"void adopt_base(": "take_sum(state, base); return state.accept(base, nullptr);"}),
    Fault("a push without its displaced rows", "a_deleted*", "a write is lost",
          {"void table_state::keep_for_push(": "return;"}),
    Fault("a tombstone that overtakes its row", "a_deleted*", "a deleted row has returned",
          {"bool can_apply(": "return state.vector().covers({batch.range.writer, batch.range.after});"}),
    Fault("a map that prunes its writers", "a_deleted*", "a deleted row has returned",
          {"void table_state::prune_writers(": PRUNE_WRITERS}),
    Fault("an expiry that leaves no trace", "only_time*", "a revocation has ended early",
          {"void table_state::expire(": "return remove(target);"}),
]


def plant_faults(text):
    for number, fault in enumerate(FAULTS, 1):
        for function, code in fault.edits.items():
            if text.count(function) != 1:
                sys.exit(f"cannot plant {fault.name}: expected '{function}' once")
            body = text.index("{\n", text.index(function)) + 2
            text = f"{text[:body]}if (planted == {number}) {{ {code} }}\n{text[body:]}"
    return '#include <cstdlib>\nstatic const int planted = std::atoi(std::getenv("PLANTED"));\n' + text


def build(tree, scratch):
    """The copy comes first on the linker's command line, so its definitions replace those of the libraries."""
    commands = subprocess.check_output(["ninja", "-t", "commands", "test_tables"], cwd=tree, text=True).splitlines()
    compilation = next(shlex.split(line) for line in commands if "table_simulator.dir" in line and " -c " in line)
    source = scratch / "planted.cpp"
    source.write_text(plant_faults("".join(path.read_text() for path in SOURCES)))
    planted = source.with_suffix(".o")
    subprocess.run([*compilation[:compilation.index("-MD")], "-O1", "-DNDEBUG", "-w", "-o", planted, "-c", source],
                   cwd=tree, check=True)
    program = scratch / "test_tables"
    link = shlex.split(commands[-1].split("&&")[1])
    link[link.index("-o") + 1] = program
    subprocess.run([link[0], planted, "-Wl,--allow-multiple-definition", *link[1:]], cwd=tree, check=True)
    return program


def run_seeds(program, fault_number, case):
    return subprocess.run([program, f"--run_test=table_faults/{case}", "--color_output=no"], text=True,
                          env={**os.environ, "PLANTED": str(fault_number), "CAF_GOSSIP_SEEDS": str(SEEDS)},
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)


def check(program):
    if run_seeds(program, 0, "*").returncode != 0:
        sys.exit("the seeds also fail without a fault")
    missed = []
    for number, fault in enumerate(FAULTS, 1):
        seeds = re.findall(rf"seed (\d+): {fault.symptom}", run_seeds(program, number, fault.case).stdout)
        if seeds:
            print(f"{len(seeds)} of {SEEDS} seeds, first {seeds[0]}, catch {fault.name}", flush=True)
        else:
            missed.append(f"{SEEDS} seeds do not catch {fault.name}")
    if missed:
        sys.exit("\n".join(missed))


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory() as directory:
        check(build(pathlib.Path(sys.argv[1]), pathlib.Path(directory)))
