#include "actors/entities/serialization/stored_value.hpp"

#include <algorithm>
#include <charconv>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <system_error>
#include <typeinfo>
#include <utility>

#include "actors/cluster/serialization/message_types.hpp"
#include "actors/cluster/serialization/value_search.hpp"
#include "actors/entities/serialization/message_schemas.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "seam/errors.hpp"
#include "seam/messages.hpp"

namespace caf_gossip {

namespace {

constexpr std::string_view version_suffix = "+version=";

struct value_label {
  std::string name;
  std::optional<std::uint32_t> version{};

  static value_label parse(const std::string& text) {
    const auto suffix = text.rfind(version_suffix);
    if (suffix == std::string::npos)
      return {text};
    std::uint32_t number = 0;
    const auto* const end = text.data() + text.size();
    const auto parsed = std::from_chars(text.data() + suffix + version_suffix.size(), end, number);
    if (parsed.ec != std::errc{} || parsed.ptr != end)
      return {text};
    return {text.substr(0, suffix), number};
  }
};

/// Stands in for a value of an undeclared type, whose static type is unknown.
struct message_element {
  caf::message values;
  std::size_t index = 0;
};

const state_schema& undeclared_schema() {
  static const state_class operations{
      &typeid(message_element), [] { return std::shared_ptr<void>{}; },
      [](caf::serializer& sink, void* address) {
        const auto& element = *static_cast<message_element*>(address);
        return compat::save_at(element.values, element.index, sink);
      },
      [](caf::deserializer& source, void* address) {
        auto& element = *static_cast<message_element*>(address);
        return compat::load_at(element.values, element.index, source);
      }};
  static const auto* const schema = new state_schema{*state_schema::make(operations, {})};
  return *schema;
}

/// Saves and loads the values of one registered type.
class value_codec {
public:
  value_codec(caf::actor_system& sys, std::string name, const message_element& sample)
      : sys_(sys),
        name_(std::move(name)),
        declared_(message_schemas::instance().find(sys, name_, sample.values, sample.index)),
        schema_(declared_ != nullptr ? declared_->versions : undeclared_schema()) {}

  /// CAF's own types do not change.
  [[nodiscard]] bool is_fixed() const { return declared_ == nullptr && is_type_of_caf(name_); }

  [[nodiscard]] expected<stored_value> save(message_element& element) const {
    auto saved = declared_ != nullptr ? schema_.save(address(element), empty_bytes::are_a_value)
                                      : save_up_to(UINT32_MAX, element);
    if (!saved)
      return tl::unexpected<error>{saved.error()};
    const auto [version, fingerprint] = saved->type;
    const auto is_inferred = [&, type = saved->type] {
      return infer_version(type.fingerprint, saved->bytes) == type.version;
    };
    const bool needs_suffix =
        declared_ != nullptr ? version > 0 || !is_inferred() : version > 0 && !is_inferred();
    return stored_value{needs_suffix ? label(version) : name_, is_fixed() ? 0 : fingerprint,
                        std::move(saved->bytes)};
  }

  /// `element` has a default value.
  [[nodiscard]] expected<message_element> load(message_element element,
                                               std::optional<std::uint32_t> version,
                                               std::uint64_t fingerprint,
                                               std::string_view bytes) const {
    if (version)
      return load_version({*version, fingerprint}, bytes);
    // Most types have one layout, and need one run of their `inspect`.
    if (detail::field_pass pass{UINT32_MAX};
        declared_ == nullptr && schema_.format().load(&element, bytes, fingerprint, &pass)
        && pass.highest_present == 0)
      return element;
    return infer_version(fingerprint, bytes).and_then([&](std::uint32_t inferred) {
      return load_version({inferred, fingerprint}, bytes);
    });
  }

  [[nodiscard]] value_encodings encodings(message_element& element,
                                          const stored_value& received) const {
    value_encodings result{{}, declared_ != nullptr ? declared_->generation : 0};
    const auto add = [&](const stored_value& encoding) {
      if (std::ranges::find(result.known, encoding) == result.known.end())
        result.known.push_back(encoding);
    };
    if (result.generation > 0) // So the receipt does not depend on the caller's release.
      add(save(element).value_or(received));
    add(received);
    if (result.generation > 0 || is_fixed())
      return result;
    for (auto layout = save_up_to(UINT32_MAX, element); layout;) {
      const auto [version, fingerprint] = layout->type;
      add({name_, fingerprint, layout->bytes});
      if (version == 0)
        break;
      auto earlier = save_up_to(version - 1, element);
      if (!earlier)
        add({label(version), fingerprint, layout->bytes});
      layout = std::move(earlier);
    }
    return result;
  }

private:
  [[nodiscard]] std::string label(std::uint32_t version) const {
    return name_ + std::string{version_suffix} + std::to_string(version);
  }

  [[nodiscard]] void* address(message_element& element) const {
    return declared_ != nullptr ? declared_->locate(element.values, element.index) : &element;
  }

  /// Omits the fields of later versions, and fails if that would lose a value.
  [[nodiscard]] expected<typed_bytes> save_up_to(std::uint32_t version,
                                                 message_element& element) const {
    detail::field_pass pass{version};
    auto saved = schema_.format().save(address(element), &pass);
    if (pass.highest_changed > 0)
      return fail(errc::invalid_argument, "an omitted field differs from its default");
    return saved.map([&](saved_value& value) {
      return typed_bytes{{pass.highest_present, value.fingerprint}, std::move(value.bytes)};
    });
  }

