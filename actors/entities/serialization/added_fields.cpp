#include "actors/entities/serialization/added_fields.hpp"

#include <algorithm>
#include <mutex>
#include <set>
#include <utility>

#include "actors/entities/serialization/state_codec.hpp"

namespace caf_gossip {

namespace {

thread_local const field_pass_scope* innermost_field_scope = nullptr;

/// Static initializers fill it, also those of a library that is loaded later.
struct field_version_set {
  static field_version_set& instance() {
    static auto* const set = new field_version_set; // A static actor system may outlive `main`.
    return *set;
  }

  std::mutex mutex;
  std::set<std::uint32_t> versions;
};

} // namespace

field_pass_scope::field_pass_scope(const void* inspector, detail::field_pass* pass)
    : inspector_(inspector), pass_(pass), outer_(std::exchange(innermost_field_scope, this)) {}

field_pass_scope::~field_pass_scope() {
  innermost_field_scope = outer_;
}

detail::field_pass* detail::omitting_pass(const void* inspector, std::uint32_t version) {
  auto* const pass =
      innermost_field_scope != nullptr ? innermost_field_scope->pass_of(inspector) : nullptr;
  if (pass == nullptr)
    return nullptr;
  pass->has_reserved_version |= version == pass->reserved_version;
  const bool is_omitted = version > pass->version;
  auto& highest = is_omitted ? pass->highest_omitted : pass->highest_present;
  highest = std::max(highest, version);
  return is_omitted ? pass : nullptr;
}

bool detail::have_equal_bytes(const state_class& type, void* first, void* second) {
  const auto left = save_state([&](caf::serializer& sink) { return type.write(sink, first); });
  const auto right = save_state([&](caf::serializer& sink) { return type.write(sink, second); });
  return left && right && left->bytes == right->bytes;
}

bool detail::declare_field_version(std::uint32_t version) {
  auto& set = field_version_set::instance();
  const std::lock_guard guard{set.mutex};
  return set.versions.insert(version).second;
}

bool is_field_version(std::uint32_t version) {
  auto& set = field_version_set::instance();
  const std::lock_guard guard{set.mutex};
  return set.versions.contains(version);
}

std::uint32_t highest_field_version() {
  auto& set = field_version_set::instance();
  const std::lock_guard guard{set.mutex};
  return set.versions.empty() ? 0 : *set.versions.rbegin();
}

} // namespace caf_gossip
