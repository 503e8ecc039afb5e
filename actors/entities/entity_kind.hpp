/// The shell of the core of one kind of entities: gives it what happens, and carries out its steps.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <caf/actor.hpp>
#include <caf/fwd.hpp>
#include <caf/message_priority.hpp>

#include "actors/directory/name_index.hpp"
#include "actors/messages.hpp"
#include "caf_gossip/entities/entity_core.hpp"
#include "caf_gossip/entity_options.hpp"

namespace caf_gossip {

class actor_wire;
class cluster_module;

/// Returns what a node knows of the members, and of who runs this kind.
[[nodiscard]] entity_view view_for_entities(caf::actor_system& sys, const std::string& kind);

/// Sends a message of the placement to the gate of a member.
void tell_gate(const listed_actor& gate, const std::string& kind, entity_step::tell what,
               caf::execution_unit* ctx);

/// Thread-safe. Whoever has something for the core calls it, and carries out what follows.
class entity_kind final : public std::enable_shared_from_this<entity_kind> {
public:
  /// Those that work for it.
  struct staff {
    /// Gets the messages of users and those of other nodes.
    caf::strong_actor_ptr door;
    /// Lets time pass.
    caf::actor manager;
    /// Calls the store, if there is one.
    caf::actor storekeeper;
  };

  entity_kind(caf::actor_system& sys, std::string name, entity_kind_type type, entity_options how);

  /// Before all other calls.
  void open(staff actors) { staff_ = std::move(actors); }
  /// Ends all entities, and everything that refers to this object.
  void close();

  /// Calls `with(core, now)` under the lock, unless this is closed.
  template <class F>
  void drive(caf::execution_unit* ctx, const F& with) {
    std::unique_lock guard{mutex_};
    if (!core_)
      return;
    with(*core_, now());
    settle(guard, ctx);
  }

  /// What has come to the door.
  void take(caf::mailbox_element_ptr what, caf::execution_unit* ctx);
  /// The door `to` of another process recalls its letters.
  void give_back(const letter_recall& which, const caf::strong_actor_ptr& to,
                 caf::execution_unit* ctx);
  /// Members have come or gone, or time has passed.
  void look(caf::execution_unit* ctx);

  /// Both only within `drive`. An entity has ended; states are lost.
  void forget(entity_seat seat) { entities_[seat] = nullptr; }
  void tell_lost(std::vector<slot_id> slots, std::string reason);

  [[nodiscard]] std::optional<node_id> owner(const std::string& key);
  /// The manager is reminded to call it a moment after something has happened.
  [[nodiscard]] entity_census census();
  [[nodiscard]] actor_wire& wire() const;
  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] const entity_kind_type& type() const { return type_; }
  [[nodiscard]] bool is_portable() const { return type_.is_portable; }
  /// Does the core need the state of an entity after each message, and its answers?
  [[nodiscard]] bool follows_states() const { return how_.copies > 0 || how_.store; }
  [[nodiscard]] bool waits_for_copies() const { return how_.copies > 0 && how_.wait_for_copies; }

private:
  [[nodiscard]] time_point now() const;
  [[nodiscard]] bool is_stopped();
  void settle(std::unique_lock<std::recursive_mutex>& guard, caf::execution_unit* ctx);
  void publish(cluster_event what) const;
  void remind(time_point when, caf::atom_value what) const;
  void in_store(caf::message_priority priority, std::function<void()> call) const;

  void carry_out(entity_step::tell& step, caf::execution_unit* ctx);
  void carry_out(entity_step::post& step, caf::execution_unit* ctx);
  void carry_out(entity_step::recall& step, caf::execution_unit* ctx);
  void carry_out(entity_step::refuse& step, caf::execution_unit* ctx);
  void carry_out(entity_step::start& step, caf::execution_unit* ctx);
  void carry_out(entity_step::deliver& step, caf::execution_unit* ctx);
  void carry_out(entity_step::end& step, caf::execution_unit* ctx);
  void carry_out(entity_step::answer& step, caf::execution_unit* ctx);
  void carry_out(entity_step::load& step, caf::execution_unit* ctx);
  void carry_out(entity_step::save& step, caf::execution_unit* ctx);
  void carry_out(entity_step::lost& step, caf::execution_unit* ctx);
  void carry_out(entity_step::side& step, caf::execution_unit* ctx);

  caf::actor_system& system_;
  cluster_module& module_;
  const std::string name_;
  const entity_kind_type type_;
  const entity_options how_;

  /// A letter that cannot be sent comes back at once.
  std::recursive_mutex mutex_;
  std::unique_ptr<entity_core> core_;
  staff staff_;
  /// By their seats.
  std::vector<caf::strong_actor_ptr> entities_;
  /// Of the members. Those of one that leaves stay until it is gone.
  std::map<node_id, listed_actor_ptr> gates_;
  std::map<node_id, listed_actor_ptr> doors_;
  bool is_settling_ = false;
  /// Nothing has happened since the last census.
  bool is_counted_ = true;
  /// They go on without the lock, because an entity of another kind may wait for them.
  std::vector<caf::mailbox_element_ptr> answers_;
  /// CAF's timers cannot be cancelled.
  std::set<time_point> timers_;
};

} // namespace caf_gossip
