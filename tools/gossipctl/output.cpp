#include "tools/gossipctl/output.hpp"

#include <unistd.h>
#include <wchar.h>

#include <algorithm>
#include <clocale>
#include <cstdint>
#include <cstdlib>
#include <ctime>
#include <iomanip>
#include <map>
#include <sstream>
#include <string_view>

#include "caf_gossip/base/text/lines.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/text/type_label.hpp"

namespace caf_gossip::tools {

using nlohmann::json;

namespace {

/// A wider cell shifts only its own row. Otherwise one large value would pad all rows.
constexpr std::size_t aligned_width_max = 80;

/// Returns the text in the colour of a member's status.
std::string painted(const std::string& text) {
  static const bool has_colours =
      ::isatty(STDOUT_FILENO) == 1 && std::getenv("NO_COLOR") == nullptr;
  static const std::map<std::string, int> codes{
      {"up", 32}, {"joining", 34}, {"suspect", 33}, {"leaving", 90}, {"dead", 31}};
  const auto code = codes.find(text);
  if (!has_colours || code == codes.end())
    return text;
  return "\x1b[" + std::to_string(code->second) + "m" + text + "\x1b[0m";
}

/// Returns how many columns a text takes on a terminal: two for a Chinese letter, and none for an
/// accent that stands above the letter before it.
std::size_t width_of(std::string_view text) {
  static const auto utf8 = ::newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
  const auto before = ::uselocale(utf8);
  std::size_t result = 0;
  while (!text.empty()) {
    if (const auto letter = take_character(text)) {
      result += static_cast<std::size_t>(std::max(::wcwidth(static_cast<wchar_t>(*letter)), 0));
    } else {
      text.remove_prefix(1);
      ++result;
    }
  }
  ::uselocale(before);
  return result;
}

} // namespace

std::string text_of(const json& what) {
  auto result = what.is_string() ? what.get<std::string>() : what.dump();
  if (what.is_array()) {
    result.clear();
    for (const auto& element : what) {
      const auto text = text_of(element);
      const bool looks_like_several = element.is_string() && text.find(',') != std::string::npos;
      result += (result.empty() ? "" : ", ") + (looks_like_several ? element.dump() : text);
    }
  }
  return without_controls(result);
}

std::string table(const json& rows, const std::vector<std::string>& columns) {
  std::vector<std::string> lines(rows.size() + 1);
  for (const auto& column : columns) {
    std::vector<std::string> cells{column};
    const bool has_types = column == "type" || column == "kind";
    for (const auto& row : rows) {
      const auto text = text_of(row.value(column, json("")));
      cells.push_back(has_types ? detail::type_text(text) : text);
    }
    std::vector<std::size_t> widths;
    std::size_t width = 0;
    for (const auto& cell : cells)
      if (widths.emplace_back(width_of(cell)) <= aligned_width_max)
        width = std::max(width, widths.back());
    for (std::size_t i = 0; i < cells.size(); ++i)
      lines[i] += (i > 0 && column == "status" ? painted(cells[i]) : cells[i])
                  + std::string(std::max(width, widths[i]) - widths[i] + 2, ' ');
  }
  std::string result;
  for (const auto& line : lines)
    result += line.substr(0, line.find_last_not_of(' ') + 1) + "\n";
  return result;
}

std::string fields(const json& all) {
  std::ostringstream result;
  for (const auto& [name, value] : all.items())
    if (name != "history")
      result << std::left << std::setw(28) << name << text_of(value) << '\n';
  for (const auto& event : all.value("history", json::array()))
    result << event_line(event) << '\n';
  return result.str();
}

namespace {

/// Returns a moment in UTC, as `format` says (strftime).
std::string moment(std::int64_t milliseconds, const char* format) {
  const std::time_t seconds = milliseconds / 1000;
  std::ostringstream text;
  text << std::put_time(std::gmtime(&seconds), format);
  return text.str();
}

} // namespace

json label_texts(const json& labels) {
  json result = json::array();
  for (const auto& [key, value] : labels.items())
    result.push_back(key + "=" + value.get<std::string>());
  return result;
}

json for_people(json what) {
  if (what.is_array()) {
    for (auto& one : what)
      one = for_people(std::move(one));
    return what;
  }
  for (const auto* field : {"since", "expires", "due", "time"})
    if (what.contains(field) && what[field].is_number_integer())
      what[field] = moment(what[field], "%Y-%m-%d %H:%M:%S UTC");
  if (what.contains("labels") && what["labels"].is_object())
    what["labels"] = label_texts(what["labels"]);
  if (what.contains("value") && what.contains("text"))
    what["value"] = what["text"];
  return what;
}

std::string event_line(const json& event) {
  auto sentence = event.value("text", "");
  if (sentence.empty())
    return {};
  if (!event.contains("at"))
    return sentence; // "missed" happens at no time
  const auto milliseconds = event.value("at", std::int64_t{0});
  std::ostringstream text;
  text << moment(milliseconds, "%H:%M:%S.") << std::setfill('0') << std::setw(3)
       << milliseconds % 1000 << "  " << sentence;
  return text.str();
}

std::string finding_text(const json& finding) {
  return "* " + text_of(finding.at("what")) + "\n  -> " + text_of(finding.at("advice")) + '\n';
}

std::string why_not_ready(const json& self) {
  return text_of(self.value("why_not_ready", ""));
}

std::vector<json> events_in(const std::string& text) {
  constexpr std::string_view begin = "data: ";
  std::vector<json> result;
  for (const auto& line : lines_of(text))
    if (line.text.starts_with(begin))
      result.push_back(json::parse(line.text.substr(begin.size())));
  return result;
}

} // namespace caf_gossip::tools
