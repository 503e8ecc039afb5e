"""The preset `install` configures without test dependencies, and compiles no test and nothing with -Werror."""
import json
import subprocess
import sys
import tempfile
from pathlib import Path

source, compiler, caf_dir = sys.argv[1:]
with tempfile.TemporaryDirectory() as build:
    subprocess.run(["cmake", "--preset", "install", "-S", source, "-B", build, "--log-level=WARNING", "--no-warn-unused-cli",
                    f"-DCMAKE_CXX_COMPILER={compiler}", f"-DCAF_DIR={caf_dir}", "-DCMAKE_UNITY_BUILD=OFF",
                    "-DCMAKE_DISABLE_FIND_PACKAGE_Python3=ON", "-DCMAKE_DISABLE_FIND_PACKAGE_boost_unit_test_framework=ON"], check=True)
    commands = json.loads(Path(build, "compile_commands.json").read_text())

files = [Path(command["file"]) for command in commands]
directories = {file.relative_to(source).parts[0] for file in files if file.is_relative_to(source)}
assert directories == {"caf_gossip", "actors", "tools"}, directories
strict = [command["file"] for command in commands if "-Werror" in command["command"]]
assert not strict, strict
