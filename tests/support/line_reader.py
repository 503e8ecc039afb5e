"""Reads the output of a process with a backstop."""
import queue
import threading


class LineReader:
    def __init__(self, stream, patience):
        self.patience = patience
        self._lines = queue.SimpleQueue()
        self._thread = threading.Thread(target=self._read, args=[stream], daemon=True)
        self._thread.start()

    def join(self):
        self._thread.join(self.patience)

    def _read(self, stream):
        with stream:
            for line in stream:
                self._lines.put(line)
        self._lines.put("")

    def read_line(self):
        """Returns an empty string at the end of the output, or after `patience` seconds without a line."""
        try:
            return self._lines.get(timeout=self.patience)
        except queue.Empty:
            return ""
