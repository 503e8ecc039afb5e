#!/usr/bin/env python3
"""A program that links only caf_gossip::cluster has no code of remoting or entities.

usage: members_symbols_test.py CLUSTER_PROGRAM FULL_PROGRAM    The second one shows that the search finds such code.
"""

import pathlib
import re
import subprocess
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from skipping import require_programs  # noqa: E402

UPPER_LAYERS = ("shard_region", "entity_core", "peer_connection")


def classes_in(program):
    """Searches the program, and those of our libraries that it loads in a shared build."""
    libraries = re.findall(r"libcaf_gossip\S* => (.+) \(0x", subprocess.check_output(["ldd", program], text=True))
    symbols = subprocess.check_output(["nm", "-C", program, *libraries], text=True)
    return [name for name in ("cluster_module", *UPPER_LAYERS) if name in symbols]


def main(cluster_program, full_program):
    require_programs("nm", "ldd")
    for program, expected in (cluster_program, ["cluster_module"]), (full_program, ["cluster_module", *UPPER_LAYERS]):
        if (found := classes_in(program)) != expected:
            sys.exit(f"{program} has symbols of {found}; expected {expected}")


if __name__ == "__main__":
    main(*sys.argv[1:]) if len(sys.argv) == 3 else sys.exit(__doc__)
