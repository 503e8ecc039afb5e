#include "actors/entities/entity_kinds.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <utility>

#include <caf/actor_config.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/make_actor.hpp>
#include <caf/message_handler.hpp>
#include <caf/monitorable_actor.hpp>
#include <caf/send.hpp>

#include "actors/directory/actor_directory.hpp"
#include "actors/entities/entity_kind.hpp"
#include "actors/error.hpp"
#include "actors/module/module.hpp"
#include "actors/type_ids.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/state/store/key.hpp"

namespace caf_gossip {

namespace {

/// What users hold, and what members publish that run the entities. It has no mailbox, and does not
/// end with an actor that is linked to it, because everybody needs it.
class entity_door final : public caf::monitorable_actor {
public:
  entity_door(caf::actor_config& cfg, std::shared_ptr<entity_kind> kind)
      : caf::monitorable_actor(cfg), kind_(std::move(kind)) {}

  void enqueue(caf::mailbox_element_ptr what, caf::execution_unit* ctx) override {
    kind_->take(std::move(what), ctx);
  }
  [[nodiscard]] std::set<std::string> message_types() const override {
    return kind_->type().interface;
  }
  [[nodiscard]] const char* name() const override { return "caf_gossip.entity_door"; }

private:
  const std::shared_ptr<entity_kind> kind_;
};

/// Tells one kind of members and time, and publishes its door unless this node leaves.
class entity_manager final : public caf::event_based_actor {
public:
  entity_manager(caf::actor_config& cfg, std::shared_ptr<entity_kind> kind,
                 caf::strong_actor_ptr door)
      : caf::event_based_actor(cfg),
        node_(cluster::of(system())),
        kind_(std::move(kind)),
        door_(std::move(door)) {}

  void on_exit() override {
    std::exchange(kind_, nullptr)->close();
    door_ = nullptr;
    handing_over_.clear();
  }
  [[nodiscard]] const char* name() const override { return "caf_gossip.entity_manager"; }

protected:
  caf::behavior make_behavior() override {
    node_.subscribe<member_status_changed, startup, shutdown>(this);
    (void)node_.watch(gate_name, this);
    (void)node_.watch(door_name(kind_->name()), this);
    return {
        [this](const member_status_changed& what) {
          if (what.to == member_status::leaving)
            kind_->drive(context(),
                         [&](entity_core& core, time_point) { core.left(what.member.id); });
          look();
        },
        [this](const startup&) { look(); },
        [this](const shutdown&) { look(); },
        [this](const actor_up&) { look(); },
        [this](const actor_down&) { look(); },
        [this](caf::timespan when, caf::atom_value what) {
          scheduled_send(this, time_point{when}, what);
        },
        [this](caf::tick_atom) { look(); },
        [this](const hand_over&) -> caf::result<void> {
          const auto run = node_.self().incarnation;
          const bool is_first = std::exchange(leaving_, run) != run;
          kind_->drive(context(), [&](entity_core& core, time_point now) {
            if (is_first)
              core.begin_leave(cluster_module::of(system())->status()->leave_timeout, now);
            else // The farewell must not wait for that.
              core.await_letters(now);
          });
          if (handing_over_.empty())
            send(this, caf::flush_atom::value);
          look();
          return handing_over_.emplace_back(make_response_promise<void>());
        },
        [this](caf::flush_atom) { look_whether_empty(); },
        [this](caf::update_atom) { publish_census(); },
    };
  }

private:
  void look() {
    auto& directory = *cluster_module::of(system())->directory();
    const bool is_host = kind_->type().make && leaving_ != node_.self().incarnation;
    if (is_host && !is_published_)
      is_published_ =
          directory.publish(door_name(kind_->name()), door_, kind_->type().interface).has_value();
    else if (!is_host && std::exchange(is_published_, false))
      (void)directory.withdraw(door_name(kind_->name()), door_);
    kind_->look(context());
  }

  void look_whether_empty() {
    constexpr std::chrono::milliseconds pause{5};
    bool is_empty = leaving_ != node_.self().incarnation; // Nobody waits for an earlier run.
    kind_->drive(context(),
                 [&](const entity_core& core, time_point) { is_empty |= core.is_empty(); });
    if (!is_empty)
      return delayed_send(this, pause, caf::flush_atom::value);
    for (auto& answer : std::exchange(handing_over_, {}))
      fulfil(answer);
  }

  void publish_census() {
    auto now = to_bytes(kind_->census()).value_or(byte_buffer{});
    if (node_.get_map_state(census_key, kind_->name()).value_or(std::nullopt) != now)
      (void)node_.set_map_state(census_key, kind_->name(), std::move(now));
  }

  cluster node_;
  std::shared_ptr<entity_kind> kind_;
  caf::strong_actor_ptr door_;
  bool is_published_ = false;
  /// The incarnation of this node that leaves. It may start again.
  std::optional<std::uint64_t> leaving_;
  std::vector<void_promise> handing_over_;
};

class storekeeper final : public caf::event_based_actor {
public:
  using caf::event_based_actor::event_based_actor;

