#include "caf_gossip/base/member_ref.hpp"

#include <algorithm>
#include <string_view>

#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip {

bool is_valid_node_id(const node_id& id) {
  return !id.empty() && id.size() <= node_id_bytes_max
         && std::none_of(id.begin(), id.end(), is_control);
}

bool is_usable_node_id(const node_id& id) {
  std::string_view rest = id;
  while (const auto letter = take_character(rest))
    if (is_control_character(*letter))
      return false;
  return rest.empty() && is_valid_node_id(id) && id != "." && id != "..";
}

std::string to_string(const member_ref& who) {
  return who.id + "#" + std::to_string(who.incarnation) + "@" + to_string(who.address);
}

} // namespace caf_gossip
