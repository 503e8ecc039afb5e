#!/usr/bin/python3
"""Beyond loopback, PostgreSQL is verified unless the user names an sslmode: postgres_test.py GOSSIP_STORE [TEST...]

gossip_store connects as a store does. All addresses are in the test's own network namespace.
"""

import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

sys.path.append(str(pathlib.Path(__file__).parents[1] / "support"))
from certificates import make_certificate  # noqa: E402
from namespaces import enter_namespaces  # noqa: E402
from postgres_server import IS_ROOT, NOBODY, PATIENCE, PostgresServer, missing_postgres  # noqa: E402
from skipping import require_programs, run_unittests, skip_script  # noqa: E402

PROGRAM = sys.argv[1]
ADDRESS, OTHER_ADDRESS = "10.78.0.1", "10.78.0.2"
LOGIN = "user=postgres dbname=postgres"


class Database(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.directory = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.server = cls.enterClassContext(PostgresServer(f"127.0.0.1,{ADDRESS},{OTHER_ADDRESS}", inside=["env"]))
        cls.server.query("ALTER SYSTEM SET log_connections = on")

    def restart(self, has_tls):
        self.server.query(f"ALTER SYSTEM SET ssl = {has_tls}")
        self.server.stop()
        self.server.start()

    def connect(self, text, **environment):
        """Returns the program's errors, and the server's log lines of its logins."""
        log = self.server.directory / "log"
        start = len(log.read_text())
        errors = subprocess.run([PROGRAM, "rename", text, "old", "new"],
                                env={"HOME": str(self.directory), **environment},
                                capture_output=True, text=True, timeout=PATIENCE).stderr
        return errors, "".join(line for line in log.read_text()[start:].splitlines() if "connection authorized" in line)

    def check_refused(self, text, **environment):
        errors, logins = self.connect(text, **environment)
        self.assertRegex(errors, "defaults to verify-full.*sslrootcert=.*sslmode=disable", text)
        self.assertEqual(logins, "", text)

    def check_connected(self, text, **environment):
        errors, logins = self.connect(text, **environment)
        self.assertTrue(logins, f"{text}: {errors}")
        return logins

    def test_a_server_without_tls_needs_an_sslmode_beyond_loopback(self):
        self.restart(has_tls=False)
        services = self.directory / "services"
        services.write_text(f"[remote]\nhost={ADDRESS}\n[plain]\nhost={ADDRESS}\nsslmode=disable\n"
                            "[local]\nhost=127.0.0.1\n")
        files = {"PGSERVICEFILE": str(services)}
        for text in (f"host={ADDRESS} {LOGIN}", f"postgresql://postgres@{ADDRESS}/postgres",
                     f"host={ADDRESS} sslmode='' {LOGIN}", f"host=localhost hostaddr={ADDRESS} {LOGIN}",
                     f"host={ADDRESS},{OTHER_ADDRESS} {LOGIN}", f"service=remote {LOGIN}"):
            self.check_refused(text, **files)
        self.check_refused(LOGIN, PGHOST=ADDRESS)
        self.check_refused(LOGIN, PGSERVICE="remote", **files)
        for text in ("host=127.0.0.1", "host=localhost", f"host={self.server.directory}",
                     f"host={ADDRESS},127.0.0.1", "service=local",
                     f"host={ADDRESS} sslmode=disable", f"host={ADDRESS} sslmode=prefer", "service=plain"):
            self.check_connected(f"{text} {LOGIN}", **files)
        self.check_connected(f"host={ADDRESS} {LOGIN}", PGSSLMODE="prefer")
        self.check_connected(LOGIN, PGSERVICE="plain", **files)

    def test_a_server_with_tls_needs_a_trusted_certificate_for_its_host(self):
        certificate, key = make_certificate(self.directory, "server", ADDRESS)
        for source, name in (certificate, "server.crt"), (key, "server.key"):
            copy = shutil.copy(source, self.server.directory / "data" / name)
            if IS_ROOT:
                os.chown(copy, NOBODY, NOBODY)
        self.restart(has_tls=True)
        self.assertIn("SSL enabled", self.check_connected(f"host={ADDRESS} sslrootcert={certificate} {LOGIN}"))
        self.check_refused(f"host={ADDRESS} {LOGIN}")
        self.check_refused(f"host={OTHER_ADDRESS} sslrootcert={certificate} {LOGIN}")
        other_ca, _ = make_certificate(self.directory, "other", ADDRESS)
        self.check_refused(f"host={ADDRESS} sslrootcert={other_ca} {LOGIN}")
        self.check_connected(f"host={OTHER_ADDRESS} sslmode=require {LOGIN}")


require_programs("openssl")
if reason := missing_postgres():
    skip_script(reason)
enter_namespaces()
for own_address in ADDRESS, OTHER_ADDRESS:
    subprocess.run(["ip", "address", "add", f"{own_address}/32", "dev", "lo"], check=True)
run_unittests(sys.argv[2:], verbosity=2)
