#include "actors/remoting/directory/actor_directory.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/actor_system.hpp>
#include <caf/attachable.hpp>

#include "actors/cluster/threads/ending.hpp"
#include "actors/remoting/directory/member_memo.hpp"
#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/text/rough_time.hpp"
#include "caf_gossip/state/store/key.hpp"

namespace caf_gossip {

namespace {

constexpr const char* unjoined_hint = "; this node has not joined a cluster";

std::string text_of(const actor_interface& what) {
  if (what.empty())
    return "caf::actor";
  std::string result;
  for (const auto& one : what)
    result.append(result.empty() ? "" : ", ").append(one);
  return result;
}

/// Ends the watches of an actor when it terminates.
class watch_cleanup final : public caf::attachable {
public:
  watch_cleanup(const std::shared_ptr<name_index>& index, caf::actor_addr watcher)
      : index_(index), identity_(index.get()), watcher_(std::move(watcher)) {}

  void actor_exited(const caf::error&, detail::execution_unit*) override {
    if (const auto index = index_.lock())
      index->unwatch(watcher_);
  }
  bool matches(const token& wanted) override {
    return wanted.subtype == token::subscription && wanted.ptr == identity_;
  }

private:
  const std::weak_ptr<name_index> index_;
  const void* const identity_;
  const caf::actor_addr watcher_;
};

} // namespace

std::string_view to_string(actor_down_cause cause) {
  switch (cause) {
    case actor_down_cause::withdrawn:
      return "withdrawn";
    case actor_down_cause::ended:
      return "ended";
    case actor_down_cause::member_gone:
      return "member gone";
  }
  return "unknown";
}

expected<void> check_actor_name(std::string_view name) {
  constexpr std::size_t name_bytes_max = 255;
  if (check_key(name) || (name.size() <= name_bytes_max && is_reserved_key(name)))
    return {};
  return fail(
      errc::invalid_argument,
      in_quotes(name)
          + " is not a valid actor name; expected 1 to 255 bytes without control characters");
}

expected<void> check_interface(std::string_view name, const actor_interface& has,
                               const actor_interface& wanted) {
  // CAF's rule: a typed handle may have fewer messages than the actor, and an untyped one is for
  // untyped actors.
  const bool fits = wanted.empty()
                        ? has.empty()
                        : std::includes(has.begin(), has.end(), wanted.begin(), wanted.end());
  if (fits)
    return {};
  return fail(errc::wrong_interface,
              in_quotes(name) + " is published as " + text_of(has) + ", not as " + text_of(wanted));
}

actor_directory::actor_directory(const config& cfg, std::shared_ptr<shared_gossiper> state,
                                 std::shared_ptr<remoting> wire, terminator terminate,
                                 zone_preference own_zone, loss_printer print)
    : state_(std::move(state)),
      wire_(std::move(wire)),
      terminate_(std::move(terminate)),
      own_zone_(std::move(own_zone)),
      print_(std::move(print)),
      is_client_(state_->read([](const gossiper& core) { return core.is_client(); })),
      local_(std::make_shared<local_registry>(cfg, index_, state_, wire_)),
      remote_(index_, monitors_, wire_) {}

expected<void> actor_directory::require_enabled() const {
  if (wire_)
    return {};
  return fail(errc::disabled,
              "remote actors are disabled on this node; set gossip.actors-enabled=true");
}

expected<void> actor_directory::require_member(std::string_view action) const {
  if (is_client_)
    return not_for_clients(action);
  return {};
}

expected<void> actor_directory::require_joined() const {
  if (knows_cluster())
    return {};
  return fail(errc::not_started, "this node has not joined a cluster, so it does not know the "
                                 "other members; call await_joined, or run gossipctl doctor");
}

expected<void> actor_directory::require_open(const caf::strong_actor_ptr& actor) const {
  if (!is_closed_)
    return {};
  terminate_(actor);
  return fail(errc::already_stopped, "this program is terminating");
}

// -- publishing -----------------------------------------------------------------------------------

expected<void> actor_directory::publish(const std::string& name, const caf::strong_actor_ptr& actor,
                                        const actor_interface& interface, transaction_marks marks) {
  if (auto enabled = require_enabled(); !enabled)
    return enabled;
  if (auto valid = check_actor_name(name); !valid)
    return valid;
  if (auto member = require_member("publish actors"); !member)
    return member;
  if (!actor || actor->node() != wire_->system().node() || has_ended(*actor->get()))
    return fail(errc::invalid_argument,
                in_quotes(name) + " cannot be published: the actor "
                    + (!actor                     ? "handle is null"
                       : has_ended(*actor->get()) ? "has terminated"
                                                  : "belongs to another actor system"));
  if (auto open = require_open(actor); !open)
    return open;
  if (auto published = local_->publish(name, actor, interface, marks); !published)
    return published;
  auto open = require_open(actor);
  if (!open)
    local_->release(name, actor->id());
  return open;
}

expected<void> actor_directory::withdraw(std::string_view name,
                                         const caf::strong_actor_ptr& actor) {
  return require_enabled().and_then([&] { return local_->withdraw(name, actor); });
}

// -- lookups --------------------------------------------------------------------------------------

expected<caf::strong_actor_ptr> actor_directory::find(std::string_view name,
                                                      const actor_interface& wanted) const {
  if (auto enabled = require_enabled(); !enabled)
    return tl::unexpected<error>{enabled.error()};
  const auto listing = index_->find(name);
  if (own_zone_.is_enabled() && listing->size() > 1) {
    member_memo is_preferred{
        [this](const node_id& id) { return own_zone_.prefers(id).value_or(false); }};
    for (const auto& listed : *listing)
      if (is_preferred.holds_for(listed->member.id)
          && check_interface(name, listed->interface, wanted))
        return listed->handle();
  }
  expected<void> fits = fail(errc::actor_not_found, "no actor is published as " + in_quotes(name)
                                                        + (knows_cluster() ? "" : unjoined_hint));
  for (const auto& listed : *listing)
    if (fits = check_interface(name, listed->interface, wanted); fits)
      return listed->handle();
  return tl::unexpected<error>{fits.error()};
}

expected<std::vector<caf::strong_actor_ptr>>
actor_directory::find_all(std::string_view name, const actor_interface& wanted) const {
  return require_enabled().and_then([this] { return require_joined(); }).map([&] {
    std::vector<caf::strong_actor_ptr> result;
    const auto listing = own_zone_.sorted(index_->find(name));
    for (const auto& listed : *listing)
      if (check_interface(name, listed->interface, wanted))
        result.push_back(listed->handle());
    return result;
  });
}

expected<void> actor_directory::watch(const std::string& name,
                                      const caf::strong_actor_ptr& watcher) {
  if (auto enabled = require_enabled(); !enabled)
    return enabled;
  if (auto valid = check_actor_name(name); !valid)
    return valid;
  if (!watcher)
    return fail(errc::invalid_argument, "expected an actor as the watcher of " + in_quotes(name));
  if (auto added = index_->watch(name, watcher); !added)
    return added;
  const auto address = watcher->get()->address();
  if (auto open = require_open(watcher); !open) {
    index_->unwatch(address);
    return open;
  }
  // An actor keeps one cleanup, however often it watches.
  watcher->get()->detach(
      caf::attachable::token{caf::attachable::token::subscription, index_.get()});
  watcher->get()->attach(caf::attachable_ptr{new watch_cleanup{index_, address}});
  return {};
}

expected<void> actor_directory::monitor(const node_id& member,
                                        const caf::strong_actor_ptr& watcher) {
  return monitors_->monitor(member, watcher).and_then([&] {
    auto open = require_open(watcher);
    if (!open)
      for (const auto& released : monitors_->release()) // `close` may not have taken them yet.
        if (released != watcher)
          terminate_(released);
    return open;
  });
}

void actor_directory::await(const std::string& name, duration limit, name_index::call then) {
  if (index_->await(name, state_->now() + limit, std::move(then)) && post_)
    post_([] {}); // The directory actor sets its timer.
}

error actor_directory::not_published(errc code, std::string_view name,
                                     std::chrono::milliseconds limit) const {
  const auto text = "no actor was published as " + in_quotes(name);
  if (is_closed_)
    return {errc::already_stopped, text + " before this program terminated"};
  return {code, text + " within " + rough(limit) + (knows_cluster() ? "" : unjoined_hint)};
}

void actor_directory::report(std::string subject, std::string reason) {
  state_->with([&](gossiper& core, time_point now) {
    core.report(std::move(subject), std::move(reason), now);
  });
}

void actor_directory::report_loss(std::string subject, std::string reason) {
  if (state_->with([this](gossiper&, time_point now) { return printed_reports_.allow(now); }))
    print_loss(subject + ": " + reason);
  report(std::move(subject), std::move(reason));
}

// -- the life of the node and of the program ------------------------------------------------------

void actor_directory::run_in(const executor& post) {
  post_ = post;
  local_->run_in(post);
}

void actor_directory::on_node_started(const member_ref& self) {
  const auto report_failure = [this](const std::string& name, const error& failure) {
    report_loss("actor " + name, "not visible to other nodes: " + failure.text);
  };
  for (const auto& parked : local_->on_node_started(self, report_failure))
    if (const auto actor = parked.actor.lock(); actor && !has_ended(*actor->get()))
      if (const auto published = publish(parked.name, actor, parked.interface); !published)
        report_failure(parked.name, published.error());
}

void actor_directory::close(const std::vector<caf::strong_actor_ptr>& except) {
  is_closed_ = true;
  const std::set spared(except.begin(), except.end());
  const std::array released{index_->release_watchers(), monitors_->release(),
                            local_->release_user_actors()};
  index_->cancel_waits();
  // Peers may hold handles of actors without a name.
  if (wire_)
    wire_->exposed().forget_all();
  for (const auto& actors : released)
    for (const auto& actor : actors)
      if (!spared.contains(actor))
        terminate_(actor);
}

void actor_directory::clear() {
  is_closed_ = true;
  remote_.clear();
  index_->close();
  (void)monitors_->release();
  local_->clear();
  if (wire_)
    wire_->exposed().forget_all();
}

} // namespace caf_gossip
