#include "caf_gossip/net/asio/addresses.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/udp.hpp>

#include <arpa/nameser.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <resolv.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <future>
#include <memory>
#include <sstream>
#include <system_error>
#include <thread>

#include "caf_gossip/base/text/lines.hpp"
#include "caf_gossip/net/asio/cloexec.hpp"
#include "caf_gossip/net/text_file.hpp"

namespace caf_gossip::net {

namespace {

namespace asio = boost::asio;

struct free_list {
  void operator()(addrinfo* list) const { freeaddrinfo(list); }
};

asio::ip::address to_address(const sockaddr* from) {
  if (from->sa_family == AF_INET) {
    const auto* v4 = reinterpret_cast<const sockaddr_in*>(from);
    return asio::ip::address_v4{ntohl(v4->sin_addr.s_addr)};
  }
  const auto* v6 = reinterpret_cast<const sockaddr_in6*>(from);
  asio::ip::address_v6::bytes_type bytes;
  std::copy(std::begin(v6->sin6_addr.s6_addr), std::end(v6->sin6_addr.s6_addr), bytes.begin());
  return asio::ip::address_v6{bytes, v6->sin6_scope_id};
}

void add(addresses& to, const asio::ip::address& one) {
  if (std::find(to.begin(), to.end(), one) == to.end())
    to.push_back(one);
}

/// Returns the response of DNS, which is empty if the name has no record of this type. Repeats the
/// query over TCP if the response was truncated. Errors: network_error during an outage.
expected<std::vector<std::uint8_t>> query_dns(const std::string& name, ns_type type) {
  std::vector<std::uint8_t> message(NS_MAXMSG);
  const int size = ::res_search(name.c_str(), ns_c_in, type, message.data(), NS_MAXMSG);
  if (size < 0 && h_errno != HOST_NOT_FOUND && h_errno != NO_DATA)
    return fail(errc::network_error, "cannot resolve '" + name + "': " + ::hstrerror(h_errno));
  message.resize(static_cast<std::size_t>(std::clamp(size, 0, NS_MAXMSG)));
  return message;
}

} // namespace

std::optional<asio::ip::address> numeric(const std::string& host) {
  boost::system::error_code failure;
  const auto result = asio::ip::make_address(host, failure);
  return failure ? std::nullopt : std::optional{result};
}

bool is_link_local(const asio::ip::address& address) {
  return address.is_v6() && address.to_v6().is_link_local();
}

expected<addresses> ask_system(const std::string& host) {
  addrinfo hints{};
  hints.ai_family = AF_UNSPEC;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* first = nullptr;
  const int failure = getaddrinfo(host.c_str(), nullptr, &hints, &first);
  const std::unique_ptr<addrinfo, free_list> list{first};
  const bool is_unknown = failure == EAI_NONAME || failure == EAI_NODATA;
  if (failure != 0)
    return fail(is_unknown ? errc::unknown_authority : errc::network_error,
                "cannot resolve '" + host + "': " + gai_strerror(failure));
  addresses result;
  for (const auto* item = list.get(); item != nullptr; item = item->ai_next)
    if (item->ai_family == AF_INET || item->ai_family == AF_INET6)
      add(result, to_address(item->ai_addr));
  if (result.empty())
    return fail(errc::unknown_authority, "cannot resolve '" + host + "': no address");
  return result;
}

expected<addresses> ask_system_for_seed(const std::string& host) {
  auto found = ask_system(host);
  if (found || found.error().code != errc::unknown_authority
      || !has_source_after_dns(read_text_file("/etc/nsswitch.conf").value_or("")))
    return found;
  for (const auto type : {ns_t_a, ns_t_aaaa}) {
    const auto response = query_dns(host, type);
    if (!response)
      return tl::unexpected{response.error()};
    if (!response->empty()) // The outage has just ended, and the next lookup has the addresses.
      return fail(errc::network_error, found.error().text + ", although DNS has the name");
  }
  return found;
}

bool has_source_after_dns(std::string_view nsswitch) {
  bool has_dns = false;
  bool is_dns_last = false;
  for (const auto& line : lines_of(nsswitch)) {
    const auto text = without_comment(line.text);
    const auto colon = text.find(':');
    if (colon == std::string_view::npos || trimmed(text.substr(0, colon)) != "hosts")
      continue;
    std::string sources{text.substr(colon + 1)};
    std::ranges::replace(sources, '[', ' ');
    std::istringstream words{sources};
    for (std::string word; words >> word;) {
      if (word.find_first_of("=]") != std::string::npos) // An action: [NOTFOUND=return].
        continue;
      is_dns_last = word == "dns" || word == "resolve";
      has_dns = has_dns || is_dns_last;
    }
  }
  return has_dns && !is_dns_last;
}

expected<addresses> addresses_of(const std::string& host, const host_lookup& look_up) {
  if (!look_up)
    return ask_system(host).map_error([](error why) {
      why.code = errc::network_error;
      return why;
    });
  return look_up(host).and_then([&](const auto& found) -> expected<addresses> {
    addresses result;
    for (const auto& one : found)
      if (const auto address = numeric(one))
        add(result, *address);
    if (result.empty())
      return fail(errc::network_error, "cannot resolve '" + host + "': no address");
    return result;
  });
}

expected<addresses> resolve_within(const std::string& host, std::chrono::milliseconds limit,
                                   const host_lookup& look_up) {
  if (const auto address = numeric(host))
    return addresses{*address};
  try {
    // The thread is left behind when it takes longer, so it has copies of everything.
    std::packaged_task<expected<addresses>()> job{[=] { return addresses_of(host, look_up); }};
    auto found = job.get_future();
    std::thread{std::move(job)}.detach();
    if (found.wait_for(limit) == std::future_status::ready)
      return found.get();
  } catch (const std::system_error& failure) {
    return fail(errc::network_error, "cannot resolve '" + host + "': no thread: " + failure.what());
  }
  return fail(errc::network_error, "cannot resolve '" + host + "': no response within "
                                       + std::to_string(limit.count()) + " ms");
}

// -- this host ----------------------------------------------------------------------------------

namespace {

/// Addresses for documentation (RFC 5737, RFC 3849), which the default routes lead to.
constexpr std::array internet{"192.0.2.1", "2001:db8::1"};
/// Any port will do to look up a route.
constexpr std::uint16_t discard_port = 9;

/// A datagram socket that is connected has the address that it would send from.
std::optional<asio::ip::address> source_for(const asio::ip::address& address) {
  const asio::ip::udp::endpoint target{address, discard_port};
  asio::io_context io;
  asio::ip::udp::socket socket{io};
  auto failure = open_cloexec(socket, target.protocol());
  if (!failure)
    socket.connect(target, failure);
  const auto own = failure ? asio::ip::udp::endpoint{} : socket.local_endpoint(failure);
  if (failure || own.address().is_unspecified())
    return std::nullopt;
  return own.address();
}

/// Returns the address of this family if the running interfaces have exactly one, apart from
/// loopback and link-local addresses.
std::optional<asio::ip::address> only_address(sa_family_t family) {
  ifaddrs* first = nullptr;
  if (::getifaddrs(&first) != 0)
    return std::nullopt;
  const std::unique_ptr<ifaddrs, decltype(&::freeifaddrs)> list{first, ::freeifaddrs};
  addresses found;
  for (const auto* item = list.get(); item != nullptr; item = item->ifa_next) {
    if (item->ifa_addr == nullptr || item->ifa_addr->sa_family != family
        || (item->ifa_flags & IFF_RUNNING) == 0)
      continue;
    if (const auto own = to_address(item->ifa_addr); !own.is_loopback() && !is_link_local(own))
      add(found, own);
  }
  return found.size() == 1 ? std::optional{found.front()} : std::nullopt;
}

} // namespace

expected<std::string> address_towards(const std::string& wildcard,
                                      const std::vector<authority>& others,
                                      std::chrono::milliseconds limit, const host_lookup& look_up) {
  const bool has_ipv6 = wildcard.find(':') != std::string::npos;
  std::vector<std::string> targets;
  targets.reserve(others.size() + internet.size());
  for (const auto& other : others)
    targets.push_back(other.host);
  targets.insert(targets.end(), internet.begin(), internet.end());
  using clock = std::chrono::steady_clock;
  const auto end = clock::now() + limit;
  std::optional<asio::ip::address> loopback;
  for (const auto& target : targets) {
    const auto left = std::max(end - clock::now(), duration{});
    const auto found = resolve_within(
        target, std::chrono::duration_cast<std::chrono::milliseconds>(left), look_up);
    for (const auto& address : found.value_or(addresses{})) {
      const auto own = address.is_v4() || has_ipv6 ? source_for(address) : std::nullopt;
      // A host may know its own name by addresses that other hosts do not use: 127.0.1.1, fe80::1.
      if (!own || (is_link_local(*own) && !(is_link_local(address) && numeric(target))))
        continue;
      if (!own->is_loopback())
        return own->to_string();
      if (!loopback && is_loopback(target))
        loopback = own;
    }
  }
  for (const auto& own :
       {only_address(AF_INET), has_ipv6 ? only_address(AF_INET6) : std::nullopt, loopback})
    if (own)
      return own->to_string();
  return fail(errc::network_error, "this host has no route to other hosts");
}

// -- services ------------------------------------------------------------------------------------

expected<std::vector<service_host>> hosts_of_service(const std::string& name) {
  auto result = query_dns(name, ns_t_srv).map(srv_targets);
  if (result && result->empty())
    return fail(errc::unknown_authority,
                "cannot resolve '" + name + "': no SRV record names a host");
  return result;
}

std::vector<service_host> srv_targets(std::span<const std::uint8_t> message) {
  constexpr std::size_t number_bytes = NS_INT16SZ;
  constexpr auto head_bytes = 3 * number_bytes; // priority, weight, port
  ns_msg parsed{};
  std::vector<service_host> result;
  if (::ns_initparse(message.data(), static_cast<int>(message.size()), &parsed) != 0)
    return result;
  for (int i = 0; i < ns_msg_count(parsed, ns_s_an); ++i) {
    ns_rr record{};
    if (::ns_parserr(&parsed, ns_s_an, i, &record) != 0)
      return result;
    if (ns_rr_type(record) != ns_t_srv || ns_rr_rdlen(record) <= head_bytes)
      continue;
    std::array<char, NS_MAXDNAME> host{};
    const auto* const data = ns_rr_rdata(record);
    if (::dn_expand(ns_msg_base(parsed), ns_msg_end(parsed), data + head_bytes, host.data(),
                    static_cast<int>(host.size()))
        <= 0)
      continue;
    const authority where{host.data(),
                          static_cast<std::uint16_t>(ns_get16(data + 2 * number_bytes))};
    // The root of all names stands for "no such service"; it is read as an empty name.
    if (is_reachable(where))
      result.push_back({static_cast<std::uint16_t>(ns_get16(data)), where});
  }
  return result;
}

} // namespace caf_gossip::net
