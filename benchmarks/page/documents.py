"""Puts the results of a run into the benchmarks page, and derives the README's headline from that page."""

from sections import SECTIONS, SETUPS
from tables import parse, read_block, render, replace_block

PAGE, README = "docs/reference/benchmarks.md", "README.md"


def updated_page(page: str, setup: str, outputs: dict[str, str | None]) -> str:
    """`outputs` has None for a failed section. A section that did not run loses its figures if its part of the page
    gets another setup, so that a part never mixes versions or machines."""
    old_setups = {block: read_block(page, block) for block in SETUPS}
    changed = {block for block in (SECTIONS[name].setup for name in outputs) if old_setups[block] != setup}
    for name, section in SECTIONS.items():
        table = render(section.table, outputs.get(name))
        if name in outputs or section.setup in changed:
            page = replace_block(page, name, table)
    for block in changed:
        page = replace_block(page, block, setup)
    return page


def headline(page: str) -> str:
    rows = {(name, label): cells for name in SECTIONS for label, *cells in parse(read_block(page, name))}

    def beside(peer: str, section: str, label: str) -> tuple[str, str]:
        return rows[section, label][0], f"{peer}: {rows[section, label][1]}"

    return render([
        ["measurement", "caf_gossip", "compared with"],
        ["16 nodes detect a killed process", *beside("serf", "membership", "all detect a killed process")],
        ["16 nodes declare a frozen process dead", *beside("serf", "membership", "all declare it dead")],
        ["requests to 1 000 entities with a replica", *beside("Erlang", "actors", "1 000 entities, one replica")],
        ["requests to a remote actor, 256 in flight", *beside("Erlang", "actors", "256 in flight")],
        ["messages of 1 MiB", *beside("Erlang", "actors", "1 MiB, unencrypted")],
        ["sagas of three steps, one at a time", *beside("DBOS", "sagas", "1 in flight")],
        ["the same, 256 in flight", *beside("DBOS", "sagas", "256 in flight")],
        ["durable writes, 256 in flight", rows["writes", "writes, 256 in flight"][0],
         "SQL, 256 rows in each commit: " + rows["writes", "plain SQL, 256 rows in each commit"][0]]])
