#include "actors/cluster/module/settings_audit.hpp"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <sstream>
#include <string_view>
#include <system_error>
#include <utility>

#include <caf/actor_system_config.hpp>
#include <caf/config_value.hpp>
#include <caf/settings.hpp>

#include "actors/cluster/extension/extension.hpp"
#include "actors/cluster/module/config_file.hpp"
#include "actors/cluster/module/environment.hpp"
#include "actors/cluster/module/option_names.hpp"
#include "actors/cluster/module/options.hpp"
#include "actors/cluster/module/syntax_hint.hpp"
#include "caf_gossip/base/authority.hpp"
#include "caf_gossip/base/config/settings.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/cluster_main.hpp"
#include "caf_gossip/net/text_file.hpp"
#include "seam/module/options.hpp"

namespace caf_gossip {

namespace {

/// Without such a setting, a node would be less protected than its operator believes.
bool is_protective_setting(std::string_view name) {
  return name.starts_with("security-") && name != "security-insecure";
}

/// A program may read undeclared settings of its own, so a common name such as `port` is no
/// evidence.
bool is_misplaced_setting(std::string_view full) {
  const auto name = option_leaf(full);
  constexpr std::string_view spellings[] = {"gossip", "Gossip", "GOSSIP"};
  const auto is_in_group = [&](auto text) {
    return option_group(full).find(text) != std::string_view::npos;
  };
  return find_setting(name) != nullptr
         && (is_protective_setting(name) || name == "seeds"
             || std::ranges::any_of(spellings, is_in_group));
}

/// `read` has a failure or a setting.
std::string describe_truncation(const file_settings& read) {
  if (read.failure)
    return read.failure->text;
  const auto& last = read.all.back();
  return "line " + std::to_string(last.line) + ": CAF's parser cannot read the value of "
         + printable(last.name);
}

class settings_auditor {
public:
  settings_auditor(caf::actor_system_config& cfg, const std::vector<std::string>& command_line,
                   bool has_full_library)
      : cfg_(cfg), command_line_(command_line), has_full_library_(has_full_library) {}

  audited_settings run() {
    warnings_ = environment_warnings(cfg_);
    merge_repeated_lists(cfg_, command_line_);
    check_arguments();
    if (auto ignored = compat::ignored_input(cfg_, command_line_))
      reject(std::move(*ignored));
    check_file(compat::config_file(cfg_));
    for (const auto& path : compat::skipped_files(cfg_))
      check_skipped_file(path);
    check_group({}, cfg_.content);
    if (failure_)
      return {fail(errc::invalid_config, *failure_), std::move(warnings_)};
    const auto add_line = [this](const error& reason) { return with_line(cfg_, reason); };
    auto settings = read_config(cfg_);
    if (settings && !has_full_library_)
      settings = without_actors(std::move(*settings));
    return {settings.map_error(add_line), std::move(warnings_)};
  }

private:
  /// Settings that only tune the higher layers are no error, because one file may serve all nodes.
  expected<config> without_actors(config settings) {
    const auto problem = [](const std::string& setting) {
      return missing_full_library(full_setting_name(setting)).value().text;
    };
    if (is_client(settings))
      return fail(errc::invalid_config, problem("mode = \"client\""));
    if (settings.actors_enabled && in_effect("actors-enabled") != nullptr)
      return fail(errc::invalid_config, problem("actors-enabled = true"));
    for (const auto* name :
         {"actors-dispatch", "actors-message-bytes-max", "actors-reader-threads", "clients-max",
          "feed-retention", "host-share-capped", "host-weight", "wakeups-paused"})
      if (in_effect(name) != nullptr)
        warnings_.push_back("ignoring a setting: " + problem(name));
    settings.actors_enabled = false;
    return settings;
  }

  void reject(std::string reason) {
    if (!failure_)
      failure_ = std::move(reason);
  }

  void report(bool is_fatal, std::string text) {
    if (is_fatal)
      reject(std::move(text));
    else
      warnings_.push_back(std::move(text));
  }

