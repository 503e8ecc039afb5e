#include "tools/gossipctl/watching.hpp"

#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <iostream>
#include <limits>
#include <set>
#include <sstream>
#include <stdexcept>
#include <thread>
#include <vector>

#include "tools/gossipctl/output.hpp"

namespace caf_gossip::tools {

using nlohmann::json;
using namespace std::chrono_literals;

namespace {

void print_event(const node& at, const json& event) {
  const auto line = at.as_json ? event.dump() : event_line(event);
  if (!line.empty())
    std::cout << line << '\n' << std::flush;
}

/// Returns the value of a metric without labels.
double metric(const std::string& all, const std::string& name) {
  const auto at = all.find("\n" + name + " ");
  return at == std::string::npos ? 0 : std::strtod(all.c_str() + at + name.size() + 2, nullptr);
}

/// Returns how many lines fit; all of them where the output is no terminal.
std::size_t lines_shown() {
  winsize size{};
  const bool is_terminal = ::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_row > 0;
  return is_terminal ? size.ws_row : std::numeric_limits<std::size_t>::max();
}

/// Returns the last events that people need to see.
std::vector<std::string> last_lines(const std::vector<json>& events) {
  constexpr std::size_t shown = 10;
  std::vector<std::string> result;
  for (auto one = events.rbegin(); one != events.rend() && result.size() < shown; ++one)
    if (auto line = event_line(*one); !line.empty())
      result.insert(result.begin(), std::move(line));
  return result;
}

/// What one picture of the monitor shows. Members that need attention come first, because the
/// others may have no place.
class picture {
public:
  picture(const node& at, double seconds, const picture* before) {
    const auto metrics = at.ask("GET", "/metrics");
    sent_ = metric(metrics, "caf_gossip_network_bytes_sent_total");
    received_ = metric(metrics, "caf_gossip_network_bytes_received_total");
    const auto self = at.get("/v1/node");
    text_ << text_of(self["id"]) << " at " << text_of(self["address"]) << ", "
          << (why_not_ready(self).empty() ? "ready" : why_not_ready(self)) << "; health "
          << metric(metrics, "caf_gossip_membership_local_health") << " (0 is best, 8 is worst)\n";
    if (before != nullptr)
      text_ << "sent " << static_cast<int>((sent_ - before->sent_) / seconds) << " B/s, received "
            << static_cast<int>((received_ - before->received_) / seconds) << " B/s\n";
    show(at.get("/v1/members"), last_lines(events_in(at.ask("GET", "/v1/events?follow=false"))));
  }

  [[nodiscard]] std::string text() const { return text_.str(); }

private:
  /// Where not everything fits, two thirds are for the members.
  void show(json members, std::vector<std::string> events) {
    constexpr std::size_t other_lines = 7; // two above, titles, "and more", two empty ones, cursor
    const auto all = lines_shown();
    const auto free = all - std::min(all, other_lines);
    const auto for_events = std::max(free / 3, free - std::min(free, members.size()));
    while (events.size() > for_events)
      events.erase(events.begin());
    const auto kept = std::min(members.size(), free - events.size());
    const auto hidden = members.size() - kept;
    std::stable_partition(members.begin(), members.end(),
                          [](const json& one) { return one["status"] != "up"; });
    members.erase(members.begin() + static_cast<json::difference_type>(kept), members.end());
    text_ << '\n' << table(members, {"id", "status", "address", "cause"});
    if (hidden > 0)
      text_ << "and " << hidden << " more\n";
    text_ << '\n';
    for (const auto& line : events)
      text_ << line << '\n';
  }

