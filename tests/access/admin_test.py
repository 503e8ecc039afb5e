#!/usr/bin/python3
"""Who may use the admin endpoint, and over which connections: admin_test.py GOSSIPD GOSSIPCTL [TEST...]

Both addresses are in the test's own network namespace. A connection from REMOTE to NODE looks like one from
another host.
"""

import contextlib
import http.client
import os
import pathlib
import socket
import ssl
import subprocess
import sys
import tempfile
import unittest

sys.path.append(str(pathlib.Path(__file__).parents[1] / "support"))
from certificates import make_certificate  # noqa: E402
from gossipd import PATIENCE, Node  # noqa: E402
from namespaces import enter_namespaces, failure_of  # noqa: E402
from postgres_server import IS_ROOT  # noqa: E402
from skipping import require_programs, run_unittests  # noqa: E402

GOSSIPD, GOSSIPCTL = sys.argv[1:3]
NODE, REMOTE, PORT = "10.78.0.1", "10.78.0.2", 8558
TOKEN = "0123456789abcdef"
OTHER_USER = 4242


class Endpoint(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.token_file = self.directory / "token"
        self.token_file.write_text(TOKEN)
        self.token_file.chmod(0o600)
        self.certificate, self.key = make_certificate(self.directory, "admin", NODE)

    def start(self, host, *options, token=None):
        self.node = Node(GOSSIPD, "a", self.directory, token=token,
                         options=["--gossip.port=0", f"--gossip.admin-address={host}:{PORT}", *options])
        self.addCleanup(self.node.stop)

    def get(self, path, token=None, host=NODE, source=REMOTE, tls=False, user=None):
        """Returns the status and the body."""
        with contextlib.closing(http.client.HTTPConnection(host, PORT)) as connection:
            connection.sock = socket.socket(socket.AF_INET6 if ":" in host else socket.AF_INET)
            connection.sock.settimeout(PATIENCE)
            if user:
                os.fchown(connection.sock.fileno(), user, user)
            connection.sock.bind((source, 0))
            connection.sock.connect((host, PORT))
            if tls:
                context = ssl.create_default_context(cafile=self.certificate)
                connection.sock = context.wrap_socket(connection.sock, server_hostname=host)
            connection.request("GET", path, headers={"Authorization": f"Bearer {token}"} if token else {})
            response = connection.getresponse()
            return response.status, response.read().decode()

    def control(self, address, *arguments):
        result = subprocess.run([GOSSIPCTL, f"--address={address}", f"--token-file={self.token_file}", *arguments],
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=PATIENCE)
        return result.returncode, result.stdout

    def check(self, result, code, text=""):
        self.assertEqual(result[0], code, result)
        self.assertIn(text, result[1])


class BeyondLoopback(Endpoint):
    def start_public(self, *options, host="0.0.0.0"):
        self.start(host, f"--gossip.admin-token-file={self.token_file}", *options, token=TOKEN)

    def start_with_tls(self):
        self.start_public(f"--gossip.admin-certificate-file={self.certificate}",
                          f"--gossip.admin-certificate-key-file={self.key}")

    def check_plain_text(self):
        for path in "/health/live", "/metrics":
            self.check(self.get(path), 200)
        for path in "/", "/v1/members":
            self.check(self.get(path), 403, "admin-certificate-file")
        self.assertNotIn("token", self.node.read("/v1/doctor"))
        self.check(self.get("/v1/members", TOKEN), 403, "admin-certificate-file")
        self.assertIn("replace the token", self.node.read("/v1/doctor"))
        self.check(self.get("/metrics", TOKEN), 200)
        self.check(self.get("/v1/members", TOKEN, host="127.0.0.1", source="127.0.0.1"), 200)
        self.check(self.get("/v1/members", host="127.0.0.1", source="127.0.0.1"), 401)

    def test_plain_text_serves_only_probes_and_metrics(self):
        self.start_public()
        self.check_plain_text()
        self.check(self.control(f"{NODE}:{PORT}", "members"), 1, "admin-certificate-file")

    @unittest.skipUnless(os.path.exists("/proc/net/if_inet6"), "this host has no IPv6")
    def test_a_dual_stack_socket_has_the_same_rules(self):
        self.start_public(host="[::]")
        self.check_plain_text()

    def test_tls_serves_everything_on_the_same_port(self):
        self.start_with_tls()
        self.check(self.get("/", tls=True), 200, "<html")
        self.check(self.get("/v1/members", tls=True), 401)
        self.check(self.get("/v1/members", TOKEN, tls=True), 200, '"a"')
        self.check_plain_text()

    def test_gossipctl_uses_tls_and_verifies_the_node(self):
        self.start_with_tls()
        authority = f"--ca-file={self.certificate}"
        value = "x" * 50_000  # several TLS records
        self.check(self.control(f"{NODE}:{PORT}", authority, "state", "set", "key", value), 0)
        self.assertIn(value[:50], self.node.read("/v1/state/key"))
        self.check(self.control(f"https://{NODE}:{PORT}/", authority, "events"), 0)
        other, _ = make_certificate(self.directory, "other", NODE)
        self.check(self.control(f"{NODE}:{PORT}", f"--ca-file={other}", "members"), 1, "--ca-file")
        self.check(self.control(f"{REMOTE}:{PORT}", authority, "members"), 1, "names the host")
        self.check(self.control(f"{NODE}:{PORT}", f"--ca-file={self.token_file}", "members"), 1, "has no certificate")

    def test_events_stream_over_tls(self):
        self.start_with_tls()
        with subprocess.Popen([GOSSIPCTL, f"--address={NODE}:{PORT}", f"--token-file={self.token_file}",
                               f"--ca-file={self.certificate}", "--json", "events", "--follow"],
                              stdout=subprocess.PIPE) as events:
            line = events.stdout.readline()
            events.kill()
        self.assertIn(b'"event"', line)

    def test_gossipctl_sends_no_token_in_plain_text(self):
        with socket.create_server((NODE, PORT)) as server:
            self.check(self.control(f"http://{NODE}:{PORT}", "members"), 1, "--insecure")
            server.setblocking(False)
            self.assertRaises(BlockingIOError, server.accept)

    def test_the_certificate_is_reloaded_with_the_keys(self):
        self.start_with_tls()
        self.key.write_text("damaged")
        self.assertRaisesRegex(RuntimeError, "has no private key", self.node.read, "/v1/reload-keys", "POST")
        self.check(self.get("/health/live", tls=True), 200)
        make_certificate(self.directory, "admin", NODE)
        self.assertRaises(ssl.SSLCertVerificationError, self.get, "/health/live", tls=True)
        self.node.read("/v1/reload-keys", "POST")
        self.check(self.get("/health/live", tls=True), 200)

    def test_an_unusable_certificate_opens_no_endpoint(self):
        for key, reason in ((self.token_file, "has no private key"), ('""', "needs both")):
            result = subprocess.run([GOSSIPD, "--gossip.port=0", f"--gossip.admin-certificate-file={self.certificate}",
                                     f"--gossip.admin-certificate-key-file={key}"],
                                    capture_output=True, text=True, timeout=PATIENCE)
            self.assertNotEqual(result.returncode, 0)
            self.assertIn(reason, result.stdout + result.stderr)

    def test_settings_allow_plain_text_and_protect_the_metrics(self):
        self.start_public("--gossip.admin-insecure=true", "--gossip.admin-public-metrics=false")
        for path in "/v1/members", "/metrics":
            self.check(self.get(path), 401)
            self.check(self.get(path, TOKEN), 200)
        self.check(self.control(f"{NODE}:{PORT}", "--insecure", "members"), 0)


@unittest.skipUnless(IS_ROOT, "this needs root, and a second user id")
class OtherUser(Endpoint):
    def get_as_other_user(self, path, token=None):
        return self.get(path, token, host="127.0.0.1", source="127.0.0.1", user=OTHER_USER)

    def test_gets_only_probes_and_metrics(self):
        self.start("127.0.0.1")
        self.check(self.get_as_other_user("/v1/members"), 403, "admin-token-file")
        for path in "/health/live", "/metrics":
            self.check(self.get_as_other_user(path), 200)

    def test_gets_everything_with_the_token(self):
        self.start("127.0.0.1", f"--gossip.admin-token-file={self.token_file}", token=TOKEN)
        self.check(self.get_as_other_user("/v1/members", TOKEN), 200)

    def test_gets_everything_from_an_insecure_endpoint(self):
        self.start("127.0.0.1", "--gossip.admin-insecure=true")
        self.check(self.get_as_other_user("/v1/members"), 200)


class UserNamespace(unittest.TestCase):
    def test_a_node_that_cannot_tell_users_apart_needs_a_key(self):
        """Without a mapping, the kernel reports every user with the node's own id."""
        if reason := failure_of("unshare", "--user", GOSSIPD, "--version"):
            self.skipTest(reason)
        result = subprocess.run(["unshare", "--user", GOSSIPD, "--gossip.port=0"],
                                capture_output=True, text=True, timeout=PATIENCE)
        self.assertNotEqual(result.returncode, 0)
        self.assertIn("does not tell which user owns a socket", result.stdout + result.stderr)


require_programs("openssl")
enter_namespaces()
for own_address in NODE, REMOTE:
    subprocess.run(["ip", "address", "add", f"{own_address}/32", "dev", "lo"], check=True)
run_unittests(sys.argv[3:], verbosity=2)
