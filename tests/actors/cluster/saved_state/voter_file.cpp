#include "actors/cluster/membership/saved_state/voter_file.hpp"

#include <filesystem>
#include <memory>
#include <string>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/membership/members/vote.hpp"
#include "tests/actors/started_nodes.hpp"
#include "tests/support/temporary_folder.hpp"
#include "tests/support/wire_samples.hpp"

namespace caf_gossip::test {

namespace {

struct voter_directory {
  temporary_folder parent;
  std::shared_ptr<state_folder> folder =
      std::make_shared<state_folder>(state_folder::open(parent.file("state")).value());
  caf_gossip::voter_file sut{folder, "cluster", "a"};
  detail::saved_voters voters{
      {3,
       ~0ULL,
       3,
       {{{"::1", 1}, {"a"}},
        {{"host", 2}, {.id = "b", .marks = {detail::seat_state::released, true, true, true}}}},
       false},
      {{4, 9, 1, {{{"::1", 1}, {"a"}}}}},
      true};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(voter_file, voter_directory)

BOOST_AUTO_TEST_CASE(returns_the_newest_voters_to_the_same_node_only) {
  BOOST_TEST(sut.load().value().committed.generation == 0U);
  BOOST_TEST((sut.save(2, voters) && sut.save(1, {})));
  BOOST_TEST((sut.load().value() == voters));
  BOOST_TEST((caf_gossip::voter_file{folder, "cluster", "b"}.load().value() != voters));
  BOOST_TEST((caf_gossip::voter_file{folder, "other", "a"}.load().value() != voters));
}

BOOST_AUTO_TEST_CASE(keeps_the_holders_and_checks_them_against_their_digest) {
  voters = {.committed = sample_voters(), .memory = 11};
  auto held = voters.committed.data();
  held.types["z\xe4hler"] = held.types.at("counter"); // Latin-1
  voters.committed.held = std::make_shared<const detail::holdings>(held);
  voters.committed.content = content_digest(voters.committed);
  voters.committed.generation = 4;
  BOOST_REQUIRE(sut.save(1, voters).has_value());
  const auto loaded = sut.load().value();
  BOOST_TEST((loaded == voters && loaded.committed.data() == voters.committed.data()));
  voters.committed.held = std::make_shared<const detail::holdings>();
  BOOST_REQUIRE(sut.save(2, voters).has_value());
  BOOST_TEST(!sut.load().has_value());
}

BOOST_AUTO_TEST_CASE(sets_a_corrupt_file_aside) {
  BOOST_REQUIRE(folder->write("voters.json", "{").has_value());
  BOOST_TEST(!sut.load().has_value());
  BOOST_TEST(std::filesystem::exists(parent.file("state/voters.json.unusable")));
  voters.committed.seats = 1;
  BOOST_REQUIRE(sut.save(1, voters).has_value());
  BOOST_TEST(!sut.load().has_value());
}

BOOST_AUTO_TEST_CASE(keeps_no_outdated_voters_after_a_failed_write) {
  BOOST_REQUIRE(sut.save(1, voters).has_value());
  std::filesystem::create_directory(parent.file("state/voters.json.new"));
  BOOST_TEST(!sut.save(2, voters).has_value());
  BOOST_TEST(sut.load().value().committed.generation == 0U);
}

BOOST_AUTO_TEST_CASE(keeps_a_seed_that_restarts_alone_in_the_minority) {
  const auto options_of = [this](const std::string& name) {
    return settings{{"in-partition", caf::config_value{"majority"}},
                    {"state-dir", caf::config_value{parent.file(name)}}};
  };
  {
    started_nodes first{1, options_of("a")};
    first.world.advance(5s);
    first.add(options_of("b"));
    first.world.advance(2s);
    const auto stopped = first[0].stop();
    BOOST_REQUIRE(first.world.advance_until([&] { return stopped.arrived(); }));
  }
  started_nodes second{1, options_of("a")};
  second.world.advance(10s);
  const auto cast = vote_of(second[0].snapshot().members.at(0).rec).value();
  BOOST_TEST(cast.seats == 1U, "its leave has passed the cluster to the other member");
  BOOST_TEST((cast.count == vote_count::minority && !cast.is_voter));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
