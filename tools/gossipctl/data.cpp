#include "tools/gossipctl/data.hpp"

#include <chrono>
#include <iostream>
#include <stdexcept>
#include <string_view>
#include <utility>

#include <boost/algorithm/hex.hpp>
#include <boost/algorithm/string/replace.hpp>
#include <nlohmann/json.hpp>

#include "caf_gossip/base/text/printable.hpp"
#include "tools/gossipctl/messages.hpp"
#include "tools/gossipctl/output.hpp"

namespace caf_gossip::tools {

using nlohmann::json;

namespace {

constexpr const char* row_hex_prefix = "hex:";

std::string bytes_from_hex(const std::string& digits) {
  try {
    return boost::algorithm::unhex(digits);
  } catch (const boost::algorithm::hex_decode_error&) {
    throw usage_error{"invalid bytes " + in_quotes(digits)
                      + "; expected pairs of hexadecimal digits"};
  }
}

std::string encoded_row_key(const std::string& text) {
  const std::string_view prefix = row_hex_prefix;
  return encode_url(text.starts_with(prefix) ? bytes_from_hex(text.substr(prefix.size())) : text);
}

/// JSON leaves DEL as it is. `escaped_stream` handles the other controls that it leaves.
std::string row_json(const json& content, int indent = -1) {
  return boost::algorithm::replace_all_copy(content.dump(indent), "\x7f", "\\u007f");
}

bool prints_as_written(const std::string& text) {
  return !text.starts_with(row_hex_prefix) && without_controls(text) == text;
}

/// The result is valid as an argument.
std::string row_key_text(const json& row) {
  if (row.contains("key_hex"))
    return row_hex_prefix + row["key_hex"].get<std::string>();
  const auto& key = row.at("key").get_ref<const std::string&>();
  return prints_as_written(key) ? key : row_hex_prefix + boost::algorithm::hex_lower(key);
}

/// Text that cannot be printed as written becomes a JSON string, so that it stays readable.
std::string row_value_text(const json& row) {
  if (row.contains("total"))
    return row["total"].dump();
  if (row.contains("expires"))
    return text_of(for_people(row).at("expires"));
  if (row.contains("value_hex"))
    return row_hex_prefix + row["value_hex"].get<std::string>()
           + (row.contains("error") ? " (another type)" : "");
  const auto& value = row.at("value").get_ref<const std::string&>();
  return prints_as_written(value) && !value.starts_with('"') ? value : row_json(value);
}

std::string table_path(const table_arguments& arguments) {
  return "/v1/data/" + encode_url(arguments.name);
}

std::string row_path(const table_arguments& arguments) {
  return table_path(arguments) + "?key=" + encoded_row_key(arguments.key);
}

/// Returns null for a response without content.
json write_row(node at, const char* method, const table_arguments& arguments,
               std::string query = {}, const std::string& body = {}) {
  query += "&timeout=" + std::to_string(arguments.seconds);
  if (arguments.members)
    query += "&members=" + std::to_string(*arguments.members);
  if (arguments.ttl_seconds)
    query += "&ttl=" + std::to_string(*arguments.ttl_seconds);
  at.patience += std::chrono::seconds{arguments.seconds};
  const auto response = at.connect().ask(method, row_path(arguments) + query, body);
  return response.status == 204 ? json{} : parse_response(at, response);
}

void print_row(const node& at, const json& row) {
  std::cout << (at.as_json ? row_json(row, 2) : row_value_text(row)) << '\n';
}

} // namespace

void list_tables(const node& at) {
  auto tables = at.get("/v1/data");
  if (at.as_json) {
    std::cout << tables.dump(2) << '\n';
    return;
  }
  std::string problems;
  for (auto& row : tables) {
    row["state"] = row.at("ready") == true    ? "ready"
                   : row.at("loaded") == true ? "unready"
                                              : "loading";
    row["storage"] = row.at("durable") == true ? "disk" : "memory";
    for (const auto& found : row.at("problems"))
      problems += finding_text(found);
  }
  std::cout << table(tables,
                     {"name", "kind", "storage", "state", "rows", "bytes", "replicas", "lag"})
            << (problems.empty() ? "" : "\n" + problems);
}

void list_rows(const node& at, const table_arguments& arguments) {
  const auto path =
      table_path(arguments)
      + (arguments.key.empty() ? "?" : "?prefix=" + encoded_row_key(arguments.key) + "&");
  const auto connection = at.with_kept_connection().connect();
  auto page = parse_response(at, connection.ask("GET", path + "after="));
  std::string text = at.as_json ? "[" : "";
  for (const char* separator = "\n  ";;) {
    for (const auto& row : page.at("rows"))
      text += at.as_json ? std::exchange(separator, ",\n  ") + row_json(row)
                         : row_key_text(row) + '\t' + row_value_text(row) + '\n';
    const bool is_last = !page.at("next").is_string();
    if (!(std::cout << std::exchange(text, {}) << (is_last && at.as_json ? "\n]\n" : "")
                    << std::flush))
      throw std::runtime_error{"cannot write to standard output"};
    if (is_last)
      return;
    try {
      page = parse_response(
          at, connection.ask("GET", path + "after=" + encode_url(text_of(page["next"]))));
    } catch (const std::runtime_error& failure) {
      throw std::runtime_error{std::string{"the list is incomplete: "} + failure.what()};
    }
  }
}

void show_row(const node& at, const table_arguments& arguments) {
  const auto row = parse_response(at, at.connect().ask("GET", row_path(arguments)));
  print_row(at, row);
  if (row.contains("error"))
    throw std::runtime_error{text_of(row["error"])};
}

void put_row(const node& at, const table_arguments& arguments) {
  write_row(at, "PUT", arguments, "",
            arguments.is_value_hex ? bytes_from_hex(arguments.value) : arguments.value);
}

void erase_row(const node& at, const table_arguments& arguments) {
  write_row(at, "DELETE", arguments);
}

void add_count(const node& at, const table_arguments& arguments) {
  print_row(at, write_row(at, "POST", arguments, "&amount=" + encode_url(arguments.amount)));
}

void force_load(const node& at, const table_arguments& arguments) {
  at.ask("POST", "/v1/force-load/" + encode_url(arguments.name));
}

} // namespace caf_gossip::tools
