/// What a shell tells an `activation_machine` about its actor and the next message.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "caf_gossip/entities/delay_reason.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip::detail {

/// Counts the requests that one actor makes, from 1.
using request_number = std::uint64_t;

enum class input_kind : std::uint8_t {
  /// A message of the program that has come through the region, with or without a requester.
  request,
  /// An operator reads or deletes the entity.
  command,
  deletion,
  /// Any other message to the actor itself, such as a timer.
  direct,
  response,
  wakeup,
  durable,
  /// A durable message that may have crashed a host. Each of its turns needs a `permit`.
  suspect,
  permit,
  /// Another thread has a result for the machine.
  late_result,
  suspend,
  resume,
  passivate,
  passivate_at_once,
  kill,
};

struct activation_input {
  input_kind kind = input_kind::request;
  /// Another actor waits for the response.
  bool has_requester = false;
  bool is_urgent = false;
  /// Of a durable message: it is the response to a durable request.
  bool is_durable_response = false;
  /// Of a response.
  request_number request = 0;
};

struct actor_facts {
  /// The actor skips all messages until a response arrives.
  bool is_awaiting = false;
  /// Only read for `suspend`: one of the awaited responses is that of a transaction.
  bool awaits_transaction = false;
  /// Only read for a response: the actor awaits another response first.
  bool awaits_other = false;
  /// Stream handlers can change the state between messages.
  bool has_streams = false;
  bool has_quit = false;
  /// The state is in the predecessor's last message, which is still unread.
  bool is_restoring = false;
};

enum class response_outcome : std::uint8_t {
  value,
  /// Any error but the next two.
  refused,
  unknown,
  /// The key of a keyed call has the receipt of a different request.
  key_mismatch,
};

/// What a response says about its request.
struct response_facts {
  /// Set for an error that is not the fault of the message which the entity is handling.
  std::optional<delay_reason> excuse{};
  response_outcome outcome = response_outcome::value;
};

/// The facts that are too costly to collect for each message.
class actor_port {
public:
  using request_filter = std::function<bool(request_number)>;

  [[nodiscard]] virtual request_number last_request() const = 0;
  /// Both select among the requests that have no response yet.
  [[nodiscard]] virtual bool has_continuation(const request_filter& is_selected) const = 0;
  virtual void drop_continuations(const request_filter& is_selected) = 0;
  [[nodiscard]] virtual bool has_mail() const = 0;
  /// Nothing unless the actor has quit; empty if it has quit without an error.
  [[nodiscard]] virtual std::optional<std::string> exit_reason() const = 0;
  [[nodiscard]] virtual wake_time time_of_day() const = 0;
  /// Ends a log line about the present turn; empty if the turn is untraced.
  [[nodiscard]] virtual std::string trace_suffix() const { return {}; }

  [[nodiscard]] bool waits_for_responses() const {
    return has_continuation([](request_number) { return true; });
  }

protected:
  ~actor_port() = default;
};

} // namespace caf_gossip::detail
