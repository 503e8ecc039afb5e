#!/usr/bin/env python3
"""Runs an example as a cluster whose nodes join, leave and are killed, and prints each result beside the
expected one.

usage: driver.py PROGRAM [OPTION...]    The program's name selects the scenario. Each node gets the options.
"""

import collections
import concurrent.futures
import contextlib
import http.client
import itertools
import pathlib
import shutil
import sys
import time

from processes import TIMEOUT, Cluster, Failure, Node, check, show
from timing import wait_until

EXAMPLES = pathlib.Path(__file__).resolve().parents[2] / "examples"


def members(cluster):
    greetings = {"anna": "hello", "ben": "hola", "cleo": "salut", "dan": "ciao"}
    nodes = {name: cluster.start(f"--gossip.node-id={name}", f"--greeting={greeting}")
             for name, greeting in greetings.items()}
    print("anna, ben, cleo and dan join, and each shares a greeting.")
    for name, node in nodes.items():
        show(f"members, as {name} sees them", len(node.expect(r"members:((?: \w+){4})\n")[1].split()), 4)
    for reader, writer in itertools.permutations(nodes, 2):
        greeting = nodes[reader].expect(f"{writer} says (.*)\n")[1]
        if reader == "anna":
            show(f"greeting of {writer}, as anna sees it", greeting, greetings[writer])
        check(greeting, greetings[writer])
    print("cleo leaves, and dan is killed.")
    for name, stop, expected in ("cleo", Node.leave, "left"), ("dan", Node.kill, "is dead"):
        stop(nodes.pop(name))
        for observer in "anna", "ben":
            show(f"what {observer} reports of {name}", nodes[observer].expect(f"{name} (left|is dead)\n")[1], expected)
            nodes[observer].expect(f"{name} has no greeting\n")
    show("remaining members", nodes["anna"].expect("(?s)dan is dead\n.*?members: (.*?)\n")[1], "anna ben")


def show_response(node, label, command, expected):
    """Repeats a read until the write of another node has arrived."""
    deadline = time.monotonic() + TIMEOUT
    while (response := node.execute(command)) != expected and time.monotonic() < deadline:
        time.sleep(0.05)
    show(label, response, expected)


def gateway(cluster):
    def start(name):
        # The ports are not known in advance, so bootstrap-expect stands in for a list of all seeds.
        return cluster.start(f"--gossip.node-id={name}", f"--gossip.state-dir={name}", "--gossip.bootstrap-expect=3",
                             banner="listening at")

    def await_ready(*nodes):
        wait_until("all gateways are ready", lambda: all(node.execute("status") == "ready" for node in nodes),
                   interval=0.05)

    a, b, c = map(start, "abc")
    await_ready(a, b, c)
    for malformed in ("", "revoke x", "quota acme -1"):
        check(a.execute(malformed).startswith("error: expected"), True)
    print("Gateway a sets a flag and a quota of 3, revokes a token, and has a user. b and c admit three requests.")
    for command in ("flag beta on", "quota acme 3", "revoke stolen 3600"):
        check(a.execute(command), "stored")
    a.execute("connect anna phone")
    for node in b, b, c:
        check(node.execute("request valid acme"), "admitted")
    show_response(a, "requests of the tenant, as a sees them", "usage acme", "3")
    show("a fourth request, at a", a.execute("request valid acme"), "over quota")
    show_response(c, "where the user is, as c sees it", "where anna", "phone at a")
    show("gateways that cache /logo", sum(node.execute("fetch /logo") == "content of /logo" for node in (a, b, c)), 1)
    print("a is killed, and loses its disk.")
    a.kill()
    shutil.rmtree(pathlib.Path(cluster.directory, "a"))
    show_response(c, "the user", "where anna", "offline")
    show_response(c, "the flag", "flag beta", "on")
    print("b and c leave. a starts first, and then the others.")
    for node in b, c:
        node.process.stdin.close()
        check(node.process.wait(TIMEOUT), 0)
    cluster.seeds = []
    a = start("a")
    wait_until("a misses the others", lambda: "bootstrap-expect" in a.execute("status"), interval=0.05)
    show("the revoked token, while a is alone", a.execute("request stolen acme").split(":")[0], "error")
    await_ready(a, start("b"), start("c"))
    show("the revoked token, once the others are back", a.execute("request stolen acme"), "revoked")
    show("requests of the tenant", a.execute("usage acme"), "3")
    show("the flag", a.execute("flag beta"), "on")


def least_loaded(cluster):
    nodes = [cluster.start(f"--jobs={jobs}", f"--gossip.node-id=node-{number}")
             for number, jobs in enumerate((7, 2, 5), 1)]
    print("node-1 has 7 jobs, node-2 has 2, and node-3 has 5.")
    for number, node in enumerate(nodes, 1):
        show(f"least loaded node, as node-{number} sees it", node.expect("picked (.*)")[1], "node-2")


