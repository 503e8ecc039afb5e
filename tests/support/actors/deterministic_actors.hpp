/// Whole nodes, actor system and all, in one thread and in virtual time.
///
/// Every node is an actor system under a virtual scheduler; their networks are transports of
/// one memory network. Nothing happens but inside `settle` and `advance`.
#pragma once

#include <array>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include <caf/actor_cast.hpp>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/message.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/module/module.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/test_kit/virtual_world.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/messages.hpp"
#include "caf_gossip/net/memory_transport.hpp"
#include "seam/sending.hpp"
#include "simulator/printing.hpp"
#include "test_seam/types.hpp"
#include "test_seam/virtual_system.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

/// Spawns a hidden actor that plays a role: a function of `event_based_actor*` that returns its
/// behavior or nothing. It is an argument, because CAF dereferences a null pointer for functions
/// without arguments, which the sanitizer reports.
template <class Role>
caf::actor spawn_role(caf::actor_system& sys, Role role) {
  const auto play = [](caf::event_based_actor* self, Role what) { return what(self); };
  return sys.spawn<caf::hidden>(play, std::move(role));
}

using caf_gossip::detail::end_module;

/// A memory transport that remembers what went through it and can be told to fail.
class recording_transport final : public net::transport {
public:
  recording_transport(net::memory_network& network, net::transport_config cfg)
      : inner_(network, std::move(cfg)) {}

  /// Every frame that was handed to `send`, accepted or not.
  std::vector<net::outbound> sent;
  /// Changes frames before they are sent.
  std::function<void(net::outbound&)> rewrite;
  /// Errors for frames to refuse.
  std::function<std::optional<error>(const net::outbound&)> refuse;
  /// The error of every `start`.
  std::optional<error> refuse_start;
  /// The error of every `reload_keys`.
  std::optional<error> refuse_reload;
  std::size_t reloads = 0;
  std::size_t polls = 0;
  bool running = false;

  expected<authority> start(const authority& where) override;
  expected<void> send(net::outbound what) override;
  expected<void> reload_keys() override;
  using net::transport::poll;
  std::vector<net::inbound> poll(net::inbox whose) override;
  void stop() override;
  [[nodiscard]] net::transport_stats stats() const override { return inner_.stats(); }
  void on_arrival(net::inbox whose, std::function<void()> wake) override;

  /// Lets a frame arrive that nobody has sent through the network.
  void bring(net::inbound what, net::inbox whose = net::inbox::membership);

private:
  static constexpr std::size_t index(net::inbox whose) { return static_cast<std::size_t>(whose); }

  net::memory_transport inner_;
  std::array<std::vector<net::inbound>, net::inbox_count> brought_;
  std::array<std::function<void()>, net::inbox_count> wakes_;
};

/// What a request was answered with, once it was.
template <class T>
class answer {
public:
  [[nodiscard]] bool arrived() const { return result_->has_value(); }

  /// `none` for a success; `timeout` while there is no answer.
  [[nodiscard]] errc code() const {
    if (!arrived())
      return errc::timeout;
    return **result_ ? errc::none : (*result_)->error().code;
  }

  [[nodiscard]] std::string text() const {
    return arrived() && !**result_ ? (*result_)->error().text : std::string{};
  }

  /// Has the code `none` unless an error has arrived.
  [[nodiscard]] error failure() const {
    return arrived() && !**result_ ? (*result_)->error() : error{};
  }

  /// Throws unless there is a successful answer.
  [[nodiscard]] std::add_lvalue_reference_t<const T> value() const {
    return result_->value().value();
  }

  void set(expected<T> result) const { *result_ = std::move(result); }

private:
  std::shared_ptr<std::optional<expected<T>>> result_ =
      std::make_shared<std::optional<expected<T>>>();
};

/// Remembers the events an actor got, in order.
class recorder {
public:
  [[nodiscard]] const caf::strong_actor_ptr& handle() const { return *actor_; }
  [[nodiscard]] const std::vector<cluster_event>& events() const { return *events_; }
  void forget() { events_->clear(); }
  void end();

  template <class Event>
  [[nodiscard]] std::vector<Event> told() const {
    std::vector<Event> result;
    for (const auto& event : *events_)
      if (const auto* match = std::get_if<Event>(&event))
        result.push_back(*match);
    return result;
  }

  /// The numbers that the event stream gave.
  [[nodiscard]] std::vector<std::uint64_t> sequences() const;

private:
  friend class virtual_node;

