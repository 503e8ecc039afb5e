#include "simulator/entities/entity_world.hpp"

#include <algorithm>
#include <chrono>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "caf_gossip/entities/entity_core.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/turn/reminder_rules.hpp"
#include "simulator/entities/actor/model_actor.hpp"
#include "simulator/entities/entity_hosts.hpp"
#include "simulator/entities/local_faults.hpp"
#include "simulator/entities/reminder_history.hpp"
#include "simulator/entities/scheduled_store.hpp"
#include "simulator/entities/store_model.hpp"
#include "simulator/entities/worker_pool.hpp"
#include "simulator/seeded_nodes.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

/// Requests have numbers from 1 on. The state of an entity is the last write that it has got. A
/// reminder that fires counts as a write, and has the number of the request that has set it as its
/// message. The id of an entity is a number, which also determines its type.
class entity_world final : public entity_hosts, public fault_target, public model_program {
public:
  entity_world(simulator& nodes, const entity_config& cfg, partition_policy policy,
               const entity_scale& scale)
      : entity_hosts(nodes, scale.types * cfg.shards),
        entity_count(24 * std::max<std::size_t>(scale.hosts / 5, (scale.types + 2) / 3)),
        cfg_(cfg),
        policy_(policy),
        host_count_(scale.hosts) {
    while (stores.size() < scale.types)
      stores.emplace_back(nodes, cfg.store == store_kind::conditional);
    wires_.on_end = [this](host one, host other) {
      for (const auto& way : {std::pair{one, other}, std::pair{other, one}})
        while (!open_[way].empty())
          finish(*open_[way].begin(), result::unknown);
    };
    for (const auto number : world_.living())
      start(number);
  }

  // -- local faults -------------------------------------------------------------------------------

  /// Follows `check`, and uses new entities, so that it hides nothing that the schedule has caused.
  void suffer_local_fault() {
    const auto fault = choose_local_fault(*this, world_.random());
    is_checking_ = has_slow_entities = false;
    // Without replicas, write-behind acknowledges a change that only the crashing host has. With
    // them, the last host may crash too, and its successor cannot know that all changes were saved.
    may_lose_shards = fault == local_fault::poison_reminder && cfg_.save_after;
    is_linearizable = !may_lose_shards || cfg_.replicas > 0;
    lost_shards_.clear();
    const auto since = requests_.size();
    const auto keys = run_local_fault(world_, *this, fault, entity_count);
    settle_down();
    if (!parked().empty())
      report("entity " + *parked().begin() + " is parked after a local fault");
    check_states(keys, since);
  }

  std::size_t write(const std::string& key) override {
    const auto id = requests_.size();
    send(parts_.at(any()), key, false);
    return id;
  }
  [[nodiscard]] std::optional<duration> latency(std::size_t id) const override {
    return requests_[id].latency;
  }
  [[nodiscard]] host owner(const std::string& key) const override {
    const auto* member = parts_.at(staying_.front()).core_of(key).owner(key);
    return member == nullptr ? staying_.front() : world_.number_of(member->id);
  }
  [[nodiscard]] const entity_config& settings() const override { return cfg_; }
  [[nodiscard]] std::size_t staying() const override { return staying_.size(); }
  [[nodiscard]] std::string disorder() const override { return entity_hosts::disorder(); }

  void leave_within(host number, duration limit) override { leave(number, limit); }

  void revive(host number) override {
    world_.run_for(50ms); // until all have what the last process has published
    start_again(number, std::vector{staying_});
  }

  [[nodiscard]] std::set<std::string> parked() const override {
    std::set<std::string> keys;
    for (const auto& [number, node] : parts_)
      for (const auto* core : node.cores)
        for (const auto& [key, reason] : core->parked())
          keys.insert(key);
    return keys;
  }

  void resume(const std::string& key) override {
    for (auto& [number, node] : parts_) {
      node.core_of(key).resume_parked(key, world_.now());
      settle(node);
    }
  }

  // -- the end ------------------------------------------------------------------------------------

  /// Asks each entity once more, and compares what it has with what was answered.
  entity_totals check() {
    for (auto& store : stores)
      store.has_faults = false;
    accept_losses();
    resume_parked();
    const bool needs_rescan = cfg_.remember && cfg_.has_store();
    world_.run_for(2 * cfg_.wait + (needs_rescan ? wakeup_poller::rescan_interval : 0s));
    std::vector<std::string> keys(entity_count);
    for (std::size_t id = 0; id < entity_count; ++id)
      keys[id] = std::to_string(id);
    check_states(keys, 1);
    totals_.traffic = traffic;
    return totals_;
  }

