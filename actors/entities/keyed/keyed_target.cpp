#include "actors/entities/keyed/keyed_target.hpp"

#include <cstddef>

#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/spans/traced_handle.hpp"

namespace caf_gossip {

namespace {

constexpr std::size_t idempotency_key_bytes_max = 1024;

} // namespace

std::chrono::milliseconds keyed_target::key_lifetime(bool is_from_entity) const {
  using namespace std::chrono_literals;
  return options.key_lifetime.value_or(key || is_from_entity ? 24h : 10min);
}

expected<void> keyed_target::check() const {
  if (!region && transaction.empty())
    return fail(errc::invalid_argument,
                "once needs a handle from `entities` or `transaction` on this node");
  if (key && (key->empty() || key->size() > idempotency_key_bytes_max))
    return fail(errc::invalid_argument, "an idempotency key must have 1 to "
                                            + std::to_string(idempotency_key_bytes_max) + " bytes");
  if (options.retry_for.count() <= 0 || key_lifetime() <= options.retry_for
      || key_lifetime() > std::chrono::years{100})
    return fail(errc::invalid_argument, "retry_for must be 1ms or more, and key_lifetime longer "
                                        "than retry_for and at most 100 years");
  return {};
}

std::set<std::string> keyed_target_holder::message_types() const {
  return target_.region ? target_.region->type().interface : target_.interface;
}

std::optional<std::string> transaction_behind(const caf::strong_actor_ptr& handle) {
  const auto* keyed =
      handle ? dynamic_cast<const keyed_target_holder*>(without_trace(handle)->get()) : nullptr;
  if (keyed == nullptr || keyed->target().key || keyed->target().transaction.empty())
    return std::nullopt;
  return keyed->target().transaction;
}

} // namespace caf_gossip
