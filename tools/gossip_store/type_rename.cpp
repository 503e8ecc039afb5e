#include "tools/gossip_store/type_rename.hpp"

#include <cstddef>
#include <filesystem>
#include <stdexcept>
#include <system_error>

#include "caf_gossip/state/store/key.hpp"

namespace caf_gossip::tools {

row_counts rename_type(const std::string& store, const type_names& names,
                       const step_reporter& report) {
  constexpr std::size_t name_bytes_max = 242; // As in `cluster::entities`.
  for (const auto& name : {names.from, names.to})
    if (name.size() > name_bytes_max || (!check_key(name) && !is_reserved_key(name)))
      throw std::runtime_error{
          "the name of an entity type must have 1 to 242 bytes and no control characters"};
  if (names.from == names.to)
    throw std::runtime_error{"the new name must differ from the old name"};
  std::error_code ignored;
  if (std::filesystem::exists(store, ignored)
      || (store.find('=') == std::string::npos && store.find("://") == std::string::npos))
    return rename_in_sqlite(store, names);
  return rename_in_postgres(store, names, report);
}

} // namespace caf_gossip::tools
