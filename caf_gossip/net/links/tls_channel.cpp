#include "caf_gossip/net/links/tls_channel.hpp"

#include <cassert>
#include <utility>

#include <boost/asio/error.hpp>

namespace caf_gossip::net {

tls_channel::tls_channel(std::unique_ptr<tls_session> session) : session_(std::move(session)) {
  assert(session_->is_open());
  session_->detach_from_socket();
}

expected<std::vector<std::uint8_t>>
tls_channel::encrypt(std::initializer_list<std::span<const std::uint8_t>> parts) {
  const std::lock_guard guard{mutex_};
  for (auto rest : parts)
    while (!rest.empty()) {
      tls_session::failure_code failure;
      rest = rest.subspan(session_->write(rest, failure));
      if (failure)
        return fail(errc::network_error, "TLS has failed: " + session_->explain(failure));
    }
  return session_->take_output();
}

void tls_channel::add_input(std::span<const std::uint8_t> received) {
  const std::lock_guard guard{mutex_};
  session_->add_input(received);
}

expected<std::size_t> tls_channel::decrypt(std::span<std::uint8_t> plaintext) {
  const std::lock_guard guard{mutex_};
  std::size_t size = 0;
  tls_session::failure_code failure;
  while (!failure && size < plaintext.size())
    size += session_->read(plaintext.subspan(size), failure);
  if (failure && failure != boost::asio::error::would_block)
    return fail(errc::network_error, "TLS has failed: " + session_->explain(failure));
  return size;
}

} // namespace caf_gossip::net
