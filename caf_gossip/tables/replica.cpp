#include "caf_gossip/tables/replica.hpp"

#include <algorithm>
#include <cassert>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>

#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip::data {

namespace {

constexpr std::string_view untrusted_clock_text =
    "no majority of the members agrees with this node's clock; synchronize the clocks";

constexpr std::string_view early_expiry_text =
    "rows were dropped before their expiry, because this node's clock was wrong";

std::string other_kind_text(table_kind actual, table_kind wanted) {
  return "the table's kind is " + std::string{to_string(actual)} + "; expected "
         + std::string{to_string(wanted)};
}

} // namespace

replica::replica(table_options options, std::uint64_t seed)
    : subscriptions_(options.limits),
      context_(std::move(options), seed,
               [this](std::string_view key) { subscriptions_.on_change(key); }) {}

// -- reads ----------------------------------------------------------------------------------------

expected<void> replica::check_read(moment at, table_kind kind) const {
  if (kind != options().kind)
    return fail(errc::invalid_argument, other_kind_text(options().kind, kind));
  if (!is_loaded())
    return fail(errc::invalid_state,
                "the table is not loaded: " + catch_up_.obstacle().value_or(""));
  if (kind != table_kind::map && !context_.peers.trusts_clock(at))
    return fail(errc::invalid_state, std::string{untrusted_clock_text});
  if (has_expired_early(at))
    return fail(errc::invalid_state, std::string{early_expiry_text});
  return {};
}

expected<std::optional<std::string>> replica::get(moment at, std::string_view key) const {
  if (auto readable = check_read(at, table_kind::map); !readable)
    return tl::unexpected{std::move(readable.error())};
  const auto* found = state().rows().find(key);
  if (found == nullptr || found->form == row_form::tombstone)
    return std::optional<std::string>{};
  return std::optional<std::string>{found->value()};
}

expected<bool> replica::contains(moment at, std::string_view key) const {
  return check_read(at, table_kind::expiring_set).map([&] {
    return has_element(state(), key, at.wall);
  });
}

expected<std::uint64_t> replica::total(moment at, std::string_view key) const {
  return check_read(at, table_kind::counters).map([&] { return total_of(state(), key, at.wall); });
}

expected<std::optional<entry>> replica::find(moment at, std::string_view key) const {
  return check_read(at, options().kind).map([&] { return find_entry(state(), key, at.wall); });
}

expected<entry_page> replica::list(moment at, scan_cursor from, const entry_filter& filter) const {
  return check_read(at, options().kind).map([&] {
    return list_entries(state(), from, at.wall, filter);
  });
}

// -- writes ---------------------------------------------------------------------------------------

template <class Write>
expected<void> replica::write(moment at, table_kind kind, const Write& perform) {
  advance(at);
  auto result = check_read(at, kind).and_then([&]() -> expected<void> {
    if (is_leaving_)
      return fail(errc::already_stopped, "the node is leaving");
    if (journal_.failure())
      return fail(errc::store_unavailable, "the table cannot be stored: " + *journal_.failure());
    if (kind == table_kind::map && !context_.peers.trusts_clock(at))
      return fail(errc::invalid_state, std::string{untrusted_clock_text});
    return perform(context_.state);
  });
  // Tombstones and cells accumulate meanwhile.
  if (const auto absent =
          !result && result.error().code == errc::limit_reached ? absent_holders() : "";
      !absent.empty())
    result.error().text += "; it forgets nothing while it lacks " + absent;
  ++(result ? context_.counted.writes : context_.counted.writes_refused);
  if (state().unsent_bytes() >= options().limits.batch_bytes)
    push_at_ = context_.at.now;
  else if (result)
    push_at_ = std::min(push_at_, std::max(context_.at.now, push_pause_end_));
  return result;
}

expected<void> replica::put(moment at, std::string_view key, std::string_view value,
                            type_tag type) {
  return write(at, table_kind::map,
               [&](table_state& table) { return write_value(table, key, value, type, at.wall); });
}

