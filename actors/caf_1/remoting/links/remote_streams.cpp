#include "seam/links/remote_streams.hpp"

#include <mutex>
#include <string>
#include <unordered_map>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/system_messages.hpp>

#include "actors/caf_1/remoting/links/stream_receiver.hpp"
#include "actors/caf_1/remoting/links/stream_sender.hpp"
#include "actors/cluster/errors/error.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip::compat {

/// Holds each actor until it terminates. No actor runs or is released under `mutex_`.
class remote_streams::actor_table : public std::enable_shared_from_this<actor_table> {
public:
  explicit actor_table(std::size_t size_max) : size_max_(size_max) {}

  template <class Endpoint>
  caf::error spawn(remoting& wire, const caf::strong_actor_ptr& source,
                   const caf::mailbox_element& first) {
    const std::lock_guard guard{mutex_};
    if (is_stopped_)
      return to_caf({errc::already_stopped, "the node has stopped, and opens no stream"});
    if (actors_.size() >= size_max_)
      return to_caf({errc::limit_reached, "the node has reached its limit of "
                                              + std::to_string(size_max_) + " remote streams"});
    const caf::actor actor = wire.system().spawn<Endpoint, caf::hidden + caf::lazy_init>(
        wire.shared_from_this(), source);
    actors_.emplace(actor.id(), actor);
    actor->attach_functor([self = shared_from_this(), id = actor.id()] { self->erase(id); });
    enqueue(actor, first.sender, first.mid, first.payload, nullptr); // before any exit of `stop`
    return {};
  }

  void forward(caf::actor_id id, caf::mailbox_element_ptr message) {
    if (const auto actor = find(id))
      actor->enqueue(std::move(message), nullptr);
  }

  void stop() {
    std::unique_lock guard{mutex_};
    is_stopped_ = true;
    const auto actors = std::exchange(actors_, {});
    guard.unlock();
    for (const auto& [id, actor] : actors)
      send_exit(actor);
  }

  std::size_t size() {
    const std::lock_guard guard{mutex_};
    return actors_.size();
  }

private:
  caf::actor find(caf::actor_id id) {
    const std::lock_guard guard{mutex_};
    const auto found = actors_.find(id);
    return found == actors_.end() ? caf::actor{} : found->second;
  }

  /// The terminating actor calls it, so this is not the last reference.
  void erase(caf::actor_id id) {
    const std::lock_guard guard{mutex_};
    actors_.erase(id);
  }

  const std::size_t size_max_;
  std::mutex mutex_;
  std::unordered_map<caf::actor_id, caf::actor> actors_;
  bool is_stopped_ = false;
};

remote_streams::remote_streams(remoting& wire, std::size_t streams_max)
    : wire_(wire), actors_(std::make_shared<actor_table>(streams_max)) {}

bool remote_streams::intercept(caf::actor_control_block* source,
                               caf::mailbox_element_ptr& message) {
  const auto& content = message->content();
  if (content.match_elements<caf::stream_open_msg>()) {
    open(caf::strong_actor_ptr{source}, *message);
    return true;
  }
  caf::actor_id receiver = 0;
  if (content.match_elements<caf::stream_demand_msg>())
    receiver = content.get_as<caf::stream_demand_msg>(0).source_flow_id;
  else if (content.match_elements<caf::stream_cancel_msg>())
    receiver = content.get_as<caf::stream_cancel_msg>(0).source_flow_id;
  else
    return false;
  actors_->forward(receiver, std::move(message));
  return true;
}

void remote_streams::open(const caf::strong_actor_ptr& source,
                          const caf::mailbox_element& message) {
  const auto& request = message.content().get_as<caf::stream_open_msg>(0);
  if (!request.sink)
    return;
  if (const auto failure = actors_->spawn<stream_receiver>(wire_, source, message)) {
    wire_.give_up(message, failure);
    tell(request.sink, caf::stream_abort_msg{request.sink_flow_id, failure});
  }
}

bool remote_streams::is_subscription(const caf::message& content) {
  return content.match_elements<stream_subscribe>();
}

void remote_streams::accept(const caf::strong_actor_ptr& source,
                            const caf::mailbox_element& request) {
  const auto failure = request.sender && request.mid.is_request()
                           ? actors_->spawn<stream_sender>(wire_, source, request)
                           : caf::error{caf::sec::protocol_error};
  if (!failure)
    return;
  ++wire_.counters().messages_refused;
  fail_request(request.sender, request.mid, failure);
}

void remote_streams::stop() {
  actors_->stop();
}

std::size_t remote_streams::size() const {
  return actors_->size();
}

} // namespace caf_gossip::compat
