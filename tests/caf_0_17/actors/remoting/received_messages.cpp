// Received values, which are not in CAF's own container, and the caches of type names.
#include <cstdint>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/remoting/directory/actor_directory.hpp"
#include "tests/actors/remoting/links/two_programs.hpp"

namespace caf_gossip::test {

namespace {

struct coupon {
  std::int32_t value = 1;
};

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, coupon& x) {
  return f(x.value);
}

struct two_codecs : two_programs {
  two_codecs() {
    start([](caf::actor_system_config& cfg) { cfg.add_message_type<coupon>("coupon"); },
          [](caf::actor_system_config&) {});
  }

  const message_codec& codec(std::size_t node) {
    return nodes[node]->services().directory()->wire()->codec();
  }

  std::vector<char> encoded(const caf::message& values) {
    std::vector<char> bytes;
    BOOST_REQUIRE(!codec(0).encode_checked(values, bytes, fingerprint));
    return bytes;
  }

  std::uint64_t fingerprint = 0;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(received_messages, two_codecs)

BOOST_AUTO_TEST_CASE(equal_the_sent_ones_with_any_number_of_values) {
  const auto all =
      caf::make_message(std::string(100, 'x'), caf::get_atom{}, -1, std::int64_t{-2}, coupon{}, 3U,
                        std::uint64_t{4}, 5.5, true, 6.5F, std::string{"short"});
  for (std::size_t first = 0; first < all.size(); ++first)
    for (std::size_t count = 1; first + count <= all.size(); ++count) {
      const auto sent = all.slice(first, count);
      const auto loaded = codec(0).decode(encoded(sent));
      BOOST_REQUIRE(static_cast<bool>(loaded));
      BOOST_TEST(loaded->type_token() == sent.type_token());
      BOOST_TEST(to_string(*loaded) == to_string(sent));
      BOOST_TEST(encoded(*loaded) == encoded(sent));
    }
}

BOOST_AUTO_TEST_CASE(are_copied_on_write) {
  const auto original = *codec(0).decode(encoded(caf::make_message(std::string{"old"}, coupon{7})));
  auto changed = original;
  changed.get_mutable_as<std::string>(0) = "new";
  ++changed.get_mutable_as<coupon>(1).value;
  BOOST_TEST(encoded(original) == encoded(caf::make_message(std::string{"old"}, coupon{7})));
  BOOST_TEST(encoded(changed) == encoded(caf::make_message(std::string{"new"}, coupon{8})));
}

BOOST_AUTO_TEST_CASE(share_no_cached_types_between_two_systems) {
  const auto values = caf::make_message(coupon{});
  for (int round = 0; round < 2; ++round) {
    auto bytes = encoded(values);
    BOOST_TEST(fingerprint != 0U);
    BOOST_CHECK(codec(1).encode_checked(values, bytes, fingerprint) == caf::sec::unknown_type);
    BOOST_TEST(mentions(failure_of(values), "it is not registered"));
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
