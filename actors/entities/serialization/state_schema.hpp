/// The versions of one entity type's state: which stored states this program can read, how it
/// upgrades them, and in which version it writes. Docs: guide/serialization.md.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/entities/serialization/state_codec.hpp"
#include "actors/entities/serialization/state_format.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/detail/state_class.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entity_options.hpp"
#include "caf_gossip/state_conversion.hpp"

namespace caf_gossip {

/// Any thread may use it. Only `write` throws.
///
/// Invariants:
/// * Each upgrade raises the version, and leads to the present type or to another upgrade.
/// * A state is written in an earlier version only if upgrading those bytes gives the same state.
/// * A version that no conversion names comes from `added_in`. The state has a field of exactly
///   that version, and the type of the next lower version that is named.
class state_schema {
public:
  /// Errors: invalid_argument, if the conversions in `options` do not fit `state` or each other.
  [[nodiscard]] static expected<state_schema> make(const state_class& state,
                                                   const entity_options& options);

  caf::error write(caf::serializer& sink, void* state) const { return format_.write(sink, state); }
  /// Errors: invalid_argument.
  [[nodiscard]] expected<typed_bytes> save(void* state,
                                           empty_bytes meaning = empty_bytes::are_a_deletion) const;
  [[nodiscard]] expected<state_view> save(void* state, empty_bytes meaning,
                                          std::vector<char>& buffer) const;
  /// `state` is newly constructed. Errors: invalid_argument, with both versions and the remedy.
  [[nodiscard]] expected<void> load(void* state, state_type stored, std::string_view bytes) const;
  /// For bytes without a version: returns the versions in which `load` succeeds, among those that
  /// differ from `assumed` only by added fields.
  [[nodiscard]] std::vector<std::uint32_t>
  fitting_versions(std::uint32_t assumed,
                   const std::function<bool(const state_format&, detail::field_pass&)>& load) const;
  [[nodiscard]] const state_format& format() const { return format_; }
  /// Rises with the version, with an added field of the default state, and when the downgrade goes.
  [[nodiscard]] std::uint64_t generation() const;
  /// Drops the program's functions, each when its running calls have returned. Later conversions
  /// fail. Call it once.
  void release_conversions() const;

private:
  struct step {
    using function = decltype(state_conversion::convert);

    explicit step(const state_conversion& declared);

    [[nodiscard]] std::string name() const;
    /// Converts a state, and saves the result.
    [[nodiscard]] expected<typed_bytes> apply(void* state) const;
    /// Returns the argument of an upgrade.
    [[nodiscard]] expected<std::shared_ptr<void>> read(const typed_bytes& state) const;
    /// Upgrades into an existing state.
    [[nodiscard]] expected<void> apply_to(void* earlier, void* state) const;

    /// Without its function.
    state_conversion conversion;
    /// Calls go through `convert`, so that another thread may reset the owner.
    mutable std::shared_ptr<const function> convert_owner;
    std::weak_ptr<const function> convert;
    state_format source;
    state_format target;
  };

  state_schema(const state_class& state, const entity_options& options);

  [[nodiscard]] expected<void> check_upgrade(const step& upgrade) const;
  [[nodiscard]] expected<void> check_downgrade(const step& downgrade) const;
  /// Returns the upgrade that takes the result of `previous`, or null.
  [[nodiscard]] const step* upgrade_after(const step& previous) const;
  /// The highest version up to `version` that an upgrade takes, or 0.
  [[nodiscard]] std::uint32_t upgraded_from(std::uint32_t version) const;
  [[nodiscard]] expected<const step*> first_upgrade(const typed_bytes& state) const;
  /// Returns the state in the present type, or puts it into `destination` unless that is null.
  [[nodiscard]] expected<typed_bytes> apply_upgrades(const step& first, typed_bytes state,
                                                     void* destination = nullptr) const;
  /// Both have the present type.
  [[nodiscard]] bool are_equal(const typed_bytes& converted, state_view original) const;
  [[nodiscard]] expected<void> load_present(void* state, state_type stored,
                                            std::string_view bytes) const;

  std::uint32_t version_;
  state_format format_;
  std::vector<step> upgrades_;
  std::optional<step> downgrade_;
};

} // namespace caf_gossip
