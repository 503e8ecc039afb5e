#include "actors/entities/erasure/tombstone_purger.hpp"

#include <algorithm>
#include <memory>
#include <set>
#include <utility>

#include "actors/entities/hosts/published_stats.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/stores/erasure/purge_run.hpp"
#include "actors/stores/store_backend.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/cluster.hpp"

namespace caf_gossip::detail {

namespace {

bool is_purging(const std::shared_future<expected<purge_report>>& purge) {
  return purge.wait_for(std::chrono::seconds{0}) != std::future_status::ready;
}

expected<void> refuse_unhosted_purge(const cluster& node, const std::string& type) {
  const auto hosts = published_entity_hosts(node, type);
  if (!hosts || hosts->empty())
    return fail(errc::actor_not_found,
                "no member hosts the type " + in_quotes(type) + "; see `gossipctl entities`");
  return fail(errc::invalid_state, "send the purge to a host of " + in_quotes(type) + ", such as "
                                       + in_quotes(hosts->front().member));
}

expected<purge_report> erase_and_purge(transactional_store& store, const std::string& type,
                                       std::chrono::milliseconds grace,
                                       const std::atomic<bool>& is_cancelled) {
  const auto purge = [&] { return run_purge(store, type, grace, is_cancelled); };
  expected<purge_report> result;
  if (const auto thrown = thrown_by([&] { result = store.enable_erasure(type).and_then(purge); }))
    return fail(errc::invalid_state, "the store has thrown: " + *thrown);
  return result;
}

} // namespace

expected<void> tombstone_purger::start(const cluster& node, const entity_types& types,
                                       const std::string& type,
                                       std::optional<std::chrono::seconds> grace) {
  for (const auto& [name, purge] : purges_)
    if (is_purging(purge))
      return fail(errc::invalid_state,
                  "this node is still purging " + in_quotes(name) + "; try again later");
  const auto known = types.find(type);
  const auto region = known ? known->retain() : nullptr;
  if (!region || !types.hosting_manager(type))
    return refuse_unhosted_purge(node, type);
  std::shared_ptr<transactional_store> store{region, region->store().transactional()};
  if (!store)
    return fail(errc::invalid_argument,
                "a purge needs a transactional_store for the type " + in_quotes(type));
  if (const auto& options = region->config();
      !grace && std::max(options.idle, options.save_after.value_or(duration{})) >= default_grace)
    return fail(errc::invalid_argument,
                "the default grace period is too short for the idle or save_after of "
                    + in_quotes(type) + "; pass a longer one");
  if (const auto reason = node.why_not_ready())
    return fail(errc::invalid_state, "a purge needs a ready node: " + reason->what);
  auto run = [this, store = std::move(store), type,
              grace = grace.value_or(default_grace)]() mutable {
    // The future keeps this function after the purge.
    return erase_and_purge(*std::exchange(store, nullptr), type, grace, is_cancelled_);
  };
  if (const auto thrown = thrown_by([&] {
        purges_.insert_or_assign(type, std::async(std::launch::async, std::move(run)).share());
      }))
    return fail(errc::invalid_state, "cannot start a thread for the purge: " + *thrown);
  return {};
}

expected<std::optional<purge_report>> tombstone_purger::outcome(const std::string& type) const {
  const auto found = purges_.find(type);
  if (found == purges_.end())
    return fail(errc::state_not_found,
                "this node has not purged " + in_quotes(type) + " since it started");
  if (is_purging(found->second))
    return std::optional<purge_report>{};
  return found->second.get().map([](const purge_report& result) { return std::optional{result}; });
}

} // namespace caf_gossip::detail
