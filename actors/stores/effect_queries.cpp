#include "actors/stores/effect_queries.hpp"

#include <cstddef>
#include <optional>
#include <utility>

#include "actors/stores/deletion_markers.hpp"
#include "actors/stores/monitored_call.hpp"

namespace caf_gossip {

namespace {

using detail::effect_query;
using detail::effect_rows;

class query_batch {
public:
  query_batch(transactional_store& store, std::span<const effect_query> queries)
      : store_(store), queries_(queries), rows_(queries.size()) {}

  expected<std::vector<effect_rows>> execute() {
    return call_leases()
        .and_then([this] {
          return read(&effect_query::receipts, &effect_rows::receipts,
                      [this](const auto& keys) { return store_.load_receipts(keys); });
        })
        .and_then([this] {
          const auto marks = gather(&effect_query::marks);
          return marks.empty() ? expected<void>{} : store_.mark_messages(marks);
        })
        .and_then([this] {
          return read(&effect_query::inboxes, &effect_rows::inboxes,
                      [this](const auto& inboxes) { return read_inboxes(inboxes); });
        })
        .and_then([this] { return scan_receivers(); })
        .map([this] {
          count_inboxes();
          delete_expired_receipts();
          return std::move(rows_);
        });
  }

private:
  template <class Argument>
  [[nodiscard]] std::vector<Argument> gather(std::vector<Argument> effect_query::*field) const {
    std::vector<Argument> all;
    for (const auto& query : queries_)
      all.insert(all.end(), (query.*field).begin(), (query.*field).end());
    return all;
  }

  template <class Argument, class Result, class Call>
  expected<void> read(std::vector<Argument> effect_query::*arguments,
                      std::vector<Result> effect_rows::*results, const Call& call) {
    const auto all = gather(arguments);
    if (all.empty())
      return {};
    return with_count(call(all), all.size()).map([&](std::vector<Result> found) {
      for (std::size_t query = 0, next = 0; query < queries_.size(); ++query)
        for (auto left = (queries_[query].*arguments).size(); left > 0; --left)
          (rows_[query].*results).push_back(std::move(found[next++]));
    });
  }

  expected<void> call_leases() {
    for (std::size_t query = 0; query < queries_.size(); ++query)
      for (const auto& [name, holder, term] : queries_[query].leases) {
        auto& is_refused = rows_[query].is_lease_refused;
        const auto record = [&](const std::optional<fencing_token>& token) { is_refused = !token; };
        if (auto called = term ? store_.acquire_lease(name, holder, *term).map(record)
                               : store_.release_lease(name, holder);
            !called)
          return called;
        if (is_refused)
          break;
      }
    return {};
  }

  expected<std::vector<inbox_page>> read_inboxes(std::span<const inbox_query> inboxes) {
    return with_count(store_.read_inboxes(inboxes, {}), inboxes.size())
        .and_then([&](std::vector<inbox_page> pages) {
          return detail::park_after_deletions(store_, inboxes, pages).map([&] {
            return std::move(pages);
          });
        });
  }

  expected<void> scan_receivers() {
    std::vector<receiver_query> scans;
    for (const auto& query : queries_)
      if (query.receivers)
        scans.push_back(*query.receivers);
    if (scans.empty())
      return {};
    return with_count(store_.scan_receivers(scans), scans.size())
        .map([&](std::vector<receiver_page> pages) {
          for (std::size_t query = 0, next = 0; query < queries_.size(); ++query)
            if (queries_[query].receivers)
              rows_[query].receivers = std::move(pages[next++]);
        });
  }

  void count_inboxes() {
    const auto counted =
        read(&effect_query::counted, &effect_rows::counted,
             [this](const auto& inboxes) { return store_.count_inboxes(inboxes); });
    for (std::size_t query = 0; !counted && query < queries_.size(); ++query)
      if (!queries_[query].counted.empty())
        rows_[query].count_failure = counted.error();
  }

  /// One deletion serves all types.
  void delete_expired_receipts() {
    for (std::size_t query = 0; query < queries_.size(); ++query)
      if (queries_[query].deletes_expired_receipts) {
        if (const auto deleted = store_.delete_expired_receipts(queries_[query].expiry_limit))
          rows_[query].deleted_receipts = *deleted;
        else
          rows_[query].expiry_failure = deleted.error();
        return;
      }
  }

  transactional_store& store_;
  const std::span<const effect_query> queries_;
  std::vector<effect_rows> rows_;
};

} // namespace

expected<std::vector<effect_rows>> execute_queries(transactional_store& store,
                                                   std::span<const effect_query> queries) {
  return query_batch{store, queries}.execute();
}

} // namespace caf_gossip
