/// The smallest shell around an `activation_machine`. A test supplies the handler of each turn.
#pragma once

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "caf_gossip/entities/turn/activation_machine.hpp"

namespace caf_gossip::test {

struct scripted_activation : detail::actor_port {
  scripted_activation() {
    settings.has_groups = true;
    machine.turn().start(typed_bytes{{}, state});
  }

  /// Returns whether a suspect returns its permit.
  bool run(const detail::activation_input& input, const std::function<void()>& handler) {
    const auto save = [this]() -> serialized_state { return typed_bytes{{}, state}; };
    if (machine.admit(input, {}) == detail::input_verdict::commit_baseline_first) {
      machine.turn().begin(false);
      machine.turn().prepare(turn_end::normal, save);
      (void)machine.finish();
    }
    end = turn_end::normal;
    machine.begin(input, requests);
    handler();
    machine.prepare(end, *this, save);
    result = machine.finish();
    if (result.failure)
      state = decode_record(machine.turn().committed()).value().state;
    return machine.clean_up(*this);
  }

  /// For handlers.
  detail::request_number ask() { return *continuations.insert(++requests).first; }
  void abort() { machine.turn().fail({errc::entity_failed, "aborted"}); }

  [[nodiscard]] detail::request_number last_request() const override { return requests; }
  [[nodiscard]] bool has_continuation(const request_filter& is_selected) const override {
    return std::ranges::any_of(continuations, is_selected);
  }
  void drop_continuations(const request_filter& is_selected) override {
    std::erase_if(continuations, is_selected);
  }
  [[nodiscard]] bool has_mail() const override { return false; }
  [[nodiscard]] std::optional<std::string> exit_reason() const override {
    return end == turn_end::quit ? std::optional<std::string>{""} : std::nullopt;
  }
  [[nodiscard]] wake_time time_of_day() const override { return now; }

  entity_config settings{.store = store_kind::conditional};
  std::string state = "old";
  detail::activation_machine machine{settings, state};
  std::shared_ptr<inbox_message> message =
      std::make_shared<inbox_message>(inbox_message{{1, 1}, {"sender", "1"}, "message"});
  detail::request_number requests = 0;
  std::set<detail::request_number> continuations;
  wake_time now = 0;
  turn_end end = turn_end::normal;
  turn_result result;
};

} // namespace caf_gossip::test
