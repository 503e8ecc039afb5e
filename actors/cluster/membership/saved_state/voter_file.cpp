#include "actors/cluster/membership/saved_state/voter_file.hpp"

#include <exception>
#include <stdexcept>
#include <utility>

#include <nlohmann/json.hpp>

#include "caf_gossip/membership/members/vote.hpp"

namespace caf_gossip {

namespace {

constexpr int voter_file_format = 1;

nlohmann::json voter_set_to_json(const detail::voter_configuration& set) {
  auto voters = nlohmann::json::object();
  for (const auto& [address, seat] : set.voters)
    voters[to_string(address)] = {{"node", seat.id}, {"state", static_cast<int>(seat.state)}};
  return {{"generation", set.generation},
          {"digest", set.digest},
          {"seats", set.seats},
          {"voters", std::move(voters)},
          {"complete", set.is_complete}};
}

/// Throws, as the JSON library does. `previous` is the generation that this set has to exceed.
detail::voter_configuration voter_set_from_json(const nlohmann::json& fields,
                                                std::uint64_t previous) {
  detail::voter_configuration set{
      fields.at("generation"), fields.at("digest"), fields.at("seats"), {}, fields.at("complete")};
  for (const auto& [text, seat] : fields.at("voters").items()) {
    const auto address = parse_authority(text);
    const auto state = seat.at("state").get<unsigned>();
    if (!address || state > static_cast<unsigned>(detail::seat_state::written_off))
      throw std::invalid_argument{"a seat has an invalid address or state"};
    set.voters[*address] = {seat.at("node"), static_cast<detail::seat_state>(state)};
  }
  if (set.generation <= previous || set.generation > detail::vote_generation_max || set.seats == 0
      || set.seats < set.voters.size() || set.seats > detail::vote_seats_max)
    throw std::invalid_argument{"a voter set has an invalid generation or number of seats"};
  return set;
}

} // namespace

voter_file::voter_file(std::shared_ptr<const state_folder> folder, std::string cluster_name,
                       node_id id)
    : folder_(std::move(folder)), cluster_name_(std::move(cluster_name)), id_(std::move(id)) {}

expected<detail::saved_voters> voter_file::load() const {
  const auto text = folder_->read(name);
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
    detail::saved_voters result{
        voter_set_from_json(fields.at("committed"), 0), {}, fields.at("left")};
    auto previous = result.committed.generation;
    for (const auto& proposal : fields.at("proposals"))
      previous = result.proposals.emplace_back(voter_set_from_json(proposal, previous)).generation;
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
                              {"left", voters.has_left}};
  constexpr int indent = 2;
  auto written = folder_->write(
      name, fields.dump(indent, ' ', false, nlohmann::json::error_handler_t::replace) + "\n");
  if (!written)
    folder_->set_aside(name);
  return written;
}

} // namespace caf_gossip
