#include "actors/stores/conditional_backend.hpp"

#include <algorithm>
#include <array>
#include <cassert>
#include <cstddef>
#include <iterator>
#include <string>
#include <variant>

#include "actors/stores/effect_queries.hpp"
#include "actors/stores/monitored_call.hpp"
#include "caf_gossip/detail/batching_support.hpp"
#include "caf_gossip/entities/entity_record.hpp"

namespace caf_gossip {

namespace {

/// Hands the results of a call out to its parts, in order.
template <class Result>
class result_queue {
public:
  explicit result_queue(std::vector<Result> results) : results_(std::move(results)) {}

  [[nodiscard]] std::vector<Result> take(std::size_t count) {
    if (count == results_.size())
      return std::exchange(results_, {});
    const auto own = std::span{results_}.subspan(std::exchange(taken_, taken_ + count), count);
    return {std::make_move_iterator(own.begin()), std::make_move_iterator(own.end())};
  }

private:
  std::vector<Result> results_;
  std::size_t taken_ = 0;
};

/// Visits the first request of a call, and executes all of them.
class conditional_call {
public:
  conditional_call(const store_traits& store, detail::store_lane lane,
                   std::span<const typed_request> parts, detail::renamed_callers& callers)
      : store_(store), lane_(lane), parts_(parts), callers_(callers) {
    assert(is_single() || store.batching != nullptr);
    for (const auto& part : parts)
      monitors_.push_back(&part.monitor);
  }

  void operator()(const detail::load_request& first) {
    constexpr auto keys = &detail::load_request::keys;
    auto loaded = call_for<stored_state>(store_call::load, count(keys), [&] {
      return is_single() ? store_.conditional->load_rows(parts_[0].type, first.keys)
                         : store_.batching->load_batch(typed(keys), true);
    });
    result_queue rows{result_for_each(std::move(loaded), count(keys))};
    for (const auto& part : parts_) {
      detail::load_reply reply{rows.take(field_of(part, keys).size())};
      load_items(part, reply);
      replies.emplace_back(std::move(reply));
    }
  }

  void operator()(const detail::check_request& first) {
    constexpr auto keys = &detail::check_request::keys;
    auto loaded = call_for<write_tag>(store_call::check, count(keys), [&] {
      return is_single() ? store_.conditional->load_tags(parts_[0].type, first.keys)
                         : store_.batching->load_batch(typed(keys), false).map(detail::tags_of);
    });
    if (!loaded)
      return replies.assign(parts_.size(), detail::check_reply{loaded});
    result_queue tags{std::move(*loaded)};
    for (const auto& part : parts_)
      replies.emplace_back(detail::check_reply{tags.take(field_of(part, keys).size())});
  }

  void operator()(const detail::write_request& first) {
    result_queue written{write_rows(first)};
    result_queue committed{commit_groups()};
    for (const auto& part : parts_) {
      const auto& request = std::get<detail::write_request>(part.request);
      auto results = written.take(request.writes.size());
      auto of_groups = committed.take(request.groups.size());
      results.insert(results.end(), std::make_move_iterator(of_groups.begin()),
                     std::make_move_iterator(of_groups.end()));
      part.monitor.count_rows(results);
      replies.emplace_back(detail::write_reply{std::move(results)});
    }
  }

  void operator()(const detail::poll_request& first) {
    if (is_single()) {
      const auto poll = [&] {
        return store_.conditional->load_wakeups(parts_[0].type, *first.query);
      };
      replies.emplace_back(
          detail::poll_reply{monitored_call(monitors_, store_call::wakeups, poll)});
      return;
    }
    std::vector<detail::typed_query> queries;
    queries.reserve(parts_.size());
    for (const auto& part : parts_)
      queries.push_back({part.type, field_of(part, &detail::poll_request::query).get()});
    const auto poll = [&] { return store_.batching->load_wakeup_pages(queries); };
    reply_to_each<detail::poll_reply>(
        call_for<std::vector<wakeup>>(store_call::wakeups, parts_.size(), poll));
  }

