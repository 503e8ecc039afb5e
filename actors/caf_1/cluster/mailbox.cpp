#include "seam/mailbox.hpp"

#include <memory>
#include <mutex>
#include <vector>

#include <caf/attachable.hpp>

#include "seam/messages.hpp"

namespace caf_gossip::compat {

namespace {

/// The stages of all actor systems that have outlived their handlers. `mutex` is a leaf.
struct surviving_stages {
  std::mutex mutex;
  std::vector<caf::weak_actor_ptr> all;

  void drop_expired() {
    std::erase_if(all, [](const caf::weak_actor_ptr& stage) { return stage->strong_refs == 0; });
  }

  void add(const caf::strong_actor_ptr& stage) {
    const std::lock_guard guard{mutex};
    if (all.size() == all.capacity()) { // Most stages expire long before the next poll.
      drop_expired();
      all.reserve(2 * all.size());
    }
    all.emplace_back(stage.get());
  }
};

/// Never destroyed, because an actor system may be a static object.
surviving_stages& survivors() {
  static auto* const result = new surviving_stages;
  return *result;
}

/// The highest bit of a request id. No actor makes that many requests.
constexpr std::uint64_t one_way_mark = (caf::message_id::request_id_mask >> 1U) + 1;

std::uint64_t request_number(caf::message_id id) {
  return id.integer_value() & caf::message_id::request_id_mask;
}

/// Terminates a stand-in with its requester.
class requester_monitor final : public caf::attachable {
public:
  static constexpr std::size_t token_type = 0x57a6e;

  explicit requester_monitor(caf::actor_control_block* stand_in) : stand_in_(stand_in) {}

