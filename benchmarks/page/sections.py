"""The sections of docs/reference/benchmarks.md: their commands, and where each figure is in the output.

The page describes these loads in prose, so change both together.
"""

import dataclasses

from tables import Figure, OverRounds, Row, Table, Versions

# The page has two parts, which can be measured separately. Each has a block of this name for its setup.
SETUPS = MEMBERSHIP_SETUP, ACTORS_SETUP = "membership-setup", "setup"


@dataclasses.dataclass(frozen=True)
class Section:
    """Commands run in the repository's root. $build is the build directory, and $scratch an empty directory.

    A word FULL|QUICK has one value for a measurement and one for a smoke test."""
    programs: list[str]  # below $build; each file name is also a build target
    commands: list[str]
    table: Table
    setup: str = ACTORS_SETUP


WITH_DATABASE = "tests/support/postgres_server.py"


def with_range(prefix: str, unit: str = "") -> Figure:
    return Figure(rf"{prefix}#{unit} \(# to #\)", "{}" + unit + " ({}–{})")


def beside_serf(label: str, key: str, layout: str, has_variant: bool = False) -> Row:
    return [label, *(OverRounds(f"^{key}, {side}:", layout) for side in ("ours", "serf")),
            OverRounds(f"^{key}_sharing, ours:", layout) if has_variant else ""]


MEMBERSHIP = Section(
    ["tests/cluster_node", "tools/gossipd"],
    ["benchmarks/vs_serf/run --node $build/tests/cluster_node --gossipd $build/tools/gossipd "
     "--rounds 3|1 --nodes 16|3 --idle 10|1 --updates 5|1 --pause-step 0.5|2"],
    [["measurement", "caf_gossip", "serf", "caf_gossip with `sharing`"],
     beside_serf("all nodes have an update", "update_all", "{} ms", has_variant=True),
     beside_serf("all detect a killed process", "kill_all", "{} ms", has_variant=True),
     beside_serf("all see it after its restart", "restart", "{} ms", has_variant=True),
     beside_serf("the first node suspects a frozen process", "freeze_suspected", "{} ms ({}–{})"),
     beside_serf("all declare it dead", "freeze", "{} ms ({}–{})"),
     beside_serf("longest pause survived", "pause", "{} s ({}–{})"),
     beside_serf("idle traffic per node", "idle_bytes", "{} bytes/s"),
     beside_serf("idle CPU per node", "idle_cpu", "{} s/min", has_variant=True),
     beside_serf("resident memory per node", "rss", "{} MB", has_variant=True),
     beside_serf("resident memory of `gossipd`", "rss_gossipd", "{} MB")],
    MEMBERSHIP_SETUP)


def start_row(members: int, suffix: str = "") -> Row:
    return [f"{members}{suffix}", *(OverRounds(f"^seconds for {members} nodes, {side}{suffix}:", "{} s ({}–{})")
                                    for side in ("ours", "memberlist", "ours with sharing"))]


START = Section(
    ["tests/cluster_node"],
    ["benchmarks/recovery/start --node $build/tests/cluster_node --nodes 16 100 --rounds 5|1"],
    [["members", "caf_gossip", "memberlist", "caf_gossip with `sharing`"],
     start_row(16), start_row(100), start_row(100, ", from the first start")],
    MEMBERSHIP_SETUP)


def beside_mnesia(label: str, load: str, unit: str) -> Row:
    return [label, *(Figure(f"^{load}: {side}:#", "{}" + unit) for side in ("caf_gossip", "Mnesia", "tuned Mnesia")),
            with_range(f"^{load}: ratio:")]


TABLES = Section(
    ["benchmarks/vs_mnesia_node"],
    ["benchmarks/vs_mnesia/run --build $build --rounds 5|1 --rows 100000|100"],
    [["load", "caf_gossip", "Mnesia", "tuned Mnesia", "ratio"],
     beside_mnesia("one writer", "one writer, writes/s", "/s"),
     beside_mnesia("five writers overwrite", "five writers overwrite, writes/s", "/s"),
     beside_mnesia("five writers, values of 1 kB", "values of 1 kB, writes/s", "/s"),
     beside_mnesia("a sixth node joins", "join, ms", " ms"),
     beside_mnesia("local reads", "local reads/s", "/s")],
    MEMBERSHIP_SETUP)

ERLANG_LOADS = ("1 000 entities, one replica", "1 000 entities, no replica", "1 in flight", "256 in flight", "one way",
                "1 000 requests a second", "1 MiB, unencrypted", "1 MiB, encrypted")


def after_cells(label: str, count: int) -> str:
    """Matches a row of a Markdown table, up to the end of `count` cells after its label."""
    return rf"^\| {label} \|" + r"[^|]*\|" * count


