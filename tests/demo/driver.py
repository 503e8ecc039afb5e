#!/usr/bin/env python3
"""Runs an example as a cluster whose nodes join, leave and are killed, and checks the result.

usage: driver.py PROGRAM [OPTION...]    The program's name selects the scenario. Each node gets the options.
"""

import collections
import concurrent.futures
import contextlib
import http.client
import json
import pathlib
import shutil
import sys
import time

from processes import TIMEOUT, Cluster, Failure, check

EXAMPLES = pathlib.Path(__file__).resolve().parents[2] / "examples"


def least_loaded(cluster):
    nodes = [cluster.start(f"--jobs={jobs}", f"--gossip.node-id=node-{number}")
             for number, jobs in enumerate((7, 2, 5), 1)]
    for node in nodes:
        print(picked := node.expect("picked .*")[0])
        check(picked, "picked node-2")


def worker_pool(cluster):
    client = cluster.start()
    workers = [cluster.start("--worker", f"--gossip.node-id=worker-{number}") for number in (1, 2, 3)]
    client.run_rounds(1)
    client.run_rounds(2, meanwhile=workers[1].kill)
    client.finish(r"(worker-\d handled \d+ requests\n){3}\d+ requests failed fast and were retried")
    workers[0].leave()


def sessions(cluster):
    users = cluster.start()
    hosts = []
    for _ in range(3):
        users.run_rounds(5, meanwhile=lambda: hosts.append(cluster.start()))
    users.run_rounds(5, meanwhile=hosts[0].leave)
    users.run_rounds(5)
    users.run_rounds(5, meanwhile=hosts[1].kill)
    print("3 nodes joined, one left, and one was killed")
    users.finish("3000 clicks of 100 users: 0 wrong totals")


def device_twins(cluster):
    fleet, leaving, killed = (cluster.start() for _ in range(3))
    for change in (cluster.start, leaving.leave, killed.kill):
        fleet.run_rounds(1)
        change()
    print("one node joined, one left, and one was killed")
    fleet.finish(r"(\d+) of \1 alarms fired")


def bank(cluster):
    tellers = cluster.start()
    hosts = [cluster.start() for _ in range(3)]

    def kill_oldest():
        time.sleep(0.05)  # Transfers are in flight by then.
        hosts.pop(0).kill()

    for _ in range(5):
        tellers.run_rounds(1, meanwhile=kill_oldest)
        hosts.append(cluster.start())
    for host in hosts:
        host.kill()  # Now only the database has the accounts.
    for _ in range(3):
        cluster.start()
    print("8 hosts were killed")
    tellers.finish("1000 transfers, 40 expired orders: the total is 2000")


def call(node, method, path, body, key):
    """Repeats the request with its key while the outcome is unknown, as any HTTP client should."""
    deadline = time.monotonic() + TIMEOUT
    while (response := node.http(method, path, body, key))[0] == 503 and time.monotonic() < deadline:
        time.sleep(0.2)
    return response


def show_call(node, method, path, body=None, key=None):
    status, result = call(node, method, path, body, key or path)
    print(" ".join(filter(None, [method, path, body and json.dumps(body), key and f"(Idempotency-Key: {key})"])))
    print(f"    {status} {json.dumps(result)}")
    return status, result


def await_stock(node, product, count):
    deadline = time.monotonic() + TIMEOUT
    while node.http("GET", f"/stock/{product}")[1].get("available") != count and time.monotonic() < deadline:
        time.sleep(0.2)
    check(show_call(node, "GET", f"/stock/{product}")[1].get("available"), count)


def sell_out(survivor, victim):
    """Customers call the victim, and repeat a request at the survivor if its outcome is unknown."""
    def post(path, body=None):
        with contextlib.suppress(OSError, http.client.HTTPException):
            if (status := victim.http("POST", path, body, key=path)[0]) != 503:
                return status
        return call(survivor, "POST", path, body, key=path)[0]

    def buy(user):
        check(post(f"/carts/{user}", {"product": "lamp", "count": 1}), 200)
        status = post(f"/orders/{user}", {"user": user, "products": ["lamp"]})
        return post(f"/orders/{user}/payment") if status == 200 else status

    check(post("/stock/lamp", {"count": 30, "price": 900}), 200)
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        purchases = [pool.submit(buy, f"user-{number}") for number in range(40)]
        purchases[9].result()
        victim.kill()
    check(collections.Counter(purchase.result() for purchase in purchases), {200: 30, 409: 10})
    print("-- 40 customers competed for 30 lamps while their node was killed: 30 paid, 10 were refused")
    await_stock(survivor, "lamp", 0)


def shop(cluster):
    cluster.command.append("--http-port=0")
    # The lowest node id coordinates the transactions, so both kills hit a coordinator.
    survivor, second, first = (cluster.start(f"--gossip.node-id={name}") for name in "cba")
    show_call(first, "POST", "/stock/book", {"count": 5, "price": 1200})
    show_call(first, "POST", "/carts/anna", {"product": "book", "count": 2})
    checkout = ("POST", "/orders/1", {"user": "anna", "products": ["book"]}, "7f3a")
    reserved = 200, {"status": "reserved", "user": "anna", "items": {"book": 2}, "total": 2400}
    check(show_call(first, *checkout), reserved)
    print("-- That node is killed. The same request to another node gets the same response")
    first.kill()
    check(show_call(second, *checkout), reserved)
    check(show_call(second, "POST", "/orders/1/payment")[1].get("status"), "paid")
    await_stock(second, "book", 3)
    sell_out(survivor, second)

    print("-- A reservation of 2 s expires, although the only node is killed and restarted")
    survivor.leave()
    cluster.seeds = []
    cluster.command.append("--reservation-seconds=2")
    node = cluster.start()
    show_call(node, "POST", "/carts/ben", {"product": "book", "count": 3})
    check(show_call(node, "POST", "/orders/2", {"user": "ben", "products": ["book"]})[0], 200)
    node.kill()
    cluster.seeds = []
    node = cluster.start()
    await_stock(node, "book", 3)
    check(show_call(node, "POST", "/orders/2/payment"), (409, {"error": "the reservation has expired"}))


def observables(cluster):
    shutil.copy(EXAMPLES / "caf_1/observables/caf-application.conf", cluster.directory)
    first = cluster.start()
    first.expect("observing")
    cluster.start()
    first.finish("anna has paid 350")


def main(program="", *options):
    scenarios = {scenario.__name__: scenario
                 for scenario in (bank, device_twins, least_loaded, observables, sessions, shop, worker_pool)}
    name = pathlib.Path(program).name
    if name not in scenarios:
        sys.exit(f"{__doc__}\nPROGRAM is the path of one of: {', '.join(scenarios)}")
    scheduler = [] if name == "observables" else ["--scheduler.policy=sharing"]  # It has a configuration file.
    try:
        with Cluster(program, *scheduler, *options) as cluster:
            scenarios[name](cluster)
    except Failure as failure:
        sys.exit(f"{name}: {failure}")


if __name__ == "__main__":
    main(*sys.argv[1:])
