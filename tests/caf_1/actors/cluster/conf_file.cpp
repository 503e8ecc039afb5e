// Settings from files in the syntax of CAF 1.x, and from the environment.
#include <chrono>
#include <fstream>
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <caf/actor_system_config.hpp>

#include "actors/cluster/module/options.hpp"
#include "caf_gossip/cluster.hpp"
#include "seam/module/options.hpp"
#include "tests/support/actors/command_line.hpp"
#include "tests/support/actors/program_start.hpp"

/// CAF 1.1 leaks its copy of the arguments when a test parses into the same configuration again.
extern "C" [[gnu::visibility("default")]] const char* __lsan_default_suppressions() {
  return "leak:caf::actor_system_config::set_remainder\n";
}

namespace caf_gossip::test {

namespace {

expected<config> settings_by(config_parser chosen, std::vector<std::string> arguments = {}) {
  return audit_with(chosen, std::move(arguments)).settings;
}

void write_conf(const std::string& text) {
  std::ofstream{"caf-application.conf"} << text;
}

void check_refusal(const expected<config>& result, const std::string& part) {
  BOOST_REQUIRE_MESSAGE(!result, "expected a refusal with: " << part);
  BOOST_TEST(result.error().text.find(part) != std::string::npos, result.error().text);
}

void check_both_refuse(const std::string& text, const std::string& part) {
  BOOST_TEST_INFO_SCOPE(text);
  write_conf(text);
  for (const auto chosen : {config_parser::library, config_parser::caf})
    check_refusal(settings_by(chosen), part);
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(conf_file, program_start)

BOOST_AUTO_TEST_CASE(is_read_in_each_form_that_caf_accepts) {
  for (const auto* text :
       {"# ours\ngossip {\n  port = 7\n  interval = 2s\n  seeds = [\"a:1\"]\n}\n",
        "gossip.port = 7\ngossip.interval = 2s\ngossip.seeds = \"a:1\" # no newline",
        "gossip { port = 7, interval = \"2s\", seeds = [\n\"a:1\",\n] }",
        "# JSON\n{\"gossip\": {\"port\": 7, \"interval\": \"2s\", \"seeds\": [\"a:1\"]}}\n"}) {
    write_conf(text);
    for (const auto chosen : {config_parser::library, config_parser::caf}) {
      const auto read = settings_by(chosen);
      BOOST_REQUIRE_MESSAGE(read, text << ": " << (read ? "" : read.error().text));
      BOOST_TEST(read->port == 7);
      BOOST_TEST((read->gossip_interval == std::chrono::seconds{2}));
      BOOST_TEST((read->seeds == std::vector<std::string>{"a:1"}));
    }
  }
}

BOOST_AUTO_TEST_CASE(is_refused_with_the_wrong_name_or_value) {
  check_both_refuse("gossip { prot = 1 }",
                    "unknown setting gossip.prot; did you mean gossip.port?");
  write_conf("gosip { port = 1 }");
  check_refusal(settings_by(config_parser::caf), "did you mean [gossip]?");
  check_refusal(settings_by(config_parser::library), "gosip.port; move it to the group [gossip]");
  check_both_refuse("gossip { port = 99999 }", "gossip.port = 99999; expected 0 to 65535");
  check_both_refuse("gossip { interval = 500 }", "a duration needs a unit: ms, s, min or h");
  check_both_refuse("gossip {\n  node-id = a\n}\n", "line 2");
}

BOOST_AUTO_TEST_CASE(is_refused_if_it_ends_too_early) {
  for (const std::string start : {"gossip {\n", "{ gossip {\n"})
    for (const auto* end : {"", "port = 1\n", "port = ", "node-id = \"a", "seeds = [\"a:1\","}) {
      write_conf(start + "security-keyring-file = \"keys\"\n" + end);
      check_refusal(settings_by(config_parser::library), "'caf-application.conf', line ");
      check_refusal(settings_by(config_parser::caf),
                    "'caf-application.conf' ends inside a value or a group");
    }
}

BOOST_AUTO_TEST_CASE(is_refused_if_caf_has_read_a_part_of_its_last_value) {
  write_conf("gossip.port = 09");
  check_refusal(settings_by(config_parser::caf), "cannot read the value of gossip.port");
}

BOOST_AUTO_TEST_CASE(means_the_same_to_both_parsers) {
  for (const auto* text :
       {"size = 1 mask = 644, mine { a = 1 } mine { b = [1..3] }\n, mine.a = 2",
        R"(hosts { "a.b:1" : 'it\'s', "x y" { url = <http://a/b#c> } }, c.d = [{a: 1}, {}])",
        "caf { scheduler.max-threads = 2, logger.file { excluded-components = ['a'] } }",
        "cluster { port = 1 }",
        "gossip { roles = \"a, b\", seeds = \"\", port = 1, port = 2, interval = 2000000ns }"}) {
    BOOST_TEST_INFO_SCOPE(text);
    write_conf(text);
    caf::actor_system_config by_library;
    caf::actor_system_config by_caf;
    add_options(by_library);
    add_options(by_caf);
    const std::vector<std::string> arguments{"serve", "--config-file", "caf-application.conf"};
    BOOST_REQUIRE(parse_command_line(by_library, arguments));
    BOOST_REQUIRE(!by_caf.parse(arguments));
    compat::set_polling_defaults(by_caf);
    BOOST_TEST(caf::to_string(by_library.content) == caf::to_string(by_caf.content));
    BOOST_TEST(by_library.remainder().size() == by_caf.remainder().size());
  }
}

BOOST_AUTO_TEST_CASE(does_not_start_a_node_whose_keyring_is_lost) {
  write_conf(R"({"gossip.security-keyring-file": "keys"})");
  check_refusal(settings_by(config_parser::caf), "nest it in the group gossip");
  std::ofstream{"caf-application.ini"} << "gossip { security-keyring-file = \"keys\" }";
  check_both_refuse("gossip.port = 1", "move gossip.security-keyring-file to caf-application.conf");
}

BOOST_AUTO_TEST_CASE(warns_of_a_keyring_that_an_empty_variable_overrides) {
  write_conf("gossip.security-keyring-file = \"keys\"");
  set_variable("GOSSIP_SECURITY_KEYRING_FILE", "");
  BOOST_TEST(
      audit_with(config_parser::caf).warnings.at(0).ends_with("an empty environment variable"));
}

BOOST_AUTO_TEST_CASE(may_be_named_on_the_command_line_or_in_the_environment) {
  write_conf("gossip { port = 1 }");
  std::ofstream{"second.conf"} << "gossip { port = 2 }";
  std::ofstream{"third.conf"} << "gossip { port = 3 }";
  set_variable("CONFIG_FILE", "second.conf");
  for (const auto chosen : {config_parser::library, config_parser::caf}) {
    BOOST_TEST(settings_by(chosen).value().port == 2);
    BOOST_TEST(settings_by(chosen, {"--config-file=third.conf"}).value().port == 3);
    BOOST_TEST(settings_by(chosen, {"--config-file", "third.conf"}).value().port == 3);
  }
  std::ofstream{"fourth.ini"} << "[gossip]\nport = 4\n";
  BOOST_TEST(settings_by(config_parser::library, {"--config-file=fourth.ini"}).value().port == 4);
}

BOOST_AUTO_TEST_CASE(takes_the_place_of_an_ini_file_which_is_otherwise_read_or_refused) {
  std::ofstream{"caf-application.ini"} << "[gossip]\nport = 1\n";
  BOOST_TEST(settings_by(config_parser::library).value().port == 1);
  check_refusal(settings_by(config_parser::caf), "CAF 1.x does not read caf-application.ini");
  write_conf("gossip { port = 2 }");
  for (const auto chosen : {config_parser::library, config_parser::caf})
    BOOST_TEST(settings_by(chosen).value().port == 2);
}

BOOST_AUTO_TEST_CASE(has_no_unread_setting_in_the_groups_of_caf) {
  write_conf("caf { scheduler { max-threads = 2 }, logger { console { colored = true } } }");
  caf::actor_system_config cfg;
  load_cluster(cfg);
  BOOST_REQUIRE(parse_command_line(cfg, {}));
  BOOST_TEST(unread_setting(cfg).empty());
  caf::put(cfg.content, "caf.scheduler.threads", 2);
  BOOST_TEST(unread_setting(cfg) == "caf.scheduler.threads");
}

BOOST_AUTO_TEST_CASE(is_overridden_by_the_environment_and_that_by_the_command_line) {
  set_variable("GOSSIP_NODE_ID", "007");
  set_variable("GOSSIP_SEEDS", "a:1, [::1]:2");
  set_variable("GOSSIP_PORT", "7000");
  const auto check = [](config_parser chosen) {
    const auto read = settings_by(chosen).value();
    BOOST_TEST(read.node_id == "007");
    BOOST_TEST((read.seeds == std::vector<std::string>{"a:1", "[::1]:2"}));
    BOOST_TEST(read.port == 7000);
    BOOST_TEST(read.gossip_fan_out == 7U);
    BOOST_TEST(settings_by(chosen, {"--gossip.port=2"}).value().port == 2);
  };
  std::ofstream{"caf-application.ini"} << "[gossip]\nport = 1\nfan-out = 7\n";
  check(config_parser::library);
  write_conf("gossip { port = 1, fan-out = 7 }");
  check(config_parser::library);
  check(config_parser::caf);
}

BOOST_AUTO_TEST_CASE(may_have_placeholders_that_are_overridden) {
  write_conf(R"(gossip { port = "${PORT}", fan-out = -1 })");
  set_variable("GOSSIP_PORT", "7");
  for (const auto chosen : {config_parser::library, config_parser::caf}) {
    BOOST_TEST(settings_by(chosen, {"--gossip.fan-out=2"}).value_or(config{}).port == 7);
    check_refusal(settings_by(chosen), "gossip.fan-out = -1");
  }
}

BOOST_AUTO_TEST_CASE(is_the_default_one_if_the_variable_is_empty) {
  write_conf("gossip { port = 7 }");
  set_variable("CONFIG_FILE", "");
  for (const auto chosen : {config_parser::library, config_parser::caf})
    BOOST_TEST(settings_by(chosen).value_or(config{}).port == 7);
}

BOOST_AUTO_TEST_CASE(is_not_overridden_by_the_service_links_of_kubernetes) {
  write_conf("gossip { port = 1 }");
  set_variable("GOSSIP_PORT", "tcp://10.0.0.1:7946");
  set_variable("GOSSIP_ACTORS_PORT", "tcp://10.0.0.2:7946");
  for (const auto chosen : {config_parser::library, config_parser::caf}) {
    BOOST_TEST(settings_by(chosen).value().port == 1);
    BOOST_TEST(settings_by(chosen, {"--gossip.port=2"}).value().port == 2);
  }
}

BOOST_AUTO_TEST_CASE(refuses_the_group_inside_of_that_of_caf) {
  check_both_refuse("caf {\n  gossip {\n    port = 1\n  }\n}\n", "move it to the top level");
}

BOOST_AUTO_TEST_CASE(does_not_hide_a_wrong_value_in_the_environment) {
  set_variable("GOSSIP_PORT", "http");
  check_both_refuse("gossip { port = 1 }", R"("http"; expected 0 to 65535)");
}

BOOST_AUTO_TEST_CASE(idle_workers_wake_less_often_unless_their_polling_is_configured) {
  const auto poll_attempts = [](std::string argument) {
    caf::actor_system_config cfg;
    load_cluster(cfg);
    std::string program = "program";
    std::vector<char*> arguments{program.data(), argument.data()};
    BOOST_REQUIRE(parse(cfg, 2, arguments.data()));
    const auto moderate = caf::get_or(cfg, "caf.work-stealing.moderate-poll-attempts", -1);
    const auto aggressive = caf::get_or(cfg, "caf.work-stealing.aggressive-poll-attempts", -1);
    BOOST_TEST(aggressive == (moderate == 100 ? 0 : -1));
    return moderate;
  };
  BOOST_TEST(poll_attempts("--gossip.port=0") == 100);
  BOOST_TEST(poll_attempts("--caf.work-stealing.moderate-poll-attempts=7") == 7);
  BOOST_TEST(poll_attempts("--caf.work-stealing.moderate-sleep-duration=1ms") == -1);
  write_conf("caf { work-stealing { relaxed-sleep-duration = 1s } }");
  BOOST_TEST(poll_attempts("--gossip.port=0") == -1);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
