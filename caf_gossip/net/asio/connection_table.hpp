/// All open connections, and which of them is closed when there are too many.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "caf_gossip/net/asio/stranger_limit.hpp"
#include "caf_gossip/net/asio/stream_connection.hpp"
#include "caf_gossip/net/queues/counters.hpp"
#include "caf_gossip/net/tls/certificates.hpp"

namespace caf_gossip::net {

/// Connections by the address that they come from.
///
/// When places are lacking, the address with the most of them loses one. So nobody can push out the
/// connections of others.
class connection_sources {
public:
  using numbers = std::set<std::uint64_t>;

  /// Numbers grow with time.
  void add(std::uint64_t number, const boost::asio::ip::address& from);
  /// Does nothing for a connection that is not here.
  void remove(std::uint64_t number, const boost::asio::ip::address& from);

  [[nodiscard]] std::size_t size() const { return size_; }
  /// Returns the connections from one address.
  [[nodiscard]] const numbers& of(const boost::asio::ip::address& from) const;
  /// Returns those from the address that has the most, the oldest first; nothing when there are
  /// none.
  [[nodiscard]] const numbers& greatest() const;

private:
  std::map<boost::asio::ip::address, numbers> numbers_;
  std::size_t size_ = 0;
};

class connection_table {
public:
  using pointer = std::shared_ptr<stream_connection>;

  connection_table(const transport_config& cfg, const certificates& proofs,
                   stranger_limit& strangers, counters& numbers, stream_listener& events)
      : cfg_(cfg),
        certificates_(proofs),
        strangers_(strangers),
        counters_(numbers),
        events_(events) {}

  /// What a TLS handshake costs of `stranger_bytes_per_second_max`. It takes a signature, which
  /// takes about as long as to decrypt so many bytes.
  static constexpr std::size_t handshake_bytes = std::size_t{32} << 10U;

  /// Takes a connection that another node has opened, or closes it: when there is no room, and when
  /// its address has begun too many handshakes of TLS. A connection that is not allowed stays open
  /// until its first frame, so that the peer learns the reason.
  void accept(stream_connection::socket connected, bool is_allowed);

  /// Takes a connection that this node has opened to `target`.
  pointer opened(stream_connection::socket connected, const authority& target);

  /// Marks a connection that has brought a valid frame. It is not closed to make room for strangers
  /// any more. A sixteenth of all places is kept for those that have to prove themselves yet. When
  /// too many have, one of them is closed:
  /// * the one that has been silent for the longest time, if that is more than `idle_timeout`;
  /// * the most silent one of an address that has more than an eighth of all places, if the address
  ///   of `which` has less than half as many;
  /// * or `which` itself.
  void prove(stream_connection& which);

  /// Bytes have arrived on a connection. Closes it if its address has sent too many without a valid
  /// frame, and returns false then.
  bool may_bring(stream_connection& which, std::size_t bytes);

  /// Closes an accepted connection, and returns false when all are needed. These are not, in this
  /// order:
  /// * the oldest without a valid frame, of the address that has the most of those;
  /// * the one that has been silent for the longest time, if that is more than `idle_timeout`.
  bool make_room();

  /// A connection holds so many bytes of a frame that is not complete. Makes room when all together
  /// hold too many; see `transport_config::partial_bytes_max`.
  void holds(stream_connection& which, std::size_t bytes);

  /// Forgets a connection that has been closed.
  void remove(const stream_connection& which);

  /// Returns nullptr when that connection is not open any more.
  [[nodiscard]] pointer find(std::uint64_t number) const;

  void close_all(const std::string& reason);

private:
  template <class Predicate>
  [[nodiscard]] pointer most_silent(const Predicate& is_meant) const;
  [[nodiscard]] pointer longest_idle() const;
  [[nodiscard]] pointer one_of_a_crowd(const boost::asio::ip::address& newcomer) const;
  [[nodiscard]] pointer greatest_unproven() const;
  pointer add(stream_connection::socket connected, std::optional<authority> target);

  const transport_config& cfg_;
  const certificates& certificates_;
  stranger_limit& strangers_;
  counters& counters_;
  stream_listener& events_;
  std::map<std::uint64_t, pointer> connections_;
  /// Those that others have opened: with a valid frame, and without one yet.
  connection_sources proven_;
  connection_sources unproven_;
  /// Bytes of unfinished frames by connection, and their sum.
  std::map<std::uint64_t, std::size_t> held_;
  std::size_t held_bytes_ = 0;
  /// Numbers are never used again.
  std::uint64_t last_number_ = 0;
};

} // namespace caf_gossip::net
