// Settings from the command line, from a file and from code, and what is wrong with them.
#include "actors/cluster/module/options.hpp"

#include <limits>
#include <map>
#include <optional>
#include <sstream>
#include <type_traits>

#include <boost/test/unit_test.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/config_option_set.hpp>
#include <caf/settings.hpp>

#include "caf_gossip/base/config/settings.hpp"
#include "caf_gossip/cluster.hpp"
#include "seam/module/options.hpp"
#include "simulator/printing.hpp"
#include "test_seam/caf_syntax.hpp"
#include "tests/support/actors/command_line.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

/// A configuration of CAF with our options.
struct options_config : caf::actor_system_config {
  options_config() { add_options(*this); }

  const caf::config_option_set& options() const { return custom_options_; }
};

struct reading {
  /// What CAF itself said.
  caf::error parsed;
  expected<config> taken;
};

reading from_file(const std::string& text) {
  options_config cfg;
  std::istringstream file{text};
  auto parsed = cfg.parse(std::vector<std::string>{}, file);
  return {std::move(parsed), read_config(cfg)};
}

reading from_setting(const std::string& name, const std::string& value) {
  return from_file(group_in_caf_syntax("gossip", name + "=" + value));
}

reading from_command_line(std::vector<std::string> arguments) {
  options_config cfg;
  command_line line{std::move(arguments)};
  auto parsed = compat::parse_arguments(cfg, line.argc(), line.argv(), true);
  return {std::move(parsed), read_config(cfg)};
}

std::string refusal_of(const expected<config>& taken) {
  return taken ? std::string{} : taken.error().text;
}

/// One value of a setting, not the default, in all ways to write it.
struct example {
  std::string name;
  std::string in_file;
  std::string on_command_line;
  caf::config_value in_code;
  config expected;
};

/// Values of the settings that are texts or lists of texts.
const std::map<std::string_view, std::vector<std::string>> texts{
    {"node-id", {"n1"}},
    {"cluster-name", {"shop"}},
    {"bind-address", {"0.0.0.0"}},
    {"advertise", {"h:1"}},
    {"seeds", {"a:1", "b:2"}},
    {"roles", {"worker"}},
    {"labels", {"gpu=a100", "rack=1"}},
    {"zone", {"eu-1a"}},
    {"profile", {"wan"}},
    {"mode", {"client"}},
    {"state-dir", {"/state"}},
    {"security-keyring-file", {"/keys"}},
    {"security-certificate-file", {"/node.pem"}},
    {"security-certificate-key-file", {"/node.key"}},
    {"security-authorities-file", {"/authority.pem"}},
    {"in-partition", {"oldest"}},
    {"security-trust", {"keys"}},
    {"security-nodes-file", {"/nodes"}},
    {"admin-address", {"127.0.0.1:80"}},
    {"admin-token-file", {"/token"}},
    {"admin-certificate-file", {"/admin.pem"}},
    {"admin-certificate-key-file", {"/admin.key"}},
    {"log-file", {"/log"}},
    {"log-format", {"json"}},
    {"actors-dispatch", {"scheduler"}},
    {"actor-name", {"updates"}},
    {"detector", {"fixed-timeout"}},
};

void change(const setting&, bool& value) {
  value = !value;
}

/// The greatest value, where it needs more than 31 bits.
void change(const setting& what, std::uint32_t& value) {
  value = what.rule.max > std::numeric_limits<std::int32_t>::max()
              ? static_cast<std::uint32_t>(what.rule.max)
              : value + 1;
}

void change(const setting&, std::uint16_t& value) {
  ++value;
}

void change(const setting&, double& value) {
  value += 0.5;
}

void change(const setting&, milliseconds& value) {
  value += 1ms;
}

void change(const setting&, std::optional<milliseconds>& value) {
  value.reset();
}

void change(const setting& what, std::string& value) {
  value = texts.at(what.name).front();
}

void change(const setting& what, std::vector<std::string>& value) {
  value = texts.at(what.name);
}

template <class T>
caf::config_value in_code(const T& value) {
  if constexpr (std::is_same_v<T, milliseconds>)
    return caf::config_value{caf::timespan{value}};
  else if constexpr (std::is_same_v<T, std::optional<milliseconds>>)
    return caf::config_value{std::string{disabled_text}};
  else if constexpr (std::is_integral_v<T> && !std::is_same_v<T, bool>)
    return caf::config_value{static_cast<std::int64_t>(value)};
  else
    return caf::config_value{value};
}

