/// The refusal of a node whose release is too old (docs/internals/protocol/admission.md).
#pragma once

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/member_ref.hpp"

namespace caf_gossip::detail {

/// Both nodes show this text, so it names the outdated node instead of saying "this node".
[[nodiscard]] inline error outdated_peer(const node_id& id) {
  return {errc::wrong_protocol,
          "node '" + id
              + "' runs caf_gossip 0.7.0 or older, which cannot work with releases after 0.8.0; "
                "upgrade all nodes to 0.8.0 first"};
}

} // namespace caf_gossip::detail
