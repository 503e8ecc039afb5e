// How an `entity_activation` describes and deletes its entity.
#include <memory>
#include <mutex>
#include <utility>

#include <caf/mailbox_element.hpp>

#include "actors/entities/activation/entity_activation.hpp"
#include "actors/entities/activation/response_path.hpp"
#include "actors/entities/json/state_json.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/messages/entity_messages.hpp"
#include "actors/type_ids.hpp"
#include "seam/entities/entity_envelope.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

void entity_activation::execute_without_actor(entity_message command, compat::execution_unit* ctx) {
  const auto element =
      entity_envelope::address(entity_envelope::addressee::activation, std::move(command));
  const bool deletes = execute(entity_envelope::in(*element)->element(), nullptr, ctx);
  turn_.prepare(deletes ? turn_end::quit : turn_end::skipped, [] { return serialized_state{}; });
  commit(nullptr, ctx);
  close_without_actor(ctx);
}

bool entity_activation::is_deletion(const caf::mailbox_element& command) {
  const auto& content = command.content();
  return content.match_element<entity_command>(0) && content.get_as<entity_command>(0).erase;
}

bool entity_activation::execute(caf::mailbox_element& command, entity_body* active,
                                compat::execution_unit* ctx) {
  passivation_.note_delivery();
  const bool erases = is_deletion(command);
  if (command.sender && command.mid.is_request()) {
    auto content = command.content().match_element<json_request>(0)
                       ? caf::make_message(print_state(active))
                       : caf::make_message(describe(active != nullptr));
    auto response =
        compat::make_element(std::move(command.sender), command.mid, std::move(content));
    compat::set_stages(*response, compat::take_stages(command));
    add_output({std::make_unique<held_response>(shared_from_this(), std::move(response))},
               turn_.number(), ctx);
  }
  if (erases)
    region_->reports().clear_unreadable(key_);
  return erases;
}

json_response entity_activation::print_state(entity_body* active) const {
  if (active == nullptr && turn_.committed().empty())
    return {};
  const auto& type = region_->type();
  auto printed = active != nullptr
                     ? detail::state_to_json(type, active->state_address())
                     : detail::record_to_json(region_->system(), type, key_, turn_.committed());
  return printed ? json_response{std::move(*printed), {}} : json_response{{}, printed.error().text};
}

entity_info entity_activation::describe(bool is_active) const {
  const auto record = decode_record(turn_.committed());
  const auto& header = turn_.header();
  const auto type = turn_.recorded_type().value_or(header.type);
  entity_info info{.owner = region_->own_id(),
                   .id = region_->reports().printed_id(key_),
                   .exists = is_active || turn_.recorded_type().has_value(),
                   .is_active = is_active,
                   .is_remembered = header.is_remembered,
                   .bytes = record ? record->state.size() : turn_.committed().size(),
                   .version = type.version,
                   .fingerprint = type.fingerprint,
                   .topics = header.topics,
                   .problem =
                       record ? region_->reports().unreadable_reason(key_) : record.error().text};
  for (const auto& reminder : header.reminders)
    info.reminders.push_back({reminder.name, reminder.due, reminder.period});
  return info;
}

} // namespace caf_gossip
