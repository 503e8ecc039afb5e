#include "actors/remoting/singleton/singleton_manager.hpp"

#include <set>
#include <string_view>
#include <utility>

#include <caf/exit_reason.hpp>
#include <caf/message_priority.hpp>
#include <caf/system_messages.hpp>

#include "actors/cluster/messages/messages.hpp"
#include "actors/cluster/state/library_state.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "actors/remoting/directory/state_gaps.hpp"
#include "actors/remoting/messages/type_ids.hpp"
#include "actors/remoting/singleton/singleton_failures.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "seam/errors.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

/// How often a manager looks whether something is due.
constexpr std::chrono::milliseconds look_interval{100};
/// About how long the members take to respond to a roll call.
constexpr std::chrono::milliseconds roll_call_time{10};

/// A map from the name of a singleton to the identity of its store.
constexpr std::string_view lease_store_key = "caf.lease";

/// Returns null unless the store can hold a lease.
std::shared_ptr<conditional_store> lease_store_of(const std::shared_ptr<entity_store>& store) {
  return std::dynamic_pointer_cast<conditional_store>(store);
}

std::string manager_name(const std::string& name) {
  return std::string{singleton_prefix} + name;
}

} // namespace

expected<void> check_singleton_name(const std::string& name) {
  static_assert(singleton_prefix.size() + 241 == 255);
  if (!name.empty() && check_actor_name(manager_name(name)))
    return {};
  return fail(
      errc::invalid_argument,
      in_quotes(name)
          + " is not a valid singleton name; expected 1 to 241 bytes without control characters");
}

expected<void> check_lease_options(const singleton_options& options, bool needs_token) {
  if (!options.store && needs_token)
    return fail(
        errc::invalid_argument,
        "a singleton whose factory takes a fencing token requires singleton_options::store");
  if (!options.store)
    return {};
  if (!lease_store_of(options.store))
    return fail(errc::invalid_argument,
                "singleton_options::store cannot hold a lease; expected a conditional_store, such "
                "as sqlite_store or postgres_store");
  if (options.lease_duration < lease_rule::duration_min
      || options.lease_duration > lease_rule::duration_max)
    return fail(errc::invalid_argument, "singleton_options::lease_duration is "
                                            + std::to_string(options.lease_duration.count())
                                            + " ms; expected 1 s to 24 h");
  return {};
}

partition_policy singleton_policy(const config& settings, const singleton_options& options) {
  const bool has_lease = options.store != nullptr;
  return policy_of(settings, options.needs_majority, has_lease);
}

singleton_manager::singleton_manager(caf::actor_config& cfg, std::string name,
                                     fenced_singleton_factory make, const singleton_options& how,
                                     const caf_gossip::config& settings,
                                     event_stream_actor_handle events, publisher publish,
                                     std::weak_ptr<actor_directory> directory, seat_requests seats,
                                     std::shared_ptr<const shared_view> view)
    : caf::event_based_actor(cfg),
      node_(cluster::of(system())),
      stream_(std::move(events)),
      name_(std::move(name)),
      make_(std::move(make)),
      publish_(std::move(publish)),
      directory_(std::move(directory)),
      seats_(std::move(seats)),
      view_(std::move(view)),
      rule_(how.settle, singleton_policy(settings, how)),
      lease_duration_(how.lease_duration),
      lease_(how.store ? how.lease_duration : lease_rule::duration_min) {
  if (auto store = lease_store_of(how.store))
    store_ = std::make_unique<lease_client>(system(), std::move(store), name_, node_.self().id,
                                            lease_duration_);
  compat::set_down_handler(*this, [this](caf::scheduled_actor*, const caf::down_msg& what) {
    if (running_ && what.source == running_.address())
      on_terminated(what.reason);
  });
}

void singleton_manager::on_exit() {
  if (wants_majority_)
    seats_.want_lease(name_, false);
  if (running_)
    compat::send_exit(running_);
  if (running_ && store_) // Nobody renews the lease any more.
    kill_actor();
  if (running_) // It may refer to the factory's captures.
    running_->attach_functor(
        [make = std::make_shared<fenced_singleton_factory>(std::move(make_))] {});
  make_ = nullptr;
  running_ = nullptr;
  store_.reset();
}

