"""What the tests of the shop's feed and traces share."""

import contextlib
import json
import uuid

from driver import call
from processes import Cluster, check
from timing import wait_until

BOOK_PRICE = 1200
YACHT_PRICE = 2_000_000  # The provider declines it.
DECLINED = ["paying", "reserved"]


class Shop(Cluster):
    """A new node joins through any running node."""

    def __init__(self, program, *options):
        super().__init__(program, "--http-port=0", *options)
        self.nodes = []

    def start(self, *options):
        running = [node for node in self.nodes if node.process.poll() is None]
        self.seeds = ["--gossip.seeds=" + node.expect(r"ready at (\S+)")[1] for node in running[:1]]
        self.nodes = [*running, super().start(*options)]
        return self.nodes[-1]


def post(node, path, body=None, expected=200, headers=None):
    status, response = call(node, "POST", path, body, uuid.uuid4().hex, headers)
    check((status, response), (expected, response))


def fill_stock(node):
    for product, price in (("book", BOOK_PRICE), ("yacht", YACHT_PRICE)):
        post(node, f"/stock/{product}", {"count": 1_000_000, "price": price})


def place(node, order, product="book", headers=None):
    post(node, f"/carts/{order}", {"product": product, "count": 1})
    post(node, f"/orders/{order}", {"user": order, "products": [product]}, headers=headers)


def pay(node, order, expected=200, headers=None):
    post(node, f"/orders/{order}/payment", expected=expected, headers=headers)


def await_equal(read, expected):
    with contextlib.suppress(RuntimeError):  # The check shows the difference.
        return wait_until("the values are equal", lambda: read() == expected, 120, 0.1)
    check(read(), expected)


@contextlib.contextmanager
def event_stream(node, order, cursor=""):
    with node.connect() as connection:
        connection.request("GET", f"/orders/{order}/events", headers={"Last-Event-ID": cursor})
        with connection.getresponse() as response:
            yield response


def next_event(stream):
    """Returns the type and the id of a server-sent event, with the fields of its data."""
    fields = {}

    def has_read_data():
        name, _, value = next(stream).decode().partition(":")
        fields[name] = value.strip()
        return name == "data"

    wait_until("the stream has an event", has_read_data, 120, 0)
    return {"event": fields["event"], "id": fields["id"], **json.loads(fields["data"])}
