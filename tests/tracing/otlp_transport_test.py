#!/usr/bin/env python3
"""The exporter's TLS, redirects and throttling, in a network namespace with its own host names.

usage: otlp_transport_test.py EXPORTING_NODE [TEST...]
"""
import contextlib
import email.utils
import os
import socket
import ssl
import subprocess
import sys
import tempfile
import threading
import unittest.mock

from collectors import CollectorTest
from otlp_test import FIRST_SPANS, PROGRAM, response
from skipping import require_programs, run_unittests, skip_script
from timing import wait_until

EXPORTED, DROPPED = (FIRST_SPANS, 0), (0, FIRST_SPANS)
KEY = "x-api-key=secret"
PRIVATE_FILES = {
    "/etc/hosts": "127.0.0.1 localhost eu.traces.test server\n::1 localhost dual.test\n"
                  "127.0.0.2 two.test\n127.0.0.3 two.test dual.test",
    "/etc/nsswitch.conf": "hosts: files dns",
    # An unanswered lookup takes 150 s.
    "/etc/resolv.conf": "nameserver 127.0.0.1\noptions timeout:30 attempts:5"}


def redirect(status, location):
    return response(status, "", f"Location: {location}\r\n")


class Tls(CollectorTest):
    def client_files(self, prefix=""):
        certificate = self.certificate("client", "DNS:client")
        return {f"{prefix}CERTIFICATE": self.ca, f"{prefix}CLIENT_CERTIFICATE": certificate,
                f"{prefix}CLIENT_KEY": certificate.with_suffix(".key")}

    def test_the_certificate_may_name_a_host_a_wildcard_or_an_address(self):
        for host, names, server_name in [("eu.traces.test", "DNS:*.traces.test", "eu.traces.test"),
                                         ("localhost", "DNS:localhost", "localhost"),
                                         ("127.0.0.1", "IP:127.0.0.1", None)]:
            collector = self.listen(tls=self.tls(names))
            collector.required_headers = {"x-api-key": "secret"}
            self.assertEqual(self.export(f"https://{host}:{collector.port}", CERTIFICATE=self.ca, HEADERS=KEY),
                             EXPORTED)
            self.assertEqual(collector.server_names, [server_name])

    def test_a_wrong_certificate_gets_no_request(self):
        self.certificate("other")
        for host, names, issuer, reason in [("eu.traces.test", "DNS:*.test,IP:127.0.0.1", "ca", "hostname mismatch"),
                                            ("127.0.0.1", "DNS:localhost,IP:127.0.0.2", "ca", "IP address mismatch"),
                                            ("server", "email:a@b.test", "ca", "hostname mismatch"),  # the common name
                                            ("localhost", "DNS:localhost", "other", "local issuer")]:
            collector = self.listen(tls=self.tls(names, issuer))
            self.assertEqual(self.export(f"https://{host}:{collector.port}", CERTIFICATE=self.ca), DROPPED)
            self.assertIn(reason, self.stop_node())
            self.assertEqual(collector.posts, [])

    def test_the_systems_cas_count_unless_a_file_is_named(self):
        context = self.tls("DNS:localhost")
        context.maximum_version = ssl.TLSVersion.TLSv1_2
        collector = self.listen(tls=context, port=443)
        self.assertEqual(self.export("https://localhost"), DROPPED)
        self.enterContext(unittest.mock.patch.dict(os.environ, SSL_CERT_FILE=str(self.ca)))
        self.assertEqual(self.export("https://localhost"), EXPORTED)
        self.assertEqual(self.export("https://localhost", CERTIFICATE=self.certificate("other")), DROPPED)
        self.assertEqual([post.headers["Host"] for post in collector.posts], ["localhost"])

    def test_mutual_tls_with_both_forms_of_the_variables(self):
        url = f"https://127.0.0.1:{self.listen(tls=self.tls(clients=ssl.CERT_REQUIRED)).port}"
        self.assertEqual(self.export(url, **self.client_files()), EXPORTED)
        overridden = dict.fromkeys(["CERTIFICATE", "CLIENT_CERTIFICATE", "CLIENT_KEY"], "missing.pem")
        self.assertEqual(self.export(url, **overridden, **self.client_files("TRACES_")), EXPORTED)
        self.assertEqual(self.stop_node(), "")
        self.assertEqual(self.export(url, CERTIFICATE=self.ca), DROPPED)
        self.assertIn("OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE", self.stop_node())

    def test_the_environment_gets_no_secrets(self):
        log = self.directory / "secrets"
        log.touch()
        url = f"https://127.0.0.1:{self.listen(tls=self.tls()).port}"
        self.enterContext(unittest.mock.patch.dict(os.environ, SSLKEYLOGFILE=str(log)))
        self.assertEqual(self.export(url, CERTIFICATE=self.ca), EXPORTED)
        self.stop_node()
        self.assertEqual(log.read_text(), "")

    def test_a_missing_file_is_reported_at_startup_and_read_again(self):
        late = self.directory / "late.pem"
        self.start_exporting(f"https://127.0.0.1:{self.listen(tls=self.tls()).port}", CERTIFICATE=late)
        self.errors.seek(0)
        self.assertRegex(self.errors.read(), "late.pem.*OTEL_EXPORTER_OTLP_CERTIFICATE")
        late.write_bytes(self.ca.read_bytes())
        self.request()
        self.assertEqual(self.await_counted(), EXPORTED)

    def test_another_origin_gets_no_credentials(self):
        other = self.listen(tls=self.tls(clients=ssl.CERT_OPTIONAL))
        first = self.listen(redirect(307, f"https://127.0.0.1:{other.port}/x"),
                            tls=self.tls(clients=ssl.CERT_OPTIONAL))
        other.responses.append(redirect(307, f"https://127.0.0.1:{first.port}/back"))
        self.assertEqual(self.export(f"https://127.0.0.1:{first.port}", HEADERS=KEY + ",Host=tempo",
                                     **self.client_files()), EXPORTED)
        self.assertEqual([(post.headers["x-api-key"], post.headers["Host"], bool(post.client_certificate))
                          for post in first.posts + other.posts],
                         [("secret", "tempo", True), (None, f"127.0.0.1:{first.port}", False),
                          (None, f"127.0.0.1:{other.port}", False)])

    def test_a_redirect_never_leads_to_http(self):
        plain = self.listen()
        first = self.listen(redirect(308, f"http://127.0.0.1:{plain.port}/"), tls=self.tls())
        self.assertEqual(self.export(f"https://127.0.0.1:{first.port}", CERTIFICATE=self.ca), DROPPED)
        self.assertIn("refusing a redirect from https to http", self.stop_node())
        self.assertEqual(plain.posts, [])

    def test_a_large_batch_arrives_whole(self):
        collector = self.listen(tls=self.tls())
        self.start_node(0, EXPORTER_OTLP_ENDPOINT=f"https://127.0.0.1:{collector.port}",
                        EXPORTER_OTLP_CERTIFICATE=self.ca, BSP_MAX_EXPORT_BATCH_SIZE=301)
        for _ in range(100):
            self.request()
        self.assertEqual(self.await_counted(301), (301, 0))
        self.assertEqual(collector.posts[0].body.count(b'"spanId"'), 301)

    def test_a_batch_is_retried_after_a_stalled_or_closed_handshake(self):
        for is_closed in (False, True):
            with socket.create_server(("127.0.0.1", 0)) as server:
                port = server.getsockname()[1]
                self.start_exporting(f"https://127.0.0.1:{port}", CERTIFICATE=self.ca, TIMEOUT=3000)
                self.request()
                stalled = self.enterContext(server.accept()[0])
            collector = self.listen(tls=self.tls(), port=port)
            if is_closed:
                stalled.close()
            self.assertEqual(self.await_counted(), EXPORTED)
            self.assertEqual(len(collector.posts), 1)

    def test_a_response_may_end_with_the_connection(self):
        collector = self.listen(b"HTTP/1.0 200 OK\r\n\r\n{}", tls=self.tls())
        self.assertEqual(self.export(f"https://127.0.0.1:{collector.port}", CERTIFICATE=self.ca), EXPORTED)
        self.assertEqual(len(collector.posts), 1)

    def test_a_hanging_handshake_does_not_delay_the_shutdown(self):
        server = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        self.start_exporting(f"https://127.0.0.1:{server.getsockname()[1]}", CERTIFICATE=self.ca)
        self.request()
        self.assertTrue(self.enterContext(server.accept()[0]).recv(1))
        self.assertIn(f"dropped {FIRST_SPANS} spans", self.stop_node())