def worker_pool(cluster):
    client = cluster.start()
    workers = [cluster.start("--worker", f"--gossip.node-id=worker-{number}") for number in (1, 2, 3)]
    client.run_rounds(1)
    client.run_rounds(2, meanwhile=workers[1].kill)
    with client.summary(r"worker-\d handled (\d+) requests\n" * 3 + r"(\d+) requests failed fast.*") as numbers:
        *handled, retries = numbers
        print(f"worker-2 was killed under load. Requests per worker: {handled}; retries: {retries}.")
        show("requests with a response", sum(handled), 300)
    workers[0].leave()


def sessions(cluster):
    users = cluster.start()
    hosts = []
    for _ in range(3):
        users.run_rounds(5, meanwhile=lambda: hosts.append(cluster.start()))
    users.run_rounds(5, meanwhile=hosts[0].leave)
    users.run_rounds(5)
    users.run_rounds(5, meanwhile=hosts[1].kill)
    print("100 users clicked while three nodes joined, one left, and one was killed.")
    with users.summary(r"(\d+) clicks of 100 users: (\d+) wrong totals") as (clicks, wrong):
        show("clicks that returned the user's correct total", clicks - wrong, 3000)


def device_twins(cluster):
    fleet, leaving, killed = (cluster.start() for _ in range(3))
    for change in (cluster.start, leaving.leave, killed.kill):
        fleet.run_rounds(1)
        change()
    print("Devices fell silent while one node joined, one left, and one was killed.")
    with fleet.summary(r"(\d+) of (\d+) alarms fired") as (fired, devices):
        show("devices with exactly one alarm", fired, devices)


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
    print("20 accounts began with 100 each. Five hosts were killed under load, and then all hosts.")
    with tellers.summary(r"(\d+) transfers, 40 expired orders: the total is (-?\d+)") as (transfers, total):
        show("acknowledged transfers", transfers, 1000)
        show("money in all accounts, after 40 orders expired", total, 2000)


def call(node, method, path, body, key, headers=None):
    """Repeats the request with its key while the outcome is unknown, as any HTTP client should."""
    deadline = time.monotonic() + TIMEOUT
    while (response := node.http(method, path, body, key, headers))[0] == 503 and time.monotonic() < deadline:
        time.sleep(0.2)
    return response


def prepare(node, path, body):
    check(call(node, "POST", path, body, key=path)[0], 200)


def show_post(node, path, body, key, expected):
    """Shows the HTTP status with the order's status, and returns the whole response."""
    status, result = call(node, "POST", path, body, key)
    show(f"POST {path} (Idempotency-Key: {key})", f"{status} {result.get('status', 'refused')}", expected)
    return result


def await_stock(node, product, count):
    deadline = time.monotonic() + TIMEOUT
    path = f"/stock/{product}"
    while (available := node.http("GET", path)[1].get("available")) != count and time.monotonic() < deadline:
        time.sleep(0.2)
    show(f"{product}s in stock", available, count)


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

    print("40 customers compete for 30 lamps while their node is killed.")
    check(post("/stock/lamp", {"count": 30, "price": 900}), 200)
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        purchases = [pool.submit(buy, f"user-{number}") for number in range(40)]
        purchases[9].result()
        victim.kill()
    statuses = collections.Counter(purchase.result() for purchase in purchases)
    show("customers who paid", statuses[200], 30)
    show("customers who were refused", statuses[409], 10)
    await_stock(survivor, "lamp", 0)


def payments(cluster):
    """The words of each entry in the books of the fake provider."""
    return [entry.read_text().split() for entry in pathlib.Path(cluster.directory).glob("payments/*")]