expected<void> replica::erase(moment at, std::string_view key) {
  return write(at, table_kind::map, [&](table_state& table) {
    return write_value(table, key, std::nullopt, 0, at.wall);
  });
}

expected<void> replica::insert(moment at, std::string_view key, unix_time expiry) {
  return write(at, table_kind::expiring_set,
               [&](table_state& table) { return write_element(table, key, expiry, at.wall); });
}

expected<void> replica::add(moment at, std::string_view key, std::uint64_t amount,
                            std::optional<unix_time> expiry) {
  return write(at, table_kind::counters, [&](table_state& table) {
    return write_increment(table, key, amount, expiry, at.wall, context_.replicas,
                           [this] { return inbound_.settled(); });
  });
}

// -- waiting and subscriptions --------------------------------------------------------------------

expected<wait_id> replica::wait(moment at, wait_goal goal, std::size_t members,
                                std::chrono::milliseconds timeout,
                                std::chrono::milliseconds stall) {
  advance(at);
  // The calls until the next tick share one push and one request.
  push_at_ = context_.at.now;
  return waiters_.add(goal, members, timeout, stall);
}

expected<wait_id> replica::await_loaded(moment at, std::chrono::milliseconds timeout) {
  return wait(at, wait_goal::loaded, 0, timeout, timeout);
}

expected<wait_id> replica::await_stored(moment at, std::size_t members,
                                        std::chrono::milliseconds timeout) {
  return wait(at, wait_goal::stored, members, timeout, timeout);
}

expected<wait_id> replica::hand_over(moment at, std::chrono::milliseconds timeout,
                                     std::chrono::milliseconds stall) {
  is_leaving_ = true;
  return wait(at, wait_goal::handed_over, 1, timeout, stall);
}

expected<subscription_id> replica::subscribe(bool with_snapshot) {
  settle_at_ = context_.at.now;
  return subscriptions_.add(with_snapshot || !is_loaded());
}

std::optional<change_batch> replica::next_batch(moment at, subscription_id id) {
  if (!check_read(at, options().kind))
    return std::nullopt;
  return subscriptions_.next_batch(id, state(), at.wall);
}

// -- inputs of the shell --------------------------------------------------------------------------

expected<void> replica::restore(const journal_record& record) {
  assert(context_.members.self.incarnation == 0 && !is_loaded());
  if (record.kind != options().kind)
    return fail(errc::invalid_argument, other_kind_text(record.kind, options().kind));
  if (record.is_snapshot != (context_.replicas == 0))
    return fail(errc::invalid_argument, "expected one snapshot, as the first record");
  context_.replicas = std::max(record.replicas, 1U);
  context_.lineage = record.lineage;
  return context_.state.replay(record.content);
}

void replica::report_damage(std::string reason) {
  damage_ = std::move(reason);
  catch_up_.report_damage();
}

void replica::set_members(moment at, detail::table_members members) {
  advance(at);
  const auto previous = context_.members.self.incarnation;
  const auto previous_version = context_.version();
  const bool was_outdated = context_.is_outdated();
  context_.members = std::move(members);
  if (const auto& seats = context_.members.seats;
      seats && (seats->origin != 0 || seats->is_legacy)) {
    const auto found = seats->tables.find(options().name);
    context_.entry = found == seats->tables.end() ? std::nullopt : std::optional{found->second};
  }
  for (const auto& id : context_.peers.assign(context_.members.peers)) {
    inbound_.forget(id);
    page_server_.forget(id);
    waiters_.forget(id);
  }
  const bool has_rejoined = previous != 0 && previous != context_.members.self.incarnation;
  if (previous == 0) {
    round_at_ = context_.at.now + round_interval;
  } else if (has_rejoined) {
    is_leaving_ = false;
    has_rejoined_ = true;
    // Peers ignore the requests of the previous incarnation, so a running pull would only time out.
    inbound_.restart();
    catch_up_.restart();
  }
  catch_up_.follow_members();
  if (!was_outdated && context_.is_outdated()) // The pulls so far have dropped nothing.
    catch_up_.restart();
  if (previous_version != context_.version())
    context_.synced_version = 0;
  const bool has_news = has_rejoined || previous_version != context_.version();
  send_status(context_.peers.select([&](const peer& other) {
    return !other.is_known || (has_rejoined && other.has_replica());
  }),
              true);
  if (has_news && !has_rejoined)
    send_status(context_.peers.select(&peer::has_replica), false);
  is_wish_due_ = true;
  settle();
}

