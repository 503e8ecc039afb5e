/// The configuration of a program: a file and a command line.

#include <fstream>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>

#include "actors/cluster/module/config_file.hpp"
#include "actors/cluster/module/options.hpp"
#include "actors/cluster/module/settings_audit.hpp"
#include "caf_gossip/cluster.hpp"
#include "seam/module/options.hpp"
#include "seam/runtime.hpp"
#include "tests/support/actors/command_line.hpp"
#include "tests/support/temporary_folder.hpp"

namespace caf_gossip::test {

namespace {

struct program : caf::actor_system_config {
  std::string hook;
  caf::timespan limit{};
  bool is_loud = false;

  program() {
    opt_group{custom_options_, "tool"}
        .add(hook, "hook", "")
        .add(limit, "limit", "")
        .add(is_loud, "loud", "");
    add_options(*this);
  }
};

struct fixture {
  temporary_folder folder;
  std::string path = folder.file("settings.ini");
  program cfg;

  expected<void> read(const std::string& text, std::vector<std::string> arguments = {}) {
    std::ofstream{path, std::ios::binary} << text;
    arguments.insert(arguments.begin(), "--config-file=" + path);
    return parse_command_line(cfg, std::move(arguments));
  }

  std::string refusal_of(const std::string& text, std::vector<std::string> arguments = {}) {
    const auto done = read(text, std::move(arguments));
    return done ? "" : done.error().text;
  }