  void accept_losses() override {
    settle_down();
    if (!cfg_.refuses_lost_shards())
      return;
    world_.run_for(cfg_.wait); // until the earlier requests have their results
    std::size_t accepted = 0;
    is_accepting_ = true;
    for (auto& [number, node] : parts_) {
      for (auto* core : node.cores)
        accepted += core->accept_loss(world_.now());
      settle(node);
    }
    // After a gap, the shards start with the next voter set.
    const auto has_lost_shards = [](const auto& item) {
      return std::ranges::any_of(item.second.cores,
                                 [](const auto* core) { return core->stats().lost_shards > 0; });
    };
    if (!world_.run_until([&] { return std::ranges::none_of(parts_, has_lost_shards); }, 1min))
      report("shards stay lost after their loss was accepted");
    settle_down();
    is_accepting_ = false;
    const bool has_crashed = std::exchange(accepted_crashes_, crashes_) != crashes_;
    // A shard's owner and replica can both leave a minority, but then a leave must report a
    // failure.
    const bool have_copies_left = partitioned_leaves_ > cfg_.replicas && failed_leaves_ > 0;
    partitioned_leaves_ = failed_leaves_ = 0;
    if (accepted > 0 && !has_crashed && !have_copies_left)
      report(std::to_string(accepted) + " shards stay lost without a crash or a failed leave");
    totals_.accepted_shards += accepted;
  }

  void begin_second_cluster(const std::set<host>& hosts) override {
    entity_hosts::begin_second_cluster(hosts);
    second_cluster_since_ = requests_.size();
    if (hosts.size() <= cfg_.replicas && crashes_ == accepted_crashes_ && failed_leaves_ == 0)
      return;
    for (std::size_t type = 0; type < stores.size(); ++type)
      for (std::size_t shard = 0; shard < cfg_.shards; ++shard)
        replaceable_shards_.emplace(type, static_cast<shard_id>(shard));
  }

  void end_second_cluster() override {
    if (!second_cluster_.empty())
      world_.run_for(cfg_.wait); // until the earlier requests have their results
    entity_hosts::end_second_cluster();
    for (const auto& shard : std::exchange(replaceable_shards_, {})) {
      lost_shards_.insert(shard);
      give_up(shard);
    }
  }

  /// Drains can leave all entities to one host, which may run only four at a time.
  void write_in_batches(const std::vector<std::string>& keys) {
    constexpr std::size_t batch_size = 150;
    for (std::size_t index = 0; index < keys.size(); ++index) {
      if (index > 0 && index % batch_size == 0)
        world_.run_for(response_time_max);
      write(keys[index]);
    }
    world_.run_for(response_time_max);
  }

  /// The requests from number `since` on have gone to these entities.
  void check_states(const std::vector<std::string>& keys, std::size_t since) {
    is_checking_ = true;
    for (const auto& [number, node] : parts_)
      for (const auto& [key, entity] : node.actors)
        was_active_.insert(key);
    // An activation notices the write of another owner only with its own next write.
    if (cfg_.store == store_kind::conditional)
      write_in_batches(keys);
    else
      world_.run_for(response_time_max);
    const auto first = requests_.size();
    write_in_batches(keys);
    std::vector<bool> is_kept(requests_.size());
    for (auto last = first; last < requests_.size(); ++last) {
      if (requests_[last].latency.value_or(duration::max()) > response_time_max)
        report("entity " + requests_[last].key + " does not answer at the end");
      if (deleted_lives_.contains(requests_[last].life)) {
        ++totals_.resurrected;
        if (!is_reported_lost(requests_[last].key))
          report("entity " + requests_[last].key + " is back after its deletion, without an event");
      }
      std::vector<reminder_step> steps;
      for (auto id = last; id > 0; id = requests_[id].before) {
        is_kept[id] = true;
        steps.push_back(requests_[id].step);
      }
      std::ranges::reverse(steps);
      if (const auto fault = check_reminder_history(steps); !fault.empty())
        report("entity " + requests_[last].key + ": " + fault);
    }
    for (std::size_t deletion = 1; deletion < first; ++deletion)
      for (auto id = deletion; requests_[deletion].deletes && id > 0; id = requests_[id].before)
        is_kept[id] = true;
    std::set<std::string> poorer;
    std::set<std::string> unexcused;
    for (auto id = since; id < first; ++id) {
      if (requests_[id].is == result::open && parts_.contains(requests_[id].origin))
        report("request " + std::to_string(id) + " has no result");
      if (requests_[id].is != result::answered || requests_[id].is_read || is_kept[id])
        continue;
      poorer.insert(requests_[id].key);
      if (!is_given_up(requests_[id].key, id) && !requests_[id].is_forked)
        unexcused.insert(requests_[id].key);
    }
    for (const auto& key : poorer)
      if (!is_reported_lost(key))
        report("entity " + key + " has lost an answered change, and nobody was told");
    if (is_linearizable && (!unexcused.empty() || (!lost_shards_.empty() && !may_lose_shards)))
      report(std::to_string(unexcused.size()) + " entities have lost changes, and "
             + std::to_string(lost_shards_.size()) + " shards were reported as lost");
    totals_.losses = poorer.size();
  }

  /// Hosts that fail in quick succession can make a harmless wakeup look guilty.
  void resume_parked() {
    world_.run_for(2s);
    for (auto& [number, node] : parts_) {
      for (auto* core : node.cores)
        totals_.parked += core->resume_parked(std::nullopt, world_.now());
      settle(node);
    }
    if (totals_.parked > 0 && crashes_ < detail::crash_guard::attempts_max)
      report("an entity was parked without repeated crashes");
  }