void replica::receive(moment at, const member_ref& sender, message msg) {
  advance(at);
  const auto summary_of = [](const peer* other) {
    return other == nullptr
               ? std::nullopt
               : std::optional{std::tuple{other->is_known, other->phase, other->version,
                                          other->synced_version, other->replicas}};
  };
  const auto before = summary_of(context_.peers.find(sender));
  const auto* from =
      msg.header.table == options().name
          ? context_.peers.observe(sender, msg.header, options().kind, context_.at.now)
          : nullptr;
  is_wish_due_ |= summary_of(from) != before;
  const auto* news = std::get_if<status>(&msg.body);
  if (from != nullptr && news != nullptr && news->wants_reply)
    send_status({from->member}, false);
  if (from == nullptr || from->has_other_kind)
    ++context_.counted.messages_ignored;
  else if (from->has_replica())
    dispatch(*from, std::move(msg.body));
  settle();
}

void replica::dispatch(const peer& sender, payload body) {
  std::visit(
      [&]<class Body>(Body& msg) {
        if constexpr (std::is_same_v<Body, status>) {
          inbound_.on_status(sender, msg);
        } else if constexpr (std::is_same_v<Body, push>) {
          inbound_.on_push(sender, std::move(msg));
        } else if constexpr (std::is_same_v<Body, page>) {
          inbound_.on_page(sender, std::move(msg));
        } else if constexpr (std::is_same_v<Body, pull_refusal>) {
          inbound_.on_refusal(sender, msg);
        } else if constexpr (std::is_same_v<Body, store_request>) {
          inbound_.expect(sender, msg.through);
          waiters_.on_request(sender, msg);
        } else if constexpr (std::is_same_v<Body, store_ack>) {
          waiters_.on_ack(sender, msg);
        } else {
          page_server_.on_request(sender, msg);
        }
      },
      body);
}

void replica::tick(moment at) {
  advance(at);
  if (push_at_ <= context_.at.now)
    send_pushes();
  if (round_at_ <= context_.at.now)
    run_round();
  settle();
}

void replica::on_stored(moment at, std::uint64_t sequence) {
  advance(at);
  const bool had_stored = journal_.has_stored(1);
  journal_.on_stored(sequence);
  is_wish_due_ |= !had_stored;
  settle();
}

void replica::on_storage_failed(moment at, std::string reason) {
  advance(at);
  journal_.on_failed(std::move(reason));
  settle();
}

void replica::force_load(moment at) {
  advance(at);
  if (!context_.is_caught_up || lacks_write_quorum())
    catch_up_.force();
  is_wish_due_ = true;
  settle();
}

outcome replica::take_outcome() {
  return std::exchange(context_.effects, {});
}

time_point replica::next_deadline() const {
  return std::min({push_at_, round_at_, settle_at_});
}

void replica::advance(moment at) {
  context_.at = {std::max(context_.at.now, at.now), at.wall};
}

void replica::send_status(std::vector<member_ref> receivers, bool wants_reply) {
  context_.send(std::move(receivers), status{state().digest(), wants_reply});
}

void replica::send_pushes() {
  push_at_ = never;
  if (state().has_unsent_writes())
    push_pause_end_ =
        context_.at.now
        + (options().kind == table_kind::counters ? counter_push_interval : push_interval);
  for (auto& batch : context_.state.take_pushes())
    context_.send(context_.peers.select(&peer::may_have_replica), std::move(batch));
  waiters_.request_acks(false);
}