template <class T>
example make_example(const setting& what, const T& value, const config& expected) {
  const bool is_text = std::is_same_v<T, std::string>;
  const bool is_off = std::is_same_v<T, std::optional<milliseconds>>;
  const auto text = show(value);
  return {std::string{what.name}, is_off ? '"' + text + '"' : text,
          is_text ? text.substr(1, text.size() - 2) : text, in_code(value), expected};
}

/// One example of each setting.
std::vector<example> examples() {
  std::vector<example> result;
  std::size_t count = 0;
  const config defaults;
  for_each_setting(defaults, [&](const setting&, const auto&) { ++count; });
  for (std::size_t i = 0; i < count; ++i) {
    config changed;
    std::size_t at = 0;
    for_each_setting(changed, [&](const setting& what, auto& value) {
      if (at++ != i)
        return;
      change(what, value);
      if (what.name == "profile")
        BOOST_REQUIRE(use_profile(changed, texts.at("profile").front()));
      result.push_back(make_example(what, value, changed));
    });
  }
  return result;
}

/// Checks that exactly this was refused, and how.
void check_refusal(const expected<config>& taken, const std::string& name, const std::string& value,
                   const std::string& allowed_text) {
  BOOST_REQUIRE_MESSAGE(!taken.has_value(), name << " = " << value << " was accepted");
  BOOST_TEST(taken.error().code == errc::invalid_config);
  const auto& text = taken.error().text;
  BOOST_TEST(text.find("gossip." + name) != std::string::npos, text);
  BOOST_TEST(text.find(value) != std::string::npos, text);
  BOOST_TEST(text.find(allowed_text) != std::string::npos, text);
}

} // namespace

BOOST_AUTO_TEST_SUITE(options)

BOOST_AUTO_TEST_CASE(are_all_settings_and_nothing_else) {
  const options_config cfg;
  std::vector<std::string> offered;
  for (const auto& option : cfg.options())
    if (option.category() == "gossip")
      offered.emplace_back(option.long_name().data(), option.long_name().size());
  std::vector<std::string> listed;
  for (const auto& each : examples())
    listed.push_back(each.name);
  BOOST_TEST(offered == listed);
}

BOOST_AUTO_TEST_CASE(are_added_once) {
  options_config cfg;
  const auto before = cfg.options().size();
  add_options(cfg);
  BOOST_TEST(cfg.options().size() == before);
}

BOOST_AUTO_TEST_CASE(have_their_defaults_when_nothing_is_set) {
  BOOST_TEST(from_file("").taken.value() == config{});
  BOOST_TEST(from_file(group_in_caf_syntax("gossip", "")).taken.value() == config{});
  BOOST_TEST(read_config(caf::actor_system_config{}).value() == config{});
}

// S2.12.1
BOOST_AUTO_TEST_CASE(come_from_a_file) {
  for (const auto& each : examples()) {
    const auto read = from_setting(each.name, each.in_file);
    BOOST_TEST(!read.parsed);
    BOOST_REQUIRE_MESSAGE(read.taken.has_value(), refusal_of(read.taken));
    BOOST_TEST(*read.taken == each.expected, each.name);
  }
}

// S2.12.1
BOOST_AUTO_TEST_CASE(come_from_the_command_line) {
  for (const auto& each : examples()) {
    const auto read = from_command_line({"--gossip." + each.name + "=" + each.on_command_line});
    BOOST_TEST(!read.parsed, each.name);
    BOOST_REQUIRE_MESSAGE(read.taken.has_value(), refusal_of(read.taken));
    BOOST_TEST(*read.taken == each.expected, each.name);
  }
}

// S2.12.1
BOOST_AUTO_TEST_CASE(come_from_code) {
  for (const auto& each : examples()) {
    options_config cfg;
    cfg.set("gossip." + each.name, each.in_code);
    const auto taken = read_config(cfg);
    BOOST_REQUIRE_MESSAGE(taken.has_value(), refusal_of(taken));
    BOOST_TEST(*taken == each.expected, each.name);
  }
}

BOOST_AUTO_TEST_CASE(of_the_command_line_win_over_those_of_the_file) {
  options_config cfg;
  std::istringstream file{group_in_caf_syntax("gossip", "port=1\nfan-out=7")};
  BOOST_TEST(!cfg.parse(std::vector<std::string>{"--gossip.port=2"}, file));
  const auto taken = read_config(cfg);
  BOOST_TEST(taken->port == 2);
  BOOST_TEST(taken->gossip_fan_out == 7U);
}

