#include "actors/stores/store_batch_call.hpp"

#include <algorithm>
#include <cassert>
#include <iterator>
#include <span>
#include <utility>

#include "actors/stores/effect_queries.hpp"
#include "actors/stores/monitored_call.hpp"
#include "caf_gossip/batching_support.hpp"
#include "caf_gossip/conditional_store.hpp"

namespace caf_gossip {

store_batch_call::store_batch_call(entity_store& store, detail::store_ticket& ticket,
                                   std::vector<std::shared_ptr<store_client>> clients,
                                   outcome_handler on_outcome)
    : store_(store),
      batching_(dynamic_cast<detail::batching_store*>(&store)),
      ticket_(ticket),
      clients_(std::move(clients)),
      on_outcome_(std::move(on_outcome)) {
  assert(batching_ != nullptr || clients_.size() <= 1);
}

void store_batch_call::run() {
  using detail::store_lane;
  auto next = clients_.begin();
  ticket_.fill([&](detail::store_client_id, detail::batch_size room) -> detail::batch_size {
    auto* const client = next++->get();
    if (client == nullptr)
      return {};
    auto rows = !has_rows(ticket_.lane) ? detail::batch_part{{}, {}, {1, 0}}
                                        : client->take_rows(ticket_.lane, room);
    const auto size = rows.size;
    if (size.rows > 0)
      parts_.push_back({client, std::move(rows)});
    return size;
  });
  if (parts_.empty())
    return;
  const auto operation = first_attempts_of(ticket_.lane);
  if (operation == store_lane::load)
    load();
  else if (operation == store_lane::check)
    check();
  else if (operation == store_lane::write)
    write();
  else if (has_query(operation))
    query();
  else
    poll();
}

std::vector<store_monitor*> store_batch_call::monitors() const {
  std::vector<store_monitor*> result;
  result.reserve(parts_.size());
  for (const auto& entry : parts_)
    result.push_back(&entry.client->adapter().monitor());
  return result;
}

template <class Row>
std::vector<detail::typed_rows<Row>>
store_batch_call::typed(std::vector<Row> detail::batch_part::*rows) const {
  std::vector<detail::typed_rows<Row>> result;
  result.reserve(parts_.size());
  for (const auto& entry : parts_)
    result.push_back({entry.client->adapter().type(), entry.rows.*rows});
  return result;
}

template <class Result, class Deliver>
void store_batch_call::distribute(std::vector<Result> results, const Deliver& deliver) const {
  assert(results.size() == ticket_.size.rows);
  auto next = std::make_move_iterator(results.begin());
  for (const auto& entry : parts_) {
    const auto end = next + static_cast<std::ptrdiff_t>(entry.rows.size.rows);
    deliver(*entry.client, std::vector<Result>(next, end));
    next = end;
  }
}

expected<std::vector<stored_state>> store_batch_call::load_all(bool with_states) {
  return monitored_call(monitors(), with_states ? store_call::load : store_call::check, [&] {
    return with_count(batching_->load_batch(typed(&detail::batch_part::keys), with_states),
                      ticket_.size.rows);
  });
}

void store_batch_call::load() {
  auto rows = parts_.size() == 1 ? parts_[0].client->adapter().load(parts_[0].rows.keys)
                                 : result_for_each(load_all(true), ticket_.size.rows);
  std::vector<detail::loaded_items> items;
  for (std::span rest{rows}; const auto& entry : parts_) {
    items.push_back(
        entry.client->adapter().load_items(entry.rows, rest.first(entry.rows.size.rows)));
    rest = rest.subspan(entry.rows.size.rows);
    for (const auto& [key, own] : items.back())
      for (const auto& [name, value] : own)
        ticket_.size.bytes += name.size() + value.size();
  }
  std::size_t failures = 0;
  for (const auto& row : rows) {
    failures += row ? 0U : 1U;
    ticket_.size.bytes += row ? row->state.size() : 0;
  }
  on_outcome_(failures);
  auto next_items = items.begin();
  distribute(std::move(rows), [&](store_client& client, auto own) {
    client.loaded(ticket_.lane, std::move(own), std::move(*next_items++));
  });
}

void store_batch_call::check() {
  auto tags = parts_.size() == 1 ? parts_[0].client->adapter().check(parts_[0].rows.keys)
                                 : load_all(false).map(detail::tags_of);
  on_outcome_(tags ? 0 : ticket_.size.rows);
  if (tags)
    return distribute(std::move(*tags), [this](store_client& client, auto own) {
      client.checked(ticket_.lane, std::move(own));
    });
  for (const auto& entry : parts_)
    entry.client->checked(ticket_.lane, tags);
}

std::vector<write_result> store_batch_call::write_plain() {
  std::size_t count = 0;
  for (const auto& entry : parts_)
    count += entry.rows.writes.size();
  if (count == 0)
    return {};
  if (parts_.size() == 1)
    return parts_[0].client->adapter().write(parts_[0].rows.writes);
  const auto write_all = [&] {
    return with_count<write_result>(batching_->write_batch(typed(&detail::batch_part::writes)),
                                    count);
  };
  return result_for_each(monitored_call(monitors(), store_call::write, write_all), count);
}

std::vector<write_result> store_batch_call::commit_groups() {
  std::vector<commit_group> groups;
  for (auto& entry : parts_)
    for (auto& [index, group] : entry.rows.groups)
      groups.push_back(std::move(group));
  if (groups.empty())
    return {};
  return monitored_commit(monitors(), *parts_[0].client->adapter().transactional(), groups);
}

void store_batch_call::write() {
  const auto written = write_plain();
  const auto committed = commit_groups();
  on_outcome_(static_cast<std::size_t>(
      std::ranges::count(written, write_status::unknown, &write_result::status)
      + std::ranges::count(committed, write_status::unknown, &write_result::status)));
  std::span of_writes{written};
  std::span of_groups{committed};
  for (const auto& [client, rows] : parts_) {
    const auto results = rows.merge_results(of_writes, of_groups);
    of_writes = of_writes.subspan(rows.writes.size());
    of_groups = of_groups.subspan(rows.groups.size());
    client->adapter().monitor().count_rows(results);
    client->written(ticket_.lane, results);
  }
}

/// A failed scan does not count against the store, because a role may lack only its tables.
void store_batch_call::query() {
  std::vector<detail::effect_query> queries;
  queries.reserve(parts_.size());
  for (const auto& entry : parts_)
    queries.push_back(entry.client->take_effect_query(ticket_.lane));
  const bool is_lookup = ticket_.lane == detail::store_lane::lookup;
  auto rows =
      monitored_call(is_lookup ? monitors() : std::vector<store_monitor*>{}, store_call::load, [&] {
        return execute_queries(*parts_[0].client->adapter().transactional(), queries);
      });
  on_outcome_(is_lookup && !rows ? parts_.size() : 0);
  for (std::size_t index = 0; index < parts_.size(); ++index)
    parts_[index].client->queried(ticket_.lane,
                                  rows.map([index](auto& all) { return std::move(all[index]); }));
}

void store_batch_call::poll() {
  std::vector<std::shared_ptr<const wakeup_query>> queries;
  std::vector<detail::typed_query> typed_queries;
  for (const auto& entry : parts_) {
    queries.push_back(entry.client->take_query());
    typed_queries.push_back({entry.client->adapter().type(), queries.back().get()});
  }
  if (parts_.size() == 1) {
    const auto page = parts_[0].client->adapter().poll(*queries[0]);
    on_outcome_(page ? 0 : 1);
    return parts_[0].client->polled(page);
  }
  const auto pages = monitored_call(monitors(), store_call::wakeups, [&] {
    return with_count(batching_->load_wakeup_pages(typed_queries), parts_.size());
  });
  on_outcome_(pages ? 0 : parts_.size());
  for (std::size_t index = 0; index < parts_.size(); ++index)
    parts_[index].client->polled(pages.map([index](const auto& all) { return all[index]; }));
}

expected<std::vector<cluster_claims>>
store_batch_call::claim_by_member(const std::string& cluster,
                                  const std::vector<detail::type_claim>& by_name) {
  std::vector<cluster_claims> claims(parts_.size());
  std::vector<std::string> names;
  std::vector<detail::type_claim*> targets;
  std::string claimant;
  for (std::size_t index = 0; index < parts_.size(); ++index) {
    claims[index].by_name = by_name[index];
    auto& client = *parts_[index].client;
    if (auto member = client.claimant(); !member.empty()) {
      claimant = std::move(member);
      names.push_back(client.adapter().type() + '\t' + cluster);
      targets.push_back(&claims[index].by_member);
    }
  }
  if (names.empty())
    return claims;
  return with_count(batching_->claim_types(claimant, names, claim_term), names.size())
      .map([&](const std::vector<detail::type_claim>& by_member) {
        for (std::size_t index = 0; index < targets.size(); ++index)
          *targets[index] = by_member[index];
        return std::move(claims);
      });
}

void store_batch_call::probe(const std::string& cluster) {
  std::vector<std::string> types;
  for (const auto& client : clients_)
    if (client) {
      types.push_back(client->adapter().type());
      parts_.push_back({client.get(), {}});
    }
  if (types.empty())
    return;
  // A store of the program need not accept a key that no entity has.
  const auto use_store = [&]() -> expected<std::vector<cluster_claims>> {
    auto& conditional = static_cast<conditional_store&>(store_);
    if (batching_ == nullptr)
      return conditional.load_key_type(types.front()).map([](const auto&) {
        return std::vector<cluster_claims>(1);
      });
    const std::string any_key;
    return conditional.load_tags(types.front(), {&any_key, 1})
        .and_then([&](const auto&) {
          return with_count(batching_->claim_types(cluster, types, claim_term), types.size());
        })
        .and_then([&](const auto& by_name) { return claim_by_member(cluster, by_name); });
  };
  const auto claims = monitored_call({}, store_call::other, use_store);
  on_outcome_(claims ? 0 : 1);
  for (std::size_t index = 0; index < parts_.size(); ++index)
    parts_[index].client->probed(claims.map([index](const auto& all) { return all[index]; }));
}

} // namespace caf_gossip
