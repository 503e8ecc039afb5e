/// For tests of serialization, whatever the version of CAF.
#pragma once

#include <functional>
#include <optional>
#include <stdexcept>
#include <utility>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/binary_serializer.hpp>
#include <caf/error.hpp>
#include <caf/message.hpp>
#include <caf/meta/load_callback.hpp>
#include <caf/node_id.hpp>
#include <caf/optional.hpp>
#include <caf/replies_to.hpp>
#include <caf/scoped_execution_unit.hpp>
#include <caf/variant.hpp>

namespace caf_gossip::test {

/// The types that CAF itself serializes.
template <class... Alternatives>
using caf_variant = caf::variant<Alternatives...>;
template <class T>
using caf_optional = caf::optional<T>;

template <class Response, class... Request>
using signature_of = typename caf::replies_to<Request...>::template with<Response>;

/// Does CAF keep the default elements of a `std::vector<bool>` when it loads an empty one?
inline constexpr bool refills_bit_vectors = true;
/// Can a fingerprint of the first algorithm be verified for a value with one-byte fields?
inline constexpr bool verifies_first_fingerprint_of_bytes = true;
/// A part of the error for a reminder with a type of CAF_ALLOW_UNSAFE_MESSAGE_TYPE.
inline constexpr const char* unsafe_reminder_text = "add_message_type";

template <class Inspector>
inline constexpr bool is_loading = Inspector::writes_state;

/// Does the inspector belong to the actor system of this node?
template <class Inspector>
bool runs_on(Inspector& f, const caf::node_id& node) {
  if constexpr (requires { f.context(); })
    return f.context() != nullptr && f.context()->system().node() == node;
  else
    return false;
}

template <class T, class Variant>
const T& alternative_in(const Variant& variant) {
  return caf::get<T>(variant);
}

/// The body of an `inspect`.
template <class Inspector, class... Values>
auto inspect_values(Inspector& f, Values&... values) {
  return f(values...);
}

/// The same, and calls `on_load` after loading.
template <class Inspector, class OnLoad, class... Values>
auto inspect_and_then(Inspector& f, OnLoad on_load, Values&... values) {
  return f(values..., caf::meta::load_callback([&] { return on_load(), caf::error{}; }));
}

/// Converts the result of a call of `inspector`.
template <class Inspector>
caf::error failure_in(Inspector&, caf::error result) {
  return result;
}

/// Returns the content format in which handles keep their ids: what CAF 0.17 itself writes.
inline std::vector<char> plain_content(caf::actor_system& sys, const caf::message& values) {
  caf::scoped_execution_unit unit{&sys};
  std::vector<char> bytes;
  caf::binary_serializer sink{&unit, bytes};
  if (values.save(sink))
    throw std::runtime_error{"CAF cannot write the message"};
  return bytes;
}

/// Returns nothing if CAF's own serializer has another format.
inline std::optional<std::vector<char>>
value_written_by_caf(const std::function<caf::error(caf::serializer&)>& write) {
  std::vector<char> bytes;
  caf::binary_serializer sink{nullptr, bytes};
  if (write(sink))
    throw std::runtime_error{"CAF cannot write the value"};
  return bytes;
}

/// Inspects a value, and then the results of `added_in`.
template <class Inspector, class Value, class... Added>
typename Inspector::result_type inspect_with_added(Inspector& f, Value& value, Added... added) {
  return f(value, std::move(added)...);
}

} // namespace caf_gossip::test
