#include "actors/entities/serialization/state_schema.hpp"

#include <algorithm>
#include <cassert>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/entities/serialization/added_fields.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/state_versions.hpp"

namespace caf_gossip {

namespace {

auto schema_error(std::string text) {
  return fail(errc::invalid_argument, std::move(text));
}

auto missing_upgrade(std::uint32_t version) {
  return schema_error("add an upgrade from version " + std::to_string(version) + " to `upgrades`");
}

/// Calls a function of the program, and names it in each error.
template <class Step, class Call>
auto call_conversion(const Step& step, const Call& call) -> decltype(call()) {
  decltype(call()) result;
  if (const auto thrown = thrown_by([&] { result = call(); }))
    return schema_error(step.name() + " has thrown: " + *thrown);
  if (!result)
    return schema_error(step.name() + " has failed: " + result.error().text);
  return result;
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

state_schema::step::step(const state_conversion& declared)
    : conversion(declared),
      convert_owner(std::make_shared<const function>(std::exchange(conversion.convert, nullptr))),
      convert(convert_owner),
      source(*declared.source),
      target(*declared.target) {}

std::uint64_t state_schema::generation() const {
  detail::field_pass pass{version_, version_};
  if (const auto state = format_.construct().value_or(nullptr))
    (void)format_.save(state.get(), &pass);
  return std::uint64_t{std::max(version_, pass.highest_omitted)} * 2 - (downgrade_ ? 1 : 0);
}

void state_schema::release_conversions() const {
  for (const auto& upgrade : upgrades_)
    upgrade.convert_owner.reset();
  if (downgrade_)
    downgrade_->convert_owner.reset();
}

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
  for (const auto* next = upgrade_after(downgrade); next != nullptr; next = upgrade_after(*next))
    if (const auto* in_place = next->convert_owner->target<detail::in_place_upgrade>();
        in_place != nullptr && in_place->construct == nullptr)
      return schema_error(
          downgrade.name()
          + " is verified on a copy of the state; give the state a default constructor, or let "
          + next->name() + " return the state");
  return {};
}

// -- conversions ----------------------------------------------------------------------------------

std::string state_schema::step::name() const {
  return std::string{conversion.from > conversion.to ? "the downgrade" : "the upgrade"}
         + " from version " + std::to_string(conversion.from) + " to "
         + std::to_string(conversion.to);
}

expected<typed_bytes> state_schema::step::apply(void* state) const {
  const auto callable = convert.lock();
  if (!callable)
    return schema_error("this node is terminating");
  return call_conversion(*this, [&] {
    return (*callable)(state).and_then([&](const auto& result) {
      state_buffer buffer;
      return target
          .save_from(conversion.to, result.get(), empty_bytes::are_a_deletion, buffer.bytes())
          .map(&state_view::copy);
    });
  });
}

expected<std::shared_ptr<void>> state_schema::step::read(const typed_bytes& state) const {
  detail::field_pass pass{state.type.version, conversion.to};
  auto loaded = source.load(state.bytes, state.type.fingerprint, &pass);
  if (pass.version != conversion.from && pass.version != pass.highest_present)
    return missing_upgrade(pass.version);
  if (!loaded)
    return schema_error(name() + " cannot read it: " + loaded.error().text
                        + "; give the upgrade the type that wrote the state");
  return loaded;
}

expected<void> state_schema::step::apply_to(void* earlier, void* state) const {
  const auto callable = convert.lock();
  if (const auto* in_place = callable ? callable->target<detail::in_place_upgrade>() : nullptr)
    return call_conversion(*this, [&] { return in_place->fill(earlier, state); });
  return apply(earlier).and_then([&](const typed_bytes& upgraded) {
    detail::field_pass pass{upgraded.type.version};
    return target.load(state, upgraded.bytes, upgraded.type.fingerprint, &pass);
  });
}

const state_schema::step* state_schema::upgrade_after(const step& previous) const {
  const auto next = std::ranges::find_if(upgrades_, [&](const step& candidate) {
    return candidate.conversion.from == previous.conversion.to
           && candidate.source.has_type_of(previous.target);
  });
  return next == upgrades_.end() ? nullptr : &*next;
}

std::uint32_t state_schema::upgraded_from(std::uint32_t version) const {
  std::uint32_t from = 0;
  for (const auto& candidate : upgrades_)
    if (candidate.conversion.from <= version)
      from = std::max(from, candidate.conversion.from);
  return from;
}

expected<const state_schema::step*> state_schema::first_upgrade(const typed_bytes& state) const {
  const auto version = state.type.version;
  const auto from = upgraded_from(version);
  std::vector<const step*> fitting;
  for (const auto& candidate : upgrades_)
    if (candidate.conversion.from == from)
      fitting.push_back(&candidate);
  if (fitting.empty() || (from != version && !is_field_version(version)))
    return missing_upgrade(version);
  if (fitting.size() > 1)
    std::erase_if(fitting, [&](const step* candidate) { return !candidate->read(state); });
  // Two types have one fingerprint for a value whose differing containers are empty.
  const auto agrees = [&](const step* other) {
    const auto first = apply_upgrades(*fitting.front(), state);
    const auto second = apply_upgrades(*other, state);
    return first && second && are_equal(*second, {first->type, first->bytes});
  };
  if (!fitting.empty() && std::all_of(fitting.begin() + 1, fitting.end(), agrees))
    return fitting.front();
  return schema_error(
      "its bytes fit " + std::to_string(fitting.size())
      + " of the upgrades from its version; expected one, or the same result from each");
}

expected<typed_bytes> state_schema::apply_upgrades(const step& first, typed_bytes state,
                                                   void* destination) const {
  for (const auto* next = &first; next != nullptr; next = upgrade_after(*next)) {
    const auto loaded = next->read(state);
    if (!loaded)
      return tl::unexpected<error>{loaded.error()};
    if (destination != nullptr && next->conversion.to == version_)
      return next->apply_to(loaded->get(), destination).map([] { return typed_bytes{}; });
    auto upgraded = next->apply(loaded->get());
    if (!upgraded)
      return upgraded;
    state = std::move(*upgraded);
    assert(next->conversion.to == version_ || upgrade_after(*next) != nullptr);
  }
  return state;
}

// -- states ---------------------------------------------------------------------------------------

bool state_schema::are_equal(const typed_bytes& converted, state_view original) const {
  detail::field_pass pass{original.type.version};
  return converted.type.version == pass.version
         && format_.are_equal(converted.bytes, original.bytes, &pass);
}

expected<typed_bytes> state_schema::save(void* state, empty_bytes meaning) const {
  state_buffer buffer;
  return save(state, meaning, buffer.bytes()).map(&state_view::copy);
}

expected<state_view> state_schema::save(void* state, empty_bytes meaning,
                                        std::vector<char>& buffer) const {
  auto present = format_.save_from(version_, state, meaning, buffer);
  if (!present || !downgrade_)
    return present;
  if (auto earlier = downgrade_->apply(state);
      earlier && (!earlier->bytes.empty() || meaning == empty_bytes::are_a_value)
      && earlier->type.version < upgrade_after(*downgrade_)->conversion.to)
    if (const auto restored = apply_upgrades(*upgrade_after(*downgrade_), *earlier);
        restored && are_equal(*restored, *present)) {
      buffer.assign(earlier->bytes.begin(), earlier->bytes.end());
      return state_view{earlier->type, {buffer.data(), buffer.size()}};
    }
  return present;
}

std::vector<std::uint32_t> state_schema::fitting_versions(
    std::uint32_t assumed,
    const std::function<bool(const state_format&, detail::field_pass&)>& load) const {
  std::vector<std::uint32_t> versions;
  // All versions from a pass's `highest_present` up to its own give the same result.
  const auto search = [&](const state_format& format, std::uint32_t lowest, std::uint32_t highest) {
    for (detail::field_pass pass{highest};; pass = {pass.highest_present - 1}) {
      if (load(format, pass))
        versions.push_back(std::max(pass.highest_present, lowest));
      if (pass.highest_present <= lowest)
        return;
    }
  };
  if (assumed >= version_)
    search(format_, version_, UINT32_MAX);
  else
    for (const auto& upgrade : upgrades_)
      if (upgrade.conversion.from == upgraded_from(assumed))
        search(upgrade.source, upgrade.conversion.from, upgrade.conversion.to - 1);
  return versions;
}

expected<void> state_schema::load_present(void* state, state_type stored,
                                          std::string_view bytes) const {
  detail::field_pass pass{stored.version, version_};
  expected<void> loaded;
  // The program's `inspect` does not run on a version that cannot be its own.
  if (stored.version == version_ || is_field_version(stored.version))
    loaded = format_.load(state, bytes, stored.fingerprint, &pass);
  if (stored.version != version_ && stored.version != pass.highest_present)
    return schema_error("a newer program wrote it; run that program on this host");
  if (!loaded && !pass.has_reserved_version)
    loaded.error().text +=
        "; after a change of the type, raise `state_version` and add an upgrade from the old type, "
        "or declare a new field with `added_in` and a new version";
  return loaded;
}

expected<void> state_schema::load(void* state, state_type stored, std::string_view bytes) const {
  expected<void> loaded;
  if (stored.version >= version_) {
    loaded = load_present(state, stored, bytes);
  } else {
    const typed_bytes earlier{stored, std::string{bytes}};
    loaded =
        first_upgrade(earlier)
            .and_then([&](const step* first) { return apply_upgrades(*first, earlier, state); })
            .map([](const typed_bytes&) {});
  }
  if (loaded)
    return {};
  return schema_error("the state of version " + std::to_string(stored.version)
                      + " is kept, but this host with version " + std::to_string(version_)
                      + " cannot read it: " + loaded.error().text);
}

} // namespace caf_gossip
