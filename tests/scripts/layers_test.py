#!/usr/bin/env python3
"""scripts/check_layers accepts a sound tree, and finds each planted include."""

import unittest

from checkout import CheckoutTest

SOUND = {
    "caf_gossip/base/a.hpp": "<chrono> <tl/expected.hpp>",
    "caf_gossip/base/gossip/hashing.cpp": "<xxhash.h>",
    "caf_gossip/detector/d.hpp": '"caf_gossip/base/a.hpp"',
    "caf_gossip/membership/m.hpp": '"caf_gossip/detector/d.hpp" "caf_gossip/membership/node/n.hpp"',
    "caf_gossip/membership/message.hpp": '"caf_gossip/membership/members/r.hpp"',
    "caf_gossip/membership/members/r.hpp": "<chrono>",
    "caf_gossip/membership/node/n.hpp": '"caf_gossip/membership/message.hpp"',
    "caf_gossip/membership/suspicion/s.hpp": '"caf_gossip/membership/node/n.hpp"',
    "caf_gossip/state/s.hpp": '"caf_gossip/base/a.hpp"',
    "caf_gossip/state/store/s.hpp": "<map>",
    "caf_gossip/state/exchange/e.hpp": '"caf_gossip/state/store/s.hpp"',
    "caf_gossip/wire/w.hpp": '"caf_gossip/state/s.hpp" "caf_gossip/membership/m.hpp"',
    "caf_gossip/wire/w.cpp": '"frame_generated.h" <flatbuffers/flatbuffers.h>',
    "caf_gossip/net/transport.hpp": '"caf_gossip/wire/w.hpp"',
    "caf_gossip/net/asio/peer.hpp": "<boost/asio/ip/tcp.hpp>",
    "actors/cluster/errors/x.hpp": '<caf/actor.hpp> "caf_gossip/net/transport.hpp"',
    "actors/include/caf_gossip/p.hpp": '"caf_gossip/base/a.hpp" <caf/fwd.hpp>',
    "actors/remoting/facade/p.cpp": '"caf_gossip/p.hpp" "actors/cluster/errors/x.hpp" "actors/remoting/module/m.hpp"',
    "actors/remoting/links/l.hpp": '"actors/cluster/errors/x.hpp" "caf_gossip/p.hpp"',
    "actors/remoting/relay/r.hpp": '"actors/remoting/links/l.hpp"',
    "actors/remoting/directory/d.hpp": '"actors/remoting/relay/r.hpp"',
    "actors/remoting/module/m.hpp": '"actors/remoting/directory/d.hpp" "seam/s.hpp"',
    "actors/caf_0_17/seam/s.hpp": '"actors/cluster/errors/x.hpp"',
    "actors/caf_1/seam/s.hpp": '"actors/cluster/errors/x.hpp"',
    "actors/caf_1/remoting/links/w.hpp": '"seam/s.hpp" "actors/remoting/links/l.hpp"',
    "actors/include/caf_gossip/sqlite_store.hpp": "<sqlite3.h>",
    "actors/stores/sqlite/s.hpp": '<sqlite3.h> "caf_gossip/sqlite_store.hpp"',
    "actors/entities/region/shard_region.hpp": '"actors/entities/keyed/c.hpp"',
    "actors/entities/subscriptions/s.hpp": '"actors/entities/region/shard_region.hpp"',
    "actors/entities/keyed/c.hpp": '"actors/cluster/errors/x.hpp"',
    "caf_gossip/entities/shard.hpp": '"caf_gossip/base/a.hpp"',
    "actors/include/caf_gossip/e.hpp": '"caf_gossip/p.hpp" "caf_gossip/entities/shard.hpp"',
    "actors/cluster/facade/f.cpp": '"caf_gossip/p.hpp" "actors/cluster/errors/x.hpp"',
    "actors/remoting/messages/m.hpp": '"actors/cluster/errors/x.hpp"',
    "actors/entities/tracing/t.hpp": '"actors/cluster/errors/x.hpp" "caf_gossip/e.hpp"',
    "actors/stores/s.hpp": '"caf_gossip/entities/shard.hpp"',
    "actors/test_kit/k.cpp": '"actors/stores/sqlite/s.hpp"',
    "tests/t.cpp": '<boost/test/unit_test.hpp> "actors/cluster/errors/x.hpp"',
}

