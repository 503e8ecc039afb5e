#include "caf_gossip/base/config/settings_file.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "caf_gossip/base/text/lines.hpp"
#include "caf_gossip/base/text/literals.hpp"
#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip {

namespace {

constexpr std::string_view global_group = "global";
constexpr std::size_t depth_max = 16;

bool is_setting_character(char c) {
  return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '-'
         || c == '_' || c == '.';
}

bool is_setting_name(std::string_view text) {
  return !text.empty() && std::all_of(text.begin(), text.end(), is_setting_character);
}

struct setting_key {
  std::string name;
  /// With quotes, where they change the meaning for CAF.
  std::string source;
};

struct key_match {
  setting_key key;
  /// The position of the `=`, `:` or `{`.
  std::size_t end = 0;
  /// The text from an invalid Unicode escape on, or empty.
  std::string_view invalid_escape;
};

/// `rest` starts with the backslash.
std::string invalid_escape_text(std::string_view rest, const std::string& place) {
  const bool is_unicode = rest.starts_with("\\u");
  return "invalid escape sequence " + in_quotes(beginning_of(rest, is_unicode ? 6 : 2)) + " in "
         + place
         + (is_unicode ? "; expected four hex digits other than 0000, and surrogates in pairs" : "")
         + "; write \\\\ for a backslash";
}

/// Matches a name, parts of which may be quoted, up to its assignment operator.
std::optional<key_match> match_key(std::string_view text, std::size_t begin) {
  std::string name;
  std::string_view invalid_escape;
  char quote = 0;
  auto end = begin;
  for (; end < text.size() && text[end] != '\n'; ++end) {
    const char next = text[end];
    auto rest = text.substr(end);
    if (quote == 0 ? next == '"' || next == '\'' : next == quote) {
      quote = quote == 0 ? next : '\0';
    } else if (const auto character = quote != 0 ? detail::take_escape(rest) : std::nullopt) {
      name += *character;
      end = text.size() - rest.size() - 1;
    } else if (quote != 0 && rest.starts_with("\\u")) {
      invalid_escape = rest;
    } else if (quote != 0 || is_setting_character(next)) {
      name += next;
    } else if (const auto dot = text.find_first_not_of(blanks, end);
               dot < text.size() && text[dot] == '.') {
      end = dot - 1; // CAF allows blanks before a dot.
    } else {
      break;
    }
  }
  const auto sign = text.find_first_not_of(blanks, end);
  if (end == begin || sign == std::string_view::npos
      || (text[sign] != '=' && text[sign] != ':' && text[sign] != '{'))
    return std::nullopt;
  const bool is_plain = is_setting_name(name) && name.find('.') == std::string::npos;
  return key_match{
      {name, is_plain ? name : std::string{text.substr(begin, end - begin)}}, sign, invalid_escape};
}

class reader {
public:
  reader(std::string_view text, std::function<bool(const std::string&)> is_group)
      : text_(text), is_group_(std::move(is_group)) {}

  file_settings read() {
    while (!result_.failure && skip_lines())
      if (const auto read = peek() == '[' ? read_group() : read_line(); !read)
        result_.failure = read.error();
    return std::move(result_);
  }

private:
  // -- characters -------------------------------------------------------------------------------

  [[nodiscard]] char peek() const { return at_ < text_.size() ? text_[at_] : '\n'; }

  char take() {
    const auto result = peek();
    line_ += result == '\n' ? 1 : 0;
    ++at_;
    return result;
  }

  void skip_blanks() {
    while (blanks.find(peek()) != std::string_view::npos)
      ++at_;
    if (peek() == '#' || peek() == ';')
      at_ = std::min(text_.find('\n', at_), text_.size());
  }

  /// Goes to the next line that says something. Returns whether there is one.
  bool skip_lines() {
    for (skip_blanks(); at_ < text_.size() && peek() == '\n'; skip_blanks())
      take();
    return at_ < text_.size();
  }

  /// Takes everything before one of these characters or the end of the line.
  std::string_view take_until(std::string_view ends) {
    const auto begin = at_;
    while (peek() != '\n' && ends.find(peek()) == std::string_view::npos)
      ++at_;
    return trimmed(text_.substr(begin, at_ - begin));
  }

  /// Tells whether a setting ends here. A comma in `1,5` or in `"a", "b"` separates nothing.
  [[nodiscard]] bool is_at_separator() const {
    if (peek() != ',')
      return false;
    const auto next = text_.find_first_not_of(blanks, at_ + 1);
    return next == std::string_view::npos
           || std::string_view{"\n#;}"}.find(text_[next]) != std::string_view::npos
           || match_key(text_, next);
  }

