// Both versions of CAF write and read the bytes in expected_bytes.txt.
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <fstream>
#include <functional>
#include <limits>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <sstream>
#include <string>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <caf/config_value.hpp>
#include <caf/exit_reason.hpp>
#include <caf/sec.hpp>
#include <caf/system_messages.hpp>
#include <caf/typed_actor.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/serialization/content.hpp"
#include "actors/cluster/serialization/node_identity.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/serialization/reminder_codec.hpp"
#include "actors/remoting/delivery/exposed_actors.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "actors/remoting/links/proxy_table.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "caf_gossip/detail/std_optional.hpp"
#include "caf_gossip/entity_options.hpp"
#include "test_seam/inspection.hpp"
#include "test_seam/sample_types.hpp"
#include "test_seam/types.hpp"
#include "tests/actors/started_nodes.hpp"
#include "tests/support/paths.hpp"

namespace caf_gossip::test {

namespace {

enum class grade : std::int16_t { low = -1, high = 300 };
using caf_gossip::inspect; // CAF 1.x needs one for an enum.

struct parcel_label {
  std::string recipient;
  std::optional<std::int32_t> floor;
  std::vector<grade> grades;
};

CAF_GOSSIP_TEST_FIELDS(parcel_label, x.recipient, x.floor, x.grades)

struct shipment {
  std::uint32_t weight = 0;
  std::vector<std::string> stops;
};

CAF_GOSSIP_TEST_FIELDS(shipment, x.weight, x.stops)
CAF_GOSSIP_TEST_TYPE("shipment", shipment)

struct dispatch {};

CAF_GOSSIP_TEST_FIELDS(dispatch)
CAF_GOSSIP_TEST_TYPE("dispatch", dispatch)

std::string hex_of(std::span<const char> bytes) {
  std::string text;
  for (const char byte : bytes)
    for (const unsigned shift : {4U, 0U})
      text += "0123456789abcdef"[(static_cast<unsigned char>(byte) >> shift) & 0xFU];
  return text;
}

std::string hex_of(std::uint64_t fingerprint) {
  return (std::ostringstream{} << std::hex << fingerprint).str();
}

struct expected_lines : started_nodes {
  /// The fields of a line after its name.
  using entry = std::vector<std::string>;

  expected_lines() : started_nodes(0) {
    world.configure = [](caf::actor_system_config& cfg) {
      add_sample_types(cfg);
      add_type<shipment, dispatch>(cfg);
    };
    exposed = std::make_shared<caf_gossip::exposed_actors>(
        add({{"actors-enabled", caf::config_value{true}}}).sys());
    exposed->on_end([](const caf::node_id&, std::uint64_t, const caf::error&) {});
    const auto section = "[" + boost::unit_test::framework::current_test_case().p_name.get() + "]";
    std::ifstream file{source_path("tests/actors/remoting/links/expected_bytes.txt")};
    std::string line;
    while (std::getline(file, line) && line != section) {
    }
    while (std::getline(file, line) && !line.empty())
      unchecked.emplace(line.substr(0, line.find(" | ")), line);
  }
  ~expected_lines() {
    BOOST_TEST(unchecked.empty(), "no check for " << unchecked.size() << " lines");
  }

  caf::actor_system& sys() { return nodes[0]->sys(); }

  /// Since written bytes equal those of the file, reading them is reading the file.
  void check_line(const std::string& name, const entry& fields) {
    auto line = name;
    for (const auto& field : fields)
      line += " | " + field;
    const auto stored = unchecked.extract(name);
    BOOST_TEST((stored && stored.mapped() == line),
               "\nwritten:  " << line << "\nexpected: " << (stored ? stored.mapped() : "no line"));
  }

  using writer = std::function<caf::error(caf::serializer&)>;

