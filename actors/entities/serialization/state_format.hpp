/// Saves and loads the states of one C++ type. Whatever it saves, it loads exactly.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "actors/entities/serialization/state_codec.hpp"
#include "caf_gossip/added_field.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/detail/state_class.hpp"

namespace caf_gossip {

/// What it means that a type has written nothing.
enum class empty_bytes : std::uint8_t { are_a_deletion, are_a_value };

/// Immutable, so any thread may use it. Only `write` throws. All errors are invalid_argument.
/// A `pass` selects the fields of one version; without it, the bytes have all fields.
class state_format {
public:
  explicit state_format(const state_class& operations) : operations_(&operations) {}

  [[nodiscard]] bool has_type_of(const state_format& other) const;
  /// Are these the bytes of equal states? It may miss that for unordered containers.
  [[nodiscard]] bool are_equal(std::string_view converted, std::string_view original,
                               detail::field_pass* pass = nullptr) const;

  /// Lets any serializer see the state. It may throw.
  caf::error write(caf::serializer& sink, void* state) const {
    return operations_->write(sink, state);
  }
  [[nodiscard]] expected<saved_value> save(void* state, detail::field_pass* pass = nullptr) const;
  /// Saves in the lowest version from `version` on that omits only fields with their defaults.
  [[nodiscard]] expected<state_view> save_from(std::uint32_t version, void* state,
                                               empty_bytes meaning,
                                               std::vector<char>& buffer) const;
  /// `state` is newly constructed. After an error its value is unspecified.
  [[nodiscard]] expected<void> load(void* state, std::string_view bytes, std::uint64_t fingerprint,
                                    detail::field_pass* pass = nullptr) const;
  [[nodiscard]] expected<std::shared_ptr<void>>
  load(std::string_view bytes, std::uint64_t fingerprint, detail::field_pass* pass = nullptr) const;
  /// Returns null for a type without a default constructor.
  [[nodiscard]] expected<std::shared_ptr<void>> construct() const;
  [[nodiscard]] bool is_constant() const { return operations_->is_constant; }

private:
  [[nodiscard]] expected<saved_view> save(void* state, detail::field_pass* pass,
                                          std::vector<char>& buffer) const;

  const state_class* operations_;
};

} // namespace caf_gossip