caf::behavior singleton_manager::make_behavior() {
  node_.subscribe<member_status_changed>(this);
  compat::send_after(this, this, look_interval, caf::tick_atom{});
  return {
      [this](const actor_up& what) { rule_.came(part_of(what.name), what.member, clock().now()); },
      [this](const actor_down& what) {
        const bool is_lost = what.cause == actor_down_cause::member_gone;
        rule_.went(part_of(what.name), what.member.id, is_lost, clock().now());
        look();
      },
      [this](const member_status_changed& what) {
        if (what.to == member_status::leaving)
          rule_.left(what.member.id);
      },
      [](const directory_call& call) { call.what(); },
      [this](const hand_over&) { return end(); },
      [this](caf::tick_atom) {
        look();
        compat::send_after(this, this, look_interval, caf::tick_atom{});
      },
  };
}

caf::result<void> singleton_manager::end() {
  rule_.leave(node_.self().incarnation);
  if (!running_ && lease_.is_idle())
    return {};
  auto promise = make_response_promise<void>();
  handed_over_ = promise;
  if (store_)
    look();
  else
    stop_actor();
  return promise;
}

/// A node that has only just joined does not know yet who else offers the actor.
void singleton_manager::offer() {
  if (is_offering_ || !node_.watch(manager_name(name_), this) || !node_.watch(name_, this)
      || !node_.is_joined())
    return;
  const auto published = node_.publish(manager_name(name_), caf::actor{this});
  is_offering_ = published.has_value();
  if (const auto directory = directory_.lock(); directory && !published
                                                && published.error().code == errc::limit_reached
                                                && !std::exchange(has_reported_offer_, true))
    directory->report_loss("singleton " + name_,
                           "cannot run here until the shared state has capacity: "
                               + published.error().text);
}

void singleton_manager::update_state_gaps(const membership_snapshot& membership) {
  const auto directory = directory_.lock();
  if (!directory)
    return;
  const auto gates = directory->index().find(gate_name);
  std::set<node_id> with_gate;
  for (const auto& gate : *gates)
    with_gate.insert(gate->member.id);
  rule_.set_state_gaps(membership,
                       detail::find_state_gaps(node_, *directory->wire(), membership, with_gate),
                       clock().now());
}

void singleton_manager::want_majority(bool is_wanted) {
  if (std::exchange(wants_majority_, is_wanted) == is_wanted)
    return;
  seats_.want_lease(name_, is_wanted);
  if (is_wanted)
    compat::send_after(this, this, roll_call_time, directory_call{[this] { look(); }});
}

void singleton_manager::look() {
  offer();
  const auto now = node_.snapshot();
  rule_.joined_as(node_.is_joined() ? now->self.incarnation : 0, clock().now());
  const bool was_on_right_side = rule_.is_on_right_side();
  bool may_run =
      store_ ? rule_.wants_lease(*now, static_cast<bool>(running_), lease_duration_, clock().now())
             : rule_.may_run(*now, clock().now());
  if (!store_ && rule_.needs_majority()) {
    update_state_gaps(*now);
    want_majority(may_run);
    may_run = may_run && rule_.holds_majority(*now);
  }
  may_run = may_run && (running_ || !view_->are_tables_catching_up());
  if (rule_.is_on_right_side() != was_on_right_side)
    compat::send(this, stream_, publish_events{{side_changed{{}, name_, !was_on_right_side}}});
  if (store_)
    follow_lease(compare_lease_stores(*now) && may_run);
  else if (running_ && !may_run)
    stop_actor();
  else if (!running_ && may_run && rule_.should_start(now->self.id, clock().now()))
    run();
  if (running_ && may_run && !is_published_) // The state may have room now.
    is_published_ = publish_(running_).has_value();
  publish_failure();
}

bool singleton_manager::compare_lease_stores(const membership_snapshot& membership) {
  auto stores = node_.get_merged_map_state(lease_store_key, name_);
  if (!stores || !node_.is_joined())
    return !lease_stores_.excluded_by();
  const auto& published = (*stores)[name_];
  const auto identity = store_->database().identity();
  byte_buffer own{identity.begin(), identity.end()};
  const bool was_excluded = lease_stores_.excluded_by().has_value();
  lease_stores_.update(membership, published, own);
  const detail::library_state state{node_};
  const auto& other = lease_stores_.excluded_by();
  if (!other && !published.contains(membership.self.id)) // A full state must not stop the actor.
    (void)state.set_map_state(lease_store_key, name_, std::move(own));
  if (const auto directory = directory_.lock(); directory && other && !was_excluded) {
    (void)state.remove_map_state(lease_store_key, name_);
    directory->report_loss("singleton " + name_,
                           "cannot run here, because " + in_quotes(*other)
                               + " keeps the lease in another store than "
                               + printable(store_->database().description())
                               + "; restart this node with the same store; nodes on several "
                                 "machines need one database server, such as PostgreSQL");
  }
  return !other;
}

