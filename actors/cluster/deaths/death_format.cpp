#include "actors/cluster/deaths/death_format.hpp"

#include <algorithm>
#include <array>
#include <exception>
#include <stdexcept>

#include <nlohmann/json.hpp>

namespace caf_gossip {

namespace {

constexpr int deaths_file_format = 1;
/// By `death_state`.
constexpr std::array<std::string_view, 4> death_state_names{"open", "replaced", "dismissed",
                                                            "resolved"};

std::string dump_deaths(const nlohmann::json& fields, int indent) {
  return fields.dump(indent, ' ', false, nlohmann::json::error_handler_t::replace);
}

nlohmann::json death_to_json(const death_record& entry) {
  return {{"id", entry.member.id},
          {"incarnation", entry.member.incarnation},
          {"address", to_string(entry.member.address)},
          {"state", death_state_names.at(static_cast<std::size_t>(entry.state))},
          {"cluster_size", entry.cluster_size},
          {"died_at", entry.died_at.time_since_epoch().count()},
          {"ended_at", entry.ended_at.time_since_epoch().count()},
          {"cause", to_string(entry.why.kind)},
          {"informant", entry.why.informant},
          {"silent_ms", entry.why.silent_for.count()},
          {"zone", entry.zone},
          {"roles", entry.roles},
          {"labels", entry.labels}};
}

/// An unknown cause, as from a later release, becomes a report of another member.
cause_kind parse_cause_kind(const std::string& name) {
  for (std::uint8_t code = 0; code <= static_cast<std::uint8_t>(cause_kind::roster); ++code)
    if (to_string(static_cast<cause_kind>(code)) == name)
      return static_cast<cause_kind>(code);
  return cause_kind::gossip;
}

/// Throws, as the JSON library does.
death_record death_from_json(const nlohmann::json& fields) {
  const auto number = [&](const char* name) {
    if (!fields.at(name).is_number_unsigned())
      throw std::invalid_argument{std::string{name} + " is not an unsigned integer"};
    return fields.at(name).get<std::uint64_t>();
  };
  const auto span = [&](const char* name) {
    // About 140 years, so that a conversion to nanoseconds does not overflow.
    constexpr std::uint64_t milliseconds_max = std::uint64_t{1} << 42U;
    return std::chrono::milliseconds{
        static_cast<std::int64_t>(std::min(number(name), milliseconds_max))};
  };
  const auto id = fields.at("id").get<node_id>();
  const auto address = parse_authority(fields.at("address").get<std::string>());
  const auto* state = std::ranges::find(death_state_names, fields.at("state").get<std::string>());
  if (!is_valid_node_id(id) || !address || state == death_state_names.end())
    throw std::invalid_argument{"a death has an invalid id, address or state"};
  return {{id, number("incarnation"), *address},
          static_cast<death_state>(state - death_state_names.begin()),
          number("cluster_size"),
          unix_time{span("died_at")},
          unix_time{span("ended_at")},
          {parse_cause_kind(fields.at("cause").get<std::string>()),
           fields.at("informant").get<node_id>(), 0.0, span("silent_ms")},
          fields.at("zone").get<std::string>(),
          fields.at("roles").get<std::vector<std::string>>(),
          fields.at("labels").get<label_map>()};
}

} // namespace

byte_buffer encode_death(const death_record& entry) {
  const auto text = dump_deaths(death_to_json(entry), -1);
  return {text.begin(), text.end()};
}

std::optional<death_record> decode_death(const byte_buffer& value) {
  try {
    return death_from_json(nlohmann::json::parse(std::string{value.begin(), value.end()}));
  } catch (const std::exception&) {
    return std::nullopt;
  }
}

std::string format_deaths_file(const std::vector<death_record>& deaths,
                               const std::string& cluster_name) {
  auto entries = nlohmann::json::array();
  for (const auto& entry : deaths)
    entries.push_back(death_to_json(entry));
  const nlohmann::json fields{
      {"format", deaths_file_format}, {"cluster", cluster_name}, {"deaths", std::move(entries)}};
  return dump_deaths(fields, 2) + "\n";
}

expected<std::vector<death_record>> parse_deaths_file(const std::string& text,
                                                      const std::string& cluster_name) {
  std::vector<death_record> result;
  if (text.empty())
    return result;
  try {
    const auto fields = nlohmann::json::parse(text);
    if (fields.at("format") != deaths_file_format)
      throw std::invalid_argument{"it was written by another version of this program"};
    if (fields.at("cluster") == cluster_name)
      for (const auto& entry : fields.at("deaths"))
        result.push_back(death_from_json(entry));
    return result;
  } catch (const std::exception& reason) {
    return fail(errc::invalid_argument, reason.what());
  }
}

} // namespace caf_gossip