  /// In tests CAF's clock lets time pass, and everything runs on one thread.
  static caf::actor in(caf::actor_system& sys) {
    if (get_or(sys.config(), "scheduler.policy", caf::atom("")) == caf::atom("testing"))
      return sys.spawn<storekeeper, caf::hidden>();
    return sys.spawn<storekeeper, caf::hidden + caf::detached>();
  }

protected:
  caf::behavior make_behavior() override {
    return {[](const directory_call& call) { call.what(); }};
  }
};

expected<void> check_entities(const config& node, const std::string& name,
                              const entity_kind_type& type, const entity_options& how) {
  const auto wrong = [&](const std::string& what) {
    return fail(errc::invalid_argument, "entities called " + in_quotes(name) + ": " + what);
  };
  if (name.empty() || !check_actor_name(name) || !check_actor_name(door_name(name)))
    return wrong("allowed are names of 1 to 242 bytes without control characters");
  if (how.idle.count() <= 0 || how.wait.count() <= 0 || how.save_after.count() < 0)
    return wrong("`idle` and `wait` must be 1ms or more, and `save_after` 0ms or more");
  if (constexpr auto least = 2 * placement::batch_bytes;
      type.make && node.actors_message_bytes_max < least)
    return wrong("they need a gossip.actors-message-bytes-max of " + std::to_string(least)
                 + " or more");
  if (how.running_max == 0 || how.states_max == 0)
    return wrong("`running_max` and `states_max` must be 1 or more");
  if (type.make && !type.is_portable && (how.copies > 0 || how.store))
    return wrong("`copies` and `store` need a state that has an `inspect`");
  return {};
}

void take_from_member(caf::event_based_actor* gate, actor_directory& directory,
                      const placement_head& head, slot_message what) {
  if (const auto kind = directory.entities().find(head.kind))
    return kind->drive(gate->context(), [&](entity_core& core, time_point now) {
      core.receive(head.from, std::move(what), now);
    });
  const auto view = view_for_entities(gate->system(), head.kind);
  const auto members = view.living();
  const auto gates = directory.index().find(gate_name);
  const auto asker = std::find_if(gates->begin(), gates->end(),
                                  [&](const auto& one) { return one->member.id == head.from.id; });
  const auto& self = view.roster->self;
  if (auto answer = placement::answer_without_slots(head.from, what, members);
      answer && asker != gates->end())
    tell_gate(**asker, head.kind, {{self.id, self.incarnation, {}}, head.from, std::move(*answer)},
              gate->context());
}

} // namespace

expected<caf::strong_actor_ptr> entity_kinds::add(caf::actor_system& sys, const std::string& name,
                                                  entity_kind_type type,
                                                  const entity_options& how) {
  auto& module = *cluster_module::of(sys);
  auto fits = check_entities(*module.status(), name, type, how);
  if (const auto doors = module.directory()->index().find(door_name(name));
      fits && !type.make && !doors->empty())
    fits = module.directory()->find(door_name(name), type.interface).map([](const auto&) {});
  if (!fits)
    return tl::unexpected<error>{fits.error()};
  const std::lock_guard guard{mutex_};
  if (const auto known = all_.find(name); known != all_.end()) {
    if (type.make)
      return fail(errc::already_started,
                  "this node has entities called " + in_quotes(name) + " already");
    return check_interface(name, known->second.what->type().interface, type.interface).map([&] {
      return known->second.door;
    });
  }
  const auto keeper = type.make && how.store ? storekeeper::in(sys) : caf::actor{};
  const auto what = std::make_shared<entity_kind>(sys, name, std::move(type), how);
  caf::actor_config cfg;
  auto door = caf::make_actor<entity_door, caf::strong_actor_ptr>(sys.next_actor_id(), sys.node(),
                                                                  &sys, cfg, what);
  const auto manager = sys.spawn<entity_manager, caf::hidden + caf::lazy_init>(what, door);
  what->open({door, manager, keeper});
  what->look(nullptr); // So `owner` knows the hosts at once.
  all_.emplace(name, entry{what, door, manager});
  module.add(manager);
  if (keeper)
    module.add(keeper);
  caf::anon_send(manager, caf::tick_atom::value);
  return door;
}

std::shared_ptr<entity_kind> entity_kinds::find(const std::string& name) const {
  const std::lock_guard guard{mutex_};
  const auto found = all_.find(name);
  return found == all_.end() ? nullptr : found->second.what;
}

std::vector<entity_kinds::entry> entity_kinds::all() const {
  std::vector<entry> result;
  const std::lock_guard guard{mutex_};
  result.reserve(all_.size());
  for (const auto& [name, one] : all_)
    result.push_back(one);
  return result;
}

void entity_kinds::clear() {
  std::map<std::string, entry> gone;
  const std::lock_guard guard{mutex_};
  gone.swap(all_);
}

caf::message_handler entity_handlers(caf::event_based_actor* gate,
                                     const std::weak_ptr<actor_directory>& directory) {
  const auto take = [=](const placement_head& head, slot_message what) {
    if (const auto found = directory.lock(); found && cluster_module::of(gate->system()) != nullptr)
      take_from_member(gate, *found, head, std::move(what));
  };
  const auto kind_of = [directory](const placement_head& head) {
    const auto found = directory.lock();
    return found ? found->entities().find(head.kind) : nullptr;
  };
  return {[=](const placement_head& head, const letter_recall& which) {
            if (const auto kind = kind_of(head))
              kind->give_back(which, gate->current_sender(), gate->context());
          },
          [=](const placement_head& head, letters_recalled which) {
            if (const auto kind = kind_of(head))
              kind->drive(gate->context(), [&](entity_core& core, time_point now) {
                core.recalled(which.number, now);
              });
          },
          [take](const placement_head& head, slot_change& what) { take(head, std::move(what)); },
          [take](const placement_head& head, slots_copied& what) { take(head, std::move(what)); },
          [take](const placement_head& head, slot_claim& what) { take(head, std::move(what)); },
          [take](const placement_head& head, slot_grant& what) { take(head, std::move(what)); },
          [take](const placement_head& head, slot_contents& what) { take(head, std::move(what)); },
          [take](const placement_head& head, const slot_echo& what) { take(head, what); }};
}

} // namespace caf_gossip
