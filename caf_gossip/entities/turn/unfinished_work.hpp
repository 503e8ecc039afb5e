/// The work that one activation has committed to, and continues in memory.
///
/// Invariant: the mark of such work leaves the record only after `end`, or in the commit that
/// stores its report or sends its fallback.
///
/// Threads: it belongs to the actor's thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "caf_gossip/entities/work_report.hpp"

namespace caf_gossip::detail {

class unfinished_work {
public:
  /// Unique in the activation.
  using work_id = std::uint64_t;
  /// Of the marks in one record. All further work shares one mark, which has its count.
  static constexpr std::size_t bytes_max = std::size_t{64} << 10U;
  /// Of the fallbacks in one record.
  static constexpr std::size_t fallback_bytes_max = std::size_t{8} << 20U;
  static constexpr std::size_t fallbacks_max = 4096;

  /// `inherited` are the marks of earlier activations.
  explicit unfinished_work(std::string_view inherited = {});

  // These belong to the running turn.

  /// Returns false, and does nothing, for a fallback beyond the limit.
  bool begin(work_id id, work_mark mark);
  void end(work_id id);
  /// For a fallback that has become harmless. Many of these leave the record in batches.
  void end_lazily(work_id id);

  // These commit even if the running turn fails. Unknown ids are ignored.

  void interrupt(work_id id, const std::string& reason);
  void interrupt_all(const std::string& reason);
  /// For work without a mark.
  void report(work_mark mark, std::string reason);

  [[nodiscard]] bool has_open() const { return !open_.empty(); }
  /// Counts the open work without a fallback.
  [[nodiscard]] std::size_t at_risk() const { return open_.size() - fallbacks_; }

  // For `entity_turn`.

  /// A `failure` undoes the turn's `begin`, and interrupts the work that the turn has ended.
  void finish_turn(const std::string* failure);
  [[nodiscard]] bool has_changes() const { return has_changes_; }
  struct changes {
    std::string marks;
    /// Includes the fallbacks.
    std::vector<work_report> interrupted;
  };
  [[nodiscard]] changes take_changes();

private:
  struct open_work {
    work_mark mark;
    /// Empty if it is only counted.
    std::string encoded;
  };
  struct closed_work {
    work_id id = 0;
    work_report report;
    bool is_interrupted = false;
  };

  void close(work_id id, const std::string* reason);

  std::map<work_id, open_work> open_;
  /// By the running turn.
  std::vector<work_id> begun_;
  std::vector<closed_work> closed_;
  std::vector<work_report> interrupted_;
  std::size_t bytes_ = 0;
  std::size_t fallback_bytes_ = 0;
  std::size_t fallbacks_ = 0;
  /// Fallbacks that have ended, and are still in the record.
  std::size_t stale_ = 0;
  bool has_changes_ = false;
};

} // namespace caf_gossip::detail
