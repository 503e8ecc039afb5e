#include "caf_gossip/entities/entity_core.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <variant>

namespace caf_gossip {

namespace {

/// No event reports that a node has joined, is isolated, or has recounted the votes.
constexpr std::chrono::milliseconds join_poll{10};
constexpr std::chrono::milliseconds isolation_poll{250};
constexpr std::chrono::seconds resume_limit{2};

std::shared_ptr<detail::host_wakeups> given_or_new(std::shared_ptr<detail::host_wakeups> given) {
  return given ? std::move(given) : std::make_shared<detail::host_wakeups>();
}

} // namespace

const record* entity_view::find_member(const node_id& id) const {
  const auto& members = membership->members;
  const auto found = std::ranges::lower_bound(
      members, id, {}, [](const member_view& member) -> const node_id& { return member.rec.id; });
  return found != members.end() && found->rec.id == id ? &found->rec : nullptr;
}

std::vector<placement_member> entity_view::living() const {
  std::vector<placement_member> result;
  result.reserve(reachable.size());
  for (const auto& entry : reachable)
    if (const auto* rec = find_member(entry.member.id);
        rec != nullptr && rec->incarnation == entry.member.incarnation && is_active(rec->status)) {
      auto& member = result.emplace_back(entry);
      member.zone = zone_of(*rec);
      member.machine = rec->address.host;
    }
  return result;
}

entity_core::entity_core(entity_config config, partition_policy in_partition, std::uint64_t seed,
                         std::shared_ptr<detail::host_wakeups> host_wakeups)
    : config_(std::move(config)),
      placement_(config_, actions_, in_partition == partition_policy::majority),
      gate_(config_, actions_),
      storage_(config_, placement_, gate_, actions_),
      host_(config_, placement_, storage_, gate_, actions_, seed,
            given_or_new(std::move(host_wakeups))),
      router_(seed, config_, placement_, host_, actions_),
      partition_rule_(in_partition) {
  assert(seed != 0);
}

void entity_core::take_over(entity_core& sender, time_point now) {
  actions_ = sender.take_actions();
  // The router needs the owners at once. Whether this node may claim is left to `set_view`.
  standing_ = sender.standing_;
  stop_reason_ = sender.stop_reason_;
  std::erase_if(standing_.living,
                [this](const placement_member& entry) { return entry.member == standing_.self; });
  standing_.self.reset();
  placement_.take_over(sender.placement_);
  placement_.set_members(standing_.living, standing_.self, standing_.may_run, now);
  router_.take_over(sender.router_);
  router_.set_members(standing_.self, standing_.present, now);
}

// -- members --------------------------------------------------------------------------------------

bool entity_core::keep_view(duration wall_offset, time_point now) {
  host_.wakeups().set_clock(wall_offset, now);
  host_.inboxes().calls().set_clock(wall_offset);
  host_.inboxes().crash_evidence().set_time(now);
  return now < next_poll_;
}

void entity_core::set_view(const entity_view& view, time_point now) {
  (void)keep_view(view.wall_offset, now);
  const auto& membership = *view.membership;
  const member_ref self{membership.self.id, membership.self.incarnation, {}};
  standing next{std::nullopt, view.living(), {}, standing_.may_run};
  for (const auto& member : membership.members)
    next.present.insert(next.present.end(), {member.rec.id, member.rec.incarnation, {}});
  has_blocked_peer_ = std::ranges::any_of(
      view.blocked, [&](const member_ref& member) { return next.present.contains(member); });
  const auto is_self = [&](const placement_member& entry) { return entry.member == self; };
  const bool awaits_states = lacks_states(view, next.living, now);
  awaits_states_since_ = awaits_states ? std::min(awaits_states_since_, now) : never;
  if (standing_.self != self)
    listing_.pause();
  else if (placement_.knows_all_owners())
    listing_.note_all_owners_known();
  // A node that joins, rejoins or founds a cluster does not know all members yet.
  if (standing_.self != self
      && (!view.is_joined
          || !founder_gate_.may_claim(membership, partition_rule_.awaits_bootstrap(membership),
                                      next.living, now)
          || awaits_states || listing_.awaits_record(membership.seats.get(), self)))
    std::erase_if(next.living, is_self);
  if (std::ranges::any_of(next.living, is_self))
    next.self = self;
  const auto bootstrap = bootstrap_wait_of(membership);
  host_.buffer().set_bootstrap(bootstrap, next.self ? "" : why_bootstrap_waits(membership), now);
  if (next.self && next.self == standing_.self
      && (awaits_states || partition_rule_.awaits_recount(membership))) {
    next_poll_ = now + (awaits_states ? isolation_poll : join_poll);
    return;
  }
  const auto previous_gate = listing_.gate();
  decide_side(view, next, now);
  has_run_ = next.may_run && (has_run_ || placement_.runs_any());
  next_poll_ = never;
  if (membership.mode == node_mode::member
      && (!next.self || listing_.expects_change()
          || listing_.awaits_record(membership.seats.get(), self)))
    next_poll_ =
        now + join_poll
        + detail::placement_pace{config_.small_cluster}.view_delay(membership.members.size());
  else if (bootstrap != bootstrap_wait::none
           || (next.self && partition_rule_.policy() != partition_policy::everybody))
    next_poll_ = now + isolation_poll;
  if (next == standing_)
    return previous_gate == listing_.gate() ? void() : settle(now);
  const auto previous = std::exchange(standing_, std::move(next));
  if (previous.self != standing_.self)
    host_.table().hurry_at(never, never);
  if (previous.may_run != standing_.may_run)
    actions_.emplace_back(entity_action::report_side{standing_.may_run});
  if (previous.may_run != standing_.may_run || previous.living != standing_.living)
    placement_.set_members(standing_.living, standing_.self, standing_.may_run, now);
  host_.rescan(now);
  last_progress_ = now;
  router_.set_members(standing_.self, standing_.present, now);
  settle(now);
}

void entity_core::decide_side(const entity_view& view, standing& next, time_point now) {
  const auto& membership = *view.membership;
  if (next.self || membership.mode == node_mode::stopped)
    next.may_run = may_run(view, next.living.size(), now);
  if (next.self && !standing_.may_run && listing_.awaits_record(membership.seats.get(), *next.self))
    next.may_run = false;
  if (!next.may_run) {
    stop_reason_ = why_stopped(partition_rule_.policy(), membership);
    listing_.pause();
  } else if (next.self && is_listed_type()) {
    follow_listing(view, next);
  }
}

void entity_core::follow_listing(const entity_view& view, standing& next) {
  const bool had_gap = listing_.has_gap();
  if (listing_.update(view.membership->seats.get(), config_.type, *next.self, next.living))
    placement_.forget_old_states();
  placement_.set_gate(listing_.gate());
  next.may_run = !listing_.has_gap();
  if (listing_.has_gap() && !had_gap)
    actions_.emplace_back(entity_action::report_refusal{config_.shards, placement_.loss_remedy()});
}

/// A side that has to stop does not wait for states.
bool entity_core::lacks_states(const entity_view& view, const std::vector<placement_member>& living,
                               time_point now) {
  if (!needs_majority())
    return false;
  std::set<node_id> with_actors;
  for (const auto& entry : living)
    with_actors.insert(entry.member.id);
  return state_quorum_.is_lacking(*view.membership, with_actors, view.gaps, now)
         && partition_rule_.may_go_on(*view.membership, now);
}

/// A side that resumes must first reach the members that make its majority, because they may have
/// the only current states. A member is visible before its actors are, and may have none.
bool entity_core::may_run(const entity_view& view, std::size_t living, time_point now) {
  const auto& membership = *view.membership;
  const bool do_others_run = std::ranges::any_of(view.hosts, [&](const entity_census& host) {
    return host.member != membership.self.id && host.has_run;
  });
  const bool is_allowed = partition_rule_.may_go_on(membership, now, do_others_run)
                          && !partition_rule_.awaits_recount(membership);
  allowed_since_ = is_allowed ? std::min(allowed_since_, now) : never;
  if (!is_allowed || standing_.may_run || listing_.has_gap()
      || membership.mode == node_mode::stopped)
    return is_allowed;
  const auto active = std::ranges::count_if(
      membership.members, [](const auto& member) { return is_active(member.rec.status); });
  return std::cmp_greater_equal(living, active) || now >= allowed_since_ + resume_limit;
}

void entity_core::receive(const member_ref& from, shard_message message, time_point now) {
  if (const auto* claim = std::get_if<shard_claim>(&message))
    for (const auto& claimed : claim->shards)
      if (claimed.won_by != 0)
        host_.buffer().redirect_inherited(claimed.shard, from, claimed.version.epoch);
  placement_.receive(from, std::move(message));
  settle(now);
}

std::size_t entity_core::accept_loss(time_point now) {
  if (listing_.has_gap()) {
    listing_.accept_gap();
    placement_.accept_coming_losses();
    next_poll_ = now;
    return shards_in_gap();
  }
  const auto count = placement_.accept_loss();
  settle(now);
  return count;
}

std::size_t entity_core::shards_in_gap() const {
  std::size_t count = 0;
  for (shard_id shard = 0; listing_.has_gap() && shard < config_.shards; ++shard)
    if (const auto* owner = placement_.owner(shard); owner != nullptr && *owner == standing_.self)
      ++count;
  return count;
}

std::size_t entity_core::finish_leave() {
  // Without a store, states end with the cluster. They stay here for the next start.
  const bool does_cluster_end =
      !placement_.has_staying_peers() && !has_blocked_peer_ && standing_.may_run;
  if (!config_.has_store() && does_cluster_end)
    return 0;
  const auto remaining = placement_.states_not_handed_over();
  std::size_t count = config_.tracks_changes() ? 0 : host_.table().unrecorded();
  for (const auto* states : remaining)
    for (const auto& [key, state] : *states)
      count += state.lineage.is_acknowledged || !state.lineage.has_write_in_doubt ? 1 : 0;
  if (config_.has_store() && !placement_.has_hosts() && standing_.may_run)
    storage_.write_finally(remaining);
  return count;
}

// -- messages -------------------------------------------------------------------------------------

void entity_core::send(std::string key, std::unique_ptr<entity_payload> payload, time_point now) {
  if (!standing_.may_run)
    return host_.buffer().reject({{std::move(key), 0, 0, 0}, std::move(payload)}, stopped_error());
  router_.send(std::move(key), std::move(payload), now);
  settle(now);
}

void entity_core::receive(entity_message message, time_point now) {
  if (router_.is_own(message.header))
    router_.requeue(std::move(message), now);
  else if (standing_.may_run)
    host_.receive(std::move(message), now);
  else
    host_.buffer().reject(std::move(message), stopped_error());
  settle(now);
}

std::optional<std::vector<entity_message>> entity_core::recall(const message_recall& request) {
  if (request.shards.empty() && host_.buffer().has_messages_before(request))
    return std::nullopt;
  return host_.buffer().recall(request);
}

void entity_core::recall_acknowledged(std::uint64_t number, time_point now) {
  if (!host_.inherited_received(number, now))
    router_.recall_acknowledged(number, now);
  settle(now);
}

// -- activations ----------------------------------------------------------------------------------

void entity_core::commit(const std::string& key, turn_result& result, time_point now) {
  host_.commit(key, result, now);
  settle(now);
}

void entity_core::wakeup_started(const std::string& key, time_point now) {
  host_.wakeup_started(key, now);
  settle(now);
}

std::size_t entity_core::resume_parked(const std::optional<std::string>& key, time_point now) {
  const auto count = host_.resume_parked(key, now);
  settle(now);
  return count;
}

bool entity_core::cancel_passivation(const std::string& key, time_point now) {
  const bool is_cancelled = host_.cancel_passivation(key, now);
  settle(now);
  return is_cancelled;
}

void entity_core::reaped(const std::string& key, std::vector<entity_message> unread,
                         time_point now) {
  host_.reaped(key, std::move(unread), now);
  settle(now);
}

bool entity_core::restart(const std::string& key, std::vector<entity_message>& unread,
                          time_point now) {
  if (!host_.restart(key, unread, now))
    return false;
  settle(now);
  return true;
}

// -- durable messages and loans -------------------------------------------------------------------

void entity_core::note_sent(std::vector<row_id> receivers, time_point now) {
  host_.inboxes().note_sent(std::move(receivers));
  settle(now);
}

void entity_core::durable_awaits(const std::string& key, time_point now) {
  host_.inboxes().inboxes().awaits(key);
  settle(now);
}

void entity_core::durable_continues(const std::string& key, time_point now) {
  host_.inboxes().inboxes().continues(key);
  settle(now);
}

void entity_core::reread_inbox(const std::string& key, time_point now) {
  host_.inboxes().reread(key, now);
  settle(now);
}

std::optional<std::int64_t> entity_core::hold_inbox(const std::string& key,
                                                    std::span<const std::int64_t> calls,
                                                    time_point until, time_point now) {
  placement_.note_demand();
  const auto in_progress = host_.inboxes().hold(key, calls, until, now);
  settle(now);
  return in_progress;
}

void entity_core::finish_call(const entity_action::start_call& call,
                              detail::attempt_outcome outcome, time_point now) {
  host_.inboxes().calls().queue(call.queue).finish(call, std::move(outcome), now);
  settle(now);
}

void entity_core::notify_owners(detail::entity_notice notice, time_point now) {
  host_.loans().notify_owners(std::move(notice));
  settle(now);
}

void entity_core::receive(const member_ref& from, const detail::entity_notice& notice,
                          time_point now) {
  placement_.note_demand();
  host_.receive(from, notice, now);
  settle(now);
}

bool entity_core::suspended(const std::string& key, time_point now) {
  const bool is_wanted = host_.loans().suspended(key, now);
  settle(now);
  return is_wanted;
}

// -- the store ------------------------------------------------------------------------------------

detail::store_request entity_core::take_request(detail::store_lane lane, detail::batch_size room,
                                                time_point now) {
  if (has_query(lane))
    return host_.inboxes().take_query(lane, now);
  if (has_transactions(lane))
    return host_.inboxes().calls().take_request(lane, now);
  auto request = storage_.take_request(lane, room, now);
  storage_.dispatch(now);
  return request;
}

void entity_core::on_reply(detail::store_lane lane, detail::store_reply reply, time_point now) {
  if (has_rows(lane))
    host_.apply(storage_.on_reply(lane, std::move(reply), now), now);
  else if (has_query(lane))
    host_.queried(lane, std::get<detail::effect_reply>(std::move(reply)).rows, now);
  else if (has_transactions(lane))
    host_.inboxes().calls().on_reply(reply, now);
  else
    host_.wakeups().polled(std::get<detail::poll_reply>(reply).rows, now);
  settle(now);
}

// -- time and queries -----------------------------------------------------------------------------

void entity_core::tick(time_point now) {
  placement_.tick(now);
  host_.tick(now);
  router_.tick(now);
  settle(now);
}

void entity_core::settle(time_point now) {
  host_.proceed(now);
  for (auto shards = placement_.proceed(now); !shards.empty(); shards = placement_.proceed(now)) {
    for (const auto shard : shards)
      if (host_.update_shard(shard, now))
        last_progress_ = now;
    host_.proceed(now);
  }
  last_input_ = now;
  storage_.dispatch(now);
  host_.dispatch(now);
}

time_point entity_core::next_deadline() const {
  return std::min({placement_.next_deadline(), host_.next_deadline(), storage_.next_deadline(),
                   router_.next_deadline(), next_poll_});
}

time_point entity_core::next_work() const {
  return std::min({placement_.next_deadline(), host_.next_work(), storage_.next_deadline(),
                   router_.next_deadline()});
}

error entity_core::stopped_error() const {
  if (listing_.has_gap())
    return {errc::invalid_state, "the hosts that had the newest states of these entities are gone; "
                                     + placement_.loss_remedy()};
  return {errc::invalid_state, "no entities run on this side of a partition: " + stop_reason_};
}

bool entity_core::is_empty() const {
  return placement_.is_empty() && !listing_.awaits_successor() && host_.buffer().buffered() == 0
         && !host_.inboxes().is_writing_marks() && !host_.inboxes().calls().holds_leases()
         && (router_.is_empty() || !placement_.has_hosts());
}

bool entity_core::needs_successor() const {
  return standing_.may_run
         && !std::ranges::all_of(placement_.states_not_handed_over(),
                                 [](const entity_states* states) { return states->empty(); });
}

std::size_t entity_core::buffered_one_way() const {
  return router_.buffered_one_way() + host_.buffer().buffered_one_way();
}

entity_census entity_core::stats() const {
  entity_census result;
  result.waiting = router_.buffered();
  placement_.add_to(result);
  host_.add_to(result);
  result.has_run = standing_.may_run && (has_run_ || placement_.runs_any());
  if (last_input_ > last_progress_ + config_.wait)
    result.stalled_shards = result.coming.size() + result.going.size();
  if (listing_.has_gap()) {
    result.lost_shards = shards_in_gap();
  } else if (auto problem = standing_.may_run ? storage_.problem() : stopped_error().text;
             !problem.empty()) {
    result.problem = std::move(problem);
    result.is_store_problem = standing_.may_run;
  }
  if (awaits_states_since_ < last_input_ - config_.wait) {
    result.is_store_problem = false;
    result.problem = "this node lacks the shared state of a majority; check for blocked members "
                     "and broken links";
  }
  return result;
}

entity_actions entity_core::take_actions() {
  return std::exchange(actions_, {});
}

void entity_core::recycle_actions(entity_actions emptied) {
  assert(emptied.empty());
  if (actions_.empty() && emptied.capacity() <= recycled_actions_max)
    actions_.swap(emptied);
}

} // namespace caf_gossip