  std::shared_ptr<std::vector<cluster_event>> events_ =
      std::make_shared<std::vector<cluster_event>>();
  /// Shared, so that no copy keeps the actor alive after its system.
  std::shared_ptr<caf::strong_actor_ptr> actor_ = std::make_shared<caf::strong_actor_ptr>();
};

/// Sets an option of the group "gossip".
using settings = std::vector<std::pair<std::string, caf::config_value>>;

class deterministic_actors;

/// The layers that the test program links; a source in layers/ defines it.
extension_factory linked_extensions(const deterministic_actors& world);

class virtual_node {
public:
  virtual_node(deterministic_actors& world, std::string id, const settings& options,
               bool with_module);
  ~virtual_node();

  virtual_node(const virtual_node&) = delete;
  virtual_node& operator=(const virtual_node&) = delete;

  caf::actor_system& sys() { return *sys_; }
  virtual_scheduler& scheduler() { return caf_gossip::detail::scheduler_of(*sys_); }
  cluster facade() { return cluster::of(*sys_); }
  cluster_module& owner() { return *cluster_module::of(*sys_); }
  entity_services& services() { return *entity_services::of(*sys_); }
  recording_transport& network() { return *network_; }
  /// Where the node binds to.
  [[nodiscard]] const authority& where() const { return where_; }
  [[nodiscard]] const std::string& id() const { return id_; }

  /// These let everything happen that needs no time.
  answer<void> start();
  answer<void> stop();
  gossiper_status status();
  membership_snapshot snapshot();
  event_stats stats();

  /// Sends a request; its answer may need time.
  template <class T, class Handle, class... Parts>
  answer<T> ask(const Handle& whom, Parts... what) {
    return request<T>(caf::actor_cast<caf::actor>(whom), caf::make_message(std::move(what)...));
  }

  recorder record();
  recorder subscribed(start_with first = start_with::live);

private:
  /// The type of the message is no parameter, because each kind takes the compiler seconds.
  template <class T>
  answer<T> request(const caf::actor& whom, const caf::message& what);
  /// Runs `body` in a new actor, and settles. It is no template, so CAF's `spawn` is compiled once.
  void run_in_actor(std::function<void(caf::event_based_actor*)> body);

  deterministic_actors& world_;
  std::string id_;
  authority where_;
  std::shared_ptr<recording_transport> network_;
  caf::actor_system_config cfg_;
  std::optional<virtual_system> sys_;
  std::vector<recorder> recorders_;
};

class deterministic_actors : public caf_gossip::detail::virtual_world {
public:
  deterministic_actors() : virtual_world(time_point{1h}) {}
  ~deterministic_actors() override;

  deterministic_actors(const deterministic_actors&) = delete;
  deterministic_actors& operator=(const deterministic_actors&) = delete;

  /// Is called with the configuration of each new node.
  std::function<void(caf::actor_system_config&)> configure;

  /// The layers of each new node. If it is empty, the node has the cluster layer alone.
  extension_factory extensions = linked_extensions(*this);

  /// Makes a node that binds to `at(index)`; `start` starts it.
  virtual_node& add(std::string id, settings options = {}, bool with_module = true);

  /// Ends the node's actor system as `~actor_system` does.
  void remove(virtual_node& node);

  /// The setting that lets a node join through the first one.
  static std::pair<std::string, caf::config_value> through_first();

  [[nodiscard]] std::size_t count() const { return added_; }

private:
  std::size_t added_ = 0;
  std::vector<std::unique_ptr<virtual_node>> nodes_;
};

template <class T>
answer<T> virtual_node::request(const caf::actor& whom, const caf::message& what) {
  answer<T> result;
  run_in_actor([=](caf::event_based_actor* self) {
    const auto failed = [result](const caf::error& why) {
      result.set(tl::unexpected<error>{from_caf(why)});
    };
    auto asked = compat::request(self, whom, caf::infinite, what);
    if constexpr (std::is_void_v<T>)
      std::move(asked).then([result]() { result.set({}); }, failed);
    else
      std::move(asked).then([result](T& value) { result.set(std::move(value)); }, failed);
  });
  return result;
}

// Most requests have these results.
extern template answer<void> virtual_node::request<void>(const caf::actor&, const caf::message&);
extern template answer<int> virtual_node::request<int>(const caf::actor&, const caf::message&);
extern template answer<std::string> virtual_node::request<std::string>(const caf::actor&,
                                                                       const caf::message&);
extern template answer<caf::actor> virtual_node::request<caf::actor>(const caf::actor&,
                                                                     const caf::message&);

} // namespace caf_gossip::test
