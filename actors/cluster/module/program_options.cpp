#include "actors/cluster/module/program_options.hpp"

#include <chrono>
#include <string>
#include <utility>

#include "caf_gossip/base/config/settings.hpp"
#include "caf_gossip/base/text/literals.hpp"
#include "seam/module/options.hpp"

namespace caf_gossip::detail {

std::optional<caf::config_value> parse_duration_option(std::string_view text) {
  // CAF's parser comes first, because ours has no fractions of a millisecond.
  if (auto value = caf::config_value::parse(without_leading_zeros(std::string{text}));
      value && caf::holds_alternative<caf::timespan>(*value))
    return std::move(*value);
  constexpr auto longest = std::chrono::floor<std::chrono::milliseconds>(caf::timespan::max());
  if (std::chrono::milliseconds time{};
      caf_gossip::read_value(text, time) && time.count() > 0 && time <= longest)
    return caf::config_value{caf::timespan{time}};
  return std::nullopt;
}

std::optional<caf::config_value> parse_flag_option(std::string_view text) {
  if (bool is_set = false; caf_gossip::read_value(text, is_set))
    return caf::config_value{is_set};
  return std::nullopt;
}

caf::config_option_set with_common_forms(caf::config_option_set& options) {
  caf::config_option_set result;
  for (auto& option : options) {
    if (option.is_flag())
      compat::add_with_parser<bool, parse_flag_option>(result, option);
    else if (option.category() != compat::view(settings_group)
             && compat::takes<caf::timespan>(option))
      compat::add_with_parser<caf::timespan, parse_duration_option>(result, option);
    else
      result.add(option);
  }
  return result;
}

} // namespace caf_gossip::detail
