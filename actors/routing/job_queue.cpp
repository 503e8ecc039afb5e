#include "actors/routing/job_queue.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include <caf/actor_cast.hpp>
#include <caf/actor_config.hpp>
#include <caf/actor_system.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/make_actor.hpp>
#include <caf/monitorable_actor.hpp>
#include <caf/sec.hpp>
#include <caf/send.hpp>

#include "actors/ending.hpp"
#include "actors/error.hpp"
#include "actors/passed_message.hpp"
#include "actors/type_ids.hpp"
#include "caf_gossip/base/text/rough_time.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/state/store/key.hpp"

namespace caf_gossip {

namespace {

/// A worker that could not be reached gets no job for this time, in which the news of an end
/// arrives. Or else it would always have room, and all jobs would fail there.
constexpr std::chrono::milliseconds worker_rest{100};

caf::error router_has_ended() {
  return caf::make_error(caf::sec::request_receiver_down, "the router has ended");
}

/// Brings any message to the queue as it is: CAF would take some for its own, and drop answers that
/// it does not expect.
class job_envelope final : public passed_message {
public:
  template <class Kind>
  job_envelope(Kind kind, caf::mailbox_element_ptr what)
      : passed_message(nullptr, caf::make_message_id(), caf::make_message(kind), false),
        inside_(std::move(what)) {}
  ~job_envelope() override {
    if (inside_)
      turn_back(*inside_, router_has_ended());
  }

  caf::mailbox_element_ptr open() { return std::move(inside_); }

private:
  caf::mailbox_element_ptr inside_;
};

class job_queue final : public caf::event_based_actor {
public:
  job_queue(caf::actor_config& cfg, std::shared_ptr<remoting> wire, std::string name,
            route::idle how, const routing_limits& limits)
      : caf::event_based_actor(cfg),
        wire_(std::move(wire)),
        name_(std::move(name)),
        how_(how),
        limits_(limits) {}

  [[nodiscard]] const char* name() const override { return "caf_gossip.job_queue"; }

  using caf::event_based_actor::enqueue;
  void enqueue(caf::mailbox_element_ptr what, caf::execution_unit* ctx) override {
    // Workers know this actor as a sender. All else that they send to it is not meant for it.
    if (what->mid.is_response())
      what = caf::mailbox_element_ptr{new job_envelope(caf::ok_atom::value, std::move(what))};
    else if (what->sender && what->sender != ctrl()
             && !what->content().match_elements<caf::down_msg>())
      return wire_->give_up(
          *what, to_caf({errc::invalid_argument,
                         "the sender of a job is its router, which takes only answers"}));
    caf::event_based_actor::enqueue(std::move(what), ctx);
  }

  caf::behavior make_behavior() override {
    set_default_handler(caf::drop);
    set_down_handler([this](const caf::down_msg& what) { ended(what.source); });
    return {
        [this](caf::put_atom) {
          if (auto what = open_envelope())
            take(std::move(what));
        },
        [this](caf::ok_atom) {
          if (const auto what = open_envelope())
            answered(*what);
        },
        [this](const actor_up& what) { came(what.who); },
        [this](const actor_down& what) { went(what.who); },
        [this](caf::tick_atom) { go_on(); },
        [this](caf::close_atom) {
          is_closed_ = true;
          go_on();
        },
    };
  }

  void on_exit() override {
    for (const auto& [number, one] : std::exchange(running_, {}))
      fail_request(one.what->sender, one.what->mid, router_has_ended());
    for (const auto& [place, one] : std::exchange(waiting_, {}))
      wire_->give_up(*one.what, router_has_ended());
    workers_.clear();
  }

private:
  struct worker {
    caf::strong_actor_ptr who;
    bool has_name = true;
    std::size_t jobs = 0;
    /// The number of the last request to it; 0 = none.
    std::uint64_t last_request = 0;
    time_point rests_until{};
    /// To jobs that were given up.
    bool owes_answers = false;
  };

  struct job {
    caf::mailbox_element_ptr what;
    /// In the order of arrival.
    std::uint64_t place = 0;
    time_point since{};
    std::shared_ptr<worker> at;
    /// It has not got there.
    std::set<std::shared_ptr<worker>> missed{};
    time_point started{};
  };

  caf::mailbox_element_ptr open_envelope() {
    auto* const envelope = dynamic_cast<job_envelope*>(current_mailbox_element());
    return envelope == nullptr ? nullptr : envelope->open();
  }

  // -- jobs ---------------------------------------------------------------------------------------

  void take(caf::mailbox_element_ptr what) {
    const auto place = ++last_place_;
    waiting_.emplace(place, job{std::move(what), place, clock().now(), nullptr});
    go_on();
    if (waiting_.size() > limits_.waiting_max && waiting_.contains(place))
      wire_->give_up(
          *waiting_.extract(place).mapped().what,
          to_caf({errc::limit_reached, std::to_string(limits_.waiting_max) + " jobs wait for "
                                           + in_quotes(name_) + "; waiting_max allows no more"}));
  }

