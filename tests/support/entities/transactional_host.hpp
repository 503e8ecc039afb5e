/// The host 'a' with a store that has atomic groups and inboxes.
#pragma once

#include <cstddef>
#include <variant>

#include "tests/support/entities/core_cluster.hpp"

namespace caf_gossip::test {

struct transactional_host : core_cluster {
  transactional_host() {
    cfg.store = store_kind::conditional;
    cfg.has_groups = true;
    show("a");
  }

  std::size_t grants_for(const detail::entity_notice& notice) {
    core('a').receive(member_named('a'), notice, now);
    std::size_t count = 0;
    for (const auto& action : core('a').take_actions())
      if (const auto* sent = std::get_if<entity_action::notify>(&action))
        count += sent->notice->granted.size();
    return count;
  }

  write_result commit(const commit_group&) override { return {write_status::done}; }

  /// Each inbox has one message.
  expected<detail::effect_rows> look_up(const detail::effect_query& query) override {
    if (is_store_down)
      return fail(errc::timeout, "is down");
    for (const auto& change : query.marks)
      stored_message.mark = change.mark;
    detail::effect_rows rows;
    rows.inboxes.resize(query.inboxes.size(), {{stored_message}});
    return rows;
  }

  inbox_message stored_message{};
};

} // namespace caf_gossip::test
