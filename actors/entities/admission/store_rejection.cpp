#include "actors/entities/admission/store_rejection.hpp"

#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "actors/stores/inbox_admin.hpp"
#include "actors/stores/store_backend.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/detail/batching_store.hpp"

namespace caf_gossip {

namespace {

/// Starts the value of a record, so that an operator can select it in SQL.
constexpr std::string_view rejection_prefix = "rejected in favor of ";

/// No entity type contains a tab.
std::string rejection_row(const std::string& type) {
  return "caf.rejected\t" + type;
}

std::shared_ptr<detail::inbox_admin> built_in_tables(conditional_store& store) {
  auto* const built_in = store_traits::of(&store).batching;
  return built_in != nullptr ? built_in->inboxes() : nullptr;
}

expected<bool> has_any_entity(conditional_store& store, const std::string& type) {
  return built_in_tables(store)->list_entity_types().and_then(
      [&](std::vector<std::string> types) -> expected<bool> {
        types.push_back(type); // Imported rows have no key type yet.
        for (const auto& name : types)
          if (const auto keys = store.list_keys(name, std::nullopt, 1); !keys || !keys->empty())
            return keys.map([](const auto&) { return true; });
        return false;
      });
}

} // namespace

expected<void> record_rejection(conditional_store& store, const std::string& type,
                                const std::string& required) {
  if (!built_in_tables(store))
    return {};
  return has_any_entity(store, type).and_then([&](bool is_used) -> expected<void> {
    if (is_used)
      return {};
    return store.record_key_type(rejection_row(type), std::string{rejection_prefix} + required)
        .map([](const std::string&) {});
  });
}

expected<void> check_not_rejected(conditional_store& store, const std::string& type) {
  if (!built_in_tables(store))
    return {};
  const auto record = store.load_key_type(rejection_row(type));
  if (!record || !*record)
    return record.map([](const auto&) {});
  return has_any_entity(store, type).and_then([&](bool is_used) -> expected<void> {
    if (is_used)
      return {};
    // SQLite's LIKE matches no BLOB, and `|| ''` is a conversion that PostgreSQL accepts too.
    return fail(errc::invalid_config,
                "this host gets no shards: " + printable(store.description())
                    + " is empty, and was " + without_controls(**record)
                    + "; restart the host with that store, or accept the empty store with the SQL "
                      "statement: DELETE FROM caf_gossip_key_types WHERE key_type || '' LIKE '"
                    + std::string{rejection_prefix} + "%'");
  });
}

} // namespace caf_gossip
