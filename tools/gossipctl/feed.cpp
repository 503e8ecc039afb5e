#include "tools/gossipctl/feed.hpp"

#include <chrono>
#include <iostream>
#include <thread>

#include "tools/gossipctl/output.hpp"

namespace caf_gossip::tools {

using nlohmann::json;

namespace {

/// Each database has one feed, so one of its entity types tells several apart.
void print_feed(json feed, bool is_only_feed) {
  std::cout << "event feed"
            << (is_only_feed ? "" : " that includes entity type " + text_of(feed.at("type")))
            << ": head " << feed.at("head") << ", " << feed.at("start") << " expired\n";
  if (feed.at("unnumbered_seconds") > 1)
    std::cout << "an event has waited " << age_text(feed["unnumbered_seconds"])
              << " for its position\n";
  for (auto& follower : feed.at("followers")) {
    const bool is_up_to_date = follower.at("lag") == 0 && follower.at("waiting") == 0;
    follower["age"] = is_up_to_date ? "" : age_text(follower.at("lag_seconds"));
    if (follower.at("target_type") == "")
      follower.update({{"target_type", "(SQL)"}, {"waiting", ""}, {"parked", ""}});
  }
  std::cout << table(feed["followers"], {"name", "source_type", "target_type", "position", "lag",
                                         "age", "waiting", "parked"});
  for (const auto& follower : feed.at("stopped_followers"))
    std::cout << "stopped: " << text_of(follower.at("problem")) << "; see `gossipctl doctor`\n";
}

/// The columns have no common width, because later pages are unknown.
std::string feed_line(const json& event) {
  const auto line = text_of(event.at("position")) + "  " + text_of(for_people(event).at("time"))
                    + "  " + text_of(event.at("type")) + " ";
  if (event.at("erased") == true)
    return line + "(erased)";
  return line + text_of(event.at("id")) + "  "
         + (event.at("deleted") == true
                ? "(deleted)"
                : text_of(event.at("name")) + "  " + event.at("data").dump());
}

} // namespace

void show_feed(const node& at, const http_parameters& parameters) {
  const auto feeds = request_route(at, "GET", "/v1/feed", parameters);
  if (at.as_json)
    std::cout << feeds.dump(2) << '\n';
  else if (feeds.empty())
    std::cout << "no feed; see entity_options::events\n";
  else
    for (const auto& feed : feeds)
      print_feed(feed, feeds.size() == 1);
}

void tail_feed(const node& at, http_parameters parameters, bool keeps_following) {
  constexpr std::chrono::milliseconds poll_interval{500};
  while (std::cout) {
    const auto page = request_route(at, "GET", "/v1/feed-events", parameters);
    for (const auto& event : page.at("events"))
      std::cout << (at.as_json ? event.dump() : feed_line(event)) << '\n';
    std::cout.flush();
    parameters["after"] = page.at("next");
    parameters["limit"] = "1000";
    const bool has_more = page.at("more");
    if (has_more && !keeps_following)
      std::cerr << "gossipctl: more may follow; continue with --after " << parameters["after"]
                << '\n';
    if (!keeps_following)
      return;
    if (!has_more)
      std::this_thread::sleep_for(poll_interval);
  }
}

void change_follower(const node& at, const std::string& name, const http_parameters& parameters) {
  const bool is_move = parameters.contains("to");
  const auto response = request_route(at, is_move ? "PUT" : "DELETE",
                                      "/v1/followers/" + encode_url(name), parameters);
  const auto& previous = response.at("previous_position");
  if (at.as_json)
    std::cout << response.dump(2) << '\n';
  else
    std::cout << (is_move ? "moved to " + parameters.at("to") : "dropped")
              << (previous.is_null() ? "" : "; it was at position " + previous.dump()) << '\n';
}

} // namespace caf_gossip::tools
