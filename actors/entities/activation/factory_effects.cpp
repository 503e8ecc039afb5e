#include "actors/entities/activation/factory_effects.hpp"

#include <algorithm>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include <caf/actor_system.hpp>

#include "actors/entities/activation/actor_adapter.hpp"
#include "actors/entities/activation/actor_control.hpp"
#include "actors/entities/messages/activation_signals.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/entities/request_format.hpp"
#include "seam/entities/entity_envelope.hpp"
#include "seam/entities/message_signature.hpp"
#include "seam/entities/unread_messages.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

namespace {

std::size_t hash_of_content(const caf::actor_system& sys, const caf::mailbox_element& element) {
  auto text = compat::to_text(sys, compat::signature_of(element.content()));
  // A local message needs no working `inspect`. Its types then identify it.
  (void)thrown_by([&] { text += caf::to_string(element.content()); });
  return std::hash<std::string>{}(text);
}

bool is_plain_message(const caf::mailbox_element& element) {
  return element.mid.is_async() && input_kind_of(element, nullptr) == detail::input_kind::direct
         && !compat::is_action(element) && !compat::is_stream_message(element);
}

bool is_durable_response(const caf::mailbox_element& element) {
  return input_kind_of(element, nullptr) == detail::input_kind::durable
         && detail::is_response(element.content().get_as<durable_signal>(0).message->payload);
}

/// In ascending order.
std::vector<detail::request_number> awaited_requests(const caf::scheduled_actor& self) {
  std::vector<detail::request_number> requests;
  (void)actor_control::has_continuation(self, [&](auto request) {
    requests.push_back(request);
    return false;
  });
  if (!std::ranges::is_sorted(requests))
    std::ranges::sort(requests);
  return requests;
}

} // namespace

void factory_effects::succeed(factory_effects& predecessor) {
  timers_ = std::exchange(predecessor.timers_, {});
  timers_.sweep(); // Awaits the deliveries that began before the actor quit.
  calls_transactions_ = predecessor.calls_transactions_;
}

// -- turns ----------------------------------------------------------------------------------------

void factory_effects::begin_factory(caf::scheduled_actor& self) {
  track_sent_messages(self);
  timers_.begin_generation();
  unread_.clear();
  initial_references_ = initial_references_.value_or(self.ctrl()->weak_refs.load());
  origin_ = origin::factory;
  last_request_ = actor_control::checkpoint_of(self).last_request;
  run_ = turn_run{origin_, scan_mailbox(self).untracked, 0};
}

void factory_effects::begin_turn(caf::scheduled_actor& self, const caf::mailbox_element& input) {
  if (!transactions_.empty() && !was_lent_ && actor_control::is_awaiting(self))
    early_messages_.insert(&input);
  if (run_ && run_->source != origin_of(input))
    track_sent_messages(self);
  origin_ = origin_of(input);
  if (const auto* timer = timers_.find(&input))
    fired_ = *timer;
  last_request_ = actor_control::checkpoint_of(self).last_request;
  if (origin_ < origin::later_timer && !run_) {
    auto mailbox = scan_mailbox(self);
    run_ = turn_run{origin_, std::move(mailbox.untracked), mailbox.size / visits_per_turn};
  }
}

void factory_effects::end_turn(caf::scheduled_actor& self, const caf::mailbox_element* consumed) {
  if (consumed != nullptr)
    forget(*consumed);
  if (consumed != nullptr && durable_calls_ > 0 && is_durable_response(*consumed))
    --durable_calls_;
  if (origin_ != origin::handler) {
    while (last_request_ < actor_control::checkpoint_of(self).last_request)
      requests_.emplace(++last_request_, origin_);
    if (!requests_.empty())
      std::erase_if(requests_, [awaited = awaited_requests(self)](const auto& open) {
        return !std::ranges::binary_search(awaited, open.first);
      });
    std::erase_if(transactions_, [this](const auto& call) {
      return call.first != 0 && !requests_.contains(call.first);
    });
  }
  if (run_ && run_->turns_left > 0 && (origin_ != origin::factory || is_starting()))
    --run_->turns_left;
  else
    track_sent_messages(self);
  origin_ = origin::handler;
  fired_.reset();
}

detail::turn_origin factory_effects::origin_of(const caf::mailbox_element& input) const {
  if (input.mid.is_response()) {
    const auto request = requests_.find(actor_control::number_of(input.mid));
    return request == requests_.end() ? origin::handler : request->second;
  }
  if (const auto* timer = timers_.find(&input))
    return timer->origin;
  return durable_calls_ > 0 && is_durable_response(input) ? origin::first_timer : origin::handler;
}

