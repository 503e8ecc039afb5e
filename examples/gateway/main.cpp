/// A gateway that runs one command for each line of input, in place of an HTTP server. README.md
/// has a session.
///
///     gateway --gossip.state-dir=data
#include <iostream>
#include <iterator>
#include <sstream>
#include <vector>

#include "gateway.hpp"

namespace gateway {

constexpr auto usage = "status, flag NAME [VALUE], unflag NAME, revoke TOKEN SECONDS, quota TENANT "
                       "COUNT, request TOKEN TENANT, usage TENANT, connect USER DEVICE, disconnect "
                       "USER, where USER or fetch PATH";

std::uint32_t number(const string& word) {
  if (word.size() > 9 || word.find_first_not_of("0123456789") != string::npos)
    throw std::invalid_argument{"expected a number from 0 to 999999999, got " + word};
  return static_cast<std::uint32_t>(std::stoul(word));
}

/// An operator gets a response only when a majority has the write on disk.
string stored(const cg::replicated_table& table, const cg::expected<void>& write) {
  or_throw(write);
  or_throw(table.await_stored(std::chrono::seconds{30}));
  return "stored";
}

string describe(verdict result) {
  if (result == verdict::admitted)
    return "admitted";
  return result == verdict::revoked ? "revoked" : "over quota";
}

string describe(const std::map<cg::node_id, string>& devices) {
  std::ostringstream text;
  for (const auto& [member, device] : devices)
    text << (text.tellp() > 0 ? ", " : "") << device << " at " << member;
  return devices.empty() ? "offline" : text.str();
}

string describe(const cache_result& result) {
  return result.content.value_or("moved to " + result.owner);
}

string execute(node& self, const string& line) try {
  std::istringstream input{line};
  const std::vector<string> words{std::istream_iterator<string>{input}, {}};
  const auto matches = [&](const char* verb, std::size_t arguments) {
    return words.size() == arguments + 1 && words[0] == verb;
  };
  const auto& data = self.data;
  if (matches("status", 0)) {
    const auto reason = self.member.why_not_ready();
    return reason ? "not ready: " + reason->what : "ready";
  }
  if (matches("flag", 1))
    return or_throw(data.flags.get(words[1])).value_or("not set");
  if (matches("flag", 2))
    return stored(data.flags, data.flags.put(words[1], words[2]));
  if (matches("unflag", 1))
    return stored(data.flags, data.flags.erase(words[1]));
  if (matches("revoke", 2))
    return stored(data.revoked,
                  data.revoked.insert(words[1], std::chrono::seconds{number(words[2])}));
  if (matches("quota", 2))
    return stored(data.quotas, data.quotas.put(words[1], number(words[2])));
  if (matches("request", 2))
    return describe(self.admit(words[1], words[2]));
  if (matches("usage", 1))
    return std::to_string(or_throw(data.usage.total(words[1])));
  if (matches("fetch", 1))
    return describe(self.fetch(words[1], [](const string& path) { return "content of " + path; }));
  if (matches("connect", 2))
    self.connect(words[1], words[2]);
  else if (matches("disconnect", 1))
    self.disconnect(words[1]);
  else if (!matches("where", 1))
    return string{"error: expected "} + usage;
  return describe(self.devices(words[1]));
} catch (const std::exception& failure) {
  return string{"error: "} + failure.what();
}

} // namespace gateway

int caf_main(caf::actor_system& sys) {
  gateway::node self{sys};
  std::cout << "listening at " << to_string(self.member.self().address) << '\n'
            << "Enter " << gateway::usage << ". Ctrl-D leaves." << std::endl;
  for (std::string line; std::getline(std::cin, line);)
    std::cout << "-> " + gateway::execute(self, line) << std::endl;
  return 0; // The leave hands over the last writes.
}

CAF_GOSSIP_CLUSTER_MAIN()
