// CAF selects a handler by the type token, which an envelope derives from the token of its values.
#include <cstddef>
#include <memory>
#include <string>

#include <boost/test/unit_test.hpp>

#include <caf/message_builder.hpp>
#include <caf/sec.hpp>

#include "seam/entities/entity_envelope.hpp"
#include "seam/type_tests.hpp"

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(envelope_types)

BOOST_AUTO_TEST_CASE(have_the_token_of_their_values) {
  using enum entity_envelope::addressee;
  const auto all = caf::make_message(7, std::string{"text"}, caf::get_atom{}, entity_header{}, 1.5,
                                     true, 3U, 2.5F, -1);
  for (std::size_t size = 2; size <= all.size(); ++size)
    for (const auto& values : {all.take(size), caf::message::copy(all.take_right(size)),
                               caf::message::concat(all.take(1), all.take_right(size - 1))})
      for (const auto to : {region, activation}) {
        auto envelope = std::make_unique<entity_envelope>(
            compat::make_element(nullptr, caf::make_message_id(), values), false);
        const auto element = entity_envelope::address(to, {{}, std::move(envelope)});
        const auto copy = caf::message::copy(element->content());
        BOOST_TEST(copy.size() == (to == region ? size : size - 1));
        BOOST_TEST(element->content().type_token() == copy.type_token());
      }
}

BOOST_AUTO_TEST_CASE(are_recognized_in_every_kind_of_message) {
  const caf::error failure{caf::sec::runtime_error};
  const auto pair = caf::make_message(entity_header{}, failure);
  for (const auto& values : {caf::make_message(failure), pair.drop(1),
                             caf::message::concat(caf::message{}, pair.drop(1)),
                             caf::message_builder{}.append(failure).to_message()})
    BOOST_TEST(compat::holds_only<caf::error>(values));
  for (const auto& values : {caf::message{}, pair, pair.take(1)})
    BOOST_TEST(!compat::holds_only<caf::error>(values));
  BOOST_TEST(compat::holds_at<entity_header>(pair, 0));
  BOOST_TEST(!compat::holds_at<entity_header>(pair, 1));
  BOOST_TEST(!compat::holds_at<traced_header>(pair, 0));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
