#include "actors/entities/activation/entity_commands.hpp"

#include <utility>

#include "actors/entities/json/state_json.hpp"
#include "actors/entities/messages/entity_messages.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "caf_gossip/entity_info.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

namespace {

json_response print_entity_state(shard_region& region, const std::string& key,
                                 const entity_turn& turn, entity_body* active) {
  if (active == nullptr && turn.committed().empty())
    return {};
  const auto& type = region.type();
  constexpr auto reader = detail::json_reader::person;
  auto printed = active != nullptr
                     ? detail::state_to_json(type, active->state_address(), reader)
                     : detail::record_to_json(region.system(), type, key, turn.committed(), reader);
  return printed ? json_response{std::move(*printed), {}} : json_response{{}, printed.error().text};
}

entity_info info_of_entity(shard_region& region, const std::string& key, const entity_turn& turn,
                           bool is_active) {
  const auto record = decode_record(turn.committed());
  const auto& header = turn.header();
  const auto type = turn.recorded_type().value_or(header.type);
  entity_info info{.owner = region.own_id(),
                   .id = region.reports().printed_id(key),
                   .exists = is_active || turn.recorded_type().has_value(),
                   .is_active = is_active,
                   .is_remembered = header.is_remembered,
                   .bytes = record ? record->state.size() : turn.committed().size(),
                   .version = type.version,
                   .fingerprint = type.fingerprint,
                   .topics = header.topics,
                   .problem =
                       record ? region.reports().unreadable_reason(key) : record.error().text};
  for (const auto& reminder : header.reminders)
    info.reminders.push_back({reminder.name, reminder.due, reminder.period});
  return info;
}

} // namespace

bool is_deletion_command(const caf::mailbox_element& command) {
  const auto& content = command.content();
  return content.match_element<entity_command>(0) && content.get_as<entity_command>(0).erase;
}

caf::mailbox_element_ptr command_response(caf::mailbox_element& command, shard_region& region,
                                          const std::string& key, const entity_turn& turn,
                                          entity_body* active) {
  if (!command.sender || !command.mid.is_request())
    return nullptr;
  auto content = command.content().match_element<json_request>(0)
                     ? caf::make_message(print_entity_state(region, key, turn, active))
                     : caf::make_message(info_of_entity(region, key, turn, active != nullptr));
  auto response = compat::make_element(std::move(command.sender), command.mid, std::move(content));
  compat::set_stages(*response, compat::take_stages(command));
  return response;
}

} // namespace caf_gossip
