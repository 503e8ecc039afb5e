/// The messages and records of replicated tables to bytes and back, as in schemas/data.fbs.
///
/// A decoder verifies the FlatBuffer and then the meaning of each field, so a replica can take all
/// that it returns. The bytes need no alignment.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

#include "caf_gossip/tables/message.hpp"
#include "caf_gossip/wire/codec.hpp"

namespace caf_gossip::wire {

/// Holds each message of a table with the default limits.
inline constexpr std::size_t data_message_bytes_max = std::size_t{1} << 20U;

/// Below the 2 GiB of a FlatBuffer.
inline constexpr std::size_t data_record_bytes_max = std::size_t{1} << 30U;

/// Errors: limit_reached.
[[nodiscard]] expected<bytes> encode_data(const data::message& msg);
[[nodiscard]] expected<bytes> encode_data(const data::journal_record& record);

/// Errors: too_large, malformed, invalid.
[[nodiscard]] tl::expected<data::message, decode_error>
decode_data_message(std::span<const std::uint8_t> input);
[[nodiscard]] tl::expected<data::journal_record, decode_error>
decode_data_record(std::span<const std::uint8_t> input);

} // namespace caf_gossip::wire
