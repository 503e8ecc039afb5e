// The calls of `sqlite_store` that enable erasure and purge tombstones.
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "actors/stores/erasure/purge_run.hpp"
#include "actors/stores/sql/erasure_tables.hpp"
#include "actors/stores/sqlite/connection.hpp"
#include "actors/stores/sqlite/purged_effects.hpp"
#include "actors/stores/sqlite/session.hpp"
#include "actors/stores/sqlite/tombstones.hpp"
#include "caf_gossip/detail/group_support.hpp"
#include "caf_gossip/sqlite_store.hpp"

namespace caf_gossip {

namespace sqlite_impl {

namespace {

// Plain headers are in `caf_gossip_tags`, so only a full record starts with these bytes.
constexpr const char* record_page_sql = R"(
SELECT kind, key, iif(substr(state, 1, 4) = x'ffffffff', state, NULL) FROM caf_gossip_entities
WHERE (kind, key) > (CAST(?1 AS TEXT), ?2) ORDER BY kind, key)";

class sqlite_erasure final : public detail::erasure_tables {
public:
  sqlite_erasure(session& file, std::string type, std::int64_t epoch, bool has_groups)
      : session_(file), type_(std::move(type)), epoch_(epoch), has_groups_(has_groups) {}

  [[nodiscard]] detail::group_access access_to_groups() const override {
    return has_groups_ ? detail::group_access::granted : detail::group_access::no_tables;
  }

  expected<std::vector<detail::row_status>> look_up(std::span<const std::string> keys) override {
    std::vector<detail::row_status> statuses;
    const auto read = [&](connection& reader, const std::string& key) {
      return tombstones{reader, type_}.status_of(key, epoch_).map([&](auto status) {
        statuses.push_back(status);
      });
    };
    return session_.read_all(keys, read).map([&] { return std::move(statuses); });
  }

  expected<detail::record_page> read_records(const row_id& cursor) override {
    detail::record_page page{.is_last = true};
    std::int64_t examined = 0;
    std::size_t bytes = 0;
    const auto add = [&](row&& found) {
      page.cursor = {std::move(found[0].bytes), std::move(found[1].bytes)};
      bytes += found[2].bytes.size();
      if (!found[2].is_null)
        page.records.push_back({page.cursor, std::move(found[2].bytes)});
      page.is_last = ++examined < tombstones::page_rows && bytes < detail::record_page::bytes_max;
      return page.is_last;
    };
    const auto read = [&](connection& reader) {
      return reader.scan(record_page_sql, {cursor.type, cursor.key}, add);
    };
    return session_.read(read).map([&] { return std::move(page); });
  }

  expected<void> sweep_page(const hash_filter& may_remove,
                            detail::tombstone_sweep& progress) override {
    return session_.write([&] {
      if (has_groups_ && !effects_.is_done())
        return effects_.purge_page(may_remove, progress.receipts);
      return stamping_.is_done ? remove_page(may_remove, progress) : rows_.stamp_page(stamping_);
    });
  }

private:
  result<void> remove_page(const hash_filter& may_remove, detail::tombstone_sweep& progress) {
    std::vector<row> page;
    auto done = rows_.list_page(last_hash_, epoch_, page);
    for (const auto& found : page) {
      last_hash_ = found[0].bytes;
      if (done && found[1].integer != 0 && may_remove(last_hash_))
        done = rows_.remove_due(last_hash_, has_groups_).map([&](bool is_removed) {
          progress.removed += is_removed ? 1U : 0U;
        });
    }
    progress.seen += page.size();
    progress.is_done = std::cmp_less(page.size(), tombstones::page_rows);
    return done;
  }

  session& session_;
  const std::string type_;
  const std::int64_t epoch_;
  const bool has_groups_;
  tombstones rows_{session_.database(), type_};
  purged_effects effects_{session_.database(), type_};
  tombstones::cursor stamping_;
  std::string last_hash_;
};

} // namespace

} // namespace sqlite_impl

expected<void> sqlite_store::enable_erasure(const std::string& type) {
  // Types share rows there, and `caf_gossip_utf16_owners` must keep their keys.
  if (session_->is_utf16())
    return fail(errc::invalid_argument, description() + ": erasure needs a file in UTF-8");
  return session_->write([&] {
    return sqlite_impl::tombstones{session_->database(), type}.enable();
  });
}

expected<purge_result> sqlite_store::purge_tombstones(const std::string& type,
                                                      std::chrono::milliseconds grace) {
  return purge_until_cancelled(type, grace, std::atomic<bool>{false});
}

expected<purge_result> sqlite_store::purge_until_cancelled(const std::string& type,
                                                           std::chrono::milliseconds grace,
                                                           const std::atomic<bool>& is_cancelled) {
  return detail::run_purge(*this, type, grace, is_cancelled);
}

expected<std::shared_ptr<detail::erasure_tables>>
sqlite_store::begin_purge(const std::string& type, std::chrono::milliseconds grace) {
  sqlite_impl::tombstones rows{session_->database(), type};
  std::int64_t epoch = 0;
  return session_
      ->read_value<bool>([&](auto& reader) {
        return sqlite_impl::tombstones{reader, type}.is_enabled();
      })
      .and_then([&](bool is_enabled) -> expected<void> {
        if (!is_enabled)
          return fail(errc::invalid_argument, detail::erasure_disabled_error(type));
        return session_->write([&] { return rows.advance_epoch(grace, epoch); });
      })
      .and_then([&] { return session_->prepare_existing_groups(); })
      .map([&](bool has_groups) -> std::shared_ptr<detail::erasure_tables> {
        if (epoch == 0)
          return nullptr;
        return std::make_shared<sqlite_impl::sqlite_erasure>(*session_, type, epoch, has_groups);
      });
}

} // namespace caf_gossip