  /// The last quarter of the entities is deleted now and then.
  const std::size_t entity_count;
  /// By type.
  std::deque<store_model> stores;
  /// No acknowledged write may be lost, and no read may miss one.
  bool is_linearizable = false;
  /// All hosts of a shard may crash. The store keeps its states, or the shard refuses requests.
  bool may_lose_shards = false;
  /// Now and then an entity handles no message while it awaits a response.
  bool has_slow_entities = false;
  bool has_reminders = true;

private:
  /// For the requests of the final checks.
  static constexpr duration response_time_max = 1s;

  enum class result : std::uint8_t { open, answered, not_delivered, unknown };

  struct request {
    host origin = 0;
    std::string key;
    result is = result::open;
    bool is_seen = false;
    /// The state of the entity when it got this one.
    std::size_t before = 0;
    bool is_read = false;
    /// The number of writes in the state that it has left, and the most that any response for this
    /// entity had shown when it was sent.
    std::size_t writes = 0;
    std::size_t writes_acknowledged = 0;
    reminder_step step{};
    /// The connections whose end fails it.
    std::vector<std::pair<host, host>> ways{};
    /// The first write of the state that it has left or deleted; 0 for no state.
    std::size_t life = 0;
    bool deletes = false;
    bool is_rolled_back = false;
    /// Its state was started by a second cluster, so it may be stale, and may lose the merge.
    bool is_forked = false;
    time_point sent{};
    std::optional<duration> latency{};
  };

  struct actor : model_actor {
    using model_actor::model_actor;

    /// Who its node was when it began.
    member_ref began_as;
    /// The number of its job that has a worker or waits for one; 0 without a job.
    std::uint64_t job = 0;
    bool is_waking = false;
    time_point slice_ends{};
  };

  /// What one node has of the entities.
  struct part : process {
    [[nodiscard]] entity_core& core_of(const std::string& key) const {
      return *cores[type_of(key, cores.size())];
    }

    std::deque<entity_core> owned_cores;
    std::deque<actor_environment> environments;
    std::unique_ptr<scheduled_store> calls;
    std::unique_ptr<worker_pool> workers;
    std::map<std::string, actor> actors;
  };
  using action = std::function<void(part&)>;
  /// Each type is one client of the store scheduler.
  using type_index = detail::store_client_id;
  using typed_shard = std::pair<std::size_t, shard_id>;

  static std::size_t type_of(const std::string& key, std::size_t types) {
    return std::stoul(key) % types;
  }
  [[nodiscard]] typed_shard shard_with(const std::string& key) const {
    return {type_of(key, stores.size()), shard_of(key, cfg_.shards)};
  }
  [[nodiscard]] bool is_reported_lost(const std::string& key) const {
    return lost_shards_.contains(shard_with(key));
  }
  /// Has an operator accepted the loss of the entity's shard after the request `id`?
  [[nodiscard]] bool is_given_up(const std::string& key, std::size_t id) const {
    const auto accepted = accepted_losses_.find(shard_with(key));
    return accepted != accepted_losses_.end() && id < accepted->second;
  }
  void give_up(const typed_shard& shard) {
    accepted_losses_[shard] = requests_.size();
    std::erase_if(acknowledged_, [&](const auto& item) { return shard_with(item.first) == shard; });
  }
  [[nodiscard]] bool is_of_local_fault(const std::string& key) const {
    return std::stoul(key) >= entity_count;
  }
  [[nodiscard]] bool is_deletable(const std::string& key) const {
    return std::stoul(key) >= entity_count / 4 * 3 && !is_of_local_fault(key);
  }
  static std::size_t id_in(const entity_payload& what) { return model_request::of(what).id; }

  // -- nodes and connections ----------------------------------------------------------------------

  process& launch(host number, std::uint64_t seed) override {
    auto& self = parts_[number];
    const bool is_conditional = cfg_.store == store_kind::conditional;
    self.calls = std::make_unique<scheduled_store>(
        detail::store_scheduler::options{is_conditional && number % 2 == 0 ? 3U : 1U,
                                         is_conditional},
        seed);
    self.calls->set_member_count(host_count_);
    const auto wakeups = std::make_shared<detail::host_wakeups>();
    for (auto& store : stores) {
      auto config = cfg_;
      config.type = "type-" + std::to_string(self.cores.size());
      auto& core = self.owned_cores.emplace_back(std::move(config), policy_,
                                                 seed * stores.size() + self.cores.size(), wakeups);
      self.calls->add(core, store);
      self.cores.push_back(&core);
      self.environments.push_back({world_, wires_, number, core,
                                   [this, &self](const std::string& key) { schedule(self, key); },
                                   [this, &self](std::size_t id, const model_response& response) {
                                     reply(self, id, response);
                                   }});
    }
    self.workers = std::make_unique<worker_pool>(
        [=, this](duration after, auto call) { wires_.later(number, after, std::move(call)); });
    return self;
  }

  void on_exit(host number) override { parts_.erase(number); }

  void on_restart(host number) override {
    for (std::size_t id = 1; id < requests_.size(); ++id)
      if (requests_[id].origin == number && requests_[id].is == result::open)
        finish(id, result::unknown);
  }