def shop(cluster):
    cluster.command.append("--http-port=0")
    # The lowest node id coordinates the transactions, so both kills hit a coordinator.
    survivor, second, first = (cluster.start(f"--gossip.node-id={name}") for name in "cba")
    print("Anna orders 2 of 5 books at 1200 each.")
    prepare(first, "/stock/book", {"count": 5, "price": 1200})
    prepare(first, "/carts/anna", {"product": "book", "count": 2})
    checkout = ("/orders/1", {"user": "anna", "products": ["book"]}, "7f3a", "200 reserved")
    reserved = {"status": "reserved", "user": "anna", "items": {"book": 2}, "total": 2400}
    check(show_post(first, *checkout), reserved)
    print("That node is killed. She repeats the request at another node, and it takes effect only once.")
    first.kill()
    check(show_post(second, *checkout), reserved)
    show("amount paid", show_post(second, "/orders/1/payment", None, "91c4", "200 paid").get("total"), 2400)
    await_stock(second, "book", 3)
    sell_out(survivor, second)
    show("amount that the payment provider has charged", sum(int(cents) for _, cents in payments(cluster)), 29400)
    wait_until("the best sellers have all paid orders",
               lambda: survivor.http("GET", "/best-sellers")[1].get("orders", 0) >= 31, interval=0.1)
    best = call(survivor, "GET", "/best-sellers", None, None)[1]["products"][0]
    show("best seller, counted from the event feed", f"{best['count']} {best['product']}s", "30 lamps")

    print("Ben reserves the last 3 books for 2 s. That expires, although the only node is killed and restarted.")
    survivor.leave()
    cluster.seeds = []
    cluster.command.append("--reservation-seconds=2")
    node = cluster.start()
    prepare(node, "/carts/ben", {"product": "book", "count": 3})
    show_post(node, "/orders/2", {"user": "ben", "products": ["book"]}, "c05e", "200 reserved")
    node.kill()
    cluster.seeds = []
    node = cluster.start()
    await_stock(node, "book", 3)
    check(show_post(node, "/orders/2/payment", None, "d2b8", "409 refused"), {"error": "the reservation has expired"})


def await_status(node, trip_id, expected):
    deadline = time.monotonic() + TIMEOUT
    while (status := node.execute(f"status {trip_id}")) != expected and time.monotonic() < deadline:
        time.sleep(0.1)
    check(status, expected)


def await_result(node, trip_id):
    await_status(node, trip_id, "finished")
    return node.execute(f"result {trip_id}")


def trip(cluster):
    node, *victims = (cluster.start() for _ in range(3))
    for malformed in ("", "book 1", "stock flight -1 300"):
        check(node.execute(malformed).startswith("error: expected"), True)
    check(node.execute("stock flight 30 300"), "30 available at 300")
    check(node.execute("stock hotel 30 200"), "30 available at 200")
    print("20 trips start while the payment provider is down. 10 are approved, 10 cancelled, and two nodes killed.")
    outage = pathlib.Path(cluster.directory, "payments.down")
    outage.touch()
    for number in range(20):
        check(node.execute(f"book {number} flight hotel card-{number}"), "running (reserve seat)")
    victims[0].kill()
    await_status(node, 19, "running (charge)")
    for number in range(20):
        node.execute(f"approve {number} kim" if number % 2 else f"cancel {number}")
    victims[1].kill()
    wait_until("the cancelled trips have withdrawn their charges",
               lambda: {node.execute(f"status {number}") for number in range(0, 20, 2)}
               <= {"running (refund)", "finished"}, interval=0.1)
    outage.unlink()
    results = collections.Counter(await_result(node, number) for number in range(20))
    show("booked trips", results["booked (approved by kim)"], 10)
    show("undone trips", sum(count for result, count in results.items()
                             if result.startswith("undone (charge: the call was withdrawn")), 10)

    print("One card is declined, and one trip gets no approval, while the only node is killed and restarted.")
    for command in ("book ben flight hotel expired", "book eve flight hotel visa", "status eve"):
        node.kill()
        cluster.seeds = []
        node = cluster.start("--approval-seconds=1")
        node.execute(command)
    check(await_result(node, "ben"), "undone (charge: the card was declined)")
    check(await_result(node, "eve"), "undone (approval: timed out)")
    entries = collections.Counter(words[0] for words in payments(cluster))
    show("charges", entries["charge"], 11)
    show("refunds", entries["refund"], 1)
    for item in ("flight", "hotel"):
        show(f"free places of 30: {item}", node.execute(f"stock {item}").split()[0], "20")
    node.process.stdin.close()
    check(node.process.wait(TIMEOUT), 0)


def observables(cluster):
    shutil.copy(EXAMPLES / "caf_1/observables/caf-application.conf", cluster.directory)
    first = cluster.start()
    first.expect("observing")
    cluster.start()
    with first.summary(r"anna has paid (\d+)") as (amount,):
        show("payment that the first node observed", amount, 350)


def main(program="", *options):
    scenarios = {scenario.__name__: scenario for scenario in (
        bank, device_twins, gateway, least_loaded, members, observables, sessions, shop, trip, worker_pool)}
    name = pathlib.Path(program).name
    if name not in scenarios:
        sys.exit(f"{__doc__}\nPROGRAM is the path of one of: {', '.join(scenarios)}")
    scheduler = [] if name == "observables" else ["--scheduler.policy=sharing"]  # It has a configuration file.
    sys.stdout.reconfigure(line_buffering=True)
    try:
        with Cluster(program, *scheduler, *options) as cluster:
            scenarios[name](cluster)
    except Failure as failure:
        sys.exit(f"{name}: {failure}")


if __name__ == "__main__":
    main(*sys.argv[1:])
