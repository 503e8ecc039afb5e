/// Saves and loads the states of one C++ type. Whatever it saves, it loads exactly.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/fingerprint.hpp"
#include "caf_gossip/state_class.hpp"

namespace caf_gossip {

/// Immutable, so any thread may use it. Only `write` throws. All errors are invalid_argument.
class state_format {
public:
  /// Constructs and inspects one state.
  explicit state_format(const state_class& operations);

  [[nodiscard]] const type_structure& structure() const { return structure_; }
  [[nodiscard]] bool has_type_of(const state_format& other) const;
  /// An unknown fingerprint fits every type.
  [[nodiscard]] bool fits(std::uint64_t fingerprint) const;
  /// Are these the bytes of equal states? It may miss that for unordered containers.
  [[nodiscard]] bool are_equal(std::string_view converted, std::string_view original) const;

  /// Lets any serializer see the state. It may throw.
  caf::error write(caf::serializer& sink, void* state) const {
    return operations_->write(sink, state);
  }
  [[nodiscard]] expected<std::string> save(void* state) const;
  /// `state` is newly constructed. After an error its value is unspecified.
  [[nodiscard]] expected<void> load(void* state, std::string_view bytes) const;
  [[nodiscard]] expected<std::shared_ptr<void>> load(std::string_view bytes) const;

private:
  /// Returns null for a type without a default constructor.
  [[nodiscard]] expected<std::shared_ptr<void>> construct() const;
  /// Returns false if CAF has refilled an empty bit vector.
  [[nodiscard]] expected<bool> load_by_caf(void* state, std::string_view bytes) const;
  [[nodiscard]] expected<void> load_with_bit_vectors(void* state, std::string_view bytes) const;

  const state_class* operations_;
  type_structure structure_;
};

} // namespace caf_gossip
