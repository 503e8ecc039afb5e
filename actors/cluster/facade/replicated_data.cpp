#include "caf_gossip/replicated_data.hpp"

#include <algorithm>
#include <iterator>

#include "actors/cluster/module/module.hpp"
#include "actors/cluster/serialization/value_search.hpp"
#include "actors/cluster/tables/table_extension.hpp"
#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip {

// -- all kinds ------------------------------------------------------------------------------------

const std::string& replicated_table::name() const {
  return table_->options().name;
}

bool replicated_table::is_loaded() const {
  const auto obstacle = table_->obstacle();
  return !obstacle || obstacle->cause != data::problem::not_loaded;
}

expected<std::vector<table_row>> replicated_table::rows() const {
  std::vector<table_row> result;
  for (data::scan_cursor cursor = 0; cursor < data::scan_end;) {
    auto page = table_->list(cursor);
    if (!page)
      return tl::unexpected{std::move(page.error())};
    std::ranges::move(page->rows, std::back_inserter(result));
    cursor = page->next;
  }
  return result;
}

expected<void> replicated_table::await_loaded(detail::any_duration limit) const {
  return registry_->wait(caf_gossip::await_loaded{name(), limit});
}

expected<void> replicated_table::force_load() const {
  return table_->force_load();
}

expected<void> replicated_table::await_stored(std::uint32_t members,
                                              detail::any_duration limit) const {
  return registry_->wait(caf_gossip::await_stored{name(), members, limit});
}

expected<void> replicated_table::subscribe(const any_actor& subscriber, start_with first) const {
  return registry_->subscribers().add(table_, subscriber.get(), first);
}

void replicated_table::unsubscribe(const any_actor& subscriber) const {
  registry_->subscribers().remove(*table_, subscriber.get());
}

// -- maps -----------------------------------------------------------------------------------------

expected<void> replicated_table::put_value(std::string_view key, const table_value& value) const {
  return table_->put(key, value);
}

expected<void> replicated_table::erase_value(std::string_view key) const {
  return table_->erase(key);
}

expected<std::optional<table_value>> replicated_table::get_value(std::string_view key) const {
  return table_->find(key).map([](std::optional<table_row>&& row) {
    return row ? std::optional{std::move(row->value)} : std::nullopt;
  });
}

expected<void> replicated_table::require_no_message(const value_writer& write) const {
  if (registry_->host().is_stopped || !holds_message(registry_->system(), write))
    return {};
  return tl::unexpected{
      table_->refused({errc::invalid_argument, std::string{"the value"} + holds_message_text
                                                   + "store its values or its text instead"})};
}

error replicated_table::undecodable(std::string_view key, const error& reason) const {
  return table_->refused({reason.code, "key " + in_quotes(key) + ": " + reason.text});
}

// -- sets and counters ----------------------------------------------------------------------------

expected<void> replicated_set::insert(std::string_view key, detail::any_duration ttl) const {
  return table().insert(key, std::chrono::milliseconds{ttl});
}

expected<void> replicated_set::insert(std::string_view key, detail::any_expiry expiry) const {
  return table().insert(key, unix_time{expiry});
}

expected<bool> replicated_set::contains(std::string_view key) const {
  return table().contains(key);
}

expected<std::uint64_t> replicated_counters::add(std::string_view key, std::uint64_t amount) const {
  return table().add(key, amount, std::nullopt);
}

expected<std::uint64_t> replicated_counters::add(std::string_view key, std::uint64_t amount,
                                                 detail::any_expiry expiry) const {
  return table().add(key, amount, unix_time{expiry});
}

expected<std::uint64_t> replicated_counters::total(std::string_view key) const {
  return table().total(key);
}

// -- opening --------------------------------------------------------------------------------------

replicated_data replicated_data::of(caf::actor_system& sys) {
  const auto* module = cluster_module::of(sys);
  if (module == nullptr)
    return replicated_data{fail(
        errc::not_started, "the module is not loaded; call caf_gossip::load_cluster(cfg) first")};
  if (!module->status())
    return replicated_data{tl::unexpected{module->status().error()}};
  return replicated_data{module->find<table_extension>()->registry()};
}

expected<replicated_table> replicated_data::open(std::string name, data::table_kind kind,
                                                 table_storage storage,
                                                 const detail::value_format& format) const {
  return registry_.and_then([&](const std::shared_ptr<table_registry>& registry) {
    return registry->open(std::move(name), kind, storage, format)
        .map([&](std::shared_ptr<shared_table>&& table) {
          return replicated_table{registry, std::move(table)};
        });
  });
}

expected<replicated_table> replicated_data::open_map(std::string name, table_storage storage,
                                                     const detail::value_format& format) const {
  return open(std::move(name), data::table_kind::map, storage, format);
}

expected<replicated_set> replicated_data::expiring_set(std::string name,
                                                       table_storage storage) const {
  return open(std::move(name), data::table_kind::expiring_set, storage, {})
      .map([](replicated_table&& opened) { return replicated_set{std::move(opened)}; });
}

expected<replicated_counters> replicated_data::counters(std::string name,
                                                        table_storage storage) const {
  return open(std::move(name), data::table_kind::counters, storage, {})
      .map([](replicated_table&& opened) { return replicated_counters{std::move(opened)}; });
}

table_actor_handle replicated_data::actor() const {
  return registry_ ? (*registry_)->actor() : table_actor_handle{};
}

} // namespace caf_gossip
