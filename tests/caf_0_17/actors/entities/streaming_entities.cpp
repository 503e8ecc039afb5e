// The handlers of CAF 0.17's streams change a state between two messages.
#include <cstddef>

#include <boost/test/unit_test.hpp>
#include <caf/attach_stream_sink.hpp>
#include <caf/attach_stream_source.hpp>

#include "tests/actors/entities/activation/stored_entity_nodes.hpp"

namespace caf_gossip::test {

namespace {

void stream_ones(caf::event_based_actor* source, const caf::actor& sink) {
  caf::attach_stream_source(
      source, sink, [](int& left) { left = 20; },
      [](int& left, caf::downstream<int>& out, std::size_t demand) {
        for (; left > 0 && demand > 0; --left, --demand)
          out.push(1);
      },
      [](const int& left) { return left == 0; });
}

/// Responds at the end of the stream, where it may also quit.
caf::behavior make_importer(caf::stateful_actor<int>* self, int) {
  return {[self](bool quits) {
    auto promise = self->make_response_promise();
    self->become(caf::keep_behavior, [=](caf::stream<int> in) {
      self->unbecome();
      return caf::attach_stream_sink(
          self, in, [](caf::unit_t&) {},
          [self](caf::unit_t&, int amount) { self->state += amount; },
          [=](caf::unit_t&, const caf::error&) {
            caf::response_promise{promise}.deliver(self->state);
            if (quits)
              self->quit();
          });
    });
    self->spawn<caf::hidden>(stream_ones, caf::actor{self});
    return promise;
  }};
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(streaming_entities, stored_entity_nodes)

BOOST_AUTO_TEST_CASE(a_response_from_a_stream_handler_waits_for_its_change) {
  host(make_importer);
  for (const bool quits : {false, true}) {
    const auto response = ask(1, quits);
    BOOST_REQUIRE(world.advance_until([&] { return response.arrived(); }, 2s));
    BOOST_TEST(response.value() == (quits ? 40 : 20));
    BOOST_REQUIRE(stored_states() == (quits ? 0U : 1U));
    BOOST_TEST((quits || store->rows.begin()->second.state.back() == 20));
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
