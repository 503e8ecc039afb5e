#include "actors/cluster/membership/saved_state/voter_file.hpp"

#include <algorithm>
#include <cstddef>
#include <exception>
#include <map>
#include <stdexcept>
#include <utility>
#include <vector>

#include <boost/algorithm/hex.hpp>
#include <nlohmann/json.hpp>

#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/membership/members/vote.hpp"

namespace caf_gossip {

namespace {

/// 0.8.0 reads this format too, and ignores the fields that it does not know.
constexpr int voter_file_format = 1;
constexpr std::size_t voter_file_bytes_max = std::size_t{256} << 20U;
/// JSON has only UTF-8, and no name of an entity type has a control character.
constexpr char hex_name_prefix = '\t';

using holdings_by_name = std::map<std::string, detail::holding>;

/// The functions that read throw, as the JSON library does.
authority address_from_json(const std::string& text) {
  auto address = parse_authority(text);
  if (!address)
    throw std::invalid_argument{"a seat or a holder has an invalid address"};
  return std::move(*address);
}

/// An entry names its holders by their indexes in `pool`, because most entries have the same.
nlohmann::json holdings_to_json(const holdings_by_name& entries,
                                std::map<detail::holder, std::size_t>& pool) {
  const auto indexes_of = [&](const std::vector<detail::holder>& holders) {
    auto indexes = nlohmann::json::array();
    for (const auto& listed : holders)
      indexes.push_back(pool.try_emplace(listed, pool.size()).first->second);
    return indexes;
  };
  auto result = nlohmann::json::object();
  for (const auto& [name, entry] : entries)
    result[is_utf8(name) ? name : hex_name_prefix + boost::algorithm::hex(name)] = {
        {"version", entry.version},
        {"founded", entry.founded},
        {"holders", indexes_of(entry.holders)},
        {"former", indexes_of(entry.former)}};
  return result;
}

holdings_by_name holdings_from_json(const nlohmann::json& fields, const nlohmann::json& pool) {
  const auto holders_at = [&](const nlohmann::json& indexes) {
    std::vector<detail::holder> holders;
    for (const auto& index : indexes) {
      const auto& listed = pool.at(index.get<std::size_t>());
      holders.push_back({listed.at("node"), address_from_json(listed.at("address")),
                         listed.at("token"), listed.at("durable"), listed.at("gone")});
    }
    return holders;
  };
  holdings_by_name result;
  for (const auto& [name, entry] : fields.items())
    result[name.starts_with(hex_name_prefix) ? boost::algorithm::unhex(name.substr(1)) : name] = {
        entry.at("version"), entry.at("founded"), holders_at(entry.at("holders")),
        holders_at(entry.at("former"))};
  return result;
}

nlohmann::json voter_set_to_json(const detail::voter_configuration& set) {
  auto voters = nlohmann::json::object();
  for (const auto& [address, seat] : set.voters)
    voters[to_string(address)] = {{"node", seat.id},
                                  {"state", static_cast<int>(seat.marks.state)},
                                  {"memory", seat.memory},
                                  {"incarnation", seat.incarnation},
                                  {"disk", seat.has_disk},
                                  {"dismissed", seat.marks.is_dismissed},
                                  {"doubted", seat.marks.is_doubted},
                                  {"disk_lost", seat.marks.is_disk_lost}};
  std::map<detail::holder, std::size_t> pool;
  nlohmann::json fields{{"generation", set.generation},
                        {"digest", set.digest},
                        {"seats", set.seats},
                        {"voters", std::move(voters)},
                        {"complete", set.is_complete},
                        {"legacy", set.is_legacy},
                        {"content", set.content},
                        {"origin", set.origin},
                        {"base", set.base},
                        {"tables", holdings_to_json(set.data().tables, pool)},
                        {"types", holdings_to_json(set.data().types, pool)}};
  auto& holders = fields["holders"] = nlohmann::json::array();
  for (const auto& [listed, index] : pool)
    holders[index] = {{"node", listed.id},
                      {"address", to_string(listed.address)},
                      {"token", listed.token},
                      {"durable", listed.is_durable},
                      {"gone", listed.is_gone}};
  return fields;
}

/// `previous` is the generation that this set has to exceed.
detail::voter_configuration voter_set_from_json(const nlohmann::json& fields,
                                                std::uint64_t previous) {
  constexpr std::uint64_t none = 0;
  detail::voter_configuration set{.generation = fields.at("generation"),
                                  .digest = fields.at("digest"),
                                  .seats = fields.at("seats"),
                                  .is_complete = fields.at("complete"),
                                  .is_legacy = fields.value("legacy", true),
                                  .content = fields.value("content", none),
                                  .origin = fields.value("origin", none),
                                  .base = fields.value("base", none)};
  for (const auto& [text, seat] : fields.at("voters").items()) {
    const auto state = seat.at("state").get<unsigned>();
    if (state > static_cast<unsigned>(detail::seat_state::written_off))
      throw std::invalid_argument{"a seat has an invalid state"};
    set.voters[address_from_json(text)] = {seat.at("node"),
                                           seat.value("memory", none),
                                           seat.value("incarnation", none),
                                           seat.value("disk", false),
                                           {.state = static_cast<detail::seat_state>(state),
                                            .is_dismissed = seat.value("dismissed", false),
                                            .is_doubted = seat.value("doubted", false),
                                            .is_disk_lost = seat.value("disk_lost", false)}};
  }
  if (set.generation <= previous || set.generation > detail::vote_generation_max || set.seats == 0
      || set.seats < set.voters.size() || set.seats > detail::vote_seats_max)
    throw std::invalid_argument{"a voter set has an invalid generation or number of seats"};
  if (set.content == 0 || !set.is_complete)
    return set;
  const auto& pool = fields.at("holders");
  set.held = std::make_shared<const detail::holdings>(detail::holdings{
      holdings_from_json(fields.at("tables"), pool), holdings_from_json(fields.at("types"), pool)});
  if (content_digest(set) != set.content)
    throw std::invalid_argument{"a voter set does not match its digest"};
  return set;
}

} // namespace

voter_file::voter_file(std::shared_ptr<const state_folder> folder, std::string cluster_name,
                       node_id id)
    : folder_(std::move(folder)), cluster_name_(std::move(cluster_name)), id_(std::move(id)) {}

expected<detail::saved_voters> voter_file::load() const {
  const auto text = folder_->read(name, voter_file_bytes_max);
  if (!text)
    return tl::unexpected{text.error()};
  if (text->empty())
    return {};
  try {
    const auto fields = nlohmann::json::parse(*text);
    if (fields.at("format") != voter_file_format)
      throw std::invalid_argument{"it was written by another version of this program"};
    if (fields.at("cluster") != cluster_name_ || fields.at("node") != id_)
      return {};
    detail::saved_voters result{voter_set_from_json(fields.at("committed"), 0),
                                {},
                                fields.at("left"),
                                fields.value("memory", std::uint64_t{0})};
    auto previous = result.committed.generation;
    for (const auto& proposal : fields.at("proposals"))
      previous = result.proposals.emplace_back(voter_set_from_json(proposal, previous)).generation;
    if (!std::ranges::all_of(result.proposals, &detail::voter_configuration::is_complete))
      throw std::invalid_argument{"a proposal is incomplete"};
    return result;
  } catch (const std::exception& reason) {
    folder_->set_aside(name);
    return fail(errc::invalid_state,
                "'" + (folder_->path() / name).string() + "' is unusable: " + reason.what());
  }
}

expected<void> voter_file::save(std::uint64_t number, const detail::saved_voters& voters) {
  const std::lock_guard guard{mutex_};
  if (number < last_number_)
    return {};
  last_number_ = number;
  auto proposals = nlohmann::json::array();
  for (const auto& proposal : voters.proposals)
    proposals.push_back(voter_set_to_json(proposal));
  const nlohmann::json fields{{"format", voter_file_format},
                              {"cluster", cluster_name_},
                              {"node", id_},
                              {"committed", voter_set_to_json(voters.committed)},
                              {"proposals", std::move(proposals)},
                              {"left", voters.has_left},
                              {"memory", voters.memory}};
  auto written = folder_->write(
      name, fields.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) + "\n");
  if (!written)
    folder_->set_aside(name);
  return written;
}

} // namespace caf_gossip