  void send_any(host from) override {
    send(parts_.at(from), std::to_string(world_.random().below(entity_count)),
         world_.random().below(4) == 0);
  }

  [[nodiscard]] bool is_awaited(host number) const override {
    return std::any_of(open_.begin(), open_.end(), [&](const auto& way) {
      return !way.second.empty() && (way.first.first == number || way.first.second == number);
    });
  }

  void later(host number, duration after, action call) {
    wires_.later(number, after, [=, this, call = std::move(call)] { call(parts_.at(number)); });
  }

  void transmit(host from, host to, action call) {
    wires_.transmit(from, to, [=, this, call = std::move(call)] { call(parts_.at(to)); });
  }

  time_point run_actions(host number) override {
    auto& self = parts_.at(number);
    const auto has_actions = [](const entity_core* core) { return core->pending_actions() > 0; };
    for (bool has_started = true; has_started || std::ranges::any_of(self.cores, has_actions);) {
      for (type_index type = 0; type < self.cores.size(); ++type)
        for (auto& step : self.cores[type]->take_actions())
          std::visit([&](auto& alternative) { dispatch(self, type, alternative); }, step);
      has_started = start_store_call(self);
    }
    auto deadline = self.calls->next_deadline();
    for (const auto* core : self.cores)
      deadline = std::min(deadline, core->next_deadline());
    return deadline;
  }

  /// Only the actions that name no entity need the type.
  void dispatch(part& self, type_index type, auto& step) {
    if constexpr (requires { carry_out(self, type, step); })
      carry_out(self, type, step);
    else
      carry_out(self, step);
  }

  // -- requests -----------------------------------------------------------------------------------

  void send(part& from, const std::string& key, bool is_read) {
    is_read |= kept_deleted && kept_deleted->contains(key);
    requests_.push_back({from.number, key, result::open, false, 0, is_read, 0, acknowledged_[key]});
    requests_.back().sent = world_.now();
    from.core_of(key).send(key, std::make_unique<model_request>(requests_.size() - 1),
                           world_.now());
    settle(from);
  }

  void reply(const part& from, std::size_t id, result what) {
    const auto arrive = [=, this](const part&) {
      if (requests_[id].is != result::unknown)
        finish(id, what);
    };
    if (requests_[id].origin == from.number)
      return arrive(from);
    transmit(from.number, requests_[id].origin, arrive);
  }

  void reply(const part& from, std::size_t id, const model_response& response) {
    if (response.value || !response.was_delivered)
      return reply(from, id, response.value ? result::answered : result::not_delivered);
    const auto code = response.value.error().code;
    totals_.fenced += code != errc::timeout && code != errc::entity_failed ? 1U : 0U;
    reply(from, id, result::unknown);
  }

  void open(std::size_t id, host from, host to) {
    if (from != to && requests_[id].is == result::open)
      open_[requests_[id].ways.emplace_back(from, to)].insert(id);
  }

  void finish(std::size_t id, result what) {
    for (const auto& way : std::exchange(requests_[id].ways, {}))
      open_[way].erase(id);
    if (std::exchange(requests_[id].is, what) != result::open)
      report("request " + std::to_string(id) + " has two results");
    if (what == result::not_delivered && requests_[id].is_seen)
      report("request " + std::to_string(id) + " was refused after it came");
    auto& failures = requests_[id].is_rolled_back ? totals_.rolled_back : totals_.failed;
    ++(what == result::answered ? totals_.answered : failures);
    if (what != result::answered)
      return;
    auto& done = requests_[id];
    done.latency = world_.now() - done.sent;
    if (done.is_rolled_back)
      report("request " + std::to_string(id) + " has succeeded, although its handler has failed");
    if (done.is_forked) {
      ++totals_.forked;
      return;
    }
    if (is_deletable(done.key))
      return check_deletable(id);
    if (is_linearizable && done.writes < done.writes_acknowledged + (done.is_read ? 0 : 1))
      report("request " + std::to_string(id) + " has seen a stale state of entity " + done.key);
    acknowledged_[done.key] = std::max(acknowledged_[done.key], done.writes);
  }

  void check_deletable(std::size_t id) {
    const auto& done = requests_[id];
    if (const auto deleted = deleted_lives_.find(done.life);
        is_linearizable && deleted != deleted_lives_.end() && id >= deleted->second
        && !is_given_up(done.key, deleted->second - 1))
      report("request " + std::to_string(id) + " has seen a deleted state of entity " + done.key);
    totals_.deleted += done.deletes ? 1 : 0;
    if (done.deletes && kept_deleted)
      kept_deleted->insert(done.key);
    if (done.deletes && done.life != 0)
      deleted_lives_.try_emplace(done.life, requests_.size());
  }

