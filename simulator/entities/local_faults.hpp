/// A local fault on a calm cluster of entities, and the checks that it stays local and ends.
///
/// * Isolation: the entities that the fault does not touch answer each request within 2 s.
/// * Recovery: service is normal within 10 s after the fault has ended and the accepted backlog is
///   worked off.
/// * A reminder that kills its host is parked after at most three crashes, and no other entity is.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "caf_gossip/entities/entity_config.hpp"
#include "simulator/entities/store_server.hpp"
#include "simulator/simulator.hpp"

namespace caf_gossip::test {

enum class local_fault : std::uint8_t {
  stuck_entity,
  flooded_entity,
  /// The host of a stuck entity leaves, and has to abandon the activation.
  abandoned_entity,
  store_outage,
  locked_row,
  damaged_row,
  /// Many entities write at once to a store that stays slow.
  write_burst,
  reminder_storm,
  poison_reminder,
};

/// How the handlers deviate from the normal ones, by entity.
struct handler_faults {
  std::map<std::string, duration> request_time;
  std::map<std::string, duration> reminder_time;
  /// The next write of the entity sets a reminder for this time.
  std::map<std::string, time_point> reminder_orders;
  /// The entities whose ordered reminder has not fired yet.
  std::set<std::string> unfired;
  /// The reminder of this entity kills its host.
  std::optional<std::string> poisoned;
  /// The hosts that the reminder has killed, and that have not restarted.
  std::vector<host> crashed;
};

/// What a fault needs of the cluster.
class fault_target {
public:
  /// Returns the number of the request.
  virtual std::size_t write(const std::string& key) = 0;
  /// Returns how long the response has taken; nothing for an open or failed request.
  [[nodiscard]] virtual std::optional<duration> latency(std::size_t request_id) const = 0;
  [[nodiscard]] virtual host owner(const std::string& key) const = 0;
  /// Returns what the hosts still wait for; empty if all are at rest.
  [[nodiscard]] virtual std::string disorder() const = 0;
  [[nodiscard]] virtual const entity_config& settings() const = 0;
  [[nodiscard]] virtual std::size_t staying() const = 0;
  virtual void leave_within(host number, duration limit) = 0;
  virtual void revive(host number) = 0;
  [[nodiscard]] virtual std::set<std::string> parked() const = 0;
  virtual void resume(const std::string& key) = 0;

  store_server server;
  handler_faults handlers;

protected:
  ~fault_target() = default;
};

/// Chooses among the faults that can occur with the cluster's settings.
[[nodiscard]] local_fault choose_local_fault(const fault_target& cluster, random_source& random);

/// Uses new entities with ids from `first_id` on, and returns their keys.
std::vector<std::string> run_local_fault(simulator& nodes, fault_target& cluster, local_fault fault,
                                         std::size_t first_id);

} // namespace caf_gossip::test
