#include "caf_gossip/membership/self_check/self_check.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace caf_gossip {

namespace {

/// In a calm cluster one member is checked in this time.
constexpr std::chrono::seconds check_interval{20};

/// While somebody seems to be unheard.
constexpr std::chrono::seconds check_interval_in_doubt{1};

/// Heartbeat intervals without any message after which a node that hears nobody it watches does not
/// receive at all.
constexpr int silent_intervals = 4;

/// Probe intervals without any message that are no coincidence, with the detector swim.
constexpr int silent_turns = 3;

/// Members that have declared an isolated node dead call it once per `reconnect-interval`.
constexpr int reconnect_intervals = 2;

/// A late poll makes a node starved for a multiple of the lateness, unless it has few members.
constexpr std::chrono::milliseconds starved_lateness{50};
constexpr int starved_factor = 20;
constexpr std::chrono::seconds starved_max{10};
constexpr std::chrono::seconds starvation_memory{20};
constexpr std::size_t few_members = 32;

/// Was a member given up without proof that its process has ended, or an order?
bool is_silence(cause_kind death) {
  return death == cause_kind::suspicion_timeout || death == cause_kind::flapping
         || death == cause_kind::silence || death == cause_kind::unresponsive;
}

} // namespace

void self_check::start() {
  last_received_ = last_poll_ = node_.now;
  next_check_ = node_.now + check_interval;
  next_poll_ = node_.now + node_.cfg.detector_poll_interval;
}

void self_check::clear() {
  health_ = {};
  receiving_.clear();
  silent_since_ = unsound_since_ = next_check_ = next_poll_ = never;
  reconnecting_until_ = {};
  pause_.reset();
  round_checks_ = false;
  contact_ = {};
}

void self_check::changed(const member_change& what) {
  if (what.id == node_.self.id)
    return;
  if (!what.is)
    receiving_.forget(what.id);
  if (what.is)
    contact_.has_lost_all = false;
  else if (what.was && node_.members.table().active_count() < 2)
    contact_.has_lost_all = is_silence(what.why.kind);
}

void self_check::received_from(const node_id& who) {
  contact_.has_heard = true;
  last_received_ = node_.now;
  if (const auto silent_at = silent_for_turns_at(); silent_at != never && score() > 0)
    next_check_ = node_.now + (silent_at - node_.now) / 2;
  receiving_.heard(who);
}

void self_check::reached_by_stranger() {
  last_received_ = node_.now;
  silent_since_ = never;
  if (node_.is<life::isolated>() && !receiving_.cannot_receive())
    node_.become(life::member{});
}

void self_check::network_failed() {
  if (node_.now < next_failure_)
    return;
  next_failure_ = node_.now + node_.cfg.detector_poll_interval;
  health_.worse();
}

void self_check::woke_up_late(duration by) {
  if (!is_running() || by <= pause_min())
    return;
  health_.worse();
  next_check_ = std::max(next_check_, node_.now + check_interval);
  pause_ = by;
}

bool self_check::was_starved_recently() const {
  return starved_until_ != time_point{} && node_.now < starved_until_ + starvation_memory;
}

std::optional<duration> self_check::begin_poll() {
  if (const auto lateness = node_.now - next_poll_;
      lateness > starved_lateness && node_.members.table().active_count() > few_members)
    starved_until_ = std::max(
        starved_until_, node_.now + std::min<duration>(starved_factor * lateness, starved_max));
  last_poll_ = node_.now;
  next_poll_ = node_.now + node_.cfg.detector_poll_interval;
  return std::exchange(pause_, std::nullopt);
}

void self_check::plan_poll(time_point first_failure, bool has_suspects) {
  if (!is_running())
    return;
  const auto soon = node_.now + node_.cfg.detector_poll_interval;
  next_poll_ = std::min(next_poll_, soon);
  if (has_suspects || !finds_nothing_wrong())
    return;
  const auto wanted = std::max(std::min(first_failure, silent_for_turns_at()),
                               last_poll_ + node_.cfg.detector_poll_interval);
  next_poll_ = wanted > node_.now ? wanted : soon;
}

bool self_check::finds_nothing_wrong() const {
  return !pause_ && !hears_nobody() && !contact_.is_broken && !node_.is<life::isolated>()
         && unsound_since_ == never && health_.is_sound() && !receiving_.cannot_receive();
}

