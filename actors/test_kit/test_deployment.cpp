#include "actors/test_kit/test_deployment.hpp"

#include <algorithm>
#include <cstddef>
#include <map>
#include <utility>

#include <caf/settings.hpp>

#include "actors/cluster/module/options.hpp"
#include "actors/cluster/serialization/node_identity.hpp"
#include "actors/entities/activation/entity_activation.hpp"
#include "actors/entities/hosts/published_share.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/entity_core.hpp"
#include "caf_gossip/membership/member_roster.hpp"

namespace caf_gossip::detail {

namespace {

/// Covers the suspicion of a member, a scan of the inboxes, and a host that gives up its shards
/// because it cannot use the store. These depend on polls, so no time is skipped meanwhile.
constexpr std::chrono::seconds reaction_time{15};
/// The same for a partition, in which an isolated node waits for `isolation-timeout`.
constexpr std::chrono::seconds partition_reaction_time{45};

/// The virtual clock counts from `virtual_epoch`, and its timers need room before they overflow.
constexpr std::chrono::sys_days earliest_start = std::chrono::year{2020} / 1 / 2;
constexpr std::chrono::sys_days start_limit = std::chrono::year{2100} / 1 / 1;

time_point start_time(const test_options& options) {
  if (options.start && (*options.start < earliest_start || *options.start >= start_limit))
    throw test_failure{"test_options::start must be from 2020-01-02 to 2099-12-31"};
  if (options.start)
    return time_point{options.start->time_since_epoch() - virtual_epoch};
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  const std::chrono::seconds unit = options.seed ? std::chrono::days{1} : std::chrono::seconds{1};
  return time_point{now - now % unit - virtual_epoch};
}

void add_caller_role(caf::actor_system_config& cfg) {
  constexpr std::size_t roles_max = 8; // That of the setting.
  auto settings = read_config(cfg);
  if (!settings) // The node's start reports the error.
    return;
  auto& roles = settings->roles;
  roles.resize(std::min(roles.size(), roles_max - 1));
  roles.emplace_back(test_caller_role);
  caf::put(cfg.content, "gossip.roles", roles);
}

class scoped_flag {
public:
  explicit scoped_flag(bool& flag) : flag_(flag) { flag_ = true; }
  ~scoped_flag() { flag_ = false; }
  scoped_flag(const scoped_flag&) = delete;
  scoped_flag& operator=(const scoped_flag&) = delete;

private:
  bool& flag_;
};

std::string turn_text(caf::scheduled_actor& actor) {
  const auto activation = entity_activation::of(&actor);
  if (!activation)
    return "a turn of actor " + std::string{actor.name()};
  const auto region = (*activation)->weak_region().lock();
  return "a turn of entity " + region->name() + " "
         + region->reports().printed_id((*activation)->key());
}

} // namespace

test_deployment::test_deployment(host_setup setup, test_options options)
    : virtual_world(start_time(options)),
      options_(std::move(options)),
      database_([this] { return time_of_day(); }),
      seeds_(options_.seed.value_or(std::random_device{}())) {
  setups_.push_back(std::move(setup));
  machines_.push_back({"caller", at(0)});
}

// NOLINTNEXTLINE(bugprone-exception-escape): a test cannot continue after a failed teardown
test_deployment::~test_deployment() {
  plan_.end();
  options_.strict = false;
  strict_ = {}; // It holds actor handles.
  for (auto& process : processes_)
    process.kill();
  for (auto& process : processes_)
    process.terminate();
}

std::chrono::system_clock::time_point test_deployment::time_of_day() const {
  return std::chrono::system_clock::time_point{virtual_time_of_day(now())};
}

test_deployment::machine& test_deployment::host(const node_id& name) {
  std::string names;
  for (auto* candidate : hosts()) {
    if (candidate->name == name)
      return *candidate;
    names += " " + candidate->name;
  }
  throw test_failure{in_quotes(name) + " is not a host; expected one of:" + names};
}

test_deployment::machine& test_deployment::running_host(const node_id& name) {
  auto& found = host(name);
  if (!found.is_running())
    throw test_failure{in_quotes(name) + " is not running; call restart first"};
  return found;
}

std::vector<test_deployment::machine*> test_deployment::hosts() {
  std::vector<machine*> result;
  for (auto& candidate : machines_)
    if (candidate.setup != nullptr)
      result.push_back(&candidate);
  return result;
}

test_deployment::machine& test_deployment::add_host() {
  const auto number = machines_.size();
  const auto name = "host-" + std::to_string(number);
  disks_.format(name);
  machines_.push_back({name, at(number), &setups_.front(), nullptr, caller().fault});
  apply_partitions();
  return machines_.back();
}

void test_deployment::configure(const machine& target, caf::actor_system_config& cfg) const {
  const bool is_host = target.setup != nullptr;
  if (is_host)
    caf::put(cfg.content, "gossip.state-dir", disks_.path(target.name).string());
  if (options_.configure)
    options_.configure(cfg);
  if (options_.configure_host)
    options_.configure_host(target.name, cfg);
  if (!is_host)
    add_caller_role(cfg);
}

void test_deployment::launch(machine& target) {
  const scoped_flag launching{is_in_lifecycle_call_};
  const test_hooks hooks{[this] { return seeds_(); },
                         [this](const std::string& text) { strict_.report(text); },
                         [&](const std::string& text) { count_step(target.name, text); },
                         [this](const span_record& span) { spans_.add(span); }};
  auto& process = processes_.emplace_back(
      *this, target.name, target.address,
      [&](caf::actor_system_config& cfg) { configure(target, cfg); }, hooks);
  target.process = &process;
  const auto fault = [&] {
    needs_check_ = true;
    return process.is_running() && !plan_.is_crashing(target.name) ? target.fault
                                                                   : store_fault::unavailable;
  };
  const auto on_write = [&] {
    writer_ = &target;
    count_step(target.name, "a commit, before its acknowledgment", true);
  };
  const auto on_lease = [this](duration term) { skipper_.hold_until(now() + term); };
  try {
    if (target.setup != nullptr)
      (*target.setup)(process.system(), database_.connect({fault, on_lease, on_write}));
    if (const auto started = process.facade().start();
        !started && started.error().code != errc::already_started)
      throw test_failure{target.name + " cannot start: " + started.error().text};
  } catch (const tl::bad_expected_access<error>& failure) { // Its own text names no cause.
    process.kill();
    throw test_failure{target.name + " cannot start: " + failure.error().text};
  } catch (...) {
    process.kill();
    throw;
  }
}

void test_deployment::start(const std::vector<machine*>& targets) {
  expect_changes();
  for (auto* target : targets)
    launch(*target);
  await_stable();
}

void test_deployment::stop(machine& target) {
  expect_changes();
  const auto stopped = [&] {
    const scoped_flag stopping{is_in_lifecycle_call_};
    return target.process->facade().stop();
  }();
  target.process->kill();
  await_stable();
  value_or_test_failure(stopped);
}

bool test_deployment::run_job(virtual_scheduler& scheduler) {
  if (!options_.strict.value_or(false) && !plan_.is_counting())
    return virtual_world::run_job(scheduler);
  auto* const actor = dynamic_cast<caf::scheduled_actor*>(next_job(scheduler));
  const caf::strong_actor_ptr keeps_actor{actor != nullptr ? actor->ctrl() : nullptr};
  auto* const entity = dynamic_cast<entity_body*>(actor);
  // The library's own actors are hidden.
  const bool is_turn =
      entity != nullptr ? !strict_.is_passivating(*entity)
                        : actor != nullptr && actor->getf(caf::abstract_actor::is_registered_flag);
  writer_ = nullptr;
  if (!virtual_world::run_job(scheduler))
    return false;
  if (writer_ != nullptr)
    count_step(writer_->name, "the acknowledgment of a commit");
  if (is_turn && plan_.is_counting())
    count_step(cluster::of(actor->system()).self().id, turn_text(*actor));
  if (entity != nullptr && options_.strict.value_or(false)) {
    needs_check_ = true;
    strict_.after_job(*entity);
  }
  if (plan_.take_due_fault())
    inject(*plan_.fault());
  return true;
}

void test_deployment::count_step(const node_id& node, std::string action, bool is_unacknowledged) {
  if (!plan_.is_counting() || is_in_lifecycle_call_)
    return;
  test_step step{node, std::move(action), is_unacknowledged};
  for (const auto* candidate : hosts())
    if (candidate->is_running())
      step.running_hosts.push_back(candidate->name);
  plan_.count(std::move(step));
}

void test_deployment::inject(const planned_fault& fault) {
  auto targets = hosts();
  std::erase_if(targets, [&](const machine* candidate) {
    return !candidate->is_running() || !fault.affects(candidate->name);
  });
  for (auto* target : targets) {
    if (fault.kind == host_fault::stop)
      stop(*target);
    else
      target->process->kill();
  }
  await_stable();
  start(targets);
}

bool test_deployment::on_idle() {
  if (!options_.strict.value_or(false))
    return false;
  if (strict_.passivate_postponed())
    return true;
  if (std::exchange(needs_check_, false))
    check_messages();
  if (!is_in_lifecycle_call_)
    strict_.throw_defects();
  return false;
}

void test_deployment::check_messages() {
  std::vector<std::shared_ptr<shard_region>> regions;
  for (const auto* candidate : hosts())
    if (candidate->is_running())
      for (auto& region : candidate->process->regions())
        regions.push_back(std::move(region));
  strict_.check_messages(regions, database_);
}

bool test_deployment::is_stable() {
  const auto running = std::ranges::count_if(machines_, &machine::is_running);
  std::map<std::string, std::size_t> missing_shards;
  for (const auto& node : machines_) {
    if (!node.is_running())
      continue;
    if (const auto facade = node.process->facade(); !facade.is_joined()
                                                    || std::ssize(facade.members()) != running
                                                    || !node.process->has_loaded_tables())
      return false;
    for (const auto& region : node.process->regions()) {
      if (!region->type().make)
        continue;
      entity_census stats;
      region->decide([&](const entity_core& core, time_point) { stats = core.stats(); });
      const bool may_own_none =
          region->is_admitted() && !detail::published_shares(node.process->facade()).empty();
      const auto placed = stats.slots + stats.lost_shards;
      if ((placed == 0 && !may_own_none) || !stats.coming.empty() || !stats.going.empty())
        return false;
      missing_shards.try_emplace(region->name(), region->config().shards).first->second -= placed;
    }
  }
  return std::ranges::all_of(missing_shards, [](const auto& type) { return type.second == 0; });
}

void test_deployment::expect_changes() {
  skipper_.hold_until(now() + reaction_time);
}

void test_deployment::await_stable() {
  constexpr std::chrono::milliseconds check_interval{50};
  const auto end = now() + reaction_time;
  expect_changes();
  do
    advance(check_interval);
  while (now() + check_interval < end && !is_stable());
  advance(check_interval); // Gossip has yet to announce a host that has just taken its shards.
}

void test_deployment::set_store_fault(machine* target, std::optional<store_fault> fault) {
  for (auto& node : machines_)
    if (target == nullptr || target == &node)
      node.fault = fault;
  expect_changes();
}

void test_deployment::partition(const std::vector<machine*>& side) {
  last_side_ = side.empty() ? 0 : last_side_ + 1;
  for (auto* node : side.empty() ? hosts() : side)
    node->side = last_side_;
  apply_partitions();
  skipper_.hold_until(now() + partition_reaction_time);
}

void test_deployment::apply_partitions() {
  wires->black_holes.clear();
  for (const auto& from : machines_)
    for (const auto& to : machines_) {
      if (from.side == to.side) {
        network.mend(from.address, to.address);
        continue;
      }
      network.cut(from.address, to.address);
      wires->cut(caf_node_of(from.name), caf_node_of(to.name));
      wires->black_holes.emplace(caf_node_of(from.name), caf_node_of(to.name));
    }
}

time_point test_deployment::next_stop(time_point end) {
  const auto next = virtual_world::next_stop(end);
  if (!skipper_.may_skip(now()))
    return next;
  auto work = never;
  for (const auto& node : machines_)
    if (node.is_running())
      work = std::min(work, node.process->next_work());
  return std::max(next, skipper_.skip(now(), work, end));
}

} // namespace caf_gossip::detail
