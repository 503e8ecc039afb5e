"""A DNS server whose answers a test chooses, for programs that use the resolver of the system."""

import pathlib
import socket
import socketserver
import struct
import subprocess
import threading
import time

A, AAAA, SRV = 1, 28, 33
TRUNCATED, NO_SUCH_NAME = 0x0200, 3

# Where the server answers, and where nobody ever does.
ADDRESS, SILENT = "127.0.0.1", "127.0.0.2"


def coded(name):
    """A name as it stands in a message; "." and "" are the root."""
    return b"".join(bytes([len(part)]) + part.encode() for part in name.split(".") if part) + b"\0"


def record(kind, value):
    """The data of a record: an address, or (priority, weight, port, host)."""
    if kind == SRV:
        return struct.pack("!3H", *value[:3]) + coded(value[3])
    return socket.inet_pton(socket.AF_INET if kind == A else socket.AF_INET6, value)


class NameServer:
    """Listens on port 53 of its address. Needs a network and a mount namespace of its own (`enter`)."""

    def __init__(self, folder):
        self.lock = threading.Lock()
        self.records = {}
        self.delay = 0  # seconds before each answer
        self.may_answer = threading.Event()
        self.may_answer.set()
        self.truncates = False  # answers over UDP are cut
        self.questions = []  # (protocol, name, type) in the order in which they came
        self.config = pathlib.Path(folder, "resolv.conf")
        self.silent = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.silent.bind((SILENT, 53))
        self.servers = [Udp((ADDRESS, 53), UdpQuestion), Tcp((ADDRESS, 53), TcpQuestion)]
        for server in self.servers:
            server.owner = self
            threading.Thread(target=server.serve_forever, args=[0.05], daemon=True).start()
        self.switch = pathlib.Path(folder, "nsswitch.conf")
        self.switch.write_text("hosts: files dns\n")
        self.use()
        for path in (self.config, self.switch):
            subprocess.run(["mount", "--bind", path, f"/etc/{path.name}"], check=True)

    def use(self, *addresses, search="", options=""):
        """Which servers programs ask, in this order; none = this one."""
        lines = [f"nameserver {one}" for one in addresses or [ADDRESS]]
        self.config.write_text("\n".join([*lines, f"search {search or '.'}", f"options {options}", ""]))

    def set(self, name, kind, *values):
        """The name has these values from now on; none = it does not exist."""
        with self.lock:
            self.records.pop((name, kind), None)
            if values:
                self.records[name, kind] = values

    def answer(self, question, protocol):
        """Returns the bytes that answer those of a question."""
        parts, at = [], 12
        while question[at]:
            parts.append(question[at + 1:at + 1 + question[at]].decode())
            at += 1 + question[at]
        name, (kind,) = ".".join(parts).lower(), struct.unpack("!H", question[at + 1:at + 3])
        with self.lock:
            self.questions.append((protocol, name, kind))
            values = self.records.get((name, kind), ())
            exists = any(name == one for one, _ in self.records)
            is_cut = self.truncates and protocol == "udp" and values
            delay = self.delay
        time.sleep(delay)
        self.may_answer.wait()
        found = b"".join(b"\xc0\x0c" + struct.pack("!2HIH", kind, 1, 0, len(data)) + data
                         for data in (record(kind, value) for value in values)) if not is_cut else b""
        flags = 0x8580 | (TRUNCATED if is_cut else 0) | (0 if exists else NO_SUCH_NAME)
        return (question[:2] + struct.pack("!5H", flags, 1, 0 if is_cut else len(values), 0, 0)
                + question[12:at + 5] + found)

    def close(self):
        for path in ("/etc/resolv.conf", "/etc/nsswitch.conf"):
            subprocess.run(["umount", path], check=True)
        self.may_answer.set()
        for server in self.servers:
            server.shutdown()
            server.server_close()
        self.silent.close()


class Udp(socketserver.ThreadingUDPServer):
    daemon_threads = True


class Tcp(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True


class UdpQuestion(socketserver.BaseRequestHandler):
    def handle(self):
        question, answers = self.request
        answers.sendto(self.server.owner.answer(question, "udp"), self.client_address)


class TcpQuestion(socketserver.StreamRequestHandler):
    def handle(self):
        while size := self.rfile.read(2):
            answer = self.server.owner.answer(self.rfile.read(int.from_bytes(size, "big")), "tcp")
            self.wfile.write(len(answer).to_bytes(2, "big") + answer)
