#include "caf_gossip/base/config/settings.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include "caf_gossip/base/authority.hpp"
#include "caf_gossip/base/config/seed_source.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/text/lines.hpp"
#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip {

namespace {

constexpr std::size_t cluster_name_bytes_max = 64;
constexpr std::size_t actor_name_bytes_max = 10;

template <class Number>
std::string digits(Number value) {
  std::array<char, 32> buffer{};
  const auto written = std::to_chars(buffer.data(), buffer.data() + buffer.size(), value);
  return {buffer.data(), written.ptr};
}

std::string show_time(milliseconds value) {
  constexpr std::array<std::pair<milliseconds::rep, std::string_view>, 3> greater_units{
      {{3'600'000, "h"}, {60'000, "min"}, {1000, "s"}}};
  const auto count = value.count();
  for (const auto& [size, suffix] : greater_units)
    if (count != 0 && count % size == 0)
      return digits(count / size).append(suffix);
  return digits(count) + "ms";
}

template <class... Visitors>
struct overloaded : Visitors... {
  using Visitors::operator()...;
};

template <class... Visitors>
overloaded(Visitors...) -> overloaded<Visitors...>;

/// Written so that NaN is out of every bound.
bool within(const setting& what, double value) {
  return value >= what.min && value <= what.max;
}

std::string span(const std::string& from, const std::string& to) {
  return from + " to " + to;
}

std::string whole(double bound) {
  return digits(static_cast<std::uint64_t>(bound));
}

milliseconds as_time(double bound) {
  return milliseconds{static_cast<milliseconds::rep>(bound)};
}

bool is_atom_char(char c) {
  return (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || c == '_'
         || c == ' ';
}

/// Units with their size in milliseconds. "m" is none: it could be minutes or the beginning of
/// "ms".
constexpr std::array<std::pair<std::string_view, double>, 9> units{{{"ns", 1e-6},
                                                                    {"us", 1e-3},
                                                                    {"ms", 1},
                                                                    {"s", 1000},
                                                                    {"sec", 1000},
                                                                    {"min", 60'000},
                                                                    {"h", 3'600'000},
                                                                    {"d", 86'400'000},
                                                                    {"days", 86'400'000}}};

/// Numbers with a fraction are rounded on their way; whoever writes 0.5s means 500ms.
constexpr double rounding = 1e-6;
constexpr double time_max = 1e15;

std::string in_lower_case(std::string_view text) {
  std::string result{trimmed(text)};
  std::transform(result.begin(), result.end(), result.begin(), [](char c) {
    return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  });
  return result;
}

bool is_one_of(const std::string& word, std::initializer_list<std::string_view> those) {
  return std::find(those.begin(), those.end(), word) != those.end();
}

/// Returns where the number ends, or nullptr when there is none.
const char* read_number(const std::string& text, double& to) {
  const auto* end = text.data() + text.size();
  const auto read = std::from_chars(text.data(), end, to, std::chars_format::fixed);
  return read.ec == std::errc{} && std::isfinite(to) ? read.ptr : nullptr;
}

template <class Integer>
bool read_whole(std::string_view text, Integer& to) {
  const auto digits = trimmed(text);
  Integer value{};
  const auto read = std::from_chars(digits.data(), digits.data() + digits.size(), value);
  if (read.ec != std::errc{} || read.ptr != digits.data() + digits.size())
    return false;
  to = value;
  return true;
}

/// The names as one text and its length. The compiler joins them, because the core has no state.
constexpr auto joined_names = [] {
  std::array<char, 256> text{};
  std::size_t size = 0;
  const auto add = [&](std::string_view part) {
    for (const char c : part)
      text.at(size++) = c;
  };
  for (const auto name : detector_names) {
    add(size == 0 ? "" : name == detector_names.back() ? " and " : ", ");
    add(name);
  }
  return std::pair{text, size};
}();

} // namespace

// -- what texts are accepted -------------------------------------------------------------------

bool is_node_id_setting(std::string_view text) {
  return text.empty() || is_usable_node_id(node_id{text});
}

bool is_cluster_name(std::string_view text) {
  return !text.empty() && text.size() <= cluster_name_bytes_max
         && std::all_of(text.begin(), text.end(), [](char c) { return c >= 0x20 && c < 0x7f; });
}

bool is_bind_address(std::string_view text) {
  const authority where{std::string{text}, 1};
  // The way there and back refuses what only looks like a host, such as "host:1".
  return is_reachable(where) && parse_authority(to_string(where)) == where;
}

bool is_optional_bind_address(std::string_view text) {
  return text.empty() || is_bind_address(text);
}

bool is_partition_name(std::string_view text) {
  return std::find(partition_names.begin(), partition_names.end(), text) != partition_names.end();
}

bool is_optional_path(std::string_view text) {
  constexpr std::size_t path_bytes_max = 4095;
  return text.size() <= path_bytes_max
         && std::none_of(text.begin(), text.end(), [](unsigned char c) { return c < ' '; });
}

bool is_role(std::string_view text) {
  constexpr std::size_t role_bytes_max = 15;
  return !text.empty() && text.size() <= role_bytes_max
         && std::all_of(text.begin(), text.end(), [](char c) {
              return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z')
                     || c == '-' || c == '_';
            });
}

bool is_advertise_setting(std::string_view text) {
  return text.empty() || is_seed(text);
}

bool is_seed(std::string_view text) {
  const auto where = parse_authority(text);
  return where && is_reachable(*where);
}

bool is_seed_setting(std::string_view text) {
  return is_seed(text) || parse_seed_source(text).has_value();
}

bool is_admin_address(std::string_view text) {
  constexpr std::size_t socket_name_bytes_max = 107; // sockaddr_un
  if (text.starts_with("unix:/"))
    return is_optional_path(text)
           && text.size() - std::string_view{"unix:"}.size() <= socket_name_bytes_max;
  return text.empty() || parse_authority(text).has_value();
}

bool is_actor_name(std::string_view text) {
  return !text.empty() && text.size() <= actor_name_bytes_max && text.front() != ' '
         && text.back() != ' ' && std::all_of(text.begin(), text.end(), is_atom_char);
}

bool is_detector_name(std::string_view text) {
  return std::find(detector_names.begin(), detector_names.end(), text) != detector_names.end();
}

bool is_trust_name(std::string_view text) {
  return std::find(trust_names.begin(), trust_names.end(), text) != trust_names.end();
}

bool is_mode(std::string_view text) {
  return text == "member" || text == "client";
}

bool is_log_format(std::string_view text) {
  return text == "text" || text == "json";
}

std::string_view all_detector_names() {
  return {joined_names.first.data(), joined_names.second};
}

// -- values as texts ---------------------------------------------------------------------------

std::string show(const setting_value& value) {
  const auto shown = overloaded{
      [](bool is_on) -> std::string { return is_on ? "true" : "false"; },
      [](milliseconds time) { return show_time(time); },
      [](const std::optional<milliseconds>& time) {
        return time ? show_time(*time) : std::string{disabled_text};
      },
      [](const std::string& text) { return "\"" + text + "\""; },
      [](const std::vector<std::string>& list) {
        std::string result = "[";
        for (const auto& item : list)
          result.append(result.size() > 1 ? ", " : "").append(show(item));
        return result + "]";
      },
      [](auto number) { return digits(number); },
  };
  return std::visit(shown, value);
}

bool read_value(std::string_view text, bool& to) {
  const auto word = in_lower_case(text);
  const bool is_true = is_one_of(word, {"true", "yes", "on", "1"});
  if (!is_true && !is_one_of(word, {"false", "no", "off", "0"}))
    return false;
  to = is_true;
  return true;
}

bool read_value(std::string_view text, std::uint16_t& to) {
  return read_whole(text, to);
}

bool read_value(std::string_view text, std::uint32_t& to) {
  return read_whole(text, to);
}

bool read_value(std::string_view text, double& to) {
  const std::string number{trimmed(text)};
  double value = 0;
  if (read_number(number, value) != number.data() + number.size())
    return false;
  to = value;
  return true;
}

bool read_value(std::string_view text, milliseconds& to) {
  const auto word = in_lower_case(text);
  double number = 0;
  const auto* end = read_number(word, number);
  if (end == nullptr)
    return false;
  const auto unit = trimmed({end, static_cast<std::size_t>(word.data() + word.size() - end)});
  const auto* const known =
      std::find_if(units.begin(), units.end(), [&](const auto& one) { return one.first == unit; });
  if (known == units.end())
    return false;
  const auto time = number * known->second;
  if (std::abs(time) > time_max || std::abs(time - std::round(time)) > rounding)
    return false;
  to = milliseconds{static_cast<milliseconds::rep>(std::round(time))};
  return true;
}

bool read_value(std::string_view text, std::optional<milliseconds>& to) {
  if (is_one_of(in_lower_case(text), {disabled_text, "off"})) {
    to.reset();
    return true;
  }
  milliseconds value{};
  if (!read_value(text, value))
    return false;
  to = value;
  return true;
}

// -- what is allowed ---------------------------------------------------------------------------

bool accepts(const setting& what, const setting_value& value) {
  const auto accepted = overloaded{
      [](bool) { return true; },
      [&](milliseconds time) { return within(what, static_cast<double>(time.count())); },
      [&](const std::optional<milliseconds>& time) { return !time || accepts(what, *time); },
      [&](const std::string& text) { return what.accepts(text); },
      [&](const std::vector<std::string>& list) {
        return within(what, static_cast<double>(list.size()))
               && std::all_of(list.begin(), list.end(), what.accepts);
      },
      [&](auto number) { return within(what, number); },
  };
  return std::visit(accepted, value);
}

std::string allowed(const setting& what, const setting_value& value) {
  const auto times = [&what] { return span(show(as_time(what.min)), show(as_time(what.max))); };
  const auto described = overloaded{
      [](bool) -> std::string { return "true, false"; },
      [&](double) { return span(digits(what.min), digits(what.max)); },
      [&](milliseconds) { return times(); },
      [&](const std::optional<milliseconds>&) {
        return times() + ", or " + std::string{disabled_text};
      },
      [&](const std::string&) { return std::string{what.allowed}; },
      [&](const std::vector<std::string>&) {
        return "at most " + whole(what.max) + " of: " + std::string{what.allowed};
      },
      [&](auto) { return span(whole(what.min), whole(what.max)); },
  };
  return std::visit(described, value);
}

std::string refusal_text(std::string_view name, const std::string& value,
                         const std::string& allowed_text) {
  return std::string{settings_group} + "." + std::string{name} + " = " + printable(value)
         + "; allowed are " + allowed_text;
}

// -- changing them -----------------------------------------------------------------------------

std::map<std::string, std::string> show_all(const config& cfg) {
  std::map<std::string, std::string> result;
  for_each_setting(cfg, [&result](const setting& what, const auto& value) {
    result.emplace(what.name, show(value));
  });
  return result;
}

expected<void> allow_change(const config& now, const config& wanted) {
  const auto before = show_all(now);
  for (const auto& [name, value] : show_all(wanted))
    if (value != before.at(name)
        && std::find(live_settings.begin(), live_settings.end(), name) == live_settings.end())
      return fail(errc::invalid_state, std::string{settings_group}.append(".").append(name)
                                           + " cannot change while the process runs");
  return validate(wanted);
}

} // namespace caf_gossip
