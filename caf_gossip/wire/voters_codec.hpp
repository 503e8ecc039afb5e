/// A voter set in a frame. Internal to this folder.
#pragma once

#include <cstddef>

#include <flatbuffers/flatbuffers.h>

#include "caf_gossip/membership/message.hpp"
#include "frame_generated.h"

namespace caf_gossip::wire {

/// The entries of a set name at most so many holders together, because each takes one byte in the
/// frame, and a hundred in memory.
inline constexpr std::size_t listed_holders_max = std::size_t{1} << 20U;

[[nodiscard]] flatbuffers::Offset<schema::voters_response>
pack_voters(flatbuffers::FlatBufferBuilder& out, const voters_response& response);

/// Reads a verified table, and computes the content digest of its set. Returns false if a name, an
/// address or an index is invalid, or a list is not sorted.
[[nodiscard]] bool unpack_voters(const schema::voters_response& from, voters_response& to);

} // namespace caf_gossip::wire
