#include "simulator/entities/sagas/saga_erasure.hpp"

#include <chrono>
#include <utility>

#include "caf_gossip/entities/token_items.hpp"
#include "caf_gossip/entities/turn/reminder_rules.hpp"

namespace caf_gossip::test {

saga_erasure::saga_erasure(simulator& world, durable_hosts& hosts, durable_program& sagas,
                           std::string type)
    : world_(world), hosts_(hosts), sagas_(sagas), type_(std::move(type)) {}

// -- the program ----------------------------------------------------------------------------------

model_call saga_erasure::next_guest() {
  guests_.push_back({type_, "guest " + std::to_string(guests_.size()) + ';'});
  return {guests_.back(), "ask"};
}

void saga_erasure::set_reminder(model_context& self, const std::string& message,
                                wake_time delay_max) {
  const auto delay = world_.random().below(static_cast<std::uint64_t>(delay_max));
  (void)put_reminder(self.turn().edit_header(),
                     {message, self.time_of_day() + static_cast<wake_time>(delay), 0, message});
}

void saga_erasure::handle(model_context& self, const model_message& message) {
  const bool is_porter = self.id.key.starts_with("porter ");
  if (!is_porter && !is_guest(self.id.key))
    return sagas_.handle(self, message);
  if (is_porter && message.values == "hold") {
    self.state = std::to_string(self.defer(message.promise));
    return set_reminder(self, self.state, 1500);
  }
  if (is_porter) {
    self.reply(std::stoull(message.values), std::string{"released"});
  } else if (message.values == "ask") {
    // The porters' keys lie on both sides of a scan's cursor.
    self.request_durable({type_, "porter " + std::to_string(world_.random().below(4))}, "hold");
    set_reminder(self, "leave", 50);
  } else if (message.values == "leave") {
    self.quit();
  }
  self.deliver(message.promise, {std::string{}});
}

// -- the purge ------------------------------------------------------------------------------------

void saga_erasure::purge() {
  auto& store = hosts_.store;
  epoch_ = store.advance_epoch();
  detail::erasure_search search{*this, {type_}};
  if (const auto done = search.run(); !done)
    return hosts_.report("a purge has failed: " + done.error().text);
  for (const auto& entity : store.due_tombstones(epoch_)) {
    if (entity.type != type_ || store.has_receipt(entity) || !search.may_remove(entity.key))
      continue;
    if (const auto row = is_guest(entity.key) ? find_id(entity) : ""; !row.empty())
      hosts_.report("a finished purge has left the id of " + entity.key + " in " + row);
    store.remove_tombstone(entity);
  }
}

/// Each inbox and each record is a page of its own.
expected<void> saga_erasure::scan(detail::searched_table table, const page_handler& on_page) {
  const auto& store = hosts_.store;
  std::vector<row_id> owners;
  if (table == detail::searched_table::inboxes)
    owners = store.inboxes.receivers();
  else if (table == detail::searched_table::records)
    for (const auto& [id, entity] : store.entities)
      owners.push_back(id);
  for (const auto& owner : owners) {
    std::vector<detail::searched_row> rows;
    if (table == detail::searched_table::records)
      rows.push_back({owner, store.entities.at(owner).row.state});
    else
      for (const auto& [position, message] : store.inboxes.messages_of(owner))
        rows.push_back({owner, message.payload, message.sender});
    if (auto done = on_page(rows); !done)
      return done;
    if (store.has_faults)
      world_.run_for(hosts_.up_to(std::chrono::milliseconds{4}));
  }
  return {};
}

expected<std::vector<detail::row_status>> saga_erasure::look_up(std::span<const std::string> keys) {
  std::vector<detail::row_status> statuses;
  statuses.reserve(keys.size());
  for (const auto& key : keys)
    statuses.push_back(hosts_.store.status_of({type_, key}, epoch_));
  return statuses;
}

expected<detail::token_map> saga_erasure::tokens_of(const row_id& entity,
                                                    const detail::open_calls& calls) {
  return detail::all_tokens(calls, hosts_.store.entities.at(entity).items);
}

// -- checks ---------------------------------------------------------------------------------------

std::string saga_erasure::find_id(const row_id& guest) const {
  const auto& store = hosts_.store;
  const auto has_id = [&](const std::string& bytes) {
    return bytes.find(guest.key) != std::string::npos;
  };
  for (const auto& [id, entity] : store.entities) {
    auto bytes = entity.row.state;
    for (const auto& [name, value] : entity.items)
      bytes += value;
    if (has_id(bytes))
      return "the record of " + id.key;
  }
  for (const auto& receiver : store.inboxes.receivers())
    for (const auto& [position, message] : store.inboxes.messages_of(receiver))
      if (has_id(receiver.key + message.sender.key + message.payload))
        return "the inbox of " + receiver.key;
  return {};
}

/// An operator discards the reports of late responses. Then nothing holds a tombstone.
void saga_erasure::check_completion() {
  auto& store = hosts_.store;
  for (const auto& guest : guests_)
    while (!store.inboxes.messages_of(guest).empty())
      store.inboxes.erase(guest, store.inboxes.messages_of(guest).begin()->second.id);
  for (int run = 0; run < 3; ++run)
    purge();
  for (const auto& guest : guests_)
    if (store.status_of(guest, epoch_) != detail::row_status::absent)
      hosts_.report("three purges have not erased " + guest.key);
}

} // namespace caf_gossip::test
