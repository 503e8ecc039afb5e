/// Decides whether the state that an activation starts with has to be saved although no handler has
/// changed it. A constructor or an upgrade may set a token or a time, which callers then see.
#pragma once

#include <atomic>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>

#include "actors/entities/serialization/state_codec.hpp"
#include "actors/entities/serialization/state_schema.hpp"

namespace caf_gossip {

/// For one entity type. Thread-safe.
class initial_states {
public:
  /// Will every new entity start with this state, on any host and at any time? Equal samples do not
  /// show that, because a date or a host name repeats. So the state must be a constant expression,
  /// or have only zeros and empty containers in all samples.
  [[nodiscard]] bool is_reproducible(const state_schema& schema, const typed_bytes& constructed);
  /// Does the default constructor always give this state? False if there is none.
  [[nodiscard]] bool is_default(const state_schema& schema, const typed_bytes& state);
  /// Does loading `record` give the same state each time?
  [[nodiscard]] static bool is_reproducible(const state_schema& schema, const entity_record& record,
                                            const typed_bytes& loaded);

private:
  void sample(const state_schema& schema);
  [[nodiscard]] bool fits_samples(const state_schema& schema, const typed_bytes& state);

  std::once_flag is_sampled_;
  /// Nothing for a state without a default constructor.
  std::optional<std::string> default_bytes_;
  std::atomic<bool> does_vary_ = false;
  /// With `added_in`, equal bytes of two versions are different states.
  std::uint32_t default_version_ = 0;
};

} // namespace caf_gossip
