/// Streams the events of one order from the feed to a browser. An event's id is its cursor, so the
/// browser can resume at any node.
#pragma once

#include <memory>
#include <string>

#include <caf/event_based_actor.hpp>
#include <caf/send.hpp>
#include <caf_gossip/feed.hpp>

#include "http_server.hpp"
#include "messages.hpp"

namespace shop {

/// The browser then reconnects. An empty id makes it forget a cursor that the feed has refused.
inline void end_updates(web::event_stream& stream, errc code, const std::string& reason) {
  if (code == errc::invalid_argument || code == errc::state_not_found)
    stream.send("reset", "", web::to_line({{"error", reason}}));
  stream.finish();
}

inline caf::behavior forward_updates(caf::event_based_actor* self,
                                     const std::shared_ptr<web::event_stream>& stream) {
  return {[=](const caf_gossip::event_page& page) {
            for (const auto& event : page.events) {
              const auto send = [&](const std::string& status) {
                stream->send("status", event.cursor,
                             web::to_line({{"status", status}, {"time", event.time_ms}}));
              };
              const auto values = caf_gossip::event_values(self->system(), event);
              if (!values) // The event is from a newer release, so another node must send it.
                return stream->finish();
              if (event.is_deletion)
                send("deleted");
              else if (values->match_elements<std::string, status_changed>())
                send(values->get_as<status_changed>(1).status);
            }
          },
          [=](const caf_gossip::watch_failed& failure) {
            end_updates(*stream, failure.code, failure.text);
          }};
}

inline void stream_updates(caf::actor_system& sys,
                           const std::shared_ptr<caf_gossip::entity_store>& store,
                           const std::string& order_id, const std::string& last_event_id,
                           const std::shared_ptr<web::event_stream>& stream) {
  const auto watcher = sys.spawn(forward_updates, stream);
  stream->start([watcher] { caf::anon_send_exit(watcher, caf::exit_reason::user_shutdown); });
  const auto watching =
      caf_gossip::watch_events(caf_gossip::cluster::of(sys), store,
                               {.after = last_event_id, .type = "order", .id = order_id}, watcher);
  if (!watching)
    end_updates(*stream, watching.error().code, watching.error().text);
}

} // namespace shop
