#include "caf_gossip/net/asio/bound_port.hpp"

namespace caf_gossip::net {

expected<std::uint16_t> bound_port::open(const authority& where, const addresses& all) {
  return open_everywhere(where, all,
                         {[this](const auto& at, auto& port) { return open_at(at, port); },
                          [this] {
                            listeners_.clear();
                            datagrams_.clear();
                          }});
}

boost::system::error_code bound_port::open_at(const boost::asio::ip::address& where,
                                              std::uint16_t& port) {
  auto& streams = listeners_.emplace_back(io_);
  auto failure = streams.open({where, port});
  if (!failure) {
    const auto chosen = streams.bound().port();
    failure = datagrams_.emplace_back(io_, events_).open({where, chosen});
    if (!failure)
      port = chosen;
    else
      datagrams_.pop_back();
  }
  if (failure)
    listeners_.pop_back();
  return failure;
}

std::vector<bound_port::tcp::endpoint> bound_port::bound() const {
  std::vector<tcp::endpoint> endpoints;
  endpoints.reserve(listeners_.size());
  for (const auto& streams : listeners_)
    endpoints.push_back(streams.bound());
  return endpoints;
}

void bound_port::start(const std::function<void(tcp::socket)>& accepted,
                       const std::function<void()>& exhausted) {
  for (auto& one : listeners_)
    one.start(accepted, exhausted);
  for (auto& one : datagrams_)
    one.start();
}

bool bound_port::send_datagram(queued_frame& what, const boost::asio::ip::address& to) {
  const auto fits = [&](const auto& one) { return one.is_loopback() == to.is_loopback(); };
  datagram_socket* best = nullptr;
  for (auto& one : datagrams_)
    if (one.reachable(to) && (best == nullptr || (fits(one) && !fits(*best))))
      best = &one;
  if (best == nullptr)
    return false;
  const auto port = what.target.port;
  best->send(std::move(what), {*best->reachable(to), port});
  return true;
}

void bound_port::close() {
  for (auto& one : listeners_)
    one.close();
  for (auto& one : datagrams_)
    one.close();
}

} // namespace caf_gossip::net
