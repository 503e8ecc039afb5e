// A node for `run`, which describes the commands. It takes the options of CAF and caf_gossip.
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <functional>
#include <future>
#include <iostream>
#include <memory>
#include <optional>
#include <sstream>
#include <string>
#include <thread>
#include <type_traits>
#include <utility>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/stateful_actor.hpp>

#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entities.hpp"
#include "seam/errors.hpp"
#include "seam/module/options.hpp"
#include "seam/sending.hpp"
#include "test_seam/standard_types.hpp"
#include "test_seam/types.hpp"

namespace {

namespace compat = caf_gossip::compat;
using namespace std::chrono_literals;
using steady = std::chrono::steady_clock;

constexpr std::int64_t entity_count = 1000;
constexpr std::int64_t stream_batch = 1000;

[[noreturn]] void abort_run(const std::string& reason) {
  std::cerr << reason << '\n';
  std::_Exit(1);
}

template <class Result>
auto required(Result result) {
  if (!result)
    abort_run(result.error().text);
  if constexpr (!std::is_void_v<typename Result::value_type>)
    return *std::move(result);
}

// -- the receivers --------------------------------------------------------------------------------

caf::behavior echo(caf::stateful_actor<std::int64_t>* self) {
  return {[](const std::string& text) { return text; },
          [](const std::vector<char>& bytes) { return std::int64_t{std::ssize(bytes)}; },
          [](const std::vector<double>& numbers) { return std::int64_t{std::ssize(numbers)}; },
          [self](caf::put_atom, const std::string&) { ++compat::state_of(self); },
          [self](caf::get_atom) { return std::exchange(compat::state_of(self), 0); }};
}

struct account {
  std::int64_t requests = 0;
  std::string last_text;
};

CAF_GOSSIP_TEST_FIELDS(account, x.requests, x.last_text)

caf::behavior make_account(caf::stateful_actor<account>* self, std::int64_t /*id*/) {
  return {[self](const std::string& text) {
    compat::state_of(self).last_text = text;
    return ++compat::state_of(self).requests;
  }};
}

// -- the requester --------------------------------------------------------------------------------

/// Sends requests until a deadline. Each response starts the next one, unless they are paced.
struct requester {
  void start() {
    ++in_flight;
    send_request(*this);
  }

  template <class Response, class... Values>
  void request(std::int64_t messages, const Values&... values) {
    (timeout ? compat::request(self, target, *timeout, values...)
             : compat::request(self, target, caf::infinite, values...))
        .then([this, messages](const Response&) { complete(messages); },
              [this](const caf::error& reason) {
                abort_run(compat::render(self->system(), reason));
              });
  }

  void complete(std::int64_t messages) {
    --in_flight;
    completed += messages;
    if (!is_paced && steady::now() < deadline)
      start();
    else if (!is_paced && in_flight == 0)
      self->quit();
  }

