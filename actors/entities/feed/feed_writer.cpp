#include "actors/entities/feed/feed_writer.hpp"

#include <algorithm>

#include "actors/cluster/common/virtual_time.hpp"
#include "actors/entities/calls/outbox.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/types/entity_types.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/entity_core.hpp"

namespace caf_gossip::detail {

expected<void> check_follower_hosts(const shard_region& local, const feed_follower& follower) {
  return check_request_hosts(local, follower.source_type).and_then([&] {
    return check_request_hosts(local, follower.target.type);
  });
}

void feed_writer::note_commit(const caf::actor& writer) {
  if (!writer)
    return;
  auto* const self = static_cast<feed_writer*>(caf::actor_cast<caf::abstract_actor*>(writer));
  if (!self->has_commits_.exchange(true))
    post<feed_writer>(writer, [](feed_writer& actor) {
      actor.schedule_.request({feed_job::kind::number}, actor.clock().now());
    });
}

void feed_writer::start() {
  mismatches_.clear();
  next_comparison_ = clock().now() + feed_schedule::poll_interval; // The type is registered then.
  schedule_.request({feed_job::kind::number}, clock().now());
  if (module_.status()->feed_retention.count() > 0)
    schedule_.request({feed_job::kind::expire}, clock().now());
}

void feed_writer::add_follower(const feed_follower& follower) {
  followers_[follower.name] = follower;
  followed_since_.try_emplace(follower.name, clock().now());
  subscribe();
  schedule_.request({feed_job::kind::check_followers}, clock().now());
}

void feed_writer::on_exit() {
  if (has_commits_) // This may be the last host.
    (void)feed_->number();
  feed_actor::on_exit();
}

/// The other hosts leave it to the follower's owner until their next poll.
void feed_writer::on_notice() {
  for (const auto& [name, follower] : followers_)
    if (const auto region = module_.entities().find(follower.target.type);
        region && region->owner(follower.target.key) == region->own_id())
      schedule_.request({feed_job::kind::deliver, name}, clock().now());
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
      return deliver(followers_.at(job.follower));
    case feed_job::kind::expire:
      break;
  }
  return feed_->expire(module_.status()->feed_retention);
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

expected<feed_progress> feed_writer::check_followers() {
  return feed_->status().map([this](const feed_status& status) {
    for (auto& [name, follower] : followers_) {
      const auto stored = std::ranges::find(status.followers, name, &feed_follower::name);
      if (stored == status.followers.end()) { // A restore has lost it, or it was dropped.
        follower.lag_ms = (clock().now() - followed_since_.at(name)) / std::chrono::milliseconds{1};
        if (const auto added = feed_->add_follower(follower, follower.cursor.position); !added)
          report("a follower gets no events", added.error());
      } else if (stored->cursor != status.head) {
        schedule_.request({feed_job::kind::deliver, name}, clock().now());
      }
    }
    return feed_progress{};
  });
}

expected<feed_progress> feed_writer::deliver(const feed_follower& follower) {
  const auto region = module_.entities().find(follower.target.type);
  if (!region)
    return feed_progress{};
  auto progress = check_follower_hosts(*region, follower).and_then([&] {
    return feed_->deliver(follower.name, region->config().inbox_max);
  });
  if (progress && progress->events > 0) {
    report_test_step(system(), "a delivery to the follower " + follower.name);
    region->drive(nullptr, [&](entity_core& core, time_point now) {
      core.notify_owners({.hinted = {follower.target.key}}, now);
    });
  }
  return progress;
}

} // namespace caf_gossip::detail
