#include "actors/cluster/membership/saved_state/saved_state.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <utility>

#include "actors/cluster/membership/saved_state/voter_file.hpp"
#include "actors/cluster/messages/messages.hpp"
#include "actors/cluster/time/clocks.hpp"
#include "caf_gossip/base/highest_version.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

constexpr std::string_view file_name = "node.json";
/// Holds the fingerprint of the directory in which the identity was last used, or `duplicate_mark`.
constexpr std::string_view origin_file_name = "origin";
constexpr std::string_view duplicate_mark = "duplicate\n";
constexpr std::chrono::seconds save_interval{1};
/// A warning comes with the first failure, and then once a minute.
constexpr int failures_per_warning = 60;

bool is_other_machine(const std::string& saved, const std::string& current) {
  return !saved.empty() && !current.empty() && saved != current;
}

/// Returns the other members, those first that have run for the longest time.
std::vector<member_ref> others_of(const membership_snapshot& now) {
  std::vector<const record*> others;
  for (const auto& member : now.members)
    if (member.rec.id != now.self.id)
      others.push_back(&member.rec);
  std::sort(others.begin(), others.end(), [](const record* lhs, const record* rhs) {
    return std::pair{lhs->incarnation, lhs->id} < std::pair{rhs->incarnation, rhs->id};
  });
  others.resize(std::min(others.size(), saved_state::members_max));
  std::vector<member_ref> result;
  result.reserve(others.size());
  for (const auto* one : others)
    result.push_back({one->id, 0, one->address});
  return result;
}

} // namespace

expected<std::shared_ptr<saved_state>> saved_state::open(const config& cfg, unix_time now,
                                                         const std::string& machine) {
  auto folder = state_folder::open(cfg.state_dir);
  if (!folder)
    return fail(folder.error().code, "gossip.state-dir: " + folder.error().text);
  std::shared_ptr<saved_state> result{new saved_state{std::move(*folder)}};
  const auto origin = result->folder_.read(origin_file_name).value_or("");
  const auto here = result->folder_.fingerprint();
  const bool is_copy =
      origin == duplicate_mark || (!origin.empty() && !here.empty() && origin != here);
  result->recall(cfg, now, machine, is_copy);
  result->check_origin(cfg, machine, is_copy);
  // Last, so that a crash cannot leave a copied identity under this directory's fingerprint. If the
  // write fails, so does `state_saver`, which reports it.
  if (origin != here && !result->is_left_alone_)
    (void)result->folder_.write(origin_file_name, here);
  return result;
}

expected<void> saved_state::mark_as_duplicate() const {
  return folder_.write(origin_file_name, duplicate_mark);
}

void saved_state::recall(const config& cfg, unix_time now, const std::string& machine,
                         bool is_copy) {
  last_.cluster_name = cfg.cluster_name;
  last_.id = cfg.node_id;
  const auto text = folder_.read(file_name);
  if (text && text->empty() && !std::filesystem::exists(folder_.path() / file_name))
    return; // the first start
  if (!text) {
    // The disk may work again at the next start.
    is_left_alone_ = true;
    problem_ =
        "this node starts without its saved state, and does not save any: " + text.error().text;
    return;
  }
  auto read = parse_saved_node(*text);
  std::string why;
  if (!read)
    why = read.error().text;
  else if (read->incarnation > highest_version(now))
    why = "no node can have the incarnation " + std::to_string(read->incarnation);
  else if (read->cluster_name != cfg.cluster_name)
    why = "it belongs to the cluster '" + read->cluster_name + "'";
  else if (!cfg.node_id.empty() && read->id != cfg.node_id)
    why = "it belongs to the node '" + read->id + "'";
  if (why.empty()) {
    last_ = std::move(*read);
    is_saved_ = true;
    return;
  }
  folder_.set_aside(file_name);
  problem_ = "this node starts without its saved state: '" + (folder_.path() / file_name).string()
             + "' is unusable, because " + why;
  const bool has_other_id = read && !cfg.node_id.empty() && read->id != cfg.node_id;
  if (has_other_id && (is_copy || is_other_machine(read->machine, machine))) {
    folder_.set_aside(key_file_name);
    problem_ += "; it was copied, so this node does not use its key";
  }
}

/// Hosts and containers made from one image would be one node. With a node list, a new id would
/// lock the node out, so it keeps the old one: the directory may only have moved. A copy must
/// neither join the cluster of its original unasked, nor vote with the original's memory.
void saved_state::check_origin(const config& cfg, const std::string& machine, bool is_copy) {
  const bool has_moved = is_other_machine(last_.machine, machine);
  if (!machine.empty()) // Most containers have no machine id.
    last_.machine = machine;
  if (last_.id.empty() || !(is_copy || (has_moved && cfg.node_id.empty())))
    return;
  const auto found = "gossip.state-dir '" + folder_.path().string() + "' was copied from node '"
                     + last_.id + "'" + (has_moved ? " on another machine" : "");
  if (is_copy || trust_of(cfg) != trust_kind::listed) {
    folder_.set_aside(voter_file::name);
    last_.members.clear();
    // The next start no longer finds a copy. If the write fails, `state_saver` reports that.
    if (std::exchange(is_saved_, false))
      (void)save(last_);
  }
  if (!cfg.node_id.empty()) {
    if (problem_.empty())
      problem_ = found + ", so this node forgets the members and voters of its cluster";
    return;
  }
  if (trust_of(cfg) == trust_kind::listed) {
    problem_ = found + "; empty it if that node still exists: two nodes cannot share an id";
    return;
  }
  problem_ = found + ", so this node takes a new id, and forgets its cluster";
  folder_.set_aside(file_name);
  folder_.set_aside(key_file_name);
  is_saved_ = false;
  last_.id.clear();
  last_.incarnation = 0;
}

