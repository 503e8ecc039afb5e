"""Checks a history of operations on ledgers for exactly-once effects and strict serializability. It does no I/O.

Each step but `read` appends the number of its operation to the ledger's list, and adds its amount to the balance.
The final lists therefore give the order of all writes, and each response shows which of them it has seen.

read       with an amount, keeps the ledger busy for that many milliseconds
withdraw   declines the transaction if the balance falls below BALANCE_MIN
index      also adds an entry to the ledger's stored_map
delete     then deletes the ledger, so its response is the final list of one *generation* of that key
send       also sends a durable message, whose receiver appends number + 1 and books the opposite amount
bounce     the same, but the receiver refuses the amount, and the sender appends number + 2 and takes it back
poison     sends a message whose handler aborts the process
throw      does what `index` and `send` do, and throws"""

import bisect
import collections
import dataclasses
import graphlib
import itertools
import math
import typing

from history import FAILED, NOT_DELIVERED, OK

ACCOUNTS = range(6)  # the bank: only transactions move its money, so its total is 0 at every instant
BALANCE_MIN = -20
NO_KEY, GENERATED, CHOSEN = "none", "generated", "chosen"
DECLINED = "declined"


class Step(typing.NamedTuple):
    key: int
    action: str
    amount: int = 0
    receiver: int = -1


class View(typing.NamedTuple):
    """A ledger after a step."""
    values: list
    balance: int = 0
    map_size: int | None = None  # unknown to transactions


@dataclasses.dataclass
class Attempt:
    node: str
    begin: float
    end: float = math.inf
    outcome: str = FAILED
    views: tuple = ()
    reason: str = "no result"


@dataclasses.dataclass
class Operation:
    """Several steps make a transaction. Only an operation with a chosen key has several attempts."""
    store: str
    number: int  # a multiple of 10
    keying: str
    steps: list
    attempts: list = dataclasses.field(default_factory=list)
    is_final: bool = False

    def has(self, action):
        return any(step.action == action for step in self.steps)

    def responses(self):
        return [attempt for attempt in self.attempts if attempt.outcome in (OK, DECLINED)]

    def observations(self):
        """Pairs of a step and its view; none unless the operation was acknowledged."""
        return next((list(zip(self.steps, attempt.views, strict=True))
                     for attempt in self.attempts if attempt.outcome == OK), [])

    def is_aborted(self):
        outcomes = {attempt.outcome for attempt in self.attempts}
        return self.has("throw") or DECLINED in outcomes or outcomes <= {NOT_DELIVERED}

    def effects(self):
        """The amount for each (key, value) that a commit appends, at once or by message."""
        effects = {(step.key, self.number): step.amount for step in self.steps if step.action != "read"}
        for step in self.steps:
            if step.action in ("send", "throw"):
                effects[step.receiver, self.number + 1] = -step.amount
            elif step.action == "bounce":
                effects |= {(step.receiver, self.number + 1): 0, (step.key, self.number + 2): -step.amount}
        return effects


class Checker:
    """Needs one final read of each key, and the response to each deletion that took effect."""

    def __init__(self, operations):
        self.operations = operations
        self.violations = collections.defaultdict(list)
        self.generations = [(step.key, view) for operation in operations for step, view in operation.observations()
                            if operation.is_final or step.action == "delete"]
        self.places = {(key, value): (generation, position) for generation, (key, view) in enumerate(self.generations)
                       for position, value in enumerate(view.values)}
        self.amounts = {effect: amount for operation in operations for effect, amount in operation.effects().items()}
        self.graph = graphlib.TopologicalSorter()  # of the values, and of instants

    def require(self, condition, violation, example):
        if not condition:
            self.violations[violation].append(example)

    def check_effects(self):
        counts = collections.Counter((key, value) for key, view in self.generations for value in view.values)
        for effect, count in counts.items():
            self.require(count == 1, "duplicated", effect)
            self.require(effect in self.amounts, "phantom", effect)
        for operation in self.operations:
            present = [effect in counts for effect in operation.effects()]
            self.require(all(present) or not operation.observations(), "lost", operation.number)
            self.require(all(present) or not any(present), "torn", operation.number)
            self.require(not any(present) or not operation.is_aborted(), "aborted but present", operation.number)
            self.require(all(first.views == second.views
                             for first, second in itertools.pairwise(operation.responses())),
                         "different responses", operation.number)

    def check_balances(self):
        total = sum(view.balance for _, view in self.generations)
        self.require(total == 0, "wrong total", f"{total} at the end")
        indexed = {operation.number for operation in self.operations if operation.has("index")}
        for operation in self.operations:
            bank = [view.balance for step, view in operation.observations() if step.key in ACCOUNTS]
            self.require(len(bank) < len(ACCOUNTS) or sum(bank) == 0, "wrong total", operation.number)
            self.require(min(bank, default=0) >= BALANCE_MIN, "overdrawn", operation.number)
            for step, view in operation.observations():
                self.require(view.balance == sum(self.amounts.get((step.key, value), 0) for value in view.values),
                             "wrong balance", operation.number)
                self.require(view.map_size in (None, len(indexed.intersection(view.values))), "wrong map",
                             operation.number)

    def check_messages(self):
        pairs = collections.defaultdict(list)  # by the generations of sender and receiver
        for operation in self.operations:
            for step in operation.steps:
                path = [(step.key, operation.number), (step.receiver, operation.number + 1),
                        (step.key, operation.number + 2)]
                for sent, received in itertools.pairwise(path):
                    if sent in self.places and received in self.places:
                        generations, positions = zip(self.places[sent], self.places[received])
                        pairs[generations].append((*positions, received[1]))
                        self.graph.add(received[1], sent[1])
        for messages in pairs.values():
            for (_, first, _), (_, second, value) in itertools.pairwise(sorted(messages)):
                self.require(first < second, "overtaking", value)

    def check_view(self, number, step, view):
        """A read follows the last write that it has seen, and precedes the next one."""
        candidates = [final.values for key, final in self.generations
                      if key == step.key and final.values[:len(view.values)] == view.values]
        self.require(candidates, "dirty", number)
        if step.action != "read":
            self.require(view.values[-1:] == [number], "wrong response", number)
        elif len(candidates) == 1:  # an empty list does not reveal its generation
            self.graph.add(number, *view.values[-1:])
            if unseen := candidates[0][len(view.values):]:
                self.graph.add(unseen[0], number)

    def add_real_time(self):
        """A chain of instants needs a linear number of edges."""
        ends = sorted((attempt.end, operation.number)
                      for operation in self.operations for attempt in operation.responses())
        for index, (_, number) in enumerate(ends):
            self.graph.add(("instant", index + 1), ("instant", index), number)
        for operation in self.operations:
            begin = min((attempt.begin for attempt in operation.attempts), default=0)
            self.graph.add(operation.number, ("instant", bisect.bisect_left(ends, (begin,))))

    def check_dependencies(self):
        for _, view in self.generations:
            for earlier, later in itertools.pairwise(view.values):
                self.graph.add(later, earlier)
        for operation in self.operations:
            for step, view in operation.observations():
                self.check_view(operation.number, step, view)
        self.add_real_time()
        try:
            self.graph.prepare()
        except graphlib.CycleError as cycle:
            self.violations["cycle"].append([node for node in cycle.args[1] if isinstance(node, int)])


def check_ledgers(operations):
    """Returns examples for each kind of violation in the operations on one store."""
    checker = Checker(operations)
    checker.check_effects()
    checker.check_balances()
    checker.check_messages()
    checker.check_dependencies()
    return dict(checker.violations)
