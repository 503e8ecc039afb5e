/// One value of a stored message, in any version of its type. Docs: internals/storage-format.md.
///
/// A value's *label* is the registered name of its type. It may end in "+version=N", which 0.5.0
/// takes for an unregistered type. Without that suffix the reader infers the added fields from the
/// bytes and the fingerprint. An undeclared type is written with all its fields, as 0.5.0 expects.
///
/// Invariant: a value has no suffix only if its writer infers the right version from it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include <caf/fwd.hpp>
#include <caf/message.hpp>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {

/// The label, the fingerprint and the bytes.
using stored_value = std::tuple<std::string, std::uint64_t, std::string>;

/// Errors: invalid_argument, for an unregistered type, an actor handle or a nested message.
[[nodiscard]] expected<stored_value>
save_message_value(caf::actor_system& sys, const caf::message& values, std::size_t index);

/// Does this program have the type that the label of a stored value names, in any version?
[[nodiscard]] bool is_registered_label(const caf::actor_system& sys, const std::string& label);

/// CAF 1.x has no type for the atoms of CAF 0.17, except in the context of an error.
enum class value_place : std::uint8_t { message, error_context };

/// Returns a message of one value. Errors: wrong_interface if another release may be able to read
/// the value, and invalid_argument if it is corrupt.
[[nodiscard]] expected<caf::message> load_message_value(caf::actor_system& sys,
                                                        const stored_value& stored,
                                                        value_place place = value_place::message);

/// Whether `filter` lists these labels, separated by commas. A name without a suffix matches every
/// version, and "+version=0" matches a label without a suffix.
[[nodiscard]] bool matches_labels(std::string_view filter, const std::vector<std::string>& labels);

struct value_encodings {
  /// Not empty. Receipts use the first.
  std::vector<stored_value> known;
  /// Of its type. Above 0, earlier releases had encodings that this release may not produce.
  std::uint64_t generation = 0;
};

/// Returns what this release and earlier releases write for the same value.
[[nodiscard]] value_encodings encodings_of(caf::actor_system& sys, const stored_value& stored);

} // namespace caf_gossip
