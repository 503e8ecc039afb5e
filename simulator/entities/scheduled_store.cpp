#include "simulator/entities/scheduled_store.hpp"

#include <utility>
#include <variant>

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

struct request_executor {
  detail::store_reply operator()(const detail::load_request& request) const {
    detail::load_reply reply{database.load(request.keys)};
    for (std::size_t index = 0; index < reply.rows.size(); ++index)
      if (const auto& row = reply.rows[index];
          request.needs_items[index] && row && detail::has_items(row->state))
        reply.items[request.keys[index]] = database.items(request.keys[index]);
    return reply;
  }
  detail::store_reply operator()(const detail::check_request& request) const {
    return detail::check_reply{database.check(request.keys)};
  }
  detail::store_reply operator()(const detail::write_request& request) const {
    detail::write_reply reply{database.write(request.writes)};
    for (const auto& group : request.groups)
      reply.results.push_back(database.commit(group));
    return reply;
  }
  detail::store_reply operator()(const detail::poll_request& request) const {
    return detail::poll_reply{database.poll(*request.query)};
  }
  detail::store_reply operator()(const detail::effect_query& query) const {
    return detail::effect_reply{database.look_up(query)};
  }
  detail::store_reply operator()(const detail::round_request& request) const {
    return detail::round_reply{database.load_round(request)};
  }
  detail::store_reply operator()(const detail::probe_request&) const {
    return detail::probe_reply{};
  }

  row_database& database;
};

} // namespace

detail::store_client_id scheduled_store::add(entity_core& core, row_database& database) {
  clients_.push_back({&core, &database});
  return scheduler_.add_client();
}

detail::store_client_id scheduled_store::add(detail::transaction_coordinator& coordinator,
                                             row_database& database) {
  clients_.push_back({nullptr, &database, &coordinator});
  return scheduler_.add_coordinator();
}

void scheduled_store::offer(detail::store_client_id client, detail::coordinator_actions& actions,
                            time_point now) {
  if (actions.commit)
    scheduler_.submit(client, detail::store_lane::commit, std::move(*actions.commit), now);
  if (actions.round)
    scheduler_.submit(client, detail::store_lane::round, std::move(*actions.round), now);
}

void scheduled_store::offer(detail::store_client_id client, const entity_action::offer& action,
                            time_point now) {
  scheduler_.offer(client, action.lane, now);
}

void scheduled_store::offer(detail::store_client_id client, const entity_action::poll& action,
                            time_point now) {
  scheduler_.submit(client, detail::store_lane::poll, detail::poll_request{action.query}, now);
}

std::shared_ptr<scheduled_store::call> scheduled_store::start(time_point now) {
  while (auto ticket = scheduler_.start(now)) {
    ticket->take_requests([&](detail::store_client_id client, detail::batch_size room) {
      return clients_[client].core->take_request(ticket->lane, room, now);
    });
    if (!ticket->exchanges.empty())
      return std::make_shared<call>(std::move(*ticket));
    finish(*ticket, now);
  }
  return nullptr;
}

void scheduled_store::execute(call& running) {
  for (auto& [client, request, reply] : running.exchanges)
    reply = std::visit(request_executor{*clients_[client].database}, request);
}

void scheduled_store::time_out(call& running) {
  silent_database silent;
  for (auto& [client, request, reply] : running.exchanges)
    reply = std::visit(request_executor{silent}, request);
}

void scheduled_store::finish(call& running, time_point now) {
  scheduler_.note_replies(running, now);
  for (auto& [client, request, reply] : running.exchanges) {
    if (auto* core = clients_[client].core)
      core->on_reply(running.lane, std::move(reply), now);
    else
      clients_[client].coordinator->on_reply(std::move(reply), now);
  }
  scheduler_.finish(running);
}

} // namespace caf_gossip::test
