#include "actors/entities/admission/key_type_check.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <optional>
#include <utility>
#include <vector>

#include <caf/actor_cast.hpp>
#include <caf/actor_clock.hpp>
#include <caf/actor_system.hpp>
#include <caf/event_based_actor.hpp>

#include "actors/entities/admission/store_rejection.hpp"
#include "actors/stores/renamed_types.hpp"
#include "actors/stores/store_backend.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/detail/batching_store.hpp"
#include "caf_gossip/entities/placement/host_profile.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

tl::unexpected<error> other_key_type(const conditional_store& store, const host_key_type& host,
                                     const std::string& finding) {
  return fail(errc::wrong_interface,
              "this host gets no shards: its key type is " + printable(host.key_type) + ", but "
                  + printable(store.description()) + " has " + finding
                  + "; restart it with the earlier key type, or see \"Changing the key type\" in "
                    "operate/stores.md");
}

expected<std::string> record_if_keys_parse(conditional_store& store, const host_key_type& host) {
  return store.list_keys(host.entity_type, std::nullopt, parsed_keys_max)
      .and_then([&](const std::vector<std::string>& keys) -> expected<std::string> {
        const auto foreign = std::ranges::count_if(keys, [&](const std::string& key) {
          bool parses = false;
          (void)thrown_by([&] { parses = host.is_key(key); });
          return !parses;
        });
        if (foreign > 0)
          return other_key_type(store, host,
                                "keys of another type (" + std::to_string(foreign) + " of "
                                    + std::to_string(keys.size()) + " checked)");
        return store.record_key_type(host.entity_type, host.key_type);
      });
}

} // namespace

expected<void> verify_key_type(conditional_store& store, const host_key_type& host) {
  return check_not_rejected(store, host.entity_type)
      .and_then([&] { return store.load_key_type(host.entity_type); })
      .and_then([&](const std::optional<std::string>& recorded) {
        return recorded ? expected<std::string>{*recorded} : record_if_keys_parse(store, host);
      })
      .and_then([&](const std::string& recorded) -> expected<void> {
        if (recorded.starts_with(detail::renamed_prefix))
          return fail(errc::wrong_interface,
                      "this host gets no shards: in " + printable(store.description())
                          + ", its entity type was " + printable(recorded) + "; use that name");
        if (!key_types_match(recorded, host.key_type))
          return other_key_type(store, host, "the key type " + printable(recorded));
        return {};
      });
}

expected<void> verify_field_order(conditional_store& store, const std::string& original_name,
                                  const versioned_field_names& names) {
  for (const auto& [version, own] : names)
    for (std::size_t index = 0; index < recorded_name_lists_max; ++index) {
      const auto row = detail::field_names_row(original_name, version, index);
      auto loaded = store.load_key_type(row);
      if (loaded && !*loaded)
        loaded = store.record_key_type(row, own);
      if (!loaded)
        return tl::unexpected<error>{loaded.error()};
      if (**loaded == own) // The writers of later lists have compared them with this list.
        break;
      if (auto conflict =
              field_order_conflict(names, {{version, **loaded}}, printable(store.description())))
        return fail(errc::invalid_config, std::move(*conflict));
    }
  return {};
}

key_type_check::key_type_check(std::shared_ptr<conditional_store> store, host_key_type host,
                               store_monitor& monitor, job_queue submit)
    : store_(std::move(store)),
      host_(std::move(host)),
      monitor_(monitor),
      submit_(std::move(submit)) {
  assert(store_ && submit_ && host_.is_key != nullptr);
}

key_type_check::status key_type_check::poll(caf::event_based_actor& manager) {
  std::unique_lock guard{mutex_};
  auto current = status_;
  if (manager.clock().now() < next_attempt_)
    return current;
  assert(!status_.is_verified);
  next_attempt_ = never;
  guard.unlock();
  submit_([self = shared_from_this(), handle = caf::actor_cast<caf::actor>(&manager)] {
    self->run(handle);
  });
  return current;
}

void key_type_check::reject(std::string required, caf::event_based_actor& manager) {
  if (auto unused = job_state::unused;
      !rejection_.compare_exchange_strong(unused, job_state::running))
    return;
  submit_([self = shared_from_this(), required = std::move(required),
           handle = caf::actor_cast<caf::actor>(&manager)] {
    // The host refuses its calls even if the store fails.
    (void)thrown_by(
        [&] { (void)record_rejection(*self->store_, self->host_.entity_type, required); });
    self->rejection_ = job_state::done;
    compat::tell(handle, caf::tick_atom{});
  });
}

void key_type_check::run(const caf::actor& manager) {
  const auto check_reserved_rows = [&]() -> expected<std::optional<std::string>> {
    if (store_traits::of(store_.get()).batching == nullptr) // It may refuse such a name.
      return std::nullopt;
    return store_->load_key_type(detail::original_name_row(host_.entity_type))
        .and_then([&](const std::optional<std::string>& original) {
          return verify_field_order(*store_, original.value_or(host_.entity_type),
                                    host_.field_names)
              .map([&] { return original; });
        });
  };
  expected<std::optional<std::string>> verified;
  const auto begun = std::chrono::steady_clock::now();
  monitor_.begin_call(begun);
  if (const auto thrown = thrown_by(
          [&] { verified = verify_key_type(*store_, host_).and_then(check_reserved_rows); }))
    verified = fail(errc::invalid_state, "the store has thrown: " + *thrown);
  const bool is_rejected = !verified && verified.error().code == errc::invalid_config;
  const bool has_store_failed =
      !verified && !is_rejected && verified.error().code != errc::wrong_interface;
  monitor_.end_call(store_call::other, has_store_failed, begun, std::chrono::steady_clock::now());
  auto& clock = manager->home_system().clock();
  const auto next_attempt = verified ? never : clock.now() + retry_interval;
  status result{verified.has_value(), verified ? "" : verified.error().text,
                verified.value_or(std::nullopt)};
  result.is_rejected = is_rejected;
  if (has_store_failed)
    result.problem = "this host gets no shards until it can read the key type from "
                     + printable(describe_store(*store_)) + ": " + result.problem;
  {
    const std::lock_guard guard{mutex_};
    assert(next_attempt_ == never);
    status_ = std::move(result);
    next_attempt_ = next_attempt;
  }
  compat::tell(manager, caf::tick_atom{});
  if (!verified) // The manager sends itself this message at this time.
    compat::tell(manager, caf::timespan{next_attempt.time_since_epoch()}, caf::tick_atom{});
}

} // namespace caf_gossip
