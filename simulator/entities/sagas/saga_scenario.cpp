#include "simulator/entities/sagas/saga_scenario.hpp"

#include <algorithm>
#include <chrono>
#include <deque>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/entities/call_queue_key.hpp"
#include "caf_gossip/entities/request_format.hpp"
#include "caf_gossip/entities/services/call_queue.hpp"
#include "caf_gossip/entities/stored_call.hpp"
#include "simulator/entities/entity_schedules.hpp"
#include "simulator/entities/sagas/quota_rush.hpp"
#include "simulator/entities/sagas/saga_erasure.hpp"
#include "simulator/entities/sagas/saga_program.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

class saga_world final : public durable_hosts {
public:
  saga_world(simulator& nodes, const entity_config& config)
      : durable_hosts(nodes, {saga_program::entity_type, saga_program::service_type}, config,
                      partition_policy::everybody, std::nullopt),
        history_(nodes, store),
        provider_(nodes, history_),
        program_(nodes, *this, history_, provider_) {
    store.inboxes.on_parked = [](const inbox_message&) {}; // It stays `unfinished`.
    for (const auto number : world_.living())
      start(number);
  }

  /// Each fault hits jobs that have just begun, and the jobs that earlier faults have delayed.
  void run_round() {
    if (const auto from = any(); store.has_purges)
      wires_.later(from, {}, [this, from] { callers.start(from, erasure_.next_guest()); });
    for (auto left = 2 + world_.random().below(3); left > 0; --left) {
      send_any(any());
      world_.run_for(up_to(40ms));
    }
    world_.run_for(up_to(happens(2) ? 20ms : 200ms));
    inject_fault(host_of(history_.jobs.back().desk).value_or(any()));
    world_.run_for(up_to(400ms));
    repeat_lost_calls();
    for (int run = 0; store.has_purges && run < 3; ++run)
      erasure_.purge();
  }

  saga_totals finish() {
    world_.run_until([this] { return unfinished().empty(); }, 1s, 250ms);
    store.has_faults = provider_.has_faults = false;
    const auto is_complete = [this] {
      repeat_lost_calls();
      return unfinished().empty();
    };
    if (!world_.run_until(is_complete, 3min, 250ms))
      resume_parked(); // Two crashes during its wakeups park an entity until an operator acts.
    do {
      if (!world_.run_until(is_complete, 3min, 250ms)) {
        report("work is stranded: " + unfinished());
        return {};
      }
      // For the provider's last late call, and for a request whose caller has given up.
      world_.run_for(2 * model_provider::timeout);
    } while (!unfinished().empty());
    auto totals = history_.check(uninitialized);
    totals.delayed_deadlines = program_.deadlines().check();
    if (store.has_purges)
      erasure_.check_completion();
    totals.purged = store.purged;
    totals.provider_attempts = provider_.attempts;
    totals.stored_attempts = stored_attempts_;
    return totals;
  }

  /// After `finish`. Hosts join and leave meanwhile, but nothing fails.
  void run_rush() {
    const row_id caller{saga_program::entity_type, quota_rush::label};
    const auto responses = [&] {
      const auto found = store.entities.find(caller);
      return found == store.entities.end() ? ""
                                           : decode_record(found->second.row.state).value().state;
    };
    world_.run_for(std::max<duration>(disturbed_until_ - world_.now(), {}));
    settle_down();
    rush_.asks_for_pauses = world_.random().below(2) == 0;
    const auto end = world_.now() + quota_rush::time_max;
    start_call(any(), {caller, quota_rush::label});
    world_.run_for(500ms + up_to(3s));
    join();
    leave(any(), 3s);
    const auto is_complete = [&] { return responses().size() >= quota_rush::calls; };
    if (!world_.run_until(is_complete, end - world_.now(), 250ms))
      report("a service has left the quota of its provider unused");
    else if (responses() != std::string(quota_rush::calls, '+'))
      report("the calls of a rush have not got one response each");
  }

private:
  using outcome_kind = detail::attempt_outcome::kind;
  static constexpr wake_time key_lifetime_ms = 86'400'000;
  /// Of a client, which then tries another host.
  static constexpr duration client_patience = 2s;

  struct client_call {
    model_call call;
    time_point repeats_at{};
  };

  durable_program& program() override { return erasure_; }

  [[nodiscard]] std::string unfinished() const {
    if (!clients_.empty())
      return "the keyed caller of " + clients_.begin()->first + "; " + history_.unfinished();
    auto stored = history_.unfinished();
    return stored.empty() && !callers.is_idle() ? "a call" : stored;
  }

  // -- faults -------------------------------------------------------------------------------------

