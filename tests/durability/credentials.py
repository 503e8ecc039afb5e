"""The keys and certificates of the nodes, made as docs/operate/security.md describes."""

import secrets
import subprocess

SECURITY = ("keyring", "signatures", "certificates")


def _make_certificate(directory, name, *arguments):
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes",
                    "-subj", f"/CN={name}", "-keyout", f"{name}.key", "-out", f"{name}.pem", *arguments],
                   cwd=directory, check=True, capture_output=True)


def security_options(security, directory, name, address):
    """Returns the options of one node, and creates the files that are missing."""
    if security == "certificates":  # without a keyring, so that TLS alone authenticates the nodes
        if not (directory / "authority.pem").exists():
            _make_certificate(directory, "authority")
        if not (directory / f"{name}.pem").exists():
            _make_certificate(directory, name, "-CA", "authority.pem", "-CAkey", "authority.key", "-addext",
                              "basicConstraints=critical,CA:FALSE", "-addext", f"subjectAltName=IP:{address}")
        return {"gossip.security-certificate-file": directory / f"{name}.pem",
                "gossip.security-certificate-key-file": directory / f"{name}.key",
                "gossip.security-authorities-file": directory / "authority.pem"}
    keys = directory / "keys"
    if not keys.exists():
        keys.touch(0o600)
        keys.write_text(secrets.token_hex(32) + "\n")
    options = {"gossip.security-keyring-file": keys}
    if security == "signatures":
        options |= {"gossip.security-trust": "pinned", "gossip.state-dir": directory / f"{name}.state"}
    return options
