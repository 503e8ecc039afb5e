#include "caf_gossip/tables/catch_up.hpp"

#include <algorithm>
#include <cstddef>

#include "caf_gossip/tables/holder_rules.hpp"

namespace caf_gossip::data {

using detail::holder_view;

namespace {

constexpr const char* damaged_journal_text =
    "its journal is damaged, and no other member has its rows; start such a member, restore the "
    "file, or force the load";

} // namespace

void catch_up::restart() {
  context_.is_caught_up = false;
  inbound_.forget_pulls();
}

void catch_up::follow_members() {
  const auto& seats = context_.members.seats;
  if (forced_version_ && seats && seats->is_current && *forced_version_ != context_.version())
    forced_version_.reset();
  context_.is_forced = forced_version_.has_value();
  const bool is_cut_off = seats && (seats->is_stopped || (context_.entry && !has_quorum()));
  // The others may confirm writes meanwhile.
  if (is_cut_off && context_.is_caught_up && !context_.is_forced && !context_.is_legacy())
    restart();
}

void catch_up::force() {
  forced_version_ = context_.version();
  context_.is_forced = true;
}

detail::holding_view catch_up::known_entry() const {
  auto entry = *context_.entry;
  for (auto* list : {&entry.holders, &entry.former})
    for (auto& holder : *list) {
      const auto* other = context_.peers.find(holder.member);
      if (context_.is_self(holder))
        holder.is_gone = context_.replicas == 0;
      else if (other != nullptr && other->is_known)
        holder.is_gone = !other->has_history() && other->phase != replica_phase::unopened;
    }
  return entry;
}

bool catch_up::has_quorum() const {
  const auto& seats = context_.members.seats;
  if (!seats || seats->is_stopped)
    return false;
  return !context_.entry
         || is_read_quorum(
             sources_of(known_entry()), [](const holder_view&) { return true; }, true);
}

bool catch_up::has_pulled_quorum(bool is_entry_fresh) const {
  const auto is_pulled = [this](const holder_view& holder) {
    return context_.is_self(holder) || inbound_.has_pulled(holder.member, context_.version());
  };
  return is_read_quorum(sources_of(known_entry()), is_pulled, is_entry_fresh);
}

std::optional<std::string> catch_up::obstacle() const {
  const auto& members = context_.members;
  if (members.self.incarnation == 0)
    return "the node has not joined a cluster";
  if (context_.is_forced || inbound_.has_pulled_from_authority())
    return std::nullopt;
  const bool is_legacy = members.seats && members.seats->is_legacy && !members.seats->is_stopped;
  if (!(members.seats && members.seats->is_current) && !(is_legacy && !context_.entry))
    return members.why_stopped.empty() ? "it waits for the members to agree on the voter set"
                                       : members.why_stopped;
  if (context_.entry && !has_quorum()) {
    if (const auto absent = absent_holders_text(known_entry()); !absent.empty())
      return "half of its replicas must be here, but it lacks " + absent;
    if (!context_.peers.select(&peer::has_other_kind).empty())
      return "other members have a table of another kind";
    return is_damaged_ ? damaged_journal_text
                       : "most of the disks or processes that had its rows are gone";
  }
  // These may have writes that nobody has confirmed.
  if (!inbound_.has_pulled_from_loaded()) {
    std::size_t silent = 0;
    for (const auto& [id, other] : context_.peers.all()) {
      silent += other.is_known ? 0U : 1U;
      if (context_.is_source(other) && (other.is_loaded() || !inbound_.has_pulled(other.member)))
        return "it is pulling rows from other members";
    }
    if (silent > 0)
      return std::to_string(silent) + " of the members have not responded";
  }
  if (!context_.entry)
    return obstacle_without_entry();
  if (!has_pulled_quorum(members.seats->is_seated))
    return "it is pulling rows from other members";
  return std::nullopt;
}

/// The table is new, or its journals are older than the voter set.
std::optional<std::string> catch_up::obstacle_without_entry() const {
  if (const auto& seats = *context_.members.seats; !seats.is_legacy && !seats.is_seated)
    return "it waits for the members to agree on the voter set";
  if (context_.is_loaded || inbound_.has_pulled_from_loaded())
    return std::nullopt;
  std::size_t replicas = 1;
  std::size_t remembered = context_.replicas;
  bool has_other_rows = false;
  for (const auto& [id, other] : context_.peers.all()) {
    replicas += other.has_replica() ? 1U : 0U;
    if (other.has_history())
      remembered = std::max<std::size_t>(remembered, other.replicas);
    else
      has_other_rows |= other.phase == replica_phase::unopened || other.replicas > 0;
  }
  if (remembered == 0 && is_damaged_)
    return damaged_journal_text;
  if (remembered == 0 && has_other_rows)
    return "other members have a journal of it that is not open, or a table of another kind";
  // In 0.8.0 any replica may have outlived the others, and confirmed writes.
  if (replicas < remembered)
    return "only " + std::to_string(replicas) + " of its " + std::to_string(remembered)
           + " replicas have returned; start or replace the others, or force the load";
  return std::nullopt;
}

bool catch_up::must_sync() const {
  const auto& entry = context_.entry;
  return context_.is_loaded && entry && !entry->former.empty()
         && context_.synced_version != entry->version
         && std::ranges::any_of(entry->holders,
                                [this](const auto& holder) { return context_.is_self(holder); });
}

bool catch_up::sync() {
  if (!must_sync())
    return false;
  if (pulled_version_ != context_.version() && has_pulled_quorum(true)) {
    pulled_version_ = context_.version();
    pulled_record_ = journal_.last_record();
  }
  if (pulled_version_ != context_.version() || !journal_.has_stored(pulled_record_))
    return false;
  context_.synced_version = pulled_version_;
  return true;
}

bool catch_up::needs_pulls() const {
  if (!context_.is_caught_up)
    return !context_.entry || !has_pulled_quorum(false) || !inbound_.has_pulled_from_loaded();
  return must_sync() && pulled_version_ != context_.version();
}

std::optional<detail::table_wish> catch_up::wish() const {
  const auto& seats = context_.members.seats;
  if (!seats || !seats->is_current || !context_.is_caught_up || !journal_.has_stored(1))
    return std::nullopt;
  const auto& self = context_.members.self;
  replica_census census{.departing = seats->departing, .is_durable = context_.options.is_durable};
  if (!seats->departing.contains(self.id) || !context_.entry)
    census.candidates.push_back(self);
  if (context_.synced_version == context_.version())
    census.synced.insert(self.id);
  for (const auto& [id, other] : context_.peers.all()) {
    if (other.is_loaded() && other.version == context_.version() && !seats->departing.contains(id)
        && other.is_durable == census.is_durable)
      census.candidates.push_back(other.member);
    if (other.has_replica() && other.synced_version == context_.version())
      census.synced.insert(id);
  }
  if (context_.entry && !context_.is_forced)
    return next_holders(known_entry(), census);
  return detail::table_wish{.version = context_.version(),
                            .holders = std::move(census.candidates),
                            .is_durable = census.is_durable,
                            .is_forced = context_.is_forced};
}

} // namespace caf_gossip::data
