/// One gossiper core, one of its parts, or one store, whose surroundings the test plays.
#pragma once

#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/state/gossiper.hpp"
#include "caf_gossip/state/store/state_context.hpp"

namespace caf_gossip::test {

using gossiper_core = caf_gossip::gossiper;

inline byte_buffer bytes(std::string_view text) {
  return {text.begin(), text.end()};
}

template <class Result>
errc code_of(const Result& result) {
  return result ? errc::none : result.error().code;
}

inline member_ref node(const node_id& id, std::uint64_t incarnation = 1) {
  return {id, incarnation, {"host-" + id, 7000}};
}

inline gossip_key_value entry(std::string_view value, std::uint64_t sequence) {
  return {bytes(value), sequence, 0};
}

inline gossip_key_value tombstone(std::uint64_t sequence) {
  return {{}, sequence, 0, {}, true};
}

template <class Event>
std::vector<Event> only(const std::vector<state_event>& events) {
  std::vector<Event> result;
  for (const auto& event : events)
    if (const auto* one = std::get_if<Event>(&event))
      result.push_back(*one);
  return result;
}

/// The store of the member "a", which knows "b" and "c" in their first incarnations.
struct one_store {
  explicit one_store(const state_limits& limits = {}) : sut(limits, clock) {
    sut.open("a");
    sut.set_incarnation(1);
    sut.admit("b", 1);
    sut.admit("c", 1);
  }

  time_point now{std::chrono::hours{1}};
  unix_clock clock{now, unix_time{std::chrono::milliseconds{1'000'000}}};
  caf_gossip::state_store sut;

  void set(std::string_view key, std::string_view value) {
    (void)sut.set_own(key, bytes(value), now);
  }

  std::vector<gossip_update> merge(const node_id& id, const gossip_member_state& remote,
                                   std::uint32_t source = 1) {
    std::vector<gossip_update> updates;
    sut.merge(id, remote, source, now, updates);
    return updates;
  }

  /// Returns all entries, with tombstones and without timestamps.
  [[nodiscard]] gossip_state all() const {
    node_id cursor;
    auto result = sut.delta_for({"nobody", 0, 0}, {1000, 1U << 30U, 0}, cursor).state;
    for (auto& [id, state] : result.members)
      for (auto& [key, value] : state.entries)
        value.local_timestamp_unix_milliseconds = 0;
    return result;
  }
};

/// The member "a". It is started and has no peers until `join`. Unless it has formed the cluster,
/// it asks them for their state then.
struct one_gossiper {
  explicit one_gossiper(const config& with = {}, bool is_founder = true) : cfg(with) {
    (void)sut.start("a", now);
    sut.set_self(node("a"), now);
    sut.formed_cluster(is_founder, now);
    (void)sut.take_outcome();
  }

  config cfg;
  time_point now{std::chrono::hours{1}};
  unix_clock clock{now, unix_time{std::chrono::milliseconds{1'000'000}}};
  gossiper_core sut{cfg, 1, clock};
  std::vector<state_event> events;
  /// The broadcasts since the last `take_updates`.
  std::vector<state_broadcast> broadcasts;

  void join(std::initializer_list<member_ref> others) {
    std::vector<member_ref> all{others};
    all.push_back(node("a"));
    sut.set_topology(all, now);
  }

  /// Keeps the events and the broadcasts, and returns the requests.
  std::vector<state_outbound> take() {
    auto outcome = sut.take_outcome();
    for (auto& event : outcome.events)
      events.push_back(std::move(event));
    for (auto& one : outcome.broadcasts)
      broadcasts.push_back(std::move(one));
    return std::move(outcome.requests);
  }

  std::vector<state_broadcast> take_updates() {
    (void)take();
    return std::exchange(broadcasts, {});
  }

  /// Goes to the next deadline.
  void step() {
    now = std::max(now, sut.next_deadline());
    sut.tick(now);
  }

  /// Goes to the next round, and does everything that is due before it.
  std::vector<state_outbound> tick() {
    for (const auto before = sut.ticks(); sut.ticks() == before && sut.next_deadline() != never;)
      step();
    return take();
  }

  /// Lets a time pass, and does everything that is due in it.
  std::vector<state_outbound> run_for(duration span) {
    const auto end = now + span;
    while (sut.next_deadline() <= end)
      step();
    now = end;
    return take();
  }

  /// Runs so many rounds and answers all requests, as peers without further entries.
  void settle(int rounds = 5) {
    for (int i = 0; i < rounds; ++i)
      for (const auto& request : tick()) {
        gossip_response response;
        if (request.what.page_after)
          response.page = state_page{{}, true, 0};
        sut.answered(request.token, response, now);
      }
  }

  /// Delivers a request of `from` with entries of `owner`.
  gossip_response receive(const member_ref& from, const member_ref& owner,
                          gossip_member_state entries, std::uint64_t state_hash = 0) {
    envelope head;
    head.sender = from;
    head.state_hash = state_hash;
    gossip_request what{from.id, {}};
    if (!entries.empty())
      what.state.members[owner.id] = {owner.incarnation, std::move(entries)};
    return sut.receive(head, what, now);
  }

  gossip_response receive(const member_ref& from, gossip_member_state entries) {
    return receive(from, from, std::move(entries));
  }

  /// Delivers the same as a broadcast.
  void receive_broadcast(const member_ref& from, const member_ref& owner,
                         gossip_member_state entries) {
    envelope head;
    head.sender = from;
    gossip_request what{from.id, {}};
    what.state.members[owner.id] = {owner.incarnation, std::move(entries)};
    sut.receive_broadcast(head, what, now);
  }
};

/// The surroundings of a protocol of the member "a", which knows "b" and "c".
struct state_parts {
  state_parts() {
    now = time_point{std::chrono::hours{1}};
    context.self = node("a");
    store.open("a");
    store.set_incarnation(1);
    store.admit("b", 1);
    store.admit("c", 1);
  }

  state_context context{{}, {}};
  caf_gossip::state_store& store = context.store;
  time_point& now = context.now;

  void set(std::string_view key) { (void)store.set_own(key, bytes("v"), now); }
  std::vector<state_outbound> requests() { return std::exchange(context.outcome, {}).requests; }
};

/// Tells whether a message carries an entry.
inline bool carries(const gossip_request& what, const node_id& owner, const std::string& key) {
  const auto found = what.state.members.find(owner);
  return found != what.state.members.end() && found->second.entries.contains(key);
}

} // namespace caf_gossip::test
