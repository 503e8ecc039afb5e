#include "actors/entities/state_format.hpp"

#include <array>
#include <cassert>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include <caf/fwd.hpp>

#include "actors/entities/state_codec.hpp"
#include "actors/links/content.hpp"
#include "actors/links/list_counts.hpp"
#include "caf_gossip/base/text/thrown.hpp"

namespace caf_gossip {

namespace {

std::array<std::size_t, 256> byte_histogram(std::string_view bytes) {
  std::array<std::size_t, 256> counts{};
  for (const char byte : bytes)
    ++counts[static_cast<unsigned char>(byte)];
  return counts;
}

} // namespace

state_format::state_format(const state_class& operations)
    : operations_(&operations), structure_(operations.describe()) {}

bool state_format::has_type_of(const state_format& other) const {
  return *operations_->type == *other.operations_->type;
}

bool state_format::fits(std::uint64_t fingerprint) const {
  return fingerprint == structure_.fingerprint || fingerprint == 0 || structure_.fingerprint == 0;
}

bool state_format::are_equal(std::string_view converted, std::string_view original) const {
  // Each load reorders an unordered container. A conversion has loaded it once for each upgrade.
  const std::size_t reloads_max = structure_.has_unordered_containers ? 4 : 0;
  expected<std::string> reordered{std::string{original}};
  for (std::size_t reloads = 0; reordered && *reordered != converted && reloads < reloads_max;
       ++reloads)
    reordered = load(*reordered).and_then([&](const auto& copy) { return save(copy.get()); });
  return reordered && *reordered == converted;
}

expected<std::string> state_format::save(void* state) const {
  list_counts lists;
  auto bytes =
      save_state([&](caf::serializer& sink) { return operations_->write(sink, state); }, &lists);
  if (!bytes || !lists.may_have_empty_bit_vector())
    return bytes;
  const auto readable = construct().and_then([&](const std::shared_ptr<void>& copy) {
    return copy ? load(copy.get(), *bytes) : expected<void>{};
  });
  if (!readable)
    return fail(errc::invalid_argument,
                "the state could not be read back: " + readable.error().text);
  return bytes;
}

expected<void> state_format::load(void* state, std::string_view bytes) const {
  // A second load into one object would run its load callbacks twice. So a copy shows which reader
  // is needed, if the type is known to have bit vectors.
  const auto copy = structure_.has_bit_vectors ? construct().value_or(nullptr) : nullptr;
  return load_by_caf(copy ? copy.get() : state, bytes).and_then([&](bool is_exact) {
    if (!is_exact)
      return load_with_bit_vectors(state, bytes);
    if (!copy)
      return expected<void>{};
    return load_state([&](caf::deserializer& source) { return operations_->read(source, state); },
                      bytes);
  });
}

expected<std::shared_ptr<void>> state_format::load(std::string_view bytes) const {
  return construct().and_then([&](const std::shared_ptr<void>& state) {
    assert(state);
    return load(state.get(), bytes).map([&] { return state; });
  });
}

expected<std::shared_ptr<void>> state_format::construct() const {
  std::shared_ptr<void> state;
  if (const auto thrown = thrown_by([&] { state = operations_->construct(); }))
    return fail(errc::invalid_argument, "the constructor of the state has thrown: " + *thrown);
  return state;
}

expected<bool> state_format::load_by_caf(void* state, std::string_view bytes) const {
  list_counts lists;
  const auto read = [&](caf::deserializer& source) { return operations_->read(source, state); };
  const auto write = [&](caf::serializer& sink) { return operations_->write(sink, state); };
  return load_state(read, bytes, &lists).map([&] {
    bool is_refilled = false;
    // The next save reports an `inspect` that throws.
    (void)thrown_by([&] { is_refilled = has_refilled_bit_vector(lists, write); });
    return !is_refilled;
  });
}

expected<void> state_format::load_with_bit_vectors(void* state, std::string_view bytes) const {
  const auto read = [&](caf::deserializer& source) {
    return operations_->read_bit_vectors(source, state);
  };
  const auto saved = load_state(read, bytes).and_then([&] {
    return save_state([&](caf::serializer& sink) { return operations_->write(sink, state); });
  });
  const bool is_exact =
      saved
      && (structure_.has_unordered_containers ? byte_histogram(*saved) == byte_histogram(bytes)
                                              : *saved == bytes);
  if (!is_exact)
    return fail(errc::invalid_argument, refilled_bit_vector_text);
  return {};
}

} // namespace caf_gossip
