/// Tells the fields of `added_in` which version an inspector writes or reads.
#pragma once

#include <cstdint>

#include "caf_gossip/added_field.hpp"

namespace caf_gossip {

/// While it exists, `inspector` follows `pass` on this thread. Other inspectors see all fields, and
/// so does `inspector` if `pass` is null.
class field_pass_scope {
public:
  field_pass_scope(const void* inspector, detail::field_pass* pass);
  ~field_pass_scope();
  field_pass_scope(const field_pass_scope&) = delete;
  field_pass_scope& operator=(const field_pass_scope&) = delete;

  [[nodiscard]] detail::field_pass* pass_of(const void* inspector) const {
    return inspector == inspector_ ? pass_ : nullptr;
  }

private:
  const void* inspector_;
  detail::field_pass* pass_;
  const field_pass_scope* outer_;
};

/// Does any type of this program have a field that was added in this version?
[[nodiscard]] bool is_field_version(std::uint32_t version);
/// The highest such version, or 0.
[[nodiscard]] std::uint32_t highest_field_version();

} // namespace caf_gossip
