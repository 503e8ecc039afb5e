#include "actors/cluster/admin/log/event_writer.hpp"

#include <algorithm>
#include <ctime>
#include <iomanip>
#include <locale>
#include <sstream>
#include <utility>

#include <caf/actor_clock.hpp>
#include <nlohmann/json.hpp>

#include "actors/cluster/admin/lines/event_lines.hpp"
#include "actors/cluster/admin/lines/readable_value.hpp"
#include "actors/cluster/time/clocks.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/text/trace_label.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

/// So much is left of a text that makes a line too long.
constexpr std::size_t cut_bytes = 400;

/// Returns "2026-03-01T12:34:56.789Z".
std::string time_text(std::int64_t milliseconds) {
  constexpr std::int64_t per_second = 1000;
  const std::time_t seconds = milliseconds / per_second;
  std::tm parts{};
  ::gmtime_r(&seconds, &parts);
  std::ostringstream text;
  text.imbue(std::locale::classic());
  text << std::put_time(&parts, "%Y-%m-%dT%H:%M:%S.") << std::setfill('0') << std::setw(3)
       << milliseconds % per_second << 'Z';
  return text.str();
}

/// Returns "TIME event=suspect member=b: b is suspect: silent for 2.1s".
std::string to_sentence(const nlohmann::json& what) {
  auto result = time_text(what["at"]) + " event=" + what["event"].get<std::string>();
  if (const auto member = what.value("member", ""); !member.empty())
    result += " member=" + without_controls(member);
  return result + ": " + escape_unicode_controls(what["text"].get<std::string>());
}

/// Returns a line of JSON. The longest texts are cut and the longest lists left out until it is
/// short enough, because a part of a line is no JSON.
std::string to_line(nlohmann::json what) {
  const auto sentence = what.value("text", "");
  if (const auto id = detail::trace_id_in(sentence); !id.empty())
    what["trace_id"] = std::string{id};
  auto result = lines::to_text(what);
  while (result.size() >= line_output::line_bytes_max) {
    const auto longest =
        std::max_element(what.begin(), what.end(), [](const auto& a, const auto& b) {
          return lines::to_text(a).size() < lines::to_text(b).size();
        });
    auto* text = longest->get_ptr<std::string*>();
    if (text != nullptr && text->size() > cut_bytes)
      text->resize(beginning_of(*text, cut_bytes).size());
    else
      what.erase(longest);
    what["shortened"] = true;
    result = lines::to_text(what);
  }
  return result;
}

void write_entry(line_output& log, const nlohmann::json& entry) {
  log.write(log.is_json() ? to_line(entry) : to_sentence(entry));
}

nlohmann::json entry_of(const std::string& kind, const std::string& text) {
  return {{"event", kind}, {"at", time_of_day().time_since_epoch().count()}, {"text", text}};
}

} // namespace

void write_log_line(line_output& log, const std::string& kind, const std::string& text) {
  write_entry(log, entry_of(kind, text));
}

std::uint32_t line_quota::refuse(const std::string& kind, time_point now) {
  auto& one = kinds_[kind];
  return one.limit.allow(now) ? 0 : ++one.left_out;
}

std::uint32_t line_quota::take_left_out(const std::string& kind) {
  return std::exchange(kinds_[kind].left_out, 0);
}

caf::behavior event_writer(caf::event_based_actor* self, const std::shared_ptr<line_output>& to,
                           const std::shared_ptr<const shared_view>& view) {
  const auto quota = std::make_shared<line_quota>();
  const auto tell_left_out = [=](const std::string& kind) {
    if (const auto count = quota->take_left_out(kind); count > 0) {
      auto entry =
          entry_of(kind, std::to_string(count) + " more events of this kind were suppressed");
      entry["left_out"] = count;
      write_entry(*to, entry);
    }
  };
  const auto take = [=](const cluster_event&, const nlohmann::json& what) {
    if (!to->is_json() && !what.contains("text"))
      return;
    const auto kind = what["event"].get<std::string>();
    const auto left_out = quota->refuse(kind, self->clock().now());
    if (left_out == 1) // No later one may come.
      compat::send_after(self, self, line_quota::span, kind);
    if (left_out > 0)
      return;
    tell_left_out(kind);
    write_entry(*to, what);
  };
  return caf::message_handler{tell_left_out}.or_else(lines::each_event(view, take));
}

} // namespace caf_gossip
