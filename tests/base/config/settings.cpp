#include "caf_gossip/base/config/settings.hpp"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <limits>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <type_traits>

#include <boost/test/data/monomorphic.hpp>
#include <boost/test/data/test_case.hpp>
#include <boost/test/unit_test.hpp>

#include "caf_gossip/base/member_ref.hpp"
#include "tests/support/paths.hpp"

namespace caf_gossip::test {

namespace {

template <class T>
std::optional<T> value_of(std::string_view text) {
  T result{};
  return read_value(text, result) ? std::optional<T>{std::in_place, result} : std::nullopt;
}

} // namespace

BOOST_AUTO_TEST_SUITE(settings)

namespace {

/// Becomes whatever the field of a struct needs.
struct anything {
  template <class T>
  operator T() const { // NOLINT(google-explicit-constructor)
    return {};
  }
};

/// Returns how many fields a struct has: as many as it can be made from.
template <class T, class... Fields>
consteval std::size_t count_fields() {
  if constexpr (requires { T{Fields{}..., anything{}}; })
    return count_fields<T, Fields..., anything>();
  else
    return sizeof...(Fields);
}

std::vector<std::string> names() {
  std::vector<std::string> result;
  const config cfg;
  for_each_setting(cfg, [&](const setting& what, const auto&) { result.emplace_back(what.name); });
  return result;
}

/// A valid config in which no relation to another setting narrows the bounds of any.
config wide() {
  config cfg;
  cfg.gossip_interval = milliseconds{1};
  cfg.heartbeat_expiration = std::nullopt;
  cfg.state_value_bytes_max = 64;
  cfg.state_message_bytes_max = 768U << 10U;
  cfg.join_retry_min = milliseconds{1};
  cfg.join_retry_max = milliseconds{3'600'000};
  cfg.quarantine_ttl = milliseconds{0};
  cfg.tombstone_ttl = milliseconds{2'592'000'000};
  return cfg;
}

struct samples {
  std::vector<std::string> good;
  std::vector<std::string> bad;
};

/// Every setting that is a text, or a list of texts.
const std::map<std::string, samples>& texts() {
  static const std::map<std::string, samples> all{
      {"node-id",
       {{"", "n", std::string(128, 'x'), "a node", "n\xc3\xbc", "...", "a/b"},
        {std::string(129, 'x'), "a\nb", ".", "..", "n\xfc"}}},
      {"cluster-name",
       {{"c", "~ my cluster ~", std::string(64, 'c')},
        {"", std::string(65, 'c'), "tab\t", "\x7f", "\xc3\xa9"}}},
      {"bind-address",
       {{"127.0.0.1", "::1", "localhost", "0.0.0.0", "fe80::1%eth0"},
        {"", "a host", "http://x", "[::1]", std::string(256, 'h')}}},
      {"advertise",
       {{"", "h:1", "10.0.0.1:65535", "[::1]:5"}, {"h", "h:0", "h:65536", "::1:5", ":1"}}},
      {"seeds", {{"h:1", "10.0.0.1:65535", "[::1]:5"}, {"", "h", "h:0", "h:65536", "h:x"}}},
      {"state-dir", {{"", "state", "/var/lib/a node"}, {"a\nb", std::string(4096, 's')}}},
      {"security-keyring-file",
       {{"", "keys", "/etc/caf gossip/keys"}, {"a\nb", std::string(4096, 'k')}}},
      {"security-certificate-file", {{"", "node.pem"}, {"a\nb"}}},
      {"security-certificate-key-file", {{"", "node.key"}, {"a\nb"}}},
      {"security-authorities-file", {{"", "authority.pem"}, {"a\nb"}}},
      {"zone",
       {{"", "eu-central-1a", "Rack_7.b", std::string(63, 'z')},
        {"a b", "a,b", "a\n", "z\xc3\xbc", std::string(64, 'z')}}},
      {"profile", {{"lan"}, {"", "WAN", "internet"}}},
      {"in-partition", {{"auto", "everybody", "majority", "oldest"}, {"", "all"}}},
      {"security-trust", {{"keys"}, {"", "all", "Keys"}}},
      {"security-nodes-file", {{"", "nodes"}, {"a\nb"}}},
      {"admin-address", {{"", "127.0.0.1:0", "[::1]:80", "localhost:9"}, {"h", ":1", "h:65536"}}},
      {"admin-token-file", {{"", "token"}, {"a\nb"}}},
      {"admin-certificate-file", {{"", "admin.pem"}, {"a\nb"}}},
      {"admin-certificate-key-file", {{"", "admin.key"}, {"a\nb"}}},
      {"log-file", {{"", "stdout", "/var/log/node"}, {"a\nb"}}},
      {"mode", {{"member", "client"}, {"", "stopped"}}},
      {"log-format", {{"text", "json"}, {"", "xml"}}},
      {"actors-dispatch", {{"auto", "inline", "scheduler"}, {"", "reader"}}},
      {"roles",
       {{"worker", "a-b_C9", std::string(15, 'r')}, {"", "a b", "a,b", std::string(16, 'r')}}},
      {"labels",
       {{"rack=7", "example.org/tier=", "city=K\xc3\xb6ln, a=b"},
        {"", "rack", "=7", "a b=c", "k=a\nb", "k=\xfc", "rack=8", std::string(64, 'k') + "=v"}}},
      {"actor-name",
       {{"g", "gossip", "0123456789", "My_actor 1"},
        {"", "01234567890", "a-b", "a.b", " a", "a ", "\xc3\xa9"}}},
      {"detector",
       {{detector_names.begin(), detector_names.end()},
        {"", "phi", "Phi-Accrual", "fixed-timeout "}}},
  };
  return all;
}

/// Expects `validate` to accept the config, or to name the setting.
void expect(const config& cfg, const setting& what, bool good) {
  const auto result = validate(cfg);
  BOOST_TEST(result.has_value() == good, what.name);
  if (!result)
    BOOST_TEST(result.error().text.find("gossip." + std::string{what.name} + " = ") == 0U,
               result.error().text);
}

template <class T>
void expect_number(config& cfg, const setting& what, T& field, double value, bool good) {
  if constexpr (std::is_arithmetic_v<T>)
    field = static_cast<T>(value);
  else
    field = milliseconds{static_cast<milliseconds::rep>(value)};
  expect(cfg, what, good);
}

template <class T>
constexpr double beyond_type() {
  if constexpr (std::is_integral_v<T>)
    return static_cast<double>(std::numeric_limits<T>::max());
  return 1e18;
}

/// Tries both bounds and the nearest values beyond them that the field can hold.
template <class T>
void check(config& cfg, const setting& what, T& field) {
  constexpr double infinity = std::numeric_limits<double>::infinity();
  constexpr bool exact = std::is_same_v<T, double>;
  const double below = exact ? std::nextafter(what.rule.min, -infinity) : what.rule.min - 1;
  const double above = exact ? std::nextafter(what.rule.max, infinity) : what.rule.max + 1;
  BOOST_TEST(what.rule.min < what.rule.max);
  expect_number(cfg, what, field, what.rule.min, true);
  expect_number(cfg, what, field, what.rule.max, true);
  if (!std::is_unsigned_v<T> || what.rule.min > 0)
    expect_number(cfg, what, field, below, false);
  if (above <= beyond_type<T>()) {
    expect_number(cfg, what, field, above, false);
    expect_number(cfg, what, field, beyond_type<T>(), false);
  }
}

void check(config& cfg, const setting& what, bool& field) {
  for (const bool value : {true, false}) {
    field = value;
    expect(cfg, what, true);
  }
}

void check(config& cfg, const setting& what, std::string& field) {
  const auto& [good, bad] = texts().at(std::string{what.name});
  for (const auto& value : good)
    expect((field = value, cfg), what, true);
  for (const auto& value : bad)
    expect((field = value, cfg), what, false);
}

void check(config& cfg, const setting& what, std::vector<std::string>& field) {
  const auto& [good, bad] = texts().at(std::string{what.name});
  expect((field = good, cfg), what, true);
  for (const auto& value : bad)
    expect((field = {good.front(), value}, cfg), what, false);
  const auto most = static_cast<std::size_t>(what.rule.max);
  if (what.name != "labels") // Their keys are unique, and the suite `labels` checks their bytes.
    expect((field.assign(most, good.front()), cfg), what, true);
  expect((field.assign(most + 1, good.front()), cfg), what, false);
}

// -- the documentation -------------------------------------------------------------------------

const std::string table_begin = "<!-- settings: begin -->\n";
const std::string table_end = "<!-- settings: end -->\n";
const std::string page_path = source_path("docs/reference/configuration.md");

/// The timing settings have a column for each profile.
std::string printed_section(setting_section section) {
  const bool is_timing = section == setting_section::timing;
  std::string result = "\n### ";
  result.append(section_titles.at(static_cast<std::size_t>(section)));
  result +=
      is_timing
          ? "\n\n| Setting | local | lan | wan | Range | Description |\n|---|---|---|---|---|---|\n"
          : "\n\n| Setting | Default | Values | Description |\n|---|---|---|---|\n";
  for (const auto& entry : all_settings()) {
    if (entry.section != section)
      continue;
    result.append("| `").append(entry.name).append("` | ");
    config cfg;
    for (const auto profile : profile_names) {
      BOOST_REQUIRE(use_profile(cfg, profile));
      if (is_timing || profile == "lan")
        result.append("`").append(show_all(cfg).at(std::string{entry.name})).append("` | ");
    }
    result += with_field(entry, cfg, [&](const auto& value) { return allowed(entry, value); });
    result.append(" | ").append(entry.meaning).append(" |\n");
  }
  return result;
}

std::string printed_table() {
  std::string result;
  for (std::size_t i = 0; i < section_titles.size(); ++i)
    result += printed_section(static_cast<setting_section>(i));
  return result + "\n";
}

/// Returns where the table stands in the page: offset and size.
std::pair<std::size_t, std::size_t> table_in(const std::string& page) {
  const auto begin = page.find(table_begin);
  const auto end = page.find(table_end);
  BOOST_REQUIRE(begin != std::string::npos);
  BOOST_REQUIRE(end != std::string::npos);
  return {begin + table_begin.size(), end - begin - table_begin.size()};
}

} // namespace

BOOST_AUTO_TEST_CASE(list_every_field_of_config_once) {
  const auto all = names();
  BOOST_TEST(all.size() + 1 == count_fields<config>(), "all fields but applied_profile");
  BOOST_TEST((std::set<std::string>(all.begin(), all.end()).size()) == all.size());
}

BOOST_AUTO_TEST_CASE(keep_the_names_that_were_released) {
  std::istringstream released{
      "node-id cluster-name bind-address port advertise seeds roles autostart state-dir "
      "security-keyring-file security-certificate-file security-certificate-key-file "
      "security-authorities-file security-insecure security-trust security-nodes-file "
      "network-bytes-max admin-address admin-token-file log-file log-format interval "
      "request-timeout fan-out max-send heartbeat-expiration actor-name enabled "
      "state-value-bytes-max state-keys-max state-member-bytes-max state-bytes-max "
      "state-message-bytes-max dissemination-batch dissemination-bursts "
      "dissemination-retransmit reconciliation-delay heartbeat-interval heartbeat-observers "
      "detector-poll-interval detector detector-timeout phi-threshold phi-min-deviation "
      "phi-acceptable-pause phi-first-estimate phi-window probe-interval probe-timeout "
      "probe-helpers suspicion-timeout suspicion-timeout-min suspicion-confirmations "
      "isolation-timeout flap-cut-off flap-half-life actors-enabled "
      "topology-emit-interval quarantine-ttl quarantine-ttl-max "
      "quarantine-max tombstone-ttl tombstones-max members-max join-retry-min join-retry-max "
      "leave-timeout leaving-timeout reconnect-interval rejoin-when-declared-dead "
      "stop-when-replaced metrics-enabled "};
  const auto all = names();
  const std::set<std::string> known{all.begin(), all.end()};
  for (std::string name; released >> name;)
    BOOST_TEST(known.contains(name), name);
}

BOOST_AUTO_TEST_CASE(have_names_in_kebab_case_and_a_meaning) {
  const config cfg;
  for_each_setting(cfg, [](const setting& what, const auto&) {
    BOOST_TEST(!what.name.empty());
    BOOST_TEST(what.name.find_first_not_of("abcdefghijklmnopqrstuvwxyz-") == std::string::npos);
    BOOST_TEST(!what.meaning.empty());
  });
}

BOOST_AUTO_TEST_CASE(are_ordered_by_section) {
  BOOST_TEST(std::ranges::is_sorted(all_settings(), {}, &setting::section));
}

BOOST_AUTO_TEST_CASE(that_are_durations_belong_to_the_profiles) {
  const config cfg;
  for_each_setting(cfg, []<class Field>(const setting& entry, const Field&) {
    const bool is_duration = std::is_convertible_v<Field, std::optional<milliseconds>>;
    // The default of shutdown-timeout is derived from other timing settings.
    BOOST_TEST(
        (entry.section == setting_section::timing)
            == (is_duration && entry.name != "shutdown-timeout" && entry.name != "feed-retention"),
        entry.name);
  });
}

BOOST_AUTO_TEST_CASE(of_a_profile_are_valid_and_change_only_timings) {
  for (const auto profile : profile_names) {
    config cfg;
    cfg.port = 7;
    cfg.shutdown_timeout = milliseconds{9000};
    const auto before = cfg;
    BOOST_REQUIRE(use_profile(cfg, profile));
    BOOST_TEST(validate(cfg).has_value(), profile);
    BOOST_TEST((cfg == before) == (profile == "lan"), profile);
    BOOST_TEST((cfg.suspicion_timeout == before.suspicion_timeout) == (profile == "lan"), profile);
    BOOST_REQUIRE(use_profile(cfg, "lan"));
    BOOST_TEST((cfg == before), profile);
  }
}

BOOST_AUTO_TEST_CASE(reject_an_unknown_or_unapplied_profile) {
  config cfg;
  BOOST_TEST(use_profile(cfg, "moon").error().text
             == "gossip.profile = \"moon\"; expected local, lan or wan");
  BOOST_TEST((cfg == config{}));
  cfg.profile = "wan";
  BOOST_TEST(validate(cfg).error().text.find("call use_profile") != std::string::npos);
  BOOST_TEST(allow_change({}, cfg).error().code == errc::invalid_state);
}

BOOST_AUTO_TEST_CASE(reach_the_fields_for_writing) {
  config cfg;
  for_each_setting(cfg, [](const setting& what, auto& field) {
    if constexpr (std::is_same_v<decltype(field), std::uint32_t&>)
      if (what.name == "fan-out")
        field = 7;
  });
  BOOST_TEST(cfg.gossip_fan_out == 7U);
}

// S2.12.3, S2.12.1
BOOST_DATA_TEST_CASE(are_accepted_up_to_their_bounds_and_refused_beyond,
                     boost::unit_test::data::make(names()), name) {
  config cfg = wide();
  BOOST_REQUIRE(validate(cfg).has_value());
  for_each_setting(cfg, [&cfg, &name](const setting& what, auto& field) {
    if (what.name == name)
      check(cfg, what, field);
  });
}

BOOST_AUTO_TEST_CASE(are_shown_as_they_are_written_in_a_file) {
  BOOST_TEST(show(milliseconds{0}) == "0ms");
  BOOST_TEST(show(milliseconds{-1000}) == "-1s");
  BOOST_TEST(show(milliseconds{999}) == "999ms");
  BOOST_TEST(show(milliseconds{90'000}) == "90s");
  BOOST_TEST(show(milliseconds{120'000}) == "2min");
  BOOST_TEST(show(milliseconds{86'400'000}) == "24h");
  BOOST_TEST(show(std::optional<milliseconds>{}) == "disabled");
  BOOST_TEST(show(8.0) == "8");
  BOOST_TEST(show(0.25) == "0.25");
  BOOST_TEST(show(std::uint32_t{4294967295}) == "4294967295");
  BOOST_TEST(show(true) == "true");
  BOOST_TEST(show(std::string{"x"}) == "\"x\"");
  BOOST_TEST(show(std::vector<std::string>{"a:1", "b:2"}) == "[\"a:1\", \"b:2\"]");
}

BOOST_AUTO_TEST_CASE(do_not_print_more_than_a_message_can_bear) {
  config cfg;
  cfg.cluster_name.assign(1'000'000, 'x');
  BOOST_TEST(validate(cfg).error().text.size() < 1000U);
  cfg = {};
  cfg.seeds.assign(100'000, "a:1");
  BOOST_TEST(validate(cfg).error().text.size() < 1000U);
}

BOOST_AUTO_TEST_CASE(change_while_the_node_runs_if_the_documentation_says_so) {
  const auto all = names();
  std::ifstream in{page_path};
  const std::string page{std::istreambuf_iterator<char>{in}, {}};
  const auto begin = page.find("## While the node runs");
  const auto section = page.substr(begin, page.find("\n## ", begin) - begin);
  for (const auto& name : all) {
    const bool is_live =
        std::find(live_settings.begin(), live_settings.end(), name) != live_settings.end();
    BOOST_TEST((section.find("`" + name + "`") != std::string::npos) == is_live, name);
  }
  config now;
  auto wanted = now;
  wanted.suspicion_timeout = milliseconds{9000};
  BOOST_TEST(allow_change(now, wanted).has_value());
  wanted.suspicion_timeout = milliseconds{0};
  BOOST_TEST(allow_change(now, wanted).error().code == errc::invalid_config);
  wanted = now;
  wanted.port = 5;
  BOOST_TEST(allow_change(now, wanted).error().code == errc::invalid_state);
  BOOST_TEST(allow_change(now, wanted).error().text
             == "gossip.port cannot be changed at run time; restart the node");
}

BOOST_AUTO_TEST_CASE(stand_in_the_documentation) {
  std::ifstream in{page_path};
  std::string page{std::istreambuf_iterator<char>{in}, {}};
  const auto [offset, size] = table_in(page);
  const auto wanted = printed_table();
  if (const char* write = std::getenv("CAF_GOSSIP_WRITE_DOCS"); write && *write == '1')
    std::ofstream{page_path} << page.replace(offset, size, wanted);
  else
    BOOST_TEST(
        page.substr(offset, size) == wanted,
        "docs/reference/configuration.md is not up to date; run this with CAF_GOSSIP_WRITE_DOCS=1");
}

BOOST_AUTO_TEST_SUITE(written_value)

BOOST_AUTO_TEST_CASE(of_true_and_false) {
  for (const auto* text : {"true", "True", "TRUE", "yes", "on", "1", " true "})
    BOOST_TEST((value_of<bool>(text) == true), text);
  for (const auto* text : {"false", "no", "Off", "0"})
    BOOST_TEST((value_of<bool>(text) == false), text);
  for (const auto* text : {"", "t", "f", "trueish", "tru", "2", "-"})
    BOOST_TEST(!value_of<bool>(text), text);
}

BOOST_AUTO_TEST_CASE(of_numbers_is_never_octal) {
  BOOST_TEST(value_of<std::uint32_t>("010").value() == 10U);
  BOOST_TEST(value_of<std::uint16_t>("025001").value() == 25001);
  BOOST_TEST(value_of<std::uint32_t>("4294967295").value() == 4294967295U);
  for (const auto* text : {"+10", "1e1", "0xa", "0XA", "0b1010"}) {
    BOOST_TEST(value_of<std::uint32_t>(text).value() == 10U, text);
    BOOST_TEST(value_of<double>(text).value() == 10.0, text);
  }
  for (const auto* text :
       {"", "-4", "+-4", "--4", "4k", "1e-1", "1.000", "0x", "0x-1", "0b2", "99999999999", "1 0"})
    BOOST_TEST(!value_of<std::uint32_t>(text), text);
  BOOST_TEST(!value_of<std::uint16_t>("65536"));
  for (const auto* text : {"8", "08", "8.", "8.0", "08.0"})
    BOOST_TEST(value_of<double>(text).value() == 8.0, text);
  BOOST_TEST(value_of<double>(".5").value() == 0.5);
  for (const auto* text : {"", "inf", "nan", "1_0.5", "0,5", "8s"})
    BOOST_TEST(!value_of<double>(text), text);
}

BOOST_AUTO_TEST_CASE(of_times_has_a_unit_with_one_meaning) {
  const std::map<std::string, milliseconds::rep> good{
      {"500ms", 500}, {"500 ms", 500},    {"500MS", 500},    {"0.5s", 500},     {"1 s", 1000},
      {"1sec", 1000}, {"1.5min", 90'000}, {"1 min", 60'000}, {"1h", 3'600'000}, {"1d", 86'400'000},
      {"0s", 0},      {"-1s", -1000},     {"5000us", 5},     {"0.1s", 100},     {"010ms", 10},
      {"+1s", 1000},  {"1e3ms", 1000}};
  for (const auto& [text, meant] : good)
    BOOST_TEST(value_of<milliseconds>(text).value().count() == meant, text);
  for (const auto* text : {"", "500", "1m", "250m", "1s500ms", "2s 3s", "0.5ms", "s", "1 month",
                           "99999999999999999999s"})
    BOOST_TEST(!value_of<milliseconds>(text), text);
  using optional_time = std::optional<milliseconds>;
  for (const auto* text : {"disabled", "Disabled", "off"})
    BOOST_TEST(!value_of<optional_time>(text).value(), text);
  BOOST_TEST(value_of<optional_time>("2s").value()->count() == 2000);
  BOOST_TEST(!value_of<optional_time>("0"));
}

BOOST_AUTO_TEST_CASE(of_a_duration_is_rejected_with_the_cause) {
  BOOST_TEST(duration_problem("1500us") == "a duration must be a whole number of milliseconds");
  BOOST_TEST(duration_problem("5") == "a duration needs a unit: ms, s, min or h");
  BOOST_TEST(duration_problem("1e20s") == "the duration is too long");
  BOOST_TEST(duration_problem("often") == "");
}

BOOST_AUTO_TEST_CASE(is_what_was_shown) {
  for (const auto time : {0, 1, 500, 1000, 1500, 60'000, 3'600'000})
    BOOST_TEST(value_of<milliseconds>(show(milliseconds{time})).value().count() == time);
  for (const auto number : {0.01, 8.0, 299.9})
    BOOST_TEST(value_of<double>(show(number)).value() == number);
}

BOOST_AUTO_TEST_SUITE_END()

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
