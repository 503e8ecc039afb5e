/// The shell of `behavior_refresh`: gives an actor a new behavior, or passes its direct messages on
/// to the actor that replaces it.
///
/// A factory is *inert* if it has made no request and has left no reference to its actor, as
/// timers, monitors and links do. Other threads can disturb that count. So it never decides whether
/// a behavior is stale, only how to treat the effects that `factory_effects` cannot see.
///
/// Threads: `redirect` is for any thread, and the rest for the actor. The only lock is a leaf.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include <caf/behavior.hpp>
#include <caf/mailbox_element.hpp>

#include "actors/entities/activation/factory_effects.hpp"
#include "caf_gossip/entities/turn/activation_input.hpp"
#include "caf_gossip/entities/turn/behavior_refresh.hpp"

namespace caf_gossip {

class entity_activation;
class entity_body;

class actor_renewal {
public:
  enum class verdict : std::uint8_t { run, skip, drop, restart, rerun_factory };

  explicit actor_renewal(entity_activation& activation) : activation_(activation) {}

  void begin_factory(caf::scheduled_actor& self);
  void end_factory(caf::scheduled_actor& self);
  [[nodiscard]] bool is_in_factory() const { return is_in_factory_; }
  /// A transaction has changed the state.
  void note_change(caf::scheduled_actor& self);

  /// Can the entity take part in transactions? Otherwise no input needs `check` and `end_input`.
  [[nodiscard]] bool is_enabled() const { return is_enabled_; }
  [[nodiscard]] factory_effects& effects() { return effects_; }
  [[nodiscard]] caf::actor_control_block* actor() const { return actor_; }

  /// Before the machine admits the input. After `restart`, stop the actor and skip the input.
  [[nodiscard]] verdict check(entity_body& body, caf::mailbox_element& element,
                              detail::input_kind kind, int open_requests);
  /// After the verdict `run`. `consumed` is null if the input was skipped.
  void end_input(caf::scheduled_actor& self, const caf::mailbox_element* consumed);
  /// In a turn of its own, which `prepare` prepares. The turn fails if the factory does more than
  /// at first: it may take the open work for interrupted, and compensate it.
  void rerun_factory(entity_body& body, const std::function<void()>& prepare);

  /// A restart that interrupts work is an ordinary passivation, which the core has to see.
  [[nodiscard]] bool needs_successor() const { return is_restarting_ && !interrupts_work_; }
  /// Before the successor runs.
  void hand_over(actor_renewal& successor, const caf::strong_actor_ptr& actor);
  /// Passes the unread messages on, after `hand_over`.
  void pass_mailbox(caf::scheduled_actor& self, entity_activation& successor,
                    const caf::strong_actor_ptr& actor);
  void redirect(caf::mailbox_element_ptr& element);
  /// The actor terminates.
  void clear() { retired_.clear(); }

private:
  struct lineage;
  /// The continuations of its requests may refer to its variables.
  struct retired_behavior {
    caf::behavior behavior;
    detail::request_number after = 0;
    detail::request_number last = 0;
  };

  [[nodiscard]] verdict refresh(entity_body& body, int open_requests);
  /// Returns whether a direct message may go to the successor.
  [[nodiscard]] bool pass_on(const caf::mailbox_element& element, bool was_in_mailbox);
  /// Returns false for a predecessor's message that the factory may have caused again.
  [[nodiscard]] bool accept(caf::scheduled_actor& self, caf::mailbox_element& element);

  entity_activation& activation_;
  detail::behavior_refresh refresh_;
  factory_effects effects_;
  bool is_enabled_ = false;
  bool is_in_factory_ = false;
  bool is_inert_ = true;
  bool has_rerun_failed_ = false;
  /// The next empty input refreshes the behavior.
  bool is_eager_ = false;
  bool has_served_ = false;
  bool interrupts_work_ = false;
  /// From then on, `lineage_` is set.
  std::atomic<bool> is_restarting_ = false;
  /// Guarded by the lock. From then on, only the content of `lineage_` changes.
  bool is_replaced_ = false;
  /// The references and requests of the actor before its factory.
  std::size_t ties_ = 0;
  /// Of the first run of the factory.
  detail::request_number factory_requests_ = 0;
  /// Only compared.
  const void* factory_behavior_ = nullptr;
  caf::actor_control_block* actor_ = nullptr;
  std::vector<retired_behavior> retired_;
  std::shared_ptr<lineage> lineage_;
};

} // namespace caf_gossip