  void inject_fault(host busy) {
    const auto victim = happens(2) && std::ranges::count(staying_, busy) > 0 ? busy : any();
    // A long fault lasts until the host is declared dead, so that its shards have two owners.
    const auto span = up_to(happens(4) ? 10s : 1500ms);
    const bool is_calm = world_.now() >= disturbed_until_;
    const auto choice = world_.random().below(10);
    if (choice < 3 && world_.node(victim).process == process_state::running) {
      crash(victim);
    } else if (choice < 5 && is_calm && world_.node(victim).membership->is_joined()) {
      leave(victim, happens(2) ? 200ms : 3s);
      join();
    } else if (choice == 5 && is_calm) {
      world_.network.set_group(victim, 1);
      disturbed_until_ = world_.now() + span;
      world_.at(disturbed_until_, [this] { world_.network.heal(); });
    } else if (choice == 6 && is_calm) {
      pause(victim, span);
      disturbed_until_ = world_.now() + span;
    } else if (choice == 7) {
      provider_.down_until = world_.now() + span / 2;
    } else if (choice == 8) {
      cut_off_store(victim, span / 2);
    } else {
      break_connection(victim, any());
    }
  }

  void crash(host victim) {
    kill(victim);
    world_.run_for(50ms + up_to(200ms)); // until all have what the last process has published
    start_again(victim, std::vector{staying_});
  }

  // -- clients ------------------------------------------------------------------------------------

  [[nodiscard]] row_id any_entity(const std::string& role, std::uint64_t count) {
    return {saga_program::entity_type, role + std::to_string(world_.random().below(count))};
  }

  saga_job& plan_job() {
    auto& random = world_.random();
    auto& job = history_.jobs.emplace_back(saga_job{history_.jobs.size(), happens(3)});
    job.origin = static_cast<job_origin>(random.below(job.is_trip ? 2 : happens(2) ? 3 : 6));
    job.desk = job.has_key() ? any_entity("desk ", 3)
                             : row_id{saga_program::entity_type, job.label("desk")};
    job.stock = any_entity("stock ", 3);
    if (job.is_trip) {
      job.refused_step = happens(2) ? trip_steps.at(random.below(trip_steps.size())) : "";
      if (happens(3))
        job.withdraws_after =
            static_cast<wake_time>(happens(4) ? 0 : random.below(happens(2) ? 10 : 1000));
      return job;
    }
    job.refused_step = happens(6) ? order_steps.at(random.below(order_steps.size())) : "";
    job.callee = static_cast<job_callee>(random.below(job.has_key() ? 3 : 2));
    job.mode = happens(3) ? wait_mode::await : wait_mode::then;
    job.retry_for = happens(3) ? 150ms : 3s;
    job.changes_first = !job.has_key() || happens(3);
    job.aborts = (job.origin == job_origin::keyed || job.origin == job_origin::plain)
                 && job.callee != job_callee::provider && happens(8);
    return job;
  }

  void send_any(host from) override {
    auto& job = plan_job();
    const bool is_direct = job.origin == job_origin::keyed || job.origin == job_origin::plain;
    model_call first{is_direct || !job.has_key() ? job.desk : any_entity("desk ", 3),
                     job.label(is_direct ? "start" : "submit")};
    if (job.origin == job_origin::plain)
      return wires_.later(from, {}, [=, this] { callers.start(from, first); });
    add_client(from, std::move(first), {});
    if (job.is_trip && job.refused_step != "approval")
      add_client(any(), {job.desk, job.label("approval")}, up_to(800ms));
  }

  /// A new owner replays "outcome unknown" while its predecessor's last commit is under way. That
  /// commit or a report follows.
  [[nodiscard]] bool may_commit_late(const saga_job& job) const {
    return job.changes_first && job.reports == 0
           && (job.activation.expired() || !disputed_.empty());
  }

  /// The client repeats its key until it has an outcome.
  void add_client(host from, model_call call, duration delay) {
    const auto label = call.values;
    call.key = {detail::chosen_key_prefix + label, 0, wall() + key_lifetime_ms, happens(2)};
    call.retry_for = client_patience;
    call.on_end = [this, label](const model_response& response, detail::call_end end) {
      auto& job = history_.job_of(label);
      const bool is_final =
          end == detail::call_end::responded && (response.value || !may_commit_late(job));
      if (is_final && label == job.label("start"))
        history_.set_outcome(job, response.value.and_then(decode_model_value));
      if (is_final || job.aborts)
        clients_.erase(label);
      else if (const auto client = clients_.find(label); client != clients_.end())
        client->second.repeats_at = world_.now();
    };
    send_client_call(from, clients_[label] = {std::move(call)}, delay);
  }

  void send_client_call(host from, client_call& client, duration delay) {
    wires_.later(from, delay, [this, from, call = client.call] { callers.start(from, call); });
    client.repeats_at = world_.now() + delay + client_patience;
    client.call.key->needs_lookup = true;
  }

  void repeat_lost_calls() {
    for (auto& [label, client] : clients_)
      if (client.repeats_at <= world_.now())
        send_client_call(any(), client, {});
  }

  // -- call queues --------------------------------------------------------------------------------

