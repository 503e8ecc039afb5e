// Translates the signatures of typed actors into the form that CAF 0.17 gives them.
#include <cstddef>
#include <string>
#include <string_view>

#include "actors/caf_1/cluster/serialization/message_layout.hpp"
#include "caf_gossip/actor_directory.hpp"

namespace caf_gossip {

namespace {

/// Translates each name of a list that commas separate. Template arguments have commas too.
std::string wire_names_in(std::string_view list) {
  std::string names;
  std::size_t begin = 0;
  int depth = 0;
  for (std::size_t end = 0; end <= list.size(); ++end) {
    const char next = end < list.size() ? list[end] : ',';
    depth += (next == '<' ? 1 : 0) - (next == '>' ? 1 : 0);
    if (next != ',' || (depth > 0 && end < list.size()))
      continue;
    names.append(begin == 0 ? "" : ",");
    names.append(compat::wire_name_of(list.substr(begin, end - begin)));
    begin = end + 1;
  }
  return names;
}

} // namespace

actor_interface portable_interface(actor_interface interface) {
  constexpr std::string_view arrow = ") -> (";
  actor_interface result;
  for (const std::string_view text : interface) {
    const auto middle = text.find(arrow);
    if (!text.starts_with('(') || !text.ends_with(')') || middle == std::string_view::npos) {
      result.emplace(text);
      continue;
    }
    const auto outputs = text.substr(middle + arrow.size());
    result.insert("caf::replies_to<" + wire_names_in(text.substr(1, middle - 1)) + ">::with<"
                  + wire_names_in(outputs.substr(0, outputs.size() - 1)) + ">");
  }
  return result;
}

} // namespace caf_gossip
