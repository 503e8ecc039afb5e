#include "actors/remoting/routing/job_queue.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include <caf/actor_cast.hpp>
#include <caf/actor_config.hpp>
#include <caf/actor_system.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/make_actor.hpp>
#include <caf/sec.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/threads/ending.hpp"
#include "actors/remoting/delivery/passed_message.hpp"
#include "actors/remoting/messages/type_ids.hpp"
#include "caf_gossip/base/text/rough_time.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/state/store/key.hpp"
#include "seam/actors.hpp"
#include "seam/mailbox.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

/// A worker that could not be reached gets no job for this time, in which the news of an end
/// arrives. Or else it would always have room, and all jobs would fail there.
constexpr std::chrono::milliseconds worker_rest{100};

caf::error router_has_ended() {
  return caf::make_error(caf::sec::request_receiver_down, "the router has terminated");
}

void reject_after_end(const caf::mailbox_element& message,
                      const std::weak_ptr<actor_directory>& directory) {
  if (const auto alive = directory.lock())
    alive->wire()->give_up(message, router_has_ended());
  else
    turn_back(message, router_has_ended());
}

/// Brings any message to the queue as it is: CAF would take some for its own, and drop answers that
/// it does not expect.
class job_envelope {
public:
  /// If nobody opens it, the node of `directory` reports the loss.
  job_envelope(caf::mailbox_element_ptr inside, std::weak_ptr<actor_directory> directory)
      : inside_(std::move(inside)), directory_(std::move(directory)) {}
  ~job_envelope() {
    if (inside_)
      reject_after_end(*inside_, directory_);
  }
  job_envelope(const job_envelope&) = delete;
  job_envelope& operator=(const job_envelope&) = delete;

  template <class Kind>
  static caf::mailbox_element_ptr wrap(Kind kind, caf::mailbox_element_ptr inside,
                                       const std::weak_ptr<actor_directory>& directory = {}) {
    return compat::make_element(nullptr, caf::make_message_id(),
                                caf::make_message(kind, local_box{std::make_shared<job_envelope>(
                                                            std::move(inside), directory)}));
  }
  static caf::mailbox_element_ptr open(const local_box& box) {
    return std::move(static_cast<job_envelope*>(box.value.get())->inside_);
  }

private:
  caf::mailbox_element_ptr inside_;
  const std::weak_ptr<actor_directory> directory_;
};

class job_queue final : public compat::intercepting<caf::event_based_actor> {
public:
  job_queue(caf::actor_config& cfg, const std::shared_ptr<actor_directory>& directory,
            std::string name, route::idle how, const routing_limits& limits,
            zone_preference preference, label_selector selector, actor_interface interface)
      : intercepting(cfg),
        directory_(directory),
        wire_(directory->wire()),
        name_(std::move(name)),
        how_(how),
        limits_(limits),
        preference_(std::move(preference)),
        selector_(std::move(selector)),
        interface_(std::move(interface)) {}

  [[nodiscard]] const char* name() const override { return "caf_gossip.job_queue"; }

  void on_enqueue(caf::mailbox_element_ptr what, detail::execution_unit* ctx) override {
    // Workers know this actor as a sender. All else that they send to it is not meant for it.
    if (what->mid.is_response())
      what = job_envelope::wrap(caf::ok_atom{}, std::move(what));
    else if (what->sender && what->sender != ctrl()
             && !what->content().match_elements<caf::down_msg>())
      return wire_->give_up(
          *what, to_caf({errc::invalid_argument,
                         "the sender of a job is the router, which accepts only responses"}));
    // NOLINTNEXTLINE(bugprone-parent-virtual-call): `intercepting` has called this function
    caf::event_based_actor::enqueue(std::move(what), ctx);
  }