  /// The limit holds through all faults.
  void check_rate(double limit) {
    while (!recent_attempts_.empty() && recent_attempts_.front() + 1s <= world_.now())
      recent_attempts_.pop_front();
    recent_attempts_.push_back(world_.now());
    if (limit > 0 && static_cast<double>(recent_attempts_.size()) > limit)
      report("a service has exceeded its rate limit");
  }

  void attempt_call(const actor_environment& owner,
                    const entity_action::start_call& action) override {
    const auto finish = [&owner, action](outcome_kind kind, std::string content) {
      owner.core.finish_call(action, {kind, std::move(content)}, owner.world.now());
    };
    const auto& row = *action.request;
    const auto& service = owner.core.settings().service;
    if (service)
      check_rate(service->calls_per_second);
    if (const auto stored = detail::decode_stored_call(row.payload)) {
      ++stored_attempts_;
      const auto on_end = [finish](const model_response& response, detail::call_end end) {
        if (const auto value = response.value.and_then(decode_model_value); !value)
          return finish(end == detail::call_end::responded ? outcome_kind::poison
                                                           : outcome_kind::failure,
                        value.error().text);
        finish(outcome_kind::response, {});
      };
      return callers.start(owner.number,
                           {{stored->type, stored->target},
                            stored->message,
                            detail::keyed_call{stored->id, 0, stored->expires_at, true},
                            on_end});
    }
    const auto key = detail::key_of_call(row.id, row.sender);
    const std::string label{detail::decode_request(row.payload).value().values};
    if (label.starts_with(quota_rush::label))
      return rush_.attempt(owner, [&owner, action](detail::attempt_outcome outcome) {
        if (outcome.result == outcome_kind::response)
          outcome.content =
              detail::response_to(action.request->payload, encode_model_value(std::string{}));
        owner.core.finish_call(action, std::move(outcome), owner.world.now());
      });
    const bool is_service = service.has_value();
    const auto on_response = [=, this](const model_response& response, detail::call_end = {}) {
      if (!response.value && is_service && world_.random().below(4) == 0)
        finish(outcome_kind::throttled, response.value.error().text);
      else if (!response.value)
        finish(outcome_kind::failure, response.value.error().text);
      else if (is_service)
        finish(outcome_kind::response, detail::response_to(row.payload, *response.value));
      else
        finish(outcome_kind::committed, {});
    };
    if (saga_history::step_of(label) == "card")
      ++history_.job_of(label).charge_attempts;
    if (is_service)
      return provider_.call(owner, key, label, on_response);
    // The receipt expires early, because the consumed request has to prevent a repetition.
    callers.start(owner.number, {{"", saga_program::transaction_name},
                                 label,
                                 detail::keyed_call{key, 0, wall() + 4000, row.attempts > 1},
                                 on_response,
                                 3s,
                                 action});
  }

  saga_history history_;
  model_provider provider_;
  saga_program program_;
  quota_rush rush_{world_};
  saga_erasure erasure_{world_, *this, program_, saga_program::entity_type};
  /// The calls without an outcome, by their values.
  std::map<std::string, client_call> clients_;
  /// The end of the last partition or pause.
  time_point disturbed_until_{};
  std::uint64_t stored_attempts_ = 0;
  /// The service's attempts in the last second.
  std::deque<time_point> recent_attempts_;
};

} // namespace

saga_totals run_sagas(simulator& nodes, std::uint32_t hosts) {
  auto& random = nodes.random();
  entity_config config{
      .store = store_kind::conditional, .shards = inbox_model::shards, .has_groups = true};
  config.idle = random.below(2) == 0 ? 30ms : 2min;
  config.handoff_timeout = random.below(2) == 0 ? 200ms : config.handoff_timeout;
  config.restart_on_exception = random.below(2) == 0;
  config.blocks_behind_poison = random.below(2) == 0;
  config.service = {1 + random.below(3), model_provider::timeout, 1s};
  const bool has_rush = random.below(8) == 0;
  if (has_rush)
    config.service = {quota_rush::concurrency, model_provider::timeout, 5min};
  if (random.below(4) == 0)
    config.service->calls_per_second = has_rush ? 20 : 4;
  if (random.below(2) == 0) // Otherwise the attempts end before a handoff, and need no lease.
    config.service->handoff_grace = {};
  const bool has_started =
      start_cluster(nodes, entity_schedule::partitions, partition_policy::everybody, hosts);
  saga_world all{nodes, config};
  if (!has_started)
    all.report("the cluster does not start");
  all.store.has_purges = random.below(2) == 0;
  all.store.purges_blindly = false;
  all.store.meter.profile.latency_max = random.below(4) == 0 ? 40ms : 4ms;
  for (int round = 0; round < 4; ++round)
    all.run_round();
  const auto totals = all.finish();
  if (has_rush)
    all.run_rush();
  return totals;
}

} // namespace caf_gossip::test
