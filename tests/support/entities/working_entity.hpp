/// A `scripted_activation` with the building blocks of work that takes several turns.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include <boost/test/unit_test.hpp>

#include "tests/support/entities/scripted_activation.hpp"

namespace caf_gossip::test {

using turn_script = std::function<void()>;

/// Each turn returns what it commits, and then what the record keeps.
struct working_entity : scripted_activation {
  using input_kind = detail::input_kind;
  using outcome = detail::response_outcome;
  using result_kind = detail::result_kind;

  std::string turn(const turn_script& handler, const detail::activation_input& input = {}) {
    run(input, handler);
    return summary();
  }
  std::string keyed(const turn_script& handler) {
    key = std::make_shared<detail::keyed_call>(sent_key);
    return turn([&] {
      work = machine.begin_keyed(key, "", [this] { return typed_bytes{{}, state}; });
      handler();
    });
  }
  std::string durable(const turn_script& handler) {
    return turn(
        [&] {
          work = machine.begin_durable({message});
          handler();
        },
        {input_kind::durable});
  }
  std::string continuation(detail::request_number number, outcome received,
                           const turn_script& handler) {
    return turn(
        [&] {
          if (!machine.begin_continuation(number, {{}, received}, *this))
            return;
          continuations.erase(number);
          handler();
        },
        {.kind = input_kind::response, .request = number});
  }
  std::string continuation(const turn_script& handler, outcome received = outcome::value) {
    return continuation(requests, received, handler);
  }

  std::string summary() const {
    std::string text = result.failure ? " failed" : "";
    if (result.effects) {
      const auto& effects = result.effects->change;
      text += effects.consumed.empty() ? "" : " consumed";
      text += effects.added_receipts.empty() ? "" : " receipt";
      text += effects.sent.empty() ? "" : " sent";
      for (const auto& report : result.effects->interrupted)
        text += report.work.receiver ? " queued" : " report";
    }
    for (const auto& mark : detail::decode_work_marks(machine.turn().header().unfinished))
      text += mark.receiver ? " +call" : " +mark";
    return text.erase(0, 1);
  }

  [[nodiscard]] std::string trace_suffix() const override { return trace; }

  std::string trace;
  detail::keyed_call sent_key{"key", 1, 1000};
  detail::work_ref work;
  std::shared_ptr<const detail::keyed_call> key;
  detail::call_ref held;
  detail::stored_call stored{"account", "2", "derived", 5, "values"};
  std::string derived;

  const turn_script nothing = [] {};
  const turn_script change = [this] { state += '.'; };
  const turn_script request = [this] { ask(); };
  const turn_script read_key = [this] { BOOST_CHECK(machine.read_idempotency_key({})); };
  const turn_script call = [this] {
    derived = machine.derive_key({}, "2").value().value_or("");
    auto made = stored;
    if (derived.empty())
      made.id = detail::generated_key_prefix;
    held = machine.hold_call(ask(), std::move(made));
  };
  const turn_script send = [this] { held = machine.hold_call(0, stored); };
  const turn_script respond = [this] { machine.take_result(work, {}); };
  const turn_script refuse = [this] {
    machine.take_result(work, {result_kind::refusal, "", "back"});
  };
  const turn_script pass_on = [this] {
    machine.take_result(work, {.kind = result_kind::refusal, .reply = "back", .is_unknown = true});
  };
  const turn_script aborts = [this] { abort(); };
  const turn_script throws = [this] {
    abort();
    end = turn_end::thrown;
  };
  const turn_script quit = [this] {
    end = turn_end::quit;
    continuations.clear();
  };
};

inline turn_script operator&(const turn_script& first, const turn_script& second) {
  return [=] {
    first();
    second();
  };
}

/// Its first turn is over, so a failed turn does not terminate it.
struct serving_entity : working_entity {
  serving_entity() {
    settings.restart_on_exception = false;
    turn(nothing);
  }
};

} // namespace caf_gossip::test
