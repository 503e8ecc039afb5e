/// Decides at an owner whether a keyed request runs, waits, or gets its stored response.
///
/// A call *runs* while its `keyed_call` exists: the message holds it, then the open request, and
/// then the uncommitted receipt. So no path that drops a request has to report that.
///
/// Invariant: at most one call with an id runs for an entity, and its lookup starts after all
/// earlier calls with that id have ended here. The commit checks the receipt against other hosts.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/effect_query.hpp"
#include "caf_gossip/entities/entity_config.hpp"
#include "caf_gossip/entities/keyed_call.hpp"

namespace caf_gossip::detail {

class receipt_table {
public:
  static constexpr std::size_t batch_max = 1024;

  enum class step : std::uint8_t { run, wait, reject, replay };

  struct verdict {
    step next = step::run;
    /// The reason for `reject`, or the result of `read_receipt` for `replay`.
    expected<std::string> response{};
  };

  /// `config` must outlive this object.
  explicit receipt_table(const entity_config& config) : config_(config) {}

  /// May be repeated for a call.
  [[nodiscard]] verdict admit(const std::string& key,
                              const std::shared_ptr<const keyed_call>& call);
  /// `admit` returns `wait` for the running call until a new lookup has ended.
  void look_up(const std::string& key, const std::shared_ptr<const keyed_call>& call);

  [[nodiscard]] bool has_lookups() const { return !queued_.empty(); }
  void fill(effect_query& query);
  /// Returns the entities whose calls have a new verdict.
  [[nodiscard]] std::vector<std::string> finish(const expected<effect_rows>& rows);

private:
  struct entry {
    std::weak_ptr<const keyed_call> call;
    verdict current;
  };

  struct lookup {
    std::string key;
    std::weak_ptr<const keyed_call> call;
  };

  const entity_config& config_;
  /// By entity and id. Ended calls are dropped whenever the table has doubled.
  std::map<std::pair<std::string, std::string>, entry> calls_;
  std::size_t sweep_size_ = batch_max;
  std::deque<lookup> queued_;
  std::vector<lookup> in_flight_;
};

} // namespace caf_gossip::detail
