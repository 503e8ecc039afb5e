// Streams from node "b" to node "a".
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>

#include <boost/test/unit_test.hpp>
#include <caf/scheduled_actor/flow.hpp>
#include <caf/stateful_actor.hpp>

#include "actors/caf_1/remoting/links/stream_messages.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "caf_gossip/entities.hpp"
#include "test_seam/types.hpp"
#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

namespace {

constexpr std::size_t endless = 1'000'000;
constexpr int unwritable = -100;
constexpr int unreadable = -200;

struct item {
  int number = 0;
};

template <class Inspector>
bool inspect(Inspector& f, item& x) {
  return f.apply(x.number) && x.number != (Inspector::is_loading ? unreadable : unwritable);
}

CAF_GOSSIP_TEST_TYPE("stream_item", item)
CAF_GOSSIP_TEST_TYPE("item_feed", caf::typed_stream<item>)

/// A message that the programs of the sender and the receiver define differently.
template <class Sent, class Received>
struct changed_offer {
  Sent sent;
  Received received{};
};

template <class Inspector, class Sent, class Received>
bool inspect(Inspector& f, changed_offer<Sent, Received>& x) {
  return Inspector::is_loading ? f.apply(x.received) : f.apply(x.sent);
}

/// A typed stream as 0.4.0 writes and reads it.
struct older_feed {
  caf::typed_stream<item> stream;
};

template <class Inspector>
bool inspect(Inspector& f, older_feed& x) {
  return inspect(f, x.stream);
}

using to_other_items = changed_offer<caf::typed_stream<item>, caf::typed_stream<std::string>>;
using to_older_node = changed_offer<caf::typed_stream<item>, older_feed>;
using from_older_node = changed_offer<older_feed, caf::typed_stream<item>>;

CAF_GOSSIP_TEST_TYPE("to_other_items", to_other_items)
CAF_GOSSIP_TEST_TYPE("to_older_node", to_older_node)
CAF_GOSSIP_TEST_TYPE("from_older_node", from_older_node)

/// What the two ends have seen. It outlives the nodes.
struct stream_progress {
  int first = 0;
  std::size_t length = endless;
  caf::error source_failure;
  int produced = 0;
  int received = 0;
  std::optional<caf::error> end;
};

struct generator {
  using output_type = item;

  template <class Step, class... Steps>
  void pull(std::size_t count, Step& step, Steps&... steps) {
    for (; count > 0; --count) {
      if (seen->produced == static_cast<int>(seen->length))
        return seen->source_failure ? step.on_error(seen->source_failure, steps...)
                                    : step.on_complete(steps...);
      if (!step.on_next(item{seen->first + seen->produced++}, steps...))
        return;
    }
  }

  stream_progress* seen;
};

/// Takes only the items that the test asks for.
struct manual_observer final : caf::flow::observer_impl_base<item> {
  manual_observer(caf::flow::coordinator* actor, stream_progress* progress)
      : self(actor), seen(progress) {}

  [[nodiscard]] caf::flow::coordinator* parent() const noexcept override { return self; }
  void on_subscribe(caf::flow::subscription granted) override { input = std::move(granted); }
  void on_next(const item& next) override {
    BOOST_TEST(next.number == seen->first + seen->received++);
  }
  void on_complete() override { on_error({}); }
  void on_error(const caf::error& reason) override {
    seen->end = reason;
    input.release_later();
  }

  caf::flow::coordinator* self;
  stream_progress* seen;
  caf::flow::subscription input;
};

struct stream_nodes : stream_progress, reaching_nodes {
  stream_nodes() : reaching_nodes(2) {
    source = spawn_role(nodes[1]->sys(), [this](auto* self) { return serve(self); });
    BOOST_REQUIRE(facade(1).publish("source", source).has_value());
    BOOST_REQUIRE(world.advance_until([&] { return facade(0).find("source").has_value(); }));
  }
  ~stream_nodes() {
    kill(world, sink);
    kill(world, source);
  }

