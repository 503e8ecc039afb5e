#include "actors/serialization/reminder_codec.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <tuple>
#include <utility>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/deserializer.hpp>
#include <caf/serializer.hpp>

#include "actors/serialization/message_types.hpp"
#include "actors/serialization/state_codec.hpp"
#include "actors/value_search.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/caf_version.hpp"
#include "seam/messages.hpp"

namespace caf_gossip {

namespace {

/// The registered name of a value's type, its fingerprint, and the value's bytes.
using named_values = std::vector<std::tuple<std::string, std::uint64_t, std::string>>;

} // namespace

expected<std::string> encode_reminder_message(caf::actor_system& sys, const caf::message& message) {
  named_values values;
  for (std::size_t index = 0; index < message.size(); ++index) {
    const auto name = compat::wire_name_at(sys, message, index);
    if (!name)
      return fail(errc::invalid_argument,
                  "the type " + in_quotes(name.error().text) + " is not registered; call "
                      + std::string{compat::registration_name} + " for it on every host");
    const auto write = [&](caf::serializer& sink) { return compat::save_at(message, index, sink); };
    auto saved = save_state(write);
    if (!saved)
      return fail(errc::invalid_argument,
                  "its message is stored like a state, and " + saved.error().text);
    if (holds_message(sys, write))
      return fail(errc::invalid_argument,
                  "its message holds a caf::message, or a caf::error with a context, which cannot "
                  "be stored; pass its values or its text instead");
    // CAF's own types do not change.
    values.emplace_back(*name, is_type_of_caf(*name) ? 0 : saved->fingerprint,
                        std::move(saved->bytes));
  }
  return save_state([&](caf::serializer& sink) { return compat::apply(sink, values); })
      .map([](saved_value&& saved) { return std::move(saved.bytes); });
}

expected<caf::message> decode_reminder_message(caf::actor_system& sys, std::string_view bytes,
                                               std::size_t skipped) {
  named_values values;
  if (const auto read =
          load_state([&](caf::deserializer& from) { return compat::apply(from, values); }, bytes);
      !read)
    return tl::unexpected<error>{read.error()};
  caf::message message;
  for (const auto& [name, fingerprint, value_bytes] :
       std::span{values}.subspan(std::min(skipped, values.size()))) {
    auto value = compat::default_value_named(sys, name);
    if (value.empty())
      return fail(errc::invalid_argument,
                  "the type " + in_quotes(name) + " of its message is not registered; "
                      + (name == "@atom" || name.ends_with("_atom")
                             ? "an atom cannot pass between CAF 0.17 and CAF 1.x, so use "
                               "an empty struct"
                             : "call " + std::string{compat::registration_name} + " for it"));
    if (!load_exactly([&](caf::deserializer& source) { return compat::load_at(value, 0, source); },
                      [&](caf::serializer& sink) { return compat::save_at(value, 0, sink); },
                      value_bytes, fingerprint))
      return fail(errc::invalid_argument,
                  "the type " + in_quotes(name) + " of its message has changed since it was set");
    message = message.empty() ? std::move(value) : compat::concat_copies(message, value);
  }
  return message;
}

} // namespace caf_gossip
