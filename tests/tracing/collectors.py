"""Collectors with persistent connections and TLS, and their certificates."""
import copy
import http.server
import pathlib
import socket
import socketserver
import ssl
import subprocess
import tempfile
import threading

from otlp_test import NodeTest, Receiver, response


class PersistentReceiver(Receiver):
    protocol_version = "HTTP/1.1"

    def do_POST(self):
        if any(self.headers[name] != value for name, value in self.server.required_headers.items()):
            self.server.responses.insert(0, response(401))
        self.client_certificate = self.server.tls and self.connection.getpeercert()
        self.close_connection = any(each.startswith(b"HTTP/1.0") for each in self.server.responses[:1])
        Receiver.do_POST(copy.copy(self))  # The next request of this connection reuses `self`.


class Collector(http.server.ThreadingHTTPServer):
    """Sends `responses` in order, and then successes."""

    def __init__(self, host, port, responses, tls):
        self.address_family = socket.AF_INET6 if ":" in host else socket.AF_INET
        super().__init__((host, port), PersistentReceiver)
        self.port = self.server_address[1]
        self.posts, self.server_names, self.responses = [], [], list(responses)
        self.tls, self.required_headers = tls, {}

    def server_bind(self):
        socketserver.TCPServer.server_bind(self)  # without a reverse lookup

    def finish_request(self, request, client_address):
        try:
            if self.tls:
                self.tls.sni_callback = lambda _socket, name, _context: self.server_names.append(name)
                request = self.tls.wrap_socket(request, server_side=True)
            with request:
                super().finish_request(request, client_address)
        except OSError:
            pass  # A refused handshake, or a killed node.


class CollectorTest(NodeTest):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.ca = self.certificate("ca")

    def certificate(self, name, hosts=None, issuer="ca"):
        """Writes NAME.pem and NAME.key, and returns the first. Without `hosts` it is a CA."""
        signing = ["-CA", f"{issuer}.pem", "-CAkey", f"{issuer}.key", "-addext", f"subjectAltName={hosts}",
                   "-addext", "basicConstraints=CA:FALSE"] if hosts else []
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1",
                        "-noenc", "-subj", f"/CN={name}", "-out", f"{name}.pem", "-keyout", f"{name}.key", *signing],
                       cwd=self.directory, check=True, capture_output=True)
        return self.directory / f"{name}.pem"

    def tls(self, hosts="IP:127.0.0.1", issuer="ca", clients=ssl.CERT_NONE):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        certificate = self.certificate("server", hosts, issuer)
        context.load_cert_chain(certificate, certificate.with_suffix(".key"))
        context.load_verify_locations(self.ca)
        context.verify_mode = clients
        return context

    def listen(self, *responses, tls=None, host="127.0.0.1", port=0):
        collector = self.enterContext(Collector(host, port, responses, tls))
        threading.Thread(target=collector.serve_forever, args=(0.01,)).start()
        self.addCleanup(collector.shutdown)
        return collector

    def start_exporting(self, url, **variables):
        """The variables lack the prefix OTEL_EXPORTER_OTLP_."""
        variables = {"ENDPOINT": url, **variables}
        self.start_node(0, **{f"EXPORTER_OTLP_{name}": value for name, value in variables.items()})

    def export(self, url, **variables):
        """Returns how many spans of one request a new node exports, and drops."""
        self.start_exporting(url, **variables)
        self.request()
        return self.await_counted()