PLANTED = [
    ("actors/cluster/facade/b.cpp", '"actors/remoting/messages/m.hpp"'),
    ("actors/cluster/facade/b.cpp", '"actors/entities/tracing/t.hpp"'),
    ("actors/cluster/facade/b.cpp", '"actors/stores/s.hpp"'),
    ("actors/cluster/facade/b.cpp", '"caf_gossip/entities/shard.hpp"'),
    ("actors/cluster/facade/b.cpp", '"caf_gossip/e.hpp"'),
    ("actors/caf_1/cluster/module/b.cpp", '"actors/caf_1/remoting/links/w.hpp"'),
    ("actors/caf_1/seam/b.hpp", '"actors/entities/tracing/t.hpp"'),
    ("actors/remoting/links/b.cpp", '"actors/entities/keyed/c.hpp"'),
    ("caf_gossip/membership/members/b.hpp", '"caf_gossip/membership/message.hpp"'),
    ("caf_gossip/membership/node/b.hpp", '"caf_gossip/membership/suspicion/s.hpp"'),
    ("caf_gossip/membership/node/b.hpp", '"caf_gossip/membership/m.hpp"'),
    ("caf_gossip/state/store/b.hpp", '"caf_gossip/state/exchange/e.hpp"'),
    ("caf_gossip/base/b.hpp", '"caf_gossip/detector/d.hpp"'),
    ("caf_gossip/detector/b.hpp", '"caf_gossip/membership/m.hpp"'),
    ("caf_gossip/membership/b.hpp", '"caf_gossip/state/s.hpp"'),
    ("caf_gossip/state/b.hpp", '"caf_gossip/membership/m.hpp"'),
    ("caf_gossip/state/b.hpp", '"caf_gossip/detector/d.hpp"'),
    ("caf_gossip/wire/b.hpp", '"caf_gossip/net/transport.hpp"'),
    ("caf_gossip/net/b.cpp", '"actors/cluster/errors/x.hpp"'),
    ("actors/remoting/module/b.cpp", '"tests/t.cpp"'),
    ("actors/remoting/links/b.cpp", '"actors/remoting/directory/d.hpp"'),
    ("actors/caf_1/seam/links/b.hpp", '"actors/entities/keyed/c.hpp"'),
    ("actors/remoting/links/b.cpp", '"actors/stores/s.hpp"'),
    ("actors/remoting/links/b.cpp", '"caf_gossip/entities/shard.hpp"'),
    ("actors/stores/b.cpp", '"actors/entities/keyed/c.hpp"'),
    ("actors/stores/sqlite/b.cpp", '"actors/entities/keyed/c.hpp"'),
    ("actors/stores/postgres/b.cpp", '"actors/entities/keyed/c.hpp"'),
    ("actors/entities/region/b.cpp", '"actors/entities/subscriptions/s.hpp"'),
    ("actors/entities/keyed/b.cpp", '"actors/entities/region/shard_region.hpp"'),
    ("actors/cluster/errors/b.cpp", '"seam/s.hpp"'),
    ("actors/remoting/links/b.cpp", '"actors/caf_1/remoting/links/w.hpp"'),
    ("actors/remoting/relay/b.hpp", '"actors/remoting/module/m.hpp"'),
    ("actors/cluster/errors/b.hpp", '"actors/remoting/links/l.hpp"'),
    ("actors/cluster/errors/x.cpp", '"actors/remoting/links/l.hpp"'),
    ("actors/remoting/links/b.cpp", '"actors/remoting/facade/p.cpp"'),
    ("actors/entities/keyed/b.hpp", '"actors/entities/region/shard_region.hpp"'),
    ("actors/b.cpp", '"actors/cluster/errors/x.hpp"'),
    ("actors/unknown/b.hpp", '"actors/cluster/errors/x.hpp"'),
    ("actors/include/caf_gossip/b.hpp", '"actors/cluster/errors/x.hpp"'),
    ("actors/remoting/module/b.cpp", '"caf_gossip/net/asio/peer.hpp"'),
    ("actors/remoting/module/b.cpp", "<boost/asio.hpp>"),
    ("actors/remoting/module/b.cpp", "<sqlite3.h>"),
    ("actors/remoting/module/b.cpp", '"caf_gossip/sqlite_store.hpp"'),
    ("actors/stores/b.cpp", '"actors/stores/sqlite/s.hpp"'),
    ("actors/include/caf_gossip/postgres_store.hpp", "<libpq-fe.h>"),
    ("actors/cluster/facade/b.cpp", "<curl/curl.h>"),
    ("caf_gossip/net/b.cpp", "<curl/curl.h>"),
    ("caf_gossip/base/b.hpp", "<boost/algorithm/hex.hpp>"),
    ("actors/include/caf_gossip/b.hpp", "<boost/algorithm/hex.hpp>"),
    ("examples/b.cpp", '"tests/t.cpp"'),
    ("examples/b.cpp", "<actors/cluster/errors/x.hpp>"),
    ("examples/b.cpp", "<seam/s.hpp>"),
    ("caf_gossip/net/asio_transport.hpp", '"caf_gossip/net/asio/peer.hpp"'),
    ("caf_gossip/net/asio_transport.hpp", "<boost/asio.hpp>"),
    ("caf_gossip/net/b.cpp", "<caf/actor.hpp>"),
    ("caf_gossip/net/b.cpp", "<flatbuffers/flatbuffers.h>"),
    ("caf_gossip/wire/codec.hpp", "<flatbuffers/flatbuffers.h>"),
    ("caf_gossip/wire/b.cpp", "<boost/asio.hpp>"),
    ("caf_gossip/membership/b.cpp", "<xxhash.h>"),
    ("caf_gossip/wire/b.hpp", "<xxhash.h>"),
    ("caf_gossip/membership/b.cpp", "<thread>"),
    ("caf_gossip/state/b.cpp", "<iostream>"),
    ("caf_gossip/base/b.cpp", "<unistd.h>"),
    ("caf_gossip/base/b.cpp", '"missing.hpp"'),
    ("caf_gossip/base/a.hpp", '"caf_gossip/base/a.hpp"'),
]


