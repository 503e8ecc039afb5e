/// Verifies the signatures of received entries before the state's lock is taken.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

#include "actors/cluster/state/shared_gossiper.hpp"
#include "caf_gossip/base/signatures/node_signatures.hpp"
#include "caf_gossip/wire/frame.hpp"

namespace caf_gossip {

/// A frame can have thousands of entries, and a signature takes far longer than the merge of its
/// entry. Under the lock they would hold up all readers, and the membership on the same thread.
///
/// The core uses this class as its `node_signatures`, and still asks for each entry. `verify`
/// responds from memory only for the exact signer, statement and signature that `verify_next` has
/// found valid. That memory holds one frame.
///
/// `verify_next` and `end_frame` are for one thread. `mutex_` is a leaf lock.
class entry_verifier final : public node_signatures {
public:
  explicit entry_verifier(std::shared_ptr<node_signatures> keys) : keys_(std::move(keys)) {}

  /// Verifies one entry of `frame` that is new to the store. Returns false if none is left. The
  /// frame must stay in place until then.
  [[nodiscard]] bool verify_next(const wire::frame& frame, const shared_gossiper& state);
  /// Call it once the core has had the frame.
  void end_frame();

  [[nodiscard]] bool verify(const node_id& by, const statement& claim,
                            std::string_view signature) const override;

  [[nodiscard]] bool is_required() const override { return keys_->is_required(); }
  [[nodiscard]] std::string sign(const statement& claim) const override {
    return keys_->sign(claim);
  }
  [[nodiscard]] std::string introduce(const statement& claim) const override {
    return keys_->introduce(claim);
  }
  [[nodiscard]] bool is_introduced(const node_id& by, const statement& claim,
                                   std::string_view introduction) const override {
    return keys_->is_introduced(by, claim, introduction);
  }
  bool remember(const node_id& by, std::string_view introduction) override {
    return keys_->remember(by, introduction);
  }
  [[nodiscard]] std::uint64_t secret_number(std::uint64_t index) const override {
    return keys_->secret_number(index);
  }
  void forget_unless(const std::function<bool(const node_id&)>& is_known) override {
    keys_->forget_unless(is_known);
  }

private:
  struct received_entry {
    const node_id* owner = nullptr;
    std::uint64_t incarnation = 0;
    const gossip_member_state::value_type* entry = nullptr;
  };

  [[nodiscard]] static std::vector<received_entry> new_entries(const wire::frame& frame,
                                                               const gossiper& core);

  const std::shared_ptr<node_signatures> keys_;
  /// Nothing between two frames.
  std::optional<std::vector<received_entry>> unverified_;
  mutable std::mutex mutex_;
  std::unordered_set<std::string> verified_;
};

} // namespace caf_gossip
