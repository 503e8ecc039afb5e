#include "actors/entities/hosts/stats_collector.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/actor_system.hpp>
#include <caf/event_based_actor.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/threads/actor_thread.hpp"
#include "actors/cluster/threads/spawn_blocking.hpp"
#include "actors/cluster/time/virtual_time.hpp"
#include "actors/entities/hosts/host_directory.hpp"
#include "actors/entities/hosts/published_stats.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/cluster.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"

namespace caf_gossip::detail {

namespace {

/// Runs the calls that send the requests. It needs no worker of CAF.
class stats_requester final : public apart<caf::event_based_actor> {
public:
  using apart::apart;

  [[nodiscard]] const char* name() const override { return "caf_gossip.stats_requester"; }

protected:
  caf::behavior make_behavior() override {
    return {[](const directory_call& call) { call.what(); }};
  }
};

void request_stats(caf::event_based_actor* self, const listed_actor& gate,
                   const std::weak_ptr<stats_collector>& collector) {
  const auto finish = [self, collector,
                       host = gate.member](const expected<stats_response>& result) {
    if (const auto alive = collector.lock())
      alive->on_response(host, result, self->clock().now());
  };
  compat::request(self, caf::actor_cast<caf::actor>(gate.handle()),
                  stats_collector::request_timeout, stats_request{})
      .then([finish](stats_response& response) { finish(std::move(response)); },
            [finish](const caf::error& reason) { finish(tl::unexpected{from_caf(reason)}); });
}

} // namespace

stats_readers stats_readers_of(const cluster& node, actor_directory& directory) {
  const host_directory hosts{directory.index()};
  const auto members = node.snapshot()->members.size();
  return {members, hosts.members().size() < members};
}

void stats_collector::set_local(const entity_census& stats) {
  const std::lock_guard guard{mutex_};
  local_.insert_or_assign(stats.kind, stats);
}

std::vector<entity_census> stats_collector::local() const {
  std::vector<entity_census> result;
  const std::lock_guard guard{mutex_};
  result.reserve(local_.size());
  for (const auto& [type, stats] : local_)
    result.push_back(stats);
  return result;
}

stats_response stats_collector::respond() const {
  stats_response response;
  for (const auto& stats : local())
    response.types.push_back(encode_stats(stats));
  return response;
}

expected<std::vector<entity_census>> stats_collector::read(caf::actor_system& sys,
                                                           std::string_view type) {
  const auto node = cluster::of(sys);
  const auto* services = entity_services::of(sys);
  if (services == nullptr || stats_readers_of(node, *services->directory()).get_every_change())
    return published_entity_stats(node, type);
  auto result = published_entity_hosts(node, type);
  if (!result)
    return result;
  std::set<node_id> hosts;
  for (const auto& stats : *result)
    hosts.insert(stats.member);
  const auto self = node.self().id;
  hosts.erase(self);
  const host_directory directory{services->directory()->index()};
  forget_former_members(directory.members());
  std::map<node_id, member_ref> members;
  for (const auto& gate : directory.members())
    members.emplace(gate->member.id, gate->member);
  request(sys, directory.members(hosts));
  await_responses(sys);
  const std::lock_guard guard{mutex_};
  for (auto& stats : *result) {
    const auto take_from = [&stats](const stats_by_type& types) {
      if (const auto found = types.find(stats.kind); found != types.end())
        stats = found->second;
    };
    if (stats.member == self) {
      take_from(local_);
    } else if (const auto host = hosts_.find(members[stats.member]); host != hosts_.end()) {
      const auto& known = host->second;
      take_from(known.types);
      if (const bool is_late = known.is_overdue(sys.clock().now());
          stats.problem.empty() && (is_late || !known.failure.empty()))
        stats.problem = "its statistics are outdated: "
                        + (known.failure.empty() ? "it has not responded yet" : known.failure);
    }
  }
  return result;
}

bool stats_collector::has_other_host(caf::actor_system& sys, const std::string& type,
                                     bool (*condition)(const entity_census&)) {
  const auto node = cluster::of(sys);
  const auto self = node.self().id;
  const auto* services = entity_services::of(sys);
  if (services == nullptr || stats_readers_of(node, *services->directory()).get_every_change())
    return std::ranges::any_of(
        published_entity_stats(node, type).value_or(std::vector<entity_census>{}),
        [&](const entity_census& host) { return host.member != self && condition(host); });
  const host_directory directory{services->directory()->index()};
  forget_former_members(directory.members());
  auto gates = directory.hosts_of(type);
  std::erase_if(gates, [](const auto& gate) { return gate->local != nullptr; });
  const auto now = sys.clock().now();
  std::unique_lock guard{mutex_};
  const auto match = std::ranges::find_if(gates, [&](const auto& gate) {
    const auto& known = hosts_[gate->member];
    return known.failure.empty() && now < known.expires_at + sample_age_max
           && known.types.contains(type) && condition(known.types.at(type));
  });
  actor_listing sample;
  if (match != gates.end()) {
    sample.push_back(*match);
  } else if (auto& sampling = sampling_[type]; now >= sampling.next) {
    sampling.next = now + sample_interval;
    const auto first = hash_bytes(self.data(), self.size());
    while (sample.size() < std::min(sample_size, gates.size()))
      sample.push_back(gates[(first + sampling.asked++) % gates.size()]);
  }
  guard.unlock();
  request(sys, sample);
  return match != gates.end();
}

void stats_collector::forget_former_members(const actor_listing& gates) {
  std::set<member_ref> members;
  for (const auto& gate : gates)
    members.insert(gate->member);
  const std::lock_guard guard{mutex_};
  std::erase_if(hosts_, [&](const auto& item) { return !members.contains(item.first); });
}

void stats_collector::request(caf::actor_system& sys, const actor_listing& gates) {
  const auto sender = gates.empty() ? caf::actor{} : requester(sys);
  if (!sender)
    return;
  const auto now = sys.clock().now();
  actor_listing expired;
  std::unique_lock guard{mutex_};
  for (const auto& gate : gates)
    if (auto& host = hosts_[gate->member]; host.requested_at == never && now >= host.expires_at) {
      host.requested_at = now;
      expired.push_back(gate);
    }
  guard.unlock();
  if (expired.empty())
    return;
  auto* self = static_cast<stats_requester*>(caf::actor_cast<caf::abstract_actor*>(sender));
  compat::tell(sender, directory_call{[self, expired, collector = weak_from_this()] {
                 for (const auto& gate : expired)
                   request_stats(self, *gate, collector);
               }});
}

void stats_collector::await_responses(caf::actor_system& sys) {
  const auto started = sys.clock().now();
  const auto is_done = [&] {
    return is_stopped_ || std::ranges::all_of(hosts_, [&](const auto& item) {
             return item.second.requested_at > started || item.second.is_overdue(started);
           });
  };
  if (const auto* test_kit = dynamic_cast<const driven_config*>(&sys.config()))
    return test_kit->run_until([&] { return is_done() || sys.clock().now() >= started + wait_max; },
                               request_timeout);
  std::unique_lock guard{mutex_};
  if (!is_deterministic(sys))
    responded_.wait_for(guard, wait_max, is_done);
}

void stats_collector::on_response(const member_ref& host, const expected<stats_response>& response,
                                  time_point now) {
  const std::lock_guard guard{mutex_};
  responded_.notify_all();
  const auto found = hosts_.find(host);
  if (found == hosts_.end())
    return;
  auto& known = found->second;
  known.requested_at = never;
  known.expires_at = now + cache_time;
  known.failure = response ? "" : response.error().text;
  if (!response)
    return;
  known.types.clear();
  for (const auto& encoded : response->types)
    if (const auto stats = decode_stats(encoded))
      known.types.emplace(stats->kind, *stats);
}

caf::actor stats_collector::requester(caf::actor_system& sys) {
  const std::lock_guard guard{mutex_};
  if (auto* services = entity_services::of(sys);
      services != nullptr && !requester_ && !is_stopped_) {
    requester_ =
        sys.spawn<stats_requester, caf::hidden + caf::lazy_init>(services->service_thread());
    services->add(requester_);
  }
  return requester_;
}

void stats_collector::stop() {
  std::unique_lock guard{mutex_};
  is_stopped_ = true;
  responded_.notify_all();
  const auto sender = std::exchange(requester_, nullptr);
  guard.unlock();
  if (sender)
    compat::send_exit(sender);
}

} // namespace caf_gossip::detail