  /// Does all that is possible now.
  void go_on() {
    const auto now = clock().now();
    give_up_overdue(now);
    for (auto next = waiting_.begin(); next != waiting_.end();) {
      const auto one = next++;
      if (const auto chosen = idlest(one->second, now))
        start(std::move(waiting_.extract(one).mapped()), chosen);
      else if (one->second.missed.empty()) // Otherwise the next job has more choice.
        break;
    }
    if (std::none_of(workers_.begin(), workers_.end(), [](auto& one) { return one->has_name; }))
      expire(now);
    if (!running_.empty() && how_.limit.count() > 0)
      wake_at(running_.begin()->second.started + clamp_limit(how_.limit), now);
    std::erase_if(workers_, [this](const auto& one) {
      const bool is_done = !one->has_name && one->jobs == 0;
      if (is_done)
        demonitor(one->who->address());
      return is_done;
    });
    if (is_closed_ && waiting_.empty() && running_.empty())
      quit();
  }

  void start(job what, const std::shared_ptr<worker>& at) {
    if (at->last_request == 0)
      monitor(at->who); // not earlier, because it opens a connection
    at->last_request = ++last_request_;
    ++at->jobs;
    what.at = at;
    what.started = clock().now();
    const auto request = caf::message_id{last_request_}.with_category(what.what->mid.category());
    at->who->enqueue(ctrl(), request, what.what->copy_content_to_message(), context());
    running_.emplace(last_request_, std::move(what));
  }

  void answered(caf::mailbox_element& answer) {
    auto found = running_.extract(answer.mid.request_id().integer_value());
    if (!found)
      return;
    auto& done = found.mapped();
    const auto place = done.place;
    const auto at = std::exchange(done.at, nullptr);
    free_room(*at);
    auto content = answer.move_content_to_message();
    if (at->who->node() == node())
      content = as_delivered(std::move(content));
    const auto why =
        content.match_elements<caf::error>() ? content.get_as<caf::error>(0) : caf::error{};
    const bool is_lost = why && !answer.sender;
    if (is_lost) {
      at->rests_until = clock().now() + worker_rest;
      scheduled_send(this, at->rests_until, caf::tick_atom::value);
    }
    const bool has_missed = not_delivered(why);
    if (has_missed) {
      done.missed.insert(at);
      std::erase_if(done.missed, [](const auto& one) { return !one->has_name; });
    }
    if (has_missed && (why == caf::sec::request_receiver_down || (is_lost && has_others(done))))
      waiting_.emplace(place, std::move(done));
    else if (is_lost && !done.what->mid.is_request())
      wire_->losses().add(from_caf(why).text);
    else
      pass_answer(*done.what, answer.sender, std::move(content));
    go_on();
  }

  /// Sends it where CAF would have, if the worker had got the job from its sender.
  void pass_answer(caf::mailbox_element& to, const caf::strong_actor_ptr& from, caf::message what) {
    if (may_be_seen(to))
      what = as_delivered(std::move(what));
    caf::mailbox_element::forwarding_stack skipped; // Their end may fail the request, too.
    if (!from && what.match_elements<caf::error>())
      skipped.swap(to.stages); // No actor has answered.
    answer_request(to.sender, to.mid, std::move(to.stages), from, std::move(what), context());
  }

  /// For the time in which nobody has the name.
  void expire(time_point now) {
    for (; !waiting_.empty(); waiting_.erase(waiting_.begin())) {
      const auto& first = waiting_.begin()->second;
      const auto deadline = std::max(first.since, last_loss_) + clamp_limit(limits_.wait);
      if (deadline > now)
        return wake_at(deadline, now);
      wire_->give_up(*first.what,
                     to_caf({errc::actor_not_found, "no actor was published as " + in_quotes(name_)
                                                        + " within " + rough(limits_.wait)}));
    }
  }

  void give_up_overdue(time_point now) {
    while (!running_.empty() && how_.limit.count() > 0
           && running_.begin()->second.started + clamp_limit(how_.limit) <= now)
      give_up(running_.extract(running_.begin()).mapped(),
              to_caf({errc::timeout, "the worker has not answered within " + rough(how_.limit)
                                         + "; it may have received the job"}));
  }

  void give_up(const job& one, const caf::error& why) {
    one.at->owes_answers = true;
    free_room(*one.at);
    ++wire_->counters().requests_failed;
    if (!one.what->mid.is_request())
      wire_->losses().add(from_caf(why).text);
    fail_request(one.what->sender, one.what->mid, why, context());
  }