  /// Outside of all groups, CAF 1.x needs no separator between settings.
  [[nodiscard]] bool is_at_next_setting(std::size_t depth) const {
    return depth == 0 && group_.empty() && match_key(text_, at_);
  }

  /// Takes the unquoted value of a setting.
  std::string_view take_word(std::size_t depth) {
    const auto begin = at_;
    for (;;) {
      (void)take_until(depth == 0 ? " \t,#;" : ",#;}");
      if ((peek() != ' ' && peek() != '\t' && peek() != ',') || is_at_separator())
        break;
      ++at_;
      if (is_at_next_setting(depth))
        break;
    }
    return trimmed(text_.substr(begin, at_ - begin));
  }

  [[nodiscard]] auto refuse(const std::string& reason) const {
    const auto end = std::min(text_.find('\n', at_), text_.size());
    const auto before = text_.substr(0, end);
    const auto line = before.substr(before.rfind('\n') + 1); // npos + 1 is 0
    return fail(errc::invalid_config,
                "line " + std::to_string(line_) + ": " + reason + lookalike_hint(line));
  }

  expected<void> end_line(const std::string& after) {
    skip_blanks();
    if (peek() == '\n')
      return {};
    const auto rest = take_until({});
    return refuse("unexpected " + in_quotes(rest) + " after " + after
                  + (rest.front() == ',' ? "; a list needs brackets" : ""));
  }

  // -- lines ------------------------------------------------------------------------------------

  expected<void> read_group() {
    ++at_;
    group_ = take_until("]");
    if (peek() != ']')
      return refuse("the group name " + in_quotes(group_) + " has no closing ']'");
    ++at_;
    if (!is_setting_name(group_))
      return refuse(in_quotes(group_) + " is not a valid group name");
    return end_line("the group " + in_quotes(group_));
  }

  /// Reads a setting, or the braces around a JSON file.
  expected<void> read_line() {
    const bool is_json = peek() == '{' && group_.empty();
    return (is_json ? read_block({}, 1) : read_setting(group_, 0)).and_then([this] {
      return end_setting(0);
    });
  }

  /// Commas or line breaks separate the settings.
  expected<void> end_setting(std::size_t depth) {
    skip_blanks();
    if (!is_at_separator() && !is_at_next_setting(depth) && (depth == 0 || peek() != '}'))
      if (auto done = end_line(name_.empty() ? "the closing '}'" : "the value of " + name_); !done)
        return done;
    if (skip_lines() && peek() == ',')
      ++at_;
    return {};
  }

  /// Reads `name =`, `name:`, or `name` before a `{`, and stops at the value.
  expected<setting_key> read_key(std::string_view ends) {
    auto match = match_key(text_, at_);
    if (!match) {
      if (peek() == '/')
        return refuse("unexpected '/'; a comment starts with '#'");
      const auto text = in_quotes(take_until(std::string{ends} + "={"));
      return refuse(text
                    + (peek() == '=' || peek() == '{' ? " is not a valid setting name"
                                                      : " has no value; expected name=value"));
    }
    if (!match->invalid_escape.empty())
      return refuse(invalid_escape_text(match->invalid_escape, "a setting name"));
    at_ = match->end;
    if (peek() != '{')
      ++at_;
    skip_blanks();
    return std::move(match->key);
  }

  /// `depth` is the number of enclosing blocks.
  expected<void> read_setting(const std::string& group, std::size_t depth) {
    const auto first_line = line_;
    auto key = read_key(depth == 0 ? "" : ",}");
    if (!key)
      return tl::unexpected{key.error()};
    name_ = printable(key->name);
    const auto name = group.empty() || group == global_group ? key->name : group + "." + key->name;
    if (peek() == '{' && depth < depth_max && is_group_ && is_group_(name))
      return read_block(name, depth + 1);
    file_value value;
    if (auto done = read_value(value, {}, depth); !done)
      return done;
    result_.all.push_back(
        {name, std::move(value), first_line, std::exchange(lines_[name], first_line)});
    return {};
  }

  /// Reads `{ ... }`.
  expected<void> read_block(const std::string& group, std::size_t depth) {
    const auto first_line = line_;
    ++at_;
    while (skip_lines() && peek() != '}')
      if (auto done = read_setting(group, depth).and_then([&] { return end_setting(depth); });
          !done)
        return done;
    name_ = printable(group);
    if (at_ >= text_.size())
      return fail(errc::invalid_config, "line " + std::to_string(first_line) + ": the "
                                            + (name_.empty() ? "file" : "group " + name_)
                                            + " has no closing '}'");
    ++at_;
    return {};
  }

  // -- values -----------------------------------------------------------------------------------

