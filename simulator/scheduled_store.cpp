#include "simulator/scheduled_store.hpp"

#include <algorithm>
#include <utility>

namespace caf_gossip::test {

namespace {

class silent_database final : public row_database {
public:
  std::vector<expected<stored_state>> load(const std::vector<std::string>& keys) override {
    return {keys.size(), failure()};
  }
  expected<std::vector<write_tag>> check(const std::vector<std::string>&) override {
    return failure();
  }
  std::vector<write_result> write(const std::vector<store_write>& writes) override {
    return {writes.size(), {write_status::unknown, failure().value().text}};
  }
  expected<std::vector<wakeup>> poll(const wakeup_query&) override { return failure(); }

private:
  static tl::unexpected<error> failure() { return fail(errc::timeout, "timed out"); }
};

} // namespace

detail::store_client_id scheduled_store::add(entity_core& core, row_database& database) {
  clients_.push_back({&core, &database});
  return scheduler_.add_client();
}

void scheduled_store::offer(detail::store_client_id client, const entity_action::offer& action,
                            time_point now) {
  scheduler_.offer(client, action.lane, now);
}

void scheduled_store::offer(detail::store_client_id client, const entity_action::poll& action,
                            time_point now) {
  clients_[client].query = action.query;
  scheduler_.offer(client, detail::store_lane::poll, now);
}

std::shared_ptr<scheduled_store::call> scheduled_store::start(time_point now) {
  while (auto ticket = scheduler_.start(now)) {
    auto next = std::make_shared<call>(call{std::move(*ticket)});
    const auto lane = next->ticket.lane;
    next->ticket.fill([&](detail::store_client_id client, detail::batch_size room) {
      call::part part{client, {{}, {}, {1, 0}}};
      if (lane == detail::store_lane::poll)
        part.query = std::move(clients_[client].query);
      else if (has_query(lane))
        part.lookup = clients_[client].core->take_query(lane, now);
      else
        part.rows = clients_[client].core->take_rows(lane, room, now);
      const auto size = part.rows.size;
      if (size.rows > 0)
        next->parts.push_back(std::move(part));
      return size;
    });
    if (!next->parts.empty())
      return next;
    finish(*next, now);
  }
  return nullptr;
}

void scheduled_store::execute(call& running) {
  for (auto& part : running.parts)
    execute(running, part, *clients_[part.client].database);
}

void scheduled_store::time_out(call& running) {
  silent_database silent;
  running.failures = 0;
  for (auto& part : running.parts)
    execute(running, part, silent);
}

void scheduled_store::execute(call& running, call::part& part, row_database& database) {
  using detail::store_lane;
  const auto lane = running.ticket.lane;
  if (lane == store_lane::poll) {
    const auto page = database.poll(*part.query);
    running.failures += page ? 0U : 1U;
    part.deliver = [page](entity_core& core, time_point now) { core.polled(page, now); };
  } else if (has_query(lane)) {
    const auto rows = database.look_up(part.lookup);
    running.failures += rows ? 0U : 1U;
    part.deliver = [=](entity_core& core, time_point now) { core.queried(lane, rows, now); };
  } else if (first_attempts_of(lane) == store_lane::load) {
    const auto rows = database.load(part.rows.keys);
    for (const auto& row : rows) {
      running.failures += row ? 0U : 1U;
      running.ticket.size.bytes += row ? row->state.size() : 0;
    }
    detail::loaded_items items;
    for (std::size_t index = 0; index < rows.size(); ++index)
      if (part.rows.needs_items[index] && rows[index] && detail::has_items(rows[index]->state))
        items[part.rows.keys[index]] = database.items(part.rows.keys[index]);
    part.deliver = [=](entity_core& core, time_point now) { core.loaded(lane, rows, now, items); };
  } else if (first_attempts_of(lane) == store_lane::check) {
    const auto tags = database.check(part.rows.keys);
    running.failures += tags ? 0 : part.rows.keys.size();
    part.deliver = [=](entity_core& core, time_point now) { core.checked(lane, tags, now); };
  } else {
    std::vector<write_result> of_groups;
    of_groups.reserve(part.rows.groups.size());
    for (const auto& [index, group] : part.rows.groups)
      of_groups.push_back(database.commit(group));
    const auto results = part.rows.merge_results(database.write(part.rows.writes), of_groups);
    running.failures += static_cast<std::size_t>(
        std::ranges::count(results, write_status::unknown, &write_result::status));
    part.deliver = [=](entity_core& core, time_point now) { core.written(lane, results, now); };
  }
}

void scheduled_store::finish(call& running, time_point now) {
  scheduler_.note_outcome(running.ticket, running.failures, now);
  for (const auto& part : running.parts)
    part.deliver(*clients_[part.client].core, now);
  scheduler_.finish(running.ticket);
}

} // namespace caf_gossip::test
