/// What a node remembers from one run to the next.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "caf_gossip/base/authority.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/member_ref.hpp"

namespace caf_gossip {

/// The key of another node.
struct saved_key {
  /// 64 hexadecimal digits.
  std::string digits;
  /// When this node found that the other one is no member any more, in milliseconds since 1970;
  /// 0 = it was one.
  std::uint64_t gone_since = 0;

  friend bool operator==(const saved_key&, const saved_key&) = default;
};

struct saved_node {
  std::string cluster_name;
  node_id id;
  /// The highest incarnation that this node has had; the next run takes a greater one.
  std::uint64_t incarnation = 0;
  /// Other members and where they were last, those first that have run for the longest time.
  /// Without incarnations. Files that have no names are read too.
  std::vector<member_ref> members;
  /// Empty where members do not sign.
  std::map<node_id, saved_key> keys{};
  /// The fingerprint of the machine that has saved this (`net::this_machine`); may be empty.
  std::string machine{};

  friend bool operator==(const saved_node&, const saved_node&) = default;
};

/// Returns the node as JSON, which people can read.
[[nodiscard]] std::string to_text(const saved_node& what);

/// Errors: invalid_argument, saying what is wrong with the text.
[[nodiscard]] expected<saved_node> parse_saved_node(std::string_view text);

} // namespace caf_gossip
