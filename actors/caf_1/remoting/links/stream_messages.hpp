/// What the two ends of a stream between nodes exchange. Docs: internals/wire-format.md.
#pragma once

#include <cstdint>
#include <vector>

#include <caf/actor.hpp>
#include <caf/error.hpp>
#include <caf/type_id.hpp>

#include "actors/caf_1/cluster/stream_items.hpp"
#include "actors/remoting/flow/stream_window.hpp"
#include "caf_gossip/detail/fields.hpp"
#include "caf_gossip/detail/type_ids.hpp"

namespace caf_gossip {

/// A request to the source. Its node takes the request, and responds with `stream_accepted`.
struct stream_subscribe {
  std::uint64_t stream_id = 0;
  /// The limit of the sink's node, which may be lower than that of the source's.
  std::uint64_t message_bytes_max = 0;
};

struct stream_accepted {
  /// It responds to each `stream_pull` with a `stream_chunk`.
  caf::actor sender;
  std::uint32_t batch_items_max = 0;
};

struct stream_chunk {
  std::vector<encoded_batch> batches;
  /// The stream ends after these batches: with `failure`, or else normally.
  bool is_last = false;
  caf::error failure;
};

} // namespace caf_gossip

CAF_BEGIN_TYPE_ID_BLOCK(caf_gossip_streams, caf_gossip_stream_items::end)

CAF_ADD_TYPE_ID(caf_gossip_streams, (caf_gossip::stream_subscribe))
CAF_ADD_TYPE_ID(caf_gossip_streams, (caf_gossip::stream_accepted))
CAF_ADD_TYPE_ID(caf_gossip_streams, (caf_gossip::stream_pull))
CAF_ADD_TYPE_ID(caf_gossip_streams, (caf_gossip::stream_chunk))

CAF_END_TYPE_ID_BLOCK(caf_gossip_streams)

namespace caf_gossip {

CAF_GOSSIP_FIELDS(encoded_batch, bytes, fingerprint)
CAF_GOSSIP_FIELDS(stream_subscribe, stream_id, message_bytes_max)
CAF_GOSSIP_FIELDS(stream_accepted, sender, batch_items_max)
CAF_GOSSIP_FIELDS(stream_pull, next, credit)
CAF_GOSSIP_FIELDS(stream_chunk, batches, is_last, failure)

} // namespace caf_gossip
