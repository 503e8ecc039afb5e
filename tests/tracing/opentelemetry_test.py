"""Checks the headers and the export with OpenTelemetry's own SDK and message definitions.

usage: scripts/bootstrap --opentelemetry
       build/opentelemetry/bin/python tests/tracing/opentelemetry_test.py EXPORTING_NODE
"""
import base64
import math
import time
import unittest

from google.protobuf import json_format
from opentelemetry import baggage, propagate, trace
from opentelemetry.proto.collector.trace.v1.trace_service_pb2 import ExportTraceServiceRequest
from opentelemetry.proto.trace.v1.trace_pb2 import Span, Status
from opentelemetry.sdk.trace import TracerProvider

from collectors import CollectorTest
from otlp_test import FIRST_SPANS


def hex_id(field):
    """OTLP's JSON has hexadecimal ids, which protobuf's generic parser has read as base64."""
    return base64.b64encode(field).decode()


class OpenTelemetry(CollectorTest):
    def test_a_trace_of_the_sdk_continues_in_an_entity(self):
        collector = self.listen(tls=self.tls())
        collector.required_headers = {"x-api-key": "secret"}
        self.start_node(0, EXPORTER_OTLP_ENDPOINT=f"https://127.0.0.1:{collector.port}", BSP_SCHEDULE_DELAY=10,
                        EXPORTER_OTLP_CERTIFICATE=self.ca, EXPORTER_OTLP_HEADERS="x-api-key=secret")
        client = TracerProvider().get_tracer("test").start_span("client")
        headers = {"tracestate": "vendor=1"}
        propagate.inject(headers, baggage.set_baggage("remind", "ä,=;", trace.set_span_in_context(client)))
        returned = propagate.extract(self.request(**headers))
        self.assertEqual(self.await_counted(FIRST_SPANS + 1), (FIRST_SPANS + 1, 0))

        # The parser refuses unknown fields and wrong types.
        batches = [json_format.Parse(post.body, ExportTraceServiceRequest()) for post in collector.posts]
        spans = {span.name.split()[0]: span
                 for batch in batches for span in batch.resource_spans[0].scope_spans[0].spans}
        request, handler, reminder = spans["request"], spans["handler"], spans.pop("reminder")
        for span in spans.values():
            self.assertEqual(hex_id(span.trace_id), trace.format_trace_id(client.context.trace_id))
            self.assertEqual(span.trace_state, "vendor=1")
            self.assertLessEqual(span.start_time_unix_nano, span.end_time_unix_nano)
            self.assertAlmostEqual(span.start_time_unix_nano / 1e9, time.time(), delta=600)
        self.assertEqual(hex_id(request.parent_span_id), trace.format_span_id(client.context.span_id))
        self.assertEqual(handler.parent_span_id, request.span_id)
        self.assertEqual([(link.trace_id, link.span_id) for link in reminder.links],
                         [(handler.trace_id, handler.span_id)])
        self.assertEqual((request.kind, request.status.code, handler.status.code),
                         (Span.SPAN_KIND_SERVER, Status.STATUS_CODE_ERROR, Status.STATUS_CODE_UNSET))
        self.assertEqual({entry.key: getattr(entry.value, entry.value.WhichOneof("value"))
                          for entry in request.attributes},
                         {"text\ufffd": '"\\\nä\ufffd\0', "integer": -2**63, "size": 3, "fraction": 0.1,
                          "infinite": -math.inf, "flag": True, "literal": "text"})

        seen = trace.get_current_span(returned).get_span_context()
        self.assertEqual(trace.format_span_id(seen.span_id), hex_id(handler.span_id))
        self.assertEqual(seen.trace_state["vendor"], "1")
        self.assertEqual(baggage.get_baggage("remind", returned), "ä,=;")


if __name__ == "__main__":
    unittest.main()
