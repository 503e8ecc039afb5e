/// The bytes of an error in a receipt, which are equal for both versions of CAF.
#include <cstdint>
#include <string>

#include <boost/test/unit_test.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/entities/serialization/stored_messages.hpp"
#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

namespace {

/// A length below 128 takes one byte.
std::string with_length(const std::string& bytes) {
  return static_cast<char>(bytes.size()) + bytes;
}

/// The types of CAF have the fingerprint 0.
std::string value_bytes(const std::string& label, const std::string& bytes) {
  return with_length(label) + std::string(8, '\0') + with_length(bytes);
}

std::string big_endian(std::uint64_t number) {
  std::string bytes;
  for (int shift = 56; shift >= 0; shift -= 8)
    bytes += static_cast<char>(number >> shift);
  return bytes;
}

/// The code, the category and the text of a timeout.
std::string timeout_values(const std::string& text) {
  return value_bytes("@u8", {static_cast<char>(errc::timeout)})
         + value_bytes("@u64", big_endian(gossip_category))
         + value_bytes("@str", with_length(text));
}

struct stored_outage : started_nodes {
  stored_outage() : started_nodes(1) {}

  error decoded(const std::string& bytes) {
    const auto response = decode_response(nodes[0]->sys(), bytes);
    BOOST_REQUIRE(response.match_elements<caf::error>());
    return from_caf(response.get_as<caf::error>(0));
  }

  const error outage{errc::timeout, "x (with failover)", failure_cause::store,
                     call_outcome::unknown, true};
  const std::string tagged = "e\3" + timeout_values("x (with failover) [store_unavailable]");
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(stored_errors, stored_outage)

BOOST_AUTO_TEST_CASE(are_written_without_an_atom_so_that_0_8_0_reads_them_with_caf_1) {
  BOOST_TEST(encode_response(nodes[0]->sys(), caf::make_message(to_caf(outage))).value() == tagged);
}

BOOST_AUTO_TEST_CASE(get_their_fields_from_tags) {
  BOOST_TEST((decoded(tagged) == outage));
}

BOOST_AUTO_TEST_CASE(get_their_fields_from_an_atom_whatever_their_text_says) {
  const auto fields = with_explicit_fields(to_caf(outage)).context().get_as<compat::wire_atom>(1);
  auto wanted = outage;
  wanted.text = "x [write_conflict]";
  BOOST_TEST((decoded("e\4" + timeout_values(wanted.text)
                      + value_bytes("@atom", big_endian(static_cast<std::uint64_t>(fields))))
              == wanted));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
