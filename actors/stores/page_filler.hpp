/// Applies the limits of `transactional_store::read_inboxes` to one page.
#pragma once

#include <algorithm>
#include <cstddef>

#include "caf_gossip/entities/commit_group.hpp"

namespace caf_gossip {

class page_filler {
public:
  /// `page` must be empty, and outlive this object.
  page_filler(const inbox_query& query, inbox_limits call_limits, inbox_page& page)
      : left_(query.limits.value_or(call_limits)), may_exceed_(!query.limits), page_(page) {
    left_.messages = std::min(left_.messages, query.rows_max);
  }

  /// Returns whether the next message fits. Otherwise it ends the page.
  [[nodiscard]] bool reserve(std::size_t payload_bytes) {
    if (page_.has_more || left_.messages == 0 || (payload_bytes > left_.bytes && !may_exceed_)) {
      if (!page_.has_more && left_.messages > 0)
        page_.next_bytes = payload_bytes;
      page_.has_more = true;
      return false;
    }
    page_.has_more = --left_.messages == 0 || payload_bytes > left_.bytes;
    left_.bytes -= std::min(left_.bytes, payload_bytes);
    may_exceed_ = false;
    return true;
  }

private:
  inbox_limits left_;
  bool may_exceed_;
  inbox_page& page_;
};

} // namespace caf_gossip
