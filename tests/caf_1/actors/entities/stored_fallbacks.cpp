// States whose fields have a fallback, which a later release of the program changes.
#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/cluster/serialization/content.hpp"
#include "actors/entities/serialization/state_format.hpp"
#include "caf_gossip/detail/state_class.hpp"
#include "caf_gossip/not_stored.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip::test {

namespace {

template <int Release>
struct quota {
  int size = Release;
};

template <class Inspector, int Release>
bool inspect(Inspector& f, quota<Release>& x) {
  return f.object(x).fields(f.field("size", x.size).fallback(Release));
}

template <int Release>
struct plan {
  std::map<std::string, quota<Release>> quotas{{"disk", {}}};
  std::chrono::seconds term{Release};
  std::optional<int> discount = Release;
  std::optional<int> bonus;
  std::variant<int, std::string> code = Release;
  std::string name = std::to_string(Release);
  int saves = 0;
};

template <class Inspector, int Release>
bool inspect(Inspector& f, plan<Release>& x) {
  const plan<Release> defaults;
  const auto get_name = [&x] { return x.name; };
  const auto set_name = [&x](const std::string& name) { x.name = name; };
  return f.object(x)
      .on_save([&x] { return ++x.saves > 0; })
      .on_load([] { return true; })
      .fields(f.field("quotas", x.quotas), f.field("term", x.term).fallback(defaults.term),
              f.field("discount", x.discount).fallback(defaults.discount),
              f.field("bonus", x.bonus).fallback(std::nullopt),
              f.field("code", x.code).fallback(defaults.code),
              f.field("name", get_name, set_name).fallback(defaults.name), not_stored(x.saves));
}

template <class State>
const caf_gossip::state_format format_of{class_of_state<State>};

} // namespace

BOOST_AUTO_TEST_SUITE(stored_fallbacks)

BOOST_AUTO_TEST_CASE(keep_their_values_when_the_fallbacks_change) {
  plan<1> written;
  const auto saved = format_of<plan<1>>.save(&written).value();
  BOOST_TEST(written.saves == 1);
  plan<2> read;
  BOOST_REQUIRE(format_of<plan<2>>.load(&read, saved.bytes, saved.fingerprint));
  BOOST_TEST(read.quotas["disk"].size == 1);
  BOOST_TEST(read.term.count() == 1);
  BOOST_TEST((read.discount == 1 && !read.bonus));
  BOOST_TEST(std::get<int>(read.code) == 1);
  BOOST_TEST(read.name == "1");
}

BOOST_AUTO_TEST_CASE(refuse_an_empty_optional_that_would_be_read_as_its_fallback) {
  plan<1> state;
  state.discount.reset();
  BOOST_TEST(!format_of<plan<1>>.save(&state));
}

BOOST_AUTO_TEST_CASE(stay_omitted_in_entity_ids_and_may_be_absent_in_earlier_states) {
  quota<1> value;
  std::vector<char> bytes;
  value_trace trace;
  BOOST_TEST(!save_value([&](caf::serializer& sink) { return detail::apply(sink, value); }, bytes,
                         value_kind::gossiped, &trace));
  BOOST_TEST(bytes == std::vector<char>{0});
  value.size = 7;
  BOOST_REQUIRE(
      format_of<quota<1>>.load(&value, {bytes.data(), bytes.size()}, trace.fingerprint.value()));
  BOOST_TEST(value.size == 1);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
