"""Keeps the speed of the machine out of a test's verdict."""
import os


def backstop(seconds):
    """The limit of a wait that expires only if the test fails, scaled by CAF_GOSSIP_TEST_TIME_SCALE."""
    return seconds * float(os.environ.get("CAF_GOSSIP_TEST_TIME_SCALE") or 1)
