// Crosses each kind of inbox message with each way in which its handling can end.
#include <array>
#include <chrono>
#include <cstdint>
#include <memory>
#include <stdexcept>
#include <string>
#include <tuple>
#include <utility>

#include <boost/test/unit_test.hpp>

#include "actors/entities/serialization/reminder_codec.hpp"
#include "actors/entities/serialization/stored_messages.hpp"
#include "caf_gossip/durable_requests.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/feed/event_format.hpp"
#include "caf_gossip/entities/message_kind.hpp"
#include "caf_gossip/entities/request_format.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/entities/stored_call.hpp"
#include "caf_gossip/entities/work_report.hpp"
#include "caf_gossip/feed.hpp"
#include "caf_gossip/test_kit.hpp"
#include "caf_gossip/transactional_store.hpp"
#include "tests/support/captured_stderr.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;
using detail::message_kind;

namespace {

enum class ending : std::uint8_t { value, error, exception, refused_token, discard, deletion };

struct kind_row {
  message_kind kind;
  /// By `ending`: what the sender gets, "stays" if the message remains in the inbox, or "".
  std::array<const char*, 6> outcomes;
};

constexpr std::array<kind_row, 12> kind_table{{
    {message_kind::message, {"", "returned", "stays", "returned", "", "returned"}},
    {message_kind::returned, {"", "stays", "stays", "", "", ""}},
    {message_kind::deferred_return, {"", "stays", "stays", "", "", ""}},
    {message_kind::request, {"response", "refusal", "stays", "refusal", "refusal", "refusal"}},
    {message_kind::response, {"", "stays", "stays", "", "", ""}},
    {message_kind::withheld, {"", "stays", "stays", "", "", ""}},
    {message_kind::dismissal, {"", "", "", "", "", ""}},
    {message_kind::stored_call, {"stays", "stays", "stays", "stays", "", ""}},
    {message_kind::report, {"stays", "stays", "stays", "stays", "", ""}},
    {message_kind::event, {"", "stays", "stays", "", "", ""}},
    {message_kind::withdrawal, {"stays", "stays", "stays", "stays", "", ""}},
    {message_kind::unknown, {"stays", "stays", "stays", "stays", "", "returned"}},
}};
static_assert(kind_table.back().kind == static_cast<message_kind>(kind_table.size() - 1));

using subject_actor = caf::stateful_actor<reply_token<int>>;

/// The subject with the number of a kind gets one message of that kind. Its sender has the same id
/// and a type without a host or handler, so whatever goes back stays in the store.
struct kinds_fixture {
  explicit kinds_fixture(ending chosen = ending::refused_token) : end(chosen) {}

  void host(cluster& node, const std::shared_ptr<entity_store>& store) {
    const auto make = [this](subject_actor* self, int) { return make_subject(self); };
    const auto hosted =
        node.entities<int>("subject", make, {.store = store, .message_attempts = 2});
    const auto make_source = [](subject_actor* self, int) -> caf::behavior {
      return {[self](int amount) { (void)add_event(self, amount); }};
    };
    const auto sources =
        node.entities<int>("source", make_source, {.store = store, .events = true});
    for (const auto& [kind, outcomes] : kind_table)
      if (kind == message_kind::event)
        BOOST_REQUIRE(follow(node, "all", sources.value(), hosted.value(), static_cast<int>(kind)));
  }

  caf::behavior make_subject(subject_actor* self) {
    auto& token = compat::state_of(self);
    const auto handle = [this, self, &token]() -> caf::result<int> {
      ++handled;
      if (end == ending::value)
        return 1;
      if (end == ending::error)
        return to_caf({errc::application_error, "declined"});
      if (end == ending::refused_token)
        return token.defer(self);
      throw std::runtime_error{"out of order"};
    };
    return {[=](int) { return handle(); },
            [=](int, int) { return handle(); },
            [=](int, const refused&) { return handle(); },
            [=](returned, int, int) { return handle(); },
            [self, &token](bool) { (void)token.reply(self, refused{"declined"}); },
            [self](caf::get_atom, int receiver) {
              (void)request_durable(self, entities_handle_of(self), std::tuple{0}, receiver, 0.5);
            },
            [self, &token](double) { return token.defer(self); }};
  }

