// How an `entity_activation` describes and deletes its entity.
#include <memory>
#include <mutex>
#include <utility>

#include <caf/mailbox_element.hpp>

#include "actors/entities/activation/entity_activation.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/messages/entity_messages.hpp"
#include "actors/type_ids.hpp"
#include "seam/entities/entity_envelope.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

void entity_activation::execute_without_actor(entity_message command, compat::execution_unit* ctx) {
  const auto element =
      entity_envelope::address(entity_envelope::addressee::activation, std::move(command));
  if (const auto record = decode_record(snapshot_.bytes)) {
    header_ = *record;
    snapshot_.recorded_type = record->type;
  }
  if (execute(entity_envelope::in(*element)->element(), false, ctx))
    delete_record();
  commit_turn(ctx);
  close_without_actor(ctx);
}

bool entity_activation::execute(caf::mailbox_element& command, bool is_active,
                                compat::execution_unit* ctx) {
  has_read_ = true;
  const bool erases = command.content().get_as<entity_command>(0).erase;
  if (command.sender && command.mid.is_request()) {
    auto response = compat::make_element(std::move(command.sender), command.mid,
                                         caf::make_message(describe(is_active)));
    compat::set_stages(*response, compat::take_stages(command));
    respond(std::move(response), erases, ctx);
  }
  if (erases)
    region_->reports().clear_unreadable(key_);
  return erases;
}

entity_info entity_activation::describe(bool is_active) const {
  const auto record = decode_record(snapshot_.bytes);
  entity_info info{
      .owner = region_->own_id(),
      .id = region_->printed_id(key_),
      .exists = is_active || snapshot_.exists,
      .is_active = is_active,
      .is_remembered = header_.is_remembered,
      .bytes = record ? record->state.size() : snapshot_.bytes.size(),
      .version = (snapshot_.exists ? snapshot_.recorded_type : header_.type).version,
      .fingerprint = (snapshot_.exists ? snapshot_.recorded_type : header_.type).fingerprint,
      .topics = header_.topics,
      .problem = record ? region_->reports().unreadable_reason(key_) : record.error().text};
  for (const auto& reminder : header_.reminders)
    info.reminders.push_back({reminder.name, reminder.due, reminder.period});
  return info;
}

} // namespace caf_gossip
