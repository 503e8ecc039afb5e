#include "actors/cluster/module/node_actor.hpp"

#include <algorithm>
#include <atomic>
#include <functional>
#include <list>
#include <map>
#include <string>
#include <utility>

#include <caf/typed_event_based_actor.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/messages/notify.hpp"
#include "actors/cluster/module/module.hpp"
#include "actors/cluster/threads/ending.hpp"
#include "actors/cluster/time/clocks.hpp"
#include "caf_gossip/member_access.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

using node_shell_handle = node_actor_handle::extend<compat::signature<outcome_ready>>;

consensus_values same_bytes(const consensus_values& values) {
  return values;
}

template <class Response, class Value>
caf::result<Response> or_unknown(std::optional<Value> value, const std::string& text) {
  if (!value)
    return to_caf({errc::unknown_authority, text});
  return Response{std::move(*value)};
}

class node_actor final : public apart<node_shell_handle::base> {
public:
  node_actor(caf::actor_config& cfg, membership_actor_handle membership,
             event_stream_actor_handle events, std::shared_ptr<actor_thread> alarms)
      : apart(cfg, nullptr),
        membership_(std::move(membership)),
        events_(std::move(events)),
        alarms_(std::move(alarms)) {
    owner_.state()->on_progress(progress_);
    owner_.view()->on_change([progress = progress_](node_mode) { progress->request(); });
  }

  [[nodiscard]] const char* name() const override { return "caf_gossip.node_actor"; }

  void on_exit() override {
    for (auto& waiting : std::exchange(waiters_, {}))
      (void)waiting.try_respond(true);
    set_deadline(never);
    for (const auto& [id, check] : std::exchange(watches_, {}))
      dismiss(check.subscriber);
    membership_ = nullptr;
    events_ = nullptr;
  }

protected:
  behavior_type make_behavior() override {
    compat::set_down_handler(*this, [this](caf::scheduled_actor*, const caf::down_msg& down) {
      std::erase_if(watches_, [&](auto& item) { return down.source == item.second.subscriber; });
    });
    return {
        [this](const await_joined& request) { return wait(request.timeout, &node_actor::joined); },
        [this](const await_converged& request) {
          return wait(request.timeout, &node_actor::converged);
        },
        [this](const get_node_status&) { return status(); },
        [this](const reload_keys&) { return to_result(facade_.reload_keys()); },
        [this](change_labels& request) { return pass(membership_, request); },
        [this](const get_members& query) {
          return member_list{facade_.members_with(query.labels, query.role)};
        },
        [this](const get_member& query) {
          return or_unknown<found_member>(facade_.member(query.id, query.incarnation),
                                          "no member has had the id " + in_quotes(query.id));
        },
        [this](const get_oldest& query) {
          return or_unknown<member_ref>(
              facade_.oldest(query.role),
              "no member is up"
                  + (query.role.empty() ? "" : " with the role " + in_quotes(query.role)));
        },
        [this](remove_voter& request) { return pass(membership_, request); },
        [this](const get_member_state& query) {
          return to_result(facade_.get_state(query.member, query.key).map([](auto entry) {
            return member_state_value{std::move(entry)};
          }));
        },
        [this](set_map_entry& request) { return to_result(write(request)); },
        [this](const get_merged_map_entry& query) {
          return to_result(
              facade_.get_merged_map_state(query.key, query.map_key).map([](auto entries) {
                return merged_map_values{std::move(entries)};
              }));
        },
        [this](unsubscribe_key& request) { return pass(events_, request); },
        [this](const set_actor_counts& request) { return to_result(count_actors(request.counts)); },
        [this](const get_actor_statistics&) { return to_result(facade_.actor_statistics()); },
        [this](const watch_agreement& request) { return to_result(add_watch(request)); },
        [this](const unwatch_agreement& request) { watches_.erase(request.id); },
        [this](const await_agreement& request) {
          return wait(request.timeout,
                      [keys = request.keys](node_actor& self) { return self.agreement(keys); });
        },
        [this](const outcome_ready&) { retry_waiters(); },
    };
  }

private:
  struct waiter {
    time_point deadline;
    /// Returns whether it has responded, which it does at the last attempt in any case.
    std::function<bool(bool is_last)> try_respond;
  };

  struct watched_check {
    caf::strong_actor_ptr subscriber;
    consensus_registration registration;
  };

  template <class Handle, class Request>
  caf::result<void> pass(const Handle& receiver, Request& request) {
    return compat::delegate(this, receiver, std::move(request));
  }

  /// Repeats `attempt` after each wake-up, while it returns a timeout.
  template <class Attempt,
            class Value = typename std::invoke_result_t<Attempt, node_actor&>::value_type>
  caf::result<Value> wait(milliseconds timeout, const Attempt& attempt) {
    *is_waiting_ = true; // Before the attempt, so that no change is missed.
    auto first = std::invoke(attempt, *this);
    if (first || first.error().code != errc::timeout || timeout.count() <= 0) {
      *is_waiting_ = !waiters_.empty();
      return to_result(std::move(first));
    }
    if (waiters_.size() >= node_waiters_max)
      return to_caf({errc::limit_reached,
                     std::to_string(node_waiters_max) + " await requests are waiting already"});
    auto promise = make_response_promise<Value>();
    const auto try_respond = [this, attempt, promise](bool is_last) mutable {
      auto result = std::invoke(attempt, *this);
      if (!result && result.error().code == errc::timeout && !is_last)
        return false;
      if (!result)
        promise.deliver(to_caf(result.error()));
      else if constexpr (std::is_void_v<Value>)
        fulfil(promise);
      else
        promise.deliver(std::move(*result));
      return true;
    };
    waiters_.push_back({clock().now() + clamp_limit(timeout), try_respond});
    set_deadline(std::min(deadline_, waiters_.back().deadline));
    return promise;
  }