  /// Two may run an entity if one was declared dead by mistake, or if they had no member in common.
  /// That has to end soon after they know and reach each other.
  void look_for_twin(const part& self, const std::string& key) {
    const auto& own = self.actors.at(key).began_as;
    for (const auto& [number, other] : parts_) {
      const auto twin = other.actors.find(key);
      if (number == self.number || twin == other.actors.end())
        continue;
      const auto& theirs = twin->second.began_as;
      const bool were_apart = disputed_.contains(own) || disputed_.contains(theirs)
                              || strangers_.contains(std::minmax(own, theirs));
      const auto since = std::max({last_cut_, self.calm_since, other.calm_since});
      const bool have_met = self.knows.contains(other.name) && other.knows.contains(self.name)
                            && world_.now() > since + 100ms;
      if (!were_apart || have_met)
        report("entity " + key + " runs on " + std::to_string(self.number) + " and "
               + std::to_string(number));
    }
  }

  [[nodiscard]] duration time_of(const std::map<std::string, duration>& slow_handlers,
                                 const std::string& key) {
    const auto found = slow_handlers.find(key);
    return found != slow_handlers.end() ? found->second : up_to(1500us);
  }

  /// Returns how long the actor keeps its worker. A wakeup takes effect at the start of that time,
  /// and any other input at its end.
  [[nodiscard]] duration begin_job(actor& entity) {
    entity.note_worker();
    const auto& context = entity.context();
    const auto* input = entity.next_input();
    entity.is_waking = input != nullptr && input->kind == detail::input_kind::wakeup;
    if (entity.is_waking) {
      const auto& turn = context.machine.turn();
      const bool resumes = turn.number() == 1 && turn.header().is_remembered;
      const auto fired = totals_.reminders_fired;
      entity.work();
      if (totals_.reminders_fired != fired)
        return time_of(handlers.reminder_time, context.id.key);
      totals_.resumed += resumes ? 1U : 0U;
      return {};
    }
    if (input == nullptr || context.facts(input->request).awaits_other)
      return {};
    return input->kind == detail::input_kind::request
               ? time_of(handlers.request_time, context.id.key)
               : up_to(1ms);
  }

  /// The entity waits for a worker, unless it `has_worker` and its time slice is not over.
  void schedule(part& self, const std::string& key, bool has_worker = false) {
    constexpr duration time_slice = 5ms;
    const auto found = self.actors.find(key);
    if (found == self.actors.end() || found->second.job != 0
        || found->second.next_input() == nullptr)
      return;
    const auto job = found->second.job = ++jobs_;
    const bool keeps_worker = has_worker && world_.now() < found->second.slice_ends;
    const auto find_actor = [&self, key, job] {
      const auto same = self.actors.find(key);
      return same != self.actors.end() && same->second.job == job ? &same->second : nullptr;
    };
    const auto begin = [=, this] {
      auto* entity = find_actor();
      if (entity != nullptr && !keeps_worker)
        entity->slice_ends = world_.now() + time_slice;
      return entity != nullptr ? begin_job(*entity) : duration{};
    };
    const auto end = [=, this, &self] {
      if (auto* entity = find_actor()) {
        if (!entity->is_waking)
          entity->work();
        entity->job = 0;
        schedule(self, key, true);
      }
    };
    worker_pool::job turn{begin, end};
    if (keeps_worker)
      self.workers->continue_with(std::move(turn));
    else
      self.workers->submit(std::move(turn));
  }

  // -- handlers -----------------------------------------------------------------------------------

  [[nodiscard]] static std::size_t last_write(const model_context& entity) {
    return entity.state.empty() ? 0 : std::stoul(entity.state);
  }

  /// Notes the shards that the survivors run, and returns `request::is_forked` for this turn.
  bool note_side(const model_context& entity) {
    if (second_cluster_.empty())
      return false;
    const auto shard = shard_with(entity.id.key);
    const bool is_on_founder = second_cluster_.contains(entity.environment.number);
    if (!is_on_founder && !world_.network.is_whole())
      replaceable_shards_.erase(shard);
    const auto last = last_write(entity);
    return replaceable_shards_.contains(shard)
           || (last == 0 ? is_on_founder
                         : last >= second_cluster_since_ && requests_[last].is_forked);
  }

  /// Makes the request or reminder `id` the last write of the entity's state.
  void apply_write(model_context& entity, std::size_t id) {
    requests_[id].life = entity.state.empty() ? id : requests_[last_write(entity)].life;
    entity.state = std::to_string(id);
  }

  /// A handler fails after its changes now and then.
  void write_or_delete(model_context& entity, std::size_t id) {
    auto& change = requests_[id];
    const auto choice =
        is_checking_ || is_of_local_fault(change.key) ? 99 : world_.random().below(100);
    const bool quits = choice >= 2 && choice < 10 && is_deletable(change.key);
    if (!quits)
      apply_write(entity, id);
    change_reminder(entity, id);
    change.is_rolled_back = choice < 3;
    change.deletes = quits && !change.is_rolled_back;
    if (choice == 0)
      entity.throw_exception();
    else if (change.is_rolled_back)
      entity.abort_turn();
    if (quits)
      entity.quit();
  }

  void set_reminder(model_context& entity, std::size_t id, wake_time delay) {
    requests_[id].step = {reminder_step::kind::set, id};
    (void)put_reminder(entity.turn().edit_header(),
                       {"only", wall() + delay, 0, std::to_string(id)});
  }

