"""The base class of the nodes that a Python test starts."""

import contextlib
import queue
import subprocess
import threading

from timing import backstop


class NodeProcess:
    """A process that reads lines and prints lines. `log` is the path for its standard error; None inherits ours.

    A thread passes its output to `on_line`. A subclass overrides that method, or calls `read_line`."""

    patience = backstop(120)  # seconds, for a line or the exit

    def __init__(self, name, log=None):
        self.name, self.log = name, log
        self.process = None
        self.input_lock = threading.Lock()
        self._lines = self._reader = None

    def launch(self, command, log_mode="w", **options):
        """`options` are those of `subprocess.Popen`. A node can be launched again after it has exited."""
        with self.log.open(log_mode) if self.log else contextlib.nullcontext() as log:
            defaults = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": log}
            # A kill may cut the output inside a character.
            self.process = subprocess.Popen(command, encoding="utf-8", errors="replace", **defaults | options)
        self._lines = queue.SimpleQueue()
        if self.process.stdout:
            self._reader = threading.Thread(target=self._read, daemon=True)
            self._reader.start()

    def _read(self):
        with self.process.stdout as output:
            for line in output:
                if line.endswith("\n"):
                    self.on_line(line)
        self.on_line("")

    def on_line(self, line):
        """Gets each complete line with its newline, and then an empty string."""
        self._lines.put(line)

    def read_line(self):
        """Returns an empty string at the end of the output, or after `patience` seconds without a line."""
        with contextlib.suppress(queue.Empty):
            if line := self._lines.get(timeout=self.patience):
                return line
            self._lines.put("")  # for the next call
        return ""

    def send(self, line):
        with self.input_lock:
            print(line, file=self.process.stdin, flush=True)

    def close_input(self):
        with self.input_lock, contextlib.suppress(BrokenPipeError):
            if self.process.stdin:
                self.process.stdin.close()

    def wait(self):
        """Returns the exit code, when `on_line` has got all output."""
        code = self.process.wait(self.patience)
        if self._reader:
            self._reader.join(self.patience)
        return code

    def kill(self):
        if self.process:
            self.process.kill()
            self.close_input()
            self.wait()

    def describe(self):
        """For the message of a failure: the state of the process, and its log."""
        state = "is running" if self.process.poll() is None else f"has exited with {self.process.returncode}"
        return f"{self.name} {state}" + (f":\n{self.log.read_text('utf-8', 'replace')[-20_000:]}" if self.log else "")