void singleton_manager::follow_lease(bool is_wanted) {
  const auto order = lease_.order(is_wanted, clock().now());
  if (order == lease_rule::actor_order::start) {
    signalled_ = lease_rule::actor_order::none;
    run();
  } else if (order > signalled_) {
    signalled_ = order;
    if (is_wanted)
      report("the actor is stopped, because its lease could not be renewed");
    if (order == lease_rule::actor_order::kill)
      kill_actor();
    else
      stop_actor();
  }
  const auto call = lease_.next_call(is_wanted, clock().now());
  const auto on_response = [this, call](const lease_client::result& outcome) {
    on_store_response(call, outcome);
  };
  if (call == lease_rule::store_call::acquire)
    store_->acquire(lease_.tenure(), caf::actor{this}, on_response);
  else if (call == lease_rule::store_call::release)
    store_->release(lease_.tenure(), caf::actor{this}, on_response);
  if (handed_over_ && lease_.is_idle()) {
    fulfil(*handed_over_);
    handed_over_.reset();
  }
}

void singleton_manager::on_store_response(lease_rule::store_call call,
                                          const lease_client::result& outcome) {
  const bool had_outdated_token = lease_.has_outdated_token();
  if (!outcome)
    lease_.failed(clock().now());
  else if (call == lease_rule::store_call::acquire)
    lease_.acquired(*outcome, clock().now());
  else
    lease_.released();
  if (lease_.has_outdated_token() && !had_outdated_token)
    report("the store has granted a lower fencing token than before, as after a restore; the actor "
           "waits for a higher token");
  if (outcome && call == lease_rule::store_call::acquire)
    is_store_failing_ = false;
  if (!outcome && !std::exchange(is_store_failing_, true))
    report("a lease call has failed: " + outcome.error().text);
  look();
}

void singleton_manager::stop_actor() {
  is_stopping_ = true;
  compat::send_exit(running_);
}

/// The signal overtakes the messages in the actor's mailbox.
void singleton_manager::kill_actor() {
  is_stopping_ = true;
  compat::tell<caf::message_priority::high>(running_,
                                            caf::exit_msg{address(), caf::exit_reason::kill});
}

void singleton_manager::report(std::string reason) {
  compat::send(
      this, stream_,
      publish_events{{gossip_input_refused{{}, {}, "singleton " + name_, std::move(reason)}}});
}

void singleton_manager::run() {
  const auto thrown = thrown_by([this] { running_ = make_(system(), lease_.token()); });
  if (!running_)
    return on_failure(thrown ? "the factory has thrown: " + *thrown
                             : "the factory has returned no actor");
  is_stopping_ = false;
  if (store_)
    lease_.started();
  compat::monitor(*this, caf::actor_cast<caf::strong_actor_ptr>(running_));
  const auto published = publish_(running_);
  is_published_ = published.has_value();
  if (const auto directory = directory_.lock();
      directory && !published && published.error().code == errc::limit_reached)
    directory->report_loss("actor " + name_, "not visible until the shared state has capacity: "
                                                 + published.error().text);
}

void singleton_manager::on_terminated(const caf::error& reason) {
  running_ = nullptr;
  if (reason && !is_stopping_)
    on_failure("the actor has failed: " + compat::render(system(), reason));
  else
    rule_.ended(clock().now());
  lease_.terminated();
  if (store_)
    look();
  else if (auto answer = std::exchange(handed_over_, std::nullopt))
    fulfil(*answer);
}

void singleton_manager::on_failure(std::string reason) {
  const auto now = clock().now();
  if (!rule_.restarts().has_failed(now) || reason != last_failure_)
    report(reason);
  last_failure_ = std::move(reason);
  rule_.failed(now);
}

void singleton_manager::publish_failure() {
  auto failure =
      rule_.restarts().keeps_failing(clock().now()) ? std::optional{last_failure_} : std::nullopt;
  if (failure != published_failure_ && detail::publish_singleton_failure(node_, name_, failure))
    published_failure_ = std::move(failure);
}

} // namespace caf_gossip