  void change_reminder(model_context& entity, std::size_t id) {
    if (const auto order = handlers.reminder_orders.extract(requests_[id].key))
      set_reminder(entity, id, (order.mapped() - world_.now()) / 1ms);
    if (is_of_local_fault(requests_[id].key))
      return;
    const auto choice = world_.random().below(64);
    if (choice > 4 || is_checking_ || !has_reminders || cfg_.store == store_kind::unconditional)
      return;
    const auto delay = static_cast<wake_time>(world_.random().below(choice == 1 ? 6000 : 200));
    if (choice > 0)
      return set_reminder(entity, id, delay);
    requests_[id].step = {reminder_step::kind::cancel, id};
    remove_reminder(entity.turn().edit_header(), "only");
  }

  void crash(host number) {
    world_.at(world_.now(), [=, this] {
      kill(number);
      handlers.crashed.push_back(number);
    });
  }

  void fire(model_context& entity, const model_message& reminder) {
    const auto& key = entity.id.key;
    entity.has_crashed_host = key == handlers.poisoned;
    if (entity.has_crashed_host)
      return crash(entity.environment.number);
    if (reminder.due > wall() || is_checking_)
      report("reminder " + reminder.values + " fires early, or only after a message");
    ++totals_.reminders_fired;
    handlers.unfired.erase(key);
    const auto before = last_write(entity);
    requests_.push_back({entity.environment.number,
                         key,
                         result::unknown,
                         true,
                         before,
                         false,
                         requests_[before].writes + 1,
                         0,
                         {reminder_step::kind::fire, std::stoul(reminder.values)}});
    requests_.back().is_forked = note_side(entity);
    apply_write(entity, requests_.size() - 1);
  }

  void check_arrival(const part& self, const std::string& key, std::size_t id) {
    const auto& entity = self.actors.at(key);
    look_for_twin(self, key);
    auto& what = requests_[id];
    if (std::exchange(what.is_seen, true) || what.is == result::not_delivered)
      report("request " + std::to_string(id) + " comes twice, or after it was refused");
    // Twins have no common order.
    auto& [last, last_handler] = last_seen_[{what.origin, key}];
    if (id < last && what.is == result::open && !disputed_.contains(entity.began_as)
        && !strangers_.contains(std::minmax(entity.began_as, last_handler)))
      report("request " + std::to_string(id) + " comes after " + std::to_string(last));
    if (!disputed_.contains(entity.began_as) && id > last) {
      last = id;
      last_handler = entity.began_as;
    }
  }

  void handle(model_context& entity, const model_message& message) override {
    if (message.kind == model_message::source::reminder)
      return fire(entity, message);
    const auto id = message.promise->request.value();
    check_arrival(parts_.at(entity.environment.number), entity.id.key, id);
    auto& current = requests_[id];
    current.before = last_write(entity);
    const auto& previous = requests_[current.before];
    current.writes = previous.writes + (current.is_read ? 0 : 1);
    current.life = previous.life;
    current.is_forked = note_side(entity);
    if (previous.is_rolled_back)
      report("entity " + entity.id.key + " has the change of a failed handler");
    if (has_slow_entities && !is_checking_ && world_.random().below(200) == 0) {
      const auto respond = entity.request(wait_mode::await, [](const model_response&) {});
      entity.after(up_to(1500ms), [respond] { respond({}); });
    }
    if (!current.is_read)
      write_or_delete(entity, id);
    entity.deliver(message.promise, {});
  }

  // -- the actions of the core --------------------------------------------------------------------

  void carry_out(part& self, type_index type, entity_action::send_control& step) {
    send_control(self, type, std::move(step));
  }

  void carry_out(part& self, const entity_action::forward& step) {
    const auto to = world_.number_of(step.to.id);
    const auto id = id_in(*step.message.payload);
    open(id, self.number, to);
    // If the next owner is lost, such a request ends with its timeout.
    if (step.message.header.is_inherited()) {
      open(id, requests_[id].origin, to);
      ++totals_.inherited;
    }
    // The core keeps its view during a recount, but a dead member has no connection any more.
    if (const auto* target = membership(self).table().find(step.to.id);
        target != nullptr && target->status() == member_status::dead)
      return break_connection(self.number, to);
    transmit(self.number, to, [=, this, header = step.message.header](part& other) {
      other.core_of(header.key)
          .receive({header, std::make_unique<model_request>(id)}, world_.now());
    });
  }

  void carry_out(part& self, type_index type, const entity_action::recall& step) {
    const std::pair way{self.number, world_.number_of(step.from.id)};
    transmit(way.first, way.second, [=, this, recall = step.request](part& other) {
      const auto messages = other.cores[type]->recall(recall);
      if (!messages)
        return;
      for (const auto& message : *messages)
        transmit(way.second, way.first,
                 [=, this, header = message.header, id = id_in(*message.payload)](part& origin) {
                   if (open_[way].erase(id) > 0)
                     origin.cores[type]->receive({header, std::make_unique<model_request>(id)},
                                                 world_.now());
                 });
      transmit(way.second, way.first, [this, type, number = recall.number](part& origin) {
        origin.cores[type]->recall_acknowledged(number, world_.now());
      });
    });
  }

