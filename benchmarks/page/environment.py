"""Describes the build, the machine and the other systems of a run."""

import os
import pathlib
import re
import subprocess

from tables import render

PACKAGES = {"Erlang/OTP": "erlang-base", "serf": "serf", "memberlist": "golang-github-hashicorp-memberlist-dev"}


def extract(pattern: str, text: str) -> str:
    match = re.search(pattern, text, re.MULTILINE)
    return match[1] if match else "unknown"


def version_from(*command: str) -> str:
    try:
        return extract(r"(\d+(?:\.\d+)+)", subprocess.run(command, capture_output=True, text=True).stdout)
    except OSError:
        return "unknown"


def unreleased_note() -> str:
    """The version number changes only with a release."""
    changelog = pathlib.Path(__file__).resolve().parents[2] / "CHANGELOG.md"
    is_unreleased = changelog.is_file() and "\n## Unreleased\n" in changelog.read_text()
    return " with its unreleased changes" if is_unreleased else ""


def describe_setup(build: pathlib.Path, postgres_binaries: str | None) -> str:
    files = ("CMakeCache.txt", "caf_gossip.pc", "CMakeFiles/*/CMakeCXXCompiler.cmake")
    configuration = "\n".join(path.read_text() for pattern in files for path in build.glob(pattern))

    def variable(name: str) -> str:
        return extract(rf'^(?:set\()?{name}(?::\w+=|=| ")([^"\n]*)', configuration)

    flags = f"{variable('CMAKE_CXX_FLAGS')} {variable('CMAKE_CXX_FLAGS_' + variable('CMAKE_BUILD_TYPE').upper())}"
    compiler = f"{variable('CMAKE_CXX_COMPILER_ID').replace('GNU', 'g++')} {variable('CMAKE_CXX_COMPILER_VERSION')}"
    cpu = extract(r"^model name\s*: (.*)", pathlib.Path("/proc/cpuinfo").read_text())
    peers = [f"{name} {version_from('dpkg-query', '--show', package)}" for name, package in PACKAGES.items()]
    return render([
        ["setup", ""],
        ["version", f"caf_gossip {variable('CMAKE_PROJECT_VERSION')}{unreleased_note()} "
                    f"on CAF {variable('caf_version')}"],
        ["build", f"`{build.name}`: {compiler}, `{flags.strip()}`, assertions {'off' if 'NDEBUG' in flags else 'on'}"],
        ["machine", f"{len(os.sched_getaffinity(0))} cores, {cpu}"],
        ["other systems", ", ".join([f"PostgreSQL {version_from(f'{postgres_binaries}/postgres', '-V')}", *peers])]])
