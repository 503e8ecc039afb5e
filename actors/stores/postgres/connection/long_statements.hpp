/// Gives a statement that cannot be split the time that it needs.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <string>

#include "actors/stores/postgres/connection/connection.hpp"

namespace caf_gossip::postgres {

/// The scheduler halves a batch that times out, but cannot halve one group, or the load of one
/// entity. Such a statement has a `subject`. Its deadline grows with its rows, and doubles with
/// each timeout, as far as its size can explain. A failure to connect lengthens no deadline.
///
/// Thread-safe; `mutex_` is a leaf.
class long_statements {
public:
  /// A statement gets one more timeout for so many rows, up to `first_factor_max` timeouts.
  static constexpr std::size_t rows_per_timeout = 4096;
  static constexpr std::size_t first_factor_max = 32;
  static constexpr unsigned doublings_max = 10;
  /// A statement with `rows_per_timeout` rows is refused once the server has dropped it this often.
  static constexpr unsigned drops_max = 5;
  /// Failures are forgotten after this time, and the oldest beyond `subjects_max`.
  static constexpr std::chrono::minutes memory{5};
  static constexpr std::size_t subjects_max = 1024;

  explicit long_statements(std::chrono::milliseconds timeout) : timeout_(timeout) {}

  /// Like `connection::execute`.
  result<row_set> execute(connection& database, const statement& request,
                          deadline_clock::time_point& deadline, const char* preamble);

  /// Returns the time beyond the ordinary deadline. Errors: data, if the statement is refused.
  [[nodiscard]] result<std::chrono::milliseconds> admit(const statement& request,
                                                        deadline_clock::time_point now);
  /// `cause` is null after a success.
  void note_outcome(const statement& request, const failure* cause, deadline_clock::time_point now);
  /// How many subjects were forgotten early, because of `subjects_max`.
  [[nodiscard]] std::uint64_t evictions() const { return evictions_; }

private:
  struct history {
    unsigned timeouts = 0;
    unsigned drops = 0;
    deadline_clock::time_point failed_at{};
    std::string last_error;
  };

  const std::chrono::milliseconds timeout_;
  std::mutex mutex_;
  std::map<std::string, history> failed_;
  std::atomic<std::uint64_t> evictions_ = 0;
};

} // namespace caf_gossip::postgres