  void retry_waiters() {
    progress_->reset();
    waiters_.remove_if([now = clock().now()](waiter& waiting) {
      return waiting.try_respond(now >= waiting.deadline);
    });
    set_deadline(waiters_.empty()
                     ? never
                     : std::ranges::min_element(waiters_, {}, &waiter::deadline)->deadline);
  }

  /// Unlike a message from CAF's clock, an alarm can be withdrawn.
  void set_deadline(time_point deadline) {
    *is_waiting_ = !waiters_.empty();
    const bool has_changed = std::exchange(deadline_, deadline) != deadline;
    if (!alarms_)
      wake_at(deadline, outcome_ready{});
    else if (has_changed)
      alarms_->set_alarm(id(), deadline, notify<node_shell_handle, outcome_ready>(ctrl()));
  }

  expected<void> joined() {
    auto result = facade_.await_joined(milliseconds{0});
    if (result && facade_.members().empty())
      return fail(errc::timeout, "this node has only just joined");
    return result;
  }

  expected<void> converged() { return facade_.await_converged(milliseconds{0}); }

  expected<agreement_changed> agreement(const std::vector<std::string>& keys) {
    const auto check = make_consensus_check<consensus_values>(keys, same_bytes);
    if (const auto valid = consensus_checks{}.add(0, check); !valid)
      return tl::unexpected{valid.error()};
    const auto members = owner_.state()->read([&](const gossiper& core) {
      return core.is_whole() ? core.values_of_active(keys) : std::vector<member_values>{};
    });
    if (const auto result = check_consensus(check, members); result.agreed)
      return agreement_changed{keys, std::any_cast<consensus_values>(result.value)};
    return fail(errc::timeout, "the members do not agree on " + in_quotes(keys.front())
                                   + (keys.size() > 1 ? " and the other keys" : ""));
  }

  expected<std::uint64_t> add_watch(const watch_agreement& request) {
    if (!request.subscriber)
      return fail(errc::invalid_argument, "watch_agreement has no subscriber");
    const auto notify_subscriber = [request](const std::optional<consensus_values>& values) {
      compat::tell(request.subscriber, agreement_changed{request.keys, values});
    };
    return facade_
        .register_consensus_check<consensus_values>(request.keys, same_bytes, notify_subscriber)
        .map([&](consensus_registration&& check) {
          // One monitor for each subscriber, however often it has watched and unwatched.
          compat::demonitor(*this, request.subscriber->address());
          compat::monitor(*this, request.subscriber);
          const auto id = check.id();
          watches_.emplace(id, watched_check{request.subscriber, std::move(check)});
          return id;
        });
  }

  expected<void> write(set_map_entry& entry) {
    return entry.ttl
               ? facade_.set_map_entry(entry.key, entry.map_key, std::move(entry.value), *entry.ttl)
               : facade_.set_map_state(entry.key, entry.map_key, std::move(entry.value));
  }

  expected<void> count_actors(const std::optional<actor_count_map>& counts) {
    if (!counts) {
      facade_.set_actor_counter({});
      return {};
    }
    return owner_.state()
        ->with([&](gossiper& core, time_point) { return core.set_actor_counts({*counts}); })
        .map([&] { facade_.set_actor_counter([counts] { return member_heartbeat{*counts}; }); });
  }

  [[nodiscard]] node_status status() const {
    const auto [holders, peers] = facade_.state_holders();
    return {facade_.self(),
            facade_.is_joined(),
            facade_.why_not_ready().value_or(not_ready_reason{}).what,
            facade_.admin_address().value_or(""),
            facade_.own_sequence(),
            holders,
            peers,
            facade_.undecodable(),
            facade_.consensus()};
  }

  member_access facade_ = member_access::of(system());
  cluster_module& owner_ = *cluster_module::of(system());
  membership_actor_handle membership_;
  event_stream_actor_handle events_;
  const std::shared_ptr<actor_thread> alarms_;
  std::list<waiter> waiters_;
  /// The earliest deadline of the waiters.
  time_point deadline_ = never;
  const std::shared_ptr<std::atomic<bool>> is_waiting_ = std::make_shared<std::atomic<bool>>(false);
  /// The state, the membership view, the tables and the admission of entity types request it.
  const std::shared_ptr<wake_up> progress_ =
      std::make_shared<wake_up>(notify<node_shell_handle, outcome_ready>(ctrl()),
                                [is_waiting = is_waiting_] { return is_waiting->load(); });
  std::map<std::uint64_t, watched_check> watches_;
};

} // namespace

node_actor_handle spawn_node_actor(caf::actor_system& sys,
                                   const membership_actor_handle& membership,
                                   const event_stream_actor_handle& events,
                                   std::shared_ptr<actor_thread> alarms) {
  return sys.spawn<node_actor, caf::hidden>(membership, events, std::move(alarms));
}

} // namespace caf_gossip
