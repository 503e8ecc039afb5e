#include "actors/stores/erasure/purge_run.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <memory>
#include <optional>
#include <span>
#include <thread>
#include <utility>
#include <vector>

#include "actors/stores/erasure/marker_purge.hpp"
#include "actors/stores/feed/feed_store.hpp"
#include "actors/stores/inbox_admin.hpp"
#include "actors/stores/renamed_types.hpp"
#include "actors/stores/sql/erasure_tables.hpp"
#include "actors/stores/store_backend.hpp"
#include "actors/stores/stored_tokens.hpp"
#include "caf_gossip/detail/batching_store.hpp"
#include "caf_gossip/detail/group_support.hpp"
#include "caf_gossip/entities/feed/event_format.hpp"

namespace caf_gossip {

namespace detail {

namespace {

/// Returns the name of the kind, and the reason.
std::pair<const char*, const char*> explain_remnant(remnant_kind kind) {
  using enum remnant_kind;
  switch (kind) {
    case tombstone:
      return {"tombstone", "the third purge after a deletion removes its tombstone, unless another "
                           "row names the entity"};
    case receipt:
      return {"receipt", "they stop late duplicates until key_lifetime ends; a chosen key without "
                         "one stays for 24 h, and while another row names the entity; they have "
                         "the hash of the id, in SQLite also the idempotency key"};
    case sent_message:
      return {"sent_message",
              "their receivers have not consumed them; see `gossipctl messages list`"};
    case open_call:
      return {"open_call", "these calls are still made; the second purge after `gossipctl entities "
                           "delete` withdraws service calls; see `gossipctl calls list`"};
    case received_message:
      return {"received_message", "they have arrived after the deletion, or quit() has left them; "
                                  "retry or discard them, see `gossipctl messages list`"};
    case report:
      return {"report", "settle the interrupted work or the late response, and discard its report; "
                        "see `gossipctl messages list`"};
    case reply_token:
      return {"reply_token", "each has the id and the context of a deleted caller, until its "
                             "holder replies or is deleted"};
    case incoming_call:
      return {"incoming_call", "these calls to deleted entities have no outcome yet"};
    case unread_event:
      return {"unread_event", "a follower has not handled them; see `gossipctl feed`"};
    case unread_deletion:
      return {"unread_deletion", "a follower has not handled them, so the events of those entities "
                                 "remain; see `gossipctl feed`"};
    case stateless_event:
      return {"stateless_event",
              "their entities have no stored state, which is normal if the type's state is empty, "
              "and proves no deletion; they stay until they expire, or all followers have handled "
              "a later entity_deleted; to add one, host the type with `events`, let the entity "
              "store a state, and delete it"};
    case follower:
      return {"follower", "its row in caf_gossip_followers has the id; drop the follower, and "
                          "delete that row once no program calls follow for that entity"};
    case unsearched_table:
      break;
  }
  return {"unsearched_table", "the role lacks privileges on the tables for groups, so any items, "
                              "messages and stored responses remain, and all tombstones"};
}

/// Lists the remnants, and adds them to the sums that `purge_result` has.
void report_remnants(remnant_counts remnants, const std::string& type, purge_report& outcome) {
  remnants[{remnant_kind::receipt, type}] = outcome.kept_receipts;
  remnants[{remnant_kind::unread_deletion, type}] = outcome.unread_deletions;
  remnants[{remnant_kind::unsearched_table, type}] = outcome.has_skipped_effects ? 1 : 0;
  for (const auto& [place, count] : remnants) {
    const auto& [kind, holder] = place;
    if (count == 0)
      continue;
    const auto [name, reason] = explain_remnant(kind);
    outcome.remains.push_back({name, holder == feed_receiver_type ? type : holder, count, reason});
    if (kind >= remnant_kind::sent_message && kind <= remnant_kind::incoming_call)
      outcome.kept_messages += count;
    else if (kind == remnant_kind::unread_event)
      outcome.unread_deletions = std::max<std::size_t>(outcome.unread_deletions, 1);
  }
}

class purge_steps final : private erasure_source {
public:
  purge_steps(transactional_store& store, inbox_admin& inboxes, erasure_tables& tables,
              const std::string& type, std::chrono::milliseconds grace,
              const std::atomic<bool>& is_cancelled)
      : store_(store),
        inboxes_(inboxes),
        tables_(tables),
        feed_(*feed_store::of(&store)),
        type_(type),
        grace_(grace),
        is_cancelled_(is_cancelled) {}

  expected<purge_report> run() {
    purge_report outcome{
        {.has_run = true,
         .has_skipped_effects = tables_.access_to_groups() == group_access::denied}};
    const bool has_groups = tables_.access_to_groups() == group_access::granted;
    auto type = has_groups ? describe_type() : searched_type{};
    if (!type)
      return tl::unexpected<error>{type.error()};
    erasure_search search{*this, std::move(*type)};
    expected<void> done;
    if (has_groups)
      done = feed_.erase(type_, grace_, is_cancelled_, outcome)
                 .and_then(
                     [&] { return purge_markers(store_, inboxes_, type_, is_cancelled_, outcome); })
                 .and_then([&] { return search.run(); });
    const auto may_remove = [&](const std::string& hash) {
      return tables_.access_to_groups() == group_access::no_tables || search.may_remove(hash);
    };
    tombstone_sweep sweep;
    if (done)
      done = repeat(
          [&] { return tables_.sweep_page(may_remove, sweep).map([&] { return sweep.is_done; }); });
    return done.map([&] {
      outcome.deleted = sweep.removed;
      outcome.kept_receipts = sweep.receipts;
      auto remnants = search.remnants();
      remnants[{remnant_kind::tombstone, type_}] = sweep.seen - sweep.removed;
      report_remnants(std::move(remnants), type_, outcome);
      return std::move(outcome);
    });
  }

private:
  /// Waiting writers poll the lock several times meanwhile.
  static constexpr std::chrono::milliseconds page_pause{2};

