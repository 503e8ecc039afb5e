#include "actors/remoting/clients/client_links.hpp"

#include <algorithm>
#include <optional>

#include "actors/remoting/clients/notes.hpp"
#include "caf_gossip/state/gossiper.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip {

void client_links::add(const node_id& who, const std::shared_ptr<peer_connection>& link) {
  if (std::exchange(links_[who], link) != link)
    core_.add(who, state_->now());
}

void client_links::remove(const node_id& who) {
  links_.erase(who);
  core_.remove(who);
}

void client_links::receive(const std::shared_ptr<peer_connection>& from, const byte_buffer& note) {
  const auto sender =
      std::ranges::find_if(links_, [&](const auto& one) { return one.second == from; });
  auto news = from_bytes<client_news>(note);
  core_.receive(sender == links_.end() ? node_id{} : sender->first,
                news ? std::optional{std::move(*news)} : std::nullopt, state_->now());
}

time_point client_links::look() {
  std::map<node_id, connection_view> all; // before the lock of the store
  for (const auto& [id, link] : links_) {
    const bool is_connecting = link->is_connecting(); // first, because a stream may come now
    all[id] = {link->first_stream(), is_connecting, link->is_draining()};
  }
  const auto roster = view_->snapshot();
  auto out = state_->with([&](gossiper& state, time_point now) {
    return core_.tick([&](const node_id& who) { return all.at(who); }, roster, state, now);
  });
  for (const auto& who : out.calls)
    links_.at(who)->demand_connection();
  if (out.question)
    links_.at(out.question->first)->write_note(to_bytes(out.question->second).value());
  if (out.members)
    inform_(*out.members, [this, number = out.members->number] { core_.followed(number); });
  return out.next_deadline;
}

} // namespace caf_gossip
