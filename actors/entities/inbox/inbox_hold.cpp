#include "actors/entities/inbox/inbox_hold.hpp"

#include <algorithm>
#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/event_based_actor.hpp>

#include "actors/cluster/messages/messages.hpp"
#include "actors/entities/hosts/host_directory.hpp"
#include "actors/entities/messages/inbox_messages.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/call_queue_key.hpp"
#include "seam/sending.hpp"

namespace caf_gossip::detail {

namespace {

error unresponsive_owner() {
  return {errc::timeout, "its owner does not respond; repeat the command"};
}

error message_in_progress(std::int64_t position) {
  if (position == 0)
    return {errc::timeout, "it is committing a message, or migrating; repeat the command"};
  return {errc::timeout, "the handler of message " + std::to_string(position)
                             + " is running or waits for a response. No further attempt starts for "
                               "a minute; repeat the command"};
}

/// Errors: timeout.
expected<caf::actor> gate_of_owner(shard_region& region, const std::string& key) {
  const auto owner = region.owner(key).value_or("");
  const auto gate = host_directory::of(region.system()).member(owner);
  if (gate)
    return caf::actor_cast<caf::actor>((*gate)->handle());
  return tl::unexpected<error>{unresponsive_owner()};
}

} // namespace

inbox_hold::inbox_hold(caf::event_based_actor& manager, shard_region& region, selection messages,
                       std::chrono::milliseconds length)
    : manager_(manager),
      region_(region),
      messages_(std::move(messages)),
      length_(std::min(length, duration_max)) {}

void inbox_hold::acquire(duration patience, completion finish) {
  patience = std::min<duration>(patience, length_ / 2);
  deadline_ = region_.now() + patience;
  request_timeout_min_ = patience / 4;
  finish_ = std::move(finish);
  poll();
}

// Each poll covers all inboxes, because a hold does not migrate with its shard.
void inbox_hold::poll() {
  obstacles_.clear();
  std::map<caf::actor, std::vector<std::string>> by_owner;
  for (const auto& [key, positions] : messages_)
    if (const auto gate = gate_of_owner(region_, key))
      by_owner[*gate].push_back(key);
    else
      obstacles_.emplace(key, obstacle{0, gate.error()});
  for (const auto& [gate, keys] : by_owner)
    request_hold(gate, keys);
  conclude_poll();
}

void inbox_hold::request_hold(const caf::actor& gate, const std::vector<std::string>& keys) {
  ++open_requests_;
  const auto timeout = std::max<duration>(deadline_ - region_.now(), request_timeout_min_);
  inbox_notice notice{region_.name(), keys, length_};
  for (const auto& key : keys)
    if (const auto& positions = messages_.at(key); is_call_queue(key))
      notice.calls.insert(notice.calls.end(), positions.begin(), positions.end());
  compat::request(&manager_, gate, timeout, std::move(notice))
      .then(
          [this, alive = shared_from_this()](const inbox_response& in_progress) {
            for (const auto& message : in_progress.messages)
              if (const auto selected = messages_.find(message.id);
                  selected != messages_.end()
                  && (message.position == 0 || selected->second.empty()
                      || selected->second.contains(message.position)))
                obstacles_.emplace(
                    message.id, obstacle{message.position, message_in_progress(message.position)});
            --open_requests_;
            conclude_poll();
          },
          [this, alive = shared_from_this(), keys](const caf::error&) {
            for (const auto& key : keys)
              obstacles_.emplace(key, obstacle{0, unresponsive_owner()});
            --open_requests_;
            conclude_poll();
          });
}

void inbox_hold::conclude_poll() {
  if (open_requests_ > 0)
    return;
  const bool may_improve = std::ranges::any_of(
      obstacles_, [](const auto& entry) { return entry.second.reason.code == errc::timeout; });
  pause_ = std::min<duration>(2 * pause_, deadline_ - region_.now());
  if (may_improve && pause_ > duration{})
    compat::send_after(&manager_, &manager_, pause_,
                       directory_call{[hold = shared_from_this()] { hold->poll(); }});
  else
    std::exchange(finish_, {})(obstacles_);
}

// An owner that gets no notice finds the changes by its scan.
void inbox_hold::release(shard_region& region, const std::set<std::string>& keys) {
  std::map<caf::actor, std::vector<std::string>> by_owner;
  for (const auto& key : keys)
    if (const auto gate = gate_of_owner(region, key))
      by_owner[*gate].push_back(key);
  for (auto& [gate, owned] : by_owner)
    compat::tell(gate, inbox_notice{region.name(), std::move(owned)});
}

} // namespace caf_gossip::detail