void replica::run_round() {
  const auto missed_rounds = (context_.at.now - round_at_) / round_interval;
  round_at_ = context_.at.now + round_interval;
  const bool is_settled = is_loaded() && context_.peers.has_clock_majority(context_.at);
  const auto settled = inbound_.settled();
  // After a pause, such as a jump of a test's clock, expiries are no later than usual.
  for (auto parts = std::min<std::int64_t>(missed_rounds + 1, rounds_per_sweep); parts > 0;
       --parts) {
    sweep(context_.state, sweep_part_, is_settled ? std::optional{context_.at.wall} : std::nullopt,
          settled);
    sweep_part_ = (sweep_part_ + 1) % rounds_per_sweep;
    if (sweep_part_ == 0)
      context_.prune_writers();
  }
  // A peer would otherwise pull what the next push brings.
  send_pushes();
  send_status(context_.peers.select([&](const peer& other) {
    // A status that has announced a version or a sync may be lost.
    const bool is_behind = other.has_replica()
                           && (other.version != context_.version() || !context_.is_caught_up
                               || (context_.entry && !context_.entry->former.empty()));
    const bool may_open = !other.is_known || other.phase == replica_phase::unopened;
    return may_open || !is_settled || is_behind || other.has_other_clock(context_.at);
  }),
              true);
  auto partner = context_.peers.select(&peer::has_replica);
  context_.random.sample(partner, is_settled ? 1 : 0);
  send_status(std::move(partner), false);
  waiters_.request_acks(true);
  page_server_.drop_expired();
}

void replica::settle() {
  context_.peers.confirm_clock(context_.at);
  maybe_reload();
  if (!context_.is_caught_up && !catch_up_.obstacle())
    finish_catch_up();
  if (context_.is_caught_up && context_.entry)
    context_.lineage = context_.entry->lineage;
  if (is_loaded())
    count_replicas();
  journal_.flush();
  if (catch_up_.sync()) {
    send_status(context_.peers.select(&peer::has_replica), false);
    is_wish_due_ = true;
  }
  if (std::exchange(is_wish_due_, false))
    wish_ = catch_up_.wish();
  has_rejoined_ &= !context_.lack_of_room; // It would never catch up.
  settle_at_ = inbound_.run(catch_up_.needs_pulls());
  settle_at_ = std::min(settle_at_, waiters_.run());
}

void replica::maybe_reload() {
  // The vector claims rows that the table has dropped too early, so no peer would send them again.
  if (!has_expired_early(context_.at) || !context_.peers.trusts_clock(context_.at))
    return;
  const auto is_silent = [](const auto& item) { return !item.second.is_known; };
  if (context_.members.self.incarnation == 0
      || (!is_loaded() && std::ranges::any_of(context_.peers.all(), is_silent)))
    return;
  context_.state.rewrite_as(context_.random.bits());
  context_.is_loaded = false;
  has_reloaded_ = true;
  inbound_.restart();
  catch_up_.restart();
  journal_.restart();
}

void replica::finish_catch_up() {
  context_.is_loaded = context_.is_caught_up = is_wish_due_ = true;
  has_rejoined_ = false;
  count_replicas();
  context_.prune_writers();
  send_status(context_.peers.select(&peer::may_have_replica), false);
}

/// 0.8.0 loads its journals by this number, so it stays right for a rollback.
void replica::count_replicas() {
  if (context_.entry) {
    context_.replicas =
        static_cast<std::uint32_t>(std::max<std::size_t>(context_.entry->holders.size(), 1));
    return;
  }
  std::uint32_t known = 1;
  for (const auto& [id, other] : context_.peers.all())
    known += other.has_replica() ? 1U : 0U;
  // A silent member may be a replica that restarts, or may never open the table.
  context_.replicas = std::clamp(context_.replicas, known, context_.peers.replicas());
}

// -- observers ------------------------------------------------------------------------------------

