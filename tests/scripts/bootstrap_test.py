#!/usr/bin/env python3
"""scripts/bootstrap on other machines. The PATH has no real package manager."""

import unittest

from checkout import CheckoutTest


class Bootstrap(CheckoutTest):
    def setUp(self):
        super().setUp()
        self.restrict_path("bash", "dirname", "env", "ln", "mkdir", "true")

    def add_apt(self):
        self.write_program("bin/sudo", 'exec "$@"')
        self.write_program("bin/dpkg-query", "exit 1")
        self.write_program("bin/apt-cache", '[ "$2" = chromium-driver ] || echo "Candidate: 1.0"')
        self.write_program("bin/apt-get", 'echo "$*" >apt.txt')

    def apt_arguments(self):
        return (self.root / "apt.txt").read_text().split()

    def test_continues_without_apt(self):
        self.assertRegex(self.output("scripts/bootstrap"), "no apt.* libsodium-dev")

    def test_unavailable_package_fails_only_ci(self):
        self.add_apt()
        self.assertIn("not installed: chromium-driver\n", self.output("scripts/bootstrap"))
        self.assertIn("libcaf-dev", self.apt_arguments())
        self.assertNotIn("chromium-driver", self.apt_arguments())
        self.output("scripts/bootstrap", "--ci", status=1)

    def test_cluster_needs_no_database(self) -> None:
        self.add_apt()
        self.output("scripts/bootstrap", "--cluster")
        self.assertIn("libcaf-dev", self.apt_arguments())
        self.assertNotRegex(" ".join(self.apt_arguments()), "sqlite|libpq|postgresql")

    def test_keeps_the_caf_and_postgresql_of_the_user(self):
        self.add_apt()
        self.write("caf/include/caf/actor_system.hpp", "")
        self.write("postgres/initdb", "")
        self.output("scripts/bootstrap", CMAKE_PREFIX_PATH="other:caf", CAF_GOSSIP_POSTGRES_BIN="postgres")
        self.assertEqual({"libcaf-dev", "postgresql", "pgbouncer"} & set(self.apt_arguments()), {"pgbouncer"})

    def test_packages_control_no_database_service(self):
        self.add_apt()
        self.output("scripts/bootstrap")
        option = next(argument for argument in self.apt_arguments() if argument.startswith("DPkg::Path="))
        path = f"{option.split('=')[1].split(':')[0]}:{self.root}/bin"
        for command in ("invoke-rc.d", "update-rc.d", "deb-systemd-invoke", "deb-systemd-helper"):
            self.write_program(f"bin/{command}", 'echo "$*"')
            self.assertEqual(self.output(command, "restart", "postgresql@15-main", PATH=path), "")
            self.assertEqual(self.output(command, "pgbouncer", "start", PATH=path), "")
            self.assertEqual(self.output(command, "dbus", "start", PATH=path), "dbus start\n")


if __name__ == "__main__":
    unittest.main()
