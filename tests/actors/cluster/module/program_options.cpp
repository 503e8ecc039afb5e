// The program's own options, as `caf_gossip::parse` reads them with either CAF.
#include <chrono>
#include <fstream>
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "seam/module/options.hpp"
#include "tests/support/actors/program_start.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;
using argument_list = std::vector<std::string>;

struct parsed_program : caf::actor_system_config {
  bool is_verbose = false;
  bool is_open = true;
  caf::timespan delay{1};
  std::string owner;
  std::string failure;

  explicit parsed_program(const argument_list& arguments, const std::string& file = "") {
    opt_group{custom_options_, "global"}.add(is_verbose, "talkative,v", "");
    opt_group{custom_options_, "shop"}
        .add(is_open, "open", "")
        .add(delay, "delay,d", "")
        .add(owner, "owner,o", "");
    add_options(*this);
    std::ofstream{compat::default_file} << file;
    command_line line{arguments};
    if (const auto parsed = caf_gossip::parse(*this, line.argc(), line.argv()); !parsed)
      failure = parsed.error().text;
  }

  [[nodiscard]] bool has(const std::string& name, const auto& value) const {
    const auto* found = caf::get_if(&content, name);
    return failure.empty() && found != nullptr && *found == caf::config_value{value};
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(program_options, program_start)

BOOST_AUTO_TEST_CASE(a_flag_takes_a_value_and_the_last_one_counts) {
  const std::pair<argument_list, bool> forms[] = {{{"--talkative"}, true},
                                                  {{"--talkative=true"}, true},
                                                  {{"--talkative=Yes"}, true},
                                                  {{"--talkative=false"}, false},
                                                  {{"--talkative", "--talkative=off"}, false},
                                                  {{"--talkative=false", "-v"}, true},
                                                  {{"-d", "1s", "--talkative"}, true}};
  for (const auto& form : forms) {
    const parsed_program program{form.first};
    BOOST_TEST(program.has("talkative", form.second), form.first.front() << program.failure);
    BOOST_TEST(program.is_verbose == form.second);
  }
  BOOST_TEST(!parsed_program({"--shop.open=false"}, "shop.open = true").is_open);
}

BOOST_AUTO_TEST_CASE(values_and_positional_arguments_are_not_flags) {
  const parsed_program program{{"-o", "--talkative", "run", "--talkative"}};
  BOOST_TEST(!program.is_verbose);
  BOOST_TEST(program.owner == "--talkative");
  BOOST_TEST((compat::remainder(program) == argument_list{"run", "--talkative"}));
}

BOOST_AUTO_TEST_CASE(an_invalid_value_is_named) {
  BOOST_TEST(parsed_program({"--talkative=maybe"}).failure
             == "--talkative=maybe; expected true or false");
  BOOST_TEST(parsed_program({"--shop.delay=08"})
                 .failure.starts_with("--shop.delay=08; expected a duration"));
}

BOOST_AUTO_TEST_CASE(a_duration_is_decimal_in_every_source) {
  const std::pair<std::string, caf::timespan> forms[] = {
      {"08h", 8h}, {"010min", 10min}, {"0090us", 90us}, {"00s", 0s}, {"01.5s", 1500ms}};
  for (const auto& [text, wanted] : forms) {
    BOOST_CHECK(parsed_program({"--shop.delay=" + text}).delay == wanted);
    BOOST_CHECK(parsed_program({"-d", text}).has("shop.delay", wanted));
    BOOST_CHECK(parsed_program({}, "[shop]\ndelay=" + text).delay == wanted);
    BOOST_CHECK(parsed_program({}, R"({"shop": {"delay": ")" + text + "\"}}").delay == wanted);
  }
  const parsed_program undeclared{{}, "a = 010s\nb { c = [08h, 010s], 01s = \"010s\" }"};
  BOOST_TEST(undeclared.has("a", caf::timespan{10s}), undeclared.failure);
  BOOST_TEST(undeclared.has("b.c", std::vector<caf::timespan>{8h, 10s}));
  BOOST_TEST(undeclared.has("b.01s", std::string{"010s"}));
  set_variable("SHOP_DELAY", "010h"); // CAF 0.17 reads no variables.
  BOOST_CHECK(parsed_program({}, "shop.delay = 1h").delay == (compat::reads_ini_files ? 1h : 10h));
}

BOOST_AUTO_TEST_CASE(an_integer_is_decimal_at_every_depth) {
  const parsed_program program{{}, "a = 010\nb { c = [010, -09], 010 = 010 }"};
  BOOST_TEST(program.has("a", 10), program.failure);
  BOOST_TEST(program.has("b.c", std::vector<int>{10, -9}));
  BOOST_TEST(program.has("b.010", 10));
}

BOOST_AUTO_TEST_CASE(the_blocks_of_an_undeclared_group_merge) {
  const parsed_program program{{}, "b { x = 1, y = 1 }\nb { y = 2 }"};
  BOOST_TEST(program.has("b.x", 1), program.failure);
  BOOST_TEST(program.has("b.y", 2));
}

BOOST_AUTO_TEST_CASE(strings_and_keys_take_all_escapes_of_json) {
  const std::string file = R"({"shop": {"\u006fwner": "\u00eb\u0022\u005c\u000a\\u0041\/\b\f\r\t"},
                               "staff": {"zo\u00eb": ["\ud83d\udc0c"]}})";
  const parsed_program program{{}, file};
  BOOST_TEST(program.failure == "");
  BOOST_TEST(program.owner == "\u00eb\"\\\n\\u0041/\b\f\r\t");
  BOOST_TEST(program.has("staff.zo\u00eb", std::vector<std::string>{"\U0001f40c"}));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
