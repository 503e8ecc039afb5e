/// What the handlers of a simulated entity work with: its state, continuations and promises, and
/// the calls of the public API. It stands for the CAF actor, and `model_actor` for its activation.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "caf_gossip/entities/entity_core.hpp"
#include "caf_gossip/entities/turn/activation_machine.hpp"
#include "simulator/connections.hpp"
#include "simulator/entities/actor/model_mailbox.hpp"

namespace caf_gossip::test {

/// The services of one host for the activations of one type. It must outlive them.
struct actor_environment {
  simulator& world;
  connections& wires;
  host number;
  entity_core& core;
  /// The mailbox of this entity has got an input that does not come from the core.
  std::function<void(const std::string& key)> schedule;
  std::function<void(std::size_t request, const model_response&)> respond;
  std::function<void(model_call)> call{};
};

/// As in CAF, a promise is broken when the program drops its last reference.
struct model_promise {
  /// A reminder has neither a request nor a message.
  std::optional<std::size_t> request{};
  std::shared_ptr<const inbox_message> message{};
  std::shared_ptr<const detail::keyed_call> key{};
  detail::work_ref work{};
  turn_number origin = 0;
};
using promise_ref = std::shared_ptr<model_promise>;

enum class wait_mode : std::uint8_t { then, await };

/// Calls under "handlers" need a running handler or factory, and their errors fail the turn.
class model_context final : public detail::actor_port,
                            public std::enable_shared_from_this<model_context> {
public:
  /// Gets a refusal as an error.
  using continuation = std::function<void(const model_response&)>;
  /// Starts the payload of a returned message.
  static constexpr char returned_prefix = '!';

  model_context(const actor_environment& services, entity_action::activate& action);

  // -- handlers -----------------------------------------------------------------------------------

  /// Returns the function that responds. Only its first call counts.
  [[nodiscard]] continuation request(wait_mode mode, continuation next);
  /// A keyed call; `call` needs no key and no `on_end`.
  void once(model_call call, wait_mode mode, continuation next);
  void send_durable(outbox_message message);
  /// The values are also the context.
  void request_durable(const row_id& receiver, const std::string& values);
  /// Returns a reply token.
  [[nodiscard]] detail::call_number defer(const promise_ref& promise);
  void reply(detail::call_number token, const expected<std::string>& value);
  void abort_turn() { turn().fail({errc::entity_failed, "the handler has aborted its turn"}); }
  void throw_exception();
  /// Without a reason it deletes the entity.
  void quit(std::string reason = {});

  // -- handlers and other actors ------------------------------------------------------------------

  void deliver(const promise_ref& promise, const model_response& response);
  /// Runs `action` outside a turn, unless the activation is gone by then.
  void after(duration delay, std::function<void()> action);
  [[nodiscard]] entity_turn& turn() { return machine.turn(); }
  [[nodiscard]] time_point now() const { return environment.world.now(); }

  // -- the activation -----------------------------------------------------------------------------

  [[nodiscard]] promise_ref open(model_promise promise);
  void break_dropped_promises();
  /// Drops all continuations, and breaks all promises.
  void terminate();
  /// Does nothing if the request has no continuation any more.
  void continue_with(detail::request_number request, const model_response& response);
  /// `response`: the request that the next input responds to, or 0.
  [[nodiscard]] detail::actor_facts facts(detail::request_number response) const;
  void post(model_input input);
  void submit(turn_result& result);

  [[nodiscard]] detail::request_number last_request() const override { return last_request_; }
  [[nodiscard]] bool has_continuation(const request_filter& is_selected) const override;
  void drop_continuations(const request_filter& is_selected) override;
  [[nodiscard]] bool has_mail() const override { return mailbox.next() != nullptr; }
  [[nodiscard]] std::optional<std::string> exit_reason() const override { return exit_reason_; }
  [[nodiscard]] wake_time time_of_day() const override;

  const actor_environment& environment;
  const row_id id;
  std::string state;
  detail::activation_machine machine;
  model_mailbox mailbox;
  bool is_in_handler = false;
  bool has_thrown = false;
  /// The handler never returns, and the world has to kill its host.
  bool has_crashed_host = false;

private:
  struct open_request {
    wait_mode mode = wait_mode::then;
    continuation next;
    bool is_transaction = false;
  };

  [[nodiscard]] expected<detail::keyed_call> key_for(const row_id& target);
  [[nodiscard]] expected<void> admit(const row_id& receiver);
  void add_output(turn_output output, turn_number origin);
  void after_commit(model_output::callback action);
  void send_response(const model_promise& promise, const std::string& bytes);
  void break_promise(const promise_ref& promise);
  void pass_result(const detail::work_ref& work, detail::handler_result result);
  /// In the running handler's turn, or else in a turn of its own.
  void run_in_turn(std::function<void()> update);

  std::map<detail::request_number, open_request> requests_;
  detail::request_number last_request_ = 0;
  std::vector<promise_ref> promises_;
  std::optional<std::string> exit_reason_;
};

/// Turns an error into a refusal, and back.
[[nodiscard]] std::string encode_model_value(const expected<std::string>& value);
[[nodiscard]] expected<std::string> decode_model_value(const std::string& bytes);
[[nodiscard]] bool has_unknown_outcome(const model_response& response);

} // namespace caf_gossip::test
