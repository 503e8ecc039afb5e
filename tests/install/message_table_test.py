#!/usr/bin/env python3
"""Turns the tables of the message reference into C++ assertions, and compiles them.

usage: message_table_test.py COMPILER [ARGUMENT...]

The assertions cover each request's fields with their types and order, its response, its error codes and its handle,
and that the page lists all requests of each handle. A second compilation must report each fault that is planted in
the page.
"""

import collections
import pathlib
import re
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
PAGE = ROOT / "docs/reference/messages.md"
HANDLES = ROOT / "actors/include/caf_gossip/actor_handles.hpp"
# scripts/api_docs checks the requests of this handle.
OTHER_HANDLES = {"actor_directory_handle"}

PROLOGUE = """
#include <cstddef>
#include <type_traits>

#include <caf_gossip/messages.hpp>
#include <caf_gossip/replicated_data.hpp>
#include <caf_gossip/transport_actor.hpp>

using namespace std;
using std::chrono::milliseconds;

namespace caf_gossip::message_table {

template <class Signature, class... Signatures>
constexpr bool accepts(const caf::typed_actor<Signatures...>*) {
  return (is_same_v<Signature, Signatures> || ...);
}

template <class... Signatures>
constexpr size_t count_signatures(const caf::typed_actor<Signatures...>*) {
  return sizeof...(Signatures);
}

template <class Handle>
constexpr const Handle* handle = nullptr;
"""

# Each has a text of the page, its replacement, and what the compiler must then say.
FAULTS = [
    ("`get_state{string key}`", "`get_state{int key}`", "get_state::key is no int"),
    ("`get_map_state{string key, string map_key}`", "`get_map_state{string map_key, string key}`",
     "get_map_state::map_key is not before key"),
    ("`remove_state{string key}`", "`remove_state{}`", "remove_state has fields"),
    ("| `map_state_keys` |", "| `vector<string>` |", "gossiper_handle lacks get_map_keys -> vector<string>"),
    ("| `get_quarantine{}` |", "| |", "the page lacks a request of membership_coordinator_handle"),
    ("`reload_keys{}`", "`get_event_stats{}`", "node_actor_handle lacks get_event_stats -> void"),
    ("`state_not_found`", "`no_such_code`", "no_such_code"),
    ("`label_map = map<string, string>`", "`label_map = map<string, int>`", "label_map is no map<string, int>"),
    ("node_id member, string key}`", "node_id member}`", "get_member_state"),
]


def code_spans(cell):
    return re.findall(r"`([^`]+)`", cell)


def rows(page):
    """Yields the cells of each table row, after the first cell of its table's header."""
    for header, body in re.findall(r"^\|([^|\n]*)\|.*\n\|[-|]+\n((?:\|.*\n)+)", page, re.MULTILINE):
        for line in body.splitlines():
            yield header.strip(), line.split("|")[1:-1]


def assertion(condition, message):
    return f'static_assert({condition}, "{message}");'


def split_fields(text):
    """Splits at the commas outside of angle brackets."""
    fields = []
    for piece in filter(None, text.split(", ")):
        if fields and fields[-1].count("<") > fields[-1].count(">"):
            fields[-1] += ", " + piece
        else:
            fields.append(piece)
    return fields


def type_assertions(declaration):
    """For `name = type`, or for `name{type field, ...}`, whose list is complete unless it ends with an ellipsis."""
    if alias := re.fullmatch(r"(\w+) = (.+)", declaration):
        yield assertion(f"is_same_v<{alias[1]}, {alias[2]}>", f"{alias[1]} is no {alias[2]}")
        return
    if not (struct := re.fullmatch(r"(\w+)\{(.*?)(, …)?\}", declaration)):
        sys.exit(f"{PAGE}: cannot read '{declaration}'; expected NAME{{TYPE FIELD, ...}} or NAME = TYPE")
    name, fields = struct[1], [field.rsplit(" ", 1) for field in split_fields(struct[2])]
    names = [field for _, field in fields]
    for field_type, field in fields:
        yield assertion(f"is_same_v<decltype({name}::{field}), {field_type}>", f"{name}::{field} is no {field_type}")
    for first, second in zip(names, names[1:]):
        yield assertion(f"offsetof({name}, {first}) < offsetof({name}, {second})",
                        f"{name}::{first} is not before {second}")
    if not fields:
        yield assertion(f"is_empty_v<{name}>", f"{name} has fields")
    elif not struct[3]:
        yield f"inline void bind_all_fields(const {name}& whole) {{ const auto& [{', '.join(names)}] = whole; }}"


def generate(page):
    lines, requests, errors = [PROLOGUE], collections.defaultdict(set), set()
    for header, cells in rows(page):
        if not (header == "type" or header.startswith("request to")) or not code_spans(cells[0]):
            continue
        [declaration] = code_spans(cells[0])
        lines += type_assertions(declaration)
        for handle in code_spans(header):
            request, [response] = declaration.partition("{")[0], code_spans(cells[1])
            requests[handle].add(request)
            errors.update(code_spans(cells[2]))
            lines.append(assertion(f"accepts<compat::signature<{request}, {response}>>(handle<{handle}>)",
                                   f"{handle} lacks {request} -> {response}"))
    handles = set(re.findall(r"^using (\w+_handle) =", HANDLES.read_text("utf-8"), re.MULTILINE))
    for handle in sorted((handles - OTHER_HANDLES) | set(requests)):
        lines.append(assertion(f"count_signatures(handle<{handle}>) == {len(requests[handle])}",
                               f"the page lacks a request of {handle}"))
    # A cell of errors may refer to another request.
    lines += [f"constexpr auto code_{code} = errc::{code};" for code in sorted(errors.difference(*requests.values()))]
    return "\n".join([*lines, "}", ""])


def compile_page(command, page):
    return subprocess.run([*command, "-std=c++20", "-fsyntax-only", "-w", "-x", "c++", "-"], input=generate(page),
                          text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)


def main(command):
    page = PAGE.read_text("utf-8")
    if (result := compile_page(command, page)).returncode != 0:
        sys.exit(f"{result.stdout}\n{PAGE} does not match the headers")
    for text, replacement, _ in FAULTS:
        if text not in page:
            sys.exit(f"cannot plant a fault: {PAGE} lacks '{text}'")
        page = page.replace(text, replacement, 1)
    output = compile_page(command, page).stdout
    diagnostics = "\n".join(line for line in output.splitlines() if "error" in line or "note" in line)
    if missed := [message for _, _, message in FAULTS if message not in diagnostics]:
        sys.exit(f"{output}\nthe compiler did not report these planted faults: {missed}")
    print(f"{PAGE.name} matches the headers, and {len(FAULTS)} planted faults are found")


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    main([argument for argument in sys.argv[1:] if argument])