bool replica::is_catching_up() const {
  return is_loaded() && !context_.is_caught_up && !context_.lack_of_room
         && (has_rejoined_ || catch_up_.has_quorum());
}

bool replica::lacks_write_quorum() const {
  const auto is_here = [](const detail::holder_view&) { return true; };
  const auto& entry = context_.entry;
  return entry
         && !(is_write_quorum(entry->holders, is_here)
              && is_write_quorum(sources_of(*entry), is_here));
}

std::string replica::absent_holders() const {
  return context_.entry ? absent_holders_text(*context_.entry) : "";
}

std::vector<member_ref> replica::absent_seats() const {
  const auto& seats = context_.members.seats;
  if (!context_.entry || !seats)
    return {};
  auto result = seats->absent;
  std::erase_if(result, [this](const member_ref& seat) {
    return std::ranges::none_of(sources_of(*context_.entry), [&](const auto& holder) {
      return holder.member.id == seat.id && !holder.is_gone;
    });
  });
  return result;
}

bool replica::has_expired_early(moment at) const {
  return state().expired_through() > to_stamp(at.wall);
}

bool replica::is_ready(moment at) const {
  return !is_catching_up() && check_read(at, options().kind);
}

table_statistics replica::statistics() const {
  auto result = context_.counted;
  result.rows = state().rows().size();
  result.bytes = state().bytes();
  result.writers = state().vector().size();
  result.replicas = context_.peers.replicas();
  result.lag = inbound_.lag();
  result.waiters = waiters_.size();
  result.subscriptions = subscriptions_.size();
  result.subscriptions_restarted = subscriptions_.restarts();
  return result;
}

std::vector<finding> replica::findings(moment at) const {
  std::vector<finding> result;
  if (!is_loaded())
    result.push_back({problem::not_loaded, catch_up_.obstacle().value_or(""), absent_seats()});
  else if (is_catching_up())
    result.push_back({problem::catching_up, catch_up_.obstacle().value_or(""), absent_seats()});
  if (is_loaded() && !context_.is_forced && lacks_write_quorum()) {
    const auto absent = absent_holders();
    result.push_back({problem::no_quorum,
                      "a majority of its replicas must be here, but "
                          + (absent.empty() ? "their disks are gone" : "it lacks " + absent),
                      absent_seats()});
  }
  if (context_.lack_of_room)
    result.push_back({problem::no_room, *context_.lack_of_room});
  const auto& limits = state().limits();
  if (state().rows().size() >= limits.rows_max
      || state().node_bytes() >= limits.bytes_max - limits.bytes_max / 100)
    result.push_back({problem::at_limit, "the node's tables are at their limit of rows or bytes"});
  if (journal_.failure())
    result.push_back({problem::storage, *journal_.failure()});
  if (!context_.peers.trusts_clock(at))
    result.push_back({problem::own_clock, std::string{untrusted_clock_text}});
  else if (const auto clocks = context_.peers.other_clocks(at); clocks > 0)
    result.push_back({problem::peer_clock,
                      "the clocks of " + std::to_string(clocks) + " of the members are wrong"});
  if (has_expired_early(at) || (has_reloaded_ && !inbound_.has_pulled_from_loaded()))
    result.push_back({problem::early_expiry, std::string{early_expiry_text}});
  for (const auto& id : inbound_.early_expirers())
    result.push_back(
        {problem::early_expiry, in_quotes(id) + " has dropped rows before their expiry"});
  for (const auto& other : context_.peers.select(&peer::has_other_kind))
    result.push_back({problem::other_kind, in_quotes(other.id) + " has a table of another kind"});
  if (damage_)
    result.push_back({problem::damaged, *damage_});
  if (const auto dropped = context_.counted.rows_dropped; dropped > 0)
    result.push_back({problem::dropped_writes,
                      std::to_string(dropped)
                          + " rows that no majority had stored were older than what the others "
                            "have erased or summed up since"});
  return result;
}

} // namespace caf_gossip::data
