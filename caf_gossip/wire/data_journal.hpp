/// The file format of a table's journal: a snapshot, and then the records of later changes.
///
/// Each record has a header of four little-endian fields, and a FlatBuffer padded to 8 bytes:
///
///     magic "CGT1" (4) | bytes of the body (4) | XXH3 of the body (8) | XXH3 of these 16 bytes (8)
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>

#include "caf_gossip/tables/message.hpp"
#include "caf_gossip/wire/codec.hpp"

namespace caf_gossip::wire {

inline constexpr std::size_t journal_header_bytes = 24;

/// Appends a record. A snapshot must start a new file, which replaces the old file only after it is
/// synced. Errors: limit_reached.
[[nodiscard]] expected<void> append_journal_record(bytes& file, const data::journal_record& record);

using record_consumer = std::function<expected<void>(const data::journal_record&)>;

/// Passes each record to `consume`, and returns the bytes that they take. The rest of the file is a
/// torn tail: a bad record after the snapshot, which no valid header follows.
///
/// Errors: those of `consume`, and store_unavailable for any other damage. All that was consumed
/// must then be discarded.
[[nodiscard]] expected<std::size_t> read_journal(std::span<const std::uint8_t> file,
                                                 const record_consumer& consume);

} // namespace caf_gossip::wire