class Http(CollectorTest):
    def export_to(self, *responses, **variables):
        self.collector = self.listen(*responses)
        return self.export(f"http://127.0.0.1:{self.collector.port}", **variables)

    def test_the_default_endpoint(self):
        for host in ("127.0.0.1", "::1"):
            if host == "::1" and not os.path.exists("/proc/net/if_inet6"):
                continue
            collector = self.listen(host=host, port=4318)
            self.start_node(0, EXPORTER_OTLP_ENDPOINT="", TRACES_EXPORTER="otlp")
            self.request()
            self.assertEqual(self.await_counted(), EXPORTED)
            self.assertEqual((collector.posts[0].path, self.stop_node()), ("/v1/traces", ""))
            self.doCleanups()

    def test_a_silent_address_does_not_hide_the_next(self):
        for host, silent, working in [("two.test", "127.0.0.2", "127.0.0.3"), ("dual.test", "::1", "127.0.0.3")]:
            if ":" in silent and not os.path.exists("/proc/net/if_inet6"):
                continue
            self.assertEqual(socket.getaddrinfo(host, 0)[0][4][0], silent)
            family = socket.AF_INET6 if ":" in silent else socket.AF_INET
            port = self.listen(host=working).port
            # Linux ignores a connection attempt while the listener's queue is full.
            self.enterContext(socket.create_server((silent, port), family=family, backlog=0))
            self.enterContext(socket.create_connection((silent, port)))
            self.assertEqual(self.export(f"http://{host}:{port}", TIMEOUT=4000), EXPORTED)

    def test_a_hanging_name_lookup_does_not_delay_the_shutdown(self):
        name_server = self.enterContext(socket.socket(type=socket.SOCK_DGRAM))
        name_server.bind(("127.0.0.1", 53))
        self.start_exporting("http://unlisted.test")
        self.request()
        self.assertIn(b"unlisted", name_server.recv(512))
        self.assertIn(f"dropped {FIRST_SPANS} spans", self.stop_node())

    def test_the_environment_adds_no_proxy_and_no_credentials(self):
        proxy = f"http://127.0.0.1:{self.listen(response(500)).port}"
        (self.directory / ".netrc").write_text("default login me password secret\n")
        self.enterContext(unittest.mock.patch.dict(os.environ, http_proxy=proxy, all_proxy=proxy, no_proxy="",
                                                   NO_PROXY="", HOME=str(self.directory)))
        self.assertEqual(self.export_to(HEADERS="x-empty="), EXPORTED)
        headers = self.collector.posts[0].headers
        self.assertEqual(sorted(headers), ["Accept", "Content-Length", "Content-Type", "Host", "User-Agent", "x-empty"])

    def test_a_response_without_a_length_has_a_limit_too(self):
        chunk = b"10000\r\n" + b" " * 0x10000 + b"\r\n"
        self.assertEqual(self.export_to(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n" + chunk * 17), DROPPED)
        self.assertIn("more than 1048576 bytes", self.stop_node())

    def test_redirects_repeat_the_request_up_to_a_limit(self):
        redirects = [redirect(307, "/a/b"), redirect(308, "c?d"), redirect(301, "../e#part"), redirect(302, "/f"),
                     redirect(307, "/g")]
        self.assertEqual(self.export_to(*redirects, HEADERS=KEY), EXPORTED)
        posts = self.collector.posts
        self.assertEqual([post.path for post in posts], ["/v1/traces", "/a/b", "/a/c?d", "/e", "/f", "/g"])
        self.assertEqual({(post.body, post.headers["x-api-key"]) for post in posts}, {(posts[0].body, "secret")})
        self.assertEqual(self.export_to(*redirects, redirect(307, "/h")), DROPPED)
        self.assertIn("more than 5 redirects", self.stop_node())

    def test_a_redirect_without_a_collector_drops_the_batch(self):
        login_page = response(200, "<html>", "Content-Type: text/html\r\n")
        for responses, reason in [([response(307)], "no valid Location"), ([redirect(303, "/a")], "status 303"),
                                  ([redirect(307, f"file://{self.ca}")], "no valid Location"),
                                  ([redirect(307, "http://user@127.0.0.1/")], "no valid Location"),
                                  ([redirect(302, "/login"), login_page], "web page")]:
            self.assertEqual(self.export_to(*responses), DROPPED)
            self.assertIn(reason, self.stop_node())

    def test_interim_responses_are_skipped(self):
        hints = b"HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\nHTTP/1.1 102 Processing\r\n\r\n"
        chunked = (b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n12;a=b\r\n{\"partialSuccess\":\r\n"
                   b"14\r\n{\"rejectedSpans\":1}}\r\n0\r\nX-Trailer: 1\r\n\r\n")
        self.assertEqual(self.export_to(hints + response(204, "")), EXPORTED)
        self.assertEqual(self.export_to(hints + chunked), (FIRST_SPANS - 1, 1))
        self.assertEqual(self.export_to(b"HTTP/1.1 100 Continue\r\n\r\n" + response(400)), DROPPED)

    def test_endless_interim_responses_end_with_the_timeout_or_the_shutdown(self):
        def respond(connection):
            with connection, contextlib.suppress(OSError):
                while True:
                    connection.sendall(b"HTTP/1.1 102 Processing\r\n\r\n" * 100)

        for timeout in (1000, 0):
            server = self.enterContext(socket.create_server(("127.0.0.1", 0)))
            self.start_exporting(f"http://127.0.0.1:{server.getsockname()[1]}", TIMEOUT=timeout)
            self.request()
            threading.Thread(target=respond, args=(server.accept()[0],)).start()
            if timeout:
                self.assertEqual(self.await_counted(), DROPPED)
            self.assertIn(f"dropped {FIRST_SPANS} spans", self.stop_node())

    def test_a_configured_header_replaces_the_default(self):
        def sent(name):
            return self.collector.posts[0].headers.get_all(name)

        self.export_to(HEADERS="Host=a,hOST=b:1,content-length=0")
        self.assertEqual((sent("Host"), len(sent("Content-Length"))), (["b:1"], 1))
        self.assertRegex(*sent("User-Agent"), r"^caf_gossip-OTLP-Exporter-Cpp/\d+\.\d+\.\d+$")
        self.export_to(HEADERS="user-agent=shop/2")
        self.assertEqual(sent("User-Agent"), ["shop/2"])

    def test_a_connection_is_reused_until_the_collector_ends_it(self):
        collector = self.listen(tls=self.tls())
        self.start_node(0, EXPORTER_OTLP_ENDPOINT=f"https://127.0.0.1:{collector.port}",
                        EXPORTER_OTLP_CERTIFICATE=self.ca, BSP_MAX_EXPORT_BATCH_SIZE=1)
        self.request()
        self.assertEqual(self.await_counted(), EXPORTED)
        self.assertEqual(len(collector.server_names), 1)
        collector.responses.append(response(408))
        self.request()
        self.assertEqual(self.await_counted(FIRST_SPANS + 3), (FIRST_SPANS + 3, 0))
        collector.posts[-1].connection.shutdown(socket.SHUT_RDWR)
        self.request()
        self.assertEqual(self.await_counted(FIRST_SPANS + 6), (FIRST_SPANS + 6, 0))
        self.assertEqual(len(collector.server_names), 3)

    def test_a_batch_is_retried_if_a_reused_connection_stays_silent(self):
        collector = self.listen(response(200), b"")
        self.start_node(0, EXPORTER_OTLP_ENDPOINT=f"http://127.0.0.1:{collector.port}", EXPORTER_OTLP_TIMEOUT=3000,
                        BSP_MAX_EXPORT_BATCH_SIZE=1)
        self.request()
        self.assertEqual(self.await_counted(), EXPORTED)

    def test_a_warning_of_the_collector_is_logged(self):
        self.assertEqual(self.export_to(response(200, '{"partialSuccess": {"errorMessage": "near the quota"}}')),
                         EXPORTED)
        self.assertIn("near the quota", self.stop_node())

    def test_a_retry_after_date_counts_on_the_collectors_clock(self):
        date, end = (email.utils.formatdate(1_000_000_000 + seconds, usegmt=True) for seconds in (0, 2))
        self.assertEqual(self.export_to(response(429, fields=f"Date: {date}\r\nRetry-After: {end}\r\n")), EXPORTED)
        first, second = self.collector.posts
        self.assertGreaterEqual(second.arrival - first.arrival, 2)

    def test_a_long_retry_after_does_not_delay_the_shutdown(self):
        collector = self.listen(response(503, fields="Retry-After: 300\r\n"))
        self.start_exporting(f"http://127.0.0.1:{collector.port}")
        self.request()
        wait_until("the collector has a request", lambda: collector.posts, 60, 0.02)
        self.stop_node()

    def test_the_last_retry_after_holds_for_the_next_batch(self):
        collector = self.listen(*[response(503)] * 5, response(503, fields="Retry-After: 1\r\n"))
        self.start_node(collector.port, BSP_MAX_EXPORT_BATCH_SIZE=2)
        self.request()
        self.assertEqual(self.await_counted(), (2, 2))
        self.assertGreaterEqual(collector.posts[6].arrival - collector.posts[5].arrival, 1)


def main():
    require_programs("unshare", "ip", "openssl")
    if "CAF_GOSSIP_OTLP_NAMESPACE" not in os.environ:
        unshare = ["unshare", "--net", "--mount", *(["--map-root-user"] if os.getuid() != 0 else [])]
        if subprocess.run([*unshare, "true"]).returncode != 0:
            skip_script("needs root or user namespaces")
        os.environ["CAF_GOSSIP_OTLP_NAMESPACE"] = "1"
        os.execvp("unshare", [*unshare, sys.executable, sys.argv[0], PROGRAM, *sys.argv[1:]])
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    with contextlib.ExitStack() as files:
        for path, text in PRIVATE_FILES.items():
            file = files.enter_context(tempfile.NamedTemporaryFile("w"))
            print(text, file=file, flush=True)
            subprocess.run(["mount", "--bind", file.name, path], check=True)
        run_unittests(sys.argv[1:])


if __name__ == "__main__":
    main()