  caf::behavior serve(caf::event_based_actor* self) {
    const auto offer = [this, self] {
      return self->make_observable()
          .from_generator(generator{this})
          .as_observable()
          .to_typed_stream("items", 500ms, 2);
    };
    return {[offer](caf::get_atom) { return offer().dynamically_typed(); },
            [offer](caf::open_atom) { return offer(); },
            [](const caf::message&, bool) { return 1; }};
  }

  caf::actor remote() { return facade(0).find("source").value(); }
  caf::stream fetch() { return nodes[0]->ask<caf::stream>(remote(), caf::get_atom_v).value(); }

  caf::typed_stream<item> fetch_typed() {
    return nodes[0]->ask<caf::typed_stream<item>>(remote(), caf::open_atom_v).value();
  }

  /// Sends a value to the source, and returns the error as text.
  std::string refusal_of(const caf::message& value) {
    std::string result = "no response";
    spawn_role(nodes[0]->sys(), [&](caf::event_based_actor* self) {
      compat::request(self, remote(), caf::infinite, value, true)
          .then([&](int) { result.clear(); },
                [&](const caf::error& failure) { result = to_string(failure); });
      return caf::behavior{};
    });
    world.settle();
    return result;
  }

  /// The sink takes so many items for each number that it gets, and cancels for 0.
  void observe(const caf::stream& stream, std::size_t demand, std::size_t buffer = 20) {
    sink = spawn_role(nodes[0]->sys(), [=, this](caf::event_based_actor* self) {
      const auto observer = caf::make_counted<manual_observer>(self, this);
      self->watch(self->observe_as<item>(stream, buffer, 100).subscribe(observer->as_observer()));
      return caf::behavior{[observer](std::size_t count) {
        if (count == 0)
          observer->input.cancel();
        else if (observer->input)
          observer->input.request(count);
      }};
    });
    take(demand);
  }

  void take(std::size_t count) {
    compat::tell(sink, count);
    world.advance(10ms);
  }

  remoting& wire_of(std::size_t node) { return *nodes[node]->services().directory()->wire(); }
  bool is_cleaned_up() { return wire_of(0).streams().size() + wire_of(1).streams().size() == 0; }
  void cut() {
    world.wires->unreachable = {nodes[0]->sys().node(), nodes[1]->sys().node()};
    world.wires->cut(nodes[0]->sys().node(), nodes[1]->sys().node());
    world.settle();
  }

  /// Takes the rest of the stream, and returns its error.
  caf::error outcome() {
    take(endless);
    BOOST_REQUIRE(world.advance_until([&] { return end.has_value(); }));
    return *end;
  }