  static std::string key_of(int id) { return select_entity<int>("", id).id.value(); }

  /// Only the events of a followed type are handled.
  static std::string sender_type_of(int id) { return id == follower_id ? "source" : "sender"; }

  /// Returns the number of a request that never gets its own response.
  detail::call_number open_request_of(int id) {
    nodes.call<void>(subjects, id, caf::get_atom{}, 100 + id);
    const auto rows = store->load_rows("subject", std::array{key_of(id)}).value();
    return decode_record(rows.front().state).value().calls.requests.at(0).number;
  }

  std::string payload_of(message_kind kind, detail::call_number request) {
    auto& sys = nodes.system();
    const auto list = [&](auto... values) {
      return encode_reminder_message(sys, caf::make_message(values...)).value();
    };
    auto message = encode_durable(sys, caf::make_message(0, 5)).value();
    const auto response = encode_response(sys, caf::make_message(5)).value();
    const auto refusal = detail::encode_refusal({errc::application_error, "no"});
    switch (kind) {
      case message_kind::message:
        return message;
      case message_kind::returned:
        return detail::as_returned(message);
      case message_kind::deferred_return:
        return detail::as_deferred_return(message);
      case message_kind::request:
        return detail::encode_request({7, list(0), list(0, 5)});
      case message_kind::response:
        return detail::encode_reply({request, list(0), response});
      case message_kind::withheld:
        return detail::as_withheld(detail::encode_reply({request, list(0), refusal}));
      case message_kind::dismissal:
        return detail::encode_dismissal(request);
      case message_kind::stored_call:
        return detail::encode_stored_call({"subject", "", "k", 0, ""});
      case message_kind::report:
        return detail::encode_work_report({detail::work_mark::of("a request"), "a crash"});
      case message_kind::event:
        return detail::encode_event({false, "i32", "0", "", list(0, 5)}).payload;
      case message_kind::withdrawal:
        return detail::encode_withdrawal(7);
      case message_kind::unknown:
        break;
    }
    return "z";
  }

  void store_message(message_kind kind) {
    const auto id = static_cast<int>(kind);
    const auto key = key_of(id);
    const auto shard = shard_of(key, shard_count);
    auto payload = payload_of(kind, open_request_of(id));
    BOOST_REQUIRE(detail::kind_of(payload) == kind);
    entity_change change{sender_type_of(id), {key, "state", no_row, first_write_tag, shard}};
    change.sent.push_back({{"subject", key}, shard, std::move(payload)});
    const std::array groups{commit_group{std::move(change)}};
    BOOST_REQUIRE(store->commit(groups).front().status == write_status::done);
  }

  void finish(int id) {
    const message_query inbox{"subject", std::to_string(id), {}, true, true};
    if (end == ending::refused_token)
      nodes.call<void>(subjects, id, true);
    else if (end == ending::discard)
      BOOST_REQUIRE(nodes.node().discard_messages(inbox));
    else if (end == ending::deletion)
      BOOST_REQUIRE(nodes.node().delete_with_inbox({select_entity<int>("subject", id)},
                                                   inbox_disposal::return_to_senders));
  }

  std::string outcome_of(int id) {
    const auto kept = nodes.node().list_messages({"subject", std::to_string(id), {}, true, true});
    std::string outcome = kept.value().messages.empty() ? "" : "stays";
    const auto inboxes =
        store->load_inboxes(std::array{inbox_query{{sender_type_of(id), key_of(id)}}}, {});
    for (const auto& message : inboxes.value().front())
      outcome += durable_kind(message.payload);
    return outcome;
  }

