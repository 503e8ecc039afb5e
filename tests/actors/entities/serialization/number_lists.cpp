// States are stored, so the numbers in this file must never change. They were recorded while CAF
// passed each element to the serializer.
#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <type_traits>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/cluster/serialization/content.hpp"
#include "caf_gossip/added_field.hpp"
#include "caf_gossip/detail/state_class.hpp"
#include "caf_gossip/portable.hpp"
#include "test_seam/types.hpp"

namespace caf_gossip::test {

namespace {

template <class T>
std::vector<T> series(std::size_t size = 200) {
  std::vector<T> numbers;
  for (std::size_t index = 0; index < size; ++index)
    if constexpr (std::is_floating_point_v<T>)
      numbers.push_back(static_cast<T>(index) / 4 - 9);
    else
      numbers.push_back(static_cast<T>(index * 0x9e3779b97f4a7c15U));
  return numbers;
}

template <class T>
std::vector<T> special_floats() {
  using limits = std::numeric_limits<T>;
  auto numbers = series<T>(20);
  numbers.insert(numbers.end(), {limits::quiet_NaN(), -limits::quiet_NaN(), limits::signaling_NaN(),
                                 limits::infinity(), -T{0}, T{0}, limits::denorm_min()});
  return numbers;
}

/// The flags show whether the fingerprint counts the bytes around a list.
template <class List>
struct in_fields {
  List list;
  bool before = true;
  bool after = false;
};

template <class Inspector, class List>
auto inspect(Inspector& f, in_fields<List>& x) {
  return compat::fields(f, x, "before", x.before, "list", x.list, "after", x.after);
}

struct with_added_list {
  int count = 7;
  std::vector<double> list = series<double>();
};

template <class Inspector>
auto inspect(Inspector& f, with_added_list& x) {
  return compat::fields(f, x, "count", x.count, added_in<1>("list", x.list, {}));
}

struct with_plain_inspect {
  std::vector<int> list = series<int>();
};
CAF_GOSSIP_TEST_FIELDS(with_plain_inspect, x.list)

/// The FNV-1a hash of the bytes, and their fingerprints by both algorithms.
struct recorded {
  std::uint32_t hash = 0;
  std::uint32_t fingerprint = 0;
  std::uint32_t first_fingerprint = 0;
};

template <class State>
boost::test_tools::predicate_result is_saved_as(State state, recorded wanted) {
  std::vector<char> bytes;
  value_trace trace;
  const auto write = [&](caf::serializer& sink) {
    return class_of_state<State>.write(sink, &state);
  };
  BOOST_REQUIRE(!save_value(write, bytes, value_kind::entity_state, &trace));
  std::uint32_t hash = 0x811c9dc5U;
  for (const char byte : bytes)
    hash = (hash ^ static_cast<unsigned char>(byte)) * 0x01000193U;
  const auto fingerprint = trace.fingerprint.value();
  boost::test_tools::predicate_result result =
      hash == wanted.hash
      && fingerprint == (fingerprint_builder::algorithm << 32U | wanted.fingerprint)
      && !trace.contradicts(fingerprint_builder::first_algorithm << 32U | wanted.first_fingerprint);
  result.message() << "found " << hash << ' ' << static_cast<std::uint32_t>(fingerprint) << ' '
                   << static_cast<std::uint32_t>(trace.fingerprint.first_value());
  return result;
}

template <class List>
in_fields<List> field(List list) {
  return {std::move(list)};
}

} // namespace

BOOST_AUTO_TEST_SUITE(number_lists)

BOOST_AUTO_TEST_CASE(bare_vectors_keep_their_bytes_and_fingerprints) {
  BOOST_TEST(is_saved_as(series<char>(), {0x3ea369da, 0xcab4f961, 0x527b3851}));
  BOOST_TEST(is_saved_as(series<std::int8_t>(), {0x3ea369da, 0xcab4f961, 0x9cbadf3e}));
  BOOST_TEST(is_saved_as(series<std::uint8_t>(), {0x3ea369da, 0xcab4f961, 0x527b3851}));
  BOOST_TEST(is_saved_as(series<std::int16_t>(), {0x63ba6c52, 0xe6602c20, 0xe6602c20}));
  BOOST_TEST(is_saved_as(series<std::uint16_t>(), {0x63ba6c52, 0x29071af7, 0x29071af7}));
  BOOST_TEST(is_saved_as(series<std::int32_t>(), {0xae98d001, 0x295d3284, 0x295d3284}));
  BOOST_TEST(is_saved_as(series<std::uint32_t>(), {0xae98d001, 0xf6e275d1, 0xf6e275d1}));
  BOOST_TEST(is_saved_as(series<std::int64_t>(), {0x19e74032, 0x04ddb522, 0x04ddb522}));
  BOOST_TEST(is_saved_as(series<std::uint64_t>(), {0x19e74032, 0xa9b8a6d3, 0xa9b8a6d3}));
  BOOST_TEST(is_saved_as(series<long long>(), {0x19e74032, 0x04ddb522, 0x04ddb522}));
  BOOST_TEST(is_saved_as(series<unsigned long long>(), {0x19e74032, 0xa9b8a6d3, 0xa9b8a6d3}));
  BOOST_TEST(is_saved_as(series<char16_t>(), {0x63ba6c52, 0x29071af7, 0x29071af7}));
  BOOST_TEST(is_saved_as(series<float>(), {0x9846c6ab, 0x8d35e826, 0x8d35e826}));
  BOOST_TEST(is_saved_as(series<double>(), {0x0724cc2c, 0x59feb55e, 0x59feb55e}));
  BOOST_TEST(is_saved_as(series<long double>(), {0x282fb28d, 0x7d797d93, 0x7d797d93}));
}

BOOST_AUTO_TEST_CASE(fields_keep_their_bytes_and_fingerprints) {
  BOOST_TEST(is_saved_as(field(series<char>()), {0xd7f7f205, 0x31222f3a, 0x85db3513}));
  BOOST_TEST(is_saved_as(field(series<std::int8_t>()), {0xd7f7f205, 0x31222f3a, 0x992c1672}));
  BOOST_TEST(is_saved_as(field(series<std::uint8_t>()), {0xd7f7f205, 0x31222f3a, 0x85db3513}));
  BOOST_TEST(is_saved_as(field(series<std::int16_t>()), {0x4d6c19cd, 0xdb72cebd, 0x419ee376}));
  BOOST_TEST(is_saved_as(field(series<int>()), {0xe2b947ac, 0xde06c20d, 0x019c5e29}));
  BOOST_TEST(is_saved_as(field(series<std::uint64_t>()), {0x4ab719f1, 0x1390668d, 0xebe7e0cc}));
  BOOST_TEST(is_saved_as(field(series<double>()), {0x876aaac7, 0x4b2287e8, 0xce291fd7}));
  BOOST_TEST(is_saved_as(with_added_list{}, {0x190ff221, 0xe3456a4d, 0xe3456a4d}));
  BOOST_TEST(is_saved_as(with_plain_inspect{}, {0xae98d001, 0x295d3284, 0x295d3284}));
}

BOOST_AUTO_TEST_CASE(the_length_does_not_change_the_format) {
  BOOST_TEST(is_saved_as(series<int>(0), {0x050c5d1f, 0x0f8d83b1, 0x0f8d83b1}));
  BOOST_TEST(is_saved_as(series<int>(15), {0x9306bff4, 0x51de09f7, 0x51de09f7}));
  BOOST_TEST(is_saved_as(series<int>(16), {0x1b2ed91b, 0x3fc3c85d, 0x3fc3c85d}));
  BOOST_TEST(is_saved_as(series<int>(250'000), {0xae5a2627, 0x4dffd9b4, 0x4dffd9b4}));
  BOOST_TEST(is_saved_as(field(series<int>(0)), {0x0bca446c, 0xcb5e5b07, 0x9f97a86f}));
}

BOOST_AUTO_TEST_CASE(floats_keep_their_bits) {
  BOOST_TEST(is_saved_as(special_floats<float>(), {0xeae2e348, 0xddaae03e, 0xddaae03e}));
  BOOST_TEST(is_saved_as(special_floats<double>(), {0xf4859a9b, 0xe7331e34, 0xe7331e34}));
  BOOST_TEST(is_saved_as(field(special_floats<double>()), {0xff883170, 0xe1bd4101, 0x078af7a8}));
}

BOOST_AUTO_TEST_CASE(bit_vectors_stay_packed) {
  BOOST_TEST(is_saved_as(std::vector<bool>(100, true), {0x741a1653, 0x61a98437, 0x49e64dc1}));
  BOOST_TEST(
      is_saved_as(field(std::vector<bool>(100, true)), {0x543beebc, 0x84ba19c6, 0x00195f34}));
  BOOST_TEST(is_saved_as(field(std::vector<bool>{}), {0x0bca446c, 0xcb5e5b07, 0x9f97a86f}));
}

BOOST_AUTO_TEST_CASE(nested_lists_keep_their_bytes_and_fingerprints) {
  BOOST_TEST(is_saved_as(std::vector{series<int>(), series<int>(0)},
                         {0xfdc17513, 0x59ed5d17, 0x59ed5d17}));
  BOOST_TEST(is_saved_as(std::vector{field(series<float>()), field(series<float>(3))},
                         {0xf29c4a31, 0xd5c62a92, 0xa8c17889}));
  BOOST_TEST(is_saved_as(field(field(series<int>())), {0x15bc40f7, 0x69338988, 0xb41bceab}));
  BOOST_TEST(
      is_saved_as(std::map{std::pair{1, series<int>()}}, {0xc6454ff7, 0x05173bc0, 0x05173bc0}));
  BOOST_TEST(is_saved_as(field(std::map{std::pair{1, field(series<int>())}}),
                         {0x4e9d567f, 0x262116f8, 0xb4c0f097}));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
