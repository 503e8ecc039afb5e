#include "caf_gossip/membership/probes/probing.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "caf_gossip/membership/detection/heartbeats.hpp"

namespace caf_gossip {

namespace {

/// Streams of one probe that the other side may close without an answer.
constexpr std::size_t streams_max = 4;

/// With 5 % loss, so many pings in a row fail once in 100 000 probes.
constexpr std::uint64_t stream_only_probes = 5;
/// This node may no longer probe that member.
constexpr std::chrono::minutes stream_only_expiry{1};

/// Returns what the failure of a stream of its own says about the member behind it.
evidence evidence_of(errc failure) {
  switch (failure) {
    case errc::connection_refused:
      return evidence::refused;
    case errc::timeout:
      return evidence::unresponsive;
    default:
      return evidence::silent;
  }
}

} // namespace

void probing::clear() {
  open_.clear();
  schedule_.clear();
  stream_responses_.clear();
  next_turn_ = never;
}

void probing::changed(const member_change& what) {
  if (what.id == node_.self.id)
    return;
  if (what.is_new_run() && what.is && node_.probes_in_turn())
    schedule_.add(what.id, node_.random);
  if (!what.is) {
    open_.erase(what.id);
    stream_responses_.erase(what.id);
  }
}

probe* probing::find(std::uint64_t correlation) {
  if (correlation == 0)
    return nullptr;
  for (auto& [id, item] : open_)
    if (item.direct == correlation || item.indirect == correlation || item.stream == correlation)
      return &item;
  return nullptr;
}

std::optional<probe> probing::end(const node_id& subject) {
  auto found = open_.extract(subject);
  return found ? std::optional{std::move(found.mapped())} : std::nullopt;
}

void probing::begin(const member_entry& entry, probe_mode mode) {
  const auto subject = ref_of(*entry.rec);
  if (!is_active(entry.rec->status) || subject.id == node_.self.id || node_.is<life::leaving>()
      || node_.is_declared_dead())
    return;
  if (const auto found = open_.find(subject.id); found != open_.end()) {
    auto& running = found->second;
    if (mode == probe_mode::at_once && running.is_confirmation && !running.is_widened())
      widen(running);
    return;
  }
  if (open_.size() >= probes_max) {
    ++node_.counted.probes_refused;
    return;
  }
  ++node_.counted.probes;
  auto& item = open_[subject.id];
  item.subject = subject;
  item.direct = node_.new_correlation();
  item.deadline = node_.now + health_.patient(node_.cfg.probe_timeout);
  item.is_self_check = mode == probe_mode::self_check;
  item.is_confirmation = mode == probe_mode::at_once || mode == probe_mode::ping_first;
  if (node_.is<life::client>())
    return ask(item, {});
  if (mode == probe_mode::at_once)
    widen(item);
  auto updates = node_.is<life::isolated>() ? shared_records{} : updates_.take_updates(subject.id);
  node_.send(subject, ping{.updates = std::move(updates)}, channel::datagram, item.direct);
}

/// Opens a stream to the member itself. Members answer only the pings of members, but anybody may
/// ask for the roster. A ping says whom it looks for, because another process may have taken the
/// place of the member: if it is the next run of that one, it comes back.
void probing::call(probe& item) {
  ++item.streams;
  item.stream = node_.new_correlation();
  membership_payload question = roster_request::for_no_record();
  if (!node_.is<life::client>())
    question = ping{.updates = self_of(item.subject)};
  node_.send(item.subject, std::move(question), channel::new_stream, item.stream, true);
}

/// An isolated node tells nobody what it thinks of others.
shared_records probing::self_of(const member_ref& subject) const {
  const auto* entry = node_.members.table().find(subject.id);
  return entry == nullptr || node_.is<life::isolated>() ? shared_records{}
                                                        : shared_records{entry->rec};
}

void probing::ask(probe& item, const std::vector<member_ref>& helpers) {
  item.indirect = node_.new_correlation();
  item.asked = helpers.size();
  for (const auto& helper : helpers)
    node_.send(helper, probe_request{item.subject}, channel::datagram, item.indirect);
  item.deadline = node_.now + health_.patient(widened_probe_time(node_.cfg.probe_timeout));
  call(item);
}

void probing::answered(const node_id& who) {
  if (open_.erase(who) > 0)
    health_.went_well();
}

void probing::note_channel(std::uint64_t correlation) {
  const auto* item = find(correlation);
  if (item != nullptr && correlation == item->direct)
    datagram_received(item->subject.id);
  if (item == nullptr || correlation != item->stream || item->is_confirmation)
    return;
  auto& run = stream_responses_[item->subject.id];
  run = {run.count + 1, node_.now};
}

std::vector<node_id> probing::stream_only_members() const {
  std::vector<node_id> result;
  for (const auto& [id, run] : stream_responses_)
    if (run.count >= stream_only_probes && node_.now < run.last + stream_only_expiry)
      result.push_back(id);
  return result;
}

bool probing::handle(const envelope& head, const probe_report& what) {
  auto* item = find(head.correlation);
  if (item == nullptr || item->subject != what.subject)
    return false; // Another helper was faster.
  ++item->answered;
  if (!what.answered)
    return false;
  item->reached_by.insert(head.sender.id);
  if (!node_.trust.is_enough(item->reached_by.size()))
    return false;
  health_.reached_by_others_only(what.subject.id);
  open_.erase(what.subject.id);
  ++node_.counted.probes_relayed;
  return true;
}

/// Except for a confirmation, the helpers are observers of the member, which need the result
/// anyway, and one other: observers are always the same, and all of them may have bad links to it.
void probing::widen(probe& item) {
  const std::size_t count = node_.cfg.probe_helpers;
  const auto& id = item.subject.id;
  if (item.is_confirmation)
    ask(item, helpers_for(node_, updates_, id, 0, std::min<std::size_t>(count, 1)));
  else
    ask(item, helpers_for(node_, updates_, id, count > 1 ? count - 1 : count, count));
}

std::optional<probe> probing::advance(const node_id& subject) {
  const auto found = open_.find(subject);
  if (found == open_.end() || found->second.is_widened())
    return end(subject);
  widen(found->second);
  return std::nullopt;
}

std::optional<node_id> probing::tick_turn() {
  if (!node_.probes_in_turn() || node_.now < next_turn_)
    return std::nullopt;
  next_turn_ = node_.now + health_.patient(node_.cfg.probe_interval);
  const auto& table = node_.members.table();
  const auto is_member = [&](const node_id& id) {
    const auto* entry = table.find(id);
    return id != node_.self.id && entry != nullptr && is_active(entry->rec->status);
  };
  auto next = schedule_.next(is_member, node_.random);
  if (next)
    begin(*table.find(*next), probe_mode::in_steps);
  return next;
}

std::optional<probe> probing::failed(std::uint64_t correlation, errc why, bool is_own_fault) {
  auto* item = find(correlation);
  if (item == nullptr)
    return std::nullopt;
  const auto subject = item->subject.id;
  if (correlation == item->stream) {
    if (is_own_fault) { // The stream shows nothing about the member. There will be other probes.
      open_.erase(subject);
      return std::nullopt;
    }
    // Until the last of its sockets is closed, a process that ends may still take connections.
    if (why == errc::send_failed && item->streams < streams_max) {
      call(*item);
      return std::nullopt;
    }
    item->found = evidence_of(why);
  }
  return item->found == evidence::refused ? end(subject) : std::nullopt;
}

std::vector<node_id> probing::due() const {
  std::vector<node_id> result;
  for (const auto& [id, item] : open_)
    if (item.deadline <= node_.now)
      result.push_back(id);
  return result;
}

time_point probing::next_deadline() const {
  return std::min(node_.probes_in_turn() ? next_turn_ : never, earliest(open_, &probe::deadline));
}

} // namespace caf_gossip