  [[nodiscard]] expected<message_element> make_default() const {
    message_element element{compat::default_value_named(sys_, name_)};
    if (element.values.empty() || address(element) == nullptr)
      return fail(errc::invalid_argument, "its name does not identify one registered type");
    return element;
  }

  [[nodiscard]] expected<message_element> load_version(state_type type,
                                                       std::string_view bytes) const {
    return make_default().and_then([&](message_element element) {
      return schema_.load(address(element), type, bytes).map([&] { return std::move(element); });
    });
  }

  [[nodiscard]] expected<std::uint32_t> infer_version(std::uint64_t fingerprint,
                                                      std::string_view bytes) const {
    const auto assumed = declared_ != nullptr ? declared_->assumed_version : std::nullopt;
    const auto fits = [&](const state_format& format, detail::field_pass& pass) {
      if (declared_ != nullptr)
        return format.load(bytes, fingerprint, &pass).has_value();
      auto element = make_default();
      return element && format.load(&*element, bytes, fingerprint, &pass);
    };
    const auto versions = schema_.fitting_versions(assumed.value_or(0), fits);
    if (versions.empty())
      return fail(errc::invalid_argument,
                  "it was stored with other fields; run the release that stored it, declare new "
                  "fields with `added_in`, or give `message_versions` an upgrade from version "
                      + std::to_string(assumed.value_or(0)));
    if (assumed && std::ranges::count(versions, *assumed) > 0)
      return *assumed;
    const auto value_in = [&](std::uint32_t version) {
      return load_version({version, fingerprint}, bytes)
          .and_then([&](message_element element) { return save_up_to(UINT32_MAX, element); })
          .map([](const typed_bytes& saved) { return std::optional{saved.bytes}; })
          .value_or(std::nullopt);
    };
    for (const auto other : std::span{versions}.subspan(1))
      if (value_in(other) != value_in(versions.front()))
        return fail(errc::invalid_argument,
                    "it has no version, and its bytes fit the versions " + std::to_string(other)
                        + " and " + std::to_string(versions.front())
                        + "; choose one with `assumed_version` in `message_versions`");
    return versions.front();
  }

  caf::actor_system& sys_;
  const std::string name_;
  const message_schema* const declared_;
  const state_schema& schema_;
};

} // namespace

expected<stored_value> save_message_value(caf::actor_system& sys, const caf::message& values,
                                          std::size_t index) {
  auto name = compat::wire_name_at(sys, values, index);
  if (!name)
    return fail(errc::invalid_argument,
                "the type " + in_quotes(name.error().text) + " is not registered; call "
                    + std::string{compat::registration_name} + " for it on every host");
  message_element element{values, index};
  auto saved = value_codec{sys, std::move(*name), element}.save(element);
  if (!saved)
    return fail(errc::invalid_argument,
                "its message is stored like a state, and " + in_message_terms(saved.error().text));
  if (holds_message(sys,
                    [&](caf::serializer& sink) { return compat::save_at(values, index, sink); }))
    return fail(errc::invalid_argument,
                "its message holds a caf::message, or a caf::error with a context, which cannot "
                "be stored; pass its values or its text instead");
  return saved;
}

bool is_registered_label(const caf::actor_system& sys, const std::string& label) {
  return !compat::default_value_named(sys, value_label::parse(label).name).empty();
}

expected<caf::message> load_message_value(caf::actor_system& sys, const stored_value& stored,
                                          value_place place) {
  const auto& [label, fingerprint, bytes] = stored;
  const auto [name, version] = value_label::parse(label);
  const bool is_atom = name == "@atom";
  message_element element{is_atom && place == value_place::error_context
                              ? caf::make_message(compat::wire_atom{})
                              : compat::default_value_named(sys, name)};
  if (element.values.empty())
    return fail(errc::wrong_interface,
                "the type " + in_quotes(name) + " of its message is not registered; "
                    + (is_atom ? "an atom cannot pass between CAF 0.17 and CAF 1.x, so use "
                                 "an empty struct"
                               : "call " + std::string{compat::registration_name}
                                     + " for it on every host"));
  const value_codec codec{sys, name, element};
  auto loaded = codec.load(std::move(element), version, fingerprint, bytes);
  if (loaded)
    return std::move(loaded->values);
  if (codec.is_fixed() && !version)
    return fail(errc::invalid_argument,
                "a value of the type " + in_quotes(name) + " in its message is corrupt");
  return fail(errc::wrong_interface, "the type " + in_quotes(name) + " of its message has changed: "
                                         + in_message_terms(loaded.error().text));
}

value_encodings encodings_of(caf::actor_system& sys, const stored_value& stored) {
  auto loaded = load_message_value(sys, stored);
  if (!loaded)
    return {{stored}};
  message_element element{std::move(*loaded)};
  const value_codec codec{sys, value_label::parse(std::get<0>(stored)).name, element};
  return codec.encodings(element, stored);
}

bool matches_labels(std::string_view filter, const std::vector<std::string>& labels) {
  // The filter is not split, because the name of a template can contain commas.
  const auto skip = [&filter](std::string_view prefix) {
    const bool is_found = filter.starts_with(prefix);
    filter.remove_prefix(is_found ? prefix.size() : 0);
    return is_found;
  };
  for (const auto& text : labels) {
    const auto label = value_label::parse(text);
    if ((&text != &labels.front() && !skip(",")) || !skip(label.name)
        || (skip(version_suffix) && !skip(std::to_string(label.version.value_or(0)))))
      return false;
  }
  return filter.empty();
}

} // namespace caf_gossip
