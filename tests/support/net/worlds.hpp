/// The implementations of the transport, behind one face for tests that run on all of them.
#pragma once

#include <chrono>
#include <memory>
#include <tuple>
#include <utility>

#include "caf_gossip/net/asio_transport.hpp"
#include "caf_gossip/net/memory_transport.hpp"
#include "tests/support/net/certificates.hpp"
#include "tests/support/net/eventually.hpp"
#include "tests/support/net/frames.hpp"
#include "tests/support/net/key_file.hpp"
#include "tests/support/net/raw_socket.hpp"

namespace caf_gossip::test {

class memory_world {
public:
  std::unique_ptr<net::transport> make(net::transport_config cfg = patient_config()) {
    return std::make_unique<net::memory_transport>(network_, std::move(cfg));
  }

  /// A peer that can be sent to and takes nothing.
  authority stalled() {
    const authority where{"10.0.0.9", 9};
    network_.stall(where);
    return where;
  }

  /// A peer that takes everything and answers nothing.
  authority silent() {
    silent_ = make();
    return silent_->start(any_port).value();
  }

  authority unbound() { return {"10.0.0.8", 8}; }

  /// A host that nothing from `self` gets to.
  authority unreachable(const authority& self) {
    const authority where{"10.0.0.7", 7};
    network_.cut(self, where);
    return where;
  }

  /// Lets time pass until `holds`.
  template <class Predicate>
  bool until(Predicate holds) {
    for (int i = 0; i < 10000; ++i) {
      if (holds())
        return true;
      network_.advance(network_.now() + std::chrono::milliseconds{1});
    }
    return false;
  }

  [[nodiscard]] time_point now() const { return network_.now(); }

private:
  net::memory_network network_;
  std::unique_ptr<net::transport> silent_;
};

class asio_world {
public:
  std::unique_ptr<net::transport> make(net::transport_config cfg = patient_config()) {
    return std::make_unique<net::asio_transport>(std::move(cfg));
  }

  authority stalled() { return black_hole_.bound(); }

  authority silent() { return black_hole_.bound(); }

  authority unbound() { return raw_socket::reserved_address(); }

  authority unreachable(const authority&) { return full_.bound(); }

  template <class Predicate>
  bool until(Predicate holds) {
    return eventually(holds);
  }

  [[nodiscard]] time_point now() const { return std::chrono::steady_clock::now(); }

private:
  /// The kernel completes the connection and buffers a little; nobody reads.
  raw_socket black_hole_ = raw_socket::listening();
  full_listener full_;
};

/// The same with keys: whatever holds for plain frames holds for sealed ones.
class sealed_world : public asio_world {
public:
  std::unique_ptr<net::transport> make(net::transport_config cfg = patient_config()) {
    cfg.keyring_file = keys_.path();
    cfg.stranger_bytes_per_second_max = 0; // the frames of these tests name no receiver
    return asio_world::make(std::move(cfg));
  }

private:
  key_file keys_;
};

/// The same over TLS.
class certified_world : public sealed_world {
public:
  std::unique_ptr<net::transport> make(net::transport_config cfg = patient_config()) {
    static const certificate_authority authority;
    static const auto files = authority.issue("node", "IP:127.0.0.1,DNS:node-a.example.org");
    cfg.certificates = files;
    return sealed_world::make(std::move(cfg));
  }

  /// To send a frame takes a handshake, so that somebody has to answer.
  caf_gossip::authority silent() {
    silent_ = make();
    return silent_->start(any_port).value();
  }

private:
  std::unique_ptr<net::transport> silent_;
};

using worlds = std::tuple<memory_world, asio_world, sealed_world, certified_world>;

template <class World>
struct three_nodes {
  World world;
  std::unique_ptr<net::transport> a = world.make();
  std::unique_ptr<net::transport> b = world.make();
  std::unique_ptr<net::transport> c = world.make();
  authority at_a = a->start(any_port).value();
  authority at_b = b->start(any_port).value();
  authority at_c = c->start(any_port).value();
};

} // namespace caf_gossip::test
