// The `inbox_admin` of `sqlite_store`.
#include <cstddef>
#include <cstdint>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "actors/stores/inbox_admin.hpp"
#include "actors/stores/renamed_types.hpp"
#include "actors/stores/sqlite/connection.hpp"
#include "actors/stores/sqlite/session.hpp"
#include "caf_gossip/detail/group_support.hpp"
#include "caf_gossip/entities/feed/event_format.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/sqlite_store.hpp"

namespace caf_gossip {

namespace sqlite_impl {

namespace {

using detail::deletion_marker;
using detail::inbox_edit;

// The payload is read only if the mark is selected. Each branch is one range of the index.
constexpr const char* inbox_page_sql = R"(
SELECT key, position, sender_tag, sender_type, sender_key, iif(iif(mark = 3, ?5, ?6), payload, x''),
       mark = 3, sent_at, attempts, last_error
FROM caf_gossip_inbox WHERE type = ?1 AND key = ?2 AND position > ?3
UNION ALL
SELECT key, position, sender_tag, sender_type, sender_key, iif(iif(mark = 3, ?5, ?6), payload, x''),
       mark = 3, sent_at, attempts, last_error
FROM caf_gossip_inbox WHERE NOT ?4 AND type = ?1 AND key > ?2
ORDER BY key, position)";

constexpr const char* retry_message_sql = R"(
UPDATE caf_gossip_inbox SET mark = 0, attempts = 0, evidence = 0
WHERE type = ?1 AND key = ?2 AND position = ?3 AND sender_tag = ?4 AND (mark = 3 OR NOT ?5))";

constexpr const char* remove_message_sql = R"(
DELETE FROM caf_gossip_inbox
WHERE type = ?1 AND key = ?2 AND position = ?3 AND sender_tag = ?4 AND (mark = 3 OR NOT ?5))";

constexpr const char* return_message_sql = R"(
INSERT INTO caf_gossip_inbox (type, key, shard, sender_type, sender_key, sender_tag, payload, mark,
                              last_error, sent_at)
VALUES (?, ?, ?, ?, ?, ?, ?, iif(?, 3, 0), ?, ?))";

constexpr const char* add_marker_sql = R"(
INSERT INTO caf_gossip_receipts SELECT ?1, ?3, ?4, ?5, x''
WHERE (SELECT count(*) = ?6 OR max(sender_type = ?1 AND sender_key = ?2)
       FROM (SELECT sender_type, sender_key FROM caf_gossip_inbox LIMIT ?6))
ON CONFLICT (type, key_hash, id) DO UPDATE SET expires_at = expires_at + 1)";

// The plus sign selects the index by expiry.
constexpr const char* list_markers_sql = R"(
SELECT expires_at, key_hash FROM caf_gossip_receipts
WHERE +type = ?1 AND id = ?2 AND expires_at >= ?3 AND (expires_at > ?3 OR key_hash > ?4)
ORDER BY expires_at, key_hash LIMIT ?5)";

constexpr const char* remove_marker_sql = R"(
DELETE FROM caf_gossip_receipts WHERE type = ? AND key_hash = ? AND id = ? AND expires_at = ?)";

class sqlite_inboxes final : public detail::inbox_admin {
public:
  explicit sqlite_inboxes(session& file) : session_(file), database_(file.database()) {}

  expected<std::vector<std::string>> list_types(const std::set<std::string>& excluded,
                                                std::size_t limit) override {
    return query<std::vector<std::string>>([&](connection& reader, auto& types) -> result<void> {
      for (std::string type; types.size() < limit;) {
        const auto next = reader.query(
            "SELECT type FROM caf_gossip_inbox WHERE type > ? ORDER BY type LIMIT 1", {type});
        if (!next || next->empty())
          return next.map([](const row&) {});
        type = next->front().bytes;
        if (!excluded.contains(type) && type != detail::feed_receiver_type)
          types.push_back(type);
      }
      return {};
    });
  }

  expected<std::vector<std::string>> list_entity_types() override {
    std::vector<std::string> types;
    const auto add = [&](row&& found) {
      if (detail::names_entity_type(found[0].bytes, found[1].bytes))
        types.push_back(std::move(found[0].bytes));
      return true;
    };
    const auto scan = [&](connection& reader) {
      return reader.scan("SELECT type, key_type FROM caf_gossip_key_types ORDER BY type", {}, add);
    };
    return session_.read(scan).map([&] { return std::move(types); });
  }

