#include "caf_gossip/entities/receipt_hold.hpp"

#include <algorithm>

namespace caf_gossip::detail {

expected<wake_time> receipt_expiry(const key_facts& key, wake_time now) {
  const auto own = now + key.lifetime.count();
  if (key.is_chosen && !key.is_derived && key.has_default_lifetime)
    return kept_until_purge + own;
  const auto inherited = key.outer != nullptr ? key.outer->expires_at : 0;
  if (key.message == nullptr && inherited < receipt_hold::first) {
    if (key.outer == nullptr || !key.is_derived)
      return own;
    // An expired key can be used again, and its handler's calls must then count as new too.
    const bool may_outlive = key.is_chosen || key.outer->id.starts_with(generated_key_prefix);
    return may_outlive ? std::max(own, inherited) : inherited;
  }
  // A new hold is never due, so a running check of an earlier message at its position excludes it.
  const auto held_until = std::max(own, now + receipt_hold::grace_ms);
  if (key.can_hold && key.message != nullptr)
    return receipt_hold::by_message(key.message->id.position, held_until);
  if (key.can_hold)
    return key.is_derived && !key.is_chosen
               ? inherited
               : std::max(inherited, receipt_hold::by_message(inherited, own));
  if (!key.is_derived)
    return own;
  const auto lifetime =
      std::max<std::chrono::milliseconds>(key.lifetime, key_facts::unheld_lifetime).count();
  if (key.message != nullptr && key.message->sent_at != 0 && key.message->sent_at + lifetime <= now)
    return fail(errc::invalid_state,
                "the message has waited for longer than another database, or a store of your own, "
                "keeps the receipts of its keyed calls; check whether they have taken effect, and "
                "then discard the message or raise key_lifetime");
  return now + lifetime;
}

} // namespace caf_gossip::detail
