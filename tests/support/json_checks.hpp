/// What both built-in stores must do to keep JSON.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/entities/json/json_backfill.hpp"
#include "actors/entities/serialization/json_builder.hpp"
#include "caf_gossip/detail/json_store.hpp"
#include "tests/support/conditional_stores.hpp"

namespace caf_gossip::test {

/// `store` renders a state of the type "user" as {"text": STATE}. `older` is the same database
/// without a renderer, so it writes as an earlier release does.
struct json_checks {
  json_checks(const std::function<expected<std::shared_ptr<entity_store>>()>& open,
              std::function<std::string(const std::string&)> run_sql)
      : store(as_conditional(open())), older(as_conditional(open())), sql(std::move(run_sql)) {
    BOOST_REQUIRE_EQUAL(error_text(json.prepare_json()), "");
    json.renderers().add("user", renderer);
  }

  store_write change(const std::string& key, const std::string& state) {
    return {key, state, load_row(*store, key).tag, ++last_tag};
  }

  void put(conditional_store& target, const std::string& key, const std::string& state) {
    const auto result = write_row(target, change(key, state));
    BOOST_TEST(initials({result}) == "d", result.reason);
  }

  [[nodiscard]] std::string text_of(const std::string& id) const {
    return sql("SELECT coalesce(max(state->>'text'), 'none') FROM caf_gossip_json WHERE type = "
               "'user' AND id = '"
               + id + "'");
  }

  [[nodiscard]] std::string count(const std::string& condition) const {
    return sql("SELECT count(*) FROM caf_gossip_json WHERE " + condition);
  }

  /// Returns the number of steps.
  int run_pass() {
    int steps = 1;
    while (value_or_throw(backfill.step()) < detail::json_backfill::pass_pause)
      ++steps;
    return steps;
  }

  /// `kept_ids` counts the ids and JSON values in the table behind the view.
  void check_writes(const std::string& kept_ids) {
    for (const auto* state : {"inserted", "updated"}) {
      put(*store, "a", state);
      BOOST_TEST(text_of("a") == state);
    }
    const std::vector batch{change("b", "2"), change("a", "1"),
                            store_write{"c", "3", 5, ++last_tag}};
    for (int attempt = 0; attempt < 2; ++attempt) {
      BOOST_TEST(initials(store->write_rows("user", batch)) == "ddc");
      BOOST_TEST(text_of("a") + text_of("b") + text_of("c") == "12none");
    }
    const store_write other{std::to_string(++last_tag), "x", no_row, last_tag};
    const commit_group group{
        {"user", change("c", "5")}, {"other", other}, {"user", change("a", "4")}};
    BOOST_TEST(initials({commit_once(*store, group)}) == "d");
    const commit_group conflicting{{"user", change("a", "6")}, {"user", {"c", "7", 5, ++last_tag}}};
    BOOST_TEST(initials({commit_once(*store, conflicting)}) == "c");
    BOOST_TEST(text_of("a") + text_of("c") == "45");
    put(*older, "a", "newer");
    BOOST_TEST(count("type = 'user' AND state IS NULL") == "1");
    run_pass();
    BOOST_TEST(text_of("a") == "newer");
    put(*older, "a", "");
    BOOST_TEST(initials(store->write_rows("user", std::vector{change("b", ""), change("c", "8")}))
               == "dd");
    put(*older, "c", "9");
    put(*store, "c", "");
    BOOST_TEST(count("type = 'user'") == "0");
    BOOST_TEST(sql(kept_ids) == "0");
  }

  void check_writes_and_erasure(const std::string& kept_ids) {
    check_writes(kept_ids);
    BOOST_REQUIRE(dynamic_cast<transactional_store&>(*store).enable_erasure("user").has_value());
    check_writes(kept_ids);
    put(*store, "a", std::string{"\0\xff\n\"\\u0000\xc3\xa4", 12});
    BOOST_TEST(text_of("a") == "\\x00\\xff\n\"\\u0000\xc3\xa4");
  }

  void check_backfill() {
    std::vector<store_write> rows(detail::json_backfill::page_rows + 1);
    for (std::size_t index = 0; index < rows.size(); ++index)
      rows[index] = {std::to_string(index), "old", no_row, ++last_tag};
    older->write_rows("user", rows);
    BOOST_TEST(count("state IS NULL") == std::to_string(rows.size()));
    BOOST_TEST(run_pass() == 2);
    BOOST_TEST(count("state->>'text' = 'old'") == std::to_string(rows.size()));
    BOOST_TEST(load_row(*store, "0").tag == rows[0].tag);
    // These writes come between a backfill's load and its update.
    put(*older, "0", "new");
    put(*older, "1", "");
    const std::vector<detail::json_update> late{{"0", rows[0].tag, renderer("0", "old")},
                                                {"1", rows[1].tag, renderer("1", "old")}};
    BOOST_TEST(error_text(json.update_json("user", late)) == "");
    BOOST_TEST(text_of("0") + text_of("1") == "nonenone");
    for (const auto next : {3, 2}) {
      format = next;
      run_pass();
      BOOST_TEST(text_of("2") == "old3");
    }
  }

  /// `unique_index` allows each text once.
  void check_large_and_rejected_rows(const std::string& unique_index) {
    for (const auto* key : {"a", "b"})
      put(*older, key, std::string(detail::json_backfill::page_bytes + 1, 'x'));
    BOOST_TEST(run_pass() == 2);
    BOOST_TEST(count("state IS NULL") == "0");
    for (const auto* key : {"a", "b"})
      put(*older, key, "same");
    put(*older, "c", "other");
    sql(unique_index);
    run_pass();
    BOOST_TEST(text_of("c") == "other");
    BOOST_TEST(count("lower(problem) LIKE '%unique%'") == "1");
    BOOST_TEST(initials({write_row(*store, change("c", "same"))}) == "r");
    BOOST_TEST(load_row(*store, "c").state + text_of("c") == "otherother");
  }

  /// The caller has removed the view and its data, as a restore does.
  void check_recovery() {
    put(*store, "a", "1");
    BOOST_TEST(initials({commit_once(*store, {{"user", change("b", "2")}})}) == "d");
    run_pass();
    BOOST_TEST(text_of("a") + text_of("b") == "12");
  }

  std::int64_t format = 1;
  const detail::json_renderer renderer = [this](const std::string& key, std::string_view record) {
    detail::json_builder text;
    text.add(std::string{record} + (format > 1 ? std::to_string(format) : ""));
    return detail::json_row{key, "{\"text\":" + text.finish().value() + "}", "", format};
  };
  std::shared_ptr<conditional_store> store;
  std::shared_ptr<conditional_store> older;
  std::function<std::string(const std::string&)> sql;
  detail::json_store& json = dynamic_cast<detail::json_store&>(*store);
  detail::json_backfill backfill{*store, "user", renderer};
  write_tag last_tag = first_write_tag;
};

} // namespace caf_gossip::test