  /// `next_page` returns whether that was the last. Entities get half of the time, because the
  /// locks of the stores are not fair. After a cancellation, no later step runs either.
  expected<void> repeat(const std::function<expected<bool>()>& next_page) const {
    while (!is_cancelled_) {
      const auto begun = std::chrono::steady_clock::now();
      if (const auto is_last = next_page(); is_last.value_or(true))
        return is_last.map([](bool) {});
      std::this_thread::sleep_for(page_pause + (std::chrono::steady_clock::now() - begun));
    }
    return {};
  }

  expected<searched_type> describe_type() {
    searched_type type{type_};
    auto name = store_.load_key_type(original_name_row(type.name));
    while (name && *name && type.former_names.insert(**name).second)
      if (name = store_.load_key_type(**name); name && *name)
        name = (*name)->starts_with(renamed_prefix)
                   ? std::optional{(*name)->substr(renamed_prefix.size())}
                   : std::nullopt;
    return name.map([&](const auto&) { return std::move(type); });
  }

  expected<void> scan(searched_table table, const page_handler& on_page) override {
    switch (table) {
      case searched_table::events:
        return repeat([&, after = std::int64_t{0}]() mutable {
          return feed_.list_sources(type_, after).and_then([&](const auto& events) {
            after = events.empty() ? after : events.back().position;
            return on_page(events).map([&] { return events.size() < feed_store::rows_max; });
          });
        });
      case searched_table::followers:
        return feed_.list_follower_entities(type_).and_then(on_page);
      case searched_table::inboxes:
        return scan_inboxes(on_page);
      case searched_table::records:
        break;
    }
    return repeat([&, cursor = row_id{}]() mutable {
      return tables_.read_records(cursor).and_then([&](const record_page& page) {
        cursor = page.cursor;
        return on_page(page.records).map([&] { return page.is_last; });
      });
    });
  }

  expected<void> scan_inboxes(const page_handler& on_page) {
    auto types = inboxes_.list_types({}, std::numeric_limits<int>::max());
    if (!types)
      return tl::unexpected<error>{types.error()};
    types->emplace_back(feed_receiver_type);
    for (const auto& type : *types) {
      inbox_range range{type};
      const auto pass_on = [&](inbox_rows&& page) {
        std::vector<searched_row> rows;
        rows.reserve(page.rows.size());
        for (auto& row : page.rows)
          rows.push_back(
              {{type, std::move(row.key)}, std::move(row.payload), std::move(row.sender)});
        range.after = std::move(page.next);
        return on_page(rows).map([&] { return !range.after; });
      };
      if (auto done = repeat([&] { return inboxes_.read(range).and_then(pass_on); }); !done)
        return done;
    }
    return {};
  }

  expected<std::vector<row_status>> look_up(std::span<const std::string> keys) override {
    return tables_.look_up(keys);
  }

  expected<token_map> tokens_of(const row_id& entity, const open_calls& calls) override {
    return load_tokens(store_, entity, calls);
  }

  [[nodiscard]] std::string hash(const std::string& key) const override { return key_hash(key); }

  transactional_store& store_;
  inbox_admin& inboxes_;
  erasure_tables& tables_;
  const feed_store feed_;
  const std::string& type_;
  const std::chrono::milliseconds grace_;
  const std::atomic<bool>& is_cancelled_;
};

} // namespace

expected<purge_report> run_purge(transactional_store& store, const std::string& type,
                                 std::chrono::milliseconds grace,
                                 const std::atomic<bool>& is_cancelled) {
  auto* const built_in = store_traits::of(&store).batching;
  if (built_in == nullptr || !feed_store::of(&store))
    return store.purge_tombstones(type, grace).map([&](const purge_result& result) {
      purge_report outcome{result};
      const auto messages = std::exchange(outcome.kept_messages, 0);
      report_remnants({{{remnant_kind::sent_message, type}, messages}}, type, outcome);
      return outcome;
    });
  return built_in->begin_purge(type, grace)
      .and_then([&](const std::shared_ptr<erasure_tables>& tables) -> expected<purge_report> {
        if (!tables)
          return purge_report{};
        return purge_steps{store, *built_in->inboxes(), *tables, type, grace, is_cancelled}.run();
      });
}

} // namespace detail

expected<purge_report> purge_deleted(transactional_store& store, const std::string& type,
                                     std::chrono::milliseconds grace) {
  return detail::run_purge(store, type, grace, std::atomic<bool>{false});
}

} // namespace caf_gossip
