/// What the protocols of both planes are built on.
///
/// A core has one context and some protocols. Each of its inputs moves the time of the context on,
/// so no function of a protocol takes `now`. Protocols put their effects and counts into the
/// context, and never read each other's fields.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"

namespace caf_gossip {

template <class Outcome, class Metrics>
struct plane_context {
  /// `settings` must be valid.
  plane_context(config settings, unix_clock wall_clock)
      : cfg(std::move(settings)), clock(wall_clock) {}
  plane_context(const plane_context&) = delete;
  plane_context& operator=(const plane_context&) = delete;

  /// Only the core changes it.
  config cfg;
  const unix_clock clock;
  /// The time of the input that is being handled. It never goes back.
  time_point now{};
  member_ref self;
  /// The counters since construction; gauges are read when somebody asks.
  Metrics counted;
  Outcome outcome;

  void advance(time_point to) { now = std::max(now, to); }

  template <class Event>
  void emit(Event event) {
    event.stamp.observed_at = clock.at(now);
    outcome.events.emplace_back(std::move(event));
  }
};

/// The functions by which a core treats all its protocols alike.
template <class Change, class Metrics>
class plane_protocol {
public:
  /// The node has stopped: forgets everything.
  virtual void clear() = 0;
  /// A member has come, gone or changed.
  virtual void changed(const Change& /*what*/) {}
  /// Adds the metrics that only this protocol knows.
  virtual void add_to(Metrics& /*result*/) const {}
  /// Returns when this protocol has something to do; `never` = it waits for nothing.
  [[nodiscard]] virtual time_point next_deadline() const { return never; }

protected:
  ~plane_protocol() = default;
};

// -- what is due when -----------------------------------------------------------------------------

/// Returns the first of due + k * interval that lies after `now`: missed beats are coalesced, and
/// the rhythm is kept.
[[nodiscard]] inline time_point next_beat(time_point due, duration interval, time_point now) {
  return due > now ? due : due + ((now - due) / interval + 1) * interval;
}

/// Returns the first moment of the items of a map; `never` when there is none.
template <class Items, class Moment>
[[nodiscard]] time_point earliest(const Items& items, const Moment& moment) {
  auto result = never;
  for (const auto& [key, item] : items)
    result = std::min(result, std::invoke(moment, item));
  return result;
}

/// One moment for each name, of a member or of a key, at which something is due.
class named_deadlines {
public:
  /// Replaces the moment of a name. One whose moment is `never` is kept too.
  void set(const std::string& name, time_point when) {
    erase(name);
    set_first(name, when);
  }

  /// Sets the moment of a name that has none.
  void set_first(const std::string& name, time_point when) {
    if (moments_.try_emplace(name, when).second)
      order_.emplace(when, name);
  }

  void erase(const std::string& name) {
    if (const auto known = moments_.extract(name))
      order_.erase({known.mapped(), known.key()});
  }

  /// Erases all names that begin with `prefix`.
  void erase_all(const std::string& prefix) {
    for (auto i = moments_.lower_bound(prefix);
         i != moments_.end() && i->first.starts_with(prefix);)
      erase((i++)->first);
  }

  void clear() { *this = {}; }

  /// Removes and returns the names whose moment has come, the earliest one first.
  std::vector<std::string> take_due(time_point now) {
    std::vector<std::string> result;
    while (!empty() && next() <= now) {
      result.push_back(order_.begin()->second);
      erase(result.back());
    }
    return result;
  }

  /// The same in the order of the names.
  std::vector<std::string> take_due_by_name(time_point now) {
    auto result = take_due(now);
    std::sort(result.begin(), result.end());
    return result;
  }

  [[nodiscard]] std::vector<std::string> names() const {
    std::vector<std::string> result;
    result.reserve(moments_.size());
    for (const auto& [name, when] : moments_)
      result.push_back(name);
    return result;
  }

  [[nodiscard]] bool empty() const { return moments_.empty(); }
  /// Returns the first moment; `never` when there is none.
  [[nodiscard]] time_point next() const { return empty() ? never : order_.begin()->first; }

private:
  std::map<std::string, time_point> moments_;
  std::set<std::pair<time_point, std::string>> order_;
};

} // namespace caf_gossip