  /// Looks in the group gossip, whatever group `name` has.
  [[nodiscard]] const caf::config_value* in_effect(std::string_view name) const {
    return caf::get_if(&cfg_.content, full_setting_name(option_leaf(name)));
  }

  [[nodiscard]] bool lacks_protection(std::string_view name) const {
    return is_protective_setting(option_leaf(name)) && in_effect(name) == nullptr;
  }

  /// A lost setting weakens nothing if it only repeats the default.
  [[nodiscard]] bool lacks_protection(const file_setting& entry) const {
    return lacks_protection(entry.name)
           && with_setting({}, option_leaf(entry.name), entry.value.source) != config{};
  }

  [[nodiscard]] bool listens_beyond_loopback() const {
    const auto current = read_config(cfg_);
    return current && !is_loopback(current->bind_address);
  }

  /// A last value such as `2d` is incomplete for CAF's parser, but not for ours.
  [[nodiscard]] bool was_applied(const file_setting& entry) const {
    const auto* current = caf::get_if(&cfg_.content, entry.name);
    if (current == nullptr || !is_gossip_setting(entry.name)
        || is_overridden(cfg_, entry.name, command_line_))
      return current != nullptr;
    const auto written = gossip_value(option_leaf(entry.name), entry.value);
    return written && *written == *current;
  }

  void check_arguments() {
    const auto files =
        config_files_in({command_line_.begin(), std::ranges::find(command_line_, "--")});
    const auto recorded = compat::config_file(cfg_);
    // CAF reads the first file, but records the last one, or that of the environment.
    if (!files.empty()
        && (std::ranges::count(files, recorded) > 0
            || environment_value(cfg_, "config-file") == recorded)) {
      compat::set_config_file(cfg_, files.front());
      if (std::ranges::count(files, files.front()) != std::ssize(files))
        reject("--config-file is given more than once; expected one file");
    }
    for (const auto& option : ignored_options(cfg_))
      report(lacks_protection(option.name), option.reason);
  }

  void check_file(const std::string& path) {
    if (std::error_code ignored; std::filesystem::is_directory(path, ignored))
      return reject(describe_config_file(path) + " is a directory; expected a file");
    const auto text = reread_config_file(path);
    if (text.empty())
      return;
    const auto read = settings_in(cfg_, text);
    if (compat::reads_ini_files)
      check_end_of_ini_file(path, text, read);
    else if (compat::is_truncated(path)
             && (read.failure || (!read.all.empty() && !was_applied(read.all.back()))))
      reject(describe_config_file(path)
             + " ends inside a value or a group: " + describe_truncation(read));
    for (auto entry = read.all.begin(); entry != read.all.end(); ++entry) {
      if (caf::get_if(&cfg_.content, compat::name_of_ini_setting(entry->name)) == nullptr
          || std::ranges::find(entry + 1, read.all.end(), entry->name, &file_setting::name)
                 != read.all.end())
        continue;
      if (entry->previous_line != 0 && !entry->value.source.starts_with('{')) // Blocks merge.
        warnings_.push_back(at_config_line(
            path, *entry, detail::repetition_text(*entry) + "; remove one of the two"));
      if (option_group(entry->name) == settings_group)
        check_last_value(path, *entry);
    }
  }

  /// CAF 0.17 drops the last group of a file if its last value is incomplete.
  void check_end_of_ini_file(const std::string& path, const std::string& text,
                             const file_settings& read) {
    // The program may not have read this file. What counts is what CAF drops without an error.
    std::istringstream raw{net::read_raw_file(path).value_or("")};
    const auto by_caf = caf::actor_system_config::parse_config(raw);
    if (!by_caf)
      return;
    const auto is_lost = [&](const file_setting& entry) {
      return is_gossip_setting(entry.name) && caf::get_if(&cfg_.content, entry.name) == nullptr
             && caf::get_if(&*by_caf, entry.name) == nullptr;
    };
    const bool has_lost_all = read.failure && text.find("[gossip]") != std::string::npos
                              && cfg_.content.find("gossip") == cfg_.content.end();
    if (!has_lost_all && std::ranges::none_of(read.all, is_lost))
      return;
    reject(describe_config_file(path) + " was only partly read: " + describe_truncation(read));
  }

