#include "seam/entities/message_signature.hpp"

namespace caf_gossip::compat {

std::string to_text(const caf::actor_system&, const message_signature& signature) {
  std::string text = "(";
  for (std::size_t index = 0; index < std::min(signature.size, signature.values.size()); ++index)
    text.append(index == 0 ? "" : ", ").append(caf::query_type_name(signature.values[index]));
  return text + (signature.size > signature.values.size() ? ", ...)" : ")");
}

bool matches_signature(const caf::actor_system&, const caf::message& content,
                       std::string_view signature) {
  std::string inputs = "(";
  for (std::size_t index = 0; index < content.size(); ++index)
    inputs.append(index == 0 ? "" : ",").append(caf::query_type_name(content.type_at(index)));
  return signature.starts_with(inputs + ") -> ");
}

} // namespace caf_gossip::compat
