#!/usr/bin/env python3
"""Plants faults in a copy of the core, and requires that seeds of a scenario catch each of them.

Usage: planted_faults.py BUILD sagas|seats, where BUILD is a Ninja directory with a static gossip_sim.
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
SEEDS_MAX = 1000

# `code` goes before the first statement of `function`. `symptom` is a part of the violation.
Fault = collections.namedtuple("Fault", "name function code symptom")
SAGA_FAULTS = [
    Fault("a dropped step without a report", "bool unfinished_work::begin(",
          "if (!mark.receiver) return true;", "has dropped a step without a report"),
    Fault("a call before its commit", "std::optional<turn_result> entity_turn::add_output(",
          "if (output.is_barrier) { turn_result early; early.outputs.push_back(std::move(output)); return early; }",
          "has made a call before its commit"),
    Fault("a committed call only in memory", "void nested_call::store(",
          "return;", "has lost a committed call"),
    Fault("a reminder that ignores the inbox", " wakeup_driver::probe_responses(",
          "return no_wake;", "has a deadline that overtakes the stored response"),
    Fault("a stuck key", "void work_table::follow_tentative(",
          "if (work.key && !changes) work.mark = mark_status::reported; changes |= work.key != nullptr;",
          "has a key that no retry can finish"),
    Fault("a timeout passed on as a refusal", "work_verdict judge_durable_result(",
          "return {};", "is refused after an unknown outcome"),
    Fault("a loan during an ordinary await", "bool may_suspend(",
          "return true;", "has seen its state change during an await"),
    Fault("another derived key in a repetition", " work_table::number_call(",
          "static unsigned calls = 0; return ++calls;", "has repeated"),
    Fault("another key for each attempt of a service", "std::string key_of_call(",
          "static unsigned calls = 0; return std::to_string(++calls);", "should have 'card' once"),
    Fault("an undelivered repetition taken for a refusal", " nested_call::end(",
          "has_shared_key_ = false;", "had no effect"),
    Fault("an undelivered plain request passed on after a commit", "bool passes_on_doubt(",
          "if (facts.result->is_not_run && facts.status == work_status::committed) return false;",
          "is refused after an unknown outcome"),
    Fault("a loan after a factory's failed commit", "void loan_table::forget_factory(",
          "return;", "whose factory has not run"),
    Fault("retries in waves, as in 0.6.0", "time_point end_of_call_backoff(",
          "const auto pause = message_history::doubled(failures - 1, limit);"
          "return now + pause - (now + pause).time_since_epoch() % (pause / 4);", "has left the quota"),
    Fault("a handoff without leases", "void call_queue::add_call(",
          "may_be_leased = false;", "has exceeded its concurrency"),
    Fault("a rate limit in one host's memory", "std::string start_permit::lease_name(",
          "if (prefix == rate_lease_prefix) return holder_;", "has exceeded its rate limit"),
    Fault("a running attempt taken for none", "void call_withdrawals::add_refusal(",
          "if (call.last_error.empty()) return writer_.add(call.id, {call.sender, shard_of(call.sender.key, shards_),"
          " response_to(call.payload, encode_refusal({errc::withdrawn, {}}))});", "its charge had no attempt"),
    Fault("an ignored withdrawal", "bool call_withdrawals::maybe_refuse(",
          "return false;", "has lost the withdrawal"),
    Fault("a purge that removes each due tombstone, as in 0.6.0", "bool erasure_search::may_remove(",
          "return true;", "a finished purge has left the id"),
    Fault("a purge that overlooks reply tokens", " erasure_search::add_record(",
          "return {};", "in the record of porter"),
]
SEAT_FAULTS = [
    Fault("an absent member without a seat", "bool attendance::counts_majority(", "return true;", "responds with"),
    Fault("a witness without a memory", "bool voting_member::remembers(", "return true;", "violation with"),
    Fault("shards that start without a listed host", "bool host_listing::update(",
          "*this = {}; return false;", "responds with"),
    Fault("a confirmation by a minority", "bool waiters::is_confirmed(",
          "return is_stored_here(through);", "confirmed"),
    Fault("pruning and folding beside an absent seat", "settled_writes inbound::settled(",
          "return {[](dot) { return true; }, unix_time::max()};", "confirmed"),
    Fault("a replica that is ready before it has caught up", "bool replica::is_catching_up(",
          "return false;", "confirmed"),
    Fault("a lone founder", "bootstrap::progress bootstrap::next_stage(",
          "if (node_.now >= survivor_deadline(node_.self.incarnation)) return {bootstrap_stage::done};",
          "founds a cluster alone"),
    Fault("a singleton without a lease and a margin", "bool singleton_rule::holds_majority(",
          "return true;", "the singleton also runs"),
]
# The libraries that have the planted functions, and the faults.
SCENARIOS = {"sagas": (["caf_gossip_entity_core"], SAGA_FAULTS),
             "seats": (["caf_gossip_entity_core", "caf_gossip_core"], SEAT_FAULTS)}


def read_unit(path):
    """Returns the text of a translation unit, with the sources that it merges."""
    return re.sub(r'#include "(.+\.cpp)"', lambda match: (ROOT / match[1]).read_text(), path.read_text())


def plant_faults(units, faults):
    for number, fault in enumerate(faults, 1):
        if sum(text.count(fault.function) for text in units) != 1:
            sys.exit(f"cannot plant {fault.name}: expected '{fault.function}' once")
        index, text = next((index, text) for index, text in enumerate(units) if fault.function in text)
        body = text.index("{\n", text.index(fault.function)) + 2
        units[index] = f"{text[:body]}if (planted == {number}) {{ {fault.code} }}\n{text[body:]}"
    selector = '#include <cstdlib>\nstatic const int planted = std::atoi(std::getenv("PLANTED"));\n'
    return [selector + text for text in units]


def build(tree, scratch, libraries, faults):
    """Replaces whole libraries, because an optimized caller relies on the code and the registers of its callee."""
    commands = subprocess.check_output(["ninja", "-t", "commands", "gossip_sim"], cwd=tree, text=True).splitlines()
    compilations = [shlex.split(line) for line in commands
                    if " -c " in line and any(f"{library}.dir" in line for library in libraries)]
    units = plant_faults([read_unit(tree / command[-1]) for command in compilations], faults)
    objects = []
    for number, (command, text) in enumerate(zip(compilations, units)):
        source = scratch / f"planted_{number}.cpp"
        source.write_text(text)
        objects.append(source.with_suffix(".o"))
        subprocess.run([*command[:command.index("-MD")], "-O0", "-w", "-o", objects[-1], "-c", source],
                       cwd=tree, check=True)
    program = scratch / "gossip_sim"
    link = shlex.split(commands[-1].split("&&")[1])
    link[link.index("-o") + 1] = program
    archives = tuple(f"lib{library}.a" for library in libraries)
    first = next(index for index, word in enumerate(link) if str(word).endswith(archives))
    link[first:] = [*objects, *(word for word in link[first:] if not str(word).endswith(archives))]
    subprocess.run(link, cwd=tree, check=True)
    return program


def run_seed(program, scenario, fault_number, seed):
    return subprocess.run([program, "--scenario", scenario, "--seed", str(seed)], text=True,
                          env={**os.environ, "PLANTED": str(fault_number)},
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)


def check(program, scenario, faults):
    for number, fault in enumerate(faults, 1):
        failing = (seed for seed in range(1, SEEDS_MAX + 1)
                   if fault.symptom in run_seed(program, scenario, number, seed).stdout)
        seed = next(failing, None)
        if seed is None:
            sys.exit(f"{SEEDS_MAX} seeds do not catch {fault.name}")
        if run_seed(program, scenario, 0, seed).returncode != 0:
            sys.exit(f"seed {seed} also fails without {fault.name}")
        print(f"seed {seed} catches {fault.name}", flush=True)


if __name__ == "__main__":
    if len(sys.argv) != 3 or sys.argv[2] not in SCENARIOS:
        sys.exit(__doc__)
    planted_libraries, planted_faults = SCENARIOS[sys.argv[2]]
    with tempfile.TemporaryDirectory() as directory:
        check(build(pathlib.Path(sys.argv[1]), pathlib.Path(directory), planted_libraries, planted_faults),
              sys.argv[2], planted_faults)