  config taken() {
    const auto result = read_config(cfg);
    BOOST_REQUIRE_MESSAGE(result, (result ? "" : result.error().text));
    return *result;
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(configuration_file, fixture)

BOOST_AUTO_TEST_CASE(is_taken_as_it_was_meant) {
  BOOST_REQUIRE(
      read("\xef\xbb\xbf# ours\r\n[gossip]\r\n port = 025001 # first\r\nfan-out=010\r\n"
           "interval=0.5 s\r\nseeds=\"a:1\"\r\nstop-when-replaced=Yes\r\nphi-threshold=9\r\n"
           "heartbeat-expiration=disabled\r\nnode-id=\"x\"\r\n"
           "[tool]\r\nhook=\"a b\"\r\nlimit=5s\r\n[mine]\r\nx={a=1}"));
  const auto now = taken();
  BOOST_TEST(now.port == 25001);
  BOOST_TEST(now.gossip_fan_out == 10U);
  BOOST_TEST(now.gossip_interval.count() == 500);
  BOOST_TEST((now.seeds == std::vector<std::string>{"a:1"}));
  BOOST_TEST(now.stop_when_replaced);
  BOOST_TEST(now.phi_threshold == 9.0);
  BOOST_TEST(!now.heartbeat_expiration);
  BOOST_TEST(now.node_id == "x");
  BOOST_TEST(cfg.hook == "a b");
  BOOST_TEST((cfg.limit == std::chrono::seconds{5}));
  BOOST_TEST(caf::get_or(cfg.content, "mine.x.a", 0) == 1, "groups of the program stay");
  BOOST_TEST(unread_setting(cfg) == "mine.x");
}

BOOST_AUTO_TEST_CASE(has_the_same_numbers_and_times_in_other_groups) {
  for (const std::string ten : {"010s", "10 s", "\"10s\"", "10000MS"}) {
    cfg.limit = {};
    BOOST_TEST(refusal_of("[tool]\nlimit=" + ten).empty());
    BOOST_TEST((cfg.limit == std::chrono::seconds{10}), ten);
  }
  BOOST_REQUIRE(read("[tool]\nloud=yes\nlimit=1500us\n[mine]\nx=-010\n"));
  BOOST_TEST(cfg.is_loud);
  BOOST_TEST((cfg.limit == std::chrono::microseconds{1500}));
  BOOST_TEST(caf::get_or(cfg.content, "mine.x", 0) == -10);
}

BOOST_AUTO_TEST_CASE(is_only_one) {
  BOOST_TEST(refusal_of("", {"--config-file=more"}).find("more than once") != std::string::npos);
}

BOOST_AUTO_TEST_CASE(may_be_named_in_an_argument_of_its_own) {
  std::ofstream{path} << "[gossip]\nport=7\n";
  BOOST_REQUIRE(parse_command_line(cfg, {"--config-file", path, "--gossip.fan-out=2", "word"}));
  BOOST_TEST(taken().port == 7);
  BOOST_TEST(taken().gossip_fan_out == 2U);
  BOOST_TEST((compat::remainder(cfg) == std::vector<std::string>{"word"}));
  BOOST_TEST(refusal_of("", {"--config-file", path}).find("more than once") != std::string::npos);
  BOOST_TEST(parse_command_line(cfg, {"--config-file"}).error().text
             == "--config-file needs a value: --config-file=...");
}

BOOST_AUTO_TEST_CASE(is_an_ini_file_under_any_name) {
  path = folder.file("gossipd.conf");
  for (const std::string start : {"", "; ours\n", "\n# ours\n ", "\xef\xbb\xbf# ours\r\n"})
    BOOST_TEST(refusal_of(start + "[gossip]\nprot=1").find("did you mean gossip.port?")
                   != std::string::npos,
               start);
}

BOOST_AUTO_TEST_CASE(sets_the_scheduler_of_caf) {
  BOOST_REQUIRE(
      read("[scheduler]\nmax-threads=3\npolicy='sharing'\n", {"--scheduler.max-throughput=9"}));
  BOOST_TEST(unread_setting(cfg).empty());
  caf::actor_system sys{cfg};
  BOOST_TEST(compat::worker_count(sys) == 3U);
  BOOST_TEST(compat::max_throughput(sys) == 9U);
  BOOST_TEST(compat::has_policy(sys, "sharing"));
}

BOOST_AUTO_TEST_CASE(does_not_hide_an_option_without_a_value) {
  for (const std::vector<std::string>& arguments :
       {std::vector<std::string>{"--gossip.port=1", "--gossip.node-id"},
        {"--gossip.node-id", "--gossip.port=1"}})
    BOOST_TEST(refusal_of("", arguments) == "--gossip.node-id needs a value: --gossip.node-id=...");
  BOOST_TEST(refusal_of("", {"--tool.hook"}) == "--tool.hook needs a value: --tool.hook=...");
  BOOST_TEST(refusal_of("", {"--tool.loud"}).empty());
}

BOOST_AUTO_TEST_CASE(gives_way_to_the_command_line) {
  BOOST_REQUIRE(read("[gossip]\nport=1\nfan-out=7\n", {"--gossip.port=02", "word"}));
  BOOST_TEST(taken().port == 2);
  BOOST_TEST(taken().gossip_fan_out == 7U);
  BOOST_TEST((compat::remainder(cfg) == std::vector<std::string>{"word"}));
}

BOOST_AUTO_TEST_CASE(is_refused_with_line_and_cause) {
  const std::vector<std::pair<std::string, std::string>> wrong{
      {"[gossip]\nsecurity-keyring-file=\"k", "line 2: the value of security-keyring-file"},
      {"[gossip]\nport=99999", "line 2: gossip.port = 99999; expected 0 to 65535"},
      {"[gossip]\ninterval=500", "expected 1ms to 1h; a duration needs a unit: ms, s, min or h"},
      {"[gossip]\nnode-id=tom", "gossip.node-id = tom; expected empty, or 1 to 128 bytes"},
      {"[gossip]\nnode-id=tom", "strings need double quotes"},
      {"[gossip]\nseeds=[a:1]", "strings need double quotes"},
      {"[gossip]\nprot=1", "did you mean gossip.port?"},
      {"port=1", "line 1: unknown setting port; move it to the group [gossip]"},
      {"[global]\nport=1", "move it to the group [gossip]"},
      {"[GOSSIP]\nport=1", "unknown setting GOSSIP.port; move it to the group [gossip]"},
      {"[cluster]\nport=1", "move it to the group [gossip]"},
      {"[scheduler]\ninterval=250ms", "move it to the group [gossip]"},
      {"[tool]\nhook=5", "line 2: tool.hook = 5; expected a string in double quotes"},
      {"[tool]\nlimit=5", "tool.limit = 5; expected a duration with a unit"},
      {"[scheduler]\nmax-threads=\"2\"", "scheduler.max-threads = \"2\"; expected a value"},
      {"[mine]\nx=tom", "mine.x = tom; expected a string in double quotes"},
      {std::string((1U << 20U) + 1, '#'), "is longer than 1048576 bytes"}};
  for (const auto& [text, why] : wrong) {
    const auto said = refusal_of(text);
    BOOST_TEST(said.find(why) != std::string::npos, text.substr(0, 80) << ": " << said);
    BOOST_TEST(said.starts_with("the configuration file '" + path + "'"));
  }
}

BOOST_AUTO_TEST_CASE(has_to_be_there_when_it_is_named) {
  const auto refusal = [&](const std::string& argument) {
    std::string name = "program";
    auto file = argument;
    char* arguments[] = {name.data(), file.data()};
    return parse(cfg, 2, arguments).error().text;
  };
  BOOST_TEST(refusal("--config-file=/nowhere").find("No such file") != std::string::npos);
  BOOST_TEST(refusal("--config-file=/").find("Is a directory") != std::string::npos);
}

BOOST_AUTO_TEST_CASE(is_not_replaced_by_options_that_nobody_reads) {
  BOOST_TEST(refusal_of("", {"word", "--gossip.port=1"}).find("options must come before 'word'")
             == 0U);
  BOOST_TEST(refusal_of("", {"--gossip.prot=1"}).find("did you mean gossip.port?")
             != std::string::npos);
}

BOOST_AUTO_TEST_CASE(is_not_blamed_for_a_value_of_the_command_line) {
  BOOST_REQUIRE(
      read("[gossip]\njoin-retry-min=1s\njoin-retry-max=2s", {"--gossip.join-retry-min=3s"}));
  const auto why = read_config(cfg).error();
  BOOST_TEST(with_line(cfg, why).text
             == "the configuration file '" + path + "', line 3: " + why.text);
  cfg.set("gossip.join-retry-max", caf::timespan{milliseconds{1500}});
  BOOST_TEST(with_line(cfg, why).text == why.text);
}

BOOST_AUTO_TEST_CASE(does_not_matter_to_a_program_that_never_reads_it) {
  std::ofstream{path} << "# made by hand\n[gossip]\nport=1 # free\n";
  program old;
  compat::set_config_file(old, path);
  BOOST_TEST(audit_settings(old, {}, true).settings.has_value());
}

BOOST_AUTO_TEST_CASE(may_use_braces_and_keeps_the_defaults_of_the_program) {
  for (const std::string text :
       {"gossip { port=25001, node-id=\"a\" }\ntool { limit=5s }",
        "gossip = { port=25001, node-id=\"a\" }\ntool = {limit=5s}",
        "gossip {\n  port = 25001, # ours\n  node-id = \"a\"\n}\n[tool]\nlimit=5s",
        "[global]\ngossip {\n  port = 25001\n}\ngossip.node-id=\"a\"\ntool.limit=5s"}) {
    cfg.content.clear();
    cfg.limit = {};
    caf::put(cfg.content, "gossip.log-file", std::string{"stdout"});
    BOOST_REQUIRE_EQUAL(refusal_of(text), "");
    BOOST_TEST(taken().port == 25001, text);
    BOOST_TEST(taken().node_id == "a", text);
    BOOST_TEST(taken().log_file == "stdout", text);
    BOOST_TEST((cfg.limit == std::chrono::seconds{5}), text);
  }
  BOOST_TEST(refusal_of("gossip {\n\n prot=1 }").find("line 3: unknown setting gossip.prot")
             != std::string::npos);
}

BOOST_AUTO_TEST_CASE(accepts_the_number_syntax_of_caf) {
  BOOST_REQUIRE(read("[gossip]\nfan-out=0x4\nmax-send=+4\ninterval=+1s\nphi-threshold=1e1"));
  const auto now = taken();
  BOOST_TEST(now.gossip_fan_out == 4U);
  BOOST_TEST(now.gossip_max_send == 4U);
  BOOST_TEST(now.gossip_interval.count() == 1000);
  BOOST_TEST(now.phi_threshold == 10.0);
}

BOOST_AUTO_TEST_CASE(overrides_the_profile_wherever_that_is_selected) {
  // 500ms is also the default, and still counts as an override.
  BOOST_REQUIRE(read("[gossip]\ninterval=500ms\nprofile=\"local\"",
                     {"--gossip.probe-timeout=7s", "--gossip.profile=wan"}));
  config wanted;
  BOOST_REQUIRE(use_profile(wanted, "wan"));
  wanted.gossip_interval = milliseconds{500};
  wanted.probe_timeout = milliseconds{7000};
  BOOST_TEST((taken() == wanted));
  wanted.suspicion_timeout = milliseconds{9000};
  BOOST_TEST((with_setting(taken(), "suspicion-timeout", "9s").value() == wanted));
}

BOOST_AUTO_TEST_CASE(is_overridden_by_all_values_of_a_repeated_list_option) {
  using list = std::vector<std::string>;
  BOOST_REQUIRE(read("[gossip]\nseeds=[\"file:1\"]",
                     {"--gossip.seeds=a:1", "--gossip.roles=x", "--gossip.seeds=[\"b:2\",\"a:1\"]",
                      "--gossip.roles=[]", "--gossip.roles=y"}));
  BOOST_TEST((taken().seeds == list{"a:1", "b:2"}));
  BOOST_TEST((taken().roles == list{"y"}));
  cfg.set("gossip.seeds", list{"code:1"});
  merge_repeated_lists(cfg, {"program", "--gossip.seeds=a:1", "--gossip.seeds=b:2"});
  BOOST_TEST((taken().seeds == list{"code:1"}), "the program has replaced them");
}

BOOST_AUTO_TEST_CASE(takes_labels_without_quotes) {
  using list = std::vector<std::string>;
  const std::pair<std::string, list> forms[] = {
      {"gpu=a100", {"gpu=a100"}},
      {"a=1,b=x=y", {"a=1", "b=x=y"}},
      {"[a=1, b=]", {"a=1", "b="}},
      {R"(["a=1,2"])", {"a=1,2"}},
      {R"("a=\",",b=[2],c=3)", {"a=\",", "b=[2]", "c=3"}}};
  for (const auto& [text, labels] : forms) {
    BOOST_REQUIRE(read("", {"--gossip.labels=" + text}));
    BOOST_TEST((taken().labels == labels), text);
  }
  BOOST_REQUIRE(read("[gossip]\nlabels=\"a=1,b=2\"\nroles=\"x, y\"\n"));
  BOOST_TEST((taken().labels == list{"a=1", "b=2"} && taken().roles == list{"x", "y"}));
}

BOOST_AUTO_TEST_CASE(takes_the_same_lists_from_each_source) {
  using list = std::vector<std::string>;
  const std::pair<std::string, list> forms[] = {
      {"[fd09::1]:4711", {"[fd09::1]:4711"}},
      {"[::1]:1,[::2]:2", {"[::1]:1", "[::2]:2"}},
      {"a:1, dns:b:2, [::1]:3", {"a:1", "dns:b:2", "[::1]:3"}},
      {"[[::1]:1, a:2]", {"[::1]:1", "a:2"}},
      {R"("a:1",[::1]:2)", {"a:1", "[::1]:2"}},
      {"file:/run/a[1]/{b}", {"file:/run/a[1]/{b}"}}};
  for (const auto& [text, seeds] : forms) {
    BOOST_REQUIRE(read("", {"--gossip.seeds=" + text}));
    BOOST_TEST((taken().seeds == seeds), "command line: " << text);
    BOOST_REQUIRE(read("[gossip]\nseeds='" + text + "'\n"));
    BOOST_TEST((taken().seeds == seeds), "file: " << text);
    caf::put(cfg.content, "gossip.seeds", text);
    BOOST_TEST((taken().seeds == seeds), "code: " << text);
  }
}

BOOST_AUTO_TEST_CASE(names_the_invalid_entry_of_a_list_and_its_character) {
  const std::pair<std::string, std::string> mistakes[] = {
      {R"(labels=["gpu = a100"])", "entry 1, 'gpu = a100', contains a space"},
      {R"(labels=["a=ö", "größe=xl"])",
       "entry 2, 'größe=xl', contains the non-ASCII character 'ö' (U+00F6)"},
      {R"(labels=["a=b\tc"])", "entry 1, 'a=b?c', contains the control character U+0009"},
      {R"(labels=["gpu"])", "entry 1, 'gpu', does not have that form"},
      {R"(roles=["a", "b.c"])", "entry 2, 'b.c', contains the character '.'"},
      {R"(roles=["a", ""])", "entry 2, '', is empty"},
      {R"(seeds=["[::1]:1", "a:1 b:2"])", "entry 2, 'a:1 b:2', contains a space"}};
  for (const auto& [line, cause] : mistakes) {
    const auto refusal = refusal_of("[gossip]\n" + line);
    BOOST_TEST(refusal.ends_with(cause), refusal);
  }
  BOOST_REQUIRE(read("", {"--gossip.roles=a,b/c"}));
  BOOST_TEST(read_config(cfg).error().text.ends_with("entry 2, 'b/c', contains the character '/'"));
}

BOOST_AUTO_TEST_CASE(shows_the_form_of_a_list_for_a_map_or_a_group) {
  for (const auto* text :
       {R"({"gossip": {"labels": {"gpu": "a100"}}})", "gossip { labels { gpu = \"a100\" } }",
        "[gossip.labels]\ngpu=\"a100\""}) {
    const auto refusal = refusal_of(text);
    BOOST_TEST(refusal.ends_with(R"(such as labels = ["gpu=a100", "rack=r1"])"), refusal);
  }
}

BOOST_AUTO_TEST_CASE(names_the_cause_of_an_almost_valid_value) {
  const auto says = [](const std::string& message, const std::string& cause) {
    BOOST_TEST(message.find(cause) != std::string::npos, message);
  };
  says(refusal_of("[gossip]\ninterval=1500us"), "must be a whole number of milliseconds");
  says(refusal_of("[gossip]\ninterval=\"1500us\""), "must be a whole number of milliseconds");
  says(refusal_of("[gossip]\nseeds=[\"a:1\xc2\xa0\"]"), "no-break space");
  says(refusal_of("", {"--tool.limit=5"}), "--tool.limit=5; expected a duration with a unit");
  BOOST_REQUIRE(read("", {"--gossip.interval=1500us"}));
  says(read_config(cfg).error().text, "must be a whole number of milliseconds");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
