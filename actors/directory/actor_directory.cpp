#include "actors/directory/actor_directory.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/exit_reason.hpp>
#include <caf/sec.hpp>
#include <caf/send.hpp>

#include "actors/ending.hpp"
#include "actors/links/relay/relay_router.hpp"
#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/caf_error.hpp"
#include "caf_gossip/state/store/key.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip {

namespace {

std::string text_of(const actor_interface& what) {
  if (what.empty())
    return "caf::actor";
  std::string result;
  for (const auto& one : what)
    result.append(result.empty() ? "" : ", ").append(one);
  return result;
}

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
  return fail(errc::invalid_argument, in_quotes(name)
                                          + " is no name of an actor; allowed are 1 to 255 bytes "
                                            "without control characters");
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

actor_directory::actor_directory(caf::actor_system& sys, const node_id& self,
                                 std::shared_ptr<shared_gossiper> state,
                                 std::shared_ptr<actor_wire> wire)
    : system_(sys),
      state_(std::move(state)),
      wire_(std::move(wire)),
      is_client_(state_->read([](const gossiper& core) { return core.is_client(); })),
      self_{self, 0, {}} {}

expected<void> actor_directory::require_enabled() const {
  if (wire_)
    return {};
  return fail(errc::disabled,
              "this node does not reach actors on others; gossip.actors-enabled=true changes that");
}

expected<void> actor_directory::require_member(std::string_view what) const {
  if (is_client_)
    return not_for_clients(what);
  return {};
}

// -- actors of this node --------------------------------------------------------------------------

expected<void> actor_directory::publish(const std::string& name, const caf::strong_actor_ptr& who,
                                        const actor_interface& interface) {
  if (auto enabled = require_enabled(); !enabled)
    return enabled;
  if (auto valid = check_actor_name(name); !valid)
    return valid;
  if (auto member = require_member("publish actors"); !member)
    return member;
  if (!who || who->node() != system_.node() || has_ended(*who->get()))
    return fail(errc::invalid_argument,
                in_quotes(name) + " cannot be published: the actor "
                    + (!who                     ? "is no actor"
                       : has_ended(*who->get()) ? "has ended"
                                                : "belongs to another system"));
  if (auto open = require_open(who); !open)
    return open;
  published_actor what{name, wire_->exposed().give(who), interface};
  if (name == gate_name)
    what.reason = remoting_revision;
  std::string key;
  {
    const std::lock_guard guard{mutex_};
    const auto [known, is_new] = names_of_.try_emplace({who->id(), name});
    if (!is_new)
      return {};
    key = known->second = take_key();
  }
  if (auto written = write(key, what); !written) {
    const std::lock_guard guard{mutex_};
    names_of_.erase({who->id(), name});
    free_keys_.push_back(key);
    return written;
  }
  listed_actor_ptr listed;
  {
    const std::lock_guard guard{mutex_};
    listed = make_listed(name, self_, what.id, interface, who, nullptr);
    own_.emplace(key, publication{std::move(what), listed});
  }
  index_.add(listed);
  tell_end(who);
  // The end of the program may have come in between, and must not find the actor held.
  if (auto open = require_open(who); !open) {
    release(key);
    return open;
  }
  return {};
}

/// A key takes a place in the state for half a minute after its actor. So actors that come and go
/// quickly use the same ones again.
std::string actor_directory::take_key() {
  constexpr std::size_t resting = 64;
  if (free_keys_.size() <= resting)
    return std::to_string(++last_key_);
  auto result = std::move(free_keys_.front());
  free_keys_.pop_front();
  return result;
}

expected<void> actor_directory::require_open(const caf::strong_actor_ptr& who) const {
  if (!is_dismissed_)
    return {};
  caf_gossip::dismiss(who);
  return fail(errc::already_stopped, "this program ends");
}

/// A node that does not run publishes when it starts.
expected<void> actor_directory::write(const std::string& key, const published_actor& what) {
  auto bytes = to_bytes(what);
  if (!bytes)
    return tl::unexpected<error>{bytes.error()};
  return state_->with([&](gossiper& core, time_point now) -> expected<void> {
    if (!core.require_running() || is_leaving_)
      return {};
    return core.set_entry(map_entry_key(actors_key, key), std::move(*bytes), now);
  });
}

expected<void> actor_directory::withdraw(std::string_view name, const caf::strong_actor_ptr& who) {
  if (auto enabled = require_enabled(); !enabled)
    return enabled;
  std::unique_lock guard{mutex_};
  const auto was_parked = std::erase_if(parked_, [&](const parked_actor& one) {
    return one.name == name && one.who.get() == who.get();
  });
  const auto known = who ? names_of_.find({who->id(), std::string{name}}) : names_of_.end();
  const auto found = known == names_of_.end() ? own_.end() : own_.find(known->second);
  if (found == own_.end() || found->second.listed->local != who) {
    if (was_parked > 0)
      return {};
    return fail(errc::actor_not_found,
                "this node has not published that actor as " + in_quotes(name));
  }
  const auto gone = own_.extract(found);
  names_of_.erase(known);
  if (const auto before = withdrawn_.extract(who->id()))
    free_keys_.push_back(before.mapped().first);
  withdrawn_.emplace(who->id(), std::pair{gone.key(), gone.mapped().what});
  guard.unlock();
  index_.remove(gone.mapped().listed, actor_down_cause::withdrawn);
  state_->with([&](gossiper& core, time_point now) {
    (void)core.remove_entry(map_entry_key(actors_key, gone.key()), now);
  });
  return {};
}

void actor_directory::tell_end(const caf::strong_actor_ptr& of) {
  const auto id = of->id();
  if (const std::lock_guard guard{mutex_}; !followed_.insert(id).second)
    return;
  of->get()->attach_functor([weak = weak_from_this(), id](const caf::error& reason) {
    if (const auto self = weak.lock())
      self->post_([=] { self->own_actor_ended(id, reason); });
  });
}

/// Others learn of the end and its reason before the entries are removed.
void actor_directory::own_actor_ended(caf::actor_id id, const caf::error& reason) {
  constexpr std::chrono::seconds told_for{10};
  std::map<std::string, publication> gone;
  std::unique_lock guard{mutex_};
  followed_.erase(id);
  hosted_.erase(id);
  for (auto name = names_of_.lower_bound({id, {}});
       name != names_of_.end() && name->first.first == id;) {
    const bool was_listed = gone.insert(own_.extract(name->second)).inserted;
    name = was_listed ? names_of_.erase(name) : std::next(name); // else `publish` is at work
  }
  if (auto nameless = withdrawn_.extract(id))
    gone.emplace(nameless.mapped().first, publication{std::move(nameless.mapped().second), {}});
  guard.unlock();
  for (auto& [key, one] : gone) {
    if (one.listed)
      index_.remove(one.listed, actor_down_cause::ended);
    one.what.has_ended = true;
    one.what.reason = reason ? reason.code() : 0;
    one.what.category = reason ? reason.category() : caf::atom_value{};
    if (const auto bytes = to_bytes(one.what))
      state_->with([&, entry = map_entry_key(actors_key, key)](gossiper& core, time_point now) {
        (void)core.set_entry(entry, *bytes, now, told_for);
      });
    const std::lock_guard again{mutex_};
    free_keys_.push_back(key);
  }
}

void actor_directory::node_started(const member_ref& self) {
  std::map<std::string, published_actor> all;
  std::vector<parked_actor> parked;
  {
    const std::lock_guard guard{mutex_};
    self_ = self;
    parked.swap(parked_);
    for (const auto& [key, one] : own_)
      all.emplace(key, one.what);
  }
  for (const auto& [key, what] : all)
    if (const auto written = write(key, what); !written)
      report("actor " + what.name, "other nodes do not find it: " + written.error().text);
  for (const auto& one : parked)
    if (const auto who = one.who.lock(); who && !has_ended(*who->get()))
      (void)publish(one.name, who, one.interface);
}

// -- finding --------------------------------------------------------------------------------------

expected<caf::strong_actor_ptr> actor_directory::find(std::string_view name,
                                                      const actor_interface& wanted) const {
  if (auto enabled = require_enabled(); !enabled)
    return tl::unexpected<error>{enabled.error()};
  const auto all = index_.find(name);
  expected<void> fits = fail(errc::actor_not_found, "no actor is published as " + in_quotes(name));
  for (const auto& one : *all)
    if (fits = check_interface(name, one->interface, wanted); fits)
      return one->handle();
  return tl::unexpected<error>{fits.error()};
}

expected<std::vector<caf::strong_actor_ptr>>
actor_directory::find_all(std::string_view name, const actor_interface& wanted) const {
  return require_enabled().map([&] {
    std::vector<caf::strong_actor_ptr> result;
    const auto listing = index_.find(name);
    for (const auto& one : *listing)
      if (check_interface(name, one->interface, wanted))
        result.push_back(one->handle());
    return result;
  });
}

expected<void> actor_directory::watch(const std::string& name, const caf::strong_actor_ptr& who) {
  if (auto enabled = require_enabled(); !enabled)
    return enabled;
  if (auto valid = check_actor_name(name); !valid)
    return valid;
  if (auto watches = index_.watch(name, who); !watches)
    return watches;
  if (auto open = require_open(who); !open) {
    index_.unwatch(caf::actor_cast<caf::actor_addr>(who));
    return open;
  }
  who->get()->attach_functor([weak = weak_from_this(), address = who->get()->address()] {
    if (const auto self = weak.lock())
      self->unwatch(address);
  });
  return {};
}

expected<void> actor_directory::monitor(const node_id& member, const caf::strong_actor_ptr& who) {
  return monitors_.monitor(member, who).and_then([&] {
    auto open = require_open(who);
    if (!open)
      (void)monitors_.release();
    return open;
  });
}

void actor_directory::await(const std::string& name, duration limit, name_index::call then) {
  if (index_.await(name, state_->now() + limit, std::move(then)) && post_)
    post_([] {}); // The directory actor sets its timer.
}

actor_metrics actor_directory::metrics() const {
  if (!wire_)
    return {};
  const auto& seen = wire_->counters();
  const auto& relays = wire_->relays();
  const auto active = std::ranges::count(relays.streams(), relayed_stream::state::active,
                                         &relayed_stream::current_state);
  const auto circuits = relays.circuit_stats();
  return {index_.size(),
          seen.opened,
          seen.lost,
          seen.messages_failed,
          seen.requests_failed,
          seen.messages_refused,
          wire_->clients().size(),
          seen.clients_refused,
          relays.opened(),
          static_cast<std::uint64_t>(active),
          circuits.circuits,
          circuits.forwarded_bytes,
          circuits.unacknowledged_bytes};
}

void actor_directory::report(std::string what, std::string why) {
  state_->with(
      [&](gossiper& core, time_point now) { core.report(std::move(what), std::move(why), now); });
}

// -- what other members publish -------------------------------------------------------------------

std::shared_ptr<member_link> actor_directory::meet(const node_id& who, std::uint64_t incarnation) {
  if (!heed(who, monitors_.ask([&](auto& runs) { return runs.judge(who, incarnation); })))
    return nullptr;
  auto& of = others_[who];
  if (!of.link) {
    monitors_.ask([&](auto& runs) { runs.reach(who, incarnation); });
    wire_->dismiss_clients([&](const net::caller& one) { return one.who.id == who; });
    of.link = wire_->link_to(caf_node_of(who));
    of.link->drop_untrusted(); // Somebody else may have called while the id was free.
  }
  return of.link;
}

void actor_directory::entry_changed(const gossip_update& what) {
  if (!wire_ || (what.removed && !others_.contains(what.member_id))
      || !meet(what.member_id, what.incarnation))
    return;
  auto& of = others_.at(what.member_id);
  if (what.key == endpoint_key && !what.removed) {
    of.link->bar(to_caf({errc::wrong_protocol,
                         in_quotes(what.member_id)
                             + " runs an earlier version of caf_gossip, whose actors can only be "
                               "reached from its own version"}));
  } else if (what.key == actors_key && what.map_key) {
    const auto actor =
        what.removed ? fail(errc::actor_not_found, "") : from_bytes<published_actor>(what.value);
    if (!actor)
      remove_actor(of, *what.map_key, actor_down_cause::withdrawn);
    else
      set_actor(what, of, *actor);
  }
}

void actor_directory::set_actor(const gossip_update& told, other_member& of,
                                const published_actor& what) {
  const auto& key = *told.map_key;
  if (what.has_ended) {
    remove_actor(of, key, actor_down_cause::ended);
    return of.link->said_to_have_ended(what.id, what.end());
  }
  if (const auto known = of.listed.find(key);
      known != of.listed.end()
      && (known->second->id != what.id || known->second->name != what.name))
    remove_actor(of, key, actor_down_cause::withdrawn); // The key was used again meanwhile.
  if (what.name == gate_name && what.revision() >= 1)
    of.link->enable_relaying({told.member_id, told.incarnation, {}});
  // The member may have said that it leaves before its names have come.
  if (of.listed.contains(key) || (of.link->is_parting() && !is_kept_while_leaving(what.name)))
    return;
  const auto known = monitors_.ask([&](auto& runs) { return runs.member(told.member_id); });
  const member_ref member{told.member_id, told.incarnation, known ? known->address : authority{}};
  const auto listed =
      make_listed(what.name, member, what.id, what.interface, nullptr, of.link, what.revision());
  of.listed.emplace(key, listed);
  index_.add(listed);
}

void actor_directory::remove_actor(other_member& of, const std::string& key, actor_down_cause why) {
  if (const auto gone = of.listed.extract(key); !gone.empty()) {
    index_.remove(gone.mapped(), why);
    of.link->withdrawn(gone.mapped()->id);
  }
}

bool actor_directory::follow(const member_status_changed& what) {
  const auto& who = what.member;
  if (!heed(who.id, monitors_.ask([&](auto& runs) { return runs.judge(who, what.to); })))
    return false;
  monitors_.follow(what);
  return true;
}

bool actor_directory::heed(const node_id& who, member_runs::verdict what) {
  if (what.ends_reached)
    forget(who);
  return what.counts;
}

void actor_directory::forget(const node_id& who) {
  monitors_.ask([&](auto& runs) { runs.give_up(who); });
  const auto gone = others_.extract(who);
  const auto& of = gone.mapped();
  for (const auto& [key, listed] : of.listed)
    index_.remove(listed, actor_down_cause::member_gone);
  of.link->close();
}

void actor_directory::give_up(member_link& link) {
  for (const auto& [id, other] : others_)
    if (other.link.get() == &link)
      return forget(id);
  link.close();
}

void actor_directory::node_stopped() {
  if (wire_)
    wire_->dismiss_clients([](const net::caller&) { return true; });
  while (!others_.empty())
    forget(others_.begin()->first);
}

std::uint64_t actor_directory::host(const caf::strong_actor_ptr& who) {
  who->get()->unregister_from_system();
  tell_end(who);
  {
    const std::lock_guard guard{mutex_};
    hosted_.emplace(who->id(), caf::weak_actor_ptr{who.get()});
  }
  return wire_->exposed().give(who);
}

std::shared_ptr<member_link> actor_directory::link_to(const node_id& who) const {
  const auto found = others_.find(who);
  return found == others_.end() ? nullptr : found->second.link;
}

// -- this node leaves -----------------------------------------------------------------------------

expected<void> actor_directory::let_in(const net::caller& guest) {
  if (auto member = require_member("be called"); !member)
    return member;
  if (auto allowed =
          monitors_.ask([&](auto& runs) { return runs.may_call(guest.who, guest.is_client); });
      !allowed)
    return allowed;
  if (is_leaving_)
    return fail(errc::already_stopped, "this node leaves its cluster");
  return {};
}

std::vector<std::shared_ptr<member_link>> actor_directory::begin_leave() {
  is_leaving_ = true;
  auto all = wire_->links();
  std::erase_if(all, [this](const auto& one) {
    return !one->is_in_use() || (is_client_ && !one->has_sent());
  });
  if (!all.empty())
    withdraw_elsewhere([](const listed_actor& one) { return !is_kept_while_leaving(one.name); });
  return all;
}

void actor_directory::withdraw_elsewhere(
    const std::function<bool(const listed_actor&)>& is_wanted) {
  std::vector<std::string> keys;
  {
    const std::lock_guard guard{mutex_};
    for (const auto& [key, one] : own_)
      if (is_wanted(*one.listed))
        keys.push_back(map_entry_key(actors_key, key));
  }
  state_->with([&](gossiper& core, time_point now) {
    for (const auto& key : keys)
      (void)core.remove_entry(key, now);
  });
}

void actor_directory::part_from(const caf::node_id& node, actor_down_cause why,
                                const std::shared_ptr<void>& open) {
  for (auto& [id, other] : others_) {
    if (node && other.link->node() != node)
      continue;
    // Before the link gives messages back to those who choose.
    std::erase_if(other.listed, [&](const auto& item) {
      const bool is_gone = !is_kept_while_leaving(item.second->name);
      if (is_gone)
        index_.remove(item.second, why);
      return is_gone;
    });
    other.link->part(open);
  }
}

std::vector<caf::strong_actor_ptr> actor_directory::singleton_managers() const {
  std::vector<caf::strong_actor_ptr> result;
  const std::lock_guard guard{mutex_};
  for (const auto& [key, one] : own_)
    if (one.what.name.starts_with(singleton_prefix))
      result.push_back(one.listed->local);
  return result;
}

// -- the end of the program -----------------------------------------------------------------------

void actor_directory::dismiss(const std::vector<caf::strong_actor_ptr>& except) {
  is_dismissed_ = true;
  auto all = index_.release_watchers();
  for (auto& who : monitors_.release())
    all.push_back(std::move(who));
  std::vector<std::string> published;
  {
    const std::lock_guard guard{mutex_};
    for (const auto& [key, one] : own_)
      if (!is_own_name(one.what.name)) {
        published.push_back(key);
        all.push_back(one.listed->local);
      }
    for (const auto& one : std::exchange(parked_, {}))
      if (auto who = one.who.lock())
        all.push_back(std::move(who));
  }
  for (const auto& key : published)
    release(key);
  // Others may hold handles of more actors than of those with a name.
  if (wire_)
    wire_->exposed().forget_all();
  for (const auto& who : all)
    if (std::find(except.begin(), except.end(), who) == except.end())
      caf_gossip::dismiss(who);
}

void actor_directory::let_go() {
  std::vector<std::string> keys;
  std::vector<caf::actor_id> nameless;
  {
    const std::lock_guard guard{mutex_};
    for (const auto& [key, one] : own_) {
      const auto& who = one.listed->local;
      if (is_own_name(one.what.name) || !who->get()->getf(caf::abstract_actor::is_registered_flag))
        continue;
      parked_.push_back({one.what.name, caf::weak_actor_ptr{who.get()}, one.what.interface});
      keys.push_back(key);
    }
    for (const auto& [id, one] : withdrawn_)
      if (const auto name = names_of_.lower_bound({id, {}});
          name == names_of_.end() || name->first.first != id)
        nameless.push_back(id);
  }
  for (const auto& key : keys)
    release(key);
  for (const auto id : nameless)
    wire_->exposed().forget(id);
}

void actor_directory::release(const std::string& key) {
  std::unique_lock guard{mutex_};
  const auto gone = own_.extract(key);
  if (!gone)
    return;
  const auto id = gone.mapped().listed->local->id();
  names_of_.erase({id, gone.mapped().what.name});
  guard.unlock();
  index_.remove(gone.mapped().listed, actor_down_cause::withdrawn);
  wire_->exposed().forget(id);
}

void actor_directory::clear() {
  is_dismissed_ = true;
  entities_.clear();
  node_stopped();
  index_.close();
  (void)monitors_.release();
  std::unique_lock guard{mutex_};
  const auto hosted = std::exchange(hosted_, {});
  const auto own = std::exchange(own_, {});
  withdrawn_.clear();
  parked_.clear();
  names_of_.clear();
  guard.unlock();
  for (const auto& [id, held] : hosted)
    if (const auto who = held.lock())
      caf::anon_send_exit(who, caf::exit_reason::user_shutdown);
  if (wire_)
    wire_->exposed().forget_all();
}

} // namespace caf_gossip