  void check_all_kinds() {
    for (const auto& row : kind_table)
      store_message(row.kind);
    nodes.advance(1min);
    const auto withheld_id = std::to_string(static_cast<int>(message_kind::withheld));
    BOOST_TEST(nodes.node().retry_messages({"subject", withheld_id}).value().retried == 1U);
    nodes.advance(1min);
    BOOST_TEST(handled >= 7); // The other four kinds have no handler.
    for (const auto& row : kind_table)
      finish(static_cast<int>(row.kind));
    nodes.advance(1s);
    for (const auto& [kind, outcomes] : kind_table)
      BOOST_TEST(outcome_of(static_cast<int>(kind)) == outcomes.at(static_cast<std::size_t>(end)),
                 "kind " << static_cast<int>(kind) << " has the outcome '"
                         << outcome_of(static_cast<int>(kind)) << "'");
  }

  static constexpr int follower_id = static_cast<int>(message_kind::event);

  ending end;
  int handled = 0;
  test_cluster nodes{[this](cluster& node, const std::shared_ptr<entity_store>& database) {
                       host(node, database);
                     },
                     {.hosts = 1}};
  caf::actor subjects = nodes.entities<int>("subject");
  std::shared_ptr<transactional_store> store =
      std::dynamic_pointer_cast<transactional_store>(nodes.store());
};

} // namespace

BOOST_AUTO_TEST_SUITE(message_kinds)

BOOST_AUTO_TEST_CASE(each_kind_meets_each_ending) {
  for (const auto end : {ending::value, ending::error, ending::exception, ending::refused_token,
                         ending::discard, ending::deletion})
    BOOST_TEST_CONTEXT("ending " << static_cast<int>(end)) {
      kinds_fixture{end}.check_all_kinds();
    }
}

BOOST_FIXTURE_TEST_CASE(the_refused_token_of_an_event_is_reported_at_the_follower, kinds_fixture) {
  nodes.call<void>(nodes.entities<int>("source"), 3, 50);
  BOOST_REQUIRE(nodes.advance_until([this] { return handled == 1; }));
  nodes.run();
  nodes.restart_all();
  const captured_stderr log;
  finish(follower_id);
  nodes.advance(1min);
  BOOST_TEST(log.text().find("a refusal reaches nobody") != std::string::npos, log.text());
  BOOST_TEST(nodes.query("SELECT type FROM caf_gossip_inbox").empty());
}

BOOST_FIXTURE_TEST_CASE(a_deleted_follower_returns_no_deferred_event, kinds_fixture) {
  nodes.call<void>(nodes.entities<int>("source"), 3, 50);
  BOOST_REQUIRE(nodes.advance_until([this] { return handled == 1; }));
  BOOST_REQUIRE(nodes.node().delete_entity<int>("subject", follower_id));
  nodes.advance(1min);
  BOOST_TEST(nodes.query("SELECT type FROM caf_gossip_inbox").empty());
}

BOOST_FIXTURE_TEST_CASE(a_token_of_0_6_0_returns_no_event_either, kinds_fixture) {
  store_message(message_kind::message);
  BOOST_REQUIRE(nodes.advance_until([this] { return handled == 1; }));
  nodes.run();
  nodes.passivate(subjects, 0);
  const auto key = key_of(0);
  const auto row = store->load_rows("subject", std::array{key}).value().front();
  auto record = decode_record(row.state).value();
  record.calls.tokens.begin()->second.context =
      detail::as_deferred_return(payload_of(message_kind::event, 0));
  const store_write write{key, encode_record(record, record.state), row.tag, row.tag + 1,
                          shard_of(key, shard_count)};
  const std::array groups{commit_group{entity_change{"subject", write}}};
  BOOST_REQUIRE(store->commit(groups).front().status == write_status::done);
  nodes.restart_all();
  finish(0);
  BOOST_TEST(outcome_of(0) == "");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