  caf::actor target;
  std::function<void(requester&)> send_request;
  std::optional<std::chrono::milliseconds> timeout{};
  bool is_paced = false;
  caf::event_based_actor* self = nullptr;
  steady::time_point deadline{};
  std::int64_t in_flight = 0;
  std::int64_t completed = 0;
};

caf::behavior run_requester(caf::event_based_actor* self, requester* state) {
  state->self = self;
  return {[state](int requests) {
            while (requests-- > 0)
              state->start();
          },
          [state, self](caf::close_atom) {
            state->is_paced = false;
            if (state->in_flight == 0)
              self->quit();
          }};
}

/// Starts one request for each datagram.
void follow_pacer(const caf::actor& worker, steady::time_point deadline, std::uint16_t port) {
  const int socket = ::socket(AF_INET, SOCK_DGRAM, 0);
  const sockaddr_in address{AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {}};
  if (::bind(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0)
    abort_run("cannot bind the port of the pacer");
  for (char byte = 0; steady::now() < deadline && ::recv(socket, &byte, 1, 0) == 1;)
    compat::tell(worker, 1);
  ::close(socket);
  compat::tell(worker, caf::close_atom{});
}

std::function<void(requester&)> request_of(const std::string& kind, std::size_t bytes) {
  const std::string text(bytes, 'x');
  if (kind == "stream")
    return [text](requester& from) {
      for (std::int64_t count = 0; count < stream_batch; ++count)
        compat::send(from.self, from.target, caf::put_atom{}, text);
      from.request<std::int64_t>(stream_batch, caf::get_atom{});
    };
  if (kind == "entities") // 7919 is prime, so this visits all ids.
    return [text, sent = std::int64_t{0}](requester& from) mutable {
      from.request<std::int64_t>(1, ++sent * 7919 % entity_count, text);
    };
  if (kind == "text" || kind == "paced")
    return [text](requester& from) { from.request<std::string>(1, text); };
  const auto large = kind == "doubles"
                         ? caf::make_message(std::vector<double>(bytes / sizeof(double), 1.5))
                         : caf::make_message(std::vector<char>(bytes, 'x'));
  return [large](requester& from) { from.request<std::int64_t>(1, large); };
}

std::string run_load(caf::actor_system& sys, const caf::actor& target, std::istream& arguments) {
  std::string kind;
  int milliseconds = 0;
  int in_flight_or_port = 0;
  std::size_t bytes = 0;
  int timeout = 0;
  arguments >> kind >> milliseconds >> in_flight_or_port >> bytes >> timeout;
  requester state{target, request_of(kind, bytes)};
  if (timeout > 0)
    state.timeout = std::chrono::milliseconds{timeout};
  state.is_paced = kind == "paced";
  const auto begin = steady::now();
  const auto deadline = state.deadline = begin + std::chrono::milliseconds{milliseconds};
  const auto worker = sys.spawn(run_requester, &state);
  const auto has_ended = std::make_shared<std::promise<void>>();
  worker->attach_functor([has_ended] { has_ended->set_value(); });
  if (kind == "paced")
    follow_pacer(worker, deadline, static_cast<std::uint16_t>(in_flight_or_port));
  else
    compat::tell(worker, in_flight_or_port);
  has_ended->get_future().wait();
  const auto took = std::chrono::duration_cast<std::chrono::microseconds>(steady::now() - begin);
  return std::to_string(state.completed) + " " + std::to_string(took.count());
}

bool have_two_hosts_settled(const caf_gossip::cluster& node) {
  const auto hosts = required(node.entities_of("account"));
  return std::ranges::count_if(hosts,
                               [](const auto& host) {
                                 return host.slots > 0 && host.coming.empty() && host.going.empty();
                               })
         == 2;
}

} // namespace

int main(int argc, char** argv) {
  caf::actor_system_config cfg;
  caf_gossip::load(cfg);
  caf_gossip::test::add_number_lists(cfg);
  required(caf_gossip::parse(cfg, argc, argv));
  if (compat::has_printed_help(cfg))
    return 0;
  caf::actor_system sys{cfg};
  auto node = caf_gossip::cluster::of(sys);
  required(node.start().and_then([&] { return node.await_joined(60s); }));
  caf::actor target;
  for (std::string line; std::getline(std::cin, line);) {
    std::istringstream arguments{line};
    std::string command;
    std::string result;
    arguments >> command;
    if (command == "serve") {
      required(node.publish("echo", sys.spawn(echo)));
    } else if (command == "find") {
      target = required(node.await("echo", 60s));
    } else if (command == "host") {
      std::size_t copies = 0;
      arguments >> copies;
      const caf_gossip::entity_options options{.idle = 1h, .copies = copies};
      target = required(node.entities<std::int64_t>("account", make_account, options));
    } else if (command == "use") {
      target = required(node.entities<std::int64_t>("account"));
      while (!have_two_hosts_settled(node))
        std::this_thread::sleep_for(10ms);
    } else {
      result = run_load(sys, target, arguments);
    }
    std::cout << "= " << result << std::endl;
  }
  std::_Exit(0);
}
