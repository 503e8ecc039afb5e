/// Turns messages into the byte stream of a relayed connection, and back.
///
/// A message is a packed `wire::letter` without content, padded to 8 bytes, followed by the
/// content. Frames may split the stream anywhere. Neither class is thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "caf_gossip/wire/letter.hpp"

namespace caf_gossip {

/// A message that is queued for a relayed connection.
class relay_message {
public:
  /// Takes a long `content` from the caller, and copies a short one.
  relay_message(const wire::letter& envelope, std::vector<char>& content);

  /// Appends the next bytes to `payload`, until that has `bytes_max`.
  void write_to(std::vector<char>& payload, std::size_t bytes_max);
  [[nodiscard]] bool is_started() const { return written_ > 0; }
  [[nodiscard]] bool is_written() const { return written_ == header_.size() + content_.size(); }

  /// These two let another connection send a message that is not started.
  [[nodiscard]] wire::letter envelope() const;
  [[nodiscard]] std::vector<char>& content() { return content_; }

private:
  wire::letter envelope_;
  std::vector<std::uint8_t> sender_node_;
  std::vector<char> header_;
  std::vector<char> content_;
  std::size_t written_ = 0;
};

class relay_decoder {
public:
  using receiver = std::function<void(const wire::letter&)>;

  /// A longer content is skipped, and its message is delivered as not whole.
  explicit relay_decoder(std::size_t message_bytes_max) : message_bytes_max_(message_bytes_max) {}

  /// Delivers each message that `payload` completes. Returns false if the stream is malformed;
  /// no call may follow then.
  [[nodiscard]] bool read(std::span<const std::uint8_t> payload, const receiver& deliver);
  [[nodiscard]] bool is_between_messages() const { return header_.empty(); }

private:
  [[nodiscard]] bool read_header(std::span<const std::uint8_t>& payload);

  const std::size_t message_bytes_max_;
  std::vector<std::uint8_t> header_;
  /// Valid if `has_envelope_`. It refers to `header_`.
  wire::letter envelope_;
  bool has_envelope_ = false;
  std::vector<std::uint8_t> content_;
  std::uint64_t missing_bytes_ = 0;
};

} // namespace caf_gossip
