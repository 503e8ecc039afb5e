#include "actors/entities/region/json_projection.hpp"

#include <array>
#include <atomic>
#include <cstdint>
#include <string_view>
#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/event_based_actor.hpp>

#include "actors/cluster/messages/messages.hpp"
#include "actors/entities/ids/id_text.hpp"
#include "actors/entities/json/state_json.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/serialization/added_fields.hpp"
#include "actors/entities/serialization/json_writer.hpp"
#include "actors/stores/monitored_call.hpp"
#include "actors/stores/store_backend.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "seam/sending.hpp"

namespace caf_gossip::detail {

namespace {

/// A host with a wrong key type would write wrong ids, so the backfill waits for the admission.
constexpr std::chrono::milliseconds backfill_admission_poll{250};

/// It also rises with the move to a CAF that has names.
std::int64_t json_format_of(std::uint32_t version) {
  return 2 * std::int64_t{version} + (json_has_names() ? 2 : 1);
}

/// `version` is the highest of `state_version` and of the added fields in any rendered state.
json_row render_json_row(shard_region& region, std::atomic<std::uint32_t>& version,
                         const std::string& key, std::string_view record) {
  const auto& type = region.type();
  json_row row{format_entity_id(type.key_type, key), {}, {}};
  field_pass all_fields{.version = UINT32_MAX};
  if (auto json =
          record_to_json(region.system(), type, key, record, json_reader::store, &all_fields))
    row.state = std::move(*json);
  else
    row.problem = detail::escape_invalid_utf8(json.error().text);
  for (auto known = version.load(); known < all_fields.highest_present;)
    version.compare_exchange_weak(known, all_fields.highest_present);
  row.format = json_format_of(version.load());
  return row;
}

json_renderer make_json_renderer(shard_region& region) {
  const auto version = std::make_shared<std::atomic<std::uint32_t>>(region.type().state_version);
  return [&region, version](const std::string& key, std::string_view record) {
    return render_json_row(region, *version, key, record);
  };
}

} // namespace

expected<void> json_projection::prepare(const std::string& type, entity_store* store) {
  const auto prefix = "entity type " + in_quotes(type) + ": `store_json`";
  auto* const target = store_traits::of(store).json;
  if (target == nullptr)
    return fail(errc::invalid_argument, prefix + " needs a sqlite_store or a postgres_store");
  return target->prepare_json().map_error([&](const error& cause) {
    return error{cause.code, prefix + ": " + cause.text};
  });
}

json_projection::json_projection(shard_region& region, std::shared_ptr<entity_store> store)
    : region_(region),
      store_(std::move(store)),
      renderers_(region.store().traits().json->renderers()),
      renderer_(make_json_renderer(region)),
      backfill_(*region.store().traits().conditional, region.name(), renderer_,
                json_format_of(highest_field_version())) {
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
  const auto pause = monitored_call(std::array{&region_.store().monitor()}, store_call::other,
                                    [this] { return backfill_.step(); });
  if (!pause && pause.error().text != failure_)
    region_.reports().warn("the JSON backfill has failed, and will retry: " + pause.error().text);
  failure_ = pause ? "" : pause.error().text;
  return pause.value_or(json_backfill::pass_pause);
}

} // namespace caf_gossip::detail
