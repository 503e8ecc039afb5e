/// Serves the pulls of other replicas, one page for each request.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "caf_gossip/tables/replica_context.hpp"

namespace caf_gossip::data {

/// Copies the whole difference when a pull begins, so later writes cannot tear it. A peer has at
/// most one pull.
class page_server {
public:
  explicit page_server(replica_context& context) : context_(context) {}

  void on_request(const peer& sender, const pull_request& request);
  void on_request(const peer& sender, const page_request& request);
  void forget(const node_id& id) { pulls_.erase(id); }
  /// Frees the pages of requesters that have fallen silent.
  void drop_expired();
  /// When the last page was sent.
  [[nodiscard]] time_point last_served() const { return last_served_; }

private:
  struct open_pull {
    std::uint64_t id = 0;
    std::vector<delta> pages;
    std::uint32_t next = 0;
    std::size_t bytes = 0;
    time_point deadline{};
  };

  void send_page(const peer& receiver, open_pull& pull);

  replica_context& context_;
  std::map<node_id, open_pull> pulls_;
  time_point last_served_{};
};

} // namespace caf_gossip::data
