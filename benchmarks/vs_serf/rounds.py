"""Summarizes a measurement over its rounds, in the form that benchmarks/page/tables.py reads."""

import math
import statistics


def summary(values: list[float]) -> str:
    """`values` has one value per round, which is infinite if the cluster did not converge in that round."""
    finite = [value for value in values if math.isfinite(value)]
    count = f"{len(finite)} of {len(values)} rounds"
    if not finite:
        return count
    return f"{count}, {statistics.median(finite):.4f} ({min(finite):.4f} to {max(finite):.4f})"
