#include "actors/entities/feed/feed_writer.hpp"

#include <algorithm>
#include <utility>

#include "actors/cluster/time/virtual_time.hpp"
#include "actors/entities/feed/feed_services.hpp"
#include "actors/entities/feed/follower_delivery.hpp"
#include "actors/entities/feed/stopped_followers.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/stores/feed/follower_table.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entities/entity_core.hpp"

namespace caf_gossip::detail {

void feed_writer::note_commit(const caf::actor& writer) {
  if (!writer)
    return;
  auto* const self = static_cast<feed_writer*>(caf::actor_cast<caf::abstract_actor*>(writer));
  if (!self->has_commits_.exchange(true))
    post<feed_writer>(writer, [](feed_writer& actor) {
      actor.schedule_.request({feed_job::kind::number}, actor.clock().now());
    });
}

void feed_writer::start(const std::string& type) {
  mismatches_.clear();
  next_comparison_ = clock().now() + feed_schedule::poll_interval; // The type is registered then.
  schedule_.request({feed_job::kind::number}, clock().now());
  const auto retention =
      std::chrono::ceil<std::chrono::milliseconds>(module_.status()->feed_retention);
  if (expiry_ || retention.count() == 0)
    return;
  expiry_.emplace(*feed_, retention);
  first_type_ = type;
  // The program calls `follow` after it has hosted the sources.
  schedule_.request({feed_job::kind::expire}, clock().now() + feed_schedule::poll_interval);
}

void feed_writer::add_follower(const feed_follower& follower) {
  followers_.try_emplace(follower.name, local_follower{follower, clock().now()})
      .first->second.declared = follower;
  next_fault_search_ = {};
  subscribe();
  schedule_.request({feed_job::kind::check_followers}, clock().now());
}

void feed_writer::on_exit() {
  if (has_commits_) // This may be the last host.
    (void)feed_->number();
  expiry_.reset();
  feed_actor::on_exit();
}

bool feed_writer::owns(const row_id& entity) const {
  const auto region = module_.entities().find(entity.type);
  return region && region->owner(entity.key) == region->own_id();
}

void feed_writer::on_notice() {
  const auto is_owned = [this](const auto& entry) { return owns(entry.second.declared.target); };
  if (std::ranges::any_of(followers_, is_owned))
    schedule_.request({feed_job::kind::check_followers}, clock().now());
}

/// A host announces the option by subscribing to a topic without messages.
void feed_writer::compare_hosts() {
  constexpr std::size_t type_bytes_max = 234; // in the name of a topic
  const auto previous = std::exchange(mismatches_, {});
  auto& index = module_.directory()->index();
  for (const auto& type : module_.entities().all()) {
    if (!type.region->type().make || !type.region->config().has_events)
      continue;
    const auto topic = "caf.events/" + type.region->name().substr(0, type_bytes_max);
    if (const auto channel = module_.topics()->channel(topic))
      (*channel)->subscribe_or_report(ctrl());
    const auto relays = index.find(relay_name(topic));
    const auto hosts = index.find(region_name(type.region->name()));
    for (const auto& host : *hosts) {
      const auto is_on_host = [&](const auto& relay) {
        return relay->member.id == host->member.id;
      };
      if (host->local || std::ranges::any_of(*relays, is_on_host))
        continue;
      const auto subject = "the host " + in_quotes(host->member.id) + " of the entity type "
                           + in_quotes(type.region->name())
                           + " adds no events, not even for deletions";
      mismatches_.insert(subject);
      if (previous.contains(subject))
        report(subject, {errc::invalid_state, "give it a release with entity_options::events"});
    }
  }
}

time_point feed_writer::proceed(time_point now) {
  if (now >= next_comparison_) {
    next_comparison_ = now + 3 * report_interval;
    compare_hosts();
  }
  if (const auto job = schedule_.take(now)) {
    const auto result = run(*job);
    schedule_.finish(result, clock().now());
    if (!result)
      report(job->follower.empty() ? "a call fails, and will be retried"
                                   : "the follower " + in_quotes(job->follower) + " waits",
             result.error());
  }
  return continue_at(schedule_.next_deadline());
}

expected<feed_progress> feed_writer::run(const feed_job& job) {
  switch (job.task) {
    case feed_job::kind::number:
      return number();
    case feed_job::kind::check_followers:
      return check_followers();
    case feed_job::kind::deliver:
      return deliver(followers_.at(job.follower).declared);
    case feed_job::kind::expire:
      break;
  }
  return expire();
}

expected<feed_progress> feed_writer::number() {
  has_commits_ = false;
  auto progress = feed_->number();
  if (progress && progress->events > 0) {
    report_test_step(system(), "the numbering of events");
    publish_notice();
  }
  return progress;
}

/// Only the owner delivers, so a host whose program does not follow gets no copies.
expected<feed_progress> feed_writer::check_followers() {
  const auto active = follower_table{*feed_}.list_active();
  if (!active)
    return tl::unexpected<error>{active.error()};
  std::map<std::pair<row_id, std::string>, bool> has_work;
  for (const auto& stored : *active)
    if (stored.is_valid)
      has_work[{stored.target, stored.source_type}] = stored.has_work();
  const auto now = clock().now();
  const bool searches_faults = now >= next_fault_search_;
  if (searches_faults)
    next_fault_search_ = now + feed_schedule::poll_interval;
  for (auto& [name, follower] : followers_) {
    const auto& declared = follower.declared;
    if (const auto found = has_work.find({declared.target, declared.source_type});
        found != has_work.end()) {
      follower.fault.reset();
      if (found->second && owns(declared.target))
        schedule_.request({feed_job::kind::deliver, name}, now);
    } else if (searches_faults) {
      auto fault = find_fault(follower);
      if (!fault)
        return tl::unexpected<error>{fault.error()};
      follower.fault = std::move(*fault);
    }
  }
  publish_faults();
  return feed_progress{};
}

expected<std::optional<finding>> feed_writer::find_fault(const local_follower& follower) {
  const follower_table table{*feed_};
  auto declared = follower.declared;
  const auto stored = table.find(declared);
  if (!stored)
    return tl::unexpected<error>{stored.error()};
  if (*stored) {
    const bool has_recovered = (*stored)->state == follower_state::active && (*stored)->is_valid;
    if (has_recovered)
      return std::nullopt;
    return feed_->cursor_at(feed_store::at_start).map([&](feed_cursor start) {
      return std::optional{describe_stopped(**stored, start.position)};
    });
  }
  // A restore has lost its row, together with its state.
  declared.lag_ms = (clock().now() - follower.since) / std::chrono::milliseconds{1};
  const auto added = table.add(declared, declared.cursor.position);
  if (added)
    return std::nullopt;
  if (added.error().code == errc::invalid_state)
    return tl::unexpected<error>{added.error()};
  return finding{"follower " + in_quotes(declared.name)
                     + " gets no events, because the database has lost it, as after a restore",
                 "it cannot be added again: " + added.error().text};
}

expected<feed_progress> feed_writer::deliver(const feed_follower& follower) {
  const auto region = module_.entities().find(follower.target.type);
  if (!region || !owns(follower.target))
    return feed_progress{};
  auto progress = deliver_events(*feed_, follower, region->config().inbox_max);
  if (progress && progress->events > 0) {
    report_test_step(system(), "a delivery to the follower " + follower.name);
    region->drive(nullptr, [&](entity_core& core, time_point now) {
      core.notify_owners({.hinted = {follower.target.key}}, now);
    });
  }
  return progress;
}

expected<feed_progress> feed_writer::expire() {
  auto progress = expiry_ ? expiry_->run(clock().now()) : feed_progress{};
  expiry_fault_.reset();
  if (!progress)
    expiry_fault_ = {.what = "old events do not expire: " + printable(progress.error().text),
                     .advice = "check the locks and privileges of the feed's tables",
                     .cause = "feed expiry",
                     .is_symptom = true};
  publish_faults();
  return progress;
}

void feed_writer::publish_faults() {
  std::vector<feed_fault> faults;
  std::vector<stopped_follower> stopped;
  for (const auto& [name, follower] : followers_)
    if (follower.fault) {
      const auto& type = follower.declared.target.type;
      faults.push_back({feed_fault::kind::stopped_follower, type, *follower.fault});
      stopped.push_back({name, type, follower.fault->what});
    }
  for (const auto& fault : faults)
    if (std::ranges::count(published_faults_, fault) == 0)
      module_.directory()->report_loss("event feed",
                                       fault.description.what + "; " + fault.description.advice);
  if (expiry_fault_)
    faults.push_back({feed_fault::kind::failing_expiry, first_type_, *expiry_fault_});
  if (faults == published_faults_)
    return;
  const auto database = store_traits::of(store_.get()).conditional->identity();
  module_.entities().feeds().faults().set(database, faults);
  auto node = cluster::of(system());
  publish_stopped_followers(node, database, stopped);
  std::set<std::string> types;
  for (const auto* list : {&faults, &published_faults_})
    for (const auto& fault : *list)
      types.insert(fault.type);
  for (const auto& type : types) // Their managers gossip the findings.
    if (const auto manager = module_.entities().hosting_manager(type))
      compat::tell(manager, caf::update_atom{});
  published_faults_ = std::move(faults);
}

} // namespace caf_gossip::detail
