"""What a deployment asks of a container engine for one node."""

import dataclasses
import re

# For the process to exit after its node has stopped.
EXIT_SECONDS = 5


@dataclasses.dataclass
class Container:
    name: str
    address: str
    entrypoint: list  # empty = that of the image
    arguments: list
    environment: dict
    user: str
    files: dict  # path -> (text, mode, owner, group)
    dns_names: list  # host names that resolve to it while it runs
    ready_check: list  # a command, or an HTTP path
    live_path: str
    grace_seconds: int
    zone: str = ""
    volumes: dict = dataclasses.field(default_factory=dict)  # path -> group; they outlast the container

    def __post_init__(self):
        timeout = re.search(r"--gossip\.shutdown-timeout=(\d+)s", " ".join(self.arguments))
        assert timeout, f"{self.name} has no shutdown-timeout"
        assert self.grace_seconds >= int(timeout[1]) + EXIT_SECONDS, f"{self.name} is killed during its shutdown"


def address_of(index):
    return f"192.0.2.{index + 1}"