  void check_last_value(const std::string& path, const file_setting& entry) {
    if (environment_value(cfg_, entry.name) == "" && is_protective_setting(option_leaf(entry.name))
        && !entry.value.text.empty())
      warnings_.push_back(at_config_line(
          path, entry, entry.name + " is overridden by an empty environment variable"));
    if (entry.value.is != file_value::kind::word || is_overridden(cfg_, entry.name, command_line_))
      return;
    // CAF reads 010 as 8, and 1e1 as a floating-point number.
    const auto by_caf = caf::config_value::parse(entry.value.source);
    if (!by_caf || *by_caf != *in_effect(entry.name)
        || caf::holds_alternative<std::string>(*by_caf))
      return;
    if (auto value = gossip_value(option_leaf(entry.name), entry.value))
      caf::put(cfg_.content, entry.name, std::move(*value));
    else
      reject(at_config_line(path, entry, value.error().text));
  }

  void check_skipped_file(const std::string& path) {
    std::error_code ignored;
    if (!std::filesystem::exists(std::filesystem::symlink_status(path, ignored))
        || std::filesystem::is_other(path, ignored))
      return;
    const auto used = compat::config_file(cfg_);
    const auto text = net::read_text_file(path);
    if (!text)
      return report(used.empty(), describe_config_file(path) + " " + text.error().text);
    const auto read = settings_in(cfg_, *text);
    std::string lost;
    bool is_fatal = used.empty();
    for (const auto& entry : read.all)
      if (is_gossip_setting(entry.name) && (used.empty() || in_effect(entry.name) == nullptr)) {
        lost.append(lost.empty() ? "" : ", ").append(entry.name);
        is_fatal = is_fatal || lacks_protection(entry);
      }
    if (lost.empty() && read.failure && text->find(settings_group) != std::string::npos)
      lost = "its settings";
    // With CAF 0.17, nothing tells whether the program reads a file at all, so only a node that
    // other hosts can reach is refused.
    if (!lost.empty())
      report(is_fatal && (!compat::reads_ini_files || listens_beyond_loopback()),
             std::string{compat::series_name} + " does not read " + path + "; move "
                 + printable(lost) + " to " + compat::default_file);
  }

  /// `prefix` is empty, or the full name of `group` and a dot.
  void check_group(const std::string& prefix, const caf::settings& group) {
    for (const auto& [key, value] : group) {
      const auto name = prefix + key;
      if (name == settings_group
          || (!is_gossip_setting(name) && find_option(cfg_, name) != nullptr))
        continue;
      if (const auto* inner = caf::get_if<caf::settings>(&value))
        check_group(name + '.', *inner);
      else if (const auto* used = in_effect(name); used != nullptr && *used == value)
        continue;
      else if (is_gossip_setting(name))
        report(lacks_protection(name), "the key " + in_quotes(name)
                                           + " is ignored, because CAF does not split it at the "
                                             "dot; nest it in the group gossip");
      else if (is_misplaced_setting(name))
        report(lacks_protection(name)
                   && (name.find("gossip.") != std::string::npos
                       || is_meant_for_us(cfg_, option_group(name))
                       || name.ends_with("keyring-file")),
               printable(name) + " is ignored; move it to the group [gossip]");
    }
  }

  caf::actor_system_config& cfg_;
  const std::vector<std::string>& command_line_;
  const bool has_full_library_;
  std::optional<std::string> failure_;
  std::vector<std::string> warnings_;
};

} // namespace

audited_settings audit_settings(caf::actor_system_config& cfg,
                                const std::vector<std::string>& command_line,
                                bool has_full_library) {
  cancel_syntax_hint();
  return settings_auditor{cfg, command_line, has_full_library}.run();
}

expected<void> detail::check_settings(caf::actor_system_config& cfg, bool has_full_library) {
  return audit_settings(cfg, process_command_line(), has_full_library)
      .settings.map([](const config&) {});
}

} // namespace caf_gossip
