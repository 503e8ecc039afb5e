/// One message between two nodes: an envelope and one payload of either plane.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "caf_gossip/base/envelope.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/membership/message.hpp"
#include "caf_gossip/state/message.hpp"

namespace caf_gossip::wire {

/// Tells a peer that its frame was not understood or not for us. Never answered.
struct reject {
  errc reason = errc::none;
  std::string text;

  friend bool operator==(const reject&, const reject&) = default;
};

/// Asks for a stream for the messages of actors (letter.hpp), or agrees to it.
struct link_hello {
  /// The keys of the records rotate. This release always rotates, but 0.8.0 needs the bit.
  static constexpr std::uint8_t rekeying = 1;
  /// If the hellos travel over TLS, so do the records. Only 0.8.0 needs this bit, too.
  static constexpr std::uint8_t tls = 2;
  /// Inside TLS the records are not encrypted a second time.
  static constexpr std::uint8_t tls_only = 4;
  /// Asks a node of 0.8.0 to send the fields of errors as a number, as later releases always do.
  static constexpr std::uint8_t error_fields = 16;

  /// An X25519 key for this stream alone.
  std::array<std::uint8_t, 32> key{};
  /// The caller is no member.
  bool is_client = false;
  /// Of a node that signs (node_signatures.hpp). At most `attribute_bytes_max`, as a member's.
  std::string introduction{};
  /// The bits above: what the caller supports, or in the answer what both nodes use.
  std::uint8_t features = 0;

  friend bool operator==(const link_hello&, const link_hello&) = default;
};

/// Carries a message of a replicated table, which the tables' own thread decodes.
struct table_message {
  std::vector<std::uint8_t> content;

  friend bool operator==(const table_message&, const table_message&) = default;
};

using payload = std::variant<membership_payload, state_payload, reject, link_hello, table_message>;

struct frame {
  envelope head;
  payload body;

  friend bool operator==(const frame&, const frame&) = default;
};

} // namespace caf_gossip::wire