def beside_erlang(load: str) -> Row:
    is_paced, defaults, cpu_times = load.endswith("a second"), f"{load}, defaults", r" \d+ /# \| \d+ /#"
    return [load, Figure(after_cells(defaults, 0) + "#", "{}/s"), Figure(after_cells(defaults, 1) + "#", "{}/s"),
            "" if is_paced else with_range(after_cells(defaults, 4)),
            Figure(after_cells(defaults, 0) + cpu_times, "{} / {}"),
            Figure(after_cells(load, 0) + cpu_times, "{} / {} CPU µs") if is_paced
            else with_range(after_cells(load, 4))]


ACTORS = Section(
    ["benchmarks/vs_erlang_node", "benchmarks/vs_erlang_tcp_node"],
    [f"benchmarks/vs_erlang/run --build $build --rounds 5|1 --milliseconds 1000|50 {tuning} "
     + " ".join(map(repr, ERLANG_LOADS)) for tuning in ("--defaults", "--policy sharing")],
    [["load", "caf_gossip", "Erlang", "ratio", "CPU µs per message, caf_gossip / Erlang", "ratio when tuned"],
     *map(beside_erlang, ERLANG_LOADS)])


def counts_row(load: str) -> Row:
    return [load, Figure(after_cells(load, 0) + "#"), Figure(after_cells(load, 1) + "#")]


COUNTS = Section(
    ["benchmarks/bench_counts_node"],
    ["benchmarks/counts --build $build"],
    [["receivers", "instructions", "allocations"],
     *(counts_row(f"1 000 {place} {kind}") for place in ("local", "remote") for kind in ("actors", "entities"))])

RECOVERY = Section(
    ["benchmarks/bench_entities"],
    [f"$build/benchmarks/bench_entities {part}" for part in ("churn 10|1", "restart", "move 100|2")],
    [["measurement", "no replica", "one replica"],
     ["failover after a kill", "", Figure(r"answers again after # ms \(median\), # ms", "{} ms, at most {} ms")],
     ["longest request in a rolling restart",
      *(Figure(rf"^copies={copies}: \d+ answers, the longest after # ms", "{} ms") for copies in (0, 1))],
     ["migration to a new host",
      *(Figure(f"^copies={copies}: # entities have moved after # ms", "{} entities in {} ms") for copies in (0, 1))],
     ["longest request in that migration",
      *(Figure(f"^copies={copies}: .* moved .* the longest after # ms", "{} ms") for copies in (0, 1))]])

MEMORY = Section(
    ["benchmarks/bench_entities", "benchmarks/bench_state_memory"],
    ["$build/benchmarks/bench_entities memory 500|5", "$build/benchmarks/bench_state_memory"],
    [["overhead of", "bytes"],
     ["an active entity", Figure(r"of which (?!1000 )\d+ run: .*, # bytes")],
     ["a passivated entity without a store", Figure("of which 1000 run: .*, # bytes")],
     ["an entry of the shared state", Figure(" 1000 members: .*, # beyond key and value")]])


def by_sender(label: str, title: str, layout: str) -> Row:
    return [label, *(Figure(rf"^Requests from {sender}.*\n(?:  .*\n)*?  {title}#", layout)
                     for sender in ("another member", "the host"))]


WRITES = Section(
    ["benchmarks/bench_durable_writes"],
    ["benchmarks/entities/durable_writes $build 5|1"],
    [["measurement", "from another member", "from the host"],
     by_sender("writes, 256 in flight", "durable writes per second, 256 in flight", "{}/s"),
     by_sender("plain SQL, 256 rows in each commit", "rows per second, 256 in each statement", "{}/s"),
     by_sender("plain SQL, one row in each commit", "statements per second, one in each transaction", "{}/s"),
     by_sender("latency, one in flight", "durable write, one in flight, us", "{} µs"),
     by_sender("latency of plain SQL", "one commit, us", "{} µs"),
     by_sender("latency without a store", "plain entity request, us", "{} µs")])


def json_row(store: str) -> Row:
    return [store, Figure(rf"with {store}:\n.*in flight#", "{}/s"), Figure(rf"with {store}:\n.*\n.*with JSON#", "{}/s")]


STORE_JSON = Section(
    ["benchmarks/bench_durable_writes"],
    ["benchmarks/entities/durable_writes $build 3|1 $scratch/states.db"],
    [["store", "writes, 256 in flight", "with `store_json`"], json_row("PostgreSQL"), json_row("SQLite")])


def beside_sql(label: str, workload: str, baseline: str) -> Row:
    return [label, Figure(f"^  {workload}, transfers/s#", "{}/s"), Figure(f"^  {baseline}, transfers/s#", "{}/s"),
            with_range(rf"^  {workload} / {baseline} \(goal: [\d.]+\)"),
            with_range(f"^  {workload}, 16 in flight / {baseline}")]


BANK = f"{WITH_DATABASE} benchmarks/entities/transactions $build {{}}"

TRANSACTIONS = Section(
    ["benchmarks/bench_transactions"],
    [f"{BANK} --only compare --rounds 3|1 --requests 10000|200"],
    [["operation", "caf_gossip", "plain SQL", "ratio", "ratio with 16 in flight"],
     ["deposit without a key", Figure("^  deposits/s#", "{}/s"), "", "", ""],
     ["deposit by keyed request", Figure("^  keyed-deposits/s#", "{}/s"), "", "", ""],
     beside_sql("transfer by durable message", "messages", "SQL"),
     beside_sql("transfer by transaction", "transactions", "SQL"),
     beside_sql("the same, one account pays all", "hot", "hot SQL")])

