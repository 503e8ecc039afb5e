#include "actors/cluster/admin/lines/event_lines.hpp"

#include <algorithm>
#include <cstdio>
#include <memory>
#include <vector>

#include <nlohmann/json.hpp>

#include "actors/cluster/admin/lines/readable_value.hpp"
#include "actors/cluster/events/event_stream_actor.hpp"
#include "actors/cluster/events/operator_action.hpp"
#include "actors/cluster/membership/shared_view.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/text/rough_time.hpp"
#include "caf_gossip/base/text/type_label.hpp"
#include "caf_gossip/state/liveness/member_heartbeat.hpp"
#include "caf_gossip/state/store/key.hpp"

namespace caf_gossip::lines {

using nlohmann::json;

namespace {

std::string word_for(const member_status_changed& what) {
  switch (what.to) {
    case member_status::up:
      return "alive";
    case member_status::leaving:
      return "left";
    case member_status::removed:
      return what.from == member_status::leaving ? "removed" : "left";
    default:
      return std::string{to_string(what.to)};
  }
}

std::vector<node_id> ids(const std::vector<member_ref>& members) {
  std::vector<node_id> result;
  result.reserve(members.size());
  for (const auto& who : members)
    result.push_back(who.id);
  return result;
}

/// Names some of many, because a sentence with hundreds of names hides all others.
std::string joined_text(const std::vector<member_ref>& members) {
  constexpr std::size_t named_max = 20;
  std::string result;
  for (std::size_t i = 0; i < std::min(members.size(), named_max); ++i)
    result.append(i == 0 ? "" : ", ").append(members[i].id);
  if (members.size() > named_max)
    result += " and " + std::to_string(members.size() - named_max) + " more";
  return result.empty() ? "-" : result;
}

std::string hex(std::uint64_t number) {
  char text[17] = {};
  std::snprintf(text, sizeof text, "%016llx", static_cast<unsigned long long>(number));
  return text;
}

std::string reason_text(errc code, const std::string& reason) {
  return to_string(error{code, reason});
}

json heartbeat_to_json(const byte_buffer& value) {
  const auto decoded = decode_heartbeat(value);
  return decoded ? json(decoded->actor_counts) : value_to_json(value);
}

/// The JSON of each event.
struct json_writer {
  json operator()(const startup& what) const {
    return {
        {"event", "started"}, {"address", to_string(what.address)}, {"mode", to_string(what.mode)}};
  }
  json operator()(const shutdown&) const { return {{"event", "stopped"}}; }
  json operator()(const startup_failed& what) const {
    return {{"event", "start_failed"}, {"reason", reason_text(what.code, what.reason)}};
  }
  json operator()(const security_warning& what) const {
    return {{"event", "security_warning"}, {"reason", what.reason}};
  }
  json operator()(const shutdown_failed& what) const {
    return {{"event", "stop_failed"}, {"reason", reason_text(what.code, what.reason)}};
  }
  json operator()(const join_refused& what) const {
    return {{"event", "join_refused"},
            {"seed", to_string(what.seed)},
            {"reason", reason_text(what.code, what.reason)}};
  }
  json operator()(const self_declared_dead& what) const {
    return {{"event", "self_declared_dead"},
            {"member", what.self.id},
            {"by", what.informant},
            {"returns", what.returns_at.has_value()}};
  }
  json operator()(const member_status_changed& what) const {
    json line{{"event", word_for(what)},
              {"member", what.member.id},
              {"address", to_string(what.member.address)},
              {"incarnation", what.member.incarnation},
              {"cause", to_string(what.why.kind)}};
    if (what.from)
      line["from"] = to_string(*what.from);
    if (what.has_crashed)
      line["crashed"] = true;
    if (!what.why.informant.empty())
      line["by"] = what.why.informant;
    if (what.why.silent_for.count() > 0)
      line["silent_ms"] = what.why.silent_for.count();
    return line;
  }
  json operator()(const transition_refused& what) const {
    return {{"event", "transition_refused"},
            {"member", what.member.id},
            {"from", to_string(what.from)},
            {"to", to_string(what.to)},
            {"by", what.informant}};
  }
  json operator()(const member_quarantined& what) const {
    return {{"event", "quarantined"},
            {"member", what.id},
            {"address", to_string(what.address)},
            {"reason", what.reason}};
  }
  json operator()(const quarantine_cleared& what) const {
    return {
        {"event", "quarantine_cleared"}, {"member", what.id}, {"address", to_string(what.address)}};
  }
  json operator()(const tombstones_forgotten& what) const {
    return {{"event", "forgotten"}, {"members", ids(what.members)}};
  }
  json operator()(const rejoin_refused& what) const {
    return {{"event", "refused"},
            {"member", what.member.id},
            {"address", to_string(what.member.address)},
            {"reason", reason_text(what.code, what.reason)}};
  }
  json operator()(const topology_updated& what) const {
    return {{"event", "topology"},
            {"joined", ids(what.update.joined)},
            {"left", ids(what.update.left)},
            {"dead", ids(what.update.dead)},
            {"members", ids(what.update.members)},
            {"hash", hex(what.update.hash)}};
  }
  json operator()(const topology_apply_failed& what) const {
    return {{"event", "topology_failed"}, {"reason", what.reason}};
  }
  json operator()(const disseminated& what) const {
    return {{"event", "disseminated"}, {"peers", what.peers}, {"version", what.version}};
  }
  json operator()(const reconciling_requested& what) const {
    return {{"event", "reconciling"}, {"member", what.peer}};
  }
  json operator()(const conflict_detected& what) const {
    return {{"event", "conflict"},
            {"member", what.id},
            {"kept", to_string(what.kept)},
            {"refused", to_string(what.refused)}};
  }
  json operator()(const confirmed& what) const {
    return {{"event", "confirmed"}, {"version", what.version}};
  }
  json operator()(const seen_changed& what) const {
    return {
        {"event", "seen"}, {"member", what.peer}, {"seen_by", what.seen_by}, {"peers", what.peers}};
  }
  json operator()(const gossip_send_failed& what) const {
    return {{"event", "send_failed"},
            {"address", to_string(what.target)},
            {"reason", reason_text(what.code, what.reason)}};
  }
  json operator()(const gossip_update& what) const {
    json line{{"event", "update"},
              {"member", what.member_id},
              {"key", what.key},
              {"seq", what.sequence_number},
              {"removed", what.removed}};
    if (what.map_key)
      line["map_key"] = *what.map_key;
    if (!what.removed)
      line["value"] =
          what.key == heartbeat_key ? heartbeat_to_json(what.value) : value_to_json(what.value);
    return line;
  }
  json operator()(const member_blocked& what) const {
    return {{"event", "blocked"},
            {"member", what.id},
            {"incarnation", what.incarnation},
            {"reason", to_string(what.reason)}};
  }
  json operator()(const member_unblocked& what) const {
    return {{"event", "unblocked"}, {"member", what.id}};
  }
  json operator()(const gossip_request_failed& what) const {
    return {{"event", "request_failed"},
            {"member", what.target.id},
            {"reason", to_string(error{what.code, what.reason})}};
  }
  json operator()(const gossip_input_refused& what) const {
    return {{"event", what.what == detail::operator_action ? "operator_action" : "input_refused"},
            {"member", what.member_id},
            {"what", what.what},
            {"reason", what.reason}};
  }
  json operator()(const state_received& what) const {
    return {{"event", "state_received"},
            {"member", what.source},
            {"entries", what.entries},
            {"took_ms", what.took.count()}};
  }
  json operator()(const side_changed& what) const {
    return {{"event", "side_changed"}, {"name", what.name}, {"may_run", what.may_run}};
  }
  json operator()(const entity_states_lost& what) const {
    return {{"event", "states_lost"},
            {"kind", what.kind},
            {"slots", what.slots.size()},
            {"reason", what.reason}};
  }
  json operator()(const entity_state_unreadable& event) const {
    return {{"event", "state_unreadable"},
            {"kind", event.kind},
            {"id", event.id},
            {"stored_version", event.stored_version},
            {"host_version", event.host_version},
            {"reason", event.reason}};
  }
};

/// Why a member has its status, for people who do not know the protocol.
std::string explain(const cause& why) {
  switch (why.kind) {
    case cause_kind::join_accepted:
      return "admitted by this node";
    case cause_kind::heard:
      return "responded to a probe";
    case cause_kind::silence:
      return "no response for " + rough(why.silent_for);
    case cause_kind::suspicion_timeout:
      return "suspicion timed out";
    case cause_kind::downed:
      return "declared down by an operator";
    case cause_kind::leave:
      return "graceful leave";
    case cause_kind::leaving_timeout:
      return "leave completed";
    case cause_kind::replaced:
      return "replaced by a newer process with the same node id or address";
    case cause_kind::gossip:
      return "reported by " + why.informant;
    case cause_kind::self:
      return "reported by the member itself";
    case cause_kind::unresponsive:
      return "host reachable, but process not responding";
    case cause_kind::refused:
      return "connection refused";
    case cause_kind::flapping:
      return "failed repeatedly (flapping)";
    case cause_kind::roster:
      return why.informant.empty() ? "unreachable while no member list was available"
                                   : "reported in the member list of " + why.informant;
  }
  return std::string{to_string(why.kind)};
}

/// The sentence of each event that people want to see.
struct sentence_writer {
  std::string operator()(const startup& what) const {
    return "listening on " + to_string(what.address);
  }
  std::string operator()(const shutdown&) const { return "stopped"; }
  std::string operator()(const security_warning& what) const { return "warning: " + what.reason; }
  std::string operator()(const startup_failed& what) const {
    return "startup failed: " + reason_text(what.code, what.reason);
  }
  std::string operator()(const shutdown_failed& what) const {
    return "shutdown failed: " + reason_text(what.code, what.reason);
  }
  std::string operator()(const conflict_detected& what) const {
    return what.id + " has a node id conflict: kept " + to_string(what.kept) + ", refused "
           + to_string(what.refused);
  }
  std::string operator()(const topology_apply_failed& what) const {
    return "topology change refused: " + what.reason;
  }
  std::string operator()(const join_refused& what) const {
    if (what.code == errc::invalid_state)
      return {}; // a seed that is still joining itself, as when a cluster starts
    return "could not join through " + to_string(what.seed) + ": "
           + reason_text(what.code, what.reason);
  }
  std::string operator()(const member_status_changed& what) const {
    const auto status = word_for(what);
    return what.member.id + (status == "left" ? " has " : " is ") + status + ": "
           + explain(what.why);
  }
  std::string operator()(const transition_refused& what) const {
    const bool is_alive = is_active(what.from) && is_final(what.to) && !what.informant.empty();
    return is_alive
               ? what.informant + " reported " + what.member.id + " as gone, but it still responds"
               : std::string{};
  }
  std::string operator()(const member_quarantined& what) const {
    return to_string(what.address) + " is quarantined: " + what.reason;
  }
  std::string operator()(const quarantine_cleared& what) const {
    return to_string(what.address) + " is no longer quarantined";
  }
  std::string operator()(const rejoin_refused& what) const {
    if (what.code == errc::invalid_state)
      return {};
    return what.member.id + " was refused: " + reason_text(what.code, what.reason);
  }
  std::string operator()(const self_declared_dead& what) const {
    return what.informant + " declared this node dead";
  }
  std::string operator()(const topology_updated& what) const {
    return "members: " + joined_text(what.update.members);
  }
  std::string operator()(const gossip_update& what) const {
    if (is_reserved_key(what.key))
      return {};
    auto key = what.key;
    if (what.map_key)
      key.append("[").append(*what.map_key).append("]");
    if (what.removed)
      return what.member_id + " removed " + key;
    return what.member_id + " set " + key + " = " + readable_bytes(what.value);
  }
  std::string operator()(const member_blocked& what) const {
    return what.id + " is blocked: " + std::string{to_string(what.reason)};
  }
  std::string operator()(const member_unblocked& what) const {
    return what.id + " is no longer blocked";
  }
  std::string operator()(const state_received& what) const {
    if (what.source.empty() && what.took.count() == 0)
      return {}; // it has formed the cluster
    return "initial state sync complete: " + std::to_string(what.entries) + " entries after "
           + rough(what.took);
  }
  std::string operator()(const side_changed& what) const {
    return what.name
           + (what.may_run ? " may run on this node again"
                           : " must not run on this side of a partition");
  }
  std::string operator()(const entity_states_lost& what) const {
    return "entities of type " + what.kind + " may have lost recent changes: " + what.reason;
  }
  std::string operator()(const entity_state_unreadable& event) const {
    return "entity " + event.kind + " " + event.id + ": " + event.reason;
  }
  std::string operator()(const gossip_input_refused& what) const {
    if (what.what == detail::operator_action)
      return what.reason;
    return (what.member_id.empty() ? "this program" : what.member_id) + ": "
           + detail::type_text(what.what) + ": " + what.reason;
  }
  template <class Other>
  std::string operator()(const Other&) const {
    return {};
  }
};

/// The view changes before an event is published, and remembers departed members.
void add_member_attributes(json& line, const shared_view& view, const cluster_event& event) {
  const auto* change = std::get_if<member_status_changed>(&event);
  if (change == nullptr)
    return;
  if (const auto member = view.member(change->member.id, change->member.incarnation)) {
    line["zone"] = zone_of(member->rec);
    line["roles"] = roles_of(member->rec);
    line["labels"] = labels_of(member->rec);
  }
}

template <class... Events>
caf::message_handler handlers(const std::shared_ptr<const shared_view>& view,
                              const event_receiver& take, const std::variant<Events...>*) {
  const auto shared = std::make_shared<const event_receiver>(take);
  return {[view, shared](const Events& what) {
    const cluster_event event{what};
    if (!is_kept(event))
      return;
    auto line = to_json(what);
    add_member_attributes(line, *view, event);
    // Others may have chosen a part of it, and it is shown on terminals.
    if (const auto sentence = to_sentence(what); !sentence.empty())
      line["text"] = without_controls(sentence);
    line["at"] = what.stamp.observed_at.time_since_epoch().count();
    (*shared)(event, line);
  }...};
}

} // namespace

json to_json(const cluster_event& event) {
  return std::visit(json_writer{}, event);
}

std::string to_sentence(const cluster_event& event) {
  return std::visit(sentence_writer{}, event);
}

caf::message_handler each_event(const std::shared_ptr<const shared_view>& view,
                                const event_receiver& take) {
  return handlers(view, take, static_cast<const cluster_event*>(nullptr));
}

} // namespace caf_gossip::lines
