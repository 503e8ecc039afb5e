#include <map>
#include <memory>
#include <stdexcept>
#include <string>

#include <caf/actor_system.hpp>
#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/send.hpp>

#include "actors/cluster/messages/notify.hpp"
#include "actors/cluster/transport/transport_actor.hpp"
#include "benchmarks/net/asking_actor.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/net/asio_transport.hpp"
#include "seam/sending.hpp"
#include "test_seam/types.hpp"

namespace caf_gossip::benchmarks {

/// Sends one frame and is answered with the frame that answers it.
struct request_frame {
  net::outbound what;
};

struct response_frame {
  wire::frame frame;
};

} // namespace caf_gossip::benchmarks

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(caf_gossip::benchmarks::request_frame)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(caf_gossip::benchmarks::response_frame)

namespace caf_gossip::benchmarks {

CAF_GOSSIP_TEST_TYPE("request_frame", request_frame)
CAF_GOSSIP_TEST_TYPE("response_frame", response_frame)

namespace {

/// One side: an actor system with a transport.
class side {
public:
  explicit side(const std::string& name) : actor_(sys_.spawn<transport_actor>(transport_)) {
    head_.cluster = net::transport_config{}.cluster_name;
    head_.sender = {name, 1, {"127.0.0.1", 0}};
  }

  ~side() { caf::anon_send_exit(actor_, caf::exit_reason::user_shutdown); }

  side(const side&) = delete;
  side& operator=(const side&) = delete;

  /// Starts to listen.
  void bind() {
    caf::scoped_actor self{sys_};
    compat::request(self, actor_, caf::infinite, bind_transport{head_.sender.address})
        .receive([this](const authority& bound) { head_.sender.address = bound; },
                 [](const caf::error& what) {
                   throw std::runtime_error{"bind: " + caf::to_string(what)};
                 });
  }

  [[nodiscard]] caf::actor_system& sys() { return sys_; }
  [[nodiscard]] const std::shared_ptr<net::transport>& transport() const { return transport_; }
  /// What stands on every frame of this side.
  [[nodiscard]] const envelope& head() const { return head_; }

private:
  echo_config cfg_;
  caf::actor_system sys_{cfg_};
  std::shared_ptr<net::transport> transport_ = std::make_shared<net::asio_transport>();
  transport_handle actor_;
  envelope head_;
};

// -- the side that answers ----------------------------------------------------------------------

net::outbound answer_to(const envelope& head, wire::frame& question) {
  auto& state = std::get<gossip_request>(std::get<state_payload>(question.body)).state;
  net::outbound result;
  result.target = question.head.sender.address;
  result.message.head = head;
  result.message.head.correlation = question.head.correlation;
  result.message.body = state_payload{gossip_response{errc::none, std::move(state)}};
  result.via = channel::stream;
  return result;
}

using answering_handle = caf::typed_actor<compat::signature<frames_arrived>>;

/// Reads the requests from its inbox, as the actors of a node do.
answering_handle::behavior_type answering_reader(answering_handle::pointer self, const side* here) {
  here->transport()->on_arrival(
      net::inbox::membership,
      notify<answering_handle, frames_arrived>(caf::actor_cast<caf::strong_actor_ptr>(self).get()));
  return {[here](const frames_arrived&) {
    for (auto& item : here->transport()->poll())
      if (auto* question = std::get_if<wire::frame>(&item); question != nullptr)
        (void)here->transport()->send(answer_to(here->head(), *question));
  }};
}

// -- the side that asks -------------------------------------------------------------------------

using frame_asker = caf::typed_actor<compat::signature<request_frame, response_frame>,
                                     compat::signature<frames_arrived>>;

/// Sends requests for other actors, and gives them the answers.
frame_asker::behavior_type ask_for_others(frame_asker::pointer self, const side* here) {
  using promise = caf::typed_response_promise<response_frame>;
  const auto open = std::make_shared<std::map<std::uint64_t, promise>>();
  here->transport()->on_arrival(
      net::inbox::requests,
      notify<frame_asker, frames_arrived>(caf::actor_cast<caf::strong_actor_ptr>(self).get()));
  return {[=](request_frame& what) -> caf::result<response_frame> {
            const auto correlation = open->empty() ? 1 : open->rbegin()->first + 1;
            what.what.message.head.correlation = correlation;
            what.what.expects_reply = true;
            what.what.reply_to = net::inbox::requests;
            if (auto sent = here->transport()->send(std::move(what.what)); !sent)
              return to_caf(sent.error());
            return open->emplace(correlation, self->make_response_promise<response_frame>())
                .first->second;
          },
          [=](const frames_arrived&) {
            for (auto& item : here->transport()->poll(net::inbox::requests)) {
              auto* answer = std::get_if<wire::frame>(&item);
              const auto* failed = std::get_if<net::delivery_failed>(&item);
              auto asked =
                  open->extract(answer != nullptr ? answer->head.correlation : failed->correlation);
              if (answer != nullptr)
                asked.mapped().deliver(response_frame{std::move(*answer)});
              else
                asked.mapped().deliver(to_caf(failed->reason));
            }
          }};
}

struct ask_transport {
  frame_asker network;
  net::outbound question;

  template <class Done>
  void operator()(caf::event_based_actor& self, Done done) const {
    compat::request(&self, network, caf::infinite, request_frame{question})
        .then([done](const response_frame& answer) mutable { done(problem_of(answer.frame)); },
              [done](const caf::error& what) mutable { done(caf::to_string(what)); });
  }

  static std::string problem_of(const wire::frame& answer) {
    const auto* plane = std::get_if<state_payload>(&answer.body);
    const auto* response = plane == nullptr ? nullptr : std::get_if<gossip_response>(plane);
    if (response == nullptr || !response->state || response->state->members.size() != 1)
      return "the answer is not what was sent";
    return {};
  }
};

net::outbound make_question(const envelope& head, const authority& target) {
  gossip_request request{head.sender.id, {}};
  auto& member = request.state.members[head.sender.id];
  member.incarnation = head.sender.incarnation;
  member.entries["load"] = {byte_buffer(payload_bytes, 'x'), 1, 0};
  net::outbound result;
  result.target = target;
  result.message = {head, state_payload{std::move(request)}};
  result.via = channel::stream;
  return result;
}

class transport_echo final : public echo {
public:
  transport_echo()
      : answering_(server_.sys().spawn(answering_reader, &server_)),
        asking_(client_.sys().spawn(ask_for_others, &client_)) {
    server_.bind();
    client_.bind();
  }

  ~transport_echo() override {
    caf::anon_send_exit(answering_, caf::exit_reason::user_shutdown);
    caf::anon_send_exit(asking_, caf::exit_reason::user_shutdown);
  }

  outcome ask(const load& what) override {
    const auto question = make_question(client_.head(), server_.head().sender.address);
    return run_asking(client_.sys(), ask_transport{asking_, question}, what);
  }

private:
  side server_{"server"};
  side client_{"client"};
  answering_handle answering_;
  frame_asker asking_;
};

} // namespace

std::unique_ptr<echo> make_transport_echo() {
  return std::make_unique<transport_echo>();
}

} // namespace caf_gossip::benchmarks