LARGE_STATES = Section(
    ["benchmarks/bench_transactions"],
    [f"{BANK} --only large --requests 200"],
    [["request", "mean cost"],
     ["changes one of 100 000 entries of a `stored_map`", Figure("entries: # bytes", "{} bytes of WAL")],
     ["the same after a checkpoint", Figure("checkpoint: # bytes", "{} bytes of WAL")],
     ["reads from a state of 1 MB", Figure("read of a state of 1 MB: # us", "{} µs")],
     ["the same with `read_only`", Figure("read-only of a state of 1 MB: # us", "{} µs")]])

MESSAGES = Section(
    ["benchmarks/bench_requests"],
    [f"{WITH_DATABASE} $build/benchmarks/bench_requests {{}} 3|1 40|2 100"],
    [["step", "rate"],
     ["durable message", Figure("^# messages/s", "{}/s")],
     ["durable request with its response", Figure(", # requests/s", "{}/s")]])


def compared_rates(load: str, *sides: str) -> Row:
    return [*(Figure(f"^{load}: {side}:#/s", "{}/s") for side in sides), with_range(f"^{load}: ratio:")]


def beside_dbos(label: str) -> Row:
    load = f"sagas, {label}"

    def both(figure: str) -> Figure:
        return Figure(rf"^{load}: caf_gossip:{figure}.*\n{load}: DBOS:{figure}", "{} / {}")

    return [label, *compared_rates(load, "caf_gossip", "DBOS"),
            both(".*,# commits"), both("# round trips"), both(".*,# bytes of WAL")]


SAGAS = Section(
    ["benchmarks/bench_sagas_node"],
    ["benchmarks/sagas/run.py $build dbos --rounds 5|1 --milliseconds 3000|1"],
    [["sagas", "caf_gossip", "DBOS", "ratio", "commits", "round trips", "bytes of WAL"],
     *(beside_dbos(f"{count} in flight{tuning}") for tuning in ("", ", tuned") for count in (1, 256)),
     ["version", "", Versions("^DBOS # on Node.js #", "{} on Node.js {}"), "", "", "", ""]])

POOLER = Section(
    ["benchmarks/bench_sagas_node"],
    ["benchmarks/sagas/run.py $build pooler --rounds 5|1 --milliseconds 2000|1"],
    [["load", "through pgbouncer", "direct", "ratio"],
     *([f"{label}, {count} in flight", *compared_rates(f"{workload}, {count} in flight", "pooled", "direct")]
       for label, workload in (("sagas", "sagas"), ("keyed requests", "keyed")) for count in (1, 256)),
     ["version", Versions("^pgbouncer # keeps"), "", ""],
     ["`max_prepared_statements`", Figure("keeps# prepared statements"), "", ""]])


def drain_row(heading: str) -> Row:
    details = heading + r".*\n(?:  .*\n)*?  "
    return [Figure(heading + "# messages for"), Figure(details + "# messages/s", "{}/s"),
            Figure(details + "largest host: .*, #$", "{} MiB"),
            Figure(details + "new message .*: median # s, longest # s", "{} s, at most {} s")]


BACKLOG = Section(
    ["benchmarks/bench_backlog_node"],
    ["benchmarks/backlog/run.py $build/benchmarks/bench_backlog_node --only sizes --rounds 1 --small 10000 "
     "--large 300000|12000"],
    [["backlog", "rate", "peak memory of a host", "latency of a new message"],
     drain_row("^(?=10000 messages)"), drain_row(r"^(?!10000 )(?=\d+ messages)")])

FEED = Section(
    ["benchmarks/bench_feed_node"],
    [f"benchmarks/feed/run.py $build/benchmarks/bench_feed_node --only {part}"
     for part in ("writes --writes 10000|200", "rebuild --events 100000|10000")],
    [["measurement", "result"],
     ["writes without an event", Figure("^writes: #/s plain", "{}/s")],
     ["writes with one event", Figure(", #/s with one event", "{}/s")],
     ["from a request to its event at a watcher", Figure("watcher on a client: median # ms", "{} ms")],
     ["a new follower catches up", Figure(r"^rebuild from \d+ events: #/s", "{} events/s")],
     ["`read_events`", Figure("^read_events: #/s", "{} events/s")]])

SECTIONS = {"membership": MEMBERSHIP, "start": START, "tables": TABLES, "actors": ACTORS, "counts": COUNTS,
            "recovery": RECOVERY, "memory": MEMORY, "writes": WRITES, "store-json": STORE_JSON,
            "transactions": TRANSACTIONS, "large-states": LARGE_STATES, "messages": MESSAGES, "backlog": BACKLOG,
            "sagas": SAGAS, "pooler": POOLER, "feed": FEED}
