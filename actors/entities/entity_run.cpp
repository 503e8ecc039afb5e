#include "actors/entities/entity_run.hpp"

#include <atomic>
#include <utility>

#include <caf/actor_config.hpp>
#include <caf/make_actor.hpp>
#include <caf/monitorable_actor.hpp>
#include <caf/sec.hpp>
#include <caf/send.hpp>

#include "actors/entities/entity_kind.hpp"
#include "actors/entities/entity_parcel.hpp"
#include "actors/error.hpp"
#include "actors/links/actor_wire.hpp"
#include "actors/passed_message.hpp"
#include "actors/type_ids.hpp"

namespace caf_gossip {

namespace {

/// Gets the answer to one request first. So the asker gets no handle of an actor that may end at
/// any time, and learns when no answer can come any more.
class awaited_answer final : public caf::monitorable_actor {
public:
  awaited_answer(caf::actor_config& cfg, std::shared_ptr<entity_run> of,
                 const caf::mailbox_element& request)
      : caf::monitorable_actor(cfg), of_(std::move(of)), asker_(request.sender), id_(request.mid) {}

  void enqueue(caf::mailbox_element_ptr what, caf::execution_unit* ctx) override {
    if (close())
      of_->answered(std::move(what), ctx);
  }
  void on_destroy() override {
    if (close())
      fail_request(
          asker_, id_,
          caf::make_error(caf::sec::request_receiver_down,
                          "the entity has got the request, and has dropped it or has ended"));
  }
  /// Returns false if that has happened before.
  bool close() { return is_open_.exchange(false); }

private:
  const std::shared_ptr<entity_run> of_;
  const caf::strong_actor_ptr asker_;
  const caf::message_id id_;
  std::atomic<bool> is_open_{true};
};

expected<std::string> state_of(caf::scheduled_actor& self) {
  return written_by([&](caf::serializer& sink) { return self.save_state(sink, 0); })
      .map([](const byte_buffer& bytes) { return std::string(bytes.begin(), bytes.end()); });
}

/// The answer of an entity to `entity_ends` stands for its state.
expected<std::string> state_in(actor_wire& wire, const caf::message& last_words) {
  std::vector<char> bytes;
  if (!last_words.empty())
    if (const auto why = wire.encode(last_words, bytes))
      return fail(errc::invalid_argument,
                  "its last message cannot be written: " + wire.system().render(why));
  return std::string(bytes.begin(), bytes.end());
}

/// CAF would fail these requests, and drop the other messages.
std::vector<entity_letter> take_unread(caf::scheduled_actor& self) {
  std::vector<entity_letter> result;
  self.peek_at_next_mailbox_element(); // which brings all that have arrived into the queues
  const auto take = [&](auto& queue) {
    while (auto one = queue.take_front()) {
      if (entity_parcel::is_one(*one))
        result.push_back(entity_parcel::take_back(std::move(one)));
      else
        fail_request(one->sender, one->mid, caf::sec::request_receiver_down);
    }
  };
  take(self.get_urgent_queue());
  take(self.get_normal_queue());
  return result;
}

} // namespace

void pass_answer_on(caf::mailbox_element_ptr what, caf::execution_unit* ctx) {
  if (what->stages.empty() && !what->content().match_elements<caf::error>()) {
    what->mid = what->mid.response_id();
    const auto asker = std::move(what->sender);
    return asker->enqueue(std::move(what), ctx);
  }
  answer_request(what->sender, what->mid, std::move(what->stages), nullptr,
                 as_delivered(what->move_content_to_message()), ctx);
}

entity_run::entity_run(std::shared_ptr<entity_kind> kind, std::string key, entity_seat seat,
                       std::string state)
    : kind_(std::move(kind)), key_(std::move(key)), state_(std::move(state)), seat_(seat) {}

expected<void> entity_run::restore(entity_body& who) {
  auto& self = who.as_actor();
  if (state_.empty())
    return {};
  if (kind_->is_portable())
    return read_by([&](caf::deserializer& source) { return self.load_state(source, 0); },
                   {state_.begin(), state_.end()});
  auto first = kind_->wire().decode(state_);
  if (!first)
    return fail(errc::invalid_argument,
                "its last message cannot be read: " + self.system().render(first.error()));
  // The letters have not reached this queue yet.
  auto element = caf::make_mailbox_element(nullptr, caf::make_message_id(), {}, std::move(*first));
  first_message_ = element.get();
  self.get_normal_queue().push_back(std::move(element));
  return {};
}

// -- messages -------------------------------------------------------------------------------------

caf::invoke_message_result entity_run::consume(entity_body& who, caf::mailbox_element& what) {
  auto& self = who.as_actor();
  if (first_message_ != nullptr && what.mid.is_urgent_message() && entity_parcel::is_one(what))
    return caf::invoke_message_result::skipped;
  if (kind_->waits_for_copies()) {
    const std::lock_guard guard{mutex_};
    is_in_turn_ = true;
  }
  auto result = caf::invoke_message_result::consumed;
  if (!entity_parcel::is_one(what) && what.content().match_elements<entity_ends>()) {
    shall_end_ =
        !what.mid.is_urgent_message() && (who.waits_for_answers() || !self.mailbox().empty());
    if (shall_end_)
      finish_turn(self, std::nullopt);
    else
      end(self, what);
  } else {
    result = handle(who, what);
    if (&what == first_message_ && result != caf::invoke_message_result::skipped) {
      first_message_ = nullptr;
      self.get_urgent_queue().flush_cache();
    }
    has_left_ = !self.alive() && !self.fail_state();
    if (has_left_)
      finish_turn(self, std::string{});
    else
      finish_turn(self, kind_->follows_states() ? std::optional{state_of(self)} : std::nullopt);
  }
  // Messages that have waited for an answer come first, and those that it has sent to itself.
  if (!who.waits_for_answers() && std::exchange(shall_end_, false))
    self.enqueue(nullptr, caf::make_message_id(), caf::make_message(entity_ends{}), nullptr);
  return result;
}

caf::invoke_message_result entity_run::handle(entity_body& who, caf::mailbox_element& what) {
  if (!entity_parcel::is_one(what))
    return who.handle(what);
  const bool is_request = what.sender && what.mid.is_request();
  if (is_request) {
    auto& sys = who.as_actor().system();
    caf::actor_config cfg;
    what.stages.push_back(caf::make_actor<awaited_answer, caf::strong_actor_ptr>(
        sys.next_actor_id(), sys.node(), &sys, cfg, shared_from_this(), what));
  }
  const bool had_read = std::exchange(has_read_, true); // also if the handler throws
  const auto result = who.handle(what);
  if (result != caf::invoke_message_result::skipped)
    return result;
  has_read_ = had_read;
  if (is_request && !what.stages.empty()) {
    static_cast<awaited_answer*>(what.stages.back()->get())->close();
    what.stages.pop_back();
  }
  return result;
}

void entity_run::finish_turn(caf::scheduled_actor& self,
                             std::optional<expected<std::string>> state) {
  if (state && !*state) {
    has_left_ = false;
    return self.quit(to_caf(state->error()));
  }
  const bool has_changed = state && **state != state_;
  if (!has_changed && !kind_->waits_for_copies())
    return;
  kind_->drive(self.context(), [&](entity_core& core, time_point now) {
    if (has_changed)
      core.changed(key_, state_ = std::move(**state), now);
    for (auto& one : take_answers())
      core.answer(key_, std::make_unique<answer_parcel>(std::move(one)), now);
  });
}

std::vector<caf::mailbox_element_ptr> entity_run::take_answers() {
  const std::lock_guard guard{mutex_};
  is_in_turn_ = false;
  return std::exchange(answers_, {});
}

void entity_run::answered(caf::mailbox_element_ptr what, caf::execution_unit* ctx) {
  if (!kind_->waits_for_copies())
    return pass_answer_on(std::move(what), ctx);
  if (const std::lock_guard guard{mutex_}; is_in_turn_)
    return answers_.push_back(std::move(what));
  kind_->drive(ctx, [&](entity_core& core, time_point now) {
    core.answer(key_, std::make_unique<answer_parcel>(std::move(what)), now);
  });
}

// -- the end --------------------------------------------------------------------------------------

void entity_run::end(caf::scheduled_actor& self, caf::mailbox_element& order) {
  caf::message last_words;
  self.current_mailbox_element(&order);
  if (self.has_behavior())
    if (auto answer = caf::behavior{self.bhvr_stack().back()}(order.content()))
      last_words = std::move(*answer);
  has_left_ = true;
  if (!self.alive() && !self.fail_state())
    finish_turn(self, std::string{});
  else if (kind_->is_portable() || has_read_) // Otherwise it may not have got its first message.
    finish_turn(self, kind_->is_portable() ? state_of(self) : state_in(kind_->wire(), last_words));
  self.quit();
}

void entity_run::ended(entity_body& who, const caf::error& why) {
  auto& self = who.as_actor();
  const auto reason = why ? self.system().render(why) : "it takes no such message";
  // Its last turn has not ended, so nobody has the state that these answers speak of.
  for (const auto& one : take_answers())
    fail_request(one->sender, one->mid,
                 caf::make_error(caf::sec::runtime_error, "the entity has failed: " + reason));
  kind_->drive(self.context(), [&](entity_core& core, time_point now) {
    if (has_read_ && !has_left_ && !kind_->follows_states())
      kind_->tell_lost({slot_of(key_, slot_count)}, "one has failed: " + reason);
    auto unread = take_unread(self);
    // Its successor would do no better.
    if (!has_read_)
      for (auto& one : std::exchange(unread, {}))
        core.refuse(std::move(one), {errc::invalid_state,
                                     "the entity has ended before its first message: " + reason});
    kind_->forget(seat_);
    core.ended(key_, std::move(unread), now);
  });
}

} // namespace caf_gossip