void self_check::reached_by_others_only(const node_id& who) {
  if (!node_.probes_in_turn())
    receiving_.missed(who);
  if (receiving_.is_in_doubt())
    next_check_ = std::min(next_check_, node_.now + check_interval_in_doubt);
}

void self_check::asked_in_round(const node_id& who) {
  if (receiving_.is_in_doubt() || !receiving_.open().empty()
      || node_.now < next_check_ - check_interval / 2)
    return;
  receiving_.begin(who);
  next_check_ = node_.now + check_interval_in_doubt;
  round_checks_ = true;
}

void self_check::assess(bool watched_are_silent) {
  // Members that are watched only from now on are no proof that this node hears anybody.
  if (node_.now >= silent_for_turns_at() || (watched_are_silent && !node_.probes_in_turn()))
    silent_since_ = std::min(silent_since_, node_.now);
  else if (last_received_ > silent_since_ || !node_.is_admitted())
    silent_since_ = never;
  unsound_since_ = health_.is_sound() ? never : std::min(unsound_since_, node_.now);
  const bool is_isolated =
      node_.is_admitted() && (receives_nothing() || receiving_.cannot_receive());
  if (is_isolated && (node_.is<life::member>() || node_.is<life::joining>()))
    node_.become(life::isolated{});
  else if (!is_isolated && node_.is<life::isolated>())
    node_.become(life::member{});
  if (is_isolated)
    reconnecting_until_ = node_.now + reconnect_intervals * node_.cfg.reconnect_interval;
  const bool has_heard = std::exchange(contact_.has_heard, false);
  if (is_isolated)
    contact_.is_broken = !have_others_ended();
  else if (has_heard)
    contact_.is_broken = false;
}

bool self_check::have_others_ended() const {
  bool result = true;
  node_.members.table().visit_behind({}, [&](const member_entry& one) {
    return result = one.rec->id == node_.self.id || !is_active(one.rec->status)
                    || one.how->why.kind == cause_kind::refused;
  });
  return result;
}

bool self_check::receives_nothing() const {
  return hears_nobody()
         && node_.now >= last_received_ + silent_intervals * node_.cfg.heartbeat_interval;
}

/// With the detector swim nobody is watched, but each member is probed once per `probe-interval` on
/// average. Silence must show before the time of a suspect is up.
time_point self_check::silent_for_turns_at() const {
  if (!node_.probes_in_turn() || node_.members.table().active_count() <= 2)
    return never;
  const auto silence =
      std::min(silent_turns * node_.cfg.probe_interval, node_.cfg.suspicion_timeout / 2);
  return last_received_ + silence;
}

std::vector<node_id> self_check::tick() {
  if (node_.now < next_check_)
    return {};
  next_check_ = node_.now + (receiving_.is_in_doubt() ? check_interval_in_doubt : check_interval);
  if (!node_.is_admitted() || node_.is<life::leaving>())
    return {};
  if (node_.probes_in_turn()) {
    // A node in bad health probes so seldom that silence would show nothing, unless it asks.
    const auto asked =
        score() > 0 && !hears_nobody() ? updates_.sample(1) : std::vector<member_ref>{};
    return asked.empty() ? std::vector<node_id>{} : std::vector{asked.front().id};
  }
  if (!std::exchange(round_checks_, false))
    for (const auto& one : updates_.sample(1))
      receiving_.begin(one.id);
  auto wanted = receiving_.open();
  std::erase_if(wanted, [&](const node_id& id) {
    const auto* entry = node_.members.table().find(id);
    const bool is_up = entry != nullptr && entry->status() == member_status::up;
    if (!is_up)
      receiving_.forget(id);
    return !is_up;
  });
  return wanted;
}

time_point self_check::next_deadline() const {
  const bool checks = !node_.is_declared_dead() && !node_.is<life::leaving>();
  return std::min(next_poll_, checks ? next_check_ : never);
}

void self_check::add_to(membership_metrics& result) const {
  result.local_health = score();
  result.probes_refused += receiving_.refused();
}

bool self_check::distrusts_itself() const {
  return receiving_.cannot_receive()
         || (unsound_since_ != never && node_.now < unsound_since_ + node_.cfg.isolation_timeout);
}

bool self_check::holds_declarations() const {
  const bool may_be_cut_off =
      hears_nobody() && node_.now < silent_since_ + node_.cfg.isolation_timeout;
  return may_be_cut_off || distrusts_itself();
}

} // namespace caf_gossip
