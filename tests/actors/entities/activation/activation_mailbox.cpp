/// Full mailboxes, old requests, unhandled messages and paused wakeups.
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "caf_gossip/entity_context.hpp"
#include "seam/mailbox.hpp"
#include "seam/sending.hpp"
#include "tests/actors/entities/activation/stored_entity_nodes.hpp"
#include "tests/support/captured_stderr.hpp"

namespace caf_gossip::test {

namespace {

/// An entity adds numbers and the lengths of strings. An `update_atom` blocks it for ten seconds.
struct blocking_entity : stored_entity_nodes {
  ~blocking_entity() { compat::send_exit(silent, caf::exit_reason::kill); }

  void start() { host(factory()); }

  [[nodiscard]] std::function<caf::behavior(caf::stateful_actor<int>*, int)> factory() {
    return [this](caf::stateful_actor<int>* self, int) -> caf::behavior {
      ++activations;
      return {[self](int amount) { return compat::state_of(self) += amount; },
              [self](const std::string& text) {
                return compat::state_of(self) += static_cast<int>(text.size());
              },
              [self](caf::tick_atom) { context_of(self).set_reminder("add", 1s, 100); },
              [this, self](caf::update_atom) {
                compat::request(self, silent, 10s, std::string{})
                    .await([](int) {}, [](const caf::error&) {});
              }};
    };
  }

  void block(int id) {
    compat::tell(subjects, id, caf::update_atom{});
    world.settle();
  }

  /// Returns a place for the error of a request from the caller's node.
  template <class Value>
  std::shared_ptr<caf::error> failure_of(Value value, caf::timespan timeout = 1h) {
    const auto failure = std::make_shared<caf::error>();
    spawn_role(caller().sys(), [=, this](caf::event_based_actor* self) {
      compat::request(self, subjects, timeout, 1, value)
          .then([](int) {}, [failure](const caf::error& reason) { *failure = reason; });
    });
    world.settle();
    return failure;
  }

  /// Returns the handle of a type on a further node, whose entity 1 is blocked. Local senders have
  /// 16 MiB there.
  caf::actor blocked_on_small_host(const std::string& log_file = "") {
    auto& small = add({{"actors-enabled", caf::config_value{true}},
                       {"network-bytes-max", caf::config_value{1 << 20}},
                       {"log-file", caf::config_value{log_file}}});
    compat::send_exit(std::exchange(silent, service.in(small)), caf::exit_reason::kill);
    auto handle = small.facade().entities<int>("small", factory()).value();
    world.advance(5s);
    compat::tell(handle, 1, caf::update_atom{});
    world.settle();
    return handle;
  }

