/// The node of examples/gateway, with the bulk commands of fleet_test.py. Each line of input gets
/// the response "ok TEXT" or "error TEXT".
///
/// scripts/check_released runs the previous release's build of this file with today's script, so
/// its commands and output must stay compatible.
#include <atomic>
#include <ctime>
#include <iostream>
#include <iterator>
#include <optional>
#include <sstream>
#include <thread>
#include <vector>

#include <malloc.h>

#include "examples/gateway/gateway.hpp"

namespace {

using namespace std::chrono_literals;
using caf_gossip::or_throw, std::string;
using arguments = std::vector<string>;
using command_map = std::map<string, std::function<string(const arguments&)>>;

/// The test has the backstop.
constexpr auto patience = 1h;

/// For the arguments PREFIX FIRST COUNT: calls `visit` with each key, which has 22 bytes. Returns
/// the sum of the results.
template <class Visit>
string for_keys(const arguments& words, const Visit& visit) {
  std::uint64_t sum = 0;
  const auto first = std::stoul(words.at(1));
  for (auto number = first, end = first + std::stoul(words.at(2)); number < end; ++number) {
    const auto digits = std::to_string(number);
    auto key = words[0];
    key.resize(22 - digits.size(), '.');
    key += digits;
    if constexpr (std::is_void_v<decltype(visit(key))>)
      visit(key);
    else
      sum += visit(key);
  }
  return std::to_string(sum);
}

template <class Visit>
auto bulk(Visit visit) {
  return [visit](const arguments& words) { return for_keys(words, visit); };
}

/// Keeps changing one revocation and one user, because equal digests would hide the cost of
/// repairs.
class steady_writer {
public:
  explicit steady_writer(gateway::node& node)
      : thread_([this, &node] {
          for (int round = 0; !is_stopped_; ++round) {
            // A refusal does not concern the test.
            (void)node.data.revoked.insert("steady", 1h);
            (void)node.member.set_entry("online", "steady", std::to_string(round));
            std::this_thread::sleep_for(200ms);
          }
        }) {}
  ~steady_writer() {
    is_stopped_ = true;
    thread_.join();
  }
  steady_writer(const steady_writer&) = delete;
  steady_writer& operator=(const steady_writer&) = delete;

private:
  std::atomic<bool> is_stopped_ = false;
  std::thread thread_;
};

command_map table_commands(const gateway::tables& data) {
  return {
      {"revoke", bulk([&](const string& key) { or_throw(data.revoked.insert(key, 24h)); })},
      {"revoked", bulk([&](const string& key) { return or_throw(data.revoked.contains(key)); })},
      {"add", bulk([&](const string& key) { or_throw(data.usage.add(key)); })},
      {"total", bulk([&](const string& key) { return or_throw(data.usage.total(key)); })},
      {"flag", bulk([&](const string& key) { or_throw(data.flags.put(key, key)); })},
      {"unflag", bulk([&](const string& key) { or_throw(data.flags.erase(key)); })},
      {"flagged", bulk([&](const string& key) { return or_throw(data.flags.get(key)) == key; })},
      {"put",
       [&](const arguments& words) {
         or_throw(data.flags.put(words.at(0), words.at(1)));
         return "";
       }},
      {"get",
       [&](const arguments& words) { return or_throw(data.flags.get(words.at(0))).value_or(""); }},
      {"stored", // MEMBERS; 0 is a majority
       [&](const arguments& words) {
         const auto members = static_cast<std::uint32_t>(std::stoul(words.at(0)));
         or_throw(data.flags.await_stored(members, patience));
         or_throw(data.revoked.await_stored(members, patience));
         or_throw(data.usage.await_stored(members, patience));
         return "";
       }},
      {"loaded",
       [&](const arguments&) {
         or_throw(data.revoked.await_loaded(100ms));
         return "";
       }},
  };
}

command_map member_commands(gateway::node& node) {
  auto& member = node.member;
  const auto waiting = [&](auto wait) {
    return [&, wait](const arguments&) {
      or_throw((member.*wait)(patience));
      return "";
    };
  };
  return {
      {"connect", bulk([&](const string& key) { node.connect(key, "phone"); })},
      {"disconnect", bulk([&](const string& key) { node.disconnect(key); })},
      {"online", bulk([&](const string& key) { return node.devices(key).size(); })},
      {"owned", bulk([&](const string& key) {
         return node.fetch(key, [](const string& path) { return path; }).content.has_value();
       })},
      {"joined", waiting(&caf_gossip::member_access::await_joined)},
      {"converged", waiting(&caf_gossip::member_access::await_converged)},
      {"members", [&](const arguments&) { return std::to_string(member.members().size()); }},
      {"ready", [&](const arguments&) { return member.is_ready() ? "1" : "0"; }},
      {"heap",
       [](const arguments&) {
         const auto heap = ::mallinfo2();
         return std::to_string(heap.uordblks + heap.hblkhd);
       }},
      {"cpu",
       [](const arguments&) { return std::to_string(std::clock() * 1000 / CLOCKS_PER_SEC); }},
  };
}

int caf_main(caf::actor_system& sys) {
  gateway::node node{sys};
  std::optional<steady_writer> writer;
  auto commands = table_commands(node.data);
  commands.merge(member_commands(node));
  commands["steady"] = [&](const arguments& words) {
    writer.reset();
    if (words.at(0) == "on")
      writer.emplace(node);
    return "";
  };
  for (string line; std::getline(std::cin, line);) {
    std::istringstream input{line};
    string verb;
    input >> verb;
    try {
      const auto response = commands.at(verb)({std::istream_iterator<string>{input}, {}});
      std::cout << "ok " << response << std::endl;
    } catch (const std::exception& failure) {
      std::cout << "error " << failure.what() << std::endl;
    }
  }
  return 0;
}

} // namespace

CAF_GOSSIP_CLUSTER_MAIN()