  expected<detail::inbox_rows> read(const detail::inbox_range& range) override {
    const auto after = range.after.value_or(detail::inbox_position{});
    return query<detail::inbox_rows>([&](connection& reader, detail::inbox_rows& page) {
      std::size_t examined = 0;
      const auto add = [&, now = reader.now_ms()](row&& found) {
        const auto take = [&](std::size_t column) { return std::move(found[column].bytes); };
        page.add(range, ++examined,
                 {take(0),
                  {found[1].integer, static_cast<write_tag>(found[2].integer)},
                  {take(3), take(4)},
                  take(5),
                  found[6].integer != 0,
                  detail::message_age(found[7].integer, now),
                  static_cast<std::uint32_t>(found[8].integer),
                  take(9),
                  found[7].integer});
        return !page.next;
      };
      return reader.scan(inbox_page_sql,
                         {range.type, after.key, after.position, std::int64_t{range.is_one_inbox},
                          std::int64_t{range.selects_parked}, std::int64_t{range.selects_waiting}},
                         add);
    });
  }

  expected<std::vector<bool>> edit(const std::string& type,
                                   std::span<const inbox_edit> edits) override {
    std::vector<bool> is_applied;
    const auto step = [&](const inbox_edit& edit) {
      const auto& message = edit.row;
      return database_
          .execute(
              edit.change == inbox_edit::action::retry ? retry_message_sql : remove_message_sql,
              {type, message.key, message.id.position,
               static_cast<std::int64_t>(message.id.sender_tag), std::int64_t{edit.needs_parked}})
          .and_then([&] {
            is_applied.push_back(database_.changes() == 1);
            return is_applied.back() && edit.goes_back() ? send_back(type, edit) : result<void>{};
          });
    };
    return session_.write_all(edits, step).map([&] { return std::move(is_applied); });
  }

  expected<void> add_marker(const row_id& entity) override {
    if (const auto found = session_.prepare_existing_groups(); !found.value_or(false))
      return found.map([](bool) {});
    return session_.write([&] {
      return database_.execute(
          add_marker_sql,
          {entity.type, entity.key, detail::key_hash(entity.key), deletion_marker::receipt_id,
           deletion_marker::first_version + database_.now_ms(), deletion_marker::examined_max});
    });
  }

  expected<std::vector<deletion_marker>> list_markers(const std::string& type,
                                                      const deletion_marker& after) override {
    return query<std::vector<deletion_marker>>([&](connection& reader, auto& markers) {
      return reader.scan(list_markers_sql,
                         {type, deletion_marker::receipt_id, after.version, after.key_hash,
                          deletion_marker::page_size},
                         [&](row&& found) {
                           markers.push_back({found[0].integer, std::move(found[1].bytes)});
                           return true;
                         });
    });
  }

  expected<void> remove_markers(const std::string& type,
                                std::span<const deletion_marker> markers) override {
    return session_.write_all(markers, [&](const deletion_marker& marker) {
      return database_.execute(
          remove_marker_sql, {type, marker.key_hash, deletion_marker::receipt_id, marker.version});
    });
  }

private:
  /// Without the tables, the result is empty.
  template <class Result, class Fill>
  expected<Result> query(const Fill& fill) {
    Result filled;
    return session_.prepare_existing_groups()
        .and_then([&](bool has_tables) {
          return has_tables
                     ? session_.read([&](connection& reader) { return fill(reader, filled); })
                     : expected<void>{};
        })
        .map([&] { return std::move(filled); });
  }

  result<void> send_back(const std::string& type, const inbox_edit& edit) {
    const auto& message = edit.row;
    return database_
        .execute(return_message_sql,
                 {message.sender.type, message.sender.key,
                  std::int64_t{shard_of(message.sender.key, shard_count)}, type, message.key,
                  static_cast<std::int64_t>(message.id.sender_tag), message.payload,
                  std::int64_t{edit.change == inbox_edit::action::park_at_sender},
                  edit.error_at_sender(), database_.now_ms()})
        .and_then([&] { return database_.changes() == 1 ? result<void>{} : ignored_write(); });
  }

  session& session_;
  connection& database_;
};

} // namespace

} // namespace sqlite_impl

std::shared_ptr<detail::inbox_admin> sqlite_store::inboxes() {
  return std::make_shared<sqlite_impl::sqlite_inboxes>(*session_);
}

} // namespace caf_gossip
