#include "actors/entities/serialization/initial_states.hpp"

#include <cstddef>
#include <utility>

namespace caf_gossip {

namespace {

/// A random bit passes as zero once in 2^32 starts of a host.
constexpr std::size_t default_samples = 32;

bool has_only_zeros(const std::string& bytes) {
  return bytes.find_first_not_of('\0') == std::string::npos;
}

} // namespace

void initial_states::sample(const state_schema& schema) {
  for (auto left = schema.format().is_constant() ? 1 : default_samples; left > 0 && !does_vary_;
       --left) {
    const auto state = schema.format().construct().value_or(nullptr);
    if (!state)
      return;
    auto saved = schema.save(state.get()).value_or(typed_bytes{});
    default_version_ = saved.type.version;
    default_bytes_ = std::move(saved.bytes);
    if (!schema.format().is_constant() && !has_only_zeros(*default_bytes_))
      does_vary_ = true;
  }
}

bool initial_states::fits_samples(const state_schema& schema, const typed_bytes& state) {
  if (does_vary_ || (!schema.format().is_constant() && !has_only_zeros(state.bytes)))
    return false;
  std::call_once(is_sampled_, [&] { sample(schema); });
  return !does_vary_
         && (!default_bytes_
             || (default_bytes_ == state.bytes && default_version_ == state.type.version));
}

bool initial_states::is_default(const state_schema& schema, const typed_bytes& state) {
  return fits_samples(schema, state) && default_bytes_.has_value();
}

bool initial_states::is_reproducible(const state_schema& schema, const typed_bytes& constructed) {
  if (!fits_samples(schema, constructed))
    does_vary_ = true;
  return !does_vary_;
}

bool initial_states::is_reproducible(const state_schema& schema, const entity_record& record,
                                     const typed_bytes& loaded) {
  if (record.type.version == loaded.type.version)
    return true;
  const auto again = schema.format().construct().value_or(nullptr);
  return again && schema.load(again.get(), record.type, record.state)
         && schema.save(again.get()).value_or(typed_bytes{}).bytes == loaded.bytes;
}

} // namespace caf_gossip