  void check_value(const std::string& name, const std::string& key_type, value_kind kind,
                   const writer& write, const std::function<caf::error(caf::deserializer&)>& read,
                   const writer& rewrite) {
    std::vector<char> bytes;
    std::vector<char> again;
    value_trace written;
    value_trace loaded;
    BOOST_TEST(!save_value(write, bytes, kind, &written), name);
    check_line(name, {hex_of(bytes), hex_of(written.fingerprint.value()), key_type});
    const auto left = load_value(read, bytes, kind, &loaded);
    BOOST_TEST((left && *left == 0), name);
    BOOST_TEST(loaded.fingerprint.value() == written.fingerprint.value(), name);
    BOOST_TEST((!save_value(rewrite, again, kind) && again == bytes), name);
    // CAF's own serializer is wrong for the numbers that only a state keeps.
    if (kind == value_kind::gossiped) {
      BOOST_TEST(hex_of(value_written_by_caf(write).value_or(bytes)) == hex_of(bytes), name);
      BOOST_TEST((!save_value(write, again, value_kind::entity_state)
                  && (again == bytes || name == "long double")),
                 name);
    }
  }

  template <class T>
  void value(const std::string& name, T original, value_kind kind = value_kind::gossiped,
             const std::string& key_type = key_type_of<T>()) {
    T loaded{};
    const auto writer_of = [](T& source) {
      return [&source](caf::serializer& sink) { return detail::apply(sink, source); };
    };
    check_value(
        name, key_type, kind, writer_of(original),
        [&](caf::deserializer& source) { return detail::apply(source, loaded); },
        writer_of(loaded));
  }

  void content(const std::string& name, const caf::message& values, bool has_handles = false) {
    const caf_gossip::message_types types{sys(), "a"};
    caf_gossip::message_types::trace written{types};
    caf_gossip::message_types::trace read{types};
    std::vector<char> bytes;
    BOOST_TEST(!save_content(sys(), *exposed, values, bytes, &written), name);
    check_line(name, {hex_of(bytes), hex_of(fingerprint_of(sys(), values)),
                      written.fingerprint() == 0 ? "unchecked" : "checked"});
    BOOST_TEST((has_handles || bytes == plain_content(sys(), values)), name);
    auto& proxies = nodes[0]->services().directory()->wire()->proxies();
    const auto loaded = proxies.resolve_handles(
        [&](caf::proxy_registry& registry) {
          return load_content(sys(), &registry, *exposed, bytes, &read);
        },
        [](const auto&) {});
    BOOST_REQUIRE_MESSAGE(static_cast<bool>(loaded), name);
    BOOST_TEST(read.fingerprint() == written.fingerprint(), name);
    BOOST_TEST(caf::to_string(*loaded) == caf::to_string(values), name);
    std::vector<char> again;
    BOOST_TEST((!save_content(sys(), *exposed, *loaded, again) && again == bytes), name);
  }

  template <class... Values>
  void message(const std::string& name, Values... values) {
    content(name, caf::make_message(std::move(values)...));
  }

  template <class... Signatures>
  void interface(const std::string& name) {
    const auto signatures = interface_of<caf::typed_actor<Signatures...>>(sys());
    check_line(name, {signatures.begin(), signatures.end()});
  }

