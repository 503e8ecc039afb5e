// Settings as people write them. With either CAF, each form gives the result of the clean form, or
// a message that names the cause.
#include <filesystem>
#include <fstream>
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/cluster/module/syntax_hint.hpp"
#include "caf_gossip/base/config/settings.hpp"
#include "seam/module/options.hpp"
#include "test_seam/caf_syntax.hpp"
#include "tests/support/actors/program_start.hpp"

namespace caf_gossip::test {

namespace {

constexpr config_parser both_parsers[] = {config_parser::library, config_parser::caf};
constexpr const char* other_default_file =
    compat::reads_ini_files ? "caf-application.conf" : "caf-application.ini";
constexpr const char* keyring_line = "security-keyring-file = \"keys\"";

/// Returns the warnings, and then the error or the settings that differ from their defaults.
std::string result_of(config_parser chosen, std::vector<std::string> arguments = {}) {
  const auto audited = audit_with(chosen, std::move(arguments));
  std::string text;
  for (const auto& warning : audited.warnings)
    text.append("warning: ").append(warning).append("\n");
  if (!audited.settings)
    return text + "error: " + audited.settings.error().text;
  const auto defaults = show_all(config{});
  for (const auto& [name, value] : show_all(*audited.settings))
    if (value != defaults.at(name))
      text.append(name).append("=").append(value).append(";");
  return text;
}

void write_default_file(const std::string& text) {
  std::ofstream{compat::default_file} << text;
}

/// `wanted` is the whole result if it ends in ';', and otherwise a part of it.
void check_result(const std::string& result, const std::string& wanted) {
  const bool matches =
      wanted.ends_with(';') ? result == wanted : result.find(wanted) != std::string::npos;
  BOOST_TEST(matches, "expected '" << wanted << "', got '" << result << "'");
}

struct line_form {
  std::string text;
  std::string wanted;
  /// Otherwise CAF's parser may reject the line.
  bool is_caf_syntax = false;
};

const line_form line_forms[] = {
    {"fan-out = 010", "fan-out=10;", true},
    {"fan-out = 1e1", "fan-out=10;", true},
    {"fan-out = 0xa", "fan-out=10;", true},
    {"fan-out = 09", "fan-out=9;"},
    {"fan-out: \"10\", # ten", "fan-out=10;"},
    {"interval = 0100ms", "interval=100ms;", true},
    {"tombstone-ttl = 08h", "tombstone-ttl=8h;"},
    {"interval = 0.25s", "interval=250ms;"},
    {"interval = 250 MS", "interval=250ms;"},
    {"tombstone-ttl = 2d", "tombstone-ttl=48h;"},
    {"autostart = True", "autostart=true;"},
    {"heartbeat-expiration = disabled", "heartbeat-expiration=disabled;"},
    {"\t\"zone\"\t=\t'a' ; comment", "zone=\"a\";"},
    {"seeds = [\n'a:1', # first\n\"b:2\",\n]", R"(seeds=["a:1", "b:2"];)"},
    {"port = 070000", "line 2: gossip.port = 070000; expected 0 to 65535", true},
    {"prot = 1", "line 2: unknown setting gossip.prot; did you mean gossip.port?", true},
    {"detector = \"guess\"", "line 2: gossip.detector = \"guess\"; expected", true},
    {"seeds = [\"a:1\"]\nseeds = [\"b:2\"]", "line 3: gossip.seeds is already set in line 2", true},
    {"port = 1\nport = 2", "line 3: gossip.port is already set in line 2", true},
    {"seeds = \"a:1\", \"b:2\"", "a list needs brackets"},
    {"phi-threshold = 8,5", "line 2: gossip.phi-threshold = 8,5; expected"},
    {"shutdown-timeout = 1m", "unit"},
    {"PORT = 1", "did you mean gossip.port?", true},
    {"port = 4711.0", "write an integer without '.'", true},
    {"// comment", "line 2: unexpected '/'; a comment starts with '#'"},
    {"zone = a", "strings need double quotes"},
    {"zone = \"a\"\xc2\xa0", "no-break space"},
    {"zone = \xe2\x80\x98x\xe2\x80\x99", "curly quote"},
};

const std::pair<std::string, std::string> file_forms[] = {
    {"\xef\xbb\xbfgossip {\r\n  port = 7\r\n}\r\n", "port=7;"},
    {"gossip {\r  port = 7\r}", "port=7;"},
    {"gossip.interval = 0.25s", "interval=250ms;"},
    {"gossip.tombstone-ttl = 2d", "tombstone-ttl=48h;"},
    {"gossip .port = 7", "port=7;"},
    {"gossip.port = 09", "port=9;"},
    {"gossip.port = 7, gossip.fan-out = 9", "fan-out=9;port=7;"},
    {R"({"gossip":{"port":7},"shop":{"open":true}})", "port=7;"},
    {R"({"gossip.state-dir": "a\/b"})", "state-dir=\"a/b\";"},
    {R"({"gossip": {"node-id": "zo\u00eb\u00CB\u20ac"}})", "node-id=\"zo\u00eb\u00cb\u20ac\";"},
    {R"({"gossip": {"node-id": "\ud83d\uDC0C0"}})", "node-id=\"\U0001f40c0\";"},
    {R"({"\u0067ossip": {"fan\u002dout": 9}})", "fan-out=9;"},
    {R"({"gossip": {"seeds": ["\u0061:1"]}})", R"(seeds=["a:1"];)"},
    {R"({"gossip": {"port": 7})", "line 1: the file has no closing '}'"},
    {"gossip { port = 7 }\n}", "line 2: '}'"},
    {"gossip:\n  port: 7", "line 1: gossip has no value"},
    {"\xff\xfeg", "is UTF-16; save it as UTF-8"},
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(input_forms, program_start)

BOOST_AUTO_TEST_CASE(of_a_line) {
  for (const auto& form : line_forms) {
    BOOST_TEST_INFO_SCOPE(form.text);
    for (const auto& text : {"[gossip]\n" + form.text, "gossip {\n" + form.text + "\n}\n"}) {
      write_default_file(text);
      check_result(result_of(config_parser::library), form.wanted);
    }
    write_default_file(group_in_caf_syntax("gossip", form.text));
    if (const auto result = result_of(config_parser::caf);
        form.is_caf_syntax || !result.starts_with("error: "))
      check_result(result, form.wanted);
    else if (result.find("cannot be read at line") != std::string::npos)
      BOOST_TEST(caf_syntax_hint(compat::default_file).has_value());
  }
}

BOOST_AUTO_TEST_CASE(of_a_file) {
  for (const auto& form : file_forms) {
    write_default_file(form.first);
    check_result(result_of(config_parser::library), form.second);
  }
}

BOOST_AUTO_TEST_CASE(do_not_depend_on_the_name_or_the_syntax_of_the_file) {
  const std::pair<std::string, std::string> forms[] = {
      {"gossip.port = 1\ngossip.port = 2", "remove one of the two\nport=2"},
      {"shop.size = 1\nshop.size = 2", "shop.size is already set in line 2"},
      {"gossip.port = \"${PORT}\"\ngossip.port = 2", "line 2: gossip.port = \"${PORT}\"; expected"},
      {"gossip.roles = \"a, b\"", R"(roles=["a", "b"])"},
      {"gossip.labels = \"a=1,b=2\"", R"(labels=["a=1", "b=2"])"},
      {"gossip.port = \"2\"", "port=2"},
      {"port = 1", "line 2: unknown setting port; move it to the group [gossip]"}};
  for (const std::string name : {"node.ini", "node.conf"})
    for (const auto* first_line : {"[global]\n", "# comment\n"})
      for (const auto& form : forms) {
        std::ofstream{name} << first_line << form.first;
        check_result(result_of(config_parser::library, {"--config-file=" + name}), form.second);
      }
}

BOOST_AUTO_TEST_CASE(of_an_invalid_unicode_escape) {
  for (const std::string escape : {"\\ud83d", "\\udc0c", "\\ud83d\\u0041", "\\ud83d\\ud83d",
                                   "\\u0000", "\\u00g1", "\\u-001", "\\u1"})
    for (const auto* place : {"{\n\"zone\": \"@\"}", "{\n\"@\": 1}", "{\n\"a\": [{\"@\": 1}]}"}) {
      std::string text = place;
      write_default_file(text.replace(text.find('@'), 1, escape));
      const auto result = result_of(config_parser::library);
      check_result(result, "line 2: invalid escape sequence '" + escape.substr(0, 6));
      check_result(result, "surrogates in pairs");
    }
}

BOOST_AUTO_TEST_CASE(of_a_duration_outside_of_a_file) {
  for (const auto chosen : both_parsers)
    check_result(result_of(chosen, {"--gossip.tombstone-ttl=08h"}), "tombstone-ttl=8h;");
  set_variable("GOSSIP_TOMBSTONE_TTL", "010h");
  for (const auto chosen : both_parsers)
    check_result(result_of(chosen), compat::reads_ini_files ? "is ignored" : "tombstone-ttl=10h;");
  BOOST_TEST(
      with_live_setting({}, "gossip.suspicion-timeout", "010s").value().suspicion_timeout.count()
      == 10'000);
}

BOOST_AUTO_TEST_CASE(that_caf_rejects_get_a_hint) {
  const auto ours = [](const char* line) { return group_in_caf_syntax("gossip", line); };
  const std::pair<std::string, std::string> forms[] = {
      {ours("interval = 0.5s"),
       "line 2: CAF's parser cannot read the value of gossip.interval; write 500ms"},
      {ours("tombstone-ttl = 2d"), "write 48h"},
      {ours("fan-out = 09"), "write 9"},
      {ours(R"(node-id = "zo\u00eb")"), "write \"zo\u00eb\""},
      {ours("zone = \"a\"\xc2\xa0"), "no-break space"},
      {group_in_caf_syntax("shop", "timeout = 1.5s"), "shop.timeout; write 1500ms"},
      {"\xef\xbb\xbf" + ours("port = 1"), "starts with a byte order mark"},
      {"\xff\xfeg", "is UTF-16"},
      {"# one\n; two\n", "is not in the syntax of CAF"},
      {ours("interval = 500ms"), "no hint"}};
  for (const auto& form : forms) {
    write_default_file(form.first);
    check_result(caf_syntax_hint(compat::default_file).value_or("no hint"), form.second);
  }
}

BOOST_AUTO_TEST_CASE(a_corrected_number_does_not_override_the_command_line) {
  write_default_file(group_in_caf_syntax("gossip", "port = 010"));
  for (const auto chosen : both_parsers)
    check_result(result_of(chosen, {"--gossip.port=8"}), "port=8;");
}

BOOST_AUTO_TEST_CASE(a_keyring_in_another_group_is_refused) {
  for (const auto* group : {"caf_gossip", "GOSSIP", "cluster", "shop", "global"})
    for (const auto chosen : both_parsers) {
      write_default_file(group_in_caf_syntax(group, keyring_line));
      const auto result = result_of(chosen);
      check_result(result, "error: ");
      check_result(result, "move it to the group [gossip]");
    }
}

BOOST_AUTO_TEST_CASE(a_security_setting_of_the_program_does_not_stop_the_node) {
  for (const auto* line : {"security-certificate-file = \"a.pem\"", "security-trust = \"pinned\""})
    for (const auto chosen : both_parsers) {
      write_default_file(group_in_caf_syntax("database", line));
      BOOST_TEST(audit_with(chosen).settings.has_value(), line);
      check_result(result_of(chosen), "warning: database.security-");
      write_default_file(group_in_caf_syntax("cluster", line));
      check_result(result_of(chosen), "error: ");
    }
}

BOOST_AUTO_TEST_CASE(other_misplaced_settings_get_a_warning_unless_they_may_be_the_programs) {
  write_default_file(group_in_caf_syntax("caf_gossip", "port = 1"));
  check_result(result_of(config_parser::caf), "warning: caf_gossip.port is ignored");
  write_default_file(group_in_caf_syntax("shop", "port = 1"));
  BOOST_TEST(result_of(config_parser::caf) == "");
}

BOOST_AUTO_TEST_CASE(ignored_arguments_are_refused) {
  std::filesystem::create_directory("mount");
  std::ofstream{"first"} << group_in_caf_syntax("gossip", "port = 1");
  std::ofstream{"second"} << group_in_caf_syntax("gossip", keyring_line);
  const std::pair<std::vector<std::string>, std::string> forms[] = {
      {{"--config-file=mount"}, "a directory"},
      {{"--config-file=first", "--config-file=second"}, "more than once"},
      {{"serve", "--gossip.security-keyring-file=keys"}, "must come before 'serve'"},
      {{"serve", "--gossip.security-keyring-file", "keys"}, "must come before 'serve'"},
      {{"--", "--gossip.security-keyring-file=keys"}, "must come before"}};
  for (const auto& form : forms)
    for (const auto chosen : both_parsers) {
      const auto result = result_of(chosen, form.first);
      check_result(result, "error: ");
      check_result(result, form.second);
    }
}

BOOST_AUTO_TEST_CASE(an_option_before_a_double_dash_is_used) {
  for (const auto chosen : both_parsers)
    check_result(result_of(chosen, {"--gossip.port=1", "--gossip.fan-out=9", "--", "word"}),
                 "fan-out=9;port=1;");
}

BOOST_AUTO_TEST_CASE(the_default_file_of_the_other_caf_version_is_reported) {
  std::ofstream{other_default_file} << "gossip { " << keyring_line << " }";
  check_result(result_of(config_parser::caf), std::string{"does not read "} + other_default_file);
  write_default_file(group_in_caf_syntax("shop", "open = true"));
  for (const auto chosen : both_parsers)
    check_result(result_of(chosen), "move gossip.security-keyring-file to");
  write_default_file(group_in_caf_syntax("gossip", keyring_line));
  for (const auto chosen : both_parsers)
    check_result(result_of(chosen), "security-keyring-file=\"keys\";");
}

BOOST_AUTO_TEST_CASE(unread_security_settings_stop_a_node_that_other_hosts_can_reach) {
  write_default_file(
      group_in_caf_syntax("gossip", "bind-address = \"192.0.2.1\"\nsecurity-insecure = true"));
  for (const auto chosen : both_parsers) {
    for (const auto* line : {keyring_line, "security-trust = \"pinned\""}) {
      std::ofstream{other_default_file} << "gossip { " << line << " }";
      check_result(result_of(chosen),
                   std::string{"error: "} + compat::series_name + " does not read");
      BOOST_TEST(audit_with(chosen, {"--gossip.bind-address=127.0.0.1"}).settings.has_value()
                 == compat::reads_ini_files);
    }
    std::ofstream{other_default_file}
        << R"(gossip { security-keyring-file = "", security-trust = "keys" })";
    BOOST_TEST(audit_with(chosen).settings.has_value());
  }
}

BOOST_AUTO_TEST_CASE(an_unreadable_default_file_is_reported) {
  std::filesystem::create_symlink("missing", compat::default_file);
  for (const auto chosen : both_parsers)
    check_result(result_of(chosen), "cannot be read: No such file");
}

BOOST_AUTO_TEST_CASE(a_misspelt_variable_gets_a_warning_without_its_value) {
  for (const std::string name :
       {"GOSSIP_SEED", "GOSSIP_KEYRING", "GOSSIP_node_id", "GOSSIP_ADMIN_PORT"}) {
    set_variable(name, "secret");
    const auto result = result_of(config_parser::caf);
    check_result(result, "warning: the environment variable " + name + " is ignored");
    check_result(result,
                 compat::reads_ini_files ? "set gossip.seeds in" : "did you mean GOSSIP_SEEDS?");
    BOOST_TEST(result.find("secret") == std::string::npos);
  }
}

BOOST_AUTO_TEST_CASE(the_variables_of_kubernetes_and_those_in_use_get_no_warning) {
  for (const std::string service : {"GOSSIP", "GOSSIP_SEED"}) {
    for (const auto* suffix : {"_PORT", "_PORT_7946_TCP", "_PORT_7946_UDP"})
      set_variable(service + suffix, "tcp://127.0.0.1:7946");
    for (const auto* suffix : {"_SERVICE_HOST", "_SERVICE_PORT", "_SERVICE_PORT_ADMIN",
                               "_PORT_7946_TCP_ADDR", "_PORT_7946_UDP_PORT", "_PORT_1_SCTP_PROTO"})
      set_variable(service + suffix, "1");
  }
  set_variable("GOSSIP_FAN_OUT", "9");
  check_result(result_of(config_parser::caf, {"--gossip.fan-out=9"}), "fan-out=9;");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
