/// A piece of *work*: one run of a handler, and the continuations of its requests.
///
///     tentative -> committed -> ended        tentative -> ended
///
/// Tentative work has stored nothing, so its message or key runs again after a failure. Committed
/// work never runs again. Only `work_table` reads or writes the fields.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "caf_gossip/entities/turn/call_numbers.hpp"
#include "caf_gossip/entities/turn/durable_calls.hpp"
#include "caf_gossip/entities/turn/nested_call.hpp"
#include "caf_gossip/entities/turn/work_verdict.hpp"

namespace caf_gossip::detail {

struct durable_delivery {
  std::shared_ptr<const inbox_message> message;
  bool is_retry = false;
  bool is_suspect = false;
};

enum class mark_status : std::uint8_t { absent, set, reported };

struct message_work {
  /// A repetition would cause no second effect.
  [[nodiscard]] bool is_repeatable() const {
    return has_stable_keys && (has_read_key || (has_keyed_calls && !has_plain_requests));
  }
  [[nodiscard]] bool is_open() const {
    return !requests.empty() || promise == promise_status::open;
  }

  unfinished_work::work_id id = 0;
  work_origin origin = work_origin::call;
  work_status status = work_status::tentative;
  promise_status promise = promise_status::absent;
  mark_status mark = mark_status::absent;
  turn_number first_turn = 0;
  /// The last turn that has run its code, and the turn that has closed its promise.
  turn_number last_turn = 0;
  turn_number result_turn = 0;

  /// Of a durable message. `delay` applies if the attempt fails.
  durable_delivery delivery;
  std::optional<call_handling> reply;
  delay_reason delay = delay_reason::handler_failed;
  /// Of a keyed request. It is the running call (`receipt_table`) only while the work is tentative.
  std::shared_ptr<const keyed_call> key;
  /// The values of a keyed request, or what else has started the work.
  std::string description;

  /// The requests with a continuation, and their keyed calls, if any.
  std::map<request_number, call_ref> requests;
  /// The calls that are not stored yet.
  std::vector<call_ref> calls;
  /// Absent if its calls get generated keys.
  std::optional<call_numbers> numbers;
  /// The requests and calls that have left, and were not refused; and those of the present turn.
  std::size_t effects = 0;
  std::size_t new_effects = 0;

  bool has_read_key = false;
  bool has_keyed_calls = false;
  bool has_plain_requests = false;
  bool has_stable_keys = true;
  call_doubt doubt = call_doubt::none;
  /// Why an operator has to check it. The next turn that finds it committed reports that.
  std::string problem;
  /// Of its first turn.
  std::string trace_suffix;
};

using work_ref = std::shared_ptr<message_work>;

} // namespace caf_gossip::detail
