// Fingerprints are stored, so the descriptions and the number in this file must never change.
#include "caf_gossip/fingerprint.hpp"

#include <array>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <tuple>
#include <unordered_map>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <caf/actor.hpp>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/config_value.hpp>
#include <caf/make_type_erased_value.hpp>
#include <caf/message.hpp>
#include <caf/meta/type_name.hpp>

#include "caf_gossip/std_optional.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip::test {

namespace {

template <class... Fields>
struct product {
  std::tuple<Fields...> fields;
};

template <class Inspector, class... Fields>
auto inspect(Inspector& f, product<Fields...>& x) {
  return f(caf::meta::type_name("product"), x.fields);
}

struct tree {
  std::string label = "root";
  std::vector<std::optional<tree>> children;
  std::int16_t weights[2] = {};
};

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, tree& x) {
  return f(x.label, x.children, x.weights);
}

template <int Size>
struct hand_written {
  std::vector<int> numbers = std::vector<int>(Size);
  float last = 0;
};

template <class Processor, int Size>
void serialize(Processor& processor, hand_written<Size>& x, unsigned) {
  processor& x.numbers;
  processor& x.last;
}

/// Only a load makes it fit for saving.
struct lazy_blob {
  std::shared_ptr<int> content;
};

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, lazy_blob& x) {
  if (Inspector::writes_state)
    x.content = std::make_shared<int>();
  return f(*x.content);
}

/// It counts its children itself, and ignores errors.
struct counted_tree {
  std::vector<counted_tree> children;
};

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, counted_tree& x) {
  auto count = static_cast<std::uint32_t>(x.children.size());
  (void)f(count);
  x.children.resize(count);
  for (auto& child : x.children)
    (void)f(child);
  return typename Inspector::result_type();
}

struct unconstructible {
  unconstructible() { throw std::runtime_error{"not yet"}; }
};

enum class color : std::uint16_t { red };

template <class T>
std::string described() {
  return structure_of<T>().description;
}

template <class T>
std::uint64_t erased_fingerprint() {
  caf::actor_system_config cfg;
  caf::actor_system sys{cfg.set("scheduler.policy", caf::atom("testing"))};
  return fingerprint_of(*caf::make_type_erased_value<T>(), sys);
}

} // namespace

BOOST_AUTO_TEST_SUITE(fingerprint)

BOOST_AUTO_TEST_CASE(describes_the_elements_of_empty_containers) {
  using std::chrono::milliseconds;
  BOOST_TEST((described<product<int, bool, char, color, double, std::u16string>>())
             == "int32 bool uint8 uint16 float64 u16string");
  BOOST_TEST((described<std::map<std::string, std::vector<product<float, std::vector<bool>>>>>())
             == "list( string list( float32 bits ) )");
  BOOST_TEST((described<product<caf::optional<int>, caf::variant<int, std::string>>>())
             == "optional( int32 ) variant( int32 | string )");
  BOOST_TEST((described<std::array<std::chrono::sys_time<milliseconds>, 3>>())
             == "array3( time( duration1/1000( int64 ) ) )");
  BOOST_TEST(described<tree>() == "string list( optional( recursion2 ) ) array2( int16 )");
  BOOST_TEST((described<product<caf::actor, caf::message, caf::error>>()) == "actor message error");
  BOOST_TEST(fingerprint_of<tree>() == 10199952752331406254U);
}

BOOST_AUTO_TEST_CASE(ignores_names_nesting_and_defaults) {
  BOOST_TEST((fingerprint_of<product<int, product<std::set<int>>>>())
             == (fingerprint_of<std::pair<int, std::vector<int>>>()));
  BOOST_TEST(described<hand_written<0>>() == "list float32");
  BOOST_TEST(described<hand_written<3>>() == "list float32");
}

BOOST_AUTO_TEST_CASE(is_unknown_without_a_default_value) {
  BOOST_TEST(fingerprint_of<unconstructible>() == 0U);
  BOOST_TEST(fingerprint_of<caf::config_value>() != 0U);
}

BOOST_AUTO_TEST_CASE(notes_handles_and_unordered_containers) {
  const auto structure = structure_of<std::unordered_map<int, caf::actor>>();
  BOOST_TEST((structure.has_handles && structure.has_unordered_containers));
  const auto plain = structure_of<tree>();
  BOOST_TEST(!(plain.has_handles || plain.has_unordered_containers || plain.has_bit_vectors));
}

BOOST_AUTO_TEST_CASE(of_an_erased_value_sees_element_types_too) {
  const std::set fingerprints{erased_fingerprint<std::vector<int>>(),
                              erased_fingerprint<std::vector<float>>(),
                              erased_fingerprint<product<std::optional<int>>>(),
                              erased_fingerprint<product<std::optional<float>>>(),
                              erased_fingerprint<product<caf::actor, std::set<int>>>(),
                              erased_fingerprint<product<caf::actor, std::set<float>>>(),
                              erased_fingerprint<tree>()};
  BOOST_TEST(fingerprints.size() == 7U);
  BOOST_TEST(erased_fingerprint<hand_written<0>>() == erased_fingerprint<hand_written<3>>());
}

BOOST_AUTO_TEST_CASE(of_an_erased_value_copes_with_unusual_types) {
  using key = std::array<std::uint8_t, 256>;
  BOOST_TEST(erased_fingerprint<lazy_blob>() != erased_fingerprint<counted_tree>());
  BOOST_TEST((erased_fingerprint<product<key, std::vector<int>>>())
             != (erased_fingerprint<product<key, std::vector<float>>>()));
}

BOOST_AUTO_TEST_CASE(agrees_with_the_bytes_of_both_optionals) {
  BOOST_TEST(fingerprint_of<std::optional<int>>() == fingerprint_of<caf::optional<int>>());
  BOOST_TEST((to_bytes(std::optional{5}).value() == to_bytes(caf::optional<int>{5}).value()));
  BOOST_TEST((to_bytes(std::optional<int>{}).value() == to_bytes(caf::optional<int>{}).value()));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
