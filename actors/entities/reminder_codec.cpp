#include "actors/entities/reminder_codec.hpp"

#include <cstddef>
#include <cstdint>
#include <tuple>
#include <utility>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/deserializer.hpp>
#include <caf/detail/dynamic_message_data.hpp>
#include <caf/detail/pretty_type_name.hpp>
#include <caf/make_counted.hpp>
#include <caf/serializer.hpp>

#include "actors/entities/state_codec.hpp"
#include "actors/value_search.hpp"
#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip {

namespace {

/// The registered name of a value's type, its fingerprint, and the value's bytes.
using named_values = std::vector<std::tuple<std::string, std::uint64_t, std::string>>;

} // namespace

expected<std::string> encode_reminder_message(caf::actor_system& sys, const caf::message& message) {
  named_values values;
  for (std::size_t index = 0; index < message.size(); ++index) {
    const auto type = message.type(index);
    const auto& name = sys.types().portable_name(type);
    if (name == sys.types().default_type_name())
      return fail(errc::invalid_argument,
                  "the type " + in_quotes(caf::detail::pretty_type_name(*type.second))
                      + " is not registered; call add_message_type for it on every host");
    const auto write = [&](caf::serializer& sink) { return message.save(index, sink); };
    auto saved = save_state(write);
    if (!saved)
      return fail(errc::invalid_argument,
                  "its message is stored like a state, and " + saved.error().text);
    if (holds_message(sys, write))
      return fail(errc::invalid_argument,
                  "its message holds a caf::message, or a caf::error with a context, which cannot "
                  "be stored; pass its values or its text instead");
    // CAF's own types do not change.
    values.emplace_back(name, type.first == 0 ? saved->fingerprint : 0, std::move(saved->bytes));
  }
  return save_state([&](caf::serializer& sink) { return sink(values); })
      .map([](saved_value&& saved) { return std::move(saved.bytes); });
}

expected<caf::message> decode_reminder_message(caf::actor_system& sys, std::string_view bytes) {
  named_values values;
  if (const auto read = load_state([&](caf::deserializer& from) { return from(values); }, bytes);
      !read)
    return tl::unexpected<error>{read.error()};
  auto message = caf::make_counted<caf::detail::dynamic_message_data>();
  for (const auto& [name, fingerprint, value_bytes] : values) {
    auto value = sys.types().make_value(name);
    if (!value)
      return fail(errc::invalid_argument,
                  "the type " + in_quotes(name)
                      + " of its message is not registered; call add_message_type for it");
    if (!load_exactly([&](caf::deserializer& source) { return value->load(source); },
                      [&](caf::serializer& sink) { return value->save(sink); }, value_bytes,
                      fingerprint))
      return fail(errc::invalid_argument,
                  "the type " + in_quotes(name) + " of its message has changed since it was set");
    message->append(std::move(value));
  }
  return caf::message{caf::message::data_ptr{std::move(message)}};
}

} // namespace caf_gossip
