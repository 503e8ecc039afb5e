#include "actors/entities/serialization/state_format.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <caf/fwd.hpp>

#include "actors/entities/serialization/added_fields.hpp"
#include "actors/entities/serialization/state_codec.hpp"
#include "caf_gossip/base/text/thrown.hpp"

namespace caf_gossip {

namespace {

auto version_conflict(const detail::field_pass& pass) {
  const auto version = std::to_string(pass.reserved_version);
  return fail(
      errc::invalid_argument,
      "added_in<" + version
          + "> has the same number as `state_version` or the result of an upgrade; each change "
            "needs a version of its own, and an added field needs no new `state_version`");
}

} // namespace

bool state_format::has_type_of(const state_format& other) const {
  return *operations_->type == *other.operations_->type;
}

bool state_format::are_equal(std::string_view converted, std::string_view original,
                             detail::field_pass* pass) const {
  // Each load reorders an unordered container. A conversion has loaded it once for each upgrade.
  constexpr std::size_t reloads_max = 4;
  std::string reordered{original};
  for (std::size_t reloads = 0; reordered != converted && reloads < reloads_max; ++reloads) {
    auto saved =
        load(reordered, 0, pass).and_then([&](const auto& copy) { return save(copy.get(), pass); });
    if (!saved || saved->bytes == reordered)
      return false;
    reordered = std::move(saved->bytes);
  }
  return reordered == converted;
}

expected<saved_value> state_format::save(void* state, detail::field_pass* pass) const {
  state_buffer buffer;
  return save(state, pass, buffer.bytes()).map(&saved_view::copy);
}

expected<saved_view> state_format::save(void* state, detail::field_pass* pass,
                                        std::vector<char>& buffer) const {
  const auto write_in_pass = [&](caf::serializer& sink) {
    const field_pass_scope scope{&sink, pass};
    return write(sink, state);
  };
  auto saved = save_state(std::cref(write_in_pass), buffer); // A copy would allocate.
  if (pass != nullptr && pass->has_reserved_version)
    return version_conflict(*pass);
  if (!saved || !saved->may_have_empty_bit_vector)
    return saved;
  const auto readable = construct().and_then([&](const std::shared_ptr<void>& copy) {
    return copy ? load(copy.get(), saved->bytes, 0, pass) : expected<void>{};
  });
  if (!readable)
    return fail(errc::invalid_argument,
                "the state could not be read back: " + readable.error().text);
  return saved;
}

expected<state_view> state_format::save_from(std::uint32_t version, void* state,
                                             empty_bytes meaning, std::vector<char>& buffer) const {
  for (detail::field_pass pass{version, version};;) {
    const auto saved = save(state, &pass, buffer);
    if (!saved)
      return tl::unexpected<error>{saved.error()};
    const bool looks_deleted = saved->bytes.empty() && meaning == empty_bytes::are_a_deletion;
    const auto needed = looks_deleted ? pass.highest_omitted : pass.highest_changed;
    if (needed <= pass.version)
      return state_view{{pass.version, saved->fingerprint}, saved->bytes};
    pass = {needed, version};
  }
}

expected<void> state_format::load(void* state, std::string_view bytes, std::uint64_t fingerprint,
                                  detail::field_pass* pass) const {
  const auto in_pass = [&](auto& inspector, auto operation) {
    const field_pass_scope scope{&inspector, pass};
    return operation(inspector, state);
  };
  auto loaded = load_exactly(
      [&](caf::deserializer& source) { return in_pass(source, operations_->read); },
      [&](caf::serializer& sink) { return in_pass(sink, operations_->write); }, bytes, fingerprint);
  if (pass != nullptr && pass->has_reserved_version)
    return version_conflict(*pass);
  return loaded;
}

expected<std::shared_ptr<void>> state_format::load(std::string_view bytes,
                                                   std::uint64_t fingerprint,
                                                   detail::field_pass* pass) const {
  return construct().and_then(
      [&](const std::shared_ptr<void>& state) -> expected<std::shared_ptr<void>> {
        if (!state)
          return fail(errc::invalid_argument, "the state has no default constructor");
        return load(state.get(), bytes, fingerprint, pass).map([&] { return state; });
      });
}

expected<std::shared_ptr<void>> state_format::construct() const {
  std::shared_ptr<void> state;
  if (const auto thrown = thrown_by([&] { state = operations_->construct(); }))
    return fail(errc::invalid_argument, "the constructor of the state has thrown: " + *thrown);
  return state;
}

} // namespace caf_gossip
