#include "actors/entities/inbox/unhosted_watch.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "actors/entities/admission/host_admission.hpp"
#include "actors/entities/hosts/host_directory.hpp"
#include "actors/entities/hosts/published_stats.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/stores/inbox_admin.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/detail/batching_store.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip::detail {

namespace {

constexpr std::string_view unhosted_key = "caf.unhosted";
/// Younger messages may belong to a host that is starting, or to another cluster.
constexpr std::chrono::milliseconds unhosted_age_min{3000};
/// What one count examines.
constexpr std::size_t unhosted_types_max = 32;
constexpr std::size_t unhosted_messages_max = 10'000;

std::set<std::string> types_with_hosts(const cluster& node, const host_directory& hosts) {
  std::set<std::string> types;
  for (const auto& host : published_entity_hosts(node, {}).value_or(std::vector<entity_census>{}))
    types.insert(host.kind);
  std::erase_if(types, [&](const auto& type) { return !hosts.has_regions(type); });
  return types;
}

/// Counts in steps of one statement, because the host's writes wait during a job.
class unhosted_count {
public:
  unhosted_count(std::shared_ptr<inbox_admin> inboxes, std::set<std::string> hosted)
      : inboxes_(std::move(inboxes)), hosted_(std::move(hosted)) {}

  [[nodiscard]] bool is_done() const { return types_ && index_ == types_->size(); }
  [[nodiscard]] const std::vector<entity_census>& result() const { return result_; }

  expected<void> step() {
    if (!types_)
      return inboxes_->list_types(hosted_, unhosted_types_max)
          .map([this](std::vector<std::string> types) { types_ = std::move(types); });
    range_.type = (*types_)[index_];
    return inboxes_->read(range_).map([this](const inbox_rows& page) { add(page); });
  }

private:
  struct type_count {
    entity_census stats;
    std::size_t pages = 0;
    bool is_reported = false;
  };

  void add(const inbox_rows& page) {
    auto& stats = current_.stats;
    for (const auto& row : page.rows) {
      current_.is_reported |= !row.age_ms || *row.age_ms >= unhosted_age_min.count();
      ++(row.is_parked ? stats.parked_messages : stats.inbox_messages);
      if (!row.is_parked)
        stats.inbox_age_seconds = std::max(
            stats.inbox_age_seconds, static_cast<std::uint64_t>(row.age_ms.value_or(0) / 1000));
    }
    range_.after = page.next;
    if (page.next
        && ++current_.pages * range_.limits.messages < unhosted_messages_max / types_->size())
      return;
    stats.kind = range_.type;
    if (current_.is_reported)
      result_.push_back(stats);
    current_ = {};
    range_.after.reset();
    ++index_;
  }

  const std::shared_ptr<inbox_admin> inboxes_;
  const std::set<std::string> hosted_;
  std::optional<std::vector<std::string>> types_;
  std::size_t index_ = 0;
  inbox_range range_{.type = "", .limits = {500, std::size_t{1} << 20U}, .examined_max = 500};
  type_count current_;
  std::vector<entity_census> result_;
};

void count_in_steps(inspection_jobs& jobs, const std::shared_ptr<unhosted_count>& count,
                    const inspection_jobs::continuation& finish) {
  jobs.run([count] { return count->step(); },
           [&jobs, count, finish](const expected<void>& result) {
             if (result && !count->is_done())
               count_in_steps(jobs, count, finish);
             else
               finish(result);
           });
}

void publish_unhosted_types(shard_region& region, const std::vector<entity_census>& types) {
  stats_response encoded;
  for (const auto& stats : types)
    encoded.types.push_back(encode_stats(stats));
  auto node = cluster::of(region.system());
  publish_if_changed(node, unhosted_key, region.name(),
                     types.empty() ? std::nullopt
                                   : std::optional{to_bytes(encoded).value_or(byte_buffer{})});
}

} // namespace

bool is_database_reporter(shard_region& region) {
  const auto node = cluster::of(region.system());
  const auto hosts = host_directory::of(region.system());
  const auto types_of_database = [&] {
    auto types = types_with_hosts(node, hosts);
    std::erase_if(types, [&](const std::string& type) {
      return published_inbox_database(node, type) != region.store().identity();
    });
    return types;
  };
  return hosts.reports_for(region.name(), types_of_database);
}

void report_unhosted_types(shard_region& region, inspection_jobs& jobs,
                           std::function<void()> done) {
  if (!is_database_reporter(region)) {
    publish_unhosted_types(region, {});
    return done();
  }
  const auto count = std::make_shared<unhosted_count>(
      region.store().traits().batching->inboxes(),
      types_with_hosts(cluster::of(region.system()), host_directory::of(region.system())));
  count_in_steps(jobs, count,
                 [&region, count, done = std::move(done)](const expected<void>& result) {
                   if (result) // The region's own scan reports an inbox table that cannot be read.
                     publish_unhosted_types(region, count->result());
                   done();
                 });
}

std::vector<entity_census> published_unhosted_types(const state_access& node) {
  std::vector<entity_census> result;
  std::set<std::string> seen; // Two hosts report a type while the responsibility moves.
  for (const auto& [watcher, hosts] :
       node.get_merged_map_state(unhosted_key).value_or(merged_map{}))
    for (const auto& [host, bytes] : hosts) {
      const auto published = from_bytes<stats_response>(bytes).value_or(stats_response{});
      for (const auto& encoded : published.types)
        if (auto stats = decode_stats(encoded); stats && seen.insert(stats->kind).second)
          result.emplace_back(std::move(*stats)).member = host;
    }
  return result;
}

} // namespace caf_gossip::detail
