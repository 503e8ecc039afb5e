#include "caf_gossip/entities/store_port.hpp"

#include <algorithm>
#include <cassert>

namespace caf_gossip::detail {

namespace {

struct reply_summarizer {
  reply_summary operator()(const load_reply& reply) const {
    reply_summary summary{0, rows};
    for (const auto& row : reply.rows) {
      summary.failures += row ? 0U : 1U;
      summary.loaded_bytes += row ? row->state.size() : 0;
    }
    for (const auto& [key, items] : reply.items)
      for (const auto& [name, value] : items)
        summary.loaded_bytes += name.size() + value.size();
    return summary;
  }
  reply_summary operator()(const write_reply& reply) const {
    return {static_cast<std::size_t>(
                std::ranges::count(reply.results, write_status::unknown, &write_result::status)),
            rows};
  }
  reply_summary operator()(const check_reply& reply) const {
    return reply.tags ? reply_summary{0, rows} : reply_summary{rows};
  }
  reply_summary operator()(const poll_reply& reply) const {
    return reply.rows ? reply_summary{0, reply.rows->size()} : reply_summary{rows};
  }
  reply_summary operator()(const effect_reply& reply) const {
    if (!reply.rows)
      return {rows};
    return {reply.rows->has_failure() ? rows : 0,
            reply.rows->receipts.size() + reply.rows->inboxes.size()};
  }
  reply_summary operator()(const round_reply& reply) const { return {reply.rows ? 0 : rows}; }
  reply_summary operator()(const probe_reply& reply) const { return {reply.claims ? 0 : rows}; }

  /// Of the request.
  std::size_t rows;
};

} // namespace

batch_size size_of(const store_request& request) {
  if (const auto* load = std::get_if<load_request>(&request))
    return {load->keys.size(), 0};
  if (const auto* check = std::get_if<check_request>(&request))
    return {check->keys.size(), 0};
  if (const auto* write = std::get_if<write_request>(&request))
    return write->size();
  return {1, 0};
}

reply_summary summarize(const store_request& request, const store_reply& reply) {
  assert(request.index() == reply.index());
  return std::visit(reply_summarizer{size_of(request).rows}, reply);
}

} // namespace caf_gossip::detail
