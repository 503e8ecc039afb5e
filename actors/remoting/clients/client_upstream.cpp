#include "actors/remoting/clients/client_upstream.hpp"

#include <utility>

#include "caf_gossip/state/gossiper.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip {

namespace {

std::uint64_t hash_of_store(const shared_gossiper& state) {
  return state.read([](const gossiper& core) { return core.mirror_hash(); });
}

} // namespace

client_upstream::client_upstream(std::shared_ptr<remoting> wire,
                                 std::shared_ptr<const shared_view> view,
                                 std::shared_ptr<shared_gossiper> state, std::function<void()> wake)
    : wire_(std::move(wire)),
      view_(std::move(view)),
      state_(std::move(state)),
      told_(std::make_shared<std::atomic<std::uint64_t>>(0)) {
  // The heartbeat of each round is a change, but not one of the hash.
  wake_ = std::make_shared<wake_up>(std::move(wake), [told = told_, store = state_.get()] {
    return *told != 0 && *told != hash_of_store(*store);
  });
  state_->on_change(wake_);
}

void client_upstream::receive(const std::shared_ptr<peer_connection>& from,
                              const byte_buffer& note) {
  const auto question = from_bytes<client_question>(note);
  if (!question || !wire_->is_client(*from)) {
    ++wire_->counters().messages_refused;
    return;
  }
  waiting_.insert_or_assign(from, *question);
}

void client_upstream::look() {
  wake_->reset();
  std::erase_if(waiting_, [](const auto& one) { return !one.first->is_connected(); });
  *told_ = waiting_.empty() ? 0 : hash_of_store(*state_);
  if (waiting_.empty())
    return;
  std::erase_if(waiting_, [this](const auto& one) {
    const auto news = state_->read(
        [&](const gossiper& core) { return answer_client(one.second, *view_->snapshot(), core); });
    if (news)
      one.first->write_note(to_bytes(*news).value());
    return news.has_value();
  });
  wake_->request(); // if the state has changed meanwhile
}

void client_upstream::tell_death(const node_id& who) const {
  client_news news;
  news.dead = who;
  for (const auto& link : wire_->clients())
    link->write_note(to_bytes(news).value());
}

} // namespace caf_gossip
