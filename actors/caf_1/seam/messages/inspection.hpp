/// For an `inspect` that does more than list fields, with CAF 1.x. The header for 0.17 has the
/// comments.
#pragma once

#include <cstddef>
#include <utility>

#include <caf/error.hpp>
#include <caf/sec.hpp>
#include <caf/span.hpp>

namespace caf_gossip::compat {

template <class Inspector>
[[nodiscard]] caf::error apply_raw(Inspector& inspector, void* bytes, std::size_t size) {
  const bool has_succeeded = inspector.value(caf::make_span(static_cast<std::byte*>(bytes), size));
  return has_succeeded ? caf::error{} : caf::error{caf::sec::end_of_stream};
}

template <class Inspector>
[[nodiscard]] bool to_inspect_result(Inspector& inspector, caf::error failure) {
  const bool has_succeeded = !failure;
  if (!has_succeeded)
    inspector.set_error(std::move(failure));
  return has_succeeded;
}

} // namespace caf_gossip::compat
