#include "simulator/tables/table_world.hpp"

#include <algorithm>
#include <set>
#include <stdexcept>
#include <utility>
#include <variant>

#include "caf_gossip/tables/table_catalog.hpp"

namespace caf_gossip::test {

namespace {

void write_record(table_node& node, data::journal_record record) {
  if (record.is_snapshot)
    node.disk.clear();
  node.disk.push_back(std::move(record));
}

std::uint64_t seed_of_start(const member_ref& self, random_source& random) {
  return random.bits() + self.incarnation;
}

} // namespace

table_world::table_world(std::uint64_t seed, std::size_t size, const data::table_options& options,
                         table_formats formats)
    : nodes(size), random(seed), formats_(std::move(formats)), seats_(size) {
  for (std::size_t node = 0; node < size; ++node) {
    nodes[node].self = {"n" + std::to_string(node), 0, {"sim", static_cast<std::uint16_t>(node)}};
    nodes[node].options = options;
  }
}

data::moment table_world::at(std::size_t node) const {
  constexpr unix_time start{std::chrono::days{20'000}};
  return {now_, start + std::chrono::floor<std::chrono::milliseconds>(now_.time_since_epoch())
                    + nodes[node].clock_error};
}

void table_world::start(std::size_t node, bool opens_table) {
  ++nodes[node].self.incarnation;
  nodes[node].is_running = true;
  seats_.start(nodes[node].self);
  seats_.set_members(node, members_of(node));
  if (opens_table)
    open_table(node);
}

void table_world::open_table(std::size_t node) {
  auto& host = nodes[node];
  host.table = std::make_unique<data::replica>(host.options, seed_of_start(host.self, random));
  for (const auto& record : host.disk)
    if (const auto restored = host.table->restore(record); !restored)
      throw std::logic_error{"a journal cannot be restored: " + restored.error().text};
  host.members = {};
  vote();
}

void table_world::crash(std::size_t node) {
  auto& host = nodes[node];
  auto unsynced = std::exchange(host.unsynced, {});
  const auto written = random.below(unsynced.size() + 1);
  for (std::size_t index = 0; index < written; ++index)
    write_record(host, std::move(unsynced[index].record));
  if (written < unsynced.size() && !unsynced[written].record.is_snapshot && formats_.tear) {
    host.disk.push_back(std::move(unsynced[written].record));
    host.disk = formats_.tear(host.disk, random.bits());
  }
  host.table.reset();
  seats_.crash(node);
  host.completions.clear();
  host.is_running = host.discards_records = false;
  host.sync_at = never;
}

std::vector<member_ref> table_world::members_of(std::size_t node) const {
  std::vector<member_ref> result;
  for (const auto& other : nodes)
    if (other.is_running && other.side == nodes[node].side && &other != &nodes[node])
      result.push_back(other.self);
  return result;
}

void table_world::lose_disk(std::size_t node) {
  nodes[node].disk.clear();
  seats_.forget(node);
}

void table_world::dismiss(std::size_t node) {
  for (std::size_t other = 0; other < nodes.size(); ++other)
    if (nodes[other].is_running && other != node)
      seats_.dismiss(other, nodes[node].self);
  vote();
}

void table_world::update_members() {
  for (std::size_t node = 0; node < nodes.size(); ++node)
    if (nodes[node].is_running)
      seats_.set_members(node, members_of(node));
  vote();
}

void table_world::vote() {
  do {
    is_vote_due_ = false;
    seats_.vote([this](auto from, auto to) { return nodes[from].side == nodes[to].side; });
    for (std::size_t node = 0; node < nodes.size(); ++node) {
      auto& host = nodes[node];
      if (auto members = seats_.members_of(node); host.table && members != host.members) {
        host.table->set_members(at(node), host.members = std::move(members));
        drain(node);
      }
    }
  } while (is_vote_due_);
}

void table_world::start_all() {
  for (std::size_t node = 0; node < nodes.size(); ++node)
    if (!nodes[node].is_running)
      start(node, false);
  update_members();
  for (std::size_t node = 0; node < nodes.size(); ++node)
    if (!nodes[node].table)
      open_table(node);
  run(std::chrono::seconds{1});
}

time_point table_world::next_event() const {
  auto next = packets_.empty() ? never : packets_.begin()->first;
  for (const auto& host : nodes)
    if (host.table)
      next = std::min({next, host.table->next_deadline(), host.sync_at});
  return next;
}

void table_world::run(duration span) {
  const auto end = now_ + span;
  for (auto next = next_event(); next <= end; next = next_event()) {
    now_ = std::max(now_, next);
    while (!packets_.empty() && packets_.begin()->first <= now_)
      deliver(std::move(packets_.extract(packets_.begin()).mapped()));
    for (std::size_t node = 0; node < nodes.size(); ++node) {
      if (nodes[node].sync_at <= now_)
        sync(node);
      const auto& table = nodes[node].table;
      if (!table || table->next_deadline() > now_)
        continue;
      table->tick(at(node));
      if (table->next_deadline() <= now_)
        throw std::logic_error{"a replica spins on its deadline"};
      drain(node);
    }
    if (is_vote_due_)
      vote();
  }
  now_ = end;
}

void table_world::send(std::size_t from, data::outgoing out) {
  const auto bytes = formats_.transmit ? formats_.transmit(out.content) : 0;
  for (const auto& receiver : out.receivers) {
    const std::size_t to = receiver.address.port;
    bytes_sent += bytes;
    if (random.fraction() < loss || (drops && drops(from, to, out.content)))
      continue;
    const duration delay{random.below(static_cast<std::uint64_t>(jitter.count()) + 1)};
    packets_.emplace(now_ + std::chrono::milliseconds{1} + delay,
                     packet{nodes[from].self, from, to, receiver.incarnation, out.content});
  }
}

void table_world::deliver(packet arrived) {
  auto& host = nodes[arrived.to];
  if (!host.is_running || host.self.incarnation != arrived.incarnation
      || host.side != nodes[arrived.from].side)
    return;
  if (!host.table) {
    std::set<std::string> journals;
    if (!host.disk.empty())
      journals.insert(host.options.name);
    const data::table_catalog catalog{journals};
    if (auto reply = catalog.reply_to(arrived.content.header, at(arrived.to).wall))
      send(arrived.to, {{arrived.sender}, std::move(*reply)});
    return;
  }
  const bool has_rows = std::holds_alternative<data::push>(arrived.content.body)
                        || std::holds_alternative<data::page>(arrived.content.body);
  host.table->receive(at(arrived.to), arrived.sender, std::move(arrived.content));
  drain(arrived.to);
  if (has_rows && on_rows)
    on_rows(arrived.to);
}

void table_world::sync(std::size_t node) {
  auto& host = nodes[node];
  auto records = std::exchange(host.unsynced, {});
  host.sync_at = never;
  if (host.is_disk_full) {
    host.discards_records = true;
    host.table->on_storage_failed(at(node), "no space left on device");
  } else {
    for (auto& item : records) {
      host.ever_stored.advance(item.record.content.vector);
      write_record(host, std::move(item.record));
    }
    host.table->on_stored(at(node), records.back().sequence);
  }
  drain(node);
}

void table_world::drain(std::size_t node) {
  auto& host = nodes[node];
  auto effects = host.table->take_outcome();
  is_vote_due_ |= seats_.wish(node, host.options.name, host.table->wish());
  for (auto& out : effects.messages)
    send(node, std::move(out));
  for (auto& item : effects.records) {
    host.discards_records &= !item.record.is_snapshot;
    if (host.discards_records)
      continue;
    host.unsynced.push_back(std::move(item));
    host.sync_at = std::min(host.sync_at, now_ + sync_time);
  }
  for (auto& done : effects.completions)
    if (!host.completions.emplace(done.id, std::move(done.result)).second)
      throw std::logic_error{"a waiter completes twice"};
}

} // namespace caf_gossip::test
