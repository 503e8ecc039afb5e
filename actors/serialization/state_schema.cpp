#include "actors/serialization/state_schema.hpp"

#include <algorithm>
#include <cassert>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "caf_gossip/base/text/thrown.hpp"

namespace caf_gossip {

namespace {

auto schema_error(std::string text) {
  return fail(errc::invalid_argument, std::move(text));
}

} // namespace

// -- declarations ---------------------------------------------------------------------------------

expected<state_schema> state_schema::make(const state_class& state, const entity_options& options) {
  const auto is_empty = [](const state_conversion& conversion) { return !conversion.convert; };
  if (std::ranges::any_of(options.upgrades, is_empty)
      || (options.downgrade && is_empty(*options.downgrade)))
    return schema_error("a conversion is empty; make it with `upgrade` or `downgrade`");
  state_schema schema{state, options};
  expected<void> valid;
  for (const auto& upgrade : schema.upgrades_)
    valid = valid.and_then([&] { return schema.check_upgrade(upgrade); });
  if (valid && schema.downgrade_)
    valid = schema.check_downgrade(*schema.downgrade_);
  return valid.map([&] { return std::move(schema); });
}

state_schema::state_schema(const state_class& state, const entity_options& options)
    : version_(options.state_version),
      format_(state),
      upgrades_(options.upgrades.begin(), options.upgrades.end()),
      downgrade_(options.downgrade) {}

expected<void> state_schema::check_upgrade(const step& upgrade) const {
  const auto from = upgrade.conversion.from;
  const auto to = upgrade.conversion.to;
  if (from >= to || to > version_)
    return schema_error(
        upgrade.name()
        + " is in `upgrades`, so it must raise the version, at most to `state_version` = "
        + std::to_string(version_));
  if (to == version_ && !upgrade.target.has_type_of(format_))
    return schema_error(upgrade.name() + " must return the entity's state type");
  if (to < version_ && upgrade_after(upgrade) == nullptr)
    return schema_error(upgrade.name() + " needs an upgrade from version " + std::to_string(to)
                        + " that takes its result type");
  const auto reads_the_same = [&](const step& other) {
    return other.conversion.from == from && other.source.has_type_of(upgrade.source);
  };
  if (std::ranges::count_if(upgrades_, reads_the_same) > 1)
    return schema_error("two upgrades take the same states of version " + std::to_string(from)
                        + "; remove one");
  return {};
}

expected<void> state_schema::check_downgrade(const step& downgrade) const {
  if (downgrade.conversion.from != version_ || downgrade.conversion.to >= version_
      || !downgrade.source.has_type_of(format_))
    return schema_error(downgrade.name()
                        + " is the `downgrade`, so it must take the entity's state type, and lower "
                          "`state_version` = "
                        + std::to_string(version_));
  if (upgrade_after(downgrade) == nullptr)
    return schema_error(downgrade.name() + " needs an upgrade from version "
                        + std::to_string(downgrade.conversion.to) + " that takes its result type");
  return {};
}

// -- conversions ----------------------------------------------------------------------------------

std::string state_schema::step::name() const {
  return std::string{conversion.from > conversion.to ? "the downgrade" : "the upgrade"}
         + " from version " + std::to_string(conversion.from) + " to "
         + std::to_string(conversion.to);
}

expected<saved_value> state_schema::step::apply(void* state) const {
  expected<std::shared_ptr<void>> converted;
  if (const auto thrown = thrown_by([&] { converted = conversion.convert(state); }))
    return schema_error(name() + " has thrown: " + *thrown);
  auto saved = converted.and_then([&](const auto& result) { return target.save(result.get()); });
  if (!saved)
    return schema_error(name() + " has failed: " + saved.error().text);
  return saved;
}

const state_schema::step* state_schema::upgrade_after(const step& previous) const {
  const auto next = std::ranges::find_if(upgrades_, [&](const step& candidate) {
    return candidate.conversion.from == previous.conversion.to
           && candidate.source.has_type_of(previous.target);
  });
  return next == upgrades_.end() ? nullptr : &*next;
}

expected<const state_schema::step*> state_schema::first_upgrade(std::uint32_t version,
                                                                const saved_value& state) const {
  std::vector<const step*> fitting;
  for (const auto& candidate : upgrades_)
    if (candidate.conversion.from == version)
      fitting.push_back(&candidate);
  if (fitting.empty())
    return schema_error("add an upgrade from version " + std::to_string(version)
                        + " to `upgrades`");
  if (fitting.size() > 1)
    std::erase_if(fitting, [&](const step* candidate) {
      return !candidate->source.load(state.bytes, state.fingerprint);
    });
  // Two types have one fingerprint for a value whose differing containers are empty.
  const auto result_of = [&](const step* first) {
    return apply_upgrades(*first, state).value_or(saved_value{}).bytes;
  };
  const auto agrees = [&](const step* other) {
    return format_.are_equal(result_of(other), result_of(fitting.front()));
  };
  if (!fitting.empty() && std::all_of(fitting.begin() + 1, fitting.end(), agrees))
    return fitting.front();
  return schema_error(
      "its bytes fit " + std::to_string(fitting.size())
      + " of the upgrades from its version; expected one, or the same result from each");
}

expected<saved_value> state_schema::apply_upgrades(const step& first, saved_value state) const {
  for (const auto* next = &first; next != nullptr; next = upgrade_after(*next)) {
    const auto loaded = next->source.load(state.bytes, state.fingerprint);
    if (!loaded)
      return schema_error(next->name() + " cannot read it: " + loaded.error().text
                          + "; give the upgrade the type that wrote the state");
    auto upgraded = next->apply(loaded->get());
    if (!upgraded)
      return upgraded;
    state = std::move(*upgraded);
    assert(next->conversion.to == version_ || upgrade_after(*next) != nullptr);
  }
  return state;
}

// -- states ---------------------------------------------------------------------------------------

expected<typed_bytes> state_schema::save(void* state) const {
  return format_.save(state).map([&](saved_value&& present) -> typed_bytes {
    auto earlier = downgrade_ ? downgrade_->apply(state).value_or(saved_value{}) : saved_value{};
    if (!earlier.bytes.empty()) // No bytes would stand for a deleted entity.
      if (const auto restored = apply_upgrades(*upgrade_after(*downgrade_), earlier);
          restored && format_.are_equal(restored->bytes, present.bytes))
        return {{downgrade_->conversion.to, earlier.fingerprint}, std::move(earlier.bytes)};
    return {{version_, present.fingerprint}, std::move(present.bytes)};
  });
}

expected<void> state_schema::load(void* state, state_type stored, std::string_view bytes) const {
  expected<void> loaded;
  if (stored.version > version_) {
    loaded = schema_error("a newer program wrote it; run that program on this host");
  } else if (stored.version < version_) {
    const saved_value earlier{std::string{bytes}, stored.fingerprint};
    loaded = first_upgrade(stored.version, earlier)
                 .and_then([&](const step* first) { return apply_upgrades(*first, earlier); })
                 .and_then([&](const saved_value& upgraded) {
                   return format_.load(state, upgraded.bytes, upgraded.fingerprint);
                 });
  } else if (loaded = format_.load(state, bytes, stored.fingerprint); !loaded) {
    loaded.error().text +=
        "; after a change of the type, raise `state_version` and add an upgrade from the old type";
  }
  if (loaded)
    return {};
  return schema_error("the state of version " + std::to_string(stored.version)
                      + " is kept, but this host with version " + std::to_string(version_)
                      + " cannot read it: " + loaded.error().text);
}

} // namespace caf_gossip
