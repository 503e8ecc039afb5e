#include "actors/cluster/module/syntax_hint.hpp"

#include <atomic>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <sstream>
#include <system_error>

#include <caf/actor_system_config.hpp>
#include <caf/config_value.hpp>

#include "actors/cluster/module/config_file.hpp"
#include "actors/cluster/module/option_names.hpp"
#include "actors/cluster/module/options.hpp"
#include "caf_gossip/base/config/settings.hpp"
#include "caf_gossip/base/text/lines.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/net/text_file.hpp"
#include "seam/module/options.hpp"

namespace caf_gossip {

namespace {

std::atomic<bool> is_syntax_hint_cancelled{false};

bool is_accepted_by_caf(const std::string& text) {
  std::istringstream input{text};
  return static_cast<bool>(caf::actor_system_config::parse_config(input));
}

/// Omits the values of the program's own settings, which may be secrets.
std::string describe_rejected_value(const file_setting& entry) {
  const auto cause = "CAF's parser cannot read the value of " + printable(entry.name);
  if (milliseconds time{}; read_value(entry.value.text, time))
    return cause + "; write " + show(time);
  if (!is_gossip_setting(entry.name))
    return cause + "; expected a string in double quotes, a number, a duration or a list";
  const auto value = gossip_value(option_leaf(entry.name), entry.value);
  if (!value)
    return value.error().text;
  const auto* text = caf::get_if<std::string>(&*value);
  return cause + "; write "
         + printable(text != nullptr ? '"' + *text + '"' : caf::to_string(*value));
}

void print_syntax_hint() {
  if (is_syntax_hint_cancelled)
    return;
  const auto named = config_files_in(process_command_line());
  const auto path =
      named.empty() ? compat::file_of_environment().value_or(compat::default_file) : named.front();
  if (const auto hint = caf_syntax_hint(path))
    std::cerr << "caf_gossip: " << *hint << '\n';
}

} // namespace

std::optional<std::string> caf_syntax_hint(const std::string& path) {
  if (std::error_code ignored; !std::filesystem::is_regular_file(path, ignored))
    return std::nullopt;
  const auto raw = net::read_raw_file(path);
  if (!raw || is_accepted_by_caf(*raw))
    return std::nullopt;
  const auto file = describe_config_file(path);
  const auto text = text_of_file(*raw);
  if (!text)
    return file + " " + text.error().text;
  if (raw->starts_with("\xef\xbb\xbf"))
    return file + " starts with a byte order mark, which CAF's parser rejects; save it without one";
  if (raw->find('\r') != std::string::npos && is_accepted_by_caf(*text))
    return file + " has carriage returns, which CAF's parser rejects; save it with LF line endings";
  const auto read = read_settings(*text, [](const auto&) { return true; });
  for (const auto& entry : read.all)
    if (!is_accepted_by_caf("value = " + entry.value.source + "\n\n"))
      return at_config_line(path, entry, describe_rejected_value(entry));
  if (read.failure)
    return file + ", " + read.failure->text;
  return file + " is not in the syntax of " + compat::series_name + "; expected "
         + compat::file_syntax;
}

void print_syntax_hint_at_exit() {
  [[maybe_unused]] static const int registered = std::atexit(print_syntax_hint);
}

void cancel_syntax_hint() {
  is_syntax_hint_cancelled = true;
}

} // namespace caf_gossip
