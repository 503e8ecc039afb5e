#include "caf_gossip/entities/entity_notice.hpp"

#include "caf_gossip/entities/byte_codec.hpp"

namespace caf_gossip::detail {

std::string encode_notice_suffix(const entity_notice& notice) {
  std::string bytes;
  for (const auto* loans : {&notice.borrowed, &notice.granted})
    for (const auto& loan : *loans) {
      bytes.push_back(static_cast<char>(loan.factory));
      bytes.append(loan.problem, 0, loan.problem.find('\0')).push_back('\0');
    }
  for (const auto& key : notice.parked)
    append_text(bytes += 'p', key);
  for (const auto& key : notice.survived)
    append_text(bytes += 's', key);
  return bytes;
}

bool decode_notice_suffix(std::string_view bytes, entity_notice& notice) {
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
  for (byte_reader reader{bytes}; !reader.is_complete();) {
    const auto list = reader.take(1);
    const auto key = reader.text();
    if (reader.has_failed() || (list != "p" && list != "s"))
      return false;
    (list == "p" ? notice.parked : notice.survived).emplace_back(key);
  }
  return true;
}

} // namespace caf_gossip::detail
