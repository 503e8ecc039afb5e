/// A real file and a real server with rows of every kind, for the tests of `gossip_store`.
#pragma once

#include <chrono>
#include <cstdio>
#include <memory>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/postgres_store.hpp"
#include "caf_gossip/sqlite_store.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/paths.hpp"
#include "tests/support/postgres/servers.hpp"
#include "tests/support/sqlite_client.hpp"
#include "tests/support/temporary_folder.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test::store_tool {

using namespace std::chrono_literals;

inline const row_id anna{"user", std::string{"a\0\xff", 3}};
inline const row_id receiver{"order", "never written"};
inline constexpr write_tag high_tag = write_tag{0x9} << 60U;

inline void require_commit(transactional_store& store, const entity_change& change) {
  BOOST_TEST_REQUIRE(initials({commit_once(store, {change})}) == "d");
}

/// Writes rows of every kind, and tombstones in each stage of a purge.
inline void populate(transactional_store& store) {
  value_or_throw(store.record_key_type("user", "string"));
  require_commit(store,
                 {.type = "user",
                  .row = {anna.key, "state", no_row, high_tag, 7, 1234},
                  .added_receipts = {{"request", {"response", no_wake}}},
                  .sent = {{receiver, 7, "parked"}, {receiver, 7, "2", "trace"}, {receiver, 7, ""}},
                  .items = {{"", "key type"}, {std::string(9000, 'n'), ""}}});
  require_commit(store, {"user", {"deleted", "", no_row, high_tag + 1}});
  require_commit(
      store,
      {"user", {"", encode_record({.type = {.fingerprint = 5}}, "plain"), no_row, high_tag + 2}});
  const mark_change park{receiver, inbox_id{1, high_tag}, message_mark::parked};
  const mark_change failed{receiver, inbox_id{2, high_tag}, message_mark::none,
                           message_failure{4, "out of stock", 9}};
  BOOST_REQUIRE(store.mark_messages(std::vector{park, failed}) && store.enable_erasure("session"));
  for (const auto* key : {"oldest", "older"})
    BOOST_REQUIRE(store.remove("session", key) && store.purge_tombstones("session", 0ms));
  BOOST_REQUIRE(store.remove("session", "newest"));
}

inline std::vector<inbox_message> inbox_in(transactional_store& store,
                                           const row_id& entity = receiver) {
  return value_or_throw(store.load_inboxes(std::vector<inbox_query>{{entity}}, {})).at(0);
}

/// What a host can read of the rows of `populate`, if each type's name has got `suffix`.
inline auto contents_of(transactional_store& store, const std::string& suffix = "") {
  const row_id sender{anna.type + suffix, anna.key};
  const row_id order{receiver.type + suffix, receiver.key};
  const auto session = "session" + suffix;
  auto messages = inbox_in(store, order);
  for (auto& message : messages)
    BOOST_TEST(std::exchange(message.sender.type, "") == sender.type);
  const std::vector<row_id> ids{sender,
                                {sender.type, "deleted"},
                                {sender.type, ""},
                                {sender.type, "absent"},
                                {session, "oldest"},
                                {session, "older"},
                                {session, "newest"},
                                {session, "absent"}};
  return std::tuple{
      value_or_throw(store.load_entities(ids)),
      value_or_throw(store.load_key_type(sender.type)),
      value_or_throw(
          store.load_wakeups(sender.type, {.shards = 1U << 7U, .until = 2000, .limit = 9})),
      value_or_throw(store.load_receipts(std::vector<receipt_key>{{sender, "request"}})),
      value_or_throw(store.list_receivers(std::vector<receiver_query>{{order.type, 1U << 7U}})),
      value_or_throw(store.count_messages({&order, 1})),
      messages};
}

struct two_stores {
  [[nodiscard]] auto source() const {
    return std::static_pointer_cast<transactional_store>(as_conditional(sqlite_store::open(path)));
  }

  [[nodiscard]] auto open_target() const {
    return postgres_store::open(server.connection_string(), {patience});
  }

  [[nodiscard]] auto target() const {
    return std::static_pointer_cast<transactional_store>(as_conditional(open_target()));
  }

  [[nodiscard]] std::string copy(const std::string& flags = "") {
    return run("copy '" + path + "' '" + server.connection_string() + "' " + flags);
  }

  /// Returns nothing after a success, and otherwise the output.
  [[nodiscard]] std::string run(const std::string& arguments) {
    const auto command = "'" + CAF_GOSSIP_STORE + "' " + arguments + " 2>&1";
    auto* pipe = ::popen(command.c_str(), "r");
    BOOST_REQUIRE(pipe != nullptr);
    output = "output: ";
    for (int byte = std::fgetc(pipe); byte != EOF; byte = std::fgetc(pipe))
      output += static_cast<char>(byte);
    return ::pclose(pipe) == 0 ? "" : output;
  }

  /// Runs a copy that a constraint on `table` interrupts.
  void copy_while(const std::string& table, const std::string& condition,
                  const std::string& flags = "--batch-rows 1") {
    server.sql("ALTER TABLE " + table + " ADD CONSTRAINT interruption CHECK (" + condition + ")");
    BOOST_TEST(mentions(copy(flags), "interruption"), output);
    server.sql("ALTER TABLE " + table + " DROP CONSTRAINT interruption");
  }

  std::string output;
  temporary_folder folder;
  std::string path = folder.file("shop.db");
  postgres_server server;
};

} // namespace caf_gossip::test::store_tool
