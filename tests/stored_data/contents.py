"""What the databases contain, and what must become of it. README.md has the rules for a change."""
from node import wait_for


def expect(found, expected):
    assert found == expected, f"found {found!r}, expected {expected!r}"


class Content:
    """Some entities and their work. All releases from `since` on have written it.

    A request is "TYPE ID VERB [MEMO [CENTS [TARGET]]]"; stored_node.cpp has the verbs."""

    since = None
    states = {}  # What each "TYPE ID" shows in the end: its cents, history, map entries and distant reminder.

    def __init__(self, release, facts):
        """`facts` has the random values and the texts that the writer has seen. It is saved beside the database."""
        self.release, self.facts = release, facts

    def write(self, node):
        """Runs on the release's first node, on which the service and poison fail."""

    def leave_open(self, node):
        """Runs on its second node, which runs no reminder, durable message or call."""

    def complete(self, node):
        """Runs on today's node, and returns when the open work is done."""


class States(Content):
    since = (0, 3, 0)
    LONG_ID = "k" * 300
    states = {"account anna": [1234, "first", "second", "today"], "account zoë/東京": [2**62, "größe"],
              f"account {LONG_ID}": [1, "long"], "account reborn": [2, "today"]}

    def write(self, node):
        for request in ("anna deposit first 1000", "anna deposit second 200", f"zoë/東京 deposit größe {2**62}",
                        f"{self.LONG_ID} deposit long 1", "reborn deposit lost 9", "gone deposit lost 9"):
            node.call(f"account {request}")

    def leave_open(self, node):
        node.call("account reborn quit")
        node.call("account gone quit")

    def complete(self, node):
        expect(node.call("account anna deposit today 34"), "1234")
        expect(node.call("account reborn deposit today 2"), "2")


class Reminders(Content):
    since = (0, 4, 0)
    states = {"account rita": [5, "overdue"], "account paul": [6, "periodic"],
              "account dana": [0, "due at 7258118400000"]}

    def leave_open(self, node):
        for request in ("rita remind overdue 5", "paul repeat periodic 6", "dana remind-in-2200 early 7"):
            node.call(f"account {request}")

    def complete(self, node):
        node.await_work("rita overdue", "paul periodic")


class RememberedAndSubscribed(Content):
    """Pollers also have a state version."""

    since = (0, 4, 0)
    states = {"poller remembered": [3, "first"], "account subscriber": [77]}

    def leave_open(self, node):
        node.call("poller remembered deposit first 3")
        node.call("account subscriber subscribe")

    def complete(self, node):
        node.await_work("remembered is active", "subscriber is active")

        def is_delivered():
            node.run("publish 77")
            return node.call("account subscriber show") == "77"

        wait_for("a published message arrives", is_delivered)


class Receipts(Content):
    since = (0, 5, 0)
    states = {"account kim": [6, "keyed", "later"], "account kai": [5]}

    def repeat(self, node):
        expect(node.call("account kim deposit keyed 10", key="deposit"), "10")
        expect(node.call("transaction kim transfer - 5 kai", key="transfer"), "5")
        assert "negative" in node.attempt("call refusal account kim deposit keyed -1")

    def write(self, node):
        self.repeat(node)
        node.call("account kim deposit later 1")

    def complete(self, node):
        self.repeat(node)
        for key in ("deposit", "refusal"):
            assert node.attempt(f"call {key} account kim deposit other 1").startswith("error "), f"{key} is unused"