class Layers(CheckoutTest):
    def setUp(self):
        super().setUp()
        for path, headers in SOUND.items():
            self.plant(path, headers)

    def plant(self, path, headers):
        return self.write(path, "".join(f"#include {header}\n" for header in headers.split()))

    def test_sound_tree(self):
        self.assertEqual(self.output("scripts/check_layers"), f"OK: {len(SOUND)} files\n")

    def test_planted_includes(self):
        for path, header in PLANTED:
            with self.subTest(path=path, header=header):
                planted = self.plant(path, header)
                try:
                    faults = self.output("scripts/check_layers", status=1).splitlines()
                finally:
                    planted.unlink()
                    if path in SOUND:
                        self.plant(path, SOUND[path])
                self.assertEqual(len(faults), 1, faults)
                self.assertTrue(faults[0].startswith(path) or faults[0].startswith("cycle: "), faults)
                self.assertIn(path.rpartition("/")[0], faults[0])

    def test_large_directory(self):
        for number in range(36):
            self.plant(f"actors/entities/large/{number}.hpp", "<map>")
        self.output("scripts/check_layers")
        self.plant("actors/entities/large/last.hpp", "<map>")
        self.assertIn("actors/entities/large has 37 files", self.output("scripts/check_layers", status=1))


if __name__ == "__main__":
    unittest.main()
