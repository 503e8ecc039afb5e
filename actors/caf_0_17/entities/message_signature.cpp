#include "seam/entities/message_signature.hpp"

#include <caf/actor_system.hpp>
#include <caf/detail/pretty_type_name.hpp>
#include <caf/uniform_type_info_map.hpp>

namespace caf_gossip::compat {

namespace {

std::string signature_part(const caf::actor_system& sys, std::uint16_t number,
                           message_signature::type_or_atom value) {
  if (number == caf::type_nr<caf::atom_value>::value)
    return "'" + caf::to_string(value.atom) + "'";
  const auto& name = sys.types().portable_name(number, value.type);
  if (name == sys.types().default_type_name() && value.type != nullptr)
    return caf::detail::pretty_type_name(*value.type);
  return name.starts_with('@') ? name.substr(1) : name;
}

} // namespace

std::string to_text(const caf::actor_system& sys, const message_signature& signature) {
  std::string text = "(";
  for (std::size_t index = 0; index < std::min(signature.size, signature.values.size()); ++index)
    text.append(index == 0 ? "" : ", ")
        .append(signature_part(sys, signature.numbers[index], signature.values[index]));
  return text + (signature.size > signature.values.size() ? ", ...)" : ")");
}

bool matches_signature(const caf::actor_system& sys, const caf::message& content,
                       std::string_view signature) {
  const auto consume = [&signature](std::string_view prefix) {
    const bool is_found = signature.starts_with(prefix);
    signature.remove_prefix(is_found ? prefix.size() : 0);
    return is_found;
  };
  if (!consume("caf::replies_to<"))
    return false;
  for (std::size_t index = 0; index < content.size(); ++index) {
    const char* const separator = index + 1 < content.size() ? "," : ">::with<";
    if (!consume(sys.types().portable_name(content.type(index)) + separator)
        && !(content.match_element<caf::atom_value>(index)
             && consume(caf::to_string(content.get_as<caf::atom_value>(index)) + separator)))
      return false;
  }
  return !content.empty();
}

} // namespace caf_gossip::compat
