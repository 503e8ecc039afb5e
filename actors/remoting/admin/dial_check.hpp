/// Finds the members that this node cannot open a connection to, for `doctor`.
///
/// Datagrams and open connections hide such a fault until a connection closes. So this class
/// probes each member, but only on demand: an idle cluster gets no further traffic.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "actors/cluster/extension/finding.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/membership/snapshot.hpp"
#include "caf_gossip/net/letter_stream.hpp"

namespace caf_gossip::detail {

/// Thread-safe. Its mutex is a leaf.
///
/// Invariants: one round runs at a time, with at most `probes_max` probes in flight. The members
/// at its start bound all tables.
class dial_check : public std::enable_shared_from_this<dial_check> {
public:
  using prober = std::function<void(const member_ref&, net::letter_network::probed)>;

  /// The failure detector needs most of the transport's 96 probes.
  static constexpr std::size_t probes_max = 16;
  /// The least time between the starts of two rounds, for an operator and for a dashboard.
  static constexpr std::chrono::seconds interval{5};
  static constexpr std::chrono::seconds poll_interval{20};
  /// Longer than a probe takes by default.
  static constexpr std::chrono::seconds wait_max{3};

  explicit dial_check(prober probe) : probe_(std::move(probe)) {}

  /// Starts a round if one is due. Unless `is_poll`, it waits for that round for up to `wait_max`.
  /// Returns the members that are up, and whose last probe has failed.
  [[nodiscard]] std::vector<finding> run(const membership_snapshot& snapshot, bool is_poll,
                                         time_point now);

private:
  struct attempt {
    member_ref member;
    /// One lost packet can fail a probe, so a failed probe is repeated once.
    bool is_retry = false;
  };

  [[nodiscard]] bool is_running() const { return in_flight_ > 0 || !waiting_.empty(); }
  void start_probes(std::unique_lock<std::mutex>& guard);
  void on_result(const attempt& finished, const expected<void>& result);

  const prober probe_;
  std::mutex mutex_;
  std::condition_variable round_ended_;
  time_point started_ = time_point::min();
  std::vector<attempt> waiting_;
  std::size_t in_flight_ = 0;
  /// With the error text.
  std::map<node_id, std::pair<member_ref, std::string>> failures_;
};

} // namespace caf_gossip::detail