  void operator()(const detail::effect_query& first) {
    std::vector<detail::effect_query> queries;
    if (!is_single())
      for (const auto& part : parts_)
        queries.push_back(std::get<detail::effect_query>(part.request));
    const auto execute = [&] {
      return execute_queries(*store_.transactional,
                             {is_single() ? &first : queries.data(), parts_.size()});
    };
    const auto kind = lane_ == detail::store_lane::scan ? store_call::scan : store_call::load;
    reply_to_each<detail::effect_reply>(monitored_call(monitors_, kind, execute));
  }

  void operator()(const detail::round_request&) {
    for (const auto& part : parts_) {
      const auto load = [&] { return load_round(std::get<detail::round_request>(part.request)); };
      replies.emplace_back(
          detail::round_reply{monitored_call(std::array{&part.monitor}, store_call::load, load)});
    }
  }

  void operator()(const detail::probe_request& first) {
    reply_to_each<detail::probe_reply>(
        monitored_call(monitors_, store_call::other, [&] { return probe(first.cluster); }));
  }

  std::vector<detail::store_reply> replies;

private:
  using claim_list = std::vector<detail::cluster_claims>;

  [[nodiscard]] bool is_single() const { return parts_.size() == 1; }

  template <class Request, class Field>
  [[nodiscard]] static Field& field_of(const typed_request& part, Field Request::*field) {
    return std::get<Request>(part.request).*field;
  }

  template <class Rows>
  [[nodiscard]] std::size_t count(Rows rows) const {
    std::size_t sum = 0;
    for (const auto& part : parts_)
      sum += field_of(part, rows).size();
    return sum;
  }

  template <class Request, class Row>
  [[nodiscard]] std::vector<detail::typed_rows<Row>> typed(std::vector<Row> Request::*rows) const {
    std::vector<detail::typed_rows<Row>> result;
    result.reserve(parts_.size());
    for (const auto& part : parts_)
      result.push_back({part.type, field_of(part, rows)});
    return result;
  }

  /// For a call that must return this many results.
  template <class Result, class Call>
  [[nodiscard]] expected<std::vector<Result>> call_for(store_call kind, std::size_t results,
                                                       const Call& call) const {
    return monitored_call(monitors_, kind, [&] { return with_count<Result>(call(), results); });
  }

  template <class Reply, class Result>
  void reply_to_each(expected<std::vector<Result>> results) {
    for (std::size_t index = 0; index < parts_.size(); ++index)
      replies.emplace_back(
          Reply{results.map([index](auto& all) { return std::move(all[index]); })});
  }

  /// Reads the loaded rows that have items again, in one snapshot with these.
  void load_items(const typed_request& part, detail::load_reply& reply) const {
    const auto& request = std::get<detail::load_request>(part.request);
    std::vector<row_id> entities;
    std::vector<expected<stored_state>*> targets;
    for (std::size_t index = 0; index < reply.rows.size(); ++index)
      if (auto& row = reply.rows[index];
          request.needs_items[index] && row && detail::has_items(row->state)) {
        entities.push_back({part.type, request.keys[index]});
        targets.push_back(&row);
      }
    if (entities.empty())
      return;
    auto loaded = monitored_call(std::array{&part.monitor}, store_call::load, [&] {
      return with_count(store_.transactional->load_entities(entities), entities.size());
    });
    for (std::size_t index = 0; index < entities.size(); ++index) {
      auto& row = *targets[index] =
          loaded.map([&](auto& all) { return std::move(all[index].row); });
      if (row && detail::has_items(row->state))
        reply.items.emplace(entities[index].key, std::move((*loaded)[index].items));
    }
  }

  [[nodiscard]] std::vector<write_result> write_rows(const detail::write_request& first) const {
    const auto rows = count(&detail::write_request::writes);
    if (rows == 0)
      return {};
    const auto write = [&] {
      return is_single() ? store_.conditional->write_rows(parts_[0].type, first.writes)
                         : store_.batching->write_batch(typed(&detail::write_request::writes));
    };
    return result_for_each(call_for<write_result>(store_call::write, rows, write), rows);
  }

