/// Everything that one process decides about one kind of entities. Nodes and simulations run it.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/census.hpp"
#include "caf_gossip/entities/entity_mail.hpp"
#include "caf_gossip/entities/entity_table.hpp"
#include "caf_gossip/entities/outcome.hpp"
#include "caf_gossip/entities/placement.hpp"
#include "caf_gossip/membership/partition_rule.hpp"
#include "caf_gossip/membership/snapshot.hpp"

namespace caf_gossip {

/// What a node knows of its cluster.
struct entity_view {
  std::shared_ptr<const membership_snapshot> roster;
  /// The members that answer claims, this one included.
  std::vector<placement_member> reached;
  /// It has heard of all that were there before it.
  bool is_joined = false;
  /// What the hosts say of themselves. Only a core that `is_stopped` reads it.
  std::vector<entity_census> hosts{};

  /// Returns those of `reached` that live, and have not announced their leave.
  [[nodiscard]] std::vector<placement_member> living() const;
};

class entity_core {
public:
  /// No other process has the same `seed`.
  entity_core(const entity_config& cfg, partition_policy in_partition, std::uint64_t seed);
  entity_core(const entity_core&) = delete;
  entity_core& operator=(const entity_core&) = delete;

  // -- members ------------------------------------------------------------------------------------

  /// Call it when the view has changed, and before each `tick`.
  void follow(const entity_view& view, time_point now);
  /// This node leaves, and loses the slots that it has after `limit`. Few slots move at a time, so
  /// entities that wait for answers may use only the first half of that.
  void begin_leave(duration limit, time_point now) { table_.hurry_at(now + limit / 2); }
  /// A member has announced its leave.
  void left(const node_id& who) { side_.left(who); }
  void receive(const member_ref& from, slot_message what, time_point now);

  // -- letters ------------------------------------------------------------------------------------

  /// Somebody in this process sends to an entity.
  void send(std::string key, std::unique_ptr<parcel> what, time_point now);
  /// The letter of another process, or an own one that comes back.
  void receive(entity_letter what, time_point now);
  /// Returns what goes back to the origin, before the number of the recall does; nothing if that
  /// has to ask again.
  [[nodiscard]] std::optional<std::vector<entity_letter>> give_back(const letter_recall& which) {
    if (which.slots.empty() && table_.keeps(which))
      return std::nullopt;
    return table_.give_back(which);
  }
  /// This process is not empty before its letters so far have reached their entities: only it can
  /// recall them.
  void await_letters(time_point now) { mail_.await_letters(now); }
  void recalled(std::uint64_t number, time_point now);
  /// The shell cannot deliver a letter.
  void refuse(entity_letter what, error why) { table_.refuse(std::move(what), std::move(why)); }

  // -- entities that were started, and their store ------------------------------------------------

  /// An entity has this state now; an empty one if it has quit.
  void changed(const std::string& key, std::string state, time_point now);
  /// Keeps an answer until the copies have all changes before it.
  void answer(const std::string& key, std::unique_ptr<parcel> what, time_point now);
  /// Its successor gets the letters that it has not read.
  void ended(const std::string& key, std::vector<entity_letter> unread, time_point now);
  /// A load has had to wait. If nobody needs it any more, it is over, without `loaded`.
  [[nodiscard]] bool shall_load(const std::string& key, time_point now);
  /// The state is empty if the store has none.
  void loaded(const std::string& key, expected<std::string> state, time_point now);
  void saved(bool is_done, time_point now);

  // -- time, effects and questions ----------------------------------------------------------------

  void tick(time_point now);
  [[nodiscard]] time_point next_deadline() const;
  [[nodiscard]] entity_outcome take_outcome() { return std::exchange(out_, {}); }

  /// Returns who runs an entity, or will; nullptr if nobody can.
  [[nodiscard]] const member_ref* owner(const std::string& key) const {
    return places_.owner(slot_of(key, cfg_.slots));
  }
  /// Is this node on a side of a partition that may not go on?
  [[nodiscard]] bool is_stopped() const { return !known_.may_run; }
  /// Nothing is lost if this process ends now, as far as it can help it.
  [[nodiscard]] bool is_empty() const;
  [[nodiscard]] entity_census census() const;

private:
  /// What follows from a view.
  struct standing {
    std::optional<member_ref> me;
    std::vector<placement_member> living;
    std::set<member_ref> present;
    bool may_run = true;

    friend bool operator==(const standing&, const standing&) = default;
  };

  [[nodiscard]] error stopped() const;
  void settle(time_point now);

  const entity_config cfg_;
  entity_outcome out_;
  placement places_;
  entity_table table_;
  entity_mail mail_;
  partition_rule side_;
  standing known_;
  /// As in the census, at the last `follow`.
  bool has_run_ = false;
  time_point next_look_ = never;
};

} // namespace caf_gossip
