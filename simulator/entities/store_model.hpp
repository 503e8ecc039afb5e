/// A database for simulated entities, whose writes may be late, refused, or of unknown outcome.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/store_records.hpp"
#include "simulator/entities/scheduled_store.hpp"
#include "simulator/entities/wakeup_index.hpp"
#include "simulator/simulator.hpp"

namespace caf_gossip::test {

class store_model final : public row_database {
public:
  /// An unconditional store ignores tags, and neither refuses nor delays a write.
  store_model(simulator& world, bool is_conditional)
      : world_(world), is_conditional_(is_conditional) {}

  [[nodiscard]] std::vector<expected<stored_state>>
  load(const std::vector<std::string>& keys) override;
  [[nodiscard]] expected<std::vector<write_tag>>
  check(const std::vector<std::string>& keys) override;
  [[nodiscard]] std::vector<write_result> write(const std::vector<store_write>& writes) override;
  [[nodiscard]] expected<std::vector<wakeup>> poll(const wakeup_query& query) override;
  /// The writes land although their caller has given up.
  void commit_at(time_point when, std::vector<store_write> writes);

  /// Otherwise every call succeeds.
  bool has_faults = true;
  /// Faults that fail a request in write-through mode: refused rows, and writes that land after
  /// their owner has handed the entity over.
  bool has_hard_faults = true;

private:
  struct database {
    std::map<std::string, stored_state> rows;
    wakeup_index wakeups;
  };

  [[nodiscard]] bool happens(unsigned one_in);
  static write_status apply(database& table, const store_write& write, bool is_conditional);

  simulator& world_;
  const bool is_conditional_;
  /// Late writes may outlive this object.
  const std::shared_ptr<database> table_ = std::make_shared<database>();
};

} // namespace caf_gossip::test
