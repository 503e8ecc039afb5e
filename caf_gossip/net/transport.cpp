#include "caf_gossip/net/transport.hpp"

#include <unistd.h>

#include <algorithm>
#include <iterator>

#include "caf_gossip/net/tls/tls_session.hpp"

namespace caf_gossip::net {

namespace {

delta* delta_in(inbound& item) {
  auto* frame = std::get_if<wire::frame>(&item);
  if (frame == nullptr)
    return nullptr;
  auto* plane = std::get_if<membership_payload>(&frame->body);
  return plane == nullptr ? nullptr : std::get_if<delta>(plane);
}

} // namespace

released_socket::released_socket(int descriptor) : descriptor_(descriptor) {}

released_socket::released_socket(int descriptor, std::unique_ptr<tls_session> tls)
    : descriptor_(descriptor), tls_(std::move(tls)) {}

std::unique_ptr<tls_session> released_socket::take_tls() {
  return std::move(tls_);
}

released_socket::~released_socket() {
  if (descriptor_ >= 0)
    ::close(descriptor_);
}

std::vector<inbound> transport::behind_left_over(inbox whose, std::vector<inbound> fresh) {
  if (whose != inbox::membership || left_over_.empty())
    return fresh;
  auto result = std::exchange(left_over_, {});
  std::move(fresh.begin(), fresh.end(), std::back_inserter(result));
  return result;
}

std::vector<std::pair<authority, delta>> transport::poll_deltas() {
  std::vector<std::pair<authority, delta>> deltas;
  std::vector<inbound> others;
  for (auto& item : poll()) {
    if (auto* found = delta_in(item))
      deltas.emplace_back(std::move(std::get<wire::frame>(item).head.sender.address),
                          std::move(*found));
    else
      others.push_back(std::move(item));
  }
  left_over_ = std::move(others);
  return deltas;
}

} // namespace caf_gossip::net
