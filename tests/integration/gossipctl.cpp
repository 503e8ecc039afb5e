// What operators and their scripts do with running nodes.
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <utility>

#include <sys/socket.h>
#include <sys/wait.h>

#include <netinet/in.h>
#include <unistd.h>

#include <boost/test/unit_test.hpp>

#include "tests/integration/nodes.hpp"
#include "tests/support/net/eventually.hpp"
#include "tests/support/paths.hpp"
#include "tests/support/temporary_folder.hpp"

#ifdef CAF_GOSSIP_SERVICE_PROGRAM

namespace caf_gossip::test {

namespace {

bool has(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

/// A service on this host, and where it can be asked.
struct service {
  node_process process;
  std::string url;

  explicit service(const std::string& id, const words& more = {})
      : process(
          CAF_GOSSIP_SERVICE_PROGRAM,
          words{"--gossip.port=0", "--gossip.log-format=json", "--gossip.admin-address=127.0.0.1:0"}
              + (id.empty() ? words{} : words{"--gossip.node-id=" + id}) + quick + more) {
    BOOST_REQUIRE(eventually([&] { return has(process.errors(), "http://"); }, process_patience));
    const auto said = process.errors();
    const auto begin = said.find("http://");
    url = said.substr(begin, said.find('\n', begin) - begin);
  }

  [[nodiscard]] std::string address() const {
    const auto line = process.wait_for(is("started"), process_patience);
    return line ? line->at("address").get<std::string>() : "";
  }
};

words seed(const service& of) {
  return {"--gossip.seeds=[\"" + of.address() + "\"]"};
}

/// Returns the exit code and everything that was printed.
std::pair<int, std::string> control(const service& of, const std::string& arguments) {
  const auto command = CAF_GOSSIP_CONTROL_PROGRAM + " -a " + of.url + " " + arguments + " 2>&1";
  auto* out = ::popen(command.c_str(), "r");
  BOOST_REQUIRE(out != nullptr);
  std::string said;
  for (int c = std::fgetc(out); c != EOF; c = std::fgetc(out))
    said += static_cast<char>(c);
  return {WEXITSTATUS(::pclose(out)), said};
}

bool awaits_members(const service& member, int count) {
  const auto limit = " --seconds " + std::to_string(patience.count());
  return control(member, "wait --members " + std::to_string(count) + limit).first == 0;
}

/// Returns a port of this host at which nobody listens while the object exists.
class free_port {
public:
  free_port() {
    sockaddr_in where{};
    where.sin_family = AF_INET;
    where.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof where;
    auto* const any = reinterpret_cast<sockaddr*>(&where); // NOLINT: the interface of sockets
    BOOST_REQUIRE(::bind(socket_, any, size) == 0);
    BOOST_REQUIRE(::getsockname(socket_, any, &size) == 0);
    text_ = "127.0.0.1:" + std::to_string(ntohs(where.sin_port));
  }
  ~free_port() { ::close(socket_); }
  free_port(const free_port&) = delete;
  free_port& operator=(const free_port&) = delete;

  [[nodiscard]] const std::string& text() const { return text_; }

private:
  int socket_ = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  std::string text_;
};

} // namespace

BOOST_AUTO_TEST_SUITE(gossipctl)

BOOST_AUTO_TEST_CASE(waits_for_a_node_that_does_not_listen_yet) {
  const temporary_folder folder;
  const auto path = "unix:" + folder.file("admin");
  node_process waiting{CAF_GOSSIP_CONTROL_PROGRAM, {"-a", path, "wait"}};
  BOOST_TEST(
      eventually([&] { return has(waiting.errors(), "cannot connect to a node at unix:"); }));
  const node_process late{CAF_GOSSIP_SERVICE_PROGRAM,
                          {"--gossip.port=0", "--gossip.admin-address=" + path}};
  BOOST_TEST(waiting.wait_for_exit(process_patience).value_or(-1) == 0);
}

BOOST_AUTO_TEST_CASE(joins_clusters_or_says_why_not) {
  const service a{"a"};
  const service b{"b"};
  const free_port nobody;
  const auto failed = control(a, "join " + nobody.text());
  BOOST_TEST(failed.first == 1);
  BOOST_TEST(has(failed.second, "could not join through " + nobody.text()), failed.second);
  BOOST_TEST(control(a, "join " + b.address()).first == 0);
  BOOST_TEST(awaits_members(b, 2));
  BOOST_TEST(control(a, "join " + b.address()).first == 0);
}

BOOST_AUTO_TEST_CASE(shows_who_is_lost_until_another_one_has_come) {
  const service a{"a", {"--gossip.roles=[\"front\", \"store\"]"}};
  service b{"b", seed(a)};
  BOOST_TEST(awaits_members(a, 2));
  BOOST_TEST(has(control(a, "members").second, "front, store"));
  b.process.signal(SIGKILL);
  BOOST_TEST(eventually([&] { return has(control(a, "members").second, "b   dead"); }));
  BOOST_TEST(!has(control(a, "--json members").second, "dead"));
  const auto [code, found] = control(a, "doctor");
  BOOST_TEST(code == 3);
  BOOST_TEST(has(found, "b is dead"), found);
  BOOST_TEST((has(found, "the member is quarantined") && !has(found, "restart or replace it")),
             found);
  const service c{"c", seed(a)};
  BOOST_TEST(awaits_members(a, 2));
  BOOST_TEST(eventually([&] { return !has(control(a, "members").second, "dead"); }));
  // The newcomer may be a scale-up, so doctor reports the death once more.
  const auto [next_code, next_found] = control(a, "doctor");
  BOOST_TEST(next_code == 3);
  BOOST_TEST((has(next_found, "b is dead") && has(next_found, "a new member has joined since")),
             next_found);
  BOOST_TEST(eventually([&] { return control(a, "doctor").second == "no problems found\n"; }));
  BOOST_TEST(has(control(a, "member b").second, "b is dead"));
  BOOST_TEST(has(control(a, "metrics").second, "\ncaf_gossip_membership_dead_total 1\n"));
}

BOOST_AUTO_TEST_CASE(doctor_reports_a_crash_that_a_scale_up_has_followed) {
  const service a{"a"};
  service b{"b", seed(a)};
  BOOST_REQUIRE(awaits_members(a, 2));
  b.process.signal(SIGKILL);
  BOOST_REQUIRE(a.process.wait_for(is("dead", "b"), process_patience).has_value());
  const service c{"c", seed(a)};
  const service d{"d", seed(a)};
  BOOST_REQUIRE(awaits_members(a, 3));
  BOOST_REQUIRE(eventually([&] { return !has(control(a, "members").second, "dead"); }));
  const auto [code, found] = control(a, "doctor");
  BOOST_TEST(code == 3);
  BOOST_TEST((has(found, "b is dead") && has(found, "scale-up")), found);
  BOOST_TEST(!has(control(a, "doctor").second, "b is dead"));
}

BOOST_AUTO_TEST_CASE(shows_and_changes_labels) {
  const service a{"a", {"--gossip.labels=rack=r1"}};
  const service b{"b", seed(a)};
  BOOST_REQUIRE(awaits_members(b, 2));
  BOOST_TEST(control(a, "labels").second == "rack=r1\n");
  BOOST_TEST(control(b, "labels").second == "");
  BOOST_TEST(control(a, "labels set 'note=a b&c=d+[e,f]' version=2").first == 0);
  BOOST_TEST(control(a, "labels remove rack absent").first == 0);
  const std::string shown = "\"note=a b&c=d+[e,f]\", version=2\n";
  BOOST_TEST(eventually([&] { return has(control(b, "members").second, "yes     " + shown); }));
  BOOST_TEST(has(control(b, "member a").second, shown));
  BOOST_TEST(nlohmann::json::parse(control(a, "labels --json").second).at("version") == "2");
  for (const auto* wrong : {"labels set =r1", "labels set a=1 a=2", "labels remove version=2"}) {
    const auto [code, text] = control(a, wrong);
    BOOST_TEST((code == 1 && has(text, "expected")), wrong << ": " << text);
  }
  for (const auto* wrong :
       {"labels set", "labels set rack", "labels remove", "members --label rack"})
    BOOST_TEST(control(a, wrong).first == 2, wrong);
}

BOOST_AUTO_TEST_CASE(selects_members_by_label_role_and_age) {
  const words worker{"--gossip.roles=[\"worker\"]"};
  const service c{"c", {"--gossip.labels=[\"rack=r1\"]"}};
  service b{"b", seed(c) + worker + words{"--gossip.labels=[\"rack=r1\", \"gpu=yes\"]"}};
  BOOST_REQUIRE(awaits_members(b, 2));
  const service a{"a", seed(c) + worker};
  BOOST_REQUIRE(awaits_members(c, 3));
  const auto ids = [&](const std::string& filter) {
    std::string result;
    nlohmann::json members; // `>>` ignores a note from standard error.
    std::istringstream{control(c, "--json members " + filter).second} >> members;
    for (const auto& member : members)
      result += member.at("id").get<std::string>();
    return result;
  };
  BOOST_TEST(ids("") == "abc");
  BOOST_TEST(ids("--label rack=r1") == "bc");
  BOOST_TEST(ids("--label rack=r1 --label gpu=yes") == "b");
  BOOST_TEST(ids("--label rack=r") == "");
  BOOST_TEST(ids("--role worker") == "ab");
  BOOST_TEST(ids("--oldest") == "c");
  BOOST_TEST(ids("--role worker --oldest") == "b");
  BOOST_TEST(ids("--role none --oldest") == "");
  b.process.signal(SIGKILL);
  BOOST_TEST(
      eventually([&] { return has(control(c, "members --label gpu=yes").second, "b   dead"); }));
  BOOST_TEST(has(control(c, "members --role worker --oldest").second, "\na   up"));
}

BOOST_AUTO_TEST_CASE(forgets_a_dead_member_that_is_given_up) {
  const service a{"a"};
  service b{"b", seed(a)};
  BOOST_TEST(awaits_members(a, 2));
  b.process.signal(SIGKILL);
  BOOST_TEST(eventually([&] { return control(a, "doctor").first == 3; }));
  BOOST_TEST(eventually([&] { return control(a, "down b").first == 0; }));
  BOOST_TEST(eventually([&] { return control(a, "doctor").first == 0; }));
  BOOST_TEST(control(a, "down b").first == 1);
}

BOOST_AUTO_TEST_CASE(one_down_clears_doctor_on_all_nodes) {
  const service a{"a"};
  const service b{"b", seed(a)};
  service killed{"killed", seed(a)};
  service frozen{"frozen", seed(a)};
  for (const auto* node : {&a, &b})
    BOOST_REQUIRE(awaits_members(*node, 4));
  const auto reports = [](const service& node, const std::string& id) {
    return has(control(node, "doctor").second, id + " ");
  };
  killed.process.signal(SIGKILL);
  for (const auto* node : {&a, &b})
    BOOST_TEST(eventually([&] { return has(control(*node, "doctor").second, "killed is dead"); }));
  BOOST_TEST(control(a, "down killed").first == 0);
  BOOST_TEST(eventually([&] { return control(b, "doctor").first == 0; }));
  frozen.process.signal(SIGSTOP);
  BOOST_TEST(control(a, "down frozen").first == 0);
  BOOST_TEST(eventually([&] { return has(control(b, "member frozen").second, "frozen is dead"); }));
  BOOST_TEST(eventually([&] { return !reports(b, "frozen"); }));
}

BOOST_AUTO_TEST_CASE(doctor_names_the_node_that_has_taken_the_id) {
  const service a{"a"};
  const service loser{"b", seed(a)};
  BOOST_REQUIRE(awaits_members(loser, 2));
  const service winner{"b", seed(a)};
  const auto cause = "the node at " + winner.address() + " has taken this node's id 'b'";
  BOOST_TEST(eventually([&] { return has(control(loser, "doctor").second, cause); }));
  BOOST_TEST(!has(control(loser, "doctor").second, "network"));
}

// Like a cloned disk: nothing in the two directories shows that they are copies.
BOOST_AUTO_TEST_CASE(a_cloned_state_dir_stops_with_the_cause_and_restarts_with_a_new_id) {
  const temporary_folder directories;
  const service a{"a"};
  const auto clone = [&](const std::string& name) {
    std::filesystem::create_directory(directories.file(name));
    std::ofstream{directories.file(name + "/node.json")}
        << R"({"format": 1, "cluster": "caf-gossip", "node": "image", "incarnation": 1, "members": []})";
    return seed(a) + words{"--gossip.state-dir=" + directories.file(name)};
  };
  const auto options = clone("first");
  const service loser{"", options};
  BOOST_REQUIRE(awaits_members(loser, 2));
  const service winner{"", clone("second")};
  BOOST_REQUIRE(loser.process.wait_for_exit(process_patience).value_or(-1) == 1);
  BOOST_TEST(has(loser.process.errors(), "its own gossip.state-dir"), loser.process.errors());
  const service restarted{"", options};
  BOOST_TEST(awaits_members(winner, 3));
}

BOOST_AUTO_TEST_CASE(prints_json_and_times_for_their_readers) {
  const service a{"a"};
  BOOST_TEST(control(a, "wait").first == 0);
  const auto picture = nlohmann::json::parse(control(a, "--json monitor").second);
  BOOST_TEST(picture["node"]["id"] == "a");
  BOOST_TEST(picture["members"].size() == 1U);
  const auto member = control(a, "member a").second;
  BOOST_TEST(has(member, " UTC\n"), member);
}

BOOST_AUTO_TEST_CASE(lists_all_pages_of_the_state_and_pads_no_row_to_a_large_value) {
  const service a{"a"};
  BOOST_REQUIRE(awaits_members(a, 1));
  const std::string large(60'000, 'x');
  for (int i = 0; i < 20; ++i) // more than a page
    BOOST_REQUIRE(control(a, "state set large" + std::to_string(i) + " " + large).first == 0);
  BOOST_REQUIRE(control(a, "state set small 7").first == 0);
  const auto listed = control(a, "state list").second;
  BOOST_TEST((has(listed, "large0 ") && has(listed, "large9 ")
              && has(listed, "x\" ... (60000 bytes in all)  ")));
  BOOST_TEST(listed.size() < 2 * large.size());
  BOOST_TEST(has(listed, "small "));
  BOOST_TEST(!has(listed, std::string(83, ' ')));
  const auto entries = nlohmann::json::parse(control(a, "--json state list").second);
  BOOST_TEST(entries.back().at("key") == "small");
  const auto whole = control(a, "state get large3").second;
  BOOST_TEST((has(whole, large + "  ") && whole.size() < large.size() + 100));
  BOOST_TEST(control(a, "state get missing").first == 1);
  BOOST_TEST(control(a, "actors").first == 0);
}

BOOST_AUTO_TEST_CASE(follows_events_until_the_node_ends) {
  service a{"a"};
  node_process follower{CAF_GOSSIP_CONTROL_PROGRAM, {"-a", a.url, "--json", "events", "--follow"}};
  BOOST_TEST(follower.wait_for(is("alive", "a"), process_patience).has_value());
  a.process.signal(SIGTERM);
  BOOST_TEST(follower.wait_for_exit(process_patience).value_or(-1) == 0);
  BOOST_TEST(follower.errors() == "gossipctl: the node has stopped\n");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test

#endif
