#include "caf_gossip/entities/host_profile.hpp"

#include <tuple>

#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip {

namespace {

bool yields_to(const profiled_host& self, const profiled_host& other) {
  const bool has_store = self.profile.store != store_kind::none;
  if (self.profile.key_type == other.profile.key_type
      && has_store != (other.profile.store != store_kind::none))
    return !has_store;
  if (self.is_hosting != other.is_hosting)
    return other.is_hosting;
  return std::tie(other.member.incarnation, other.member.id)
         < std::tie(self.member.incarnation, self.member.id);
}

std::string store_text(const host_profile& profile) {
  return profile.store == store_kind::none ? "no store" : printable(profile.store_name);
}

} // namespace

bool hosts_agree(const host_profile& left, const host_profile& right) {
  return left.key_type == right.key_type && left.store == right.store
         && left.store_identity == right.store_identity;
}

std::optional<std::string> exclusion_reason(const profiled_host& self, const profiled_host& other) {
  if (hosts_agree(self.profile, other.profile) || !yields_to(self, other))
    return std::nullopt;
  const auto other_host = "host " + in_quotes(other.member.id);
  if (self.profile.key_type != other.profile.key_type)
    return "this host gets no shards: its key type is " + printable(self.profile.key_type)
           + ", but " + other_host + " uses " + printable(other.profile.key_type)
           + "; restart it with the same key type";
  return "this host gets no shards: it uses " + store_text(self.profile) + ", but " + other_host
         + " uses a different store (" + store_text(other.profile)
         + "); restart it with the same store";
}

} // namespace caf_gossip
