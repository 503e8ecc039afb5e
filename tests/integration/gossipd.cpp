// The member as a service: its log, its hook, its signals, and readers of its output that are gone.
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <iterator>
#include <map>
#include <sstream>
#include <string>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/version.hpp"
#include "tests/integration/nodes.hpp"
#include "tests/support/net/eventually.hpp"
#include "tests/support/paths.hpp"
#include "tests/support/temporary_folder.hpp"

#ifdef CAF_GOSSIP_SERVICE_PROGRAM

namespace caf_gossip::test {

namespace {

const words on_any_port{"--gossip.port=0", "--gossip.admin-address=127.0.0.1:0"};

words as_json() {
  return words{"--gossip.log-format=json", "--gossip.node-id=a"} + on_any_port;
}

std::string read_file(const std::string& path) {
  std::ifstream in{path};
  return {std::istreambuf_iterator<char>{in}, {}};
}

/// Maps the id of each child process to the letter of its state.
std::map<int, char> children_of(int pid) {
  std::map<int, char> children;
  for (const auto& entry : std::filesystem::directory_iterator{"/proc"}) {
    std::string status; // "pid (name) state parent ..."
    std::getline(std::ifstream{entry.path() / "stat"}, status);
    std::istringstream fields{status.substr(status.rfind(')') + 1)};
    char state = 0;
    if (int parent = 0; fields >> state >> parent && parent == pid)
      children[std::stoi(status)] = state;
  }
  return children;
}

struct with_folder {
  temporary_folder folder;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(gossipd, with_folder)

BOOST_AUTO_TEST_CASE(logs_what_happens_and_leaves_when_it_is_told_to) {
  node_process service{CAF_GOSSIP_SERVICE_PROGRAM, as_json()};
  BOOST_REQUIRE(service.wait_for(is("alive", "a"), process_patience).has_value());
  service.signal(SIGHUP);
  service.signal(SIGTERM);
  BOOST_TEST(service.wait_for_exit(process_patience).value_or(-1) == 0);
  BOOST_TEST(service.errors().find(" at http://127.0.0.1:") != std::string::npos);
  for (const auto& line : service.lines())
    BOOST_TEST(line.value("event", "") != "text", line.dump());
}

BOOST_AUTO_TEST_CASE(refuses_settings_that_it_does_not_know) {
  const auto file = folder.file("settings");
  std::ofstream{file} << "[gossipd]\nhok=\"cat\"\n";
  node_process service{CAF_GOSSIP_SERVICE_PROGRAM, words{"--config-file=" + file}};
  BOOST_TEST(service.wait_for_exit(process_patience).value_or(-1) == 2);
  BOOST_TEST(service.errors().find("unknown setting gossipd.hok") != std::string::npos);
}

BOOST_AUTO_TEST_CASE(ignores_no_word_and_no_line) {
  const auto file = folder.file("settings");
  std::ofstream{file} << "[gossip]\nsecurity-keyring-file=\"keys\"\nseeds=[\"a:1\"";
  const std::map<std::string, std::string> wrong{
      {"--config-file=" + file, "line 3: the value of seeds"},
      {"port=1", "unexpected argument 'port=1'"},
      {"--gossipd.hook-timeout=5", "--gossipd.hook-timeout=5; expected a duration with a unit"},
      {"--gossipd.hook-timeout=0s", "gossipd.hook-timeout must be longer than 0s"}};
  for (const auto& [argument, why] : wrong) {
    node_process service{CAF_GOSSIP_SERVICE_PROGRAM, words{argument}};
    BOOST_TEST(service.wait_for_exit(process_patience).value_or(-1) == 2);
    BOOST_TEST(service.errors().find(why) != std::string::npos, service.errors());
  }
}

BOOST_AUTO_TEST_CASE(names_the_line_of_what_it_refuses_after_reading) {
  const auto file = folder.file("settings");
  const std::map<std::string, std::string> wrong{
      {"[gossip]\nfan-out=2\ninterval=1 min", "line 3: gossip.heartbeat-expiration = 10s"},
      {"[gossipd]\nhook=\"true\"\nhook-timeout=-5s", "line 3: gossipd.hook-timeout must be"},
      {"[gossipd]\nhook=\"true\"\nhok=1", "line 3: unknown setting gossipd.hok"},
      {"[gossip]\nbind-address=\"::ffff:127.0.0.1\"", "line 2: refusing to listen without keys"}};
  for (const auto& [text, why] : wrong) {
    std::ofstream{file} << text;
    node_process service{CAF_GOSSIP_SERVICE_PROGRAM, words{"--config-file=" + file} + on_any_port};
    BOOST_TEST(service.wait_for_exit(process_patience).value_or(-1) == 2);
    BOOST_TEST(service.errors().find(file + "', " + why) != std::string::npos, service.errors());
  }
}

BOOST_AUTO_TEST_CASE(keeps_its_log_when_the_settings_are_in_braces) {
  const auto file = folder.file("settings");
  std::ofstream{file} << "gossip = {\n  node-id=\"a\",\n  log-format=\"json\"\n}\n";
  node_process service{CAF_GOSSIP_SERVICE_PROGRAM, words{"--config-file=" + file} + on_any_port};
  BOOST_TEST(service.wait_for(is("alive", "a"), process_patience).has_value());
}

BOOST_AUTO_TEST_CASE(logs_to_standard_output_for_a_dash) {
  node_process service{CAF_GOSSIP_SERVICE_PROGRAM, as_json() + words{"--gossip.log-file=-"}};
  BOOST_TEST(service.wait_for(is("alive", "a"), process_patience).has_value());
}

BOOST_AUTO_TEST_CASE(shows_the_everyday_settings_in_its_help) {
  for (const std::string option : {"--help", "--long-help"}) {
    node_process service{CAF_GOSSIP_SERVICE_PROGRAM, words{"--gossip.port=1", option}};
    BOOST_TEST(service.wait_for_exit(process_patience).value_or(-1) == 0);
    std::string text;
    for (const auto& line : service.lines())
      text += line.dump();
    for (const auto* name :
         {"security-keyring-file", "admin-address", "in-partition", "config-file"})
      BOOST_TEST(text.find(name) != std::string::npos, name);
    BOOST_TEST((text.find("gossip.fan-out") != std::string::npos) == (option == "--long-help"));
    BOOST_TEST(text.find("127.0.0.1:8558") != std::string::npos, "gossipd's own default");
  }
}

BOOST_AUTO_TEST_CASE(ignores_a_version_in_the_environment) {
  for (const auto* variable : {"VERSION=1.2.3", "VERSION=true"}) {
    node_process service{"/usr/bin/env", words{variable, CAF_GOSSIP_SERVICE_PROGRAM} + as_json()};
    BOOST_TEST(service.wait_for(is("alive", "a"), process_patience).has_value(), service.errors());
  }
}

BOOST_AUTO_TEST_CASE(prints_its_version) {
  node_process service{CAF_GOSSIP_SERVICE_PROGRAM, words{"--version"}};
  BOOST_TEST(service.wait_for_exit(process_patience).value_or(-1) == 0);
  BOOST_REQUIRE(service.line_count() == 1U);
  const auto line = service.lines().front().dump();
  BOOST_TEST(line.find('"' + std::string{CAF_GOSSIP_VERSION_STRING} + '"') != std::string::npos,
             line);
}

BOOST_AUTO_TEST_CASE(gives_each_event_to_its_hook) {
  const auto file = folder.file("hook");
  node_process service{CAF_GOSSIP_SERVICE_PROGRAM,
                       as_json() + words{"--gossipd.hook=cat >>" + file}};
  BOOST_TEST(
      eventually([&] { return read_file(file).find("\"event\":\"alive\"") != std::string::npos; }));
}

BOOST_AUTO_TEST_CASE(gives_roles_and_labels_to_its_hook_and_its_log) {
  const auto file = folder.file("hook");
  node_process service{CAF_GOSSIP_SERVICE_PROGRAM,
                       as_json() + words{"--gossipd.hook=cat >>" + file}};
  const auto started = service.wait_for(is("started"), process_patience);
  BOOST_REQUIRE(started.has_value());
  const std::string note = "$(echo run); `echo run`, role=primary";
  node_process cache{CAF_GOSSIP_SERVICE_PROGRAM,
                     on_any_port
                         + words{"--gossip.node-id=b", "--gossip.zone=west",
                                 R"(--gossip.roles=["cache"])",
                                 "--gossip.labels=[\"note=" + note + "\"]",
                                 "--gossip.seeds=" + started->at("address").get<std::string>()}};
  const auto check = [&](const std::string& event) {
    const auto logged = service.wait_for(is(event, "b"), process_patience);
    BOOST_REQUIRE(logged.has_value());
    BOOST_TEST(logged->at("zone") == "west");
    BOOST_TEST(logged->at("roles").dump() == R"(["cache"])");
    BOOST_TEST(logged->at("labels").dump() == R"({"note":")" + note + "\"}");
    BOOST_TEST(
        eventually([&] { return read_file(file).find(logged->dump()) != std::string::npos; }));
  };
  check("alive");
  cache.signal(SIGTERM);
  check("left");
}

BOOST_AUTO_TEST_CASE(lets_its_hook_finish_before_it_ends) {
  const auto file = folder.file("hook");
  node_process service{
      CAF_GOSSIP_SERVICE_PROGRAM,
      as_json()
          + words{"--gossipd.hook-timeout=60min",
                  "--gossipd.hook=tee -a " + file
                      + " | grep -q '\"event\":\"stopped\"' || exit 0; sleep 0.2; echo finished >>"
                      + file}};
  BOOST_TEST(
      eventually([&] { return read_file(file).find("\"event\":\"alive\"") != std::string::npos; }));
  service.signal(SIGTERM);
  BOOST_TEST(service.wait_for_exit(process_patience).value_or(-1) == 0);
  BOOST_TEST(read_file(file).ends_with("finished\n"), service.errors());
}

// Or else its port would stay taken for as long as the hook runs.
BOOST_AUTO_TEST_CASE(keeps_its_sockets_from_its_hook) {
  const auto file = folder.file("descriptors");
  node_process service{
      CAF_GOSSIP_SERVICE_PROGRAM,
      as_json()
          + words{"--gossipd.hook=readlink /proc/$$/fd/[3-9] /proc/$$/fd/[1-9][0-9] >>" + file
                  + "; echo end >>" + file}};
  BOOST_TEST(eventually([&] { return read_file(file).find("end\n") != std::string::npos; }));
  BOOST_TEST(read_file(file).find("socket:") == std::string::npos, read_file(file));
}

BOOST_AUTO_TEST_CASE(does_not_wait_for_a_hook_that_hangs) {
  node_process service{CAF_GOSSIP_SERVICE_PROGRAM,
                       as_json()
                           + words{"--gossipd.hook=sleep 1000", "--gossipd.hook-timeout=50ms"}};
  BOOST_TEST(
      eventually([&] { return service.errors().find("killed after 50ms") != std::string::npos; }));
  service.signal(SIGTERM);
  BOOST_TEST(service.wait_for_exit(process_patience).value_or(-1) == 0);
}

BOOST_AUTO_TEST_CASE(names_the_signal_that_has_ended_its_hook) {
  const node_process service{CAF_GOSSIP_SERVICE_PROGRAM,
                             as_json() + words{"--gossipd.hook=kill -SEGV $$"}};
  BOOST_TEST(eventually([&] {
    return service.errors().find("the hook was terminated by signal 11 (Segmentation fault)")
           != std::string::npos;
  }));
}

// In a container it is process 1, which gets the children of processes that have ended.
BOOST_AUTO_TEST_CASE(leaves_no_zombies_as_process_1) {
  const auto can_run = [](const words& prefix) {
    return node_process{"/usr/bin/env", prefix + words{"true"}}.wait_for_exit(patience) == 0;
  };
  words unshare{"unshare", "--pid", "--fork", "--kill-child"};
  if (!can_run(unshare))
    unshare.emplace_back("--map-root-user");
  if (!can_run(unshare)) {
    std::cout << "skipped: gossipd as process 1 needs unshare, and root or user namespaces\n";
    return;
  }
  const node_process service{
      "/usr/bin/env",
      unshare + words{CAF_GOSSIP_SERVICE_PROGRAM} + as_json()
          + words{"--gossipd.hook-timeout=50ms", "--gossipd.hook=sleep 9 & sleep 9 & sleep 9"}};
  // The children of the first run are zombies by now, if nobody has asked for them.
  const std::string killed = "killed after";
  BOOST_TEST(eventually([&] {
    const auto said = service.errors();
    return said.find(killed, said.find(killed) + 1) < said.size();
  }));
  const auto started = children_of(service.pid());
  BOOST_REQUIRE(started.size() == 1U);
  BOOST_TEST(eventually([&] {
    return std::ranges::none_of(children_of(started.begin()->first),
                                [](const auto& child) { return child.second == 'Z'; });
  }));
}

BOOST_AUTO_TEST_CASE(ends_in_order_when_the_reader_of_its_log_is_gone) {
  const auto pipe = folder.file("log");
  BOOST_REQUIRE(::mkfifo(pipe.c_str(), 0600) == 0);
  const int reader = ::open(pipe.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC);
  node_process service{CAF_GOSSIP_SERVICE_PROGRAM, as_json() + words{"--gossip.log-file=" + pipe}};
  std::array<char, 4096> part{};
  BOOST_TEST(eventually([&] { return ::read(reader, part.data(), part.size()) > 0; }));
  ::close(reader);
  std::filesystem::remove(pipe);
  service.signal(SIGTERM);
  BOOST_TEST(service.wait_for_exit(process_patience).value_or(-1) == 0);
}

BOOST_AUTO_TEST_CASE(answers_at_a_unix_socket_that_only_its_owner_can_use) {
  const auto path = folder.file("admin");
  node_process service{
      CAF_GOSSIP_SERVICE_PROGRAM,
      {"--gossip.node-id=a", "--gossip.port=0", "--gossip.admin-address=unix:" + path}};
  const auto ask = CAF_GOSSIP_CONTROL_PROGRAM + " --address unix:" + path + " wait 2>/dev/null";
  BOOST_TEST(eventually([&] { return std::system(ask.c_str()) == 0; }));
  BOOST_TEST((std::filesystem::status(path).permissions() & std::filesystem::perms{077})
             == std::filesystem::perms::none);
  service.signal(SIGTERM);
  BOOST_TEST(service.wait_for_exit(process_patience).value_or(-1) == 0);
  BOOST_TEST(!std::filesystem::exists(path));
}

BOOST_AUTO_TEST_CASE(ends_when_an_operator_lets_it_leave) {
  const auto path = folder.file("leave");
  node_process service{
      CAF_GOSSIP_SERVICE_PROGRAM,
      {"--gossip.node-id=a", "--gossip.port=0", "--gossip.admin-address=unix:" + path}};
  const auto control = CAF_GOSSIP_CONTROL_PROGRAM + " --address unix:" + path;
  BOOST_TEST(eventually([&] { return std::system((control + " wait 2>/dev/null").c_str()) == 0; }));
  BOOST_TEST(std::system((control + " leave").c_str()) == 0);
  BOOST_TEST(service.wait_for_exit(process_patience).value_or(-1) == 0);
}

// First the file is empty, so each node forms a cluster alone. All seeds have changed, then.
BOOST_AUTO_TEST_CASE(finds_its_cluster_in_a_file_that_changes) {
  const auto path = folder.file("seeds");
  std::ofstream{path} << "# nobody yet\n";
  const auto start = [&](const std::string& id) {
    return words{"--gossip.log-format=json", "--gossip.node-id=" + id,
                 "--gossip.seeds=[\"file:" + path + "\"]"}
           + on_any_port;
  };
  node_process a{CAF_GOSSIP_SERVICE_PROGRAM, start("a")};
  const auto line =
      a.wait_for([](const auto& one) { return one["event"] == "started"; }, process_patience);
  BOOST_REQUIRE(line.has_value());
  std::ofstream{path} << (*line)["address"].template get<std::string>() << '\n';
  node_process b{CAF_GOSSIP_SERVICE_PROGRAM, start("b")};
  BOOST_TEST(b.wait_for(is("alive", "a"), process_patience).has_value());
  BOOST_TEST(a.wait_for(is("alive", "b"), process_patience).has_value());
}

BOOST_AUTO_TEST_CASE(ends_when_nobody_could_administer_it) {
  const node_process first{CAF_GOSSIP_SERVICE_PROGRAM, as_json()};
  const std::string before = "http://";
  BOOST_REQUIRE(eventually([&] { return first.errors().find(before) != std::string::npos; },
                           process_patience));
  const auto said = first.errors();
  const auto begin = said.find(before) + before.size();
  const auto taken = said.substr(begin, said.find('\n', begin) - begin);
  const auto start = [&](const std::string& where) {
    return words{"--gossip.port=0", "--gossip.admin-address=" + where};
  };
  const node_process second{CAF_GOSSIP_SERVICE_PROGRAM, start(taken)};
  BOOST_TEST(second.wait_for_exit(process_patience).value_or(-1) == 1);
  BOOST_TEST(second.errors().find("cannot listen on " + taken) != std::string::npos,
             second.errors());
  const node_process third{CAF_GOSSIP_SERVICE_PROGRAM, start("\"\"")};
  BOOST_TEST(eventually([&] { return third.errors().find("@127.0.0.1:") != std::string::npos; }));
  BOOST_TEST(third.errors().find("admin endpoint") == std::string::npos, third.errors());
}

BOOST_AUTO_TEST_CASE(can_be_ended_while_it_reads_its_configuration) {
  const auto pipe = folder.file("settings");
  BOOST_REQUIRE(::mkfifo(pipe.c_str(), 0600) == 0);
  node_process service{CAF_GOSSIP_SERVICE_PROGRAM, {"--config-file=" + pipe}};
  const int writer = ::open(pipe.c_str(), O_WRONLY | O_CLOEXEC); // It is reading now.
  service.signal(SIGTERM);
  BOOST_TEST(service.wait_for_exit(process_patience).value_or(-1) == 0);
  ::close(writer);
}

BOOST_AUTO_TEST_CASE(says_what_is_wrong_with_its_arguments) {
  node_process service{CAF_GOSSIP_SERVICE_PROGRAM, {"--gossip.port=99999"}};
  BOOST_TEST(service.wait_for_exit(process_patience).value_or(-1) == 2);
  BOOST_TEST(service.errors().find("gossip.port") != std::string::npos, service.errors());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test

#endif
