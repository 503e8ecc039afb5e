/// Decides whether work of several turns commits, runs again, or is reported. `work_table` collects
/// the facts, and applies the verdict. Docs: reference/continuations.md.
#pragma once

#include <cstdint>

#include "caf_gossip/entities/turn/activation_input.hpp"

namespace caf_gossip::detail {

struct handler_result;

/// `call` stands for any other turn, from its first keyed call.
enum class work_origin : std::uint8_t { durable, keyed, reminder, call };
enum class work_status : std::uint8_t { tentative, committed, ended };
enum class promise_status : std::uint8_t { absent, open, fulfilled, refused, dropped };
/// The worst response so far. `failed_call` is an unknown outcome that waiting does not resolve:
/// the receiver of a call with a shared key has thrown, or has rejected the call.
enum class call_doubt : std::uint8_t { none, unknown_outcome, failed_call };

/// When the verdict is due, in the order of a turn.
enum class work_moment : std::uint8_t {
  /// The work's promise gets its result.
  result,
  /// The handler is over, and the work's durable message is still in its inbox.
  preparation,
  /// The turn can no longer fail.
  conclusion,
};

/// What the present turn runs.
enum class turn_role : std::uint8_t { handler, continuation, other_work };
/// `repeated`: the turn fails only by the verdict on a result.
enum class turn_failure : std::uint8_t { none, aborted, thrown, repeated };
/// Whether the activation terminates after the present turn. `crashes`: with an error.
enum class actor_fate : std::uint8_t { stays, terminates, crashes };

struct work_facts {
  work_moment moment = work_moment::conclusion;

  // The work.
  work_origin origin = work_origin::call;
  work_status status = work_status::tentative;
  promise_status promise = promise_status::absent;
  call_doubt doubt = call_doubt::none;
  bool is_durable_request = false;
  bool is_repeatable = false;
  bool has_open_requests = false;
  bool has_plain_requests = false;
  /// A request or call of an earlier turn has left, and was not refused.
  bool has_effects = false;

  // The present turn.
  turn_role role = turn_role::other_work;
  turn_failure failure = turn_failure::none;
  actor_fate fate = actor_fate::stays;
  response_facts response{};
  /// Only at the moment `result`.
  const handler_result* result = nullptr;
  bool closes_promise = false;
  /// The caller of its durable request gets no response, and keeps waiting.
  bool loses_response = false;
  /// The actor has quit, but stays for requests that it has made since.
  bool lingers = false;
  bool changes = false;
  bool has_barrier = false;
  /// It consumes the durable message, unless it fails.
  bool ends_attempt = false;
};

enum class work_step : std::uint8_t {
  /// The work keeps its status. A result goes to the sender.
  proceed,
  /// The same, but the sender does not get the result.
  withhold,
  /// The turn consumes the message, or stores the receipt.
  commit,
  /// Before the conclusion: the turn fails. At the conclusion: the work ends without a trace, and
  /// its message or key runs again.
  repeat,
  /// The work ends, and never runs again.
  end,
};

/// Why an operator has to check the work, unless it runs again.
enum class work_problem : std::uint8_t {
  none,
  passed_on_doubt,
  refused_in_doubt,
  failed_after_call,
  failed_after_commit,
  cut_off,
  lost_response,
};

struct work_verdict {
  work_step step = work_step::proceed;
  work_problem problem = work_problem::none;
};

[[nodiscard]] work_verdict judge(const work_facts& facts);

} // namespace caf_gossip::detail
