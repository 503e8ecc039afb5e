#include "actors/entities/json/json_projection.hpp"

#include <cstdint>
#include <string_view>
#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/event_based_actor.hpp>

#include "actors/entities/inspection/id_text.hpp"
#include "actors/entities/json/state_json.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/messages.hpp"
#include "actors/serialization/json_builder.hpp"
#include "actors/serialization/json_writer.hpp"
#include "actors/type_ids.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "seam/sending.hpp"

namespace caf_gossip::detail {

namespace {

/// A host with a wrong key type would write wrong ids, so the backfill waits for the admission.
constexpr std::chrono::milliseconds backfill_admission_poll{250};

/// Rises with the state version, and with the move to a CAF that has names.
std::int64_t json_format_of(const entity_kind_type& type) {
  return 2 * std::int64_t{type.state_version} + (json_has_names() ? 2 : 1);
}

json_row render_json_row(shard_region& region, const std::string& key, std::string_view record) {
  const auto& type = region.type();
  json_row row{format_entity_id(type.key_type, key), {}, {}, json_format_of(type)};
  if (auto json = record_to_json(region.system(), type, key, record))
    row.state = std::move(*json);
  else
    row.problem = to_database_text(json.error().text);
  return row;
}

} // namespace

expected<void> json_projection::prepare(const std::string& type, entity_store* store) {
  const auto prefix = "entity type " + in_quotes(type) + ": `store_json`";
  auto* const target = dynamic_cast<json_store*>(store);
  if (target == nullptr)
    return fail(errc::invalid_argument, prefix + " needs a sqlite_store or a postgres_store");
  return target->prepare_json().map_error([&](const error& cause) {
    return error{cause.code, prefix + ": " + cause.text};
  });
}

json_projection::json_projection(shard_region& region, std::shared_ptr<entity_store> store)
    : region_(region),
      store_(std::move(store)),
      renderers_(dynamic_cast<json_store&>(*store_).renderers()),
      renderer_([&region](const std::string& key, std::string_view record) {
        return render_json_row(region, key, record);
      }),
      backfill_(dynamic_cast<conditional_store&>(*store_), region.name(), renderer_) {
  renderers_.add(region.name(), renderer_);
}

json_projection::~json_projection() {
  renderers_.remove(renderer_);
}

// The manager and each job keep the region alive, and so this object.
void json_projection::schedule_backfill(caf::event_based_actor* manager,
                                        std::chrono::milliseconds pause) {
  const auto submit = [this, manager] {
    if (!region_.is_admitted())
      return schedule_backfill(manager, backfill_admission_poll);
    region_.storage().submit([this, manager, handle = caf::actor_cast<caf::actor>(manager)] {
      const auto next = run_step();
      compat::tell(handle, directory_call{[=, this] { schedule_backfill(manager, next); }});
    });
  };
  compat::send_after(manager, manager, pause, directory_call{submit});
}

std::chrono::milliseconds json_projection::run_step() {
  const auto pause = backfill_.step();
  if (!pause && pause.error().text != failure_)
    region_.reports().warn("the JSON backfill has failed, and will retry: " + pause.error().text);
  failure_ = pause ? "" : pause.error().text;
  return pause.value_or(json_backfill::pass_pause);
}

} // namespace caf_gossip::detail