  std::shared_ptr<caf_gossip::exposed_actors> exposed;
  std::map<std::string, std::string> unchecked;
};

std::vector<bool> bits(std::size_t count) {
  std::vector<bool> result(count);
  for (std::size_t index = 0; index < count; ++index)
    result[index] = index % 3 != 1;
  return result;
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(expected_bytes, expected_lines)

BOOST_AUTO_TEST_CASE(primitive_values) {
  value("bool", true);
  value("int8", std::int8_t{-2});
  value("int16", std::int16_t{-300});
  value("int32", std::int32_t{-70'000});
  value("int64", std::int64_t{-5'000'000'000});
  value("uint8", std::uint8_t{200});
  value("uint16", std::uint16_t{60'000});
  value("uint32", std::uint32_t{4'000'000'000});
  value("uint64", std::uint64_t{0xf102030405060708});
  value("float", -3.25F);
  value("double", 0.1);
  value("long double", 1.5L);
  value("infinity in a state", std::numeric_limits<double>::infinity(), value_kind::entity_state);
  value("negative zero in a state", -0.0, value_kind::entity_state);
  value("long double in a state", -1.5L, value_kind::entity_state);
  value("string", std::string{"Zo\u00eb"});
  value("long string", std::string(130, 'x'));
  value("u16string", std::u16string{u"a\u20ac"});
  value("u32string", std::u32string{U"a\U0001f600"});
  value("enum", grade::high);
  value("enum of the library", member_status::up);
  value("milliseconds", std::chrono::milliseconds{-1500});
  value("timespan", caf::timespan{1500});
  value("time point", std::chrono::system_clock::time_point{std::chrono::seconds{1'700'000'000}});
}

BOOST_AUTO_TEST_CASE(containers) {
  value("vector", std::vector<std::int32_t>{1, -2});
  value("empty vector", std::vector<std::int32_t>{});
  value("list", std::list<std::string>{"a", ""});
  value("deque", std::deque<double>{0.5});
  value("set", std::set<std::uint16_t>{2, 1});
  value("map", std::map<std::string, std::vector<std::int32_t>>{{"a", {1}}, {"b", {}}});
  value("array", std::array<std::int16_t, 2>{1, 2});
  value("array of bytes", std::array<std::uint8_t, 3>{1, 2, 3});
  value("pair", std::pair<std::uint8_t, std::string>{1, "a"});
  value("tuple", std::tuple<bool, std::int64_t, float>{true, 2, 3.0F});
  value("optional", std::optional<std::int32_t>{5});
  value("empty optional", std::optional<std::int32_t>{});
  value("nested optional", std::optional<std::optional<std::int32_t>>{std::in_place});
  value("first of a variant", caf_variant<std::int32_t, std::string>{5});
  value("second of a variant", caf_variant<std::int32_t, std::string>{std::string{"a"}});
  for (const std::size_t count : {0U, 1U, 8U, 9U})
    value("vector of " + std::to_string(count) + " bits", bits(count));
  value("vector of char", std::vector<char>{'a', 'b'});
  value("vector of uint8", std::vector<std::uint8_t>{1, 255});
  // The two versions describe it differently.
  value("set of uint8", std::set<std::uint8_t>{1, 255}, value_kind::gossiped, "-");
}

BOOST_AUTO_TEST_CASE(structs) {
  value("struct", parcel_label{"anna", 3, {grade::low, grade::high}});
  value("empty struct", dispatch{});
  value("node id", caf_node_of("a"));
  value("empty node id", caf::node_id{});
  value("no error", caf::error{});
  value("error", caf::error{caf::exit_reason::kill});
  value("published_actor", published_actor{"name", 7, {"a", "b"}, true, 8, exit_category});
  value("host_profile", host_profile{"string", store_kind::none, "identity", "name"});
  value("entity_census", entity_census{"user", "a", 1, 2, 3, {4}, {5}, 6, 7, "problem", true});
}

// The two versions of CAF number these differently.
BOOST_AUTO_TEST_CASE(enums_and_variants_of_caf) {
  using reason = caf::exit_reason;
  value("exit reasons", std::tuple{reason::normal, reason::user_shutdown, reason::kill});
  value("system codes",
        std::tuple{caf::sec::none, caf::sec::request_timeout, caf::sec::connection_timeout});
  const auto setting = [&](const std::string& name, auto content) {
    value(name, caf::config_value{std::move(content)}, value_kind::gossiped, "-");
  };
  setting("integer setting", 5);
  setting("boolean setting", true);
  setting("real setting", 0.5);
  setting("timespan setting", caf::timespan{7});
  setting("list setting", caf::config_value::list{caf::config_value{std::string{"a"}}});
}

BOOST_AUTO_TEST_CASE(built_in_types) {
  using std::int8_t, std::int16_t, std::int64_t, std::uint8_t, std::uint16_t, std::uint64_t;
  content("empty", {});
  message("signed", int8_t{-2}, int16_t{-300}, -70'000, int64_t{-5'000'000'000});
  message("unsigned", uint8_t{200}, uint16_t{60'000}, 4'000'000'000U, ~uint64_t{1});
  message("other numbers", true, -3.25F, 0.1, 1.5L);
  message("strings", std::string{"a"}, std::u16string{u"b"}, std::u32string{U"c"});
  message("containers", std::vector<char>{'a'}, std::vector<std::string>{"b"},
          std::set<std::string>{"c"}, std::map<std::string, std::string>{{"d", "e"}});
  message("times", caf::timespan{1500}, caf::timestamp{caf::timespan{1'700'000'000'000'000'000}});
  message("unit and message id", caf::unit, caf::message_id{7});
  message("node ids", caf_node_of("b"), caf::node_id{});
  message("empty handles", caf::actor{}, caf::actor_addr{}, caf::strong_actor_ptr{},
          caf::weak_actor_ptr{}, std::vector<caf::actor>(1), std::vector<caf::actor_addr>(1));
  message("signals", caf::down_msg{{}, caf::exit_reason::kill}, caf::exit_msg{});
  message("nested", 1, caf::make_message(caf::make_message(std::string{"a"}), 2), caf::message{});
  counting_actor role;
  auto actor = role.in(*nodes[0]);
  exposed->give(caf::actor_cast<caf::strong_actor_ptr>(actor), 0x4242'4242'4242'4242);
  content("handles", caf::make_message(actor, actor.address()), true);
  kill(world, actor);
}

BOOST_AUTO_TEST_CASE(errors) {
  using reason = caf::exit_reason;
  const auto check = [&](const std::string& name, const caf::error& failure) {
    message(name, failure);
  };
  check("none", {});
  check("unexpected_message", caf::sec::unexpected_message);
  check("request_timeout", caf::sec::request_timeout);
  check("request_receiver_down", caf::sec::request_receiver_down);
  check("unknown_type", caf::sec::unknown_type);
  check("runtime_error", caf::make_error(caf::sec::runtime_error, "text"));
  check("invalid_argument", caf::sec::invalid_argument);
  check("unknown", reason::unknown);
  check("user_shutdown", reason::user_shutdown);
  check("kill", reason::kill);
  check("remote_link_unreachable", reason::remote_link_unreachable);
  check("unreachable", reason::unreachable);
  check("errc", to_caf({errc::limit_reached, "text"}));
  check("not delivered", as_not_delivered(to_caf({errc::timeout, "text"})));
  check("enum of a program", till_error::empty);
}

BOOST_AUTO_TEST_CASE(registered_types) {
  message("structs", dispatch{}, shipment{7, {"a", "b"}});
  message("nested struct", 1, caf::make_message(shipment{}));
  message("lists of numbers", std::vector{0.5, -1.0}, std::vector<std::int16_t>{-2, 258});
  message("lists of bits", std::vector{bits(0), bits(9)});
}

BOOST_AUTO_TEST_CASE(library_messages) {
  message("entities", control_header{"user", {"a", 1, {"host", 2}}},
          entity_header{"anna", 1, 2, -3, true}, message_recall{1, 2, {3}}, recall_ack{2},
          entity_command{true});
  const topic_publication publication{1, 2, {3}, nullptr, {}};
  message("topics", publication, client_subscription{"news", nullptr},
          subscription_claim{1, 2, {"anna"}}, subscription_backlog{1, 2, 3, publication},
          subscription_grant{1, 2, {{{{"anna", 3}}, {{4, 5}}}}, {"bert"}, {{6, 7}}});
  message("listing", key_batch_request{"user", "string", {true, 1, "anna"}, 2},
          key_batch{{{"a", "b", "c"}}, std::nullopt, {1}, true});
  type_report report;
  report.type = "user";
  report.busiest = {{"a", "b", 1, "c"}};
  message("monitoring", report_request{"user", 1, 2}, host_report{{report}},
          resume_request{"user", "anna"}, pause_request{true}, change_count{3});
  message("shares", share_request{1, true}, host_status{1, true, true, false, true, 2, 3, 4, "a"});
  message("node service", spawn_at_gate{"worker", caf::make_message(1), "name"},
          spawned_at_gate{1, {"a"}}, farewell{});
}

BOOST_AUTO_TEST_CASE(reminders) {
  const auto values = caf::make_message(7, "ok", dispatch{}, shipment{7, {"a"}}, std::vector{0.5});
  const auto stored = encode_reminder_message(sys(), values).value();
  check_line("message", {hex_of(stored)});
  BOOST_TEST(to_string(decode_reminder_message(sys(), stored).value()) == to_string(values));
}

BOOST_AUTO_TEST_CASE(interfaces) {
  interface<signature_of<std::int32_t, std::string, double>>("request");
  interface<signature_of<void, bool>, signature_of<caf::actor, std::uint64_t>>("one-way");
  interface<signature_of<shipment, dispatch, std::vector<double>>>("registered types");
  interface<signature_of<std::vector<std::string>, std::map<std::string, std::string>, float>>(
      "containers");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