  /// A node that leaves would wait for answers that nobody needs any more.
  void free_room(worker& at) {
    if (--at.jobs == 0 && std::exchange(at.owes_answers, false))
      if (const auto link = wire_->find_peer(at.who->node()))
        link->abandon(ctrl(), at.who->id());
  }

  void wake_at(time_point when, time_point now) {
    if (alarm_ > now && when >= alarm_)
      return;
    alarm_ = when;
    scheduled_send(this, alarm_, caf::tick_atom::value);
  }

  // -- workers ------------------------------------------------------------------------------------

  /// Is there a worker that the job has not missed?
  [[nodiscard]] bool has_others(const job& what) const {
    return std::any_of(workers_.begin(), workers_.end(), [&](const auto& one) {
      return one->has_name && !what.missed.contains(one);
    });
  }

  /// Of those with room the one with the fewest jobs, and of these each in turn.
  [[nodiscard]] std::shared_ptr<worker> idlest(const job& what, time_point now) const {
    const bool takes_any = !has_others(what);
    const auto rank = [](const worker& one) { return std::pair{one.jobs, one.last_request}; };
    std::shared_ptr<worker> best;
    for (const auto& one : workers_)
      if (one->has_name && one->jobs < how_.at_once && one->rests_until <= now
          && (takes_any || !what.missed.contains(one)) && !has_ended(*one->who->get())
          && (!best || rank(*one) < rank(*best)))
        best = one;
    return best;
  }

  void came(const caf::strong_actor_ptr& who) {
    const auto known = std::find_if(workers_.begin(), workers_.end(),
                                    [&](const auto& one) { return one->who == who; });
    if (known == workers_.end())
      workers_.push_back(std::make_shared<worker>(worker{who}));
    else
      (*known)->has_name = true;
    go_on();
  }

  /// It may still answer. The handle is another one if that of `came` has ended.
  void went(const caf::strong_actor_ptr& who) {
    for (const auto& one : workers_)
      if (one->who->id() == who->id() && one->who->node() == who->node())
        one->has_name = false;
    last_loss_ = clock().now();
    go_on();
  }

  void ended(const caf::actor_addr& who) {
    const auto why = caf::make_error(
        caf::sec::request_receiver_down,
        "the worker has ended before it has answered; it may have received the job");
    std::erase_if(running_, [&](const auto& item) {
      const job& one = item.second;
      if (one.at->who->address() != who || !has_ended(*one.at->who->get()))
        return false;
      give_up(one, why);
      return true;
    });
    go_on();
  }

  const std::shared_ptr<remoting> wire_;
  const std::string name_;
  const route::idle how_;
  const routing_limits limits_;
  std::vector<std::shared_ptr<worker>> workers_;
  /// By their places.
  std::map<std::uint64_t, job> waiting_;
  /// By the numbers of their requests.
  std::map<std::uint64_t, job> running_;
  std::uint64_t last_place_ = 0;
  std::uint64_t last_request_ = 0;
  /// When a worker has last lost the name.
  time_point last_loss_{};
  time_point alarm_{};
  bool is_closed_ = false;
};

class job_door final : public caf::monitorable_actor {
public:
  job_door(caf::actor_config& cfg, caf::actor queue)
      : caf::monitorable_actor(cfg), queue_(std::move(queue)) {}

  [[nodiscard]] const char* name() const override { return "caf_gossip.router"; }

  void enqueue(caf::mailbox_element_ptr what, caf::execution_unit* ctx) override {
    if (handle_system_message(*what, ctx, false))
      return;
    if (has_ended(*this))
      return turn_back(*what, router_has_ended());
    queue_->enqueue(
        caf::mailbox_element_ptr{new job_envelope(caf::put_atom::value, std::move(what))}, ctx);
  }

  void on_destroy() override { cleanup({}, nullptr); }
  void on_cleanup(const caf::error&) override { caf::anon_send(queue_, caf::close_atom::value); }

private:
  const caf::actor queue_;
};

} // namespace

expected<caf::actor> make_job_queue(caf::actor_system& sys,
                                    const std::shared_ptr<actor_directory>& directory,
                                    const std::string& name, route::idle how,
                                    const routing_limits& limits) {
  if (how.at_once == 0)
    return fail(errc::invalid_argument, "route::idle has at_once = 0; allowed are 1 and more");
  if (how.limit.count() < 0)
    return fail(errc::invalid_argument, "route::idle has a negative limit; allowed are 0 and more");
  const auto queue = sys.spawn<job_queue, caf::hidden>(directory->wire(), name, how, limits);
  return directory->watch(name, caf::actor_cast<caf::strong_actor_ptr>(queue)).map([&] {
    caf::actor_config cfg;
    return caf::make_actor<job_door, caf::actor>(sys.next_actor_id(), sys.node(), &sys, cfg, queue);
  });
}

} // namespace caf_gossip
