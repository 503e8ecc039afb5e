"""One round of one side: cold start, idle, updates, a crash, a restart, a freeze, pauses."""

import itertools
import math
import random
import sys
import time

import usage
from cluster import Cluster, NotConverged

START_SECONDS = 30
UPDATE_SECONDS = 20
KILL_SECONDS = 60
BACK_SECONDS = 60
# Joining has its own traffic; this is long enough for both to be done with it.
SETTLE_SECONDS = 5
# Another moment of the gossip round each time.
PAUSE_SECONDS = (0.5, 1.5)
# A resumed process refutes a suspicion at once. This is the time for the refutation, or a death, to spread.
VERDICT_SECONDS = 3


def milliseconds(since, times, count):
    """From `since` until `count` nodes have told something; infinite if fewer have."""
    if len(times) < count:
        return math.inf
    return (sorted(times)[count - 1] - since) / 1e6


def cold_start(cluster):
    everyone = [("sees", name) for name in cluster.names]

    def all_see_all():
        return all(len(cluster.seen.get(event, ())) == len(cluster.names) for event in everyone)

    since = cluster.start()
    if not cluster.wait(all_see_all, START_SECONDS):
        raise NotConverged(f"{cluster.side.name}: not every node sees all after {START_SECONDS} s")
    last = max(max(cluster.seen[event].values()) for event in everyone)
    return {"start": [(last - since) / 1e6]}


def update(cluster, word):
    """The node that publishes knows already and does not count."""
    index = random.randrange(len(cluster.names))
    origin = cluster.names[index]
    publish = cluster.side.publisher(cluster.nodes[origin], index, word)
    cluster.rest(random.uniform(*PAUSE_SECONDS))
    others = len(cluster.names) - 1

    def told():
        by_name = cluster.seen.get(("update", word), {})
        return [at for name, at in by_name.items() if name != origin]

    since = time.monotonic_ns()
    publish()
    cluster.wait(lambda: len(told()) == others, UPDATE_SECONDS)
    return {"update_99": [milliseconds(since, told(), math.ceil(0.99 * others))],
            "update_all": [milliseconds(since, told(), others)]}


def kill(cluster, name):
    """Whatever was believed of the node before it died was wrong and is counted apart."""
    cluster.rest(random.uniform(*PAUSE_SECONDS))
    wrong = [cluster.seen.pop(("failed", each), {}) for each in cluster.names]
    since = cluster.kill(name)
    survivors = cluster.survivors()

    def told():
        return list(cluster.seen.get(("failed", name), {}).values())

    cluster.wait(lambda: len(told()) == len(survivors), KILL_SECONDS)
    return {"false_deaths": [sum(map(len, wrong))],
            "kill_first": [milliseconds(since, told(), 1)],
            "kill_all": [milliseconds(since, told(), len(survivors))]}


def back(cluster, name, return_it):
    """How long after its return all others see the node again."""
    others = [each for each in cluster.survivors() if each != name]
    cluster.seen.pop(("sees", name), None)
    since = return_it()

    def told():
        by_name = cluster.seen.get(("sees", name), {})
        return [at for who, at in by_name.items() if who in others]

    cluster.wait(lambda: len(told()) == len(others), BACK_SECONDS)
    return [milliseconds(since, told(), len(others))]


def restart(cluster, name):
    """As a supervisor does it, two seconds after the crash."""
    cluster.rest(2)
    result = back(cluster, name, lambda: cluster.restart(name))
    cluster.rest(SETTLE_SECONDS)
    return {"restart": result}


def freeze(cluster, name):
    """The process goes on after all others have declared it dead."""
    others = [each for each in cluster.survivors() if each != name]

    def times(kind):
        return list(cluster.seen.get((kind, name), {}).values())

    for kind in "suspects", "failed":
        cluster.seen.pop((kind, name), None)
    since = cluster.pause(name, True)
    cluster.wait(lambda: len(times("failed")) >= len(others), KILL_SECONDS)
    result = {"freeze_suspected": [milliseconds(since, times("suspects"), 1)],
              "freeze_first": [milliseconds(since, times("failed"), 1)],
              "freeze": [milliseconds(since, times("failed"), len(others))]}
    cluster.rest(2)
    return result | {"unfreeze": back(cluster, name, lambda: cluster.pause(name, False))}


def survives_pause(cluster, name, seconds):
    """Stops the process for `seconds`. It has survived if no node declares it dead."""
    cluster.rest(random.uniform(*PAUSE_SECONDS))
    cluster.seen.pop(("failed", name), None)
    cluster.pause(name, True)
    cluster.rest(seconds)
    cluster.pause(name, False)
    cluster.rest(VERDICT_SECONDS)
    if not cluster.wait(lambda: not cluster.declared_dead_by[name], BACK_SECONDS):
        raise NotConverged(f"{cluster.side.name}: {name} is still dead {BACK_SECONDS} s after a pause")
    return ("failed", name) not in cluster.seen


def longest_pause(survives, estimate, step):
    """Returns a multiple of `step` that was survived, while the next multiple was not; 0 if none was survived.

    `survives(seconds)` makes one real pause. The search starts at `estimate`, which only saves trials."""
    steps = max(1, math.floor(estimate / step))
    if survives(steps * step):
        while survives((steps + 1) * step):
            steps += 1
        return steps * step
    return next((fewer * step for fewer in range(steps - 1, 0, -1) if survives(fewer * step)), 0)


def pauses(cluster, estimate, step):
    """The nodes take turns, so that a trial does not depend on the previous one."""
    victims = itertools.cycle(reversed(cluster.names[1:]))
    return {"pause": [longest_pause(lambda seconds: survives_pause(cluster, next(victims), seconds), estimate, step)]}


def idle_steps(cluster, options, _number):
    """Like `all_steps`, but ends after the idle phase."""
    yield cold_start(cluster)
    cluster.rest(SETTLE_SECONDS)
    yield usage.of_idle(cluster, options.idle)


def victim_of(cluster, number):
    return cluster.names[1 + number % (len(cluster.names) - 1)]  # never the seed, it is a special case


def steps_without_timeouts(cluster, options, number):
    """Like `all_steps`, but ends before the freeze."""
    yield from idle_steps(cluster, options, number)
    for index in range(options.updates):
        yield update(cluster, f"update-{index + 1}")
    yield kill(cluster, victim_of(cluster, number))
    yield restart(cluster, victim_of(cluster, number))


def all_steps(cluster, options, number):
    """Yields lists of samples by measurement."""
    yield from steps_without_timeouts(cluster, options, number)
    frozen = freeze(cluster, victim_of(cluster, number))
    yield frozen
    if math.isfinite(frozen["freeze"][0]) and math.isfinite(frozen["unfreeze"][0]):
        yield pauses(cluster, frozen["freeze_first"][0] / 1000, options.pause_step)


def one_round(side, options, number, steps=all_steps):
    """Returns lists of samples by measurement. If a peer does not converge, a sample is infinite or the remaining
    measurements are missing. For our own side, both raise NotConverged."""
    cluster = Cluster(side, [f"node-{index + 1:02}" for index in range(options.nodes)])
    result = {}
    try:
        for step in steps(cluster, options, number):
            for key, values in step.items():
                if math.inf in values and not side.is_peer:
                    raise NotConverged(f"{side.name}: the measurement {key} has timed out")
                result.setdefault(key, []).extend(values)
    except NotConverged as problem:
        if not side.is_peer:
            raise
        print(problem, file=sys.stderr)
    finally:
        cluster.close()
    return result