// S2.12.3: also what CAF would pass over in silence.
BOOST_AUTO_TEST_CASE(of_a_wrong_type_are_refused) {
  check_refusal(from_setting("interval", "12").taken, "interval", "12", "1ms to 1h");
  check_refusal(from_setting("interval", "\"often\"").taken, "interval", "often", "1ms to 1h");
  check_refusal(from_setting("port", "\"http\"").taken, "port", "http", "0 to 65535");
  check_refusal(from_setting("port", "1.5").taken, "port", "1.5", "0 to 65535");
  check_refusal(from_setting("autostart", "1").taken, "autostart", "1", "true");
  check_refusal(from_setting("seeds", "[1]").taken, "seeds", "1", "host:port");
  check_refusal(from_setting("cluster-name", "7").taken, "cluster-name", "7", "ASCII");
  check_refusal(from_setting("phi-threshold", "true").taken, "phi-threshold", "true", "300");
  check_refusal(from_setting("heartbeat-expiration", "\"late\"").taken, "heartbeat-expiration",
                "late", "disabled");
}

// S2.12.3
BOOST_AUTO_TEST_CASE(out_of_range_are_refused) {
  check_refusal(from_setting("port", "65536").taken, "port", "65536", "0 to 65535");
  check_refusal(from_setting("port", "-1").taken, "port", "-1", "0 to 65535");
  check_refusal(from_setting("fan-out", "0").taken, "fan-out", "0", "1 to 1024");
  check_refusal(from_setting("fan-out", "4294967297").taken, "fan-out", "4294967297", "1 to 1024");
  check_refusal(from_setting("interval", "0ms").taken, "interval", "0", "1ms to 1h");
  check_refusal(from_setting("interval", "2h").taken, "interval", "2h", "1ms to 1h");
  check_refusal(from_setting("interval", "-5ms").taken, "interval", "-5ms", "1ms to 1h");
  check_refusal(from_setting("phi-threshold", "0").taken, "phi-threshold", "0", "0.01 to 300");
  check_refusal(from_setting("actor-name", "\"far too long\"").taken, "actor-name", "far too long",
                "1 to 10 letters");
  check_refusal(from_setting("detector", "\"guess\"").taken, "detector", "guess", "phi-accrual");
  check_refusal(from_setting("seeds", "[\"nowhere\"]").taken, "seeds", "nowhere", "host:port");
}

// S2.12.3: two settings that do not fit together.
BOOST_AUTO_TEST_CASE(that_contradict_each_other_are_refused) {
  check_refusal(from_setting("heartbeat-expiration", "500ms").taken, "heartbeat-expiration",
                "500ms", "more than gossip.interval");
  check_refusal(from_setting("join-retry-min", "6s").taken, "join-retry-min", "6s",
                "join-retry-max");
}

BOOST_AUTO_TEST_CASE(in_parts_of_a_millisecond_are_refused) {
  const auto printed = caf::to_string(caf::config_value{caf::timespan{1500us}});
  check_refusal(from_setting("interval", "1500us").taken, "interval", printed, "1ms to 1h");
  check_refusal(from_command_line({"--gossip.interval=1500us"}).taken, "interval", printed,
                "1ms to 1h");
  BOOST_TEST(from_setting("interval", "2000us").taken->gossip_interval.count() == 2);
}

BOOST_AUTO_TEST_CASE(that_do_not_exist_are_refused) {
  const auto read = from_setting("intervall", "5ms");
  BOOST_REQUIRE(!read.taken.has_value());
  BOOST_TEST(read.taken.error().code == errc::invalid_config);
  BOOST_TEST(read.taken.error().text
             == "unknown setting gossip.intervall; did you mean gossip.interval?");
  // Nothing is like it, so all names are told.
  BOOST_TEST(refusal_of(from_setting("colour-of-the-sky", "1").taken).find("request-timeout")
             != std::string::npos);
}

// CAF's own texts say neither.
BOOST_AUTO_TEST_CASE(that_do_not_exist_on_the_command_line_are_explained) {
  const auto explained = [](const char* argument) {
    return explain(from_command_line({argument}).parsed);
  };
  BOOST_TEST(explained("--gossip.prot=1")
             == "unknown setting gossip.prot; did you mean gossip.port?");
  BOOST_TEST(explained("--gosip.port=1")
             == "unknown option --gosip.port; did you mean --gossip.port?");
  BOOST_TEST(explained("--other=1") == "unknown option --other; see --long-help");
  BOOST_TEST(explained("--gossip.autostart")
             == "--gossip.autostart needs a value: --gossip.autostart=...");
}

