#include "simulator/seats/seat_tables.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "caf_gossip/planes/table_members.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

constexpr std::size_t seat_map = 0;
constexpr std::size_t seat_map_keys = 24;
constexpr std::size_t seat_counter_keys = 2;
constexpr duration seat_sync_time = 5ms;

std::string seat_key(std::size_t index) {
  return "k" + std::to_string(index);
}

} // namespace

data::moment seat_tables::moment() const {
  const auto now = world_.now();
  return {now, unix_time{std::chrono::days{20'000}}
                   + std::chrono::floor<std::chrono::milliseconds>(now.time_since_epoch())};
}

void seat_tables::start(host number) {
  auto& self = processes_[number];
  self.joined_at = world_.now();
  for (std::size_t table = 0; table < names.size(); ++table) {
    data::table_options options{names[table],
                                table == seat_map ? data::table_kind::map
                                                  : data::table_kind::counters,
                                world_.with_state_dir,
                                {}};
    options.limits.spare_cells = 0; // Each restart fills a period.
    auto& core = self.tables[table].core =
        std::make_unique<data::replica>(std::move(options), world_.random().bits());
    for (const auto& record : disks_[number][table])
      if (const auto restored = core->restore(record); !restored)
        report(number, "a journal cannot be restored: " + restored.error().text);
  }
  tell_membership(number,
                  [](membership_coordinator& core, time_point now) { core.announce_tables(now); });
}

void seat_tables::follow(host number, const snapshot_ptr& membership) {
  auto& self = processes_.at(number);
  if (const auto before = std::exchange(self.incarnation, membership->self.incarnation);
      before != 0 && before != self.incarnation)
    self.joined_at = world_.now();
  if (!membership->joined)
    return;
  if (auto members = detail::table_members_of(*membership); members != self.members) {
    self.members = std::move(members);
    for (std::size_t table = 0; table < names.size(); ++table) {
      self.tables[table].core->set_members(moment(), self.members);
      drive(number, table);
    }
  }
}

void seat_tables::drive(host number, std::size_t table) {
  auto& self = processes_.at(number);
  auto& own = self.tables[table];
  auto& core = *own.core;
  if (core.next_deadline() <= world_.now())
    core.tick(moment());
  auto effects = core.take_outcome();
  for (const auto& out : effects.messages)
    for (const auto& receiver : out.receivers) {
      const auto to = world_.number_of(receiver.id);
      wires_.transmit(number, to, [=, this, sender = self.members.self, content = out.content] {
        const auto other = processes_.find(to);
        if (other == processes_.end() || other->second.members.self != receiver)
          return;
        other->second.tables[table].core->receive(moment(), sender, content);
        drive(to, table);
      });
    }
  if (!effects.records.empty()) // They are lost if the process ends first.
    wires_.later(number, seat_sync_time, [=, this, records = std::move(effects.records)] {
      auto& journal = disks_[number][table];
      for (const auto& item : records) {
        if (item.record.is_snapshot)
          journal.clear();
        journal.push_back(item.record);
      }
      processes_.at(number).tables[table].core->on_stored(moment(), records.back().sequence);
      drive(number, table);
    });
  for (const auto& [id, result] : effects.completions) {
    own.has_left |= own.leave == id;
    const auto wait = own.waits.extract(id);
    if (!wait || !result)
      continue;
    ++confirmations;
    std::erase_if(own.unconfirmed, [&](std::size_t index) {
      if (index < wait.mapped())
        writes_[table][index].confirmed_at = world_.now();
      return index < wait.mapped();
    });
  }
  const auto incarnation = self.members.self.incarnation;
  if (const bool is_new = std::exchange(own.wished_as, incarnation) != incarnation;
      std::exchange(own.wish, core.wish()) != core.wish() || is_new)
    tell_membership(number,
                    [table, wish = own.wish](membership_coordinator& voter, time_point now) {
                      voter.wish_table(names[table], wish, now);
                    });
  if (core.statistics().rows_dropped > 0) // A finding says so, and no wait covers them any more.
    own.unconfirmed.clear();
  if (const auto next = core.next_deadline(); next < own.armed) {
    own.armed = next;
    wires_.later(number, std::max<duration>(next - world_.now(), 1us), [=, this] {
      if (auto& armed = processes_.at(number).tables[table].armed; armed == next) {
        armed = never;
        drive(number, table);
      }
    });
  }
}

void seat_tables::write(host number, std::size_t table, bool awaits) {
  auto& own = processes_.at(number).tables[table];
  auto& random = world_.random();
  auto& writes = writes_[table];
  table_write item{seat_key(random.below(table == seat_map ? seat_map_keys : seat_counter_keys))};
  expected<void> result;
  if (table != seat_map)
    result = own.core->add(moment(), item.key, item.amount = 1 + random.below(9));
  else if (item.is_erasure = random.below(3) == 0; item.is_erasure)
    result = own.core->erase(moment(), item.key);
  else
    result = own.core->put(moment(), item.key, std::to_string(writes.size()));
  if (!result)
    return;
  item.version = own.core->state().highest_version();
  item.written_at = world_.now();
  own.unconfirmed.push_back(writes.size());
  writes.push_back(std::move(item));
  if (awaits)
    own.waits.emplace(own.core->await_stored(moment(), 0, 5s).value(), writes.size());
  drive(number, table);
}

void seat_tables::work(host number) {
  const auto table = world_.random().below(names.size());
  write(number, table, world_.random().below(2) == 0);
  const auto& self = processes_.at(number);
  if (self.members.self.incarnation == self.incarnation && !excuses_.has_amnesia
      && self.tables[table].core->is_ready(moment()))
    check(number, table, self.joined_at);
}

void seat_tables::check(host number, std::size_t table, time_point confirmed_before) {
  const auto& core = *processes_.at(number).tables[table].core;
  const auto& writes = writes_[table];
  struct key_history {
    std::uint64_t confirmed_version = 0;
    std::uint64_t last_erasure = 0;
    std::uint64_t confirmed_total = 0;
    std::uint64_t total = 0;
  };
  std::map<std::string, key_history> histories;
  for (const auto& item : writes) {
    auto& history = histories[item.key];
    history.total += item.amount;
    history.last_erasure = std::max(history.last_erasure, item.is_erasure ? item.version : 0);
    if (counts(item, confirmed_before)) {
      history.confirmed_version = std::max(history.confirmed_version, item.version);
      history.confirmed_total += item.amount;
    }
  }
  for (const auto& [key, history] : histories) {
    const auto found = core.find(moment(), key).value_or(std::nullopt);
    const auto total = found ? found->total : 0;
    if (total < history.confirmed_total || total > history.total)
      report(number, "the total of " + key + " is " + std::to_string(total) + ", but "
                         + std::to_string(history.confirmed_total) + " of "
                         + std::to_string(history.total) + " were confirmed");
    if (table == seat_map
        && (found ? found->version : history.last_erasure) < history.confirmed_version)
      report(number, found ? "the row " + key + " is older than a confirmed write or erasure"
                           : "the confirmed row " + key + " is missing");
  }
}

void seat_tables::check_all() {
  for (const auto& [number, self] : processes_)
    for (std::size_t table = 0; table < names.size(); ++table)
      check(number, table, world_.now() - 10s);
}

bool seat_tables::hand_over(host number) {
  auto& tables = processes_.at(number).tables;
  for (std::size_t table = 0; table < names.size(); ++table)
    if (auto& own = tables[table]; !own.leave) {
      own.leave = own.core->hand_over(moment(), 10s, 3s).value();
      drive(number, table);
    }
  return std::ranges::all_of(tables, &shell::has_left);
}

bool seat_tables::is_catching_up(host number) const {
  const auto& self = processes_.at(number);
  return std::ranges::any_of(self.tables, [&](const shell& own) {
    return own.core->is_loaded()
           && (self.members.self.incarnation != self.incarnation || !own.core->is_ready(moment()));
  });
}

std::string seat_tables::obstacle() const {
  for (const auto& [number, self] : processes_)
    for (const auto& own : self.tables)
      for (const auto& found : own.core->findings(moment()))
        if (!own.core->is_ready(moment()) || found.cause == data::problem::no_quorum)
          return "the table " + own.core->options().name + " does not serve on node "
                 + std::to_string(number) + ": " + found.text;
  return {};
}

bool seat_tables::confirms(host number) {
  const auto before = confirmations;
  for (std::size_t table = 0; table < names.size(); ++table)
    write(number, table, true);
  return world_.run_until([&] { return confirmations >= before + names.size(); }, 6s);
}

void seat_tables::force_load(host number) {
  for (std::size_t table = 0; table < names.size(); ++table) {
    processes_.at(number).tables[table].core->force_load(moment());
    drive(number, table);
  }
}

} // namespace caf_gossip::test
