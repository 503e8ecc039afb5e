/// Adds a field to a state type without an upgrade. Docs: guide/serialization.md.
#pragma once

#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include <caf/deserializer.hpp>
#include <caf/serializer.hpp>

#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/detail/number_lists.hpp"
#include "caf_gossip/detail/state_class.hpp"

namespace caf_gossip {

namespace detail {

/// One run of a state's `inspect` in the layout of one version.
struct field_pass {
  std::uint32_t version = 0;
  /// No field may have this version, because it belongs to an upgrade.
  std::uint32_t reserved_version = 0;
  /// The highest versions among the fields that are in the bytes, that are omitted, and that are
  /// omitted although they differ from their defaults.
  std::uint32_t highest_present = 0;
  std::uint32_t highest_omitted = 0;
  std::uint32_t highest_changed = 0;
  bool has_reserved_version = false;
};

/// Returns the pass in which `inspector` omits the fields of `version`, or null if it has them.
[[nodiscard]] field_pass* omitting_pass(const void* inspector, std::uint32_t version);
[[nodiscard]] bool have_equal_bytes(const state_class& type, void* first, void* second);
bool declare_field_version(std::uint32_t version);

template <std::uint32_t Version>
inline const bool field_version_declaration = declare_field_version(Version);

template <std::uint32_t Version, class T>
struct added_field {
  std::string_view name;
  T& value;
  T default_value;

  /// Returns true if the bytes do not have this field. A reader then assigns the default.
  template <class Inspector>
  bool skip([[maybe_unused]] Inspector& f) {
    if constexpr (std::derived_from<Inspector, caf::serializer>) {
      auto* const pass = omitting_pass(static_cast<caf::serializer*>(&f), Version);
      if (pass != nullptr && pass->highest_changed < Version && !is_default())
        pass->highest_changed = Version;
      return pass != nullptr;
    } else if constexpr (requires { f.wrapped_source(); }) {
      return skip(f.wrapped_source());
    } else if constexpr (std::derived_from<Inspector, caf::deserializer>) {
      if (omitting_pass(static_cast<caf::deserializer*>(&f), Version) == nullptr)
        return false;
      value = std::move(default_value);
      return true;
    } else {
      return false;
    }
  }

  /// The `==` of other types may be missing, or ignore a member or the sign of zero.
  bool is_default() {
    if constexpr (std::is_integral_v<T> || std::is_enum_v<T> || std::is_same_v<T, std::string>)
      return value == default_value;
    else
      return have_equal_bytes(class_of_state<T>, &value, &default_value);
  }

#if CAF_GOSSIP_CAF_1
  template <class Inspector>
  bool operator()(Inspector& f) {
    return skip(f) || write_whole_list(f, value) || f.field(name, value)(f);
  }
#else
  template <class Inspector>
  friend detail::inspect_result<Inspector> inspect(Inspector& f, added_field& field) {
    return field.skip(f) || write_whole_list(f, field.value) ? detail::inspect_result<Inspector>()
                                                             : f(field.value);
  }
#endif
};

} // namespace detail

/// A field for `inspect` that states before `Version` do not have. `Version` is higher than
/// `state_version` and than that of each field of an earlier release.
///
/// Earlier states get `default_value`, and keep their version while the field has that value. So
/// `default_value` is a part of the stored format, and must never change.
template <std::uint32_t Version, class T>
[[nodiscard]] detail::added_field<Version, T> added_in(std::string_view name, T& value,
                                                       std::type_identity_t<T> default_value) {
  static_assert(Version > 0, "the first version for an added field is 1");
  (void)&detail::field_version_declaration<Version>;
  return {name, value, std::move(default_value)};
}

} // namespace caf_gossip