expected<void> saved_state::save(saved_node what) {
  if (is_left_alone_)
    return fail(errc::invalid_state,
                "'" + (folder_.path() / file_name).string() + "' could not be read at the start");
  if (is_saved_ && what == last_)
    return {};
  return folder_.write(file_name, to_text(what)).map([&] {
    last_ = std::move(what);
    is_saved_ = true;
  });
}

// -- keys -----------------------------------------------------------------------------------------

namespace {

constexpr std::string_view public_name = "identity.pub";

/// A node that loses its key loses its name as well, so an unreadable one is never replaced.
expected<net::node_keys::secret> read_or_make(const state_folder& folder) {
  const auto path = folder.path() / key_file_name;
  if (!std::filesystem::exists(path))
    if (auto made = folder.write(key_file_name, net::make_secret() + "\n"); !made)
      return tl::unexpected{made.error()};
  return net::read_own_secret(path.string());
}

} // namespace

expected<std::shared_ptr<net::node_keys>> open_node_keys(const config& cfg, saved_state& saved,
                                                         unix_time now) {
  const auto& folder = saved.folder();
  if (trust_of(cfg) == trust_kind::keys)
    return nullptr;
  const auto own = read_or_make(folder);
  if (!own)
    return tl::unexpected{own.error()};
  // Twice as many as there can be members, so that those of former ones are forgotten rarely.
  const auto keys_max = 2 * (std::size_t{cfg.members_max} + cfg.tombstones_max);
  const net::node_keys::options how{trust_of(cfg) == trust_kind::signing, cfg.security_nodes_file,
                                    keys_max};
  auto keys = std::make_shared<net::node_keys>(cfg.node_id, cfg.cluster_name, *own, how);
  const auto time = static_cast<std::uint64_t>(now.time_since_epoch().count());
  const auto kept_for = static_cast<std::uint64_t>(cfg.tombstone_ttl.count());
  for (const auto& [who, key] : saved.last().keys)
    if (key.gone_since == 0 || key.gone_since + kept_for > time)
      keys->recall(who, key.digits);
  // The line for the list comes before the list, and has to be that of the next start too. A node
  // starts without both: the warnings about its saved state say what is wrong with the disk.
  if (auto named = saved.last(); std::exchange(named.id, cfg.node_id).empty())
    (void)saved.save(std::move(named));
  const auto line = keys->own_line() + "\n";
  if (folder.read(public_name).value_or("") != line)
    (void)folder.write(public_name, line);
  return keys->reload().map([&] { return keys; });
}

std::map<node_id, saved_key> keys_with_times(const std::map<node_id, std::string>& digits,
                                             const std::vector<member_view>& members,
                                             const std::map<node_id, saved_key>& before,
                                             unix_time now) {
  std::set<node_id> present;
  for (const auto& member : members)
    present.insert(member.rec.id);
  std::vector<std::pair<node_id, saved_key>> all;
  for (const auto& [who, key] : digits) {
    const auto known = before.find(who);
    const bool was_gone = known != before.end() && known->second.gone_since != 0;
    const auto gone_since = was_gone ? known->second.gone_since
                                     : static_cast<std::uint64_t>(now.time_since_epoch().count());
    all.emplace_back(who, saved_key{key, present.contains(who) ? 0 : gone_since});
  }
  std::sort(all.begin(), all.end(), [](const auto& lhs, const auto& rhs) {
    const auto left = lhs.second.gone_since;
    const auto right = rhs.second.gone_since;
    return left == 0 || right == 0 ? left < right : left > right;
  });
  all.resize(std::min(all.size(), saved_state::keys_max));
  return {all.begin(), all.end()};
}

// -- saving ---------------------------------------------------------------------------------------

caf::behavior duplicate_watch(caf::event_based_actor* self,
                              const std::shared_ptr<saved_state>& saved,
                              const std::shared_ptr<const shared_view>& view) {
  compat::set_default_handler(*self, caf::drop);
  return {[saved, view](const conflict_detected&) {
    if (view->id_conflict())
      (void)saved->mark_as_duplicate(); // Without the mark, the next conflict stops the node again.
  }};
}

caf::behavior state_saver(caf::stateful_actor<state_saver_name>* self,
                          const std::shared_ptr<saved_state>& to,
                          const std::shared_ptr<const shared_view>& view,
                          event_stream_actor_handle events,
                          const std::shared_ptr<const net::node_keys>& keys) {
  const auto warn = [self, events = std::move(events)](const std::string& reason) {
    compat::send(self, events, publish_events{{security_warning{{}, reason}}});
  };
  if (!to->problem().empty())
    warn(to->problem());
  auto save = [=, seen = shared_view::snapshot_ptr{}, failures = 0]() mutable {
    const auto now = view->snapshot();
    if (!now->joined || (now == seen && failures == 0))
      return;
    seen = now;
    auto what = to->last();
    what.id = now->self.id;
    what.incarnation = now->self.incarnation;
    // A node that is alone looks for those that it knew before.
    if (auto others = others_of(*now); !others.empty())
      what.members = std::move(others);
    if (keys)
      what.keys = keys_with_times(keys->keys_of_others(), now->members, what.keys, time_of_day());
    if (auto saved = to->save(std::move(what)); saved)
      failures = 0;
    else if (failures++ % failures_per_warning == 0)
      warn("this node cannot save its state: " + saved.error().text);
  };
  // This actor gets no messages, so the idle handler works as a periodic timer.
  return compat::with_idle_handler(self, save_interval, std::move(save));
}

} // namespace caf_gossip
