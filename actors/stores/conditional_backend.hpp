/// The backend of a `conditional_store`. A built-in store serves all parts in one round trip.
#pragma once

#include <chrono>
#include <memory>
#include <span>
#include <utility>
#include <vector>

#include "actors/stores/renamed_callers.hpp"
#include "actors/stores/store_backend.hpp"

namespace caf_gossip {

class conditional_backend final : public store_backend {
public:
  /// How long a cluster keeps the reminders of a type after its last claim.
  static constexpr std::chrono::seconds claim_term{30};

  explicit conditional_backend(std::shared_ptr<conditional_store> store)
      : store_backend(store_traits::of(store.get())), store_(std::move(store)) {}

  [[nodiscard]] std::vector<detail::store_reply>
  execute(detail::store_lane lane, std::span<const typed_request> parts) override;

private:
  /// Keeps the traits valid.
  const std::shared_ptr<conditional_store> store_;
  detail::renamed_callers callers_;
};

} // namespace caf_gossip
