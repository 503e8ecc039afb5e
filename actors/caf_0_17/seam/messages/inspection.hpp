/// For an `inspect` that does more than list fields, with CAF 0.17.
#pragma once

#include <cstddef>
#include <type_traits>

#include <caf/error.hpp>
#include <caf/sec.hpp>

namespace caf_gossip::compat {

/// Writes or reads bytes without a length.
template <class Inspector>
[[nodiscard]] caf::error apply_raw(Inspector& inspector, void* bytes, std::size_t size) {
  return inspector.apply_raw(size, bytes);
}

template <class Inspector>
[[nodiscard]] caf::error to_inspect_result(Inspector&, caf::error failure) {
  return failure;
}

} // namespace caf_gossip::compat