  caf::actor source;
  caf::actor sink;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(remote_streams, stream_nodes)

BOOST_AUTO_TEST_CASE(a_typed_stream_arrives_in_order_with_any_buffer_size) {
  length = 301;
  observe(fetch_typed().dynamically_typed(), 1, SIZE_MAX);
  BOOST_TEST(!outcome());
  BOOST_TEST(received == 301);
  BOOST_TEST(is_cleaned_up());
}

BOOST_AUTO_TEST_CASE(a_typed_stream_of_other_items_is_refused) {
  const auto text = refusal_of(caf::make_message(to_other_items{fetch_typed()}));
  for (const auto* part : {"type_clash", "stream_item", "std::string"})
    BOOST_TEST(text.find(part) != std::string::npos, text);
}

BOOST_AUTO_TEST_CASE(only_a_null_stream_passes_to_or_from_an_older_node) {
  const auto sent = refusal_of(caf::make_message(to_older_node{fetch_typed()}));
  BOOST_TEST(sent.find("cannot deserialize") != std::string::npos, sent);
  const auto read = refusal_of(caf::make_message(from_older_node{{fetch_typed()}}));
  BOOST_TEST(read.find("upgrade caf_gossip") != std::string::npos, read);
  BOOST_TEST(refusal_of(caf::make_message(to_older_node{}, from_older_node{})) == "");
}

BOOST_AUTO_TEST_CASE(items_of_a_type_that_no_stream_has_named_fail_the_stream) {
  std::uint64_t stream_id = 0;
  auto other = spawn_role(nodes[1]->sys(), [&](caf::event_based_actor* self) {
    stream_id = self->make_observable().just(std::int16_t{1}).to_stream("other", 1ms, 1).id();
    return caf::behavior{[](int) {}};
  });
  BOOST_REQUIRE(facade(1).publish("other", other).has_value());
  world.advance(1s);
  observe({caf::actor_cast<caf::strong_actor_ptr>(facade(0).find("other").value()),
           caf::type_id_v<item>, std::string{"other"}, stream_id},
          1);
  BOOST_TEST((outcome() == caf::sec::type_clash));
  kill(world, other);
}

BOOST_AUTO_TEST_CASE(a_chunk_fits_the_message_limit_of_the_sinks_node) {
  const stream_subscribe subscription{fetch().id(), 1000};
  caf::actor sender;
  sink = spawn_role(nodes[0]->sys(), [&](caf::event_based_actor* self) {
    compat::request(self, remote(), caf::infinite, subscription)
        .then([&](const stream_accepted& accepted) { sender = accepted.sender; });
    return caf::behavior{[](int) {}};
  });
  world.settle();
  (void)nodes[0]->ask<stream_chunk>(sender, stream_pull{0, 100});
  const auto batches = nodes[0]->ask<stream_chunk>(sender, stream_pull{0, 100}).value().batches;
  BOOST_REQUIRE(batches.size() > 1U);
  BOOST_TEST(batches.size() * batches.front().bytes.size() < subscription.message_bytes_max);
}

BOOST_AUTO_TEST_CASE(a_slow_sink_holds_the_source_back_and_gets_the_last_item) {
  length = 600;
  observe(fetch(), 1);
  world.advance(40s);
  BOOST_TEST(received == 1);
  BOOST_TEST(produced < 300);
  for (int step = 0; step < 600 && !end; ++step)
    take(1);
  BOOST_TEST(!outcome());
  BOOST_TEST(received == 600);
}

BOOST_AUTO_TEST_CASE(an_error_of_the_source_follows_its_items) {
  length = 145;
  source_failure = caf::make_error(caf::sec::runtime_error, "disk");
  observe(fetch(), 1);
  BOOST_TEST(to_string(outcome()) == to_string(source_failure));
  BOOST_TEST(received == 145);
}

BOOST_AUTO_TEST_CASE(a_lost_connection_loses_and_repeats_no_item) {
  length = 1000;
  observe(fetch(), 1);
  for (const std::size_t silent : {1U, 0U, 1U}) {
    world.wires->silent = {nodes[silent]->sys().node()};
    take(200);
    world.wires->silent.clear();
    world.wires->cut(nodes[0]->sys().node(), nodes[1]->sys().node());
    world.advance(2s);
  }
  BOOST_TEST(!outcome());
  BOOST_TEST(received == 1000);
}

BOOST_AUTO_TEST_CASE(a_sink_may_cancel_at_once_or_later_or_terminate) {
  for (const std::size_t demand : {0U, 5U}) {
    observe(fetch(), demand);
    take(0);
    BOOST_TEST(is_cleaned_up());
    kill(world, sink);
    produced = received = 0;
  }
  observe(fetch(), 5);
  BOOST_TEST(!is_cleaned_up());
  kill(world, sink);
  BOOST_TEST(is_cleaned_up());
}

BOOST_AUTO_TEST_CASE(a_terminated_source_aborts_present_and_later_subscriptions) {
  const auto stream = fetch();
  observe(stream, 1);
  kill(world, source);
  BOOST_TEST((outcome() == caf::sec::stream_aborted));
  kill(world, sink);
  end.reset();
  observe(stream, 1);
  BOOST_TEST((outcome() == caf::sec::request_receiver_down));
}

BOOST_AUTO_TEST_CASE(an_unknown_stream_fails) {
  observe({fetch().source(), caf::type_id_v<item>, std::string{"other"}, 999}, 1);
  BOOST_TEST((outcome() == caf::sec::invalid_stream));
  BOOST_TEST(is_cleaned_up());
}

BOOST_AUTO_TEST_CASE(a_lost_node_ends_the_stream_on_both_sides) {
  observe(fetch(), 1);
  world.wires->silent = {nodes[0]->sys().node(), nodes[1]->sys().node()};
  cut_off(1);
  const auto begin = world.now();
  BOOST_TEST((outcome() == caf::sec::stream_aborted));
  BOOST_TEST(world.advance_until([&] { return is_cleaned_up(); }));
  BOOST_TEST((world.now() - begin < 25s));
}

BOOST_AUTO_TEST_CASE(a_member_that_stays_unreachable_ends_the_stream_on_both_sides) {
  observe(fetch(), 1);
  cut();
  BOOST_TEST(to_string(outcome()).find("has not responded for 30 s") != std::string::npos);
  BOOST_TEST(world.advance_until([&] { return is_cleaned_up(); }));
}

BOOST_AUTO_TEST_CASE(an_item_that_cannot_travel_fails_the_stream) {
  for (const int bad : {unwritable, unreadable}) {
    static_cast<stream_progress&>(*this) = {};
    first = bad - 10;
    observe(fetch(), 1);
    BOOST_TEST(static_cast<bool>(outcome()));
    BOOST_TEST(received == 10);
    BOOST_TEST(is_cleaned_up());
    kill(world, sink);
  }
}

BOOST_AUTO_TEST_CASE(an_entity_stays_active_as_a_source_and_aborts_when_it_migrates) {
  const auto make = [this](caf::stateful_actor<int>* self, int) { return serve(self); };
  BOOST_REQUIRE(facade(1).entities<int>("feed", make, {.idle = 2s}).has_value());
  world.advance(1s);
  const auto feeds = facade(0).entities<int>("feed", make, {.idle = 2s}).value();
  world.advance(5s);
  caf::stream stream;
  for (int key = 0;
       key < 100 && (!stream.source() || stream.source()->node() == nodes[0]->sys().node()); ++key)
    stream = nodes[0]->ask<caf::stream>(feeds, key, caf::get_atom_v).value();
  observe(stream, 1);
  world.advance(10s);
  take(500);
  BOOST_TEST(received == 501);
  BOOST_TEST(wire_of(1).streams().size() == 1U);
  const auto stopped = nodes[1]->stop();
  BOOST_TEST(world.advance_until([&] { return stopped.arrived(); }, 3s));
  BOOST_TEST((outcome() == caf::sec::stream_aborted));
}

BOOST_AUTO_TEST_CASE(an_entity_that_throws_as_a_sink_cancels_the_stream) {
  length = 100;
  const auto make = [this](caf::stateful_actor<int>* self, int) {
    return caf::behavior{[this, self](const caf::stream& stream) {
      self->observe_as<item>(stream, 20, 5).for_each([this](const item&) {
        if (++received == 5)
          throw std::runtime_error{"bad item"};
      });
    }};
  };
  compat::tell(facade(0).entities<int>("reader", make).value(), 1, fetch());
  world.advance(3s);
  BOOST_TEST(received < 10);
  BOOST_TEST(received >= 5);
  BOOST_TEST(is_cleaned_up());
}

BOOST_AUTO_TEST_CASE(a_node_refuses_a_stream_beyond_its_limit) {
  compat::remote_streams limited{wire_of(0), 1};
  const auto stream = fetch();
  sink = spawn_role(nodes[0]->sys(), [](auto*) { return caf::behavior{[](int) {}}; });
  for (int count = 0; count < 2; ++count) {
    auto open = caf::make_mailbox_element(
        nullptr, caf::make_message_id(),
        caf::stream_open_msg{stream.id(), caf::actor_cast<caf::strong_actor_ptr>(sink), 1});
    BOOST_TEST(limited.intercept(stream.source().get(), open));
  }
  BOOST_TEST(limited.size() == 1U);
  BOOST_TEST(wire_of(0).counters().messages_failed.load() == 1U);
  limited.stop();
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
