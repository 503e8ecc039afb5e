#include "actors/entities/ids/id_text.hpp"

#include <cstdint>
#include <limits>
#include <string>
#include <tuple>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entity_inspection.hpp"

namespace caf_gossip::test {

namespace {

/// Also checks that the text names the same entity.
template <class Key>
std::string text_of(const Key& id) {
  const auto entity = select_entity<Key>("", id);
  auto text = format_entity_id(entity.key_type, entity.id.value());
  BOOST_TEST((parse_entity_id(entity.key_type, text) == *entity.id), text);
  return text;
}

} // namespace

BOOST_AUTO_TEST_SUITE(id_text)

BOOST_AUTO_TEST_CASE(strings_and_integers_are_written_as_they_are) {
  BOOST_TEST(text_of<std::string>("anna/Zo\u00eb 7") == "anna/Zo\u00eb 7");
  BOOST_TEST(text_of(-7) == "-7");
  BOOST_TEST(text_of<std::uint8_t>(200) == "200");
  BOOST_TEST(text_of(std::numeric_limits<std::uint64_t>::max()) == "18446744073709551615");
  BOOST_TEST(text_of(std::numeric_limits<std::int64_t>::min()) == "-9223372036854775808");
}

BOOST_AUTO_TEST_CASE(every_other_id_is_written_as_bytes) {
  BOOST_TEST(text_of(std::tuple<std::string, std::int16_t>{"a", 2}) == "hex:01610002");
  BOOST_TEST(text_of<std::string>("") == "hex:00");
  for (const std::string id : {"hex:00", "a\nb", " a", "a ", "\xff", "\u009b"})
    BOOST_TEST(text_of(id).substr(0, 5) == "hex:0");
  BOOST_TEST(format_entity_id("int64", "abc") == "hex:616263", "a row of another key type");
}

BOOST_AUTO_TEST_CASE(invalid_texts_name_no_entity) {
  for (const auto* text : {"", "256", "-1", "1x", " 1", "hex:1", "hex:-1", "hex:0g"})
    BOOST_TEST(!parse_entity_id("uint8", text).has_value(), text);
  BOOST_TEST(parse_entity_id("int8", "x").error().text
             == "invalid id 'x'; expected an integer from -128 to 127");
  BOOST_TEST(!parse_entity_id("string", "").has_value());
  BOOST_TEST(parse_entity_id("string", "caf.calls:x").value() == "\13caf.calls:x");
  BOOST_TEST(format_entity_id("string", "\12hex:calls:") == "hex:0a6865783a63616c6c733a");
  BOOST_TEST(!parse_entity_id("string+int16", "a").has_value());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
