/// The loan of one entity to a transaction coordinator, at the entity's owner.
///
///     requested -> granted -> reloading
///
/// A loan only avoids conflicts; tags provide the safety. It carries no state: the coordinator
/// reads the row after the grant, and the owner reads it after the loan, however that has ended.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/entity_notice.hpp"
#include "caf_gossip/entities/shard.hpp"

namespace caf_gossip::detail {

struct entity_loan {
  /// A loan ends this long after its last renewal.
  static constexpr std::chrono::seconds term{1};
  /// Of one type on one host. Further requests are ignored, and their coordinator repeats them.
  static constexpr std::size_t count_max = 100'000;

  enum class stage : std::uint8_t { requested, granted, reloading };

  struct request {
    member_ref borrower;
    std::uint64_t number = 0;
    time_point expiry{};
    bool wants_factory = false;
    /// The type runs no factory for a transaction, so the stored state is all there is to lend.
    bool omits_factory = false;
  };

  shard_id shard = 0;
  request current;
  /// When `current` has entered its stage.
  time_point since{};
  stage is = stage::requested;
  std::optional<request> next{};
  factory_status factory = factory_status::not_run;
  std::string problem{};
  /// How often `current` has activated the entity.
  unsigned activations = 0;

  [[nodiscard]] bool awaits_factory() const {
    return is == stage::requested && current.wants_factory && !current.omits_factory
           && factory == factory_status::not_run;
  }
  [[nodiscard]] loan_ref grant(const std::string& key) const {
    return {key, current.number, current.omits_factory ? factory_status::committed : factory,
            problem};
  }
};

} // namespace caf_gossip::detail
