"""Lets Compose validate and resolve the Compose file. This needs no engine."""

import json
import os
import pathlib
import subprocess

from container import Container, address_of


def check(directory, work):
    """Returns the containers of the nodes."""
    environment = {"PATH": os.environ["PATH"], "HOME": str(work)}
    project = json.loads(subprocess.check_output(["docker-compose", "config", "--format=json"], cwd=directory, env=environment))
    services = project["services"]
    assert sorted(services) == ["node1", "node2", "node3", "postgres"], sorted(services)
    database = services.pop("postgres")["environment"]
    containers = []
    for index, (name, service) in enumerate(sorted(services.items())):
        assert service["environment"]["PGPASSWORD"] == database["POSTGRES_PASSWORD"]
        assert all(port["host_ip"] == "127.0.0.1" for port in service.get("ports", [])), "the admin endpoint is not encrypted"
        assert "sslmode=" in service["environment"]["DATABASE_URL"], "the database has no TLS, and is not on loopback"
        files = {}
        for secret in service["secrets"]:
            source = pathlib.Path(project["secrets"][secret["source"]]["file"])
            status = source.stat()
            files[secret["target"]] = (source.read_text(), status.st_mode & 0o777, status.st_uid, status.st_gid)
        kind, *ready_check = service["healthcheck"]["test"]
        assert kind == "CMD"
        containers.append(Container(
            name=name, address=address_of(index), entrypoint=[word.replace("$$", "$") for word in service["entrypoint"]],
            arguments=service["command"], environment={**service["environment"], "HOSTNAME": service["hostname"]},
            user=f"{service['user']}:0", files=files, dns_names=[], ready_check=ready_check, live_path="",
            grace_seconds=int(service["stop_grace_period"].removesuffix("s"))))
    return containers
