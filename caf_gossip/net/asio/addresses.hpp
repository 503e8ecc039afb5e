/// Questions to the system about hosts: their addresses, those of a service, and the own one.
#pragma once

#include <utility>

#include <boost/asio/ip/address.hpp>

#include <chrono>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "caf_gossip/base/authority.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/net/transport.hpp"

namespace caf_gossip::net {

/// Those of one host, each once.
using addresses = std::vector<boost::asio::ip::address>;

/// Returns the address that a host consists of, nothing if it is a name.
[[nodiscard]] std::optional<boost::asio::ip::address> numeric(const std::string& host);

/// Tells whether an address is valid only together with an interface (fe80::/10).
[[nodiscard]] bool is_link_local(const boost::asio::ip::address& address);

/// Returns the addresses of a host. Blocks for as long as the system tries. Errors:
/// unknown_authority if the name servers say that there is no such host; network_error if they do
/// not answer, or cannot say.
[[nodiscard]] expected<addresses> ask_system(const std::string& host);

/// The same, but unknown_authority means that DNS has responded. The system reports the result of
/// its last source, so a source after DNS in nsswitch.conf turns an outage into "no such host".
[[nodiscard]] expected<addresses> ask_system_for_seed(const std::string& host);

/// Tells whether another source of hosts follows DNS in this text of nsswitch.conf.
[[nodiscard]] bool has_source_after_dns(std::string_view nsswitch);

/// Returns what `look_up` says, or the system if it is empty. Errors: network_error.
[[nodiscard]] expected<addresses> addresses_of(const std::string& host, const host_lookup& look_up);

/// Returns the addresses of a host, numeric ones at once. Blocks for at most `limit`, since the
/// look-up may take much longer when a name server does not answer. Errors: network_error with the
/// system's text, or saying that there was no answer in time.
[[nodiscard]] expected<addresses> resolve_within(const std::string& host,
                                                 std::chrono::milliseconds limit,
                                                 const host_lookup& look_up = {});

/// Returns the address that a node announces if it is bound to `wildcard`, "0.0.0.0" or "::". It is
/// of a family that the node listens on, and the first of:
///
/// 1. the source address of a route to one of `others`, unless that is a loopback route;
/// 2. the source address of the default route;
/// 3. the only address of this host, apart from loopback and link-local addresses;
/// 4. the source address of a loopback route, if `others` names a loopback address.
///
/// Sends nothing. Blocks for at most `limit` while names are looked up. Errors: network_error if
/// there is no such address.
[[nodiscard]] expected<std::string> address_towards(const std::string& wildcard,
                                                    const std::vector<authority>& others,
                                                    std::chrono::milliseconds limit,
                                                    const host_lookup& look_up = {});

/// A host of a service, from an SRV record (RFC 2782).
struct service_host {
  /// Those with the lowest one are to be asked first.
  std::uint16_t priority = 0;
  authority where;

  friend auto operator<=>(const service_host&, const service_host&) = default;
};

/// Returns the hosts of a service. Follows the search list of resolv.conf, as the look-up of a host
/// does. Blocks for as long as the system tries. Errors: unknown_authority if there is no such
/// service; network_error if the name servers do not answer, or cannot say.
[[nodiscard]] expected<std::vector<service_host>> hosts_of_service(const std::string& name);

/// Returns the hosts in a DNS message with SRV records. Nothing for one that cannot be read.
[[nodiscard]] std::vector<service_host> srv_targets(std::span<const std::uint8_t> message);

} // namespace caf_gossip::net
