#include "caf_gossip/entities/placement/host_profile.hpp"

#include <string_view>
#include <tuple>

#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip {

namespace {

template <class Predicate>
const profiled_host* oldest_host(std::span<const profiled_host> hosts, const Predicate& qualifies) {
  const auto rank = [](const profiled_host& host) {
    return std::tuple{!host.is_hosting, host.member.incarnation, std::string_view{host.member.id}};
  };
  const profiled_host* oldest = nullptr;
  for (const auto& host : hosts)
    if (qualifies(host) && (oldest == nullptr || rank(host) < rank(*oldest)))
      oldest = &host;
  return oldest;
}

std::string with_signed_bytes(std::string key_type) {
  for (auto at = key_type.find("uint8"); at != std::string::npos; at = key_type.find("uint8", at))
    key_type.erase(at, 1);
  return key_type;
}

} // namespace

bool key_types_match(const std::string& left, const std::string& right) {
  return left == right || with_signed_bytes(left) == with_signed_bytes(right);
}

bool hosts_agree(const host_profile& left, const host_profile& right) {
  return left.key_type == right.key_type && left.store == right.store
         && left.store_identity == right.store_identity
         && !field_order_conflict(left.field_names, right.field_names, {});
}

const profiled_host* reference_host(std::span<const profiled_host> hosts) {
  const auto* oldest = oldest_host(hosts, [](const auto& host) { return host.is_hosting; });
  if (oldest == nullptr)
    return nullptr;
  const auto* with_store = oldest_host(hosts, [&](const auto& host) {
    return host.profile.key_type == oldest->profile.key_type
           && host.profile.store != store_kind::none
           && !field_order_conflict(host.profile.field_names, oldest->profile.field_names, {});
  });
  return with_store != nullptr ? with_store : oldest;
}

std::string store_text(const host_profile& profile, const host_profile& other) {
  if (profile.store == store_kind::none)
    return "no store";
  return printable(profile.store_name == other.store_name
                       ? profile.store_name + " (" + profile.store_identity + ")"
                       : profile.store_name);
}

bool has_wrong_store(const host_profile& profile, const host_profile& required, bool has_hosted) {
  if (profile.store == store_kind::none)
    return required.store != store_kind::none && !has_hosted;
  return required.store != store_kind::none
         && (profile.store != required.store || profile.store_identity != required.store_identity);
}

std::optional<std::string> exclusion_reason(const host_profile& profile,
                                            const profiled_host& reference) {
  if (hosts_agree(profile, reference.profile))
    return std::nullopt;
  const auto others = ", but according to " + in_quotes(reference.member.id) + " the hosts use ";
  if (profile.key_type != reference.profile.key_type
      && !has_wrong_store(profile, reference.profile, true))
    return "this host gets no shards: its key type is " + printable(profile.key_type) + others
           + printable(reference.profile.key_type) + "; restart it with the same key type";
  if (auto conflict = field_order_conflict(profile.field_names, reference.profile.field_names,
                                           "the host " + in_quotes(reference.member.id)))
    return conflict;
  return "this host gets no shards: it uses " + store_text(profile, reference.profile) + others
         + (profile.store == store_kind::none ? "" : "another store, ")
         + store_text(reference.profile, profile) + "; restart it with the same store"
         + (profile.store_name == reference.profile.store_name
                ? "; hosts on several machines need one database server, such as PostgreSQL"
                : "");
}

} // namespace caf_gossip
