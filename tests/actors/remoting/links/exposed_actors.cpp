// Which actors of a node others can reach, and by which names.
#include "actors/remoting/delivery/exposed_actors.hpp"

#include <boost/test/unit_test.hpp>

#include <caf/make_actor.hpp>

#include "actors/cluster/serialization/content.hpp"
#include "seam/actors.hpp"
#include "test_seam/inspection.hpp"
#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

namespace {

class foreign_actor final : public compat::mailboxless_actor {
public:
  explicit foreign_actor(caf::actor_config& cfg) : compat::mailboxless_actor(cfg) {}

  void on_enqueue(caf::mailbox_element_ptr, detail::execution_unit*) override {}
};

struct exposed_fixture : reaching_nodes {
  counting_actor role;
  caf::actor one = role.in(*nodes[0]);
  std::shared_ptr<class exposed_actors> exposed =
      std::make_shared<class exposed_actors>(nodes[0]->sys());

  exposed_fixture() : reaching_nodes(1) {
    exposed->on_end([](const caf::node_id&, std::uint64_t, const caf::error&) {});
  }

  ~exposed_fixture() {
    if (one)
      exposed->forget(one->id());
  }

  std::vector<char> written(const caf::message& what) {
    std::vector<char> result;
    BOOST_REQUIRE(!save_content(nodes[0]->sys(), *exposed, what, result));
    return result;
  }
  std::vector<char> written_with_ids(const caf::message& values) {
    return plain_content(nodes[0]->sys(), values);
  }
  caf::expected<caf::message> read(const std::vector<char>& from) {
    return load_content(nodes[0]->sys(), nullptr, *exposed, from);
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(exposed_actors, exposed_fixture)

BOOST_AUTO_TEST_CASE(are_found_by_their_numbers_only) {
  const auto who = caf::actor_cast<caf::strong_actor_ptr>(one);
  const auto number = exposed->give(who);
  BOOST_TEST(exposed->give(who) == number);
  BOOST_TEST(exposed->find(number).who == who);
  BOOST_TEST(!exposed->find(one->id()).who);
  BOOST_TEST(!exposed->find(number + 1).who);
  BOOST_TEST(exposed->give(nullptr) == 0U);
  kill(world, one);
  BOOST_TEST(exposed->give(who) == number, "its last messages keep their order by it");
  BOOST_TEST(!exposed->find(number).who);
  BOOST_TEST(exposed->size() == 0U);
}

BOOST_AUTO_TEST_CASE(get_a_new_number_when_they_were_forgotten) {
  const auto who = caf::actor_cast<caf::strong_actor_ptr>(one);
  const auto number = exposed->give(who);
  exposed->forget(who->id());
  BOOST_TEST(exposed->give(who) != number);
}

BOOST_AUTO_TEST_CASE(send_under_their_current_number) {
  const auto sender = caf::actor_cast<caf::strong_actor_ptr>(one);
  const auto first = exposed->give_sender(sender);
  BOOST_TEST(exposed->find(first).who == sender);
  exposed->forget(sender->id());
  const auto second = exposed->give_sender(sender);
  BOOST_TEST(exposed->find(second).who == sender);
  const auto other_table = std::make_shared<class exposed_actors>(nodes[0]->sys());
  BOOST_TEST(other_table->find(other_table->give_sender(sender)).who == sender);
  other_table->forget(sender->id());
}

BOOST_AUTO_TEST_CASE(include_a_new_proxy_of_the_middleman_with_the_id_of_a_terminated_one) {
  for (int connection = 0; connection < 2; ++connection) {
    caf::actor_config cfg;
    const auto proxy = caf::make_actor<foreign_actor, caf::strong_actor_ptr>(
        caf::actor_id{7}, caf_node_of("other"), &nodes[0]->sys(), cfg);
    BOOST_TEST(exposed->find(exposed->give_sender(proxy)).who == proxy);
    static_cast<foreign_actor*>(proxy->get())
        ->cleanup(caf::exit_reason::remote_link_unreachable, nullptr);
  }
}

BOOST_AUTO_TEST_CASE(travel_as_numbers_inside_of_messages) {
  const auto message = caf::make_message(one, 7, one, std::string{"text"});
  const auto content = written(message);
  BOOST_TEST(content != written_with_ids(message));
  BOOST_TEST(caf::to_string(read(content).value()) == caf::to_string(message));
}

// Whoever writes the id of an actor into a message gets nothing by that.
BOOST_AUTO_TEST_CASE(cannot_be_guessed_inside_of_messages) {
  BOOST_TEST(
      (read(written_with_ids(caf::make_message(one))).error() == caf::sec::invalid_argument));
}

BOOST_AUTO_TEST_CASE(leave_other_values_beside_the_id_of_their_node_alone) {
  const auto node = one->node();
  const auto with_handle = written(caf::make_message(one));
  const auto message =
      caf::make_message(node, one->id(), node, std::uint64_t{1}, node, caf::get_atom{}, node,
                        std::string(with_handle.begin(), with_handle.end()));
  auto gate = role.in(*nodes[0]);
  exposed->give(caf::actor_cast<caf::strong_actor_ptr>(gate), 1);
  BOOST_TEST(written(message) == written_with_ids(message));
  BOOST_TEST(written_with_ids(read(written(message)).value()) == written_with_ids(message));
  kill(world, gate);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
