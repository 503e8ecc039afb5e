/// What a writer has to know about the types of a message. CAF 0.17 hashes the C++ name of each
/// registered type to find its name on the wire, so each thread caches some summaries.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include <caf/error.hpp>
#include <caf/fwd.hpp>

namespace caf_gossip {

struct type_summary {
  /// Such as "@<>+@i32+order". Valid until this thread summarizes another message.
  std::string_view names;
  /// False if no value can be a `std::vector` of the program.
  bool may_have_vector = false;
};

/// `table_id` is that of a `message_types::trace` of this system, or 0 to bypass the cache. The
/// names may refer to `storage`. Errors: `unknown_type`, also for nested messages, whose errors CAF
/// forgets.
[[nodiscard]] caf::error summarize_types(const caf::actor_system& sys, std::uint64_t table_id,
                                         const caf::type_erased_tuple& values, std::string& storage,
                                         type_summary& summary);

} // namespace caf_gossip
