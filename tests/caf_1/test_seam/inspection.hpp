/// For tests of serialization, whatever the version of CAF. The header for 0.17 has the comments.
#pragma once

#include <functional>
#include <optional>
#include <stdexcept>
#include <variant>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/error.hpp>
#include <caf/message.hpp>
#include <caf/node_id.hpp>
#include <caf/result.hpp>
#include <caf/sec.hpp>

#include "actors/caf_1/cluster/serialization/content_writer.hpp"

namespace caf_gossip::test {

template <class... Alternatives>
using caf_variant = std::variant<Alternatives...>;
template <class T>
using caf_optional = std::optional<T>;

template <class Response, class... Request>
using signature_of = caf::result<Response>(Request...);

inline constexpr bool refills_bit_vectors = false;
inline constexpr bool verifies_first_fingerprint_of_bytes = false;
inline constexpr const char* unsafe_reminder_text = "unsafe_type";

template <class Inspector>
inline constexpr bool is_loading = Inspector::is_loading;

template <class Inspector>
bool runs_on(Inspector& f, const caf::node_id& node) {
  if constexpr (requires { f.context(); })
    return f.context() != nullptr && f.context()->node() == node;
  else
    return false;
}

template <class T, class Variant>
const T& alternative_in(const Variant& variant) {
  return std::get<T>(variant);
}

template <class Inspector, class... Values>
bool inspect_values(Inspector& f, Values&... values) {
  return (f.apply(values) && ...);
}

template <class Inspector, class Value, class... Added>
bool inspect_with_added(Inspector& f, Value& value, Added... added) {
  return f.virtual_object("state").fields(f.field("value", value), added...);
}

template <class Inspector, class OnLoad, class... Values>
bool inspect_and_then(Inspector& f, OnLoad on_load, Values&... values) {
  if (!inspect_values(f, values...))
    return false;
  if (is_loading<Inspector>)
    on_load();
  return true;
}

template <class Inspector>
caf::error failure_in(Inspector& inspector, bool has_succeeded) {
  if (has_succeeded)
    return {};
  return inspector.get_error() ? inspector.get_error() : caf::error{caf::sec::runtime_error};
}

inline std::vector<char> plain_content(caf::actor_system& sys, const caf::message& values) {
  std::vector<char> bytes;
  content_writer sink{&sys, nullptr, bytes, content_use::message};
  if (!sink.message(values, nullptr))
    throw std::runtime_error{"the message cannot be written"};
  return {sink.output().bytes().begin(), sink.output().bytes().end()};
}

inline std::optional<std::vector<char>>
value_written_by_caf(const std::function<caf::error(caf::serializer&)>&) {
  return std::nullopt;
}

} // namespace caf_gossip::test