  void actor_exited(const caf::error& reason, detail::execution_unit* ctx) override {
    if (const auto stand_in = stand_in_.lock())
      stand_in->get()->cleanup(caf::error{reason}, ctx);
  }
  bool matches(const token& wanted) override {
    return wanted.subtype == token_type && wanted.ptr == stand_in_.get();
  }

private:
  const caf::weak_actor_ptr stand_in_;
};

/// For a one-way message whose result is not intercepted.
class plain_stand_in final : public response_stage {
public:
  using response_stage::response_stage;

private:
  void on_response(caf::mailbox_element_ptr, detail::execution_unit*) override {}
};

} // namespace

caf::message take_content(caf::mailbox_element& element) {
  if (element_mark::of(element).bytes == 0 || element.payload.unique())
    return std::move(element.payload);
  return splice({}, std::move(element.payload), 0);
}

void response_stage::stand_in_for(caf::mailbox_element& request) {
  static std::atomic<std::uint64_t> one_way_messages = 0;
  previous_ = request.sender;
  request_ = request.mid;
  if (previous_ && !request_.is_request())
    request.mid =
        caf::message_id{one_way_mark | ++one_way_messages}.with_category(request_.category());
  presented_ = request.mid;
  setf(is_stage_flag);
}

caf::strong_actor_ptr response_stage::take_later_stage(caf::message_id id) {
  const std::lock_guard guard{stage_mutex_};
  auto [first, last] = later_stages_.equal_range(request_number(id));
  return first == last ? nullptr : std::move(later_stages_.extract(--last).mapped());
}

/// The result of a handler for an anonymous message is no response for CAF.
void response_stage::on_enqueue(caf::mailbox_element_ptr element, detail::execution_unit* ctx) {
  const auto id = element->mid;
  if (const auto later = id.is_response() ? take_later_stage(id) : nullptr) {
    later->enqueue(std::move(element), ctx);
  } else if (!previous_ || (id.is_response() && request_number(id) == request_number(presented_))) {
    element->sender = previous_;
    element->mid = request_;
    on_response(std::move(element), ctx);
  } else if (!id.is_response() || request_number(id) < one_way_mark) {
    previous_->enqueue(std::move(element), ctx);
  }
}

void response_stage::set_pinned(bool is_pinned) {
  caf::strong_actor_ptr pin;
  const std::lock_guard guard{stage_mutex_};
  if (is_pinned && is_listed_)
    pin = ctrl();
  pin_.swap(pin);
}

bool response_stage::add_backlink(caf::abstract_actor* other) {
  set_pinned(true);
  return mailboxless_actor::add_backlink(other);
}

void response_stage::follow_requester() {
  // The strong references together, the table, the survivors, and the monitor.
  const std::size_t own_addresses = is_monitoring_ ? 4 : 3;
  const bool is_observed =
      exclusive_critical_section([this] { return attachables_head_ != nullptr; });
  auto& requester = *requester_of(previous_)->get();
  set_pinned((is_observed || ctrl()->weak_refs > own_addresses)
             && !compat::is_terminated(requester));
  if (is_observed && !is_monitoring_.exchange(true))
    requester.attach(std::make_unique<requester_monitor>(ctrl()));
}

/// The remaining monitors and links move to the requester.
void response_stage::on_unreachable() {
  const auto& requester = requester_of(previous_);
  if (is_monitoring_)
    requester->get()->detach({requester_monitor::token_type, ctrl()});
  if (requester && attachables_head_ != nullptr)
    for (auto observers =
             exclusive_critical_section([this] { return std::move(attachables_head_); });
         observers;) {
      auto rest = std::move(observers->next);
      requester->get()->attach(std::exchange(observers, std::move(rest)));
    }
  mailboxless_actor::on_unreachable();
}

void report_exception(const caf::strong_actor_ptr& stage, const caf::error& reason,
                      detail::execution_unit* ctx) {
  if (const auto& source = *response_stage::of(stage); !source.request_.is_request())
    enqueue(source.previous_, nullptr, caf::make_message_id(), caf::make_message(reason), ctx);
}

void poll_stages(const caf::actor_system& sys) {
  std::vector<caf::strong_actor_ptr> alive;
  std::unique_lock guard{survivors().mutex};
  survivors().drop_expired();
  for (const auto& stage : survivors().all)
    if (stage->home_system == &sys)
      alive.push_back(stage.lock());
  guard.unlock();
  std::erase_if(alive, [](const auto& stage) {
    return !stage || response_stage::of(stage)->is_unreachable_;
  });
  std::unordered_map<const caf::actor_control_block*, std::size_t> references;
  for (const auto& stage : alive)
    ++references[response_stage::of(stage)->previous_.get()];
  for (const auto& stage : alive) {
    auto& stand_in = *response_stage::of(stage);
    stand_in.follow_requester();
    // A pin must not keep a requester alive that nothing else refers to.
    if (const auto& requester = requester_of(stage);
        requester->strong_refs <= references[requester.get()])
      stand_in.set_pinned(false);
  }
}

// -- sender_table ---------------------------------------------------------------------------------

void sender_table::present(caf::actor_system& sys, caf::mailbox_element& element,
                           caf::strong_actor_ptr& stage) {
  if (!stage) {
    stage = push_stage<plain_stand_in>(sys, element);
    element.mid = response_stage::of(stage)->request_;
  }
  const auto known = stand_ins_.find(requester_of(stage).get());
  auto earlier = known == stand_ins_.end() ? nullptr : known->second.lock();
  auto* const stand_in = response_stage::of(earlier);
  if (stand_in == nullptr || stand_in->is_unreachable_)
    return;
  element.sender = reused_ = std::move(earlier);
  if (const std::lock_guard guard{stand_in->stage_mutex_}; element.mid.is_request())
    stand_in->later_stages_.emplace(request_number(element.mid), stage);
}

void sender_table::release(caf::mailbox_element& element, const caf::strong_actor_ptr& stage,
                           bool is_skipped) {
  auto& own = *response_stage::of(stage);
  if (const auto reused = std::exchange(reused_, nullptr)) {
    auto& stand_in = *response_stage::of(reused);
    // Neither a response nor a promise has taken the sender.
    if (element.sender == reused && (is_skipped || !element.mid.is_answered())) {
      (void)stand_in.take_later_stage(own.presented_);
      element.sender = stage;
    }
    return stand_in.follow_requester();
  }
  if (stage->strong_refs <= (element.sender == stage ? 2U : 1U) && stage->weak_refs == 1)
    return;
  if (stand_ins_.size() >= sweep_size_) {
    std::erase_if(stand_ins_, [](const auto& entry) { return entry.second->strong_refs == 0; });
    sweep_size_ = 2 * stand_ins_.size() + 4;
  }
  stand_ins_[requester_of(stage).get()] = caf::weak_actor_ptr{stage.get()};
  own.is_listed_ = true;
  survivors().add(stage);
  own.follow_requester();
}

void sender_table::clear() {
  for (const auto& [requester, address] : std::exchange(stand_ins_, {}))
    if (const auto stand_in = address.lock()) {
      response_stage::of(stand_in)->is_listed_ = false;
      response_stage::of(stand_in)->set_pinned(false);
    }
}

} // namespace caf_gossip::compat