  [[nodiscard]] std::vector<write_result> commit_groups() const {
    std::vector<commit_group> merged;
    if (!is_single())
      for (const auto& part : parts_)
        std::ranges::move(field_of(part, &detail::write_request::groups),
                          std::back_inserter(merged));
    auto& groups = is_single() ? field_of(parts_[0], &detail::write_request::groups) : merged;
    if (groups.empty())
      return {};
    const auto commit = [&] {
      return callers_.redirect(*store_.transactional, groups).map([&] {
        return store_.transactional->commit(groups);
      });
    };
    return result_for_each(call_for<write_result>(store_call::write, groups.size(), commit),
                           groups.size());
  }

  [[nodiscard]] expected<detail::transaction_rows>
  load_round(const detail::round_request& request) const {
    detail::transaction_rows loaded;
    for (auto next = request.rows.begin(); next != request.rows.end();) {
      const auto& type = next->type;
      std::vector<std::string> keys;
      for (; next != request.rows.end() && next->type == type; ++next)
        keys.push_back(next->key);
      auto rows = with_count(store_.conditional->load_rows(type, keys), keys.size());
      if (!rows)
        return tl::unexpected<error>{rows.error()};
      std::ranges::move(*rows, std::back_inserter(loaded.rows));
    }
    if (request.receipts.empty())
      return loaded;
    return with_count(store_.transactional->load_receipts(request.receipts),
                      request.receipts.size())
        .map([&](auto found) {
          loaded.receipts = std::move(found);
          return std::move(loaded);
        });
  }

  [[nodiscard]] expected<claim_list> probe(const std::string& cluster) const {
    // A store of the program need not accept a key that no entity has.
    if (store_.batching == nullptr)
      return store_.conditional->load_key_type(parts_[0].type).map([](const auto&) {
        return claim_list(1);
      });
    std::vector<std::string> types;
    types.reserve(parts_.size());
    for (const auto& part : parts_)
      types.push_back(part.type);
    const std::string any_key;
    return store_.conditional->load_tags(types.front(), {&any_key, 1})
        .and_then([&](const auto&) { return claim(cluster, types); })
        .and_then([&](const auto& by_name) { return claim_by_member(by_name); });
  }

  [[nodiscard]] expected<std::vector<detail::type_claim>>
  claim(const std::string& holder, const std::vector<std::string>& names) const {
    return with_count(store_.batching->claim_types(holder, names, conditional_backend::claim_term),
                      names.size());
  }

  /// Adds the claims among namesakes to the claims of all parts.
  [[nodiscard]] expected<claim_list>
  claim_by_member(const std::vector<detail::type_claim>& by_name) const {
    claim_list claims(parts_.size());
    std::vector<std::string> names;
    std::vector<detail::type_claim*> targets;
    std::string claimant;
    for (std::size_t index = 0; index < parts_.size(); ++index) {
      claims[index].by_name = by_name[index];
      if (const auto& request = std::get<detail::probe_request>(parts_[index].request);
          !request.claimant.empty()) {
        claimant = request.claimant;
        names.push_back(parts_[index].type + '\t' + request.cluster);
        targets.push_back(&claims[index].by_member);
      }
    }
    if (names.empty())
      return claims;
    return claim(claimant, names).map([&](const std::vector<detail::type_claim>& by_member) {
      for (std::size_t index = 0; index < targets.size(); ++index)
        *targets[index] = by_member[index];
      return std::move(claims);
    });
  }

  const store_traits& store_;
  const detail::store_lane lane_;
  const std::span<const typed_request> parts_;
  detail::renamed_callers& callers_;
  std::vector<store_monitor*> monitors_;
};

} // namespace

std::vector<detail::store_reply>
conditional_backend::execute(detail::store_lane lane, std::span<const typed_request> parts) {
  conditional_call call{traits(), lane, parts, callers_};
  std::visit(call, parts.front().request);
  return std::move(call.replies);
}

} // namespace caf_gossip
