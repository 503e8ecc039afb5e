// The JSON of what only an `inspect` of CAF 1.x can express.
#include <chrono>
#include <cstdint>
#include <string>
#include <variant>

#include <boost/test/unit_test.hpp>
#include <caf/exit_reason.hpp>

#include "actors/entities/serialization/json_writer.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip::test {

namespace {

struct ticket {
  int priority = 3;
  caf::exit_reason status = caf::exit_reason::kill;
  std::variant<std::int32_t, std::string> owner = "anna";
  std::chrono::seconds limit{2};
  std::chrono::sys_time<std::chrono::milliseconds> due{std::chrono::days{40}};
};

template <class Inspector>
bool inspect(Inspector& f, ticket& x) {
  return f.object(x).fields(f.field("priority", x.priority).fallback(3),
                            f.field("status", x.status), f.field("owner", x.owner),
                            f.field("limit", x.limit), f.field("due", x.due));
}

std::string ticket_json(ticket value) {
  return detail::write_json([&](caf::serializer& sink) { return detail::apply(sink, value); })
      .value();
}

} // namespace

BOOST_AUTO_TEST_SUITE(named_json)

BOOST_AUTO_TEST_CASE(has_fallbacks_enums_variants_and_times) {
  const auto json = ticket_json({});
  BOOST_TEST(json.starts_with(
                 R"({"priority":3,"status":"kill","@owner-type":"std::string","owner":"anna",)"
                 R"("limit":"2s","due":"1970-02-)"),
             json);
}

BOOST_AUTO_TEST_CASE(has_times_beyond_the_range_of_nanoseconds) {
  using namespace std::chrono;
  const auto ends_with = [](const ticket& value, const std::string& text) {
    return ticket_json(value).ends_with('"' + text + "\"}");
  };
  BOOST_TEST(ends_with({.due = sys_days{year{9999} / 12 / 31} + 3723004ms},
                       "9999-12-31T01:02:03.004000Z"));
  BOOST_TEST(ends_with({.due = sys_days{year{1492} / 10 / 12}}, "1492-10-12T00:00:00.000000Z"));
  BOOST_TEST(ends_with({.due = sys_time<milliseconds>::max()}, "Infinity"));
  BOOST_TEST(ends_with({.due = sys_time<milliseconds>::min()}, "-Infinity"));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