  /// Sends one-way messages of 100 kB to entity 1. With CAF 0.17 they share their memory.
  void send_burst(const caf::actor& handle, int count) {
    const auto content = caf::make_message(1, std::string(100'000, 'x'));
    for (int sent = 0; sent < count; ++sent)
      compat::enqueue(caf::actor_cast<caf::strong_actor_ptr>(handle), nullptr,
                      caf::make_message_id(), content, nullptr);
    world.settle();
  }

  std::uint64_t count_of(request_failure kind) {
    auto& monitor = owner().services().entities().find("subject")->monitor();
    return monitor.measure(world.now()).total.failures[static_cast<std::size_t>(kind)];
  }

  int activations = 0;
  counting_actor service;
  caf::actor silent = service.in(owner());
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(activation_mailbox, blocking_entity)

BOOST_AUTO_TEST_CASE(a_full_mailbox_fails_only_its_own_callers_local_ones_too) {
  options.mailbox_max = 3;
  start();
  block(1);
  const std::vector accepted{ask(1, 1), ask(1, 1), owner().ask<int>(local, 1, 1)};
  const auto failure = failure_of(1);
  BOOST_TEST((not_delivered(*failure) && *failure == errc::limit_reached));
  BOOST_TEST(mentions(owner().ask<int>(local, 1, 1).text(), "mailbox_max is 3"));
  BOOST_TEST(ask(2, 5).value() == 5);
  BOOST_TEST(count_of(request_failure::mailbox_full) == 2U);
  world.advance(11s);
  BOOST_TEST(accepted.back().value() == 3);
  BOOST_TEST(ask(1, 1).value() == 4);
}

BOOST_AUTO_TEST_CASE(the_bytes_for_stuck_entities_leave_room_for_the_others) {
  start();
  const std::string upload(std::size_t{1} << 20U, 'x');
  for (const int id : {1, 2}) {
    block(id);
    for (int count = 0; count < 90; ++count)
      ask(id, upload);
    BOOST_TEST(ask(id, upload).code() == errc::limit_reached);
  }
  BOOST_TEST(ask(3, upload).value() == 1 << 20);
  world.advance(11s);
  BOOST_TEST(owner().services().entities().find("subject")->mailbox_memory() == 0U);
}

BOOST_AUTO_TEST_CASE(a_local_burst_of_a_gigabyte_arrives_and_leaves_room_for_remote_senders) {
  start();
  block(1);
  const captured_stderr output;
  send_burst(local, 10'000);
  const auto total = ask(1, 1);
  world.advance(11s);
  BOOST_TEST(total.value() == 1'000'000'001);
  BOOST_TEST(output.text() == "");
}

BOOST_AUTO_TEST_CASE(each_local_message_beyond_the_limit_is_counted_and_printed) {
  const auto handle = blocked_on_small_host();
  const captured_stderr output;
  send_burst(handle, 200);
  BOOST_TEST(mentions(output.text(), "31 messages were lost: entity small 1"), output.text());
  BOOST_TEST(facade(2).actor_metrics().messages_failed == 31U);
  BOOST_TEST(nodes[2]->ask<int>(handle, 1, 0).code() == errc::limit_reached);
  BOOST_TEST(nodes[2]->ask<int>(handle, 2, 5).value() == 5);
  send_burst(handle, 7);
  world.advance(11s);
  BOOST_TEST(mentions(output.text(), "7 messages were lost"), output.text());
  BOOST_TEST(nodes[2]->ask<int>(handle, 1, 0).value() == 169 * 100'000);
  BOOST_TEST(nodes[2]->services().entities().find("small")->mailbox_memory() == 0U);
}

BOOST_AUTO_TEST_CASE(a_node_with_a_log_prints_no_loss) {
  const auto handle = blocked_on_small_host("/dev/null");
  const captured_stderr output;
  send_burst(handle, 200);
  world.advance(11s);
  BOOST_TEST(facade(2).actor_metrics().messages_failed > 0U);
  BOOST_TEST(output.text() == "");
}

BOOST_AUTO_TEST_CASE(one_way_messages_that_are_dropped_for_other_reasons_are_printed) {
  options.mailbox_max = 1;
  start();
  const captured_stderr output;
  compat::tell(local, 2, 1.5);
  block(1);
  send_burst(subjects, 2);
  compat::tell(caller().facade().entities<int>("hostless").value(), 1, 1);
  world.advance(11s);
  for (const auto* reason : {"subject 2: no handler", "mailbox_max is 1", "lost: hostless"})
    BOOST_TEST(mentions(output.text(), reason), output.text());
}

BOOST_AUTO_TEST_CASE(control_messages_for_an_unreachable_host_are_not_printed_as_lost) {
  for (auto* node : nodes)
    local = node->facade().entities<int>("shared", factory(), {.copies = 1}).value();
  world.advance(5s);
  const captured_stderr output;
  cut_off(0);
  for (int id = 0; id < 20; ++id)
    owner().ask<int>(local, id, 1);
  world.advance(60s);
  BOOST_TEST(output.text() == "");
}

BOOST_AUTO_TEST_CASE(an_old_request_is_not_delivered_and_an_old_one_way_message_is) {
  options.request_age_max = 2s;
  start();
  block(1);
  const auto failure = failure_of(1);
  compat::tell(subjects, 1, 10);
  world.advance(9s);
  const auto recent = ask(1, 100);
  world.advance(2s);
  BOOST_TEST((not_delivered(*failure) && *failure == errc::timeout));
  BOOST_TEST(recent.value() == 110);
  BOOST_TEST(count_of(request_failure::expired) == 1U);
}

BOOST_AUTO_TEST_CASE(requests_do_not_pile_up_while_an_entity_waits_for_a_worker) {
  options.request_age_max = 100ms;
  start();
  BOOST_TEST(ask(1, 1).value() == 1);
  const auto request_without_a_worker = [&] {
    compat::enqueue(caf::actor_cast<caf::strong_actor_ptr>(local),
                    caf::actor_cast<caf::strong_actor_ptr>(silent),
                    caf::make_message_id(std::uint64_t{1}), caf::make_message(1, 10), nullptr);
  };
  request_without_a_worker();
  request_without_a_worker();
  BOOST_TEST(count_of(request_failure::expired) == 0U);
  owner().scheduler().clock().current_time += 200ms;
  request_without_a_worker();
  compat::tell(local, 1, 100);
  BOOST_TEST(count_of(request_failure::expired) == 1U);
  world.advance(1s);
  BOOST_TEST(ask(1, 1).value() == 102);
}

BOOST_AUTO_TEST_CASE(without_an_age_limit_only_the_requests_of_terminated_callers_are_shed) {
  start();
  block(1);
  (void)failure_of(1, 1s);
  const auto patient = ask(1, 100);
  world.advance(11s);
  BOOST_TEST(patient.value() == 100);
}

BOOST_AUTO_TEST_CASE(a_message_without_a_handler_is_not_delivered_counted_and_logged) {
  start();
  const auto failure = failure_of(1.5);
  BOOST_TEST((not_delivered(*failure) && *failure == caf::sec::unexpected_message));
  compat::tell(subjects, 1, 1.5);
  BOOST_TEST(ask(1, 1).value() == 1);
  BOOST_TEST(count_of(request_failure::unhandled) == 2U);
  BOOST_TEST(has_logged("subject 1: no handler matches"));
  BOOST_TEST(activations == 1);
}

BOOST_AUTO_TEST_CASE(a_host_can_start_with_its_wakeups_paused) {
  auto& paused = world.add("paused", {{"actors-enabled", caf::config_value{true}},
                                      {"wakeups-paused", caf::config_value{true}}});
  paused.start();
  const auto handle = paused.facade().entities<int>("alone", factory()).value();
  world.advance(5s);
  compat::tell(handle, 1, caf::tick_atom{});
  world.advance(10s);
  BOOST_TEST(paused.ask<int>(handle, 1, 0).value() == 0);
  paused.services().entities().find("alone")->set_wakeups_paused(false, nullptr);
  world.advance(1s);
  BOOST_TEST(paused.ask<int>(handle, 1, 0).value() == 100);
}

BOOST_AUTO_TEST_CASE(a_host_that_alone_cannot_use_the_store_gives_up_its_shards_and_returns) {
  const auto other_store = std::make_shared<table_store>();
  auto& other = caller();
  BOOST_REQUIRE(other.facade().entities<int>("shared", factory(), {.store = other_store}));
  BOOST_REQUIRE(owner().facade().entities<int>("shared", factory(), options));
  world.advance(5s);
  const auto shards = [&] { return owner().services().entities().find("shared")->stats().slots; };
  const auto before = shards();
  store->is_down = other_store->is_down = true;
  world.advance(30s);
  BOOST_TEST((shards() == before && before > 0 && owner().facade().is_ready()));
  other_store->is_down = false;
  world.advance(15s);
  BOOST_TEST((shards() == 0U && !owner().facade().is_ready() && other.facade().is_ready()));
  store->is_down = false;
  world.advance(10s);
  BOOST_TEST((shards() == before && owner().facade().is_ready()));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