  double sent_ = 0;
  double received_ = 0;
  std::ostringstream text_;
};

} // namespace

void show_events(const node& at, bool goes_on) {
  if (!goes_on) {
    for (const auto& event : events_in(at.ask("GET", "/v1/events?follow=false")))
      print_event(at, event);
    return;
  }
  at.require(at.connect().follow("/v1/events", [&](const std::string& lines) {
    for (const auto& event : events_in(lines))
      print_event(at, event);
    return std::cout.good();
  }));
  if (std::cout.good())
    std::cerr << "gossipctl: the node has stopped\n";
}

void watch_state(const node& at, const std::string& key) {
  for (json last; std::cout.good(); std::this_thread::sleep_for(200ms)) {
    auto now = at.get_entries("/v1/state/" + encode_url(key), true);
    if (now == last)
      continue;
    std::cout << (at.as_json ? now.dump() + "\n"
                             : table(for_people(now), {"member", "map_key", "value", "seq"}))
              << std::flush;
    last = std::move(now);
  }
}

/// The same for programs.
json picture_as_json(const node& at) {
  const auto metrics = at.ask("GET", "/metrics");
  return {{"node", at.get("/v1/node")},
          {"health", metric(metrics, "caf_gossip_membership_local_health")},
          {"bytes_sent", metric(metrics, "caf_gossip_network_bytes_sent_total")},
          {"bytes_received", metric(metrics, "caf_gossip_network_bytes_received_total")},
          {"members", at.get("/v1/members")},
          {"events", events_in(at.ask("GET", "/v1/events?follow=false"))}};
}

void monitor(const node& at) {
  constexpr auto pause = 1s;
  if (at.as_json) {
    std::cout << picture_as_json(at).dump(2) << '\n';
    return;
  }
  auto last = std::make_unique<picture>(at, 1, nullptr);
  if (::isatty(STDOUT_FILENO) != 1) {
    std::cout << last->text();
    return;
  }
  while (std::cout.good()) {
    constexpr const char* clear = "\x1b[H\x1b[J";
    constexpr const char* cut_lines = "\x1b[?7l"; // a long one would take several
    constexpr const char* wrap_lines = "\x1b[?7h";
    std::cout << clear << cut_lines << last->text() << wrap_lines << std::flush;
    std::this_thread::sleep_for(pause);
    last = std::make_unique<picture>(at, std::chrono::duration<double>(pause).count(), last.get());
  }
}

namespace {

/// Returns what is missing until the goal is reached; empty if nothing is.
std::string missing_until(const node& at, const goal& what) {
  std::size_t up = 0;
  json self;
  try {
    for (const auto& one : at.get("/v1/members"))
      up += one["status"] == "up" ? 1 : 0;
    self = at.get(what.is_converged && up >= what.members ? "/v1/node?confirm=true" : "/v1/node");
  } catch (const no_answer& not_yet) { // it may have been started just now
    return not_yet.what();
  }
  if (auto why_not = why_not_ready(self); !why_not.empty())
    return why_not;
  const bool is_converged = self["joined"] == true && self["confirmed_peers"] == self["peers"];
  if (up >= what.members && (is_converged || !what.is_converged))
    return {};
  return std::to_string(up) + " of " + std::to_string(what.members) + " members are up, and "
         + text_of(self["confirmed_peers"]) + " of " + text_of(self["peers"])
         + " peers have confirmed this node's view";
}

} // namespace

/// Says now and then what is still missing.
void wait_for(const node& at, const goal& what) {
  constexpr auto pause_between_words = 1s;
  const auto begun = std::chrono::steady_clock::now();
  const auto deadline = begun + std::chrono::seconds{what.seconds};
  auto next_word = begun + pause_between_words;
  std::string last_word;
  for (;; std::this_thread::sleep_for(100ms)) {
    auto missing = missing_until(at, what);
    if (missing.empty())
      return;
    const auto now = std::chrono::steady_clock::now();
    if (now > deadline)
      throw std::runtime_error{"after " + std::to_string(what.seconds) + " s " + missing};
    if (now < next_word || missing == last_word)
      continue;
    next_word = now + pause_between_words;
    std::cerr << "gossipctl: " << missing << '\n';
    last_word = std::move(missing);
  }
}

// -- joining --------------------------------------------------------------------------------------

namespace {

/// A node that does not answer is called twice.
constexpr auto longest_join = 20s;
constexpr auto longest_failure = 6s;

/// Returns the failures to join through an address that the node has told so far.
std::set<json> refusals(const node& at, const std::string& where) {
  std::set<json> result;
  for (auto& event : events_in(at.ask("GET", "/v1/events?follow=false")))
    if (event.value("event", "") == "join_refused" && event.value("seed", "") == where
        && event.contains("text")) // else the other one is joining itself, and is asked again
      result.insert(std::move(event));
  return result;
}

std::set<std::string> members(const node& at, const char* field) {
  std::set<std::string> result;
  for (const auto& one : at.get("/v1/members"))
    result.insert(one.value(field, ""));
  return result;
}

} // namespace

void join(const node& at, const std::string& where) {
  const auto old_refusals = refusals(at, where);
  const auto old_members = members(at, "id");
  at.ask("POST", "/v1/join/" + encode_url(where));
  auto addresses = addresses_of(where);
  addresses.push_back(where);
  const auto deadline = std::chrono::steady_clock::now() + longest_join;
  const auto would_have_failed = std::chrono::steady_clock::now() + longest_failure;
  for (; std::chrono::steady_clock::now() < deadline; std::this_thread::sleep_for(100ms)) {
    const auto found = members(at, "address");
    if (std::any_of(addresses.begin(), addresses.end(),
                    [&](const auto& one) { return found.contains(one); }))
      return;
    for (const auto& one : refusals(at, where))
      if (!old_refusals.contains(one))
        throw std::runtime_error{text_of(one["text"])};
    // It may have told the others another address than this one. But anybody may have come.
    if (std::chrono::steady_clock::now() >= would_have_failed
        && !std::ranges::includes(old_members, members(at, "id")))
      return;
  }
  throw std::runtime_error{"after " + std::to_string(longest_join.count()) + " s " + where
                           + " is not a member; see `gossipctl events`"};
}

void leave(const node& at) {
  at.ask("POST", "/v1/leave");
  try {
    while (at.get("/v1/node")["mode"] != "stopped")
      std::this_thread::sleep_for(50ms);
  } catch (const no_answer&) {
    return; // A process that has nothing else to do, such as gossipd, has ended.
  }
}

} // namespace caf_gossip::tools
