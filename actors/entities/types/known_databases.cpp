#include "actors/entities/types/known_databases.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <tuple>

#include "actors/cluster/time/virtual_time.hpp"
#include "actors/stores/store_backend.hpp"
#include "caf_gossip/base/text/thrown.hpp"

namespace caf_gossip::detail {

namespace {

/// Hosts that start together use different leases. A lease's row stays, so the names are few.
constexpr unsigned comparison_lease_count = 64;
constexpr std::chrono::seconds comparison_lease_duration{30};

/// Only different databases grant one lease to two holders at once. A renewal then shows that the
/// first lease has not expired meanwhile, or that it is the reason for the refusal. Returns nothing
/// if another host has the lease.
expected<std::optional<bool>> grant_lease_twice(conditional_store& first, conditional_store& second,
                                                const std::string& lease) {
  const auto holder = std::to_string(random_bits());
  const auto rival = holder + " again";
  const auto token = first.acquire_lease(lease, holder, comparison_lease_duration);
  if (!token || !*token)
    return token.map([](const auto&) { return std::optional<bool>{}; });
  const auto rival_token = second.acquire_lease(lease, rival, comparison_lease_duration);
  const bool is_granted_twice = rival_token && *rival_token;
  auto result = rival_token
                    .and_then([&](const auto&) {
                      return (is_granted_twice ? first : second)
                          .acquire_lease(lease, holder, comparison_lease_duration);
                    })
                    .map([&](const auto& renewed) {
                      return renewed == *token ? std::optional{is_granted_twice} : std::nullopt;
                    });
  std::ignore = second.release_lease(lease, is_granted_twice ? rival : holder);
  std::ignore = first.release_lease(lease, holder);
  return result;
}

expected<bool> have_different_data(conditional_store& first, conditional_store& second) {
  for (unsigned number = 0; number < comparison_lease_count; ++number) {
    const auto verdict =
        grant_lease_twice(first, second, "caf.compare-databases " + std::to_string(number));
    if (!verdict || *verdict)
      return verdict.map([](std::optional<bool> differs) { return differs.value_or(false); });
  }
  return fail(errc::limit_reached, "too many hosts compare their databases at once");
}

} // namespace

expected<void> known_databases::add(const std::shared_ptr<conditional_store>& store) {
  const std::lock_guard guard{mutex_};
  auto& namesakes = stores_[store->identity()];
  std::erase_if(namesakes, [](const auto& known) { return known.expired(); });
  if (std::ranges::any_of(namesakes, [&](const auto& known) { return known.lock() == store; }))
    return {};
  if (const auto original = namesakes.empty() ? nullptr : namesakes.front().lock()) {
    expected<bool> differs;
    if (const auto thrown = thrown_by([&] { differs = have_different_data(*original, *store); }))
      differs = fail(errc::invalid_state, "a store has thrown: " + *thrown);
    if (!differs)
      return fail(errc::invalid_state, "cannot check that " + describe_store(*store)
                                           + " is no copy of " + describe_store(*original) + ": "
                                           + differs.error().text);
    if (*differs)
      return fail(errc::invalid_argument,
                  describe_store(*store) + " and " + describe_store(*original)
                      + " are different databases with one identity, because one is a copy; give "
                        "the copy its own identity, see operate/cells.md");
  }
  namesakes.push_back(store);
  return {};
}

} // namespace caf_gossip::detail
