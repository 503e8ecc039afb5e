// What the log of a node says of events of any size.
#include "actors/cluster/admin/log/event_writer.hpp"

#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <string>

#include <boost/test/unit_test.hpp>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <nlohmann/json.hpp>

#include "actors/cluster/membership/shared_view.hpp"
#include "actors/cluster/messages/type_ids.hpp"
#include "seam/sending.hpp"
#include "test_seam/virtual_system.hpp"

namespace caf_gossip::test {

namespace {

/// A log in JSON, and its reader.
class json_log {
public:
  ~json_log() {
    compat::send_exit(writer_, caf::exit_reason::user_shutdown);
    scheduler().run();
    std::filesystem::remove(path_);
  }

  /// Returns what the log says of an event.
  template <class Event>
  nlohmann::json line_of(const Event& what) {
    tell(what);
    return next_line();
  }

  template <class Event>
  void tell(const Event& what) {
    compat::tell(writer_, what);
    scheduler().run();
  }

  /// Lets all timers fire first.
  nlohmann::json next_line() {
    while (scheduler().clock().trigger_timeout()) {
    }
    scheduler().run();
    std::string line;
    std::getline(log_, line);
    return nlohmann::json::parse(line);
  }

private:
  virtual_scheduler& scheduler() { return dynamic_cast<virtual_scheduler&>(sys_.scheduler()); }

  const std::filesystem::path path_ =
      std::filesystem::temp_directory_path() / ("caf_gossip_log_" + std::to_string(::getpid()));
  caf::actor_system_config cfg_;
  virtual_system sys_{cfg_};
  caf::actor writer_ =
      sys_.spawn<caf::hidden>(caf_gossip::event_writer,
                              std::make_shared<line_output>(line_output::open(path_, true).value()),
                              std::make_shared<shared_view>());
  std::ifstream log_{path_};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(event_writer, json_log)

BOOST_AUTO_TEST_CASE(cuts_a_long_reason) {
  const std::string reason(10'000, '"');
  const auto line = line_of(member_quarantined{{}, "b", {"host", 1}, reason});
  BOOST_TEST(line["event"] == "quarantined");
  BOOST_TEST(line["member"] == "b");
  BOOST_TEST(line["shortened"] == true);
  BOOST_TEST(line["reason"].get<std::string>() == std::string(400, '"'));
  BOOST_TEST(!line_of(member_quarantined{{}, "b", {"host", 1}, "x"}).contains("shortened"));
}

BOOST_AUTO_TEST_CASE(writes_valid_json_for_invalid_utf8) {
  for (const auto& bytes : {std::string(10'000, '\xff'),
                            {"\x9b"},
                            {"\xc0\x80"},
                            {"\xed\xa0\x80"},
                            {"\xf4\x90\x80\x80"},
                            {"\xe2\x82"}}) {
    const auto line = line_of(member_quarantined{{}, "b", {"host", 1}, "a" + bytes});
    BOOST_TEST(line["reason"].get<std::string>().starts_with("a\ufffd"));
  }
}

BOOST_AUTO_TEST_CASE(leaves_out_the_longest_list) {
  topology_updated what;
  what.update.members.resize(1000, {"member", 1, {"host", 1}});
  what.update.joined = {{"newcomer", 1, {"host", 1}}};
  const auto line = line_of(what);
  BOOST_TEST(line["joined"].dump() == "[\"newcomer\"]");
  BOOST_TEST(!line.contains("members"));
}

BOOST_AUTO_TEST_CASE(tells_what_it_has_left_out_although_nothing_follows) {
  const member_quarantined what{{}, "b", {"host", 1}, "x"};
  for (std::uint32_t i = 0; i < line_quota::lines_max; ++i)
    (void)line_of(what);
  tell(what);
  tell(what);
  BOOST_TEST(next_line()["left_out"] == 2);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
