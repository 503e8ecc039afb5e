#!/usr/bin/python3
"""Restarts two of the three members of each release from their state directories, with today's code and no seeds.

The directories name fixed ports, so the test runs in a network namespace of its own."""
import argparse
import concurrent.futures
import contextlib
import json
import pathlib
import shutil
import sys
import tempfile

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from contents import expect  # noqa: E402
from namespaces import enter_namespaces  # noqa: E402
from node import Node, wait_for  # noqa: E402
from skipping import require_programs  # noqa: E402

HERE = pathlib.Path(__file__).resolve().parent
PORTS = {"a": 7001, "b": 7002, "c": 7003, "d": 7004}
TABLE_ROWS = "anna=[1, -2];token;12"


def start(program, root, name, *options):
    """A configured id is kept although the directory is a copy."""
    return Node(program, [f"--gossip.state-dir={root / name}", f"--gossip.node-id={name}",
                          f"--gossip.port={PORTS[name]}", "--gossip.security-trust=pinned",
                          "--gossip.in-partition=majority", f"--sqlite={root}/states.db", *options])


def read_json(path):
    return json.loads(path.read_text()) if path.exists() else {}


def pinned_keys(saved_node):
    """Omits the key of the dead member, which expires."""
    return {peer: pin["key"] for peer, pin in saved_node["keys"].items() if peer != "d"}


def dead_members(node):
    return [member["id"] for member in node.admin("/v1/members?dead=true") if member["status"] == "dead"]


def has_saved_cluster(directory):
    voters = read_json(directory / "voters.json")
    has_keys = {"a", "b", "c"} - {directory.name} <= set(read_json(directory / "node.json").get("keys", ()))
    return (has_keys and read_json(directory / "deaths.json").get("deaths")
            and voters and len(voters["committed"]["voters"]) == 3 and not voters["proposals"])


def write(program, saved, root):
    """Copies the directories of running members, which a crash would leave. The member d is dead."""
    with contextlib.ExitStack() as nodes:
        members = []
        for name in PORTS:
            members.append(nodes.enter_context(start(program, root, name, '--gossip.seeds=["127.0.0.1:7001"]')))
            members[-1].await_ready()
        wait_for("all members know each other", lambda: all(node.admin("/v1/node")["members"] == 4 for node in members))
        members[3].process.kill()
        for member in members[:2]:
            member.run("tables read")
        members[0].run("tables write")
        wait_for("all members have saved the cluster", lambda: all(has_saved_cluster(root / name) for name in "abc"))
        for name in "ab":
            shutil.copytree(root / name, saved / name)


def check(program, saved, root):
    for name in "ab":
        shutil.copytree(saved / name, root / name)
        (root / name).chmod(0o700)
        (root / name / "origin").unlink(missing_ok=True)  # The directory has moved, and is no clone.
        (root / name / "identity.key").chmod(0o600)
    # Only saved voters let two members run entities before a third has joined.
    expected_members = 3 if (saved / "a/voters.json").exists() else 2
    with contextlib.ExitStack() as stack:
        nodes = {name: stack.enter_context(start(program, root, name, f"--gossip.bootstrap-expect={expected_members}"))
                 for name in "ab"}
        for name, node in nodes.items():
            node.await_ready()
            before, path = read_json(saved / name / "node.json"), root / name / "node.json"
            wait_for("the members find each other", lambda: node.admin("/v1/node")["members"] == 2)
            wait_for("entities run", lambda: node.attempt("call - account anna show").startswith("ok "))
            node.call(f"account anna deposit {name} 1")
            wait_for("node.json is saved", lambda: read_json(path)["incarnation"] > before["incarnation"])
            expect(pinned_keys(read_json(path)), pinned_keys(before))
            expect((root / name / "identity.pub").read_text(), (saved / name / "identity.pub").read_text())
            expect(list((root / name).glob("*.unusable*")), [])
            if (saved / name / "deaths.json").exists():
                expect(dead_members(node), ["d"])
        expect(nodes["a"].call("account anna show"), "2;a;b")
        if (saved / "a/limits.table").exists():
            with concurrent.futures.ThreadPoolExecutor() as pool:  # A table loads once both have opened it.
                expect(list(pool.map(lambda node: node.run("tables read"), nodes.values())), [TABLE_ROWS] * 2)
            expect(list(root.glob("*/*.unusable*")), [])


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", help="stored_node")
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--write", metavar="VERSION", help="add the directories of this release instead")
    mode.add_argument("--roll-back-to", metavar="PROGRAM", help="the last release's stored_node opens today's data")
    arguments = parser.parse_args()
    require_programs("setpriv")
    enter_namespaces()
    if arguments.write:
        with tempfile.TemporaryDirectory() as root:
            write(arguments.program, HERE / arguments.write / "state", pathlib.Path(root))
        return
    releases = sorted(HERE.glob("*/state"))
    assert releases, "no release has a state directory"
    with tempfile.TemporaryDirectory() as scratch:
        today = pathlib.Path(scratch, "today/state")
        write(arguments.program, today, pathlib.Path(scratch))
        for saved in [today] if arguments.roll_back_to else [*releases, today]:
            with tempfile.TemporaryDirectory() as root:
                check(arguments.roll_back_to or arguments.program, saved, pathlib.Path(root))
            print(f"{saved.parent.name}: ok", flush=True)


if __name__ == "__main__":
    main()
