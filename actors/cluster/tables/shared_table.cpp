#include "actors/cluster/tables/shared_table.hpp"

#include <algorithm>

#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip {

namespace {

bool affects_readiness(const data::finding& found) {
  switch (found.cause) {
    case data::problem::not_loaded:
    case data::problem::catching_up:
    case data::problem::own_clock:
    case data::problem::early_expiry:
      return true;
    case data::problem::no_quorum:
    case data::problem::no_room:
    case data::problem::dropped_writes:
    case data::problem::at_limit:
    case data::problem::storage:
    case data::problem::peer_clock:
    case data::problem::other_kind:
    case data::problem::damaged:
      break;
  }
  return false;
}

std::optional<data::finding> obstacle_of(const data::replica& replica, data::moment at) {
  if (replica.is_ready(at))
    return std::nullopt;
  const auto findings = replica.findings(at);
  const auto found = std::ranges::find_if(findings, affects_readiness);
  return found == findings.end() ? data::finding{} : *found;
}

} // namespace

table_row to_row(data::entry&& found) {
  return {std::move(found.key), {found.type, std::move(found.value)}, found.expiry, found.total};
}

std::vector<table_row> to_rows(std::vector<data::entry>&& entries) {
  std::vector<table_row> rows;
  rows.reserve(entries.size());
  for (auto& found : entries)
    rows.push_back(to_row(std::move(found)));
  return rows;
}

shared_table::shared_table(std::unique_ptr<data::replica> replica,
                           const detail::value_format& format, std::shared_ptr<table_host> host)
    : replica_(std::move(replica)),
      format_(format),
      host_(std::move(host)),
      obstacle_(obstacle_of(*replica_, host_->clock.now())) {}

shared_table::input_guard::~input_guard() {
  const auto deadline = table_.replica_->next_deadline();
  const bool is_earlier = deadline < table_.known_deadline_;
  if (is_earlier)
    table_.known_deadline_ = deadline;
  table_.mutex_.unlock();
  if (is_earlier)
    table_.host_->wake->request();
}

expected<void> shared_table::put(std::string_view key, const table_value& value) {
  return call([&](data::replica& replica, data::moment at) {
    return replica.put(at, key, value.bytes, value.fingerprint);
  });
}

expected<void> shared_table::erase(std::string_view key) {
  return call([&](data::replica& replica, data::moment at) { return replica.erase(at, key); });
}

expected<void> shared_table::insert(std::string_view key, unix_time expiry) {
  return call(
      [&](data::replica& replica, data::moment at) { return replica.insert(at, key, expiry); });
}

expected<void> shared_table::insert(std::string_view key, std::chrono::milliseconds ttl) {
  return call([&](data::replica& replica, data::moment at) -> expected<void> {
    if (ttl.count() <= 0)
      return fail(errc::invalid_argument, "the time to live is " + std::to_string(ttl.count())
                                              + " ms; expected at least 1 ms");
    return replica.insert(at, key, at.wall + std::min(ttl, unix_time::max() - at.wall));
  });
}

expected<std::uint64_t> shared_table::add(std::string_view key, std::uint64_t amount,
                                          std::optional<unix_time> expiry) {
  return call([&](data::replica& replica, data::moment at) {
    return replica.add(at, key, amount, expiry).and_then([&] { return replica.total(at, key); });
  });
}

expected<bool> shared_table::contains(std::string_view key) {
  return call([&](data::replica& replica, data::moment at) { return replica.contains(at, key); });
}

expected<std::uint64_t> shared_table::total(std::string_view key) {
  return call([&](data::replica& replica, data::moment at) { return replica.total(at, key); });
}

expected<std::optional<table_row>> shared_table::find(std::string_view key) {
  return call([&](data::replica& replica, data::moment at) { return replica.find(at, key); })
      .map([](std::optional<data::entry>&& found) {
        return found ? std::optional{to_row(std::move(*found))} : std::nullopt;
      });
}

expected<shared_table::row_page> shared_table::list(data::scan_cursor from,
                                                    const data::entry_filter& filter) {
  return call([&](data::replica& replica, data::moment at) {
           return replica.list(at, from, filter);
         })
      .map([](data::entry_page&& page) {
        return row_page{to_rows(std::move(page.entries)), page.next};
      });
}

expected<void> shared_table::force_load() {
  return call([](data::replica& replica, data::moment at) {
           replica.force_load(at);
           return expected<void>{};
         })
      .map([this] { host_->wake->request(); });
}

error shared_table::named(const error& reason) const {
  return {reason.code, "table " + in_quotes(options().name) + ": " + reason.text};
}

error shared_table::refused(const error& reason) {
  auto result = named(reason);
  if (reason.code == errc::limit_reached || reason.code == errc::invalid_argument)
    refusals_.add(result);
  return result;
}

shared_table::step_result shared_table::step() {
  const auto at = host_->clock.now();
  const std::lock_guard guard{mutex_};
  if (replica_->next_deadline() <= at.now)
    replica_->tick(at);
  known_deadline_ = replica_->next_deadline();
  auto obstacle = obstacle_of(*replica_, at);
  const std::lock_guard obstacle_guard{obstacle_mutex_};
  obstacle_ = std::move(obstacle);
  return {replica_->take_outcome(), known_deadline_, replica_->state().bytes(), replica_->wish()};
}

std::optional<data::finding> shared_table::obstacle() const {
  const std::lock_guard guard{obstacle_mutex_};
  return obstacle_;
}

} // namespace caf_gossip
