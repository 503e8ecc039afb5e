#include "actors/entities/serialization/message_schemas.hpp"

#include <string_view>
#include <utility>

#include "actors/cluster/serialization/message_types.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "seam/messages.hpp"

namespace caf_gossip {

message_schemas& message_schemas::instance() {
  static auto* const schemas = new message_schemas; // A static actor system may outlive `main`.
  return *schemas;
}

expected<void> message_schemas::declare(const state_class& type, detail::value_locator locate,
                                        const message_options& options) {
  auto versions = state_schema::make(type, {.state_version = options.version,
                                            .upgrades = options.upgrades,
                                            .downgrade = options.downgrade});
  if (!versions)
    return fail(errc::invalid_argument,
                "message_versions: " + in_message_terms(versions.error().text));
  const auto generation = std::uint64_t{options.version} * 2 - (options.downgrade ? 1 : 0);
  const std::lock_guard guard{mutex_};
  for (const auto& known : declared_) {
    if (!known.versions.format().has_type_of(versions->format()))
      continue;
    if (known.generation == generation && known.assumed_version == options.assumed_version)
      return {};
    return fail(errc::invalid_state, "message_versions: this process has declared other versions "
                                     "for the type; declare each type once");
  }
  for (const auto& [name, sample] : undeclared_)
    if (!sample.empty() && locate(sample, 0) != nullptr)
      return fail(errc::invalid_state,
                  "message_versions: this process has already stored or read the type "
                      + in_quotes(name) + "; declare it before the actor system starts");
  declared_.push_back({std::move(*versions), locate, options.assumed_version, generation});
  generation_ += static_cast<std::uint8_t>(generation);
  has_declarations_ = true;
  return {};
}

const message_schema* message_schemas::find(const caf::actor_system& sys, const std::string& name,
                                            const caf::message& values, std::size_t index) {
  if (!has_declarations_ && is_type_of_caf(name))
    return nullptr;
  // The program's constructor runs without the lock.
  for (std::optional<caf::message> sample;; sample = compat::default_value_named(sys, name)) {
    const std::lock_guard guard{mutex_};
    for (const auto& known : declared_)
      if (known.locate(values, index) != nullptr)
        return &known;
    if (sample)
      undeclared_.emplace(name, *sample);
    if (undeclared_.contains(name))
      return nullptr;
  }
}

void message_schemas::clear() {
  declared_.clear();
  undeclared_.clear();
  generation_ = 0;
  has_declarations_ = false;
}

std::string in_message_terms(std::string text) {
  constexpr std::string_view option = "`state_version`";
  for (auto start = text.find(option); start != std::string::npos; start = text.find(option, start))
    text.replace(start, option.size(), "`version`");
  return text;
}

expected<void> detail::declare_message(const state_class& type, value_locator locate,
                                       const message_options& options) {
  return message_schemas::instance().declare(type, locate, options);
}

} // namespace caf_gossip
