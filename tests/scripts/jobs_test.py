#!/usr/bin/env python3
"""scripts/jobs on a machine with 16 CPUs and 64 GB."""

import unittest

from checkout import CheckoutTest


class Jobs(CheckoutTest):
    def setUp(self):
        super().setUp()
        self.write_program("bin/nproc", "echo 16")
        self.write("proc/meminfo", "MemTotal:  99000000 kB\nMemAvailable:  64000000 kB\n")
        self.write("proc/self/cgroup", "0::/pod/container\n")
        self.write("sys/fs/cgroup/pod/container/memory.max", "max\n")
        self.write("sys/fs/cgroup/pod/container/cpu.max", "max 100000\n")

    def jobs(self, **environment):
        return int(self.output("scripts/jobs", "3000", self.root, **environment))

    def test_one_job_for_each_cpu(self):
        self.assertEqual(self.jobs(), 16)

    def test_available_memory(self):
        self.write("proc/meminfo", "MemAvailable:  10000000 kB\n")
        self.assertEqual(self.jobs(), 3)

    def test_lowest_limit_of_nested_cgroups(self):
        for group, gibibytes, expected in (("pod/container", 12, 4), ("pod", 6, 2), ("", 1, 1)):
            self.write(f"sys/fs/cgroup/{group}/memory.max", f"{gibibytes << 30}\n")
            self.assertEqual(self.jobs(), expected)

    def test_cpu_quota(self):
        self.write("sys/fs/cgroup/pod/cpu.max", "500000 100000\n")
        self.assertEqual(self.jobs(), 5)

    def test_cgroup_version_1(self):
        self.write("proc/self/cgroup", "5:memory:/docker/1\n4:cpu,cpuacct:/docker/1\n")
        self.write("sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us", "-1\n")
        self.write("sys/fs/cgroup/cpu,cpuacct/cpu.cfs_period_us", "100000\n")
        self.write("sys/fs/cgroup/memory/memory.limit_in_bytes", f"{9 << 30}\n")
        self.assertEqual(self.jobs(), 3)
        self.write("sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us", "200000\n")
        self.assertEqual(self.jobs(), 2)

    def test_override(self):
        self.assertEqual(self.jobs(CAF_GOSSIP_JOBS="40"), 40)
        self.assertIn("expected a positive integer", self.output("scripts/jobs", status=2, CAF_GOSSIP_JOBS="0"))


if __name__ == "__main__":
    unittest.main()
