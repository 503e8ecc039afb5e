/// Carries the messages of tables in frames, between the members that have announced tables.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "actors/cluster/membership/shared_view.hpp"
#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/base/seat_view.hpp"
#include "caf_gossip/net/transport.hpp"
#include "caf_gossip/tables/outcome.hpp"

namespace caf_gossip {

/// Any thread may read them.
struct table_traffic {
  std::atomic<std::uint64_t> bytes_sent{0};
  /// The protocol repairs these losses.
  std::atomic<std::uint64_t> sends_failed{0};
  std::atomic<std::uint64_t> messages_invalid{0};
};

/// For the table actor alone.
class table_network {
public:
  table_network(const config& cfg, std::shared_ptr<net::transport> network,
                std::shared_ptr<const shared_view> view, std::shared_ptr<table_traffic> traffic);

  /// Reads the membership. Returns whether `members` has changed.
  bool refresh();
  /// As of the last `refresh` at which this node had joined; nothing before its first join.
  [[nodiscard]] const std::optional<detail::table_members>& members() const { return members_; }
  /// As of the last `refresh`.
  [[nodiscard]] bool is_running() const { return is_running_; }

  /// Returns the next message for this incarnation, with its sender. After it has returned nothing,
  /// the next call polls the transport.
  [[nodiscard]] std::optional<std::pair<member_ref, data::message>> receive();
  void send(const std::vector<member_ref>& receivers, const data::message& msg);

private:
  const config cfg_;
  const std::shared_ptr<net::transport> network_;
  const std::shared_ptr<const shared_view> view_;
  const std::shared_ptr<table_traffic> traffic_;
  std::optional<detail::table_members> members_;
  /// The view's `labels_revision` when `members_` was computed.
  std::uint64_t revision_ = 0;
  member_ref self_;
  bool is_running_ = false;
  /// The polled frames, in reverse order.
  std::optional<std::vector<net::inbound>> arrived_;
};

} // namespace caf_gossip
