#include <string>
#include <type_traits>

#include "actors/cluster/membership/saved_state/saved_node.hpp"
#include "caf_gossip/base/config/settings.hpp"
#include "caf_gossip/base/config/settings_file.hpp"
#include "tests/fuzz/choices.hpp"

namespace caf_gossip::fuzz {

void settings(input data) {
  choices pick{data};
  config cfg;
  std::size_t count = 0;
  for_each_setting(cfg, [&](const setting&, auto&) { ++count; });
  while (!pick.empty()) {
    const auto which = pick.below(count);
    std::size_t at = 0;
    for_each_setting(cfg, [&](const setting&, auto& value) {
      using type = std::remove_cvref_t<decltype(value)>;
      if (at++ != which)
        return;
      if constexpr (std::is_same_v<type, std::string>)
        value = pick.text(200);
      else if constexpr (std::is_same_v<type, std::vector<std::string>>)
        value.push_back(pick.text(40));
      else if constexpr (std::is_arithmetic_v<type>)
        value = static_cast<type>(pick.number(1000));
      else
        value = milliseconds{static_cast<milliseconds::rep>(pick.number(1000))};
    });
  }
  const auto valid = validate(cfg);
  require(valid || (valid.error().text.size() < 1000 && valid.error().text.starts_with("gossip.")),
          "a refusal names the setting in a short text");
  const std::string text{data.begin(), data.end()};
  if (const auto read = read_settings(text); read.failure)
    require(read.failure->text.starts_with("line "), "a refusal names the line");
  if (const auto where = parse_authority(text))
    require(parse_authority(to_string(*where)) == *where, "an authority can be written and read");
}

void saved_state(input data) {
  const auto read = parse_saved_node({reinterpret_cast<const char*>(data.data()), data.size()});
  if (!read)
    return require(!read.error().text.empty(), "a refusal says why");
  const auto again = parse_saved_node(to_text(*read));
  require(again && *again == *read, "what was written is read as the same");
}

} // namespace caf_gossip::fuzz
