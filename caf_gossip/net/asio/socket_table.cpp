#include "caf_gossip/net/asio/socket_table.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstddef>
#include <cstring>
#include <optional>
#include <system_error>

namespace caf_gossip::net {

namespace ip = boost::asio::ip;

namespace {

struct listed_endpoint {
  ip::address address;
  std::uint16_t port = 0;
};

/// Removes the text up to the next `separator` from `text`, and returns it.
std::string_view take_until(std::string_view& text, char separator) {
  text.remove_prefix(std::min(text.find_first_not_of(separator), text.size()));
  const auto word = text.substr(0, text.find(separator));
  text.remove_prefix(word.size());
  return word;
}

template <class Number>
std::optional<Number> parse_column(std::string_view text, int base) {
  Number value{};
  const auto [rest, failure] = std::from_chars(text.data(), text.data() + text.size(), value, base);
  const bool is_complete = failure == std::errc{} && rest == text.data() + text.size();
  return is_complete ? std::optional{value} : std::nullopt;
}

/// The kernel prints each four bytes of an address as a hexadecimal number in host byte order.
template <class Address>
std::optional<ip::address> parse_listed_address(std::string_view text) {
  typename Address::bytes_type bytes{};
  if (text.size() != 2 * bytes.size())
    return std::nullopt;
  for (std::size_t offset = 0; offset < bytes.size(); offset += 4) {
    const auto word = parse_column<std::uint32_t>(text.substr(2 * offset, 8), 16);
    if (!word)
      return std::nullopt;
    std::memcpy(&bytes[offset], &*word, 4);
  }
  return without_mapping(Address{bytes});
}

std::optional<listed_endpoint> parse_listed_endpoint(std::string_view text) {
  const auto host = take_until(text, ':');
  const auto port = parse_column<std::uint16_t>(take_until(text, ':'), 16);
  const auto address = host.size() == 8 ? parse_listed_address<ip::address_v4>(host)
                                        : parse_listed_address<ip::address_v6>(host);
  if (!address || !port)
    return std::nullopt;
  return listed_endpoint{*address, *port};
}

bool is_selected(const socket_query& query, const listed_endpoint& local,
                 const listed_endpoint& peer) {
  if (local.port != query.port)
    return false;
  if (peer.port != 0)
    return local.address == query.address && peer.address == query.peer_address
           && peer.port == query.peer_port;
  const bool is_wildcard =
      local.address.is_unspecified() && (local.address.is_v6() || query.address.is_v4());
  return !query.is_connection() && (local.address == query.address || is_wildcard);
}

} // namespace

ip::address without_mapping(const ip::address& address) {
  if (address.is_v6() && address.to_v6().is_v4_mapped())
    return ip::make_address_v4(ip::v4_mapped, address.to_v6());
  return address;
}

std::vector<std::uint32_t> find_socket_users(std::string_view table, const socket_query& query) {
  std::vector<std::uint32_t> users;
  while (!table.empty()) {
    auto line = take_until(table, '\n');
    // Number, local, remote, state, queues, timer, retransmits, user, timeout, inode.
    std::array<std::string_view, 10> columns;
    for (auto& column : columns)
      column = take_until(line, ' ');
    const auto local = parse_listed_endpoint(columns[1]);
    const auto peer = parse_listed_endpoint(columns[2]);
    const auto user = parse_column<std::uint32_t>(columns[7], 10);
    const auto inode = parse_column<std::uint64_t>(columns[9], 10).value_or(0);
    if (local && peer && user && inode != 0 && is_selected(query, *local, *peer))
      users.push_back(*user);
  }
  return users;
}

} // namespace caf_gossip::net
