"""Reports what a test cannot run, in the lines that scripts/test collects."""
import os
import shutil
import sys
import unittest

SKIPPED = 77  # the exit code of a script that has run nothing
PACKAGES = {"ip": "iproute2", "nft": "nftables", "unshare": "util-linux", "setpriv": "util-linux",
            "prlimit": "util-linux", "promtool": "prometheus", "chromedriver": "chromium-driver", "etcd": "etcd-server"}

# An ordinary user's PATH may lack the directories of ip, nft and pgbouncer.
os.environ["PATH"] = os.pathsep.join(dict.fromkeys([*os.get_exec_path(), "/usr/local/sbin", "/usr/sbin", "/sbin"]))


def skip_part(part, reason):
    print(f"skipped: {part}: {reason}", flush=True)


def skip_script(reason):
    skip_part(os.path.basename(sys.argv[0]), reason)
    sys.exit(SKIPPED)


def missing_programs(*programs):
    """Returns the reason for a skip, or an empty string if all programs are installed."""
    return "; ".join(f"{program} is missing (Debian package {PACKAGES.get(program, program)})"
                     for program in programs if shutil.which(program) is None)


def require_programs(*programs):
    if reason := missing_programs(*programs):
        skip_script(reason)


def run_unittests(arguments, verbosity=1):
    """Replaces `unittest.main`, which only counts the skipped tests."""
    result = unittest.main(argv=[sys.argv[0], *arguments], verbosity=verbosity, exit=False).result
    for test, reason in result.skipped:
        skip_part(test.id().removeprefix("__main__."), reason)
    if not result.wasSuccessful():
        sys.exit(1)
    sys.exit(SKIPPED if len(result.skipped) >= result.testsRun else 0)
