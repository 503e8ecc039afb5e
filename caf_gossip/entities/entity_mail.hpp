/// Sends the letters of this process to the owners of their slots, in order.
///
/// Nobody passes a letter on. It waits where it has arrived until its entity runs there. When
/// another member should run the slot, this process recalls what still waits at the last one, and
/// sends nothing for that slot until it has the answer. So no letter overtakes one of its sender,
/// none is sent twice, and the end of a connection tells which requests will get no answer.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/entity_table.hpp"
#include "caf_gossip/entities/outcome.hpp"
#include "caf_gossip/entities/placement.hpp"
#include "caf_gossip/entities/slot.hpp"

namespace caf_gossip {

class entity_mail {
public:
  /// No other process has the number `origin`. All references must live longer.
  entity_mail(std::uint64_t origin, const entity_config& cfg, const placement& places,
              entity_table& here, entity_outcome& out)
      : origin_(origin), cfg_(cfg), places_(places), here_(here), out_(out) {}

  void send(std::string key, std::unique_ptr<parcel> what, time_point now);
  [[nodiscard]] bool is_own(const letter_head& head) const { return head.origin == origin_; }
  /// One of its own letters was recalled, or could not be sent.
  void came_back(entity_letter what, time_point now);
  void await_letters(time_point now);
  /// The answer to a recall.
  void recalled(std::uint64_t number, time_point now);

  /// The placement has other members. `present` are those that may still answer.
  void follow(const std::optional<member_ref>& me, const std::set<member_ref>& present,
              time_point now);
  void tick(time_point now);
  [[nodiscard]] time_point next_deadline() const;
  [[nodiscard]] std::size_t waiting() const { return waiting_.size(); }
  [[nodiscard]] bool is_empty() const;

private:
  /// A member that letters have gone to.
  struct destination {
    slot_set slots;
    /// The number of the open recall.
    std::uint64_t recall = 0;
    /// That of an open one without slots.
    std::uint64_t question = 0;
  };

  /// Returns false if the letter has to wait.
  bool post(entity_letter& what, time_point now);
  void post_waiting(time_point now);
  void hold(entity_letter what);
  [[nodiscard]] letter_recall recall_from(const destination& where) const;
  void send_recalls(time_point now);
  void finish_recall(destination& where);

  const std::uint64_t origin_;
  const entity_config& cfg_;
  const placement& places_;
  entity_table& here_;
  entity_outcome& out_;
  std::optional<member_ref> me_;
  std::map<member_ref, destination> destinations_;
  /// The slots of all destinations, and those of them that are being recalled.
  slot_set used_;
  slot_set recalled_;
  /// By their numbers.
  std::map<std::uint64_t, entity_letter> waiting_;
  /// Of letters and recalls.
  std::uint64_t last_number_ = 0;
  /// Letters up to this number are awaited.
  std::uint64_t awaited_ = 0;
  time_point next_recall_ = never;
};

} // namespace caf_gossip