bool factory_effects::is_from_factory(detail::request_number request) const {
  const auto open = requests_.find(request);
  return open != requests_.end() && open->second == origin::factory;
}

bool factory_effects::has_open_requests() const {
  return !requests_.empty();
}

bool factory_effects::is_starting() const {
  return !unread_.empty() || std::ranges::any_of(requests_, [](const auto& open) {
    return open.second == origin::factory;
  });
}

void factory_effects::note_references(caf::scheduled_actor& self, std::size_t before) {
  if (const auto total = handler_references_ + self.ctrl()->weak_refs; origin_ == origin::handler)
    handler_references_ = total - std::min(total, before);
}

bool factory_effects::has_handler_monitors(caf::scheduled_actor& self) const {
  return handler_references_ > 0 && self.ctrl()->weak_refs.load() > initial_references_;
}

// -- timers and messages --------------------------------------------------------------------------

std::optional<time_point>
factory_effects::admit_timer(caf::actor_system& sys, time_point due,
                             const caf::mailbox_element& element,
                             std::shared_ptr<detail::revocable_timer> handle) {
  const auto delay = due - sys.clock().now();
  if (!is_plain_message(element))
    return due;
  detail::timer_ledger::timer started{hash_of_content(sys, element), delay, due,
                                      std::max(origin_, origin::later_timer)};
  const bool is_periodic = fired_ && fired_->hash == started.hash;
  if (is_periodic && fired_->origin != origin::factory)
    started.delay = fired_->delay;
  if (!is_periodic && origin_ == origin::factory)
    started.origin = origin::first_timer;
  if (!is_periodic && origin_ != origin::handler)
    if (const auto* pending = timers_.adopt(started)) {
      if (!pending->handle || !pending->handle->revoke())
        return std::nullopt;
      started = *pending; // The program can dispose of the new timer only.
    }
  started.handle = std::move(handle);
  timers_.add(&element, started);
  return started.due;
}

factory_effects::mailbox_scan factory_effects::scan_mailbox(caf::scheduled_actor& self) const {
  mailbox_scan mailbox;
  compat::for_each_unread(self, [&](caf::mailbox_element& element) {
    ++mailbox.size;
    if ((!element.sender || element.sender == self.ctrl())
        && entity_envelope::in(element) == nullptr && is_plain_message(element)
        && !is_tracked(element))
      mailbox.untracked.insert(&element);
  });
  return mailbox;
}

void factory_effects::track_sent_messages(caf::scheduled_actor& self) {
  if (!run_)
    return;
  for (const auto* element : scan_mailbox(self).untracked)
    if (!run_->earlier_messages.contains(element))
      track_message(self.system(), *element, run_->source);
  run_.reset();
}

void factory_effects::track_message(caf::actor_system& sys, const caf::mailbox_element& element,
                                    origin source) {
  const detail::timer_ledger::timer sent{
      hash_of_content(sys, element), {}, sys.clock().now(), source};
  // Its handler may initialize the actor, so it yields to a later round only to prevent a loop.
  const bool is_duplicate = timers_.adopt(sent, calls_transactions_) != nullptr;
  timers_.add(&element, sent);
  if (is_duplicate)
    timers_.cancel(&element);
  else if (source == origin::factory)
    unread_.insert(&element);
}

bool factory_effects::is_tracked(const caf::mailbox_element& element) const {
  return timers_.find(&element) != nullptr;
}

bool factory_effects::has_ended(const caf::mailbox_element& element) const {
  const auto* timer = timers_.find(&element);
  return timer != nullptr && timers_.has_ended(*timer);
}

void factory_effects::forget(const caf::mailbox_element& element) {
  timers_.remove(&element);
  unread_.erase(&element);
  early_messages_.erase(&element);
}

// -- transactions ---------------------------------------------------------------------------------

void factory_effects::note_transaction(detail::request_number request, bool is_durable) {
  if (origin_ >= origin::later_timer)
    return;
  calls_transactions_ = true;
  durable_calls_ += is_durable ? 1 : 0;
  transactions_.emplace(request, origin_);
}

bool factory_effects::note_change() {
  if (transactions_.empty()) {
    restarts_from_ = origin::factory;
    return false;
  }
  if (transactions_.extract(transactions_.begin()).mapped() == origin::first_timer)
    restarts_from_ = std::min(restarts_from_, origin::later_timer);
  return true;
}

bool factory_effects::belongs_to_start(const caf::mailbox_element& input) const {
  return origin_of(input) < restarts_from_ || early_messages_.contains(&input);
}

} // namespace caf_gossip
