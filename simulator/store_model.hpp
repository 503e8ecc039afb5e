/// A database for simulated entities, whose writes may be late, refused, or of unknown outcome.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/store_records.hpp"
#include "simulator/simulator.hpp"

namespace caf_gossip::test {

class store_model {
public:
  /// An unconditional store ignores tags, and neither refuses nor delays a write.
  store_model(simulator& world, bool is_conditional)
      : world_(world), is_conditional_(is_conditional) {}

  [[nodiscard]] std::vector<expected<stored_state>> load(const std::vector<std::string>& keys);
  [[nodiscard]] expected<std::vector<write_tag>> check(const std::vector<std::string>& keys);
  [[nodiscard]] std::vector<write_result> write(const std::vector<store_write>& writes);
  [[nodiscard]] expected<std::vector<wakeup>> poll(const wakeup_query& query, std::size_t shards);

  /// Otherwise every call succeeds.
  bool has_faults = true;
  /// Faults that fail a request in write-through mode: refused rows, and writes that land after
  /// their owner has handed the entity over.
  bool has_hard_faults = true;

private:
  using rows = std::map<std::string, stored_state>;

  [[nodiscard]] bool happens(unsigned one_in);
  static write_status apply(rows& table, const store_write& write, bool is_conditional);

  simulator& world_;
  const bool is_conditional_;
  /// Late writes may outlive this object.
  const std::shared_ptr<rows> rows_ = std::make_shared<rows>();
};

} // namespace caf_gossip::test
