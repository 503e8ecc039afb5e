#include "actors/module/options.hpp"

#include <algorithm>
#include <limits>
#include <numeric>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include <caf/actor_system_config.hpp>
#include <caf/config_option.hpp>
#include <caf/config_option_set.hpp>
#include <caf/config_value.hpp>
#include <caf/deep_to_string.hpp>
#include <caf/make_config_option.hpp>
#include <caf/settings.hpp>

#include "caf_gossip/base/config/settings.hpp"

namespace caf_gossip {

namespace {

using meta_state = caf::config_option::meta_state;

/// Gives access to the options of a configuration whose class is not ours.
struct config_access : caf::actor_system_config {
  static const caf::config_option_set& options(const caf::actor_system_config& cfg) {
    return cfg.*(&config_access::custom_options_);
  }
  static caf::config_option_set& options(caf::actor_system_config& cfg) {
    return cfg.*(&config_access::custom_options_);
  }
};

// -- declaring ----------------------------------------------------------------------------------

/// The type that CAF parses on the command line for a field of ours.
template <class Field>
struct cli_type {
  using type = Field;
};

template <>
struct cli_type<milliseconds> {
  using type = caf::timespan;
};

template <>
struct cli_type<std::optional<milliseconds>> {
  using type = caf::timespan;
};

caf::config_value to_caf_value(double value) {
  return caf::config_value{value};
}

caf::config_value to_caf_value(bool value) {
  return caf::config_value{value};
}

template <class Integer>
requires std::is_unsigned_v<Integer> caf::config_value to_caf_value(Integer value) {
  return caf::config_value{static_cast<std::int64_t>(value)};
}

caf::config_value to_caf_value(milliseconds value) {
  return caf::config_value{caf::timespan{value}};
}

caf::config_value to_caf_value(const std::optional<milliseconds>& value) {
  return value ? to_caf_value(*value) : caf::config_value{std::string{disabled_text}};
}

/// Fields whose values stand without quotes: numbers, times, true and false.
template <class Field>
concept word = requires(Field& to) {
  read_value(std::string_view{}, to);
};

template <word Field>
std::optional<caf::config_value> read_word(std::string_view text) {
  Field value{};
  return read_value(text, value) ? std::optional{to_caf_value(value)} : std::nullopt;
}

/// Parses like CAF on the command line. What is no value of the type is taken as a file would take
/// it, or as a text.
template <class Field>
caf::expected<caf::config_value> parse_anything(void*, caf::string_view text) {
  if constexpr (word<Field>)
    if (auto value = read_word<Field>({text.data(), text.size()}))
      return std::move(*value);
  using type = typename cli_type<Field>::type;
  if (auto value = caf::detail::option_meta_state_instance<type>()->parse(nullptr, text))
    return value;
  if (auto value = caf::config_value::parse(text))
    return value;
  return caf::config_value{std::string{text.begin(), text.end()}};
}

/// Lets every value through, because CAF's own errors do not say what is allowed: `read_config`
/// does.
template <class Field>
const meta_state* lenient() {
  static const auto state = [] {
    auto result = *caf::detail::option_meta_state_instance<typename cli_type<Field>::type>();
    result.check = [](const caf::config_value&) { return caf::error{}; };
    result.store = [](void*, const caf::config_value&) {};
    result.parse = parse_anything<Field>;
    // Under its own name for the type, CAF has flags that can only be switched on.
    if constexpr (std::is_same_v<Field, bool>)
      result.type_name = "true or false";
    return result;
  }();
  return &state;
}

caf::string_view view(std::string_view text) {
  return {text.data(), text.size()};
}

// -- reading ------------------------------------------------------------------------------------

/// Takes a value of the configuration into a field. Returns whether its type fits.
bool take(const caf::config_value& from, bool& to) {
  const auto* value = caf::get_if<bool>(&from);
  if (value != nullptr)
    to = *value;
  return value != nullptr;
}

bool take(const caf::config_value& from, std::string& to) {
  const auto* value = caf::get_if<std::string>(&from);
  if (value != nullptr)
    to = *value;
  return value != nullptr;
}

bool take(const caf::config_value& from, double& to) {
  if (const auto* real = caf::get_if<double>(&from)) {
    to = *real;
    return true;
  }
  const auto* whole = caf::get_if<std::int64_t>(&from);
  if (whole != nullptr)
    to = static_cast<double>(*whole);
  return whole != nullptr;
}

template <class Integer>
requires std::is_unsigned_v<Integer>
bool take(const caf::config_value& from, Integer& to) {
  const auto* value = caf::get_if<std::int64_t>(&from);
  if (value == nullptr || !std::in_range<Integer>(*value))
    return false;
  to = static_cast<Integer>(*value);
  return true;
}

bool take(const caf::config_value& from, milliseconds& to) {
  const auto* value = caf::get_if<caf::timespan>(&from);
  if (value == nullptr || *value % milliseconds{1} != caf::timespan{0})
    return false;
  to = std::chrono::duration_cast<milliseconds>(*value);
  return true;
}

bool take(const caf::config_value& from, std::optional<milliseconds>& to) {
  const auto* text = caf::get_if<std::string>(&from);
  if (text != nullptr && *text == disabled_text) {
    to.reset();
    return true;
  }
  milliseconds value{};
  if (!take(from, value))
    return false;
  to = value;
  return true;
}

bool take(const caf::config_value& from, std::vector<std::string>& to) {
  const auto* list = caf::get_if<caf::config_value::list>(&from);
  if (list == nullptr)
    return false;
  to.clear();
  for (const auto& item : *list) {
    std::string text;
    if (!take(item, text))
      return false;
    to.push_back(std::move(text));
  }
  return true;
}

template <word Field>
std::optional<caf::config_value> value_in_file(const file_value& from, const Field&) {
  const bool is_one = from.is == file_value::kind::word || from.is == file_value::kind::text;
  return is_one ? read_word<Field>(from.text) : std::nullopt;
}

std::optional<caf::config_value> value_in_file(const file_value& from, const std::string&) {
  return from.is == file_value::kind::text ? std::optional{caf::config_value{from.text}}
                                           : std::nullopt;
}

/// One text is a list of one.
std::optional<caf::config_value> value_in_file(const file_value& from,
                                               const std::vector<std::string>&) {
  if (from.is == file_value::kind::text)
    return caf::config_value{caf::config_value::list{caf::config_value{from.text}}};
  if (from.is != file_value::kind::texts)
    return std::nullopt;
  caf::config_value::list result;
  for (const auto& item : from.items)
    result.emplace_back(item);
  return caf::config_value{std::move(result)};
}

/// Says what people forget most often.
template <class Field>
std::string_view hint(std::string_view written) {
  if constexpr (std::is_same_v<
                    Field, milliseconds> || std::is_same_v<Field, std::optional<milliseconds>>) {
    return "; a time has a unit: ms, s, min or h";
  } else if constexpr (!word<Field>) {
    return written.find('"') == std::string_view::npos ? "; texts stand in double quotes" : "";
  }
  return "";
}

/// Returns the group, nullptr when there is none.
expected<const caf::config_value::dictionary*> group_of(const caf::actor_system_config& cfg) {
  const auto found = cfg.content.find(view(settings_group));
  if (found == cfg.content.end())
    return nullptr;
  if (const auto* group = caf::get_if<caf::config_value::dictionary>(&found->second))
    return group;
  return fail(errc::invalid_config,
              "gossip = " + caf::to_string(found->second) + "; allowed is a group of settings");
}

expected<void> only_known_names(const caf::config_value::dictionary& group) {
  for (const auto& entry : group)
    if (const std::string name = entry.first; !is_setting(name))
      return fail(errc::invalid_config, unknown_setting(name));
  return {};
}

/// Returns the value of a setting under its name of today, or else under an earlier one.
const caf::config_value* value_of(const caf::config_value::dictionary& group,
                                  std::string_view name) {
  if (const auto found = group.find(view(name)); found != group.end())
    return &found->second;
  for (const auto& [before, now] : renamed_settings)
    if (now == name)
      if (const auto found = group.find(view(before)); found != group.end())
        return &found->second;
  return nullptr;
}

/// A group that no option belongs to is usually the name of ours, typed wrong.
expected<void> no_misspelt_group(const caf::actor_system_config& cfg) {
  for (const auto& entry : cfg.content) {
    const std::string name = entry.first;
    if (!is_declared_group(cfg, name) && typing_errors(name, settings_group) == 1
        && caf::get_if<caf::config_value::dictionary>(&entry.second) != nullptr)
      return fail(errc::invalid_config,
                  "there is a group of settings [" + name + "]; did you mean [gossip]?");
  }
  return {};
}

// -- help ---------------------------------------------------------------------------------------

/// CAF prints a description as it is, without a default.
std::string description(const setting& what, const auto& value) {
  return std::string{what.meaning} + " (default: " + show(value)
         + "; allowed: " + allowed(what, value) + ")";
}

/// `--help` shows the options of the group "global" only, where a name with a dot is never looked
/// up. So what stands there as "gossip.port" is text, and the option is the one in our group.
void add_to_short_help(caf::config_option_set& options, const config& defaults) {
  const auto add = [&]<class Field>(const setting& what, const Field& value) {
    const auto name = std::string{settings_group}.append(".").append(what.name);
    options.add(caf::config_option{"global", name, description(what, value), lenient<Field>()});
  };
  for_each_identity_setting(defaults, add);
  options.add(caf::config_option{
      "global", "gossip.*", "More settings of this kind: see --long-help", lenient<std::string>()});
}

} // namespace

void add_options(caf::actor_system_config& cfg) {
  auto& options = config_access::options(cfg);
  if (options.qualified_name_lookup("gossip.node-id") != nullptr)
    return;
  const config defaults;
  for_each_setting(defaults, [&]<class Field>(const setting& what, const Field& value) {
    options.add(caf::config_option{view(settings_group), view(what.name), description(what, value),
                                   lenient<Field>()});
    for (const auto& [before, now] : renamed_settings)
      if (now == what.name)
        options.add(caf::config_option{view(settings_group), view(before),
                                       "Earlier name of gossip." + std::string{now},
                                       lenient<Field>()});
  });
  add_to_short_help(options, defaults);
}

expected<config> read_config(const caf::actor_system_config& cfg) {
  config result;
  if (auto sound = no_misspelt_group(cfg); !sound)
    return fail(sound.error().code, sound.error().text);
  const auto found_group = group_of(cfg);
  if (!found_group)
    return fail(found_group.error().code, found_group.error().text);
  if (const auto* group = *found_group) {
    if (auto known = only_known_names(*group); !known)
      return fail(known.error().code, known.error().text);
    expected<void> taken;
    for_each_setting(result, [&]<class Field>(const setting& what, Field& field) {
      const auto* found = value_of(*group, what.name);
      if (found == nullptr || take(*found, field) || !taken)
        return;
      const auto written = caf::to_string(*found);
      taken =
          fail(errc::invalid_config,
               refusal_text(what.name, written, allowed(what, field)).append(hint<Field>(written)));
    });
    if (!taken)
      return fail(taken.error().code, taken.error().text);
  }
  if (auto valid = validate(result); !valid)
    return fail(valid.error().code, valid.error().text);
  return result;
}

bool is_setting(std::string_view name) {
  const auto today = name_of_today(name);
  const config defaults;
  bool result = false;
  for_each_setting(
      defaults, [&](const setting& what, const auto&) { result = result || what.name == today; });
  return result;
}

bool is_declared_group(const caf::actor_system_config& cfg, std::string_view group) {
  const auto& options = config_access::options(cfg);
  return std::any_of(options.begin(), options.end(),
                     [&](const auto& option) { return option.category() == view(group); });
}

const caf::config_option* find_option(const caf::actor_system_config& cfg, std::string_view group,
                                      std::string_view name) {
  return config_access::options(cfg).qualified_name_lookup(view(group), view(name));
}

expected<caf::config_value> own_value(std::string_view name, const file_value& value) {
  const auto now = name_of_today(name);
  expected<caf::config_value> result = fail(errc::invalid_config, unknown_setting(name));
  config defaults;
  for_each_setting(defaults, [&]<class Field>(const setting& what, Field& field) {
    if (what.name != now)
      return;
    auto read = value_in_file(value, field);
    if (read && take(*read, field) && accepts(what, field))
      result = std::move(*read);
    else
      result = fail(errc::invalid_config, refusal_text(name, value.source, allowed(what, field))
                                              .append(read ? "" : hint<Field>(value.source)));
  });
  return result;
}

expected<config> with_setting(config cfg, std::string_view name, std::string_view value) {
  name = name_of_today(name);
  expected<void> taken = fail(errc::invalid_config, unknown_setting(std::string{name}));
  for_each_setting(cfg, [&]<class Field>(const setting& what, Field& field) {
    if (what.name != name)
      return;
    const auto parsed = parse_anything<Field>(nullptr, view(value));
    taken = {};
    if (!take(*parsed, field))
      taken = fail(
          errc::invalid_config,
          refusal_text(name, std::string{value}, allowed(what, field)).append(hint<Field>(value)));
  });
  if (!taken)
    return fail(taken.error().code, taken.error().text);
  return cfg;
}

// -- names that somebody got wrong ----------------------------------------------------------------

namespace {

/// So many errors in a word of this length still look like that word.
constexpr std::size_t errors_forgiven(std::size_t length) {
  return std::max<std::size_t>(2, length / 4);
}

std::string full(std::string_view name) {
  return std::string{settings_group}.append(".").append(name);
}

} // namespace

std::size_t typing_errors(std::string_view from, std::string_view to) {
  // Rows of the table of distances between the beginnings of both.
  std::vector<std::size_t> before_last;
  std::vector<std::size_t> last(to.size() + 1);
  std::iota(last.begin(), last.end(), std::size_t{0});
  for (std::size_t i = 1; i <= from.size(); ++i) {
    std::vector<std::size_t> now(to.size() + 1, i);
    for (std::size_t k = 1; k <= to.size(); ++k) {
      const std::size_t replaced = from[i - 1] == to[k - 1] ? 0 : 1;
      now[k] = std::min({last[k] + 1, now[k - 1] + 1, last[k - 1] + replaced});
      if (i > 1 && k > 1 && from[i - 1] == to[k - 2] && from[i - 2] == to[k - 1])
        now[k] = std::min(now[k], before_last[k - 2] + 1);
    }
    before_last = std::exchange(last, std::move(now));
  }
  return last.back();
}

std::string unknown_setting(std::string_view name) {
  std::string_view nearest;
  auto fewest = std::numeric_limits<std::size_t>::max();
  std::string names;
  const config defaults;
  for_each_setting(defaults, [&](const setting& what, const auto&) {
    names.append(names.empty() ? "" : ", ").append(what.name);
    if (const auto errors = typing_errors(name, what.name); errors < fewest) {
      fewest = errors;
      nearest = what.name;
    }
  });
  auto text = full(name) + " is no option; ";
  return fewest <= errors_forgiven(name.size()) ? text + "did you mean " + full(nearest) + "?"
                                                : text + "there are " + names;
}

std::vector<std::string> earlier_names(const caf::actor_system_config& cfg) {
  std::vector<std::string> result;
  const auto is_set = [&](std::string_view name) {
    return caf::get_if(&cfg.content, full(name)) != nullptr;
  };
  for (const auto& [before, now] : renamed_settings)
    if (is_set(before))
      result.push_back(
          full(before) + " is called " + full(now) + " now; "
          + (is_set(now) ? "the value of the new name is taken" : "the old name still works"));
  for (const auto* name : {"actors-bind-address", "actors-port", "actors-advertise"})
    if (is_set(name))
      result.push_back(full(name) + " has no effect any more: actors use the port of the node");
  return result;
}

} // namespace caf_gossip
