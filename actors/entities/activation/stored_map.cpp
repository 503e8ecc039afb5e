#include "caf_gossip/stored_map.hpp"

#include <string_view>

#include "actors/entities/activation/entity_activation.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/serialization/state_schema.hpp"
#include "actors/entities/serialization/state_survey.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/caf_error.hpp"

namespace caf_gossip {

namespace {

constexpr std::size_t map_name_bytes_max = 256;

/// The item NAME has the map's key type. The item NAME, zero, KEY has a value as a record.
class entity_map final : public detail::map_items {
public:
  entity_map(entity_activation* activation, const std::string& name, std::string key_type,
             const state_class& key, expected<state_schema> values)
      : name_(name),
        prefix_(name + '\0'),
        key_type_(std::move(key_type)),
        keys_(key),
        values_(std::move(values)) {
    if (activation == nullptr)
      return;
    activation_ = activation->weak_from_this();
    region_ = activation->weak_region();
    entity_ = activation->key();
  }

  bool get(void* key, void* value) override {
    bool is_found = false;
    const auto read = with_items([&](entity_activation&, const detail::item_table& items) {
      return keys_.save(key).and_then([&](const saved_value& saved) {
        const auto* item = items.find(prefix_ + saved.bytes);
        is_found = item != nullptr;
        return is_found && value != nullptr ? load(value, *item) : expected<void>{};
      });
    });
    return read && is_found;
  }

  expected<void> set(void* key, void* value) override {
    return with_items([&](entity_activation& activation, const detail::item_table&) {
      auto& turn = activation.turn();
      std::optional<std::string> item;
      auto ready = activation.check_effects_allowed();
      if (ready && value != nullptr)
        ready = save_checked_state(activation.region().system(), *values_, value)
                    .and_then([&](const typed_bytes& saved) {
                      item = encode_record({saved.type}, saved.bytes);
                      return turn.set_item(name_, key_type_);
                    });
      return ready.and_then([&] { return keys_.save(key); })
          .and_then([&](const saved_value& saved) {
            return turn.set_item(prefix_ + saved.bytes, std::move(item));
          });
    });
  }

  bool next(std::string& position, void* key, void* value) override {
    const auto read = with_items([&](entity_activation&, const detail::item_table& items) {
      const auto item = items.all().upper_bound(position.empty() ? name_ : position);
      position = item != items.all().end() && item->first.starts_with(prefix_) ? item->first : "";
      if (position.empty())
        return expected<void>{};
      return keys_.load(key, std::string_view{position}.substr(prefix_.size()), 0).and_then([&] {
        return load(value, item->second);
      });
    });
    return read && !position.empty();
  }

  expected<void> clear() override {
    return with_items([&](entity_activation& activation, const detail::item_table& items) {
      auto erased = activation.check_effects_allowed();
      while (erased && items.count(prefix_) > 0)
        erased = activation.turn().set_item(std::string{items.all().lower_bound(prefix_)->first},
                                            std::nullopt);
      return erased;
    });
  }

  std::size_t size() override {
    std::size_t count = 0;
    (void)with_items([&](entity_activation&, const detail::item_table& items) {
      count = items.count(prefix_);
      return expected<void>{};
    });
    return count;
  }

private:
  expected<void> load(void* value, const std::string& item) const {
    return decode_record(item).and_then([&](const entity_record& record) {
      return values_->load(value, record.type, record.state);
    });
  }

  expected<void> check(const detail::item_table* items) const {
    if (name_.empty() || name_.size() > map_name_bytes_max || name_.find('\0') != std::string::npos)
      return fail(errc::invalid_argument, "its name must have 1 to 256 bytes, and no zero byte");
    if (items == nullptr)
      return fail(errc::invalid_state, "its entries were not loaded; repeat the request");
    if (const auto* stored = items->find(name_);
        stored != nullptr && *stored != key_type_ && items->count(prefix_) > 0)
      return fail(errc::invalid_argument, "its keys have the type " + printable(*stored) + ", not "
                                              + key_type_ + "; use a map with another name");
    return values_.map([](const state_schema&) {});
  }

  /// An error fails the turn. Without a turn it is reported.
  template <class Call>
  expected<void> with_items(const Call& call) {
    const auto activation = activation_.lock();
    if (!activation || !activation->is_in_own_code()) {
      const auto text =
          "stored_map " + in_quotes(name_)
          + " was used outside the factory and the handlers of its activation, without effect";
      if (const auto region = region_.lock())
        region->reports().report_missed(entity_, 1, text);
      return fail(errc::invalid_state, text);
    }
    const auto* items = activation->turn().items();
    auto done = activation->region()
                    .config()
                    .require_effects("it")
                    .and_then([&] { return check(items); })
                    .and_then([&] { return call(*activation, *items); });
    if (!done)
      activation->turn().fail(
          {done.error().code, "stored_map " + in_quotes(name_) + ": " + done.error().text});
    return done;
  }

  std::weak_ptr<entity_activation> activation_;
  std::weak_ptr<shard_region> region_;
  std::string entity_;
  const std::string name_;
  const std::string prefix_;
  const std::string key_type_;
  const state_format keys_;
  const expected<state_schema> values_;
};

} // namespace

detail::map_types::map_types(std::string key_structure, const state_class& keys,
                             const state_class& values)
    : key_type(std::move(key_structure)),
      key(keys),
      value(values),
      completeness(check_members(keys).and_then([&] { return check_members(values); })) {}

std::shared_ptr<detail::map_items> detail::open_map(caf::scheduled_actor* self,
                                                    const std::string& name, const map_types& types,
                                                    const stored_map_options& options) {
  const auto activation = entity_activation::of(self);
  if (!activation)
    self->quit(to_caf({errc::invalid_state, "create a stored_map in the factory of an entity"}));
  return std::make_shared<entity_map>(activation.value_or(nullptr), name, types.key_type, types.key,
                                      types.completeness.and_then([&] {
                                        return state_schema::make(
                                            types.value, {.state_version = options.value_version,
                                                          .upgrades = options.upgrades,
                                                          .downgrade = options.downgrade});
                                      }));
}

} // namespace caf_gossip
