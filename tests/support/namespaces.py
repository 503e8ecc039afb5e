"""Gives a test namespaces of its own. Without root, a user namespace grants the privileges inside them."""
import os
import pathlib
import subprocess
import sys
import tempfile

from skipping import missing_programs, require_programs, skip_script

ENTERED = "CAF_GOSSIP_TEST_IN_NAMESPACE"


def failure_of(*command):
    """Returns the reason for a skip, or an empty string if the command succeeds."""
    if reason := missing_programs(command[0]):
        return reason
    result = subprocess.run(command, capture_output=True, text=True)
    return f"`{' '.join(command)}` fails here: {' '.join(result.stderr.split())}" if result.returncode else ""


def unshare(*options):
    """The prefix that runs a command as root of new namespaces. A container's root may need a user namespace too."""
    prefix = ["unshare", *options]
    return prefix if os.geteuid() == 0 and not failure_of(*prefix, "true") else [*prefix, "--map-root-user"]


def enter_namespaces():
    """Restarts this script in new network and mount namespaces, or skips it. They vanish with their last process."""
    if os.environ.get(ENTERED) != str(os.getpid()):
        require_programs("ip", "mount")
        prefix = unshare("--net", "--mount")
        if reason := failure_of(*prefix, "ip", "link", "set", "lo", "up"):
            skip_script(f"it needs root or user namespaces; {reason}")
        sys.stdout.flush()
        os.execvpe(prefix[0], [*prefix, sys.executable, *sys.orig_argv[1:]], {**os.environ, ENTERED: str(os.getpid())})
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)


def _mount(*arguments):
    subprocess.run(["mount", "--no-mtab", *arguments], check=True)


def _replace_run_directory():
    """`ip netns` must create /run/netns. The rest of /run stays visible, because TMPDIR or the build may be there."""
    staging = pathlib.Path(tempfile.mkdtemp(dir="/tmp"))
    _mount("-t", "tmpfs", "none", staging)
    original = staging / staging.name
    original.mkdir()
    _mount("--rbind", "/run", original)
    for name in set(os.listdir(original)) - {"netns"}:
        (staging / name).symlink_to(f"{original.name}/{name}")
    _mount("--move", staging, "/run")
    staging.rmdir()


def require_virtual_hosts():
    """Like `enter_namespaces`, for the users of network.py and zoned_network.py."""
    require_programs("nft", "setpriv")
    enter_namespaces()
    _replace_run_directory()
    for command in ("ip netns add probe", "ip -n probe link add type bridge", "ip -n probe link add type veth",
                    "ip netns exec probe nft add table inet probe", "ip netns delete probe"):
        if reason := failure_of(*command.split()):
            skip_script(reason)
