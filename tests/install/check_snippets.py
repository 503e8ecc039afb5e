#!/usr/bin/env python3
"""Builds and runs every C++ snippet of the documentation, literally, against the installed package.

usage: check_snippets.py SOURCE_DIR BUILD_DIR WORK_DIR CXX CXX_FLAGS SEAM CAF_DIR [PAGE...]

Each program is the main.cpp of a project whose CMakeLists.txt is that of the README. The program must end
by itself with 0. The README's durable program also runs with the manual's settings. A server is only linked, and
code without `main` is only compiled. A program with CAF_GOSSIP_CLUSTER_MAIN links only caf_gossip::cluster.
check_tutorial.py runs the README's first program.

SEAM is caf_1 or caf_0_17. With PAGE, such as docs/guide/actors.md, only these pages are checked.
"""

import os
import pathlib
import secrets
import shutil
import socket
import subprocess
import sys

from snippets import MAIN, first_block, manual_pages, programs, read_blocks

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from timing import backstop  # noqa: E402

SECONDS_MAX = backstop(60)
# For the README's durable program and its form for CAF 1.x: the configuration file, the page and the language of
# the block with its content, and a further setting.
SETTINGS = {
    "README.md": ("caf-application.ini", "docs/start/caf-versions.md", "ini", "autostart=true\n"),
    "readme.cpp": ("caf-application.conf", "docs/start/caf-versions.md", "hocon", "gossip.autostart = true\n"),
}
# What the manual tells readers to link when they include these headers.
STORES = {
    "sqlite_store.hpp": "find_package(SQLite3 REQUIRED)\n"
                        "target_link_libraries(my_program PRIVATE SQLite::SQLite3)\n",
    "postgres_store.hpp": "target_link_libraries(my_program PRIVATE caf_gossip::postgres)\n",
    "test_kit.hpp": "target_link_libraries(my_program PRIVATE caf_gossip::test_kit)\n",
}


def run(*command, cwd=None):
    """Runs a command and returns what it printed; fails the test with that when it fails."""
    done = subprocess.run(command, cwd=cwd, text=True, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, timeout=backstop(600))
    if done.returncode != 0:
        sys.exit(f"failed ({done.returncode}): {' '.join(map(str, command))}\n{done.stdout}")
    return done.stdout


def run_program(program, *options):
    """The output of a program that must end by itself."""
    try:
        done = subprocess.run([program, *options], cwd=program.parent, text=True,
                              env={**os.environ, "BOOST_TEST_REPORT_SINK": "stdout"},
                              stdout=subprocess.PIPE, stderr=subprocess.PIPE, timeout=SECONDS_MAX)
    except subprocess.TimeoutExpired:
        sys.exit(f"{program} does not end by itself")
    if done.returncode != 0 or done.stderr:
        sys.exit(f"{program} {options} ended with {done.returncode}: {done.stdout}{done.stderr}")
    return done.stdout


def free_port():
    with socket.socket() as one:
        one.bind(("127.0.0.1", 0))
        return str(one.getsockname()[1])


def write_project(folder, listing, program):
    """Writes what a reader of the documentation would write."""
    (folder / "src" / "actors").mkdir(parents=True, exist_ok=True)
    stores = "".join(lines for header, lines in STORES.items() if header in program)
    if "CAF_GOSSIP_CLUSTER_MAIN(" not in program:
        listing = listing.replace("caf_gossip::cluster", "caf_gossip::actors")
    (folder / "CMakeLists.txt").write_text(listing + stores)
    (folder / "main.cpp").write_text(program)
    # A header of the reader's own with a name that is ours inside the repository, and -Isrc.
    (folder / "src" / "actors" / "messages.hpp").write_text('#error "this is not yours"\n')


def configure(folder, prefix, cxx, flags, caf_dir):
    run("cmake", "-S", folder, "-B", folder / "build", "-G", "Ninja", f"-DCMAKE_CXX_COMPILER={cxx}",
        f"-DCMAKE_CXX_FLAGS={flags} -Werror=deprecated-declarations -I{folder}/src",
        f"-DCMAKE_PREFIX_PATH={prefix}", f"-DCAF_DIR={caf_dir}")


def build(folder, text, destination):
    """Returns the program, alone in the directory `destination`, if it can end by itself."""
    target = "my_program" if MAIN.search(text) else "CMakeFiles/my_program.dir/main.cpp.o"
    run("cmake", "--build", folder / "build", "--clean-first", "--target", target)
    if target != "my_program" or "wait_for_signal(" in text:
        return None
    destination.mkdir()
    return (folder / "build" / target).rename(destination / target)


def check_readme(program, readme, file, page, language, autostart):
    """Each run adds the tip but not the salary, and the manual's settings work, here on loopback."""
    settings = first_block(readme.parent / page, language).replace("10.0.0.", "127.0.0.").replace("4711", free_port())
    outputs = [run_program(program)]
    program.with_name(file).write_text(settings)
    without_key = subprocess.run([program], cwd=program.parent, text=True, capture_output=True,
                                 timeout=SECONDS_MAX)
    if without_key.returncode == 0 or "keys" not in without_key.stderr:
        sys.exit(f"the README's program did not read the manual's settings: {without_key.stderr}")
    program.with_name("keys").touch(0o600)
    program.with_name("keys").write_text(secrets.token_hex(32))
    for more in ("", autostart):
        program.with_name(file).write_text(settings + more)
        outputs.append(run_program(program))
    if outputs != ["balance 105\n", "balance 110\n", "balance 115\n"]:
        sys.exit(f"the README's program did not keep the balance: {outputs}")


def main(source, build_dir, work, cxx, flags, seam, caf_dir, *pages):
    source, work = pathlib.Path(source), pathlib.Path(work)
    shutil.rmtree(work, ignore_errors=True)
    prefix = work / "prefix"
    run("cmake", "--install", build_dir, "--prefix", prefix)
    readme = source / "README.md"
    listing, durable_lines = (block.text for block in read_blocks(readme) if block.language == "cmake")
    if durable_lines != "target_link_libraries(my_program PRIVATE caf_gossip::actors)\n" + STORES["sqlite_store.hpp"]:
        sys.exit("the README's durable program does not link caf_gossip::actors and SQLite")
    project = work / "project"  # Shared, so that CMake examines the compiler only once.
    write_project(project, listing, "")
    configure(project, prefix, cxx, flags, caf_dir)
    count = 0
    failures = []
    has_checked_readme = False
    for page in [source / name for name in pages] or manual_pages(source, seam):
        for text in programs(page, seam):
            if "<caf/net/" in text:
                continue  # A server does not end by itself. The target manual_programs compiles it.
            if "postgres_store.hpp" in text and not any(prefix.rglob("postgres_store.hpp")):
                print(f"{page.name}: a snippet needs caf_gossip::postgres, which was not built")
                continue
            count += 1
            write_project(project, listing, text)
            try:
                program = build(project, text, work / f"{page.stem}_{count}")
                if page.name in SETTINGS:
                    check_readme(program, readme, *SETTINGS[page.name])
                    has_checked_readme = True
                elif program:
                    run_program(program)
            except SystemExit as failure:
                failures.append(f"{page.relative_to(source)}: {failure}")
    if failures:
        sys.exit("\n".join(failures))
    if not pages and (count < 15 or not has_checked_readme):
        sys.exit(f"only {count} snippets were found, or none for the README")
    shutil.rmtree(work)
    print(f"{count} snippets do what they say")


if __name__ == "__main__":
    main(*sys.argv[1:])
