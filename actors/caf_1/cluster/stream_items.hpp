/// The part of a stream between nodes that the content codec has to recognize.
#pragma once

#include <caf/async/batch.hpp>
#include <caf/type_id.hpp>

#include "caf_gossip/detail/type_ids.hpp"

namespace caf_gossip {

/// The content of an `encoded_batch`. Its item type travels by name.
struct stream_items {
  caf::async::batch batch;
};

template <class Inspector>
bool inspect(Inspector& f, stream_items& items) {
  return f.object(items).fields(f.field("batch", items.batch));
}

} // namespace caf_gossip

CAF_BEGIN_TYPE_ID_BLOCK(caf_gossip_stream_items, ::caf_gossip::end_type_id - 8)

CAF_ADD_TYPE_ID(caf_gossip_stream_items, (caf_gossip::stream_items))

CAF_END_TYPE_ID_BLOCK(caf_gossip_stream_items)
