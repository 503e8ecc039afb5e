// The pages of docs/ that explain each event and each error have a section for each of them.
#include <fstream>
#include <iterator>
#include <sstream>
#include <string>
#include <string_view>
#include <variant>

#include <boost/test/unit_test.hpp>
#include <nlohmann/json.hpp>

#include "actors/cluster/admin/lines/event_lines.hpp"
#include "actors/cluster/events/event_stream_actor.hpp"
#include "caf_gossip/actor_directory.hpp"
#include "caf_gossip/typed_state.hpp"
#include "tests/support/paths.hpp"

namespace caf_gossip::test {

namespace {

/// Returns what a page says under the heading `name`; nothing if there is no such heading.
std::string section(const std::string& page, std::string_view name) {
  std::ifstream in{source_path("docs/" + page)};
  const std::string text{std::istreambuf_iterator<char>{in}, {}};
  const auto begin = text.find("\n### `" + std::string{name} + "`\n");
  return begin == std::string::npos ? "" : text.substr(begin, text.find("\n#", begin + 1) - begin);
}

/// Takes the names of a struct and of its fields from CAF_GOSSIP_FIELDS.
struct field_names {
  using result_type = void;

  std::string text;

  template <class... Fields>
  void read(std::string_view names, const Fields&...) {
    text = names;
  }
};

/// Expects a section that names all fields and says this.
template <class Event>
void check(const std::string& words) {
  Event event;
  const auto printed = caf::deep_to_string(event);
  const auto name = printed.substr(0, printed.find('('));
  const auto text = section("reference/events.md", name);
  BOOST_TEST(text.find(words) != std::string::npos, name << ": " << words);
  field_names names;
  inspect(names, event);
  std::istringstream fields{names.text};
  for (std::string field; std::getline(fields >> std::ws, field, ',');)
    BOOST_TEST((field == "stamp" || text.find("`" + field) != std::string::npos),
               name << "::" << field);
}

template <class... Events>
void check_all(const std::variant<Events...>*) {
  const auto shown = []<class Event>(const Event& event) -> std::string {
    if (!is_kept(cluster_event{event}))
      return "Not shown.";
    return "Shown as `" + lines::to_json(cluster_event{event})["event"].template get<std::string>()
           + "`";
  };
  (check<Events>(shown(Events{})), ...);
}

} // namespace

BOOST_AUTO_TEST_SUITE(reference_pages)

BOOST_AUTO_TEST_CASE(explain_every_event) {
  check_all(static_cast<const cluster_event*>(nullptr));
  check<state_changed<int>>("Not shown.");
  check<entries_changed>("Not shown.");
  check<labels_changed>("Not shown.");
  check<oldest_changed>("Not shown.");
  check<actor_up>("Not shown.");
  check<actor_down>("Not shown.");
  check<node_down>("Not shown.");
}

BOOST_AUTO_TEST_CASE(explain_every_error) {
  for (std::uint8_t code = 1; code < detail::protocol_errc_count; ++code) {
    const auto name = to_string(static_cast<errc>(code));
    BOOST_TEST(!section("reference/errors.md", name).empty(), name);
  }
  for (const auto cause : {errc::write_conflict, errc::store_unavailable, errc::entity_failed,
                           errc::application_error})
    BOOST_TEST(!section("reference/errors.md", to_string(cause)).empty(), to_string(cause));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
