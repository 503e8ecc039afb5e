// A program with CAF_MAIN, as a process in a directory with its configuration file.
#include <fstream>
#include <memory>
#include <string>

#include <boost/test/unit_test.hpp>

#include "tests/integration/nodes.hpp"
#include "tests/support/paths.hpp"
#include "tests/support/temporary_folder.hpp"

namespace caf_gossip::test {

namespace {

class cart_program {
public:
  explicit cart_program(const std::string& settings) {
    std::ofstream{directory_.file("caf-application.conf")} << settings;
    process_ = std::make_unique<node_process>(
        "/usr/bin/env", words{"-C", directory_.file(""), CAF_GOSSIP_CART_NODE_PROGRAM});
  }

  line expect(const std::string& event, std::size_t from = 0) {
    const auto found = process_->wait_for(is(event), process_patience, from);
    BOOST_REQUIRE_MESSAGE(found.has_value(), "no event " << event << ": " << process_->errors());
    return *found;
  }

  int add(int count) {
    const auto from = process_->line_count();
    process_->send(std::to_string(count));
    return expect("added", from).at("total");
  }

  void quit() {
    process_->send("0");
    BOOST_TEST((process_->wait_for_exit(process_patience) == 0), process_->errors());
  }

  void expect_refusal(const std::string& text) {
    BOOST_TEST((process_->wait_for_exit(process_patience) == 1));
    BOOST_TEST(process_->errors().find(text) != std::string::npos, process_->errors());
  }

private:
  temporary_folder directory_;
  std::unique_ptr<node_process> process_;
};

} // namespace

BOOST_AUTO_TEST_SUITE(caf_main_cluster)

BOOST_AUTO_TEST_CASE(programs_join_by_their_configuration_files_and_share_an_entity) {
  cart_program first{"gossip {\n  node-id = \"first\"\n  leave-timeout = 60min\n}\n"};
  const auto seed = first.expect("joined");
  BOOST_TEST(seed.at("member") == "first");
  BOOST_TEST(first.add(2) == 2);
  cart_program second{"gossip {\n  seeds = [" + seed.at("address").dump() + "]\n}\n"};
  second.expect("joined");
  BOOST_TEST(second.add(3) == 5);
  BOOST_TEST(first.add(4) == 9);
  first.quit();
  BOOST_TEST(second.add(1) == 10);
  second.quit();
}

BOOST_AUTO_TEST_CASE(a_misspelled_setting_stops_the_start) {
  cart_program{"gossip {\n  node-idd = \"first\"\n}\n"}.expect_refusal("node-idd");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
