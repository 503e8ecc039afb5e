#include "actors/cluster/module/option_names.hpp"

#include <algorithm>
#include <cctype>
#include <map>
#include <numeric>
#include <utility>
#include <vector>

#include <caf/actor_system_config.hpp>
#include <caf/config_option.hpp>
#include <caf/config_option_set.hpp>

#include "caf_gossip/base/config/list_settings.hpp"
#include "caf_gossip/base/config/settings.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "seam/module/options.hpp"

namespace caf_gossip {

namespace {

/// Gives access to the options of a configuration whose class is not ours.
struct config_access : caf::actor_system_config {
  static const caf::config_option_set& options(const caf::actor_system_config& cfg) {
    return cfg.*(&config_access::custom_options_);
  }
  static caf::config_option_set& options(caf::actor_system_config& cfg) {
    return cfg.*(&config_access::custom_options_);
  }
};

/// So many errors in a word of this length still look like that word.
constexpr std::size_t errors_forgiven(std::size_t length) {
  return std::max<std::size_t>(2, length / 4);
}

} // namespace

const caf::config_option_set& options_of(const caf::actor_system_config& cfg) {
  return config_access::options(cfg);
}

caf::config_option_set& options_of(caf::actor_system_config& cfg) {
  return config_access::options(cfg);
}

std::string_view option_group(std::string_view full) {
  const auto dot = full.rfind('.');
  return dot == std::string_view::npos ? "global" : full.substr(0, dot);
}

std::string_view option_leaf(std::string_view full) {
  return full.substr(full.rfind('.') + 1); // npos + 1 is 0
}

const caf::config_option* find_option(const caf::actor_system_config& cfg, std::string_view full) {
  return options_of(cfg).qualified_name_lookup(compat::view(option_group(full)),
                                               compat::view(option_leaf(full)));
}

bool is_declared_group(const caf::actor_system_config& cfg, std::string_view group) {
  const auto& options = options_of(cfg);
  return std::any_of(options.begin(), options.end(),
                     [&](const auto& option) { return option.category() == compat::view(group); });
}

bool has_options_below(const caf::actor_system_config& cfg, const std::string& group) {
  const auto& options = options_of(cfg);
  return std::any_of(options.begin(), options.end(), [&](const auto& option) {
    const auto name = option.full_name();
    return std::string_view{name.data(), name.size()}.starts_with(group + '.');
  });
}

std::string expected_value(const caf::config_option& option) {
  static const std::map<std::string, std::string> meanings{
      {"string", "a string in double quotes"},
      {"std::string", "a string in double quotes"},
      {"caf::timespan", "a duration with a unit, such as 5s"},
      {"atom", "a word in single quotes"},
      {"timespan", "a duration with a unit, such as 5s"},
      {"boolean", "true or false"},
      {"bool", "true or false"}};
  const auto type = option.type_name();
  const std::string name{type.begin(), type.end()};
  const auto known = meanings.find(name);
  return known == meanings.end() ? "a value of type " + name : known->second;
}

bool is_gossip_setting(std::string_view full) {
  return full.size() > settings_group.size() && full.starts_with(settings_group)
         && full[settings_group.size()] == '.';
}

std::string full_setting_name(std::string_view name) {
  return std::string{settings_group}.append(".").append(name);
}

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

std::string normalized_setting_name(std::string name) {
  for (auto& c : name)
    c = c == '_' ? '-' : static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return name;
}

std::string_view similar_setting(std::string_view name) {
  const auto normalized = normalized_setting_name(std::string{name});
  std::string_view nearest;
  auto fewest = errors_forgiven(name.size()) + 1;
  for (const auto& entry : all_settings())
    if (const auto errors = typing_errors(normalized, entry.name); errors < fewest) {
      fewest = errors;
      nearest = entry.name;
    }
  return nearest;
}

std::string unknown_setting(std::string_view name) {
  const auto text = "unknown setting " + full_setting_name(printable(name)) + "; ";
  if (const auto* parent = find_setting(name.substr(0, name.find('.'))))
    if (const auto hint = detail::list_form_hint(*parent); !hint.empty())
      return text + full_setting_name(parent->name) + " is not a group" + hint;
  if (const auto similar = similar_setting(name); !similar.empty())
    return text + "did you mean " + full_setting_name(similar) + "?";
  std::string names;
  for (const auto& entry : all_settings())
    names.append(names.empty() ? "" : ", ").append(entry.name);
  return text + "the settings are " + names;
}

} // namespace caf_gossip
