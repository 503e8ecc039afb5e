/// One node of a fleet of API gateways that needs no database.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>

#include <caf_gossip/cluster_main.hpp>
#include <caf_gossip/replicated_data.hpp>

namespace gateway {

namespace cg = caf_gossip;
using cg::or_throw, std::string;

inline std::chrono::sys_days end_of_month(std::chrono::system_clock::time_point now) {
  const std::chrono::year_month_day today{std::chrono::floor<std::chrono::days>(now)};
  return (today.year() / today.month() + std::chrono::months{1}) / 1;
}

/// The data that outlives each node. All calls are local and thread-safe, and fail until this node
/// has loaded the tables.
struct tables {
  /// Reads the journals, so call it before the node starts.
  explicit tables(const cg::replicated_data& data)
      : flags(or_throw(data.map<string>("flags"))),
        revoked(or_throw(data.expiring_set("revoked"))),
        quotas(or_throw(data.map<std::uint64_t>("quotas"))),
        usage(or_throw(data.counters("usage"))) {}

  cg::replicated_map<string> flags;
  /// Each token stays until it would have expired anyway.
  cg::replicated_set revoked;
  /// Requests a month, by tenant. A tenant without a row has no limit.
  cg::replicated_map<std::uint64_t> quotas;
  /// Admitted requests of this month, by tenant.
  cg::replicated_counters usage;
};

enum class verdict { admitted, revoked, over_quota };

struct cache_result {
  cg::node_id owner;
  /// Empty if another node is the owner. Redirect the client there.
  std::optional<string> content;
};

/// Calls throw on failure. All but `fetch` are thread-safe.
class node {
public:
  /// Starts the node, which then joins and loads the tables in the background.
  explicit node(caf::actor_system& sys)
      : data(cg::replicated_data::of(sys)), member(cg::member_access::of(sys)), system_(&sys) {
    or_throw(member.start());
    or_throw(member.change_labels(cache_label()));
  }

  /// Throws while the node lacks the revocations, so it never admits a token by mistake.
  [[nodiscard]] verdict admit(const string& token, const string& tenant) const {
    if (or_throw(data.revoked.contains(token)))
      return verdict::revoked;
    // Other nodes count too, so a tenant can exceed its quota by about a second of requests.
    const auto quota = or_throw(data.quotas.get(tenant));
    if (quota && or_throw(data.usage.total(tenant)) >= *quota)
      return verdict::over_quota;
    or_throw(data.usage.add(tenant, 1, end_of_month(cg::time_of_day(*system_))));
    return verdict::admitted;
  }

  // Presence must end with its node, so it is shared state and not a table.
  void connect(const string& user, const string& device) {
    or_throw(member.set_entry("online", user, device));
  }
  void disconnect(const string& user) { or_throw(member.remove_map_state("online", user)); }
  [[nodiscard]] std::map<cg::node_id, string> devices(const string& user) const {
    return or_throw(member.get_entry<string>("online", user));
  }

  /// Each path is cached on one node. Its content must not change, because a former owner keeps it.
  cache_result fetch(const string& path, const std::function<string(const string&)>& origin) {
    const auto owner = member.owner_of(path, cache_label());
    if (!owner)
      throw std::runtime_error{"no member has a cache"};
    if (*owner != member.self())
      return {owner->id, std::nullopt};
    if (!cache_.contains(path)) {
      if (cache_.size() == cached_paths_max)
        cache_.clear();
      cache_.emplace(path, origin(path));
    }
    return {owner->id, cache_.at(path)};
  }

  tables data;
  cg::member_access member;

private:
  static constexpr std::size_t cached_paths_max = 10'000;

  /// Members that run another program, such as gossipd, lack this label and own no path.
  static cg::label_map cache_label() { return {{"cache", "yes"}}; }

  caf::actor_system* system_;
  std::map<string, string> cache_;
};

} // namespace gateway