  caf::behavior make_behavior() override {
    compat::set_default_handler(*this, caf::drop);
    compat::set_down_handler(
        *this, [this](caf::scheduled_actor*, const caf::down_msg& what) { ended(what.source); });
    return {
        [this](caf::put_atom, const local_box& box) { take(job_envelope::open(box)); },
        [this](caf::ok_atom, const local_box& box) { answered(*job_envelope::open(box)); },
        [this](const actor_up& what) {
          if (has_interface(what))
            came(what.who, what.member.id);
        },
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
    node_id member;
    /// Nothing until the membership has reported its member.
    std::optional<bool> is_preferred{};
    bool has_name = true;
    /// Its member has the router's labels, as of `labels_revision_` or later.
    bool is_selected = true;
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

  // -- jobs ---------------------------------------------------------------------------------------

  void take(caf::mailbox_element_ptr what) {
    const auto place = ++last_place_;
    waiting_.emplace(place, job{std::move(what), place, clock().now(), nullptr});
    go_on();
    if (waiting_.size() > limits_.waiting_max && waiting_.contains(place))
      wire_->give_up(
          *waiting_.extract(place).mapped().what,
          to_caf({errc::limit_reached, std::to_string(limits_.waiting_max) + " jobs are queued for "
                                           + in_quotes(name_) + "; waiting_max is reached"}));
  }

  /// Does all that is possible now.
  void go_on() {
    const auto now = clock().now();
    give_up_overdue(now);
    classify_workers();
    for (auto next = waiting_.begin(); next != waiting_.end();) {
      const auto one = next++;
      if (const auto chosen = idlest(one->second, now))
        start(std::move(waiting_.extract(one).mapped()), chosen);
      else if (one->second.missed.empty()) // Otherwise the next job has more choice.
        break;
    }
    if (std::none_of(workers_.begin(), workers_.end(),
                     [](auto& one) { return one->has_name && one->is_selected; }))
      expire(now);
    if (selector_.is_enabled() && !waiting_.empty())
      wake_at(now + label_selector::poll_interval, now);
    if (!running_.empty() && how_.limit.count() > 0)
      wake_at(running_.begin()->second.started + clamp_limit(how_.limit), now);
    std::erase_if(workers_, [this](const auto& one) {
      const bool is_done = !one->has_name && one->jobs == 0;
      if (is_done)
        compat::demonitor(*this, one->who->address());
      return is_done;
    });
    if (is_closed_ && waiting_.empty() && running_.empty())
      quit();
  }

  void start(job what, const std::shared_ptr<worker>& at) {
    if (at->last_request == 0)
      compat::monitor(*this, at->who); // not earlier, because it opens a connection
    at->last_request = ++last_request_;
    ++at->jobs;
    what.at = at;
    what.started = clock().now();
    const auto request = caf::message_id{last_request_}.with_category(what.what->mid.category());
    compat::enqueue(at->who, ctrl(), request, compat::copy_content(*what.what), context());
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
    auto content = compat::take_content(answer);
    if (at->who->node() == node())
      content = as_delivered(std::move(content));
    const auto why =
        content.match_elements<caf::error>() ? content.get_as<caf::error>(0) : caf::error{};
    const bool is_lost = why && !answer.sender;
    if (is_lost) {
      at->rests_until = clock().now() + worker_rest;
      compat::send_at(this, this, at->rests_until, caf::tick_atom{});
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
    auto stages = compat::take_stages(to); // Their end may fail the request, too.
    const bool has_actor_responded = from || !what.match_elements<caf::error>();
    answer_request(to.sender, to.mid,
                   has_actor_responded ? std::move(stages) : compat::stage_list{}, from,
                   std::move(what), context());
  }

  /// For the time in which nobody has the name.
  void expire(time_point now) {
    for (; !waiting_.empty(); waiting_.erase(waiting_.begin())) {
      const auto& first = waiting_.begin()->second;
      const auto deadline = std::max(first.since, last_loss_) + clamp_limit(limits_.wait);
      if (deadline > now)
        return wake_at(deadline, now);
      wire_->give_up(*first.what,
                     to_caf({errc::actor_not_found,
                             "no actor was published as " + in_quotes(name_)
                                 + (interface_.empty() ? "" : " with the router's interface")
                                 + " within " + rough(limits_.wait) + selector_.suffix()}));
    }
  }

  void give_up_overdue(time_point now) {
    while (!running_.empty() && how_.limit.count() > 0
           && running_.begin()->second.started + clamp_limit(how_.limit) <= now)
      give_up(running_.extract(running_.begin()).mapped(),
              to_caf({errc::timeout, "the worker did not respond within " + rough(how_.limit)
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
    compat::send_at(this, this, alarm_, caf::tick_atom{});
  }

  // -- workers ------------------------------------------------------------------------------------

  void classify_workers() {
    if (const auto revision = selector_.revision();
        std::exchange(labels_revision_, revision) != revision) {
      auto selects = selector_.memoized();
      for (const auto& candidate : workers_)
        candidate->is_selected = selects(candidate->member);
    }
    for (const auto& candidate : workers_)
      if (!candidate->is_preferred.has_value())
        candidate->is_preferred = preference_.prefers(candidate->member);
  }

  /// Is there a worker that the job has not missed?
  [[nodiscard]] bool has_others(const job& what) const {
    return std::any_of(workers_.begin(), workers_.end(), [&](const auto& one) {
      return one->has_name && one->is_selected && !what.missed.contains(one);
    });
  }

  /// Of those with room, preferred ones first: the one with the fewest jobs, and of these each in
  /// turn.
  [[nodiscard]] std::shared_ptr<worker> idlest(const job& what, time_point now) const {
    const bool takes_any = !has_others(what);
    const auto rank = [](const worker& one) {
      return std::tuple{!one.is_preferred.value_or(false), one.jobs, one.last_request};
    };
    std::shared_ptr<worker> best;
    for (const auto& one : workers_)
      if (one->has_name && one->is_selected && one->jobs < how_.at_once && one->rests_until <= now
          && (takes_any || !what.missed.contains(one)) && !has_ended(*one->who->get())
          && (!best || rank(*one) < rank(*best)))
        best = one;
    return best;
  }

  [[nodiscard]] bool has_interface(const actor_up& event) const {
    if (interface_.empty())
      return true;
    const auto directory = directory_.lock();
    return directory
           && std::ranges::any_of(*directory->index().find(name_), [&](const auto& listed) {
                return listed->member.id == event.member.id && listed->accepts(interface_)
                       && listed->handle()->id() == event.who->id();
              });
  }

  void came(const caf::strong_actor_ptr& who, const node_id& member) {
    const auto known = std::find_if(workers_.begin(), workers_.end(),
                                    [&](const auto& one) { return one->who == who; });
    if (known == workers_.end())
      workers_.push_back(std::make_shared<worker>(
          worker{.who = who, .member = member, .is_selected = selector_.selects(member)}));
    else
      (*known)->has_name = true;
    go_on();
  }

  /// It may still answer. The handle is another one if that of `came` has ended.
  void went(const caf::strong_actor_ptr& who) {
    for (const auto& one : workers_)
      if (one->who->id() == who->id() && one->who->node() == who->node()) {
        one->has_name = false;
        last_loss_ = clock().now();
      }
    go_on();
  }

  void ended(const caf::actor_addr& who) {
    const auto why =
        caf::make_error(caf::sec::request_receiver_down,
                        "the worker terminated before it responded; it may have received the job");
    std::erase_if(running_, [&](const auto& item) {
      const job& one = item.second;
      if (one.at->who->address() != who || !has_ended(*one.at->who->get()))
        return false;
      give_up(one, why);
      return true;
    });
    go_on();
  }

  const std::weak_ptr<actor_directory> directory_;
  const std::shared_ptr<remoting> wire_;
  const std::string name_;
  const route::idle how_;
  const routing_limits limits_;
  const zone_preference preference_;
  const label_selector selector_;
  /// Empty for an untyped router.
  const actor_interface interface_;
  std::vector<std::shared_ptr<worker>> workers_;
  /// By their places.
  std::map<std::uint64_t, job> waiting_;
  /// By the numbers of their requests.
  std::map<std::uint64_t, job> running_;
  std::uint64_t labels_revision_ = 0;
  std::uint64_t last_place_ = 0;
  std::uint64_t last_request_ = 0;
  /// When a worker has last lost the name.
  time_point last_loss_{};
  time_point alarm_{};
  bool is_closed_ = false;
};

class job_door final : public compat::mailboxless_actor {
public:
  job_door(caf::actor_config& cfg, caf::actor queue, std::weak_ptr<actor_directory> directory,
           actor_interface interface)
      : compat::mailboxless_actor(cfg),
        queue_(std::move(queue)),
        directory_(std::move(directory)),
        interface_(std::move(interface)) {}

  [[nodiscard]] const char* name() const override { return "caf_gossip.router"; }
  [[nodiscard]] std::set<std::string> message_types() const override { return interface_; }

  void on_enqueue(caf::mailbox_element_ptr what, detail::execution_unit* ctx) override {
    if (handle_system_message(*what, ctx, false))
      return;
    if (has_ended(*this))
      return reject_after_end(*what, directory_);
    queue_->enqueue(job_envelope::wrap(caf::put_atom{}, std::move(what), directory_), ctx);
  }

  /// A closed directory has terminated the queue. The last handle may then be the one in CAF's
  /// registry, whose destruction must not run the registry's attachable.
  void on_destroy() override {
    if (const auto directory = directory_.lock(); directory && !directory->is_closed())
      cleanup({}, nullptr);
  }
  void on_cleanup(const caf::error&) override { compat::tell(queue_, caf::close_atom{}); }

private:
  const caf::actor queue_;
  const std::weak_ptr<actor_directory> directory_;
  const actor_interface interface_;
};

} // namespace

expected<caf::actor> make_job_queue(caf::actor_system& sys,
                                    const std::shared_ptr<actor_directory>& directory,
                                    const std::string& name, route::idle how,
                                    const routing_limits& limits, zone_preference preference,
                                    label_selector selector, const actor_interface& interface) {
  if (how.at_once == 0)
    return fail(errc::invalid_argument, "route::idle has at_once = 0; expected 1 or more");
  if (how.limit.count() < 0)
    return fail(errc::invalid_argument, "route::idle has a negative limit; expected 0 or more");
  const auto queue = sys.spawn<job_queue, caf::hidden>(
      directory, name, how, limits, std::move(preference), std::move(selector), interface);
  return directory->watch(name, caf::actor_cast<caf::strong_actor_ptr>(queue)).map([&] {
    caf::actor_config cfg;
    return caf::make_actor<job_door, caf::actor>(sys.next_actor_id(), sys.node(), &sys, cfg, queue,
                                                 directory, interface);
  });
}

} // namespace caf_gossip