class ErrorReceipts(Content):
    """A repetition gets the error of the first request. The history shows that each handler has run once."""

    since = (0, 8, 0)
    # The numbers of `failure_cause` and `call_outcome`.
    NO_CAUSE, CONFLICT, STORE, APPLICATION = 0, 1, 2, 4
    COMMITTED, REFUSED, UNKNOWN = 2, 3, 4
    FIELDS = {"declined": ("application_error", APPLICATION, COMMITTED, 0),
              "foreign": ("application_error", APPLICATION, COMMITTED, 0),
              "conflict": ("invalid_state", CONFLICT, UNKNOWN, 0),
              "failover": ("timeout", STORE, UNKNOWN, 1),
              "doubtful": ("invalid_state", NO_CAUSE, UNKNOWN, 0),
              "lookalike": ("invalid_state", NO_CAUSE, REFUSED, 0)}
    states = {"account erin": [0, *FIELDS]}

    def request_errors(self, node):
        """Checks the fields, and returns the texts. Omits the text that depends on the version of CAF."""
        texts = {}
        for name, fields in self.FIELDS.items():
            *words, texts[name] = node.attempt(f"call {name} account erin fail {name}").split(" ", 5)
            expect((name, *words), (name, "error", *map(str, fields)))
        foreign = texts.pop("foreign")
        assert "foreign" in foreign and "cause" not in foreign, foreign
        return texts

    def write(self, node):
        self.facts["error_texts"] = self.request_errors(node)

    def complete(self, node):
        expect(self.request_errors(node), self.facts["error_texts"])


class Maps(Content):
    since = (0, 5, 0)
    states = {"account shop": [0, "jam costs 4", "rum costs 9", "tea costs 3"]}

    def write(self, node):
        node.call("account shop price tea 3")
        node.call("account shop price jam 4")

    def complete(self, node):
        node.call("account shop price rum 9")


class DurableMessages(Content):
    since = (0, 5, 0)
    states = {"account sam": [1, "first", "bad returned by rob"], "account rob": [60, "one", "two", "three"]}

    def leave_open(self, node):
        node.call("account sam deposit first 1")
        for message in ("one 10", "two 20", "bad -1", "three 30"):
            node.call(f"account sam send {message} rob")

    def complete(self, node):
        node.await_work("rob three", "sam bad returned by rob")


class ParkedMessage(Content):
    since = (0, 6, 0)
    states = {"account pia": [1, "first"], "account pete": [8, "poison"]}
    PARKED = "/v1/messages/account?id=pete&state=parked"

    def write(self, node):
        node.call("account pia deposit first 1")
        node.call("account pia send poison 8 pete")
        wait_for("the message is parked", lambda: node.admin(self.PARKED)["messages"])

    def complete(self, node):
        [message] = node.admin(self.PARKED)["messages"]
        expect((message["attempts"], "poison" in message["last_error"]), (1, True))
        node.admin("/v1/retry-messages/account?id=pete", "POST")
        node.await_work("pete poison")


class DurableRequests(Content):
    since = (0, 6, 0)
    states = {"account cal": [0, "good got 4", "bad refused with application_error"], "account ray": [4, "good"],
              "account tom": [-9, "moved got -9"], "account tina": [9]}

    def leave_open(self, node):
        for request in ("cal request good 4 ray", "cal request bad -1 ray", "tom transfer moved 9 tina"):
            node.call(f"account {request}")

    def complete(self, node):
        node.await_work("cal bad refused with application_error", "tom moved got -9")


class ReplyTokens(Content):
    """Desk 1 has more tokens than a record keeps, desk 2 a keyed caller, and desk 3 has replied."""

    since = (0, 6, 0)
    MEMOS = [f"t{number:03}" for number in range(1, 105)]
    states = {"account crowd": [0, "t000 got served", *(f"{memo} got served {memo}" for memo in MEMOS)],
              "account early": [0, "answered got stored"], "desk 1": [0], "desk 2": [0], "desk 3": [0]}

    def write(self, node):
        for memo in ("t000", *self.MEMOS):
            node.call(f"account crowd queue {memo} 0 1")
        node.run("begin waiting desk 2 hold keyed")
        node.call("account early queue answered 0 3")
        wait_for("the desks hold their callers",
                 lambda: [node.call(f"desk {desk} show") for desk in "123"] == ["105", "1", "1"])

    def leave_open(self, node):
        node.call("desk 3 reply stored")

    def complete(self, node):
        node.await_work("early answered got stored")
        node.call("desk 1 reply served")
        node.call("desk 2 reply served")
        expect(node.call("desk 2 hold keyed", key="waiting"), "served")
        node.await_work("crowd t104 got served t104")


