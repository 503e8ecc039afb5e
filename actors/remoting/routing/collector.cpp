#include "actors/remoting/routing/collector.hpp"

#include <algorithm>
#include <mutex>
#include <utility>
#include <vector>

#include <caf/exit_reason.hpp>
#include <caf/make_actor.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/time/clocks.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "caf_gossip/ask_all.hpp"
#include "caf_gossip/base/text/rough_time.hpp"
#include "caf_gossip/detail/type_ids.hpp"
#include "seam/actors.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

namespace {

/// The sender of the requests for one message to a collector. A request's id is its index plus 1.
///
/// Invariant: `request_` is null once it has its response.
class collection final : public compat::mailboxless_actor {
public:
  collection(caf::actor_config& cfg, std::weak_ptr<actor_directory> directory,
             caf::mailbox_element_ptr request, const actor_listing& actors,
             const caf::error& unanswered)
      : compat::mailboxless_actor(cfg),
        directory_(std::move(directory)),
        request_(std::move(request)),
        is_open_(actors.size(), true) {
    for (const auto& actor : actors)
      result_.responses.push_back({actor->member, {}, unanswered});
  }

  [[nodiscard]] const char* name() const override { return "caf_gossip.collection"; }

  void on_enqueue(caf::mailbox_element_ptr element, detail::execution_unit*) override {
    const auto index = element->mid.request_id().integer_value() - 1;
    std::unique_lock guard{mutex_};
    if (!element->mid.is_response() || !request_ || index >= is_open_.size() || !is_open_[index])
      return;
    is_open_[index] = false;
    auto content = compat::copy_content(*element);
    auto& collected = result_.responses[index];
    const bool is_error = content.match_elements<caf::error>();
    collected.failure = is_error ? content.get_as<caf::error>(0) : caf::error{};
    collected.response = is_error ? caf::message{} : std::move(content);
    const bool is_complete = ++received_ == is_open_.size();
    guard.unlock();
    if (!is_complete)
      return;
    respond();
    if (const auto directory = directory_.lock())
      directory->index().cancel_waits_for(timer_name(id()));
  }

  void respond() {
    std::unique_lock guard{mutex_};
    const auto request = std::move(request_);
    auto result = std::move(result_);
    guard.unlock();
    if (!request)
      return;
    compat::enqueue(request->sender, nullptr, request->mid.response_id(),
                    caf::make_message(std::move(result)), nullptr);
    cleanup(caf::exit_reason::normal, nullptr); // The other nodes release their proxies.
  }

private:
  const std::weak_ptr<actor_directory> directory_;
  std::mutex mutex_;
  caf::mailbox_element_ptr request_;
  std::vector<bool> is_open_;
  std::size_t received_ = 0;
  collected_responses result_;
};

class collector final : public compat::mailboxless_actor {
public:
  collector(caf::actor_config& cfg, std::shared_ptr<actor_directory> directory, std::string name,
            label_selector selector, std::chrono::milliseconds timeout)
      : compat::mailboxless_actor(cfg),
        directory_(std::move(directory)),
        name_(std::move(name)),
        selector_(std::move(selector)),
        timeout_(clamp_limit(timeout)) {}

  [[nodiscard]] const char* name() const override { return "caf_gossip.collector"; }

  void on_enqueue(caf::mailbox_element_ptr request, detail::execution_unit* ctx) override {
    if (handle_system_message(*request, ctx, false))
      return;
    if (!request->sender || !request->mid.is_request())
      return refuse(*request, errc::invalid_argument, "a collector accepts only requests");
    if (const auto joined = directory_->require_joined(); !joined)
      return directory_->wire()->give_up(*request, to_caf(joined.error()));
    if (!directory_->index().has_room_for_waiter())
      return refuse(*request, errc::limit_reached, "too many requests are waiting for actors");
    const auto listing = directory_->index().find(name_); // It outlives the memo.
    auto actors = *listing;
    auto selects = selector_.memoized();
    std::erase_if(actors, [&selects](const auto& actor) { return !selects(actor->member.id); });
    std::ranges::stable_sort(actors, {},
                             [](const auto& actor) -> const node_id& { return actor->member.id; });
    const auto content = compat::copy_content(*request);
    auto& sys = home_system();
    caf::actor_config cfg;
    const auto sender = caf::make_actor<collection, caf::strong_actor_ptr>(
        sys.next_actor_id(), sys.node(), &sys, cfg, directory_, std::move(request), actors,
        to_caf({errc::timeout, "no response within " + rough(timeout_)}));
    const auto finish = [sender](bool) { static_cast<collection*>(sender->get())->respond(); };
    if (actors.empty())
      return finish(true);
    directory_->await(timer_name(sender->id()), timeout_, finish);
    for (std::uint64_t index = 0; index < actors.size(); ++index)
      compat::enqueue(
          actors[index]->handle(), sender,
          caf::message_id{index + 1}.with_category(caf::message_id::normal_message_category),
          content, ctx);
  }

private:
  void refuse(const caf::mailbox_element& request, errc code, const char* text) const {
    directory_->wire()->give_up(request, to_caf({code, text}));
  }

  const std::shared_ptr<actor_directory> directory_;
  const std::string name_;
  const label_selector selector_;
  const std::chrono::milliseconds timeout_;
};

} // namespace

caf::actor make_collector(caf::actor_system& sys, std::shared_ptr<actor_directory> directory,
                          std::string name, label_selector selector,
                          std::chrono::milliseconds timeout) {
  caf::actor_config cfg;
  return caf::make_actor<collector, caf::actor>(sys.next_actor_id(), sys.node(), &sys, cfg,
                                                std::move(directory), std::move(name),
                                                std::move(selector), timeout);
}

} // namespace caf_gossip
