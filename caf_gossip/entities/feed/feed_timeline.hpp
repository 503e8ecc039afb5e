/// The feed's own clock, by which its events age. Pure.
///
/// Hosts advance it by the time that they have run, so a wrong time of day neither stops nor
/// hastens the expiry. A *checkpoint* says that the events up to a position existed at a time.
///
/// Invariants: the positions of the checkpoints increase, and their times do not decrease or exceed
/// the present. Merging checkpoints makes events younger, never older.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace caf_gossip::detail {

class feed_timeline {
public:
  using milliseconds = std::chrono::milliseconds;

  /// An event expires up to `retention / resolution` late.
  static constexpr std::int64_t resolution = 128;

  feed_timeline() = default;
  /// `checkpoints` is from `encode`. An unreadable rest is left out, which makes events younger.
  feed_timeline(milliseconds now, const std::string& checkpoints);
  [[nodiscard]] std::string encode() const;

  [[nodiscard]] milliseconds now() const { return now_; }
  [[nodiscard]] std::size_t size() const { return checkpoints_.size(); }
  /// Returns 0 for an event that no checkpoint covers.
  [[nodiscard]] milliseconds age_of(std::int64_t position) const;
  /// Returns the last position that has reached this age, or 0.
  [[nodiscard]] std::int64_t last_aged(milliseconds age) const;

  void advance(milliseconds elapsed) { now_ += elapsed; }
  /// The events up to `position` are at least `age` old.
  void add(std::int64_t position, milliseconds age, milliseconds retention);
  /// Keeps what is needed for the events behind `start` and up to `head`.
  void trim(std::int64_t start, std::int64_t head, milliseconds retention);

private:
  struct checkpoint {
    std::int64_t position = 0;
    milliseconds time{};
  };

  milliseconds now_{};
  std::vector<checkpoint> checkpoints_;
};

} // namespace caf_gossip::detail
