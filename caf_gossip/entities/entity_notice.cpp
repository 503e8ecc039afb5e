#include "caf_gossip/entities/entity_notice.hpp"

namespace caf_gossip::detail {

std::string encode_factory_statuses(const entity_notice& notice) {
  std::string bytes;
  for (const auto* loans : {&notice.borrowed, &notice.granted})
    for (const auto& loan : *loans) {
      bytes.push_back(static_cast<char>(loan.factory));
      bytes.append(loan.problem, 0, loan.problem.find('\0')).push_back('\0');
    }
  return bytes;
}

bool decode_factory_statuses(std::string_view bytes, entity_notice& notice) {
  for (auto* loans : {&notice.borrowed, &notice.granted})
    for (auto& loan : *loans) {
      const auto end = bytes.find('\0', 1);
      if (end == std::string_view::npos)
        return false;
      loan.factory = static_cast<factory_status>(bytes.front());
      if (loan.factory > factory_status::migrating)
        return false;
      loan.problem = bytes.substr(1, end - 1);
      bytes.remove_prefix(end + 1);
    }
  return bytes.empty();
}

} // namespace caf_gossip::detail
