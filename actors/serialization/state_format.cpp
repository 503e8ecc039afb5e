#include "actors/serialization/state_format.hpp"

#include <cassert>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include <caf/fwd.hpp>

#include "actors/serialization/state_codec.hpp"
#include "caf_gossip/base/text/thrown.hpp"

namespace caf_gossip {

bool state_format::has_type_of(const state_format& other) const {
  return *operations_->type == *other.operations_->type;
}

bool state_format::are_equal(std::string_view converted, std::string_view original) const {
  // Each load reorders an unordered container. A conversion has loaded it once for each upgrade.
  constexpr std::size_t reloads_max = 4;
  std::string reordered{original};
  for (std::size_t reloads = 0; reordered != converted && reloads < reloads_max; ++reloads) {
    auto saved = load(reordered, 0).and_then([&](const auto& copy) { return save(copy.get()); });
    if (!saved || saved->bytes == reordered)
      return false;
    reordered = std::move(saved->bytes);
  }
  return reordered == converted;
}

expected<saved_value> state_format::save(void* state) const {
  auto saved = save_state([&](caf::serializer& sink) { return write(sink, state); });
  if (!saved || !saved->may_have_empty_bit_vector)
    return saved;
  const auto readable = construct().and_then([&](const std::shared_ptr<void>& copy) {
    return copy ? load(copy.get(), saved->bytes, 0) : expected<void>{};
  });
  if (!readable)
    return fail(errc::invalid_argument,
                "the state could not be read back: " + readable.error().text);
  return saved;
}

expected<void> state_format::load(void* state, std::string_view bytes,
                                  std::uint64_t fingerprint) const {
  return load_exactly([&](caf::deserializer& source) { return operations_->read(source, state); },
                      [&](caf::serializer& sink) { return write(sink, state); }, bytes,
                      fingerprint);
}

expected<std::shared_ptr<void>> state_format::load(std::string_view bytes,
                                                   std::uint64_t fingerprint) const {
  return construct().and_then([&](const std::shared_ptr<void>& state) {
    assert(state);
    return load(state.get(), bytes, fingerprint).map([&] { return state; });
  });
}

expected<std::shared_ptr<void>> state_format::construct() const {
  std::shared_ptr<void> state;
  if (const auto thrown = thrown_by([&] { state = operations_->construct(); }))
    return fail(errc::invalid_argument, "the constructor of the state has thrown: " + *thrown);
  return state;
}

} // namespace caf_gossip
