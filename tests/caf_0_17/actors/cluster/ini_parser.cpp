// Configuration files that the program reads with the INI parser of CAF 0.17.
#include <fstream>
#include <sstream>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <caf/actor_system_config.hpp>

#include "actors/cluster/module/options.hpp"
#include "actors/cluster/module/settings_audit.hpp"
#include "tests/support/temporary_folder.hpp"

namespace caf_gossip::test {

namespace {

struct program : caf::actor_system_config {
  program() { add_options(*this); }
};

} // namespace

BOOST_AUTO_TEST_SUITE(ini_parser)

// CAF's own parser returns no error for these.
BOOST_AUTO_TEST_CASE(loses_nothing_when_the_program_has_read_it_with_caf) {
  const temporary_folder folder;
  const auto path = folder.file("settings");
  for (const auto* last : {"seeds=[\"a:1\"", "node-id=\"a", "interval=250m", "autostart"}) {
    std::ofstream{path} << "[gossip]\nsecurity-keyring-file=\"keys\"\n" << last;
    program old;
    (void)old.parse(std::vector<std::string>{}, path.c_str());
    const auto said = audit_settings(old, {}, true).settings;
    BOOST_TEST(!said.has_value(), last);
    BOOST_TEST(said.error().text.find("was only partly read: line 3") != std::string::npos, last);
  }
  std::ofstream{path} << "[gossip]\nport=1\nport=2\n";
  program old;
  (void)old.parse(std::vector<std::string>{}, path.c_str());
  BOOST_TEST(audit_settings(old, {}, true).settings.has_value(), "the second one counts there");
}

// S2.12.3
BOOST_AUTO_TEST_CASE(converts_no_strings_to_numbers_or_durations) {
  const auto check = [](const std::string& name, const std::string& value, const char* allowed) {
    program cfg;
    std::istringstream file{"[gossip]\n" + name + "=\"" + value + "\"\n"};
    (void)cfg.parse(std::vector<std::string>{}, file);
    const auto read = read_config(cfg);
    BOOST_REQUIRE(!read && read.error().code == errc::invalid_config);
    for (const auto& part : {"gossip." + name, value, std::string{allowed}})
      BOOST_TEST(read.error().text.find(part) != std::string::npos, read.error().text);
  };
  check("port", "4711", "0 to 65535");
  check("heartbeat-expiration", "off", "disabled");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
