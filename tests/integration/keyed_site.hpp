/// Members and clients with one keyring, and a folder for their files.
#pragma once

#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <memory>
#include <string>

#include <boost/test/unit_test.hpp>

#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>

#include "caf_gossip/caf_error.hpp"
#include "seam/sending.hpp"
#include "tests/integration/host.hpp"

namespace caf_gossip::test {

struct keyed_site {
  static caf::behavior multiply(caf::event_based_actor*, int factor) {
    return {[factor](int number) { return factor * number; }};
  }

  keyed_site() {
    std::filesystem::create_directory(folder);
    write("keys", std::string(64, '7'));
  }
  ~keyed_site() { std::filesystem::remove_all(folder); }
  keyed_site(const keyed_site&) = delete;
  keyed_site& operator=(const keyed_site&) = delete;

  void write(const std::string& name, const std::string& text) const {
    std::ofstream{folder / name} << text << '\n';
    std::filesystem::permissions(folder / name, std::filesystem::perms::owner_read
                                                    | std::filesystem::perms::owner_write);
  }

  [[nodiscard]] caf::config_value path(const std::string& name) const {
    return caf::config_value{(folder / name).string()};
  }

  [[nodiscard]] options signing(const std::string& id, const std::string& trust) const {
    return {{"node-id", caf::config_value{id}},
            {"state-dir", path(id)},
            {"security-trust", caf::config_value{trust}}};
  }

  /// The list is the file "nodes".
  [[nodiscard]] options listed(const std::string& id) const {
    auto result = signing(id, "listed");
    result.emplace_back("security-nodes-file", path("nodes"));
    return result;
  }

  /// Returns the line of a node for the list. A node makes its key when it is loaded.
  [[nodiscard]] std::string line_of(const std::string& id) const {
    const host once{signing(id, "pinned")};
    std::string result;
    std::getline(std::ifstream{folder / id / "identity.pub"}, result);
    return result + '\n';
  }

  std::unique_ptr<host> start(const host* seed, options more) const {
    more.insert(more.begin(), {"security-keyring-file", path("keys")});
    if (seed != nullptr)
      more.emplace_back("seeds", list({seed->address()}));
    auto result = std::make_unique<host>(more, true);
    BOOST_REQUIRE(result->facade().start());
    return result;
  }

  std::unique_ptr<host> member(const host* seed, const options& more = {}) const {
    auto result = start(seed, more);
    BOOST_REQUIRE(result->facade().await_joined(patience));
    BOOST_REQUIRE(
        result->facade().publish("double", result->sys().spawn<caf::hidden>(multiply, 2)));
    return result;
  }

  [[nodiscard]] std::unique_ptr<host> client(const host& seed, options more = {}) const {
    more.emplace_back("mode", caf::config_value{std::string{"client"}});
    return start(&seed, more);
  }

  /// Returns what becomes of a request.
  static errc ask(host& from, const caf::actor& whom) {
    caf::scoped_actor self{from.sys()};
    auto result = errc::none;
    compat::request(self, whom, patience, 1)
        .receive([](int) {}, [&](const caf::error& why) { result = from_caf(why).code; });
    return result;
  }

  std::filesystem::path folder =
      std::filesystem::temp_directory_path() / ("caf_gossip_site_" + std::to_string(::getpid()));
};

} // namespace caf_gossip::test
