#include "actors/entities/serialization/state_codec.hpp"

#include <cstddef>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/deserializer.hpp>
#include <caf/serializer.hpp>

#include "actors/cluster/serialization/value_search.hpp"
#include "caf_gossip/caf_version.hpp"
#include "test_seam/inspection.hpp"
#include "test_seam/types.hpp"
#include "test_seam/virtual_system.hpp"

namespace caf_gossip::test {

namespace {

/// A list that is nested to any depth without using memory for it.
struct chain {
  std::size_t depth = 0;
};

caf::error write_chain(caf::serializer& sink, std::size_t depth) {
  std::size_t size = depth > 0 ? 1 : 0;
  if (auto failed = failure_in(sink, sink.begin_sequence(size)))
    return failed;
  if (auto failed = size > 0 ? write_chain(sink, depth - 1) : caf::error{})
    return failed;
  return failure_in(sink, sink.end_sequence());
}

/// Uses far more stack for each level than the writer.
caf::error read_chain(caf::deserializer& source, chain& result, std::size_t depth) {
  volatile char ballast[2048] = {};
  std::size_t size = 0;
  if (auto failed = failure_in(source, source.begin_sequence(size)))
    return failed;
  result.depth = depth + static_cast<std::size_t>(ballast[0]);
  if (auto failed = size > 0 ? read_chain(source, result, depth + 1) : caf::error{})
    return failed;
  return failure_in(source, source.end_sequence());
}

struct nothing {};

CAF_GOSSIP_TEST_FIELDS(nothing)

template <class T>
expected<std::string> save(T value) {
  return save_state([&](caf::serializer& sink) { return detail::apply(sink, value); })
      .map([](const saved_value& saved) { return saved.bytes; });
}

} // namespace

BOOST_AUTO_TEST_SUITE(state_codec)

BOOST_AUTO_TEST_CASE(reads_a_state_that_is_too_deep_for_the_stack_of_its_thread) {
  const auto bytes = save_state([](caf::serializer& sink) { return write_chain(sink, 5000); });
  chain result;
  BOOST_REQUIRE(load_state([&](caf::deserializer& source) { return read_chain(source, result, 0); },
                           bytes.value().bytes)
                    .has_value());
  BOOST_TEST(result.depth == 5000U);
}

BOOST_AUTO_TEST_CASE(refuses_to_write_what_could_not_be_read) {
  const auto deep = save_state([](caf::serializer& sink) { return write_chain(sink, 10'000'000); });
  BOOST_REQUIRE(!deep);
  BOOST_TEST(deep.error().text.find("nested too deeply") != std::string::npos);
  BOOST_TEST(save(std::vector<nothing>(65'536)).has_value());
  BOOST_TEST(!save(std::vector<nothing>(70'000)).has_value());
}

BOOST_AUTO_TEST_CASE(refuses_the_bytes_of_another_type) {
  int value = 0;
  const auto read = [&](caf::deserializer& source) { return detail::apply(source, value); };
  BOOST_TEST(load_state(read, save(7).value()).has_value());
  BOOST_TEST(!load_state(read, save(7.0).value()).has_value());
  BOOST_TEST(!load_state(read, "x").has_value());
}

BOOST_AUTO_TEST_CASE(stops_searching_for_messages_at_the_end_of_the_stack) {
  caf::actor_system_config cfg;
  virtual_system sys{cfg};
  BOOST_TEST(
      !holds_message(sys, [](caf::serializer& sink) { return write_chain(sink, 10'000'000); }));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