  void carry_out(part& self, type_index type, const entity_action::notify& step) {
    const auto receiver = world_.number_of(step.to.id);
    wires_.send(self.number, receiver, [=, this, sender = self.name, notice = *step.notice] {
      parts_.at(receiver).cores[type]->receive(sender, notice, world_.now());
    });
  }

  void carry_out(part& self, const entity_action::reject& step) {
    reply(self, id_in(*step.message.payload), result::not_delivered);
  }

  static void carry_out(part&, const entity_action::respond& step) {
    model_output::release(*step.payload, step.failure);
  }

  void carry_out(part& self, type_index type, entity_action::activate& step) {
    const auto record = decode_record(step.state).value();
    auto& entity =
        self.actors.try_emplace(step.key, self.environments[type], *this, step).first->second;
    entity.began_as = self.name;
    if (is_checking_ && was_active_.insert(step.key).second && record.is_remembered)
      report("entity " + step.key + " is remembered, and was not reactivated");
    look_for_twin(self, step.key);
    auto& last = last_host_.try_emplace(step.key, self.number).first->second;
    if (std::exchange(last, self.number) != self.number)
      ++totals_.moves;
  }

  void carry_out(part& self, entity_action::deliver& step) {
    const auto key = step.message.header.key;
    self.actors.at(key).execute(step);
    schedule(self, key);
  }

  void carry_out(part& self, const entity_action::wake& step) {
    self.actors.at(step.key).execute(step);
    later(self.number, up_to(2ms), [=, this](part& same) { schedule(same, step.key); });
  }

  void carry_out(part& self, const entity_action::passivate& step) {
    self.actors.at(step.key).execute(step);
    later(self.number, 2ms + up_to(3ms), [=, this](part& same) { schedule(same, step.key); });
  }

  void carry_out(part& self, const entity_action::reap& step) {
    auto unread = self.actors.at(step.key).take_unread();
    self.actors.erase(step.key);
    self.core_of(step.key).reaped(step.key, std::move(unread), world_.now());
  }

  /// The store acts after one delay, and its result arrives after another. A node may freeze or die
  /// in either.
  bool start_store_call(const part& self) {
    const auto call = self.calls->start(world_.now());
    if (!call)
      return false;
    const duration limit = first_attempts_of(call->lane) == detail::store_lane::write ? 5ms : 2ms;
    const auto verdict = server.admit(*call, world_.random().below(2) == 0, world_.now());
    if (verdict.commits_at != never && cfg_.store == store_kind::conditional)
      for (const auto& exchange : call->exchanges)
        if (const auto* batch = std::get_if<detail::write_request>(&exchange.request))
          stores[exchange.client].commit_at(verdict.commits_at, batch->writes);
    later(self.number, up_to(limit) + verdict.takes, [=, this](const part& caller) {
      if (verdict.fails)
        scheduled_store::time_out(*call);
      else
        caller.calls->execute(*call);
      later(caller.number, up_to(limit),
            [=, this](const part& same) { same.calls->finish(*call, world_.now()); });
    });
    return true;
  }

  void carry_out(part& self, type_index type, const entity_action::offer& step) {
    self.calls->offer(type, step, world_.now());
  }

  void carry_out(part& self, type_index type, const entity_action::poll& step) {
    self.calls->offer(type, step, world_.now());
  }

  void carry_out(part&, type_index type, const entity_action::write_finally& step) {
    (void)stores[type].write(step.writes);
  }

  void carry_out(part& self, const entity_action::abandon& step) {
    if (step.key != std::to_string(entity_count))
      report("entity " + step.key + " is abandoned, although it reacts");
    self.actors.at(step.key).abandon();
  }

  void carry_out(part&, type_index type, const entity_action::report_loss& step) {
    for (const auto shard : step.shards)
      lost_shards_.emplace(type, shard);
    if (!is_accepting_)
      return;
    for (const auto shard : step.shards)
      give_up({type, shard});
  }

  static void carry_out(part&, const entity_action::warn&) {}
  static void carry_out(part&, const entity_action::release_shard&) {}
  static void carry_out(part&, const entity_action::report_side&) {}
  static void carry_out(part&, const entity_action::report_refusal&) {}
  // These need a transactional store (simulator/entities/effects/).
  static void carry_out(part&, const entity_action::deliver_durable&) {}
  static void carry_out(part&, const entity_action::replay&) {}
  static void carry_out(part&, const entity_action::suspend&) {}
  static void carry_out(part&, const entity_action::resume&) {}
  static void carry_out(part&, const entity_action::hint&) {}
  static void carry_out(part&, const entity_action::start_call&) {}