  /// `ends` are the characters that end an element of a list or a map, and empty for a setting.
  expected<void> read_value(file_value& to, std::string_view ends, std::size_t depth) {
    if (depth > depth_max)
      return refuse("the value of " + name_ + " has too many brackets");
    const auto begin = peek();
    if (begin == '"' || begin == '\'')
      return read_text(to);
    if (begin == '[' || begin == '{')
      return read_items(to, depth);
    if (begin == '<')
      return read_uri(to);
    to.text = ends.empty() ? take_word(depth) : take_until(std::string{ends} + "#;");
    to.source = to.text;
    if (!lookalike_hint(to.text).empty())
      return refuse("invalid value of " + name_);
    return to.text.empty() ? refuse(name_ + " has no value") : expected<void>{};
  }

  expected<void> read_text(file_value& to) {
    to.is = file_value::kind::text;
    const auto begin = at_++;
    while (peek() != text_[begin]) {
      if (peek() == '\n')
        return refuse("the value of " + name_ + " has no closing quote");
      if (peek() != '\\') {
        to.text.push_back(take());
        continue;
      }
      auto rest = text_.substr(at_);
      const auto character = detail::take_escape(rest);
      if (!character)
        return refuse(invalid_escape_text(rest, name_));
      to.text += *character;
      at_ = text_.size() - rest.size();
    }
    ++at_;
    to.source = text_.substr(begin, at_ - begin);
    return {};
  }

  expected<void> read_uri(file_value& to) {
    to.is = file_value::kind::other;
    const auto begin = at_++;
    (void)take_until(">");
    if (peek() != '>')
      return refuse("the value of " + name_ + " has no closing >");
    ++at_;
    to.source = text_.substr(begin, at_ - begin);
    return {};
  }

  /// Lists, and maps of `name = value`, over as many lines as people like.
  expected<void> read_items(file_value& to, std::size_t depth) {
    const auto begun = line_;
    const bool is_map = take() == '{';
    const char end = is_map ? '}' : ']';
    bool are_texts = !is_map;
    to.source = is_map ? "{" : "[";
    while (skip_lines() && peek() != end) {
      if (is_map) {
        const auto key = read_key("}");
        if (!key)
          return tl::unexpected{key.error()};
        to.source += key->source + "=";
      }
      file_value item;
      if (auto read = read_value(item, is_map ? ",}" : ",]", depth + 1); !read)
        return read;
      are_texts = are_texts && item.is == file_value::kind::text;
      to.source += item.source;
      to.items.push_back(std::move(item.text));
      const auto item_line = line_;
      if (!skip_lines() || (peek() != ',' && peek() != end && !(is_map && line_ > item_line)))
        break;
      if (peek() == ',')
        ++at_;
      to.source += ',';
    }
    if (at_ >= text_.size())
      line_ = begun; // the end of the file is no place to look for it
    if (at_ >= text_.size() || peek() != end)
      return refuse("the value of " + name_ + ", which begins in line " + std::to_string(begun)
                    + ", needs a ',' or a '" + end + "' here");
    ++at_;
    if (to.source.back() == ',')
      to.source.pop_back();
    to.source += end;
    to.is = are_texts ? file_value::kind::texts : file_value::kind::other;
    return {};
  }

  std::string_view text_;
  std::function<bool(const std::string&)> is_group_;
  std::size_t at_ = 0;
  std::size_t line_ = 1;
  std::string group_;
  std::string name_;
  std::map<std::string, std::size_t> lines_;
  file_settings result_;
};

} // namespace

file_settings read_settings(std::string_view text,
                            const std::function<bool(const std::string&)>& is_group) {
  return reader{text, is_group}.read();
}

std::string detail::repetition_text(const file_setting& entry) {
  return printable(entry.name) + " is already set in line " + std::to_string(entry.previous_line);
}

std::string lookalike_hint(std::string_view text) {
  constexpr std::pair<std::string_view, std::string_view> lookalikes[] = {
      {"\xc2\xa0", "a no-break space (U+00A0); replace it with a normal space"},
      {"\xe2\x80\xaf", "a narrow no-break space (U+202F); replace it with a normal space"},
      {"\xe2\x80\x8b", "a zero-width space (U+200B); remove it"},
      {"\xef\xbb\xbf", "a byte-order mark (U+FEFF); remove it"},
      {"\xe2\x80\x98", "a curly quote (U+2018); use straight double quotes"},
      {"\xe2\x80\x9c", "a curly quote (U+201C); use straight double quotes"},
      {"\xe2\x80\x9d", "a curly quote (U+201D); use straight double quotes"}};
  for (const auto& [bytes, description] : lookalikes)
    if (text.find(bytes) != std::string_view::npos)
      return std::string{"; found "}.append(description);
  return {};
}

} // namespace caf_gossip
