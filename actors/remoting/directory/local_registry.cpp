#include "actors/remoting/directory/local_registry.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <iterator>
#include <optional>

#include <caf/abstract_actor.hpp>

#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/state/store/key.hpp"
#include "caf_gossip/typed_state.hpp"
#include "seam/errors.hpp"

namespace caf_gossip {

namespace {

/// An upper bound of `entry_bytes` that needs no serialization.
std::size_t state_bytes_of(const published_actor& entry) {
  constexpr std::size_t key_and_fixed_fields = 32;
  constexpr std::size_t length_prefix = 3;
  auto bytes = entry_bytes({}, {}) + actors_key.size() + key_and_fixed_fields + entry.name.size();
  for (const auto& signature : entry.interface)
    bytes += length_prefix + signature.size();
  return bytes;
}

} // namespace

local_registry::local_registry(const config& cfg, std::shared_ptr<name_index> index,
                               std::shared_ptr<shared_gossiper> state,
                               std::shared_ptr<remoting> wire)
    : index_(std::move(index)),
      state_(std::move(state)),
      wire_(std::move(wire)),
      keys_max_(cfg.state_keys_max),
      bytes_max_(cfg.state_member_bytes_max),
      self_{cfg.node_id, 0, {}} {}

expected<void> local_registry::publish(const std::string& name, const caf::strong_actor_ptr& actor,
                                       const actor_interface& interface, transaction_marks marks) {
  assert(wire_ && post_ && actor);
  published_actor entry{name, wire_->exposed().give(actor), interface};
  entry.reason = name == gate_name ? remoting_revision : marks.generation;
  entry.category = marks.database_number;
  std::unique_lock guard{mutex_};
  const auto [known, is_new] = keys_.try_emplace({actor->id(), name});
  if (!is_new)
    return {};
  const auto key = known->second = take_key(name);
  has_gate_ = has_gate_ || name == gate_name;
  guard.unlock();
  auto written = check_capacity(entry, true).and_then([&] { return write(key, entry); });
  guard.lock();
  if (!written) {
    keys_.erase({actor->id(), name});
    free_keys_.push_back(key);
    return written;
  }
  const auto listed = make_listed(name, self_, entry.id, interface, actor, nullptr,
                                  marks.generation, marks.database_number);
  assert(!published_.contains(key));
  count_added(entry);
  published_.emplace(key, publication{std::move(entry), listed});
  guard.unlock();
  index_->add(listed);
  watch_exit(actor);
  return {};
}

void local_registry::count_added(const published_actor& entry) {
  published_bytes_ += state_bytes_of(entry);
  if (const auto found = reserved_names_.find(entry.name); found != reserved_names_.end())
    reserved_keys_ -= found->second++ == 0 ? 1U : 0U;
}

void local_registry::count_removed(const published_actor& entry) {
  published_bytes_ -= state_bytes_of(entry);
  if (const auto found = reserved_names_.find(entry.name); found != reserved_names_.end())
    reserved_keys_ += --found->second == 0 ? 1U : 0U;
}

void local_registry::reserve_key(const std::string& name) {
  const std::lock_guard guard{mutex_};
  const auto actors = static_cast<std::size_t>(std::ranges::count_if(
      published_, [&](const auto& item) { return item.second.entry.name == name; }));
  if (reserved_names_.emplace(name, actors).second && actors == 0)
    ++reserved_keys_;
}

std::size_t local_registry::reserved_keys() const {
  const std::lock_guard guard{mutex_};
  return reserved_keys_;
}

expected<void> local_registry::check_free_key(const std::string& name,
                                              const actor_interface& interface) const {
  return check_capacity({name, 0, interface}, false);
}

expected<void> local_registry::check_capacity(const published_actor& entry, bool is_in_keys) const {
  if (entry.name == gate_name || entry.name.starts_with(entity_prefix))
    return {}; // All other names leave room for these.
  const auto written_keys = state_->read([](const gossiper& core) {
    return core.require_running() ? std::optional{core.own_keys()} : std::nullopt;
  });
  std::unique_lock guard{mutex_};
  if (const auto found = reserved_names_.find(entry.name);
      found != reserved_names_.end() && found->second == 0)
    return {};
  const auto names = keys_.size() + (has_gate_ ? 0 : 1) - (is_in_keys ? 1 : 0);
  const auto bytes = published_bytes_ + state_bytes_of(entry)
                     + (has_gate_ ? 0 : state_bytes_of({gate_name, 0, {}}));
  guard.unlock();
  const bool is_written_now = is_in_keys && written_keys.has_value();
  if (!is_written_now && bytes > bytes_max_)
    return fail(errc::limit_reached,
                "this node's actor names and topics would exceed gossip.state-member-bytes-max = "
                    + std::to_string(bytes_max_));
  const auto free_keys = keys_max_ - std::min(keys_max_, std::max(names, written_keys.value_or(0)));
  if (names >= keys_max_ || (!is_written_now && free_keys == 0) || are_claimed_(free_keys))
    return fail(errc::limit_reached,
                "all state keys of this node are used or reserved; raise gossip.state-keys-max = "
                    + std::to_string(keys_max_) + " on all nodes");
  return {};
}

/// A removed key stays in the state for half a minute, so short-lived actors reuse keys.
std::string local_registry::take_key(std::string_view name) {
  constexpr std::size_t resting_keys = 64;
  const bool is_region = name.starts_with(entity_prefix);
  const auto rested_end =
      free_keys_.end() - static_cast<std::ptrdiff_t>(std::min(free_keys_.size(), resting_keys));
  const auto found = std::find_if(free_keys_.begin(), rested_end, [&](const std::string& key) {
    return key.starts_with(detail::region_key_mark) == is_region;
  });
  if (found == rested_end)
    return std::string(is_region ? 1 : 0, detail::region_key_mark) + std::to_string(++last_key_);
  auto key = std::move(*found);
  free_keys_.erase(found);
  return key;
}

/// A node that is not running writes its entries when it starts.
expected<void> local_registry::write(const std::string& key, const published_actor& entry) {
  auto bytes = to_bytes(entry);
  if (!bytes)
    return tl::unexpected<error>{bytes.error()};
  return state_->with([&](gossiper& core, time_point now) -> expected<void> {
    if (!core.require_running() || is_draining_)
      return {};
    return core.set_entry(map_entry_key(actors_key, key), std::move(*bytes), now);
  });
}

expected<void> local_registry::withdraw(std::string_view name, const caf::strong_actor_ptr& actor) {
  std::unique_lock guard{mutex_};
  const auto was_parked = std::erase_if(parked_, [&](const parked_actor& parked) {
    return parked.name == name && parked.actor.get() == actor.get();
  });
  const auto known = actor ? keys_.find({actor->id(), std::string{name}}) : keys_.end();
  const auto found = known == keys_.end() ? published_.end() : published_.find(known->second);
  if (found == published_.end() || found->second.listed->local != actor) {
    if (was_parked > 0)
      return {};
    return fail(errc::actor_not_found,
                "this node has not published that actor as " + in_quotes(name));
  }
  const auto removed = published_.extract(found);
  count_removed(removed.mapped().entry);
  keys_.erase(known);
  if (const auto previous = withdrawn_.extract(actor->id()))
    free_keys_.push_back(previous.mapped().first);
  withdrawn_.emplace(actor->id(), std::pair{removed.key(), removed.mapped().entry});
  guard.unlock();
  index_->remove(removed.mapped().listed, actor_down_cause::withdrawn);
  state_->with([&](gossiper& core, time_point now) {
    (void)core.remove_entry(map_entry_key(actors_key, removed.key()), now);
  });
  return {};
}

void local_registry::release(const std::string& name, caf::actor_id actor) {
  std::unique_lock guard{mutex_};
  const auto known = keys_.find({actor, name});
  if (known == keys_.end())
    return;
  const auto removed = published_.extract(known->second);
  if (!removed)
    return; // `publish` is writing it.
  count_removed(removed.mapped().entry);
  keys_.erase(known);
  guard.unlock();
  index_->remove(removed.mapped().listed, actor_down_cause::withdrawn);
  wire_->exposed().forget(actor);
}

std::vector<caf::strong_actor_ptr> local_registry::with_prefix(std::string_view prefix) const {
  std::vector<caf::strong_actor_ptr> actors;
  const std::lock_guard guard{mutex_};
  for (const auto& [key, known] : published_)
    if (known.entry.name.starts_with(prefix))
      actors.push_back(known.listed->local);
  return actors;
}

void local_registry::watch_exit(const caf::strong_actor_ptr& actor) {
  const auto id = actor->id();
  if (const std::lock_guard guard{mutex_}; !watched_.insert(id).second)
    return;
  actor->get()->attach_functor([weak = weak_from_this(), id](const caf::error& reason) {
    if (const auto self = weak.lock())
      self->post_([=] { self->on_actor_exit(id, reason); });
  });
}

/// The entries carry the exit reason for a while, for peers that have no connection.
void local_registry::on_actor_exit(caf::actor_id id, const caf::error& reason) {
  constexpr std::chrono::seconds exit_entry_ttl{10};
  std::map<std::string, publication> removed;
  std::unique_lock guard{mutex_};
  watched_.erase(id);
  for (auto name = keys_.lower_bound({id, {}}); name != keys_.end() && name->first.first == id;) {
    const bool was_listed = removed.insert(published_.extract(name->second)).inserted;
    name = was_listed ? keys_.erase(name) : std::next(name); // Otherwise `publish` is writing it.
  }
  for (const auto& [key, known] : removed)
    count_removed(known.entry);
  if (auto unnamed = withdrawn_.extract(id))
    removed.emplace(unnamed.mapped().first, publication{std::move(unnamed.mapped().second), {}});
  assert(published_.size() <= keys_.size());
  guard.unlock();
  for (auto& [key, known] : removed) {
    if (known.listed)
      index_->remove(known.listed, actor_down_cause::ended);
    known.entry.has_ended = true;
    known.entry.reason = compat::number_of(reason).code;
    known.entry.category = compat::number_of(reason).category;
    if (const auto bytes = to_bytes(known.entry))
      state_->with([&, stored = map_entry_key(actors_key, key)](gossiper& core, time_point now) {
        (void)core.set_entry(stored, *bytes, now, exit_entry_ttl);
      });
    const std::lock_guard again{mutex_};
    free_keys_.push_back(key);
  }
}

// -- the life of the node -------------------------------------------------------------------------

std::vector<local_registry::parked_actor>
local_registry::on_node_started(const member_ref& self, const failure_handler& on_failure) {
  std::map<std::string, published_actor> entries;
  std::unique_lock guard{mutex_};
  self_ = self;
  auto parked = std::exchange(parked_, {});
  for (const auto& [key, known] : published_)
    entries.emplace(key, known.entry);
  guard.unlock();
  for (const auto& item : entries)
    if (const auto written = write(item.first, item.second); !written)
      on_failure(item.second.name, written.error());
  return parked;
}

void local_registry::hide_from_peers(const std::function<bool(const listed_actor&)>& is_selected) {
  std::vector<std::string> keys;
  std::unique_lock guard{mutex_};
  for (const auto& [key, known] : published_)
    if (is_selected(*known.listed))
      keys.push_back(map_entry_key(actors_key, key));
  guard.unlock();
  state_->with([&](gossiper& core, time_point now) {
    for (const auto& key : keys)
      (void)core.remove_entry(key, now);
  });
}

void local_registry::park() {
  std::vector<std::pair<std::string, caf::actor_id>> names;
  std::vector<caf::actor_id> unnamed;
  std::unique_lock guard{mutex_};
  for (const auto& [key, known] : published_) {
    const auto& actor = known.listed->local;
    if (is_own_name(known.entry.name)
        || !actor->get()->getf(caf::abstract_actor::is_registered_flag))
      continue;
    parked_.push_back({known.entry.name, caf::weak_actor_ptr{actor.get()}, known.entry.interface});
    names.emplace_back(known.entry.name, actor->id());
  }
  for (const auto& [id, last] : withdrawn_)
    if (const auto name = keys_.lower_bound({id, {}});
        name == keys_.end() || name->first.first != id)
      unnamed.push_back(id);
  guard.unlock();
  for (const auto& [name, id] : names)
    release(name, id);
  for (const auto id : unnamed)
    wire_->exposed().forget(id);
}

std::vector<caf::strong_actor_ptr> local_registry::release_user_actors() {
  std::vector<caf::strong_actor_ptr> actors;
  std::vector<std::pair<std::string, caf::actor_id>> names;
  std::unique_lock guard{mutex_};
  for (const auto& [key, known] : published_)
    if (!is_own_name(known.entry.name)) {
      names.emplace_back(known.entry.name, known.listed->local->id());
      actors.push_back(known.listed->local);
    }
  for (const auto& parked : std::exchange(parked_, {}))
    if (auto actor = parked.actor.lock())
      actors.push_back(std::move(actor));
  guard.unlock();
  for (const auto& [name, id] : names)
    release(name, id);
  return actors;
}

void local_registry::clear() {
  decltype(published_) released; // Actors may terminate when they are released.
  const std::lock_guard guard{mutex_};
  released.swap(published_);
  published_bytes_ = 0;
  withdrawn_.clear();
  parked_.clear();
  keys_.clear();
}

} // namespace caf_gossip
