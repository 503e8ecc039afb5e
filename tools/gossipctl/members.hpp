/// The commands of gossipctl for the member list and for labels.
#pragma once

#include <string>
#include <vector>

#include "tools/gossipctl/client.hpp"

namespace caf_gossip::tools {

struct member_filter {
  /// "KEY=VALUE" each; a member must have all.
  std::vector<std::string> labels;
  /// Empty = any.
  std::string role;
  /// Keeps only the oldest of the members that match.
  bool only_oldest = false;
};

/// All throw what `node::ask` throws.
void list_members(const node& at, const member_filter& filter);
void show_labels(const node& at);
/// `action` is "set" with "KEY=VALUE" arguments, or "remove" with keys.
void change_labels(const node& at, const std::string& action,
                   const std::vector<std::string>& arguments);

} // namespace caf_gossip::tools