BOOST_AUTO_TEST_CASE(of_a_wrong_type_on_the_command_line_are_refused_with_what_is_allowed) {
  const auto read = [](const char* argument) { return from_command_line({argument}).taken; };
  check_refusal(read("--gossip.port=http"), "port", "http", "0 to 65535");
  check_refusal(read("--gossip.port=99999"), "port", "99999", "0 to 65535");
  check_refusal(read("--gossip.interval=5"), "interval", "5", "1ms to 1h");
  check_refusal(read("--gossip.autostart=maybe"), "autostart", "maybe", "true or false");
}

BOOST_AUTO_TEST_CASE(that_were_removed_are_unknown) {
  for (const std::string name : {"actors-port", "actors-bind-address", "actors-advertise",
                                 "reunion-interval", "isolation-patience"}) {
    options_config cfg;
    caf::put(cfg.content, "gossip." + name, "7");
    const auto refusal = refusal_of(read_config(cfg));
    BOOST_TEST(refusal.starts_with("unknown setting gossip." + name), refusal);
  }
}

BOOST_AUTO_TEST_CASE(in_a_misspelt_group_are_not_passed_over) {
  BOOST_TEST(refusal_of(from_file(group_in_caf_syntax("gosip", "port=1")).taken)
             == "unknown group [gosip]; did you mean [gossip]?");
  BOOST_TEST(from_file(group_in_caf_syntax("shop", "port=1")).taken.has_value());
}

BOOST_AUTO_TEST_CASE(without_quotes_in_a_file_are_explained) {
  const auto text = explain(from_setting("node-id", "a").parsed);
  BOOST_TEST(text.find("line 2") != std::string::npos, text);
  BOOST_TEST(text.find("double quotes") != std::string::npos, text);
}

BOOST_AUTO_TEST_CASE(stand_in_the_help_with_their_defaults) {
  const options_config cfg;
  const auto brief = cfg.options().help_text(true);
  BOOST_TEST(brief.find("--gossip.port=") != std::string::npos, brief);
  BOOST_TEST(brief.find("--long-help") != std::string::npos, brief);
  const auto whole = cfg.options().help_text(false);
  BOOST_TEST(whole.find("(default: 500ms; allowed: 1ms to 1h)") != std::string::npos, whole);
}

BOOST_AUTO_TEST_CASE(take_a_group_that_is_no_group_for_an_error) {
  options_config cfg;
  cfg.content["gossip"] = caf::config_value{5};
  const auto taken = read_config(cfg);
  BOOST_REQUIRE(!taken.has_value());
  BOOST_TEST(taken.error().code == errc::invalid_config);
}

// The units that the documentation promises.
BOOST_AUTO_TEST_CASE(have_times_in_four_units) {
  for (const auto& [text, value] :
       {std::pair{"1000ms", 1000ms}, {"90s", 90000ms}, {"2min", 120000ms}, {"1h", 3600000ms}}) {
    BOOST_TEST(from_setting("request-timeout", text).taken->gossip_request_timeout.count()
               == value.count());
    BOOST_TEST(from_command_line({"--gossip.request-timeout=" + std::string{text}})
                   .taken->gossip_request_timeout.count()
               == value.count());
  }
}

// S2.12.1
BOOST_AUTO_TEST_CASE(switch_the_expiration_off_and_on) {
  BOOST_TEST(!from_setting("heartbeat-expiration", "\"disabled\"").taken->heartbeat_expiration);
  const auto on = from_command_line({"--gossip.heartbeat-expiration=20s"});
  BOOST_TEST(on.taken->heartbeat_expiration->count() == 20000);
  check_refusal(from_setting("heartbeat-expiration", "0ms").taken, "heartbeat-expiration", "0",
                "disabled");
}

BOOST_AUTO_TEST_CASE(appear_in_the_help_by_section) {
  const auto brief = settings_help(false);
  const auto whole = settings_help(true);
  for (const auto& entry : all_settings()) {
    const auto option = "--gossip." + std::string{entry.name} + "=";
    BOOST_TEST((brief.find(option) != std::string::npos)
                   == (entry.section == setting_section::everyday),
               option);
    BOOST_TEST(whole.find(option) != std::string::npos, option);
  }
  BOOST_TEST(whole.starts_with("Everyday settings:\n  --gossip.node-id="));
  BOOST_TEST(whole.find("Timing settings:\n  --gossip.interval=500ms") != std::string::npos);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
