/// The commands of gossipctl that list, show and delete single entities.
#pragma once

#include <string>

#include "tools/gossipctl/client.hpp"

namespace caf_gossip::tools {

struct entity_arguments {
  std::string type;
  std::string id;
  /// The cursor of an earlier listing.
  std::string after;
  /// 0 = all ids.
  unsigned limit = 0;
};

/// These throw what `node::ask` throws.
void list_entities(const node& at, const entity_arguments& arguments);
void show_entity(const node& at, const entity_arguments& arguments);
void delete_entity(const node& at, const entity_arguments& arguments);

} // namespace caf_gossip::tools
