/// The sender on the frames that a transport writes itself, and these frames: refusals.
#pragma once

#include <cstdint>
#include <mutex>
#include <string>
#include <utility>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/outdated_peer.hpp"
#include "caf_gossip/wire/frame.hpp"

namespace caf_gossip::net {

/// The sender of a refusal is that of the last frame that went through `send`. Before the first
/// such frame, the bound authority takes its place.
class identity {
public:
  explicit identity(std::string cluster_name) : cluster_name_(std::move(cluster_name)) {}

  void learn(const member_ref& sender) {
    const std::lock_guard guard{mutex_};
    if (self_ != sender)
      self_ = sender;
  }

  /// Starts again with the name of an authority.
  void reset(const authority& bound) {
    learn(member_ref{to_string(bound).substr(0, node_id_bytes_max), 1, bound});
  }

  [[nodiscard]] std::uint64_t incarnation() const {
    const std::lock_guard guard{mutex_};
    return self_.incarnation;
  }

  /// Returns the refusal of a frame, whose head is empty if it could not be read.
  [[nodiscard]] wire::frame refusal(errc reason, std::string text,
                                    const envelope& answered = {}) const {
    wire::frame result;
    result.head.cluster = cluster_name_;
    result.head.receiver_incarnation = answered.sender.incarnation;
    result.head.correlation = answered.correlation;
    result.body = wire::reject{reason, std::move(text)};
    const std::lock_guard guard{mutex_};
    result.head.sender = self_;
    return result;
  }

  /// Returns the refusal of a frame of another cluster, or else of an outdated node.
  [[nodiscard]] wire::frame refusal_of(const envelope& answered) const {
    auto reason = answered.cluster == cluster_name_
                      ? caf_gossip::detail::outdated_peer(answered.sender.id)
                      : error{errc::wrong_cluster,
                              "this node belongs to the cluster '" + cluster_name_ + "'"};
    return refusal(reason.code, std::move(reason.text), answered);
  }

private:
  const std::string cluster_name_;
  mutable std::mutex mutex_;
  member_ref self_;
};

} // namespace caf_gossip::net