class ServiceCalls(Content):
    since = (0, 6, 0)
    states = {"account fay": [0, "failed got receipt-11"], "account ned": [0, "new got receipt-12"]}

    @staticmethod
    def keys(node, memo):
        return {line.split()[-1] for line in node.work() if line.startswith(f"card attempts {memo} ")}

    def write(self, node):
        node.call("account fay charge failed 11")
        [self.facts["service_key"]] = wait_for("the call is attempted", lambda: self.keys(node, "failed"))

    def leave_open(self, node):
        node.call("account ned charge new 12")

    def complete(self, node):
        node.await_work("fay failed got receipt-11", "ned new got receipt-12")
        expect(self.keys(node, "failed"), {self.facts["service_key"]})


class Withdrawals(Content):
    """The release withdraws one call. Today's node withdraws the other, which the release has attempted."""

    since = (0, 7, 0)
    states = {"account will": [0, "cancelled refused with withdrawn"],
              "account hope": [0, "hopeless refused with outcome_unknown"]}

    def write(self, node):
        node.call("account hope charge-withdrawably hopeless 1")
        wait_for("the call is attempted", lambda: ServiceCalls.keys(node, "hopeless"))

    def leave_open(self, node):
        node.call("account will charge-withdrawably cancelled 1")
        node.call("account will withdraw cancelled")

    def complete(self, node):
        node.call("account hope withdraw hopeless")
        node.await_work("will cancelled refused with withdrawn", "hope hopeless refused with outcome_unknown")
        expect(ServiceCalls.keys(node, "cancelled"), set())


class Feed(Content):
    """The follower has handled two events, has a parked event with others behind it, and has not been sent the last.

    From 0.7.0 on, notes have the source that is set aside, the follower's former name, and the timeline."""

    since = (0, 6, 0)
    HELD = [f"held{number}" for number in range(6)]
    states = {"account eve": [0], "account noisy": [0],
              "audit all": [11, "erased announced secret", "eve announced handled", "eve announced overtaking",
                            "noisy announced poison", *(f"noisy announced {memo}" for memo in HELD),
                            "noisy announced unsent"]}

    def write(self, node):
        node.run("follow audit")
        node.call("account erased announce secret 1")
        node.await_work("all erased announced secret")
        node.call("account erased quit")
        node.call("account eve announce handled 1")
        node.await_work("all eve announced handled")
        self.facts["cursor"] = node.run("events").split(";")[0]
        node.call("account noisy announce poison 1")
        wait_for("the event is parked", lambda: node.admin("/v1/messages/audit?state=parked")["messages"])
        for memo in self.HELD:
            node.call(f"account noisy announce {memo} 1")
        node.call("account eve announce overtaking 1")
        node.await_work("all eve announced overtaking")

    def leave_open(self, node):
        if self.release >= (0, 7, 0):
            node.run("follow renamed")
        node.call("account noisy announce unsent 1")

    def complete(self, node):
        later = ["noisy poison", *(f"noisy {memo}" for memo in self.HELD), "eve overtaking", "noisy unsent"]
        events = node.run(f"events {self.facts['cursor']}").split(";")[1:]
        expect([event for event in events if event.startswith(("noisy", "eve"))], later)
        expect(node.run("events").split(";")[1:4], ["erased", "erased", "eve handled"])
        node.run("follow renamed")
        node.admin("/v1/retry-messages/audit?all=true", "POST")
        node.await_work("all noisy announced unsent", "gone is deleted")


class Erasure(Content):
    """The release has purged twice, so tombstones remain. `States` deletes accounts after that."""

    since = (0, 5, 0)
    states = {"account purged": [2, "today"]}

    def write(self, node):
        for account in ("purged", "forgotten"):
            node.call(f"account {account} deposit lost 9")
            node.call(f"account {account} quit")
        for _ in range(2):
            wait_for("a purge runs", lambda: node.run("purge") != "skipped")

    def complete(self, node):
        expect(node.call("account purged deposit today 2"), "2")


CONTENTS = (States, Reminders, RememberedAndSubscribed, Receipts, ErrorReceipts, Maps, DurableMessages, ParkedMessage,
            DurableRequests, ReplyTokens, ServiceCalls, Withdrawals, Feed, Erasure)
