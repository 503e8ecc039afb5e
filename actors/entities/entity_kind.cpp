#include "actors/entities/entity_kind.hpp"

#include <algorithm>
#include <chrono>
#include <random>
#include <utility>
#include <variant>

#include <caf/exit_reason.hpp>
#include <caf/message.hpp>
#include <caf/sec.hpp>
#include <caf/send.hpp>

#include "actors/directory/actor_directory.hpp"
#include "actors/entities/entity_parcel.hpp"
#include "actors/entities/entity_run.hpp"
#include "actors/error.hpp"
#include "actors/module/module.hpp"
#include "actors/passed_message.hpp"
#include "actors/type_ids.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/cluster.hpp"

namespace caf_gossip {

namespace {

/// Each census that has changed goes to all members.
constexpr std::chrono::milliseconds census_after{500};

std::unique_ptr<entity_core> make_entity_core(const config& node, const entity_options& how) {
  std::random_device device;
  return std::make_unique<entity_core>(
      entity_config{clamp_limit(how.idle), clamp_limit(how.wait), clamp_limit(how.save_after),
                    how.copies, how.store != nullptr, how.running_max, how.states_max},
      policy_of(node, how.needs_majority), std::uniform_int_distribution<std::uint64_t>{}(device));
}

/// Returns a letter as it goes from door to door.
caf::mailbox_element_ptr for_door(entity_letter what) {
  return entity_parcel::to(entity_parcel::addressee::door, std::move(what));
}

/// Calls a store, which may throw.
template <class Call>
auto ask_store(const Call& call) {
  decltype(call()) result;
  if (const auto thrown = thrown_by([&] { result = call(); }))
    result = fail(errc::invalid_state, "the store has thrown: " + *thrown);
  return result;
}

} // namespace

entity_view view_for_entities(caf::actor_system& sys, const std::string& kind) {
  const auto node = cluster::of(sys);
  auto& directory = *cluster_module::of(sys)->directory();
  entity_view result{node.snapshot(), {}, node.is_joined()};
  const auto& self = result.roster->self;
  // It may have begun again meanwhile.
  result.is_joined = result.is_joined && result.roster->joined;
  const auto gates = directory.index().find(gate_name);
  const auto doors = directory.index().find(door_name(kind));
  std::set<node_id> hosts;
  for (const auto& one : *doors)
    hosts.insert(one->member.id);
  for (const auto& gate : *gates) {
    const auto& who = gate->local ? self : gate->member;
    if (gate->local ? !directory.is_leaving() : !gate->link->is_barred())
      result.reached.push_back({{who.id, who.incarnation, {}}, hosts.contains(who.id)});
  }
  return result;
}

void tell_gate(const listed_actor& gate, const std::string& kind, entity_step::tell what,
               caf::execution_unit* ctx) {
  const placement_head head{kind, std::move(what.from)};
  gate.handle()->enqueue(
      nullptr, caf::make_message_id(),
      std::visit([&](auto& one) { return caf::make_message(head, std::move(one)); }, what.what),
      ctx);
}

entity_kind::entity_kind(caf::actor_system& sys, std::string name, entity_kind_type type,
                         entity_options how)
    : system_(sys),
      module_(*cluster_module::of(sys)),
      name_(std::move(name)),
      type_(std::move(type)),
      how_(std::move(how)),
      core_(make_entity_core(*module_.status(), how_)) {}

void entity_kind::close() {
  const std::lock_guard guard{mutex_};
  core_.reset();
  staff_ = {};
  gates_.clear();
  doors_.clear();
  for (const auto& who : std::exchange(entities_, {}))
    if (who)
      caf::anon_send_exit(who, caf::exit_reason::kill);
}

actor_wire& entity_kind::wire() const {
  return *module_.directory()->wire();
}

time_point entity_kind::now() const {
  return system_.clock().now();
}

// -- inputs ---------------------------------------------------------------------------------------

void entity_kind::take(caf::mailbox_element_ptr what, caf::execution_unit* ctx) {
  const auto& content = what->content();
  if (content.size() == 1 && content.match_element<caf::exit_msg>(0))
    return; // The door ends with nobody.
  const bool is_letter = content.size() > 1 && content.match_element<letter_head>(0);
  entity_letter letter;
  if (is_letter)
    letter.head = content.get_as<letter_head>(0);
  else if (const auto key = type_.key_of(content))
    letter.head = {{key->begin(), key->end()}, 0, 0, 0, may_be_seen(*what)};
  else
    return wire().give_up(*what, to_caf(key.error()));
  if (is_letter && entity_parcel::is_one(*what)) // It could not be sent.
    letter = entity_parcel::take_back(std::move(what));
  else
    letter.what = std::make_unique<entity_parcel>(std::move(what), letter.head.may_be_seen);
  drive(ctx, [&](entity_core& core, time_point at) {
    if (is_letter)
      core.receive(std::exchange(letter, {}), at);
    else
      core.send(std::move(letter.head.key), std::move(letter.what), at);
  });
  if (letter.what)
    turn_back(*for_door(std::move(letter)), to_caf({errc::already_stopped, "this program ends"}));
}

void entity_kind::give_back(const letter_recall& which, const caf::strong_actor_ptr& to,
                            caf::execution_unit* ctx) {
  const auto link = to ? wire().find_link(to->node()) : nullptr;
  drive(ctx, [&](entity_core& core, time_point) {
    auto letters = link ? core.give_back(which) : std::nullopt;
    if (!letters)
      return;
    for (auto& one : *letters)
      to->enqueue(for_door(std::move(one)), ctx);
    link->handle_of(actor_wire::gate_number, {})
        ->enqueue(
            trailing_message::make(nullptr, caf::make_message(placement_head{name_, {}},
                                                              letters_recalled{which.number})),
            ctx);
  });
}

void entity_kind::look(caf::execution_unit* ctx) {
  auto view = view_for_entities(system_, name_);
  if (is_stopped())
    view.hosts = cluster::of(system_).entities_of(name_).value_or(view.hosts);
  std::set<node_id> members;
  for (const auto& one : view.roster->members)
    members.insert(one.rec.id);
  const auto renew = [&](std::map<node_id, listed_actor_ptr>& known, const std::string& name) {
    const auto listed = module_.directory()->index().find(name);
    for (const auto& one : *listed)
      known.insert_or_assign(one->member.id, one);
    std::erase_if(known, [&](const auto& one) { return !members.contains(one.first); });
  };
  drive(ctx, [&](entity_core& core, time_point at) {
    renew(gates_, gate_name);
    renew(doors_, door_name(name_));
    timers_.erase(timers_.begin(), timers_.upper_bound(at));
    core.follow(view, at);
    core.tick(at);
  });
}

bool entity_kind::is_stopped() {
  const std::lock_guard guard{mutex_};
  return core_ && core_->is_stopped();
}

std::optional<node_id> entity_kind::owner(const std::string& key) {
  const std::lock_guard guard{mutex_};
  const auto* who = core_ ? core_->owner(key) : nullptr;
  return who == nullptr ? std::nullopt : std::optional{who->id};
}

entity_census entity_kind::census() {
  const std::lock_guard guard{mutex_};
  is_counted_ = true;
  auto result = core_ ? core_->census() : entity_census{};
  result.kind = name_;
  result.member = module_.status()->node_id;
  return result;
}

// -- steps ----------------------------------------------------------------------------------------

void entity_kind::settle(std::unique_lock<std::recursive_mutex>& guard, caf::execution_unit* ctx) {
  if (std::exchange(is_settling_, true))
    return; // Earlier steps come first.
  for (auto all = core_->take_outcome(); !all.empty(); all = core_->take_outcome())
    for (auto& one : all)
      std::visit([&](auto& step) { carry_out(step, ctx); }, one);
  is_settling_ = false;
  if (const auto next = core_->next_deadline();
      next < (timers_.empty() ? never : *timers_.begin())) {
    timers_.insert(next);
    remind(next, caf::tick_atom::value);
  }
  if (type_.make && std::exchange(is_counted_, false))
    remind(now() + census_after, caf::update_atom::value);
  auto answers = std::exchange(answers_, {});
  guard.unlock();
  for (auto& one : answers)
    pass_answer_on(std::move(one), ctx);
}

void entity_kind::carry_out(entity_step::tell& step, caf::execution_unit* ctx) {
  if (const auto gate = gates_.find(step.to.id); gate != gates_.end())
    tell_gate(*gate->second, name_, std::move(step), ctx);
}

void entity_kind::carry_out(entity_step::post& step, caf::execution_unit* ctx) {
  if (const auto door = doors_.find(step.to.id); door != doors_.end())
    door->second->send(for_door(std::move(step.what)), ctx, staff_.door.get());
  else
    core_->receive(std::move(step.what), now());
}

/// To the gate, because the letters that wait may have filled the door.
void entity_kind::carry_out(entity_step::recall& step, caf::execution_unit* ctx) {
  if (const auto gate = gates_.find(step.from.id); gate != gates_.end())
    gate->second->handle()->enqueue(
        trailing_message::make(staff_.door,
                               caf::make_message(placement_head{name_, {}}, std::move(step.what))),
        ctx);
  else
    core_->recalled(step.what.number, now());
}

void entity_kind::carry_out(entity_step::refuse& step, caf::execution_unit*) {
  wire().give_up(*for_door(std::move(step.what)),
                 to_caf({step.why.code, name_ + ": " + step.why.text}));
}

void entity_kind::carry_out(entity_step::start& step, caf::execution_unit*) {
  const auto home =
      std::make_shared<entity_run>(shared_from_this(), step.key, step.seat, std::move(step.state));
  entities_.resize(std::max(entities_.size(), std::size_t{step.seat} + 1));
  if (const auto thrown = thrown_by([&] { entities_[step.seat] = type_.make(system_, home); })) {
    publish(gossip_input_refused{{}, {}, name_, "the state of an entity has thrown: " + *thrown});
    core_->ended(step.key, {}, now());
  }
}

void entity_kind::carry_out(entity_step::deliver& step, caf::execution_unit* ctx) {
  if (const auto& who = entities_[step.seat])
    who->enqueue(entity_parcel::to(entity_parcel::addressee::entity, std::move(step.what)), ctx);
  else
    core_->refuse(std::move(step.what),
                  {errc::invalid_state, "the state of the entity has thrown"});
}

void entity_kind::carry_out(entity_step::end& step, caf::execution_unit* ctx) {
  const auto priority = step.at_once ? caf::message_priority::high : caf::message_priority::normal;
  if (const auto& who = entities_[step.seat])
    who->enqueue(nullptr, caf::make_message_id(priority), caf::make_message(entity_ends{}), ctx);
}

void entity_kind::carry_out(entity_step::answer& step, caf::execution_unit* ctx) {
  auto& what = static_cast<answer_parcel&>(*step.what).what;
  if (step.is_safe)
    return answers_.push_back(std::move(what));
  fail_request(what->sender, what->mid,
               to_caf({errc::timeout, name_
                                          + ": the entity has got the request, but its copies may "
                                            "lack what that has changed"}),
               ctx);
}

void entity_kind::carry_out(entity_step::load& step, caf::execution_unit*) {
  in_store(caf::message_priority::normal, [this, self = shared_from_this(),
                                           key = std::move(step.key)] {
    bool is_needed = false;
    drive(nullptr, [&](entity_core& core, time_point at) { is_needed = core.shall_load(key, at); });
    if (!is_needed)
      return;
    auto state = ask_store([&] { return how_.store->load(name_, key); });
    drive(nullptr,
          [&](entity_core& core, time_point at) { core.loaded(key, std::move(state), at); });
  });
}

void entity_kind::carry_out(entity_step::save& step, caf::execution_unit*) {
  in_store(caf::message_priority::high, [this, self = shared_from_this(),
                                         states = std::move(step.states)] {
    const auto done = ask_store([&] { return how_.store->save_all(name_, states); });
    drive(nullptr, [&](entity_core& core, time_point at) {
      if (!done)
        publish(gossip_input_refused{{}, {}, name_, "states stay in memory: " + done.error().text});
      core.saved(done.has_value(), at);
    });
  });
}

void entity_kind::carry_out(entity_step::lost& step, caf::execution_unit*) {
  const auto slots =
      std::to_string(step.slots.size()) + " of " + std::to_string(slot_count) + " slots";
  tell_lost(std::move(step.slots),
            step.were_forked
                ? slots + " had two owners, and each entity keeps one of its two states"
                : "the members that had " + slots + " are gone");
}

void entity_kind::carry_out(entity_step::side& step, caf::execution_unit*) {
  publish(side_changed{{}, name_, step.may_run});
}

void entity_kind::tell_lost(std::vector<slot_id> slots, std::string reason) {
  publish(entity_states_lost{{}, name_, std::move(slots), std::move(reason)});
}

/// The manager sets the timer. CAF's clock blocks its callers while it is busy, and it may be busy
/// with bringing a delayed message here.
void entity_kind::remind(time_point when, caf::atom_value what) const {
  caf::anon_send(staff_.manager, caf::timespan{when.time_since_epoch()}, what);
}

void entity_kind::publish(cluster_event what) const {
  caf::anon_send(module_.event_stream(), publish_events{{std::move(what)}});
}

void entity_kind::in_store(caf::message_priority priority, std::function<void()> call) const {
  staff_.storekeeper->enqueue(nullptr, caf::make_message_id(priority),
                              caf::make_message(directory_call{std::move(call)}), nullptr);
}

} // namespace caf_gossip
