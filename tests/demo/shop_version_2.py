#!/usr/bin/env python3
"""Derives the next release from the shop's sources: a stock counts its restocks, and a charge has a currency.

usage: shop_version_2.py SOURCE_DIRECTORY OUTPUT_DIRECTORY

That release sets its new fields while the file `new_fields` exists, and omits `message_versions` with `undeclared`.
"""

import pathlib
import sys

CHANGES = {
    "#include <functional>": "#include <filesystem>\n#include <functional>\n#include <caf_gossip/message_versions.hpp>",
    "// Messages": """
inline bool sets_new_fields() { return std::filesystem::exists("new_fields"); }
struct stock_state : stock { int restocks = 0; };
auto inspect(auto& f, stock_state& x) {
  return fields(f, x, "available", x.available, "price", x.price, added_in<2>("restocks", x.restocks, 0));
}""",
    "stateful_pointer<stock>": "stateful_pointer<stock_state>",
    "participant<stock>": "participant<stock_state>",
    "unsold.count; },\n          [&state](show) {": "unsold.count; },\n[&state](show) -> stock {",
    "return state = {": "state.restocks += sets_new_fields() ? 1 : 0;\nreturn static_cast<stock&>(state) = {",
    "cents = 0; };": 'cents = 0; std::string currency = "EUR"; };',
    "x.cents)": 'x.cents, added_in<2>("currency", x.currency, "EUR"))',
    "state.total}": 'state.total, sets_new_fields() ? "USD" : "EUR"}',
    "<< request.cents": "<< request.cents << ' ' << request.currency",
    "  config() {": """config() {
if (!std::filesystem::exists("undeclared")) {
  or_throw(caf_gossip::message_versions<shop::charge>());
}""",
}


def main():
    source, output = map(pathlib.Path, sys.argv[1:])
    files = {path.name: path.read_text() for path in (source / "main.cpp", *source.glob("*.hpp"))}
    for old, new in CHANGES.items():
        if not any(old in text for text in files.values()):
            sys.exit(f"the shop no longer contains {old!r}; update {__file__}")
        files = {name: text.replace(old, new) for name, text in files.items()}
    output.mkdir(parents=True, exist_ok=True)
    for name, text in files.items():
        (output / name).write_text(text)


if __name__ == "__main__":
    main()
