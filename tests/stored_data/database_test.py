#!/usr/bin/python3
"""Opens the database of each release with today's code, completes its open work, and checks every state."""
import argparse
import concurrent.futures
import contextlib
import json
import pathlib
import sys
import tempfile
import traceback

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from contents import CONTENTS, expect  # noqa: E402
from databases import Postgres, Sqlite  # noqa: E402
from node import Node, wait_for  # noqa: E402
from postgres_server import PostgresServer, missing_postgres  # noqa: E402
from skipping import require_programs, skip_script  # noqa: E402

HERE = pathlib.Path(__file__).resolve().parent
TODAY = (sys.maxsize,)


def parse_release(text):
    return tuple(map(int, text.split(".")))


def contents_of(release, facts):
    return [content(release, facts) for content in CONTENTS if content.since <= release]


@contextlib.contextmanager
def running(program, database, release, *options):
    """Without a timeline, which 0.7.0 has introduced, a retention would delete the old events."""
    retention = ["--gossip.feed-retention=720h"] * (release >= (0, 7, 0))
    with Node(program, [database.option, *["--utf16"] * (not database.is_utf8()), *retention, *options]) as node:
        node.await_ready()
        yield node
        node.stop()


def write(program, database, release):
    """Returns the facts."""
    facts = {}
    database.create()
    with running(program, database, release, "--faulty") as node:
        for content in contents_of(release, facts):
            content.write(node)
    with running(program, database, release, "--gossip.wakeups-paused=true") as node:
        for content in contents_of(release, facts):
            content.leave_open(node)
    return facts


def check_states(node, states):
    listed = {f"account {entity['id']}" for entity in node.admin("/v1/entities/account")["entities"]}
    expect(sorted(listed), sorted(entity for entity in states if entity.startswith("account ")))
    for entity, state in states.items():
        expect((entity, node.call(f"{entity} show")), (entity, ";".join(map(str, state))))


def check_json(database):
    rows = "FROM caf_gossip_json WHERE type = 'account'"
    wait_for("all accounts have JSON", lambda: not database.query(f"SELECT 1 {rows} AND state IS NULL"))
    [state] = database.query(f"SELECT state {rows} AND id = 'anna'")
    assert "1234" in state and "today" in state, state


def check(program, database, release, facts):
    """Today's node uses all features, so it migrates all tables. Returns the schema."""
    contents = contents_of(release, facts)
    states = {entity: state for content in contents for entity, state in content.states.items()}
    with running(program, database, release) as node:
        for content in contents:
            content.complete(node)
        check_states(node, states)
        if database.is_utf8():
            wait_for("the inboxes are empty", lambda: not database.query("SELECT 1 FROM caf_gossip_inbox"))
            check_json(database)
            wait_for("the erasure is finished", lambda: node.run("purge") == "")
    with running(program, database, release) as node:
        check_states(node, states)
    return database.schema()


def check_all(program, store, new_database):
    def check_today():
        database = new_database("today")
        return check(program, database, TODAY, write(program, database, TODAY))

    def check_file(file):
        database = new_database(f"{file.parent.name}-{file.stem}")
        database.restore(file)
        facts = json.loads(path.read_text()) if (path := file.with_suffix(".json")).exists() else {}
        schema = check(program, database, parse_release(file.parent.name), facts)
        if database.is_utf8():  # Other files have no JSON, feed or erasure.
            expect(sorted(schema ^ checks["today"].result()), [])

    files = sorted(file for file in HERE.glob(f"*/{store}*") if file.suffix != ".json")
    assert files, f"no release has a file for {store}"
    with concurrent.futures.ThreadPoolExecutor(len(files) + 1) as pool:
        checks = {"today": pool.submit(check_today)}
        checks.update({str(file.relative_to(HERE)): pool.submit(check_file, file) for file in files})
    for name, outcome in checks.items():
        failure = outcome.exception()
        print(f"{name}: FAILED\n{''.join(traceback.format_exception(failure))}" if failure else f"{name}: ok")
    return not any(outcome.exception() for outcome in checks.values())


def check_rollback(program, release_program, database):
    """Today's node writes the content that the last release knows, and the release completes it."""
    release = max(parse_release(file.parent.name) for file in HERE.glob("*/sqlite.db"))
    check(release_program, database, release, write(program, database, release))
    print(f"rollback to {'.'.join(map(str, release))}: ok")


def add_release(program, store, database, version):
    file = HERE / version / f"{store}{database.suffix}"
    if file.exists():
        sys.exit(f"{file} exists, and a release's files must not change")
    facts = write(program, database, parse_release(version))
    file.parent.mkdir(exist_ok=True)
    database.save(file)
    file.with_suffix(".json").write_text(json.dumps(facts, indent=2) + "\n")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", help="stored_node")
    parser.add_argument("store", choices=("sqlite", "postgres"))
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--write", metavar="VERSION", help="add the files of this release instead")
    mode.add_argument("--roll-back-to", metavar="PROGRAM", help="the last release's stored_node opens today's data")
    arguments = parser.parse_args()
    require_programs("setpriv")
    if arguments.store == "postgres" and (reason := missing_postgres()):
        skip_script(reason)
    with PostgresServer() if arguments.store == "postgres" else tempfile.TemporaryDirectory() as place:
        def new_database(name):
            return Postgres(place, name) if arguments.store == "postgres" else Sqlite(pathlib.Path(place, name))

        if arguments.write:
            add_release(arguments.program, arguments.store, new_database("release"), arguments.write)
        elif arguments.roll_back_to:
            check_rollback(arguments.program, arguments.roll_back_to, new_database("rollback"))
        elif not check_all(arguments.program, arguments.store, new_database):
            sys.exit(1)


if __name__ == "__main__":
    main()