  const entity_config cfg_;
  const partition_policy policy_;
  const std::size_t host_count_;
  std::map<host, part> parts_;
  /// The types and shards of all loss events.
  std::set<typed_shard> lost_shards_;
  /// The requests that one node has sent to another.
  std::map<std::pair<host, host>, std::set<std::size_t>> open_;
  std::vector<request> requests_{1};
  /// By origin and entity: the newest request that has run, and its host.
  std::map<std::pair<host, std::string>, std::pair<std::size_t, member_ref>> last_seen_;
  std::map<std::string, host> last_host_;
  /// The most writes that a response has shown, by entity.
  std::map<std::string, std::size_t> acknowledged_;
  /// By `request::life`: the first request after the deletion was acknowledged.
  std::map<std::size_t, std::size_t> deleted_lives_;
  /// By type and shard: the first request after an operator has last accepted its loss.
  std::map<typed_shard, std::size_t> accepted_losses_;
  /// The first request beside the second cluster.
  std::size_t second_cluster_since_ = 0;
  /// The survivors beside a second cluster may have no copy of these shards. The merge then gives
  /// them the states of the second cluster, without a report.
  std::set<typed_shard> replaceable_shards_;
  bool is_accepting_ = false;
  std::size_t accepted_crashes_ = 0;
  std::uint64_t jobs_ = 0;
  /// The cluster has been calm and without messages for long. These entities were active then.
  bool is_checking_ = false;
  std::set<std::string> was_active_;
  entity_totals totals_;
};

entity_config config_for(entity_schedule which, std::size_t shards, random_source& random) {
  using enum entity_schedule;
  entity_config cfg;
  cfg.shards = shards;
  cfg.idle = random.below(2) == 0 ? 30ms : 2min;
  cfg.running_max = random.below(3) == 0 ? 4 : cfg.running_max;
  cfg.mailbox_max = 256;
  cfg.request_age_max = 5s;
  cfg.replicas = which == shifting || which == restarts ? 2
                 : which == single_deaths || which == majority || which == outages
                     ? 1
                     : random.below(3);
  const auto storage = which == outages ? 5 : random.below(6);
  if (storage < 2) {
    cfg.store = store_kind::conditional;
    cfg.replicas = 0;
  } else if (storage < 4 && which != shifting && which != restarts) {
    // An unconditional store needs a single owner, so it gets no wrong suspicions.
    const bool has_one_owner = which == orderly || which == single_deaths;
    cfg.store = storage == 3 && has_one_owner ? store_kind::unconditional : store_kind::conditional;
    cfg.save_after = 50ms;
  }
  cfg.remember = cfg.store != store_kind::unconditional && random.below(4) == 0;
  cfg.restart_on_exception = random.below(2) == 0;
  vary_placement(cfg, random);
  return cfg;
}

} // namespace

entity_totals run_entities(simulator& nodes, entity_schedule which, const entity_scale& scale) {
  using enum entity_schedule;
  auto cfg = config_for(which, scale.shards, nodes.random());
  if (scale.weaken != nullptr)
    scale.weaken(cfg);
  const auto policy = policy_for(which, cfg, nodes.random());
  const auto seeds = which == outages
                         ? std::make_unique<seeded_nodes>(nodes, scale.hosts, scale.arrangement)
                         : nullptr;
  const bool has_started = start_cluster(nodes, which, policy, scale.hosts, seeds.get());
  if (scale.founds_at_once) {
    nodes.cfg.bootstrap_expect = 1;
    nodes.with_state_dir = false;
  }
  entity_world all{nodes, cfg, policy, scale};
  all.arranged_seeds = seeds.get();
  all.is_linearizable = cfg.is_write_through() || which == orderly || which == single_deaths
                        || which == shifting || which == restarts || which == outages;
  all.may_lose_shards = which == outages;
  for (auto& store : all.stores)
    store.has_hard_faults = which != orderly;
  all.has_slow_entities = cfg.running_max >= all.entity_count;
  if (!has_started)
    all.report("the cluster does not start");
  all.changes_shares = scale.changes_shares;
  run_schedule(nodes, all, which);
  all.changes_shares = false;
  const auto result = all.check();
  if (which == orderly && result.failed > 0)
    all.report(std::to_string(result.failed) + " requests have failed");
  all.suffer_local_fault();
  return result;
}

std::vector<placement_cost> run_placement(simulator& nodes, const entity_scale& scale,
                                          bool is_write_through) {
  entity_config cfg;
  cfg.shards = scale.shards;
  cfg.store = is_write_through ? store_kind::conditional : store_kind::none;
  cfg.replicas = is_write_through ? 0 : 1;
  entity_world all{nodes, cfg, partition_policy::everybody, scale};
  all.is_linearizable = true;
  all.has_reminders = false;
  for (auto& store : all.stores)
    store.has_faults = false;
  auto costs = measure_placement(nodes, all, 2 * all.entity_count);
  if (const auto failed = all.check().failed; failed > 0)
    all.report(std::to_string(failed) + " requests have failed");
  return costs;
}

entity_totals run_entities_and_lose(simulator& nodes, const std::vector<std::uint32_t>& victims) {
  entity_config cfg;
  cfg.shards = 16;
  cfg.replicas = 1;
  entity_world all{nodes, cfg, partition_policy::everybody, {}};
  all.is_linearizable = true;
  all.settle_down();
  all.run(3s, 5ms);
  for (const auto victim : victims)
    all.lose_host(victim);
  all.run(3s, 20ms);
  nodes.network.loss = 0; // The last reads have one second.
  return all.check();
}

} // namespace caf_gossip::test
