#include "actors/cluster/state/entry_verifier.hpp"

#include <variant>

#include "caf_gossip/state/store/entry_statement.hpp"

namespace caf_gossip {

namespace {

const gossip_state* entries_in(const wire::frame& frame) {
  const auto* payload = std::get_if<state_payload>(&frame.body);
  if (const auto* request = std::get_if<gossip_request>(payload))
    return &request->state;
  const auto* response = std::get_if<gossip_response>(payload);
  return response != nullptr && response->state ? &*response->state : nullptr;
}

std::string verification_key(const node_id& by, const statement& claim,
                             std::string_view signature) {
  return content_hash{by}.add(signature).bytes() + claim.bytes();
}

} // namespace

/// Only members get this node to spend time here. What is left out, the core verifies or refuses.
std::vector<entry_verifier::received_entry> entry_verifier::new_entries(const wire::frame& frame,
                                                                        const gossiper& core) {
  std::vector<received_entry> result;
  const auto* received = entries_in(frame);
  if (received == nullptr || !core.accepts_sender(frame.head))
    return result;
  const auto& store = core.store();
  for (const auto& [owner, state] : received->members) {
    if (!store.has_member(owner) || store.incarnation_of(owner) != state.incarnation)
      continue;
    for (const auto& entry : state.entries)
      if (const auto* stored = store.find(owner, entry.first);
          needs_signature(entry.first)
          && (stored == nullptr || stored->sequence_number < entry.second.sequence_number))
        result.push_back({&owner, state.incarnation, &entry});
  }
  return result;
}

bool entry_verifier::verify_next(const wire::frame& frame, const shared_gossiper& state) {
  if (!unverified_)
    unverified_ = state.read([&](const gossiper& core) { return new_entries(frame, core); });
  if (unverified_->empty())
    return false;
  const auto [owner, incarnation, entry] = unverified_->back();
  unverified_->pop_back();
  const auto claim = statement_of(*owner, incarnation, entry->first, entry->second);
  const auto signature = entry->second.signature.bytes();
  if (keys_->verify(*owner, claim, signature)) {
    const std::lock_guard guard{mutex_};
    verified_.insert(verification_key(*owner, claim, signature));
  } else {
    unverified_->clear(); // The core checks a forgery again, so the rest would cost twice.
  }
  return true;
}

void entry_verifier::end_frame() {
  unverified_.reset();
  const std::lock_guard guard{mutex_};
  verified_.clear();
}

bool entry_verifier::verify(const node_id& by, const statement& claim,
                            std::string_view signature) const {
  if (const std::lock_guard guard{mutex_};
      !verified_.empty() && verified_.contains(verification_key(by, claim, signature)))
    return true;
  return keys_->verify(by, claim, signature);
}

} // namespace caf_gossip
