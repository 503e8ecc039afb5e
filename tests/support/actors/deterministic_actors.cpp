#include "tests/support/actors/deterministic_actors.hpp"

#include <algorithm>
#include <iterator>
#include <stdexcept>

#include <caf/actor_cast.hpp>
#include <caf/settings.hpp>

namespace caf_gossip::test {

// -- recording_transport --------------------------------------------------------------------------

expected<authority> recording_transport::start(const authority& where) {
  if (refuse_start)
    return tl::unexpected{*refuse_start};
  auto bound = inner_.start(where);
  running = running || bound.has_value();
  return bound;
}

expected<void> recording_transport::reload_keys() {
  ++reloads;
  return refuse_reload ? expected<void>{tl::unexpected{*refuse_reload}} : expected<void>{};
}

expected<void> recording_transport::send(net::outbound what) {
  if (rewrite)
    rewrite(what);
  sent.push_back(what);
  if (refuse)
    if (auto refused = refuse(what))
      return tl::unexpected{std::move(*refused)};
  return inner_.send(std::move(what));
}

std::vector<net::inbound> recording_transport::poll(net::inbox whose) {
  ++polls;
  auto result = std::exchange(brought_[index(whose)], {});
  auto received = inner_.poll(whose);
  std::move(received.begin(), received.end(), std::back_inserter(result));
  return result;
}

void recording_transport::on_arrival(net::inbox whose, std::function<void()> wake) {
  wakes_[index(whose)] = wake;
  inner_.on_arrival(whose, std::move(wake));
}

void recording_transport::bring(net::inbound what, net::inbox whose) {
  brought_[index(whose)].push_back(std::move(what));
  wakes_[index(whose)]();
}

void recording_transport::stop() {
  running = false;
  inner_.stop();
}

// -- recorder -------------------------------------------------------------------------------------

namespace {

template <class... Events>
caf::behavior recording(const std::shared_ptr<std::vector<cluster_event>>& to,
                        const std::variant<Events...>*) {
  return caf::behavior{[to](const Events& what) { to->push_back(what); }...};
}

} // namespace

void recorder::end() {
  if (*actor_)
    compat::send_exit(*actor_, caf::exit_reason::kill);
  *actor_ = nullptr;
}

std::vector<std::uint64_t> recorder::sequences() const {
  std::vector<std::uint64_t> result;
  for (const auto& event : *events_)
    result.push_back(std::visit([](const auto& what) { return what.stamp.sequence; }, event));
  return result;
}

// -- virtual_node ---------------------------------------------------------------------------------

virtual_node::virtual_node(deterministic_actors& world, std::string id, const settings& options,
                           bool with_module)
    : world_(world), id_(std::move(id)), where_(deterministic_actors::at(world.count())) {
  if (world.configure)
    world.configure(cfg_);
  if (with_module) {
    deterministic_actors::load_module(
        cfg_, id_, where_,
        [this](const net::transport_config& limits) {
          return network_ = std::make_shared<recording_transport>(world_.network, limits);
        },
        world.extensions);
    caf::put(cfg_.content, "gossip.actors-enabled", false); // unless a test wants it
    for (const auto& [name, value] : options)
      caf::put(cfg_.content, "gossip." + name, value);
  }
  sys_.emplace(cfg_);
  world.attach(*sys_);
}

virtual_node::~virtual_node() {
  world_.detach(*sys_);
  for (auto& who : recorders_)
    who.end();
  world_.settle();
  end_module(*sys_);
  sys_.reset();
}

void virtual_node::run_in_actor(std::function<void(caf::event_based_actor*)> body) {
  spawn_role(*sys_, std::move(body));
  world_.settle();
}

template answer<void> virtual_node::request<void>(const caf::actor&, const caf::message&);
template answer<int> virtual_node::request<int>(const caf::actor&, const caf::message&);
template answer<std::string> virtual_node::request<std::string>(const caf::actor&,
                                                                const caf::message&);
template answer<caf::actor> virtual_node::request<caf::actor>(const caf::actor&,
                                                              const caf::message&);

answer<void> virtual_node::start() {
  return ask<void>(facade().gossiper(), start_gossip{});
}

answer<void> virtual_node::stop() {
  return ask<void>(facade().gossiper(), stop_gossip{});
}

gossiper_status virtual_node::status() {
  return ask<gossiper_status>(facade().gossiper(), get_gossiper_status{}).value();
}

membership_snapshot virtual_node::snapshot() {
  return ask<membership_snapshot>(facade().membership(), get_membership{}).value();
}

event_stats virtual_node::stats() {
  return ask<event_stats>(facade().event_stream(), get_event_stats{}).value();
}

recorder virtual_node::record() {
  recorder result;
  const auto role = [events = result.events_](caf::event_based_actor*) {
    return recording(events, static_cast<const cluster_event*>(nullptr));
  };
  *result.actor_ = caf::actor_cast<caf::strong_actor_ptr>(spawn_role(*sys_, role));
  recorders_.push_back(result);
  return result;
}

recorder virtual_node::subscribed(start_with first) {
  auto result = record();
  facade().subscribe(caf::actor_cast<caf::actor>(result.handle()), first);
  world_.settle();
  return result;
}

// -- deterministic_actors -------------------------------------------------------------------------

deterministic_actors::~deterministic_actors() {
  while (!nodes_.empty())
    remove(*nodes_.back());
}

virtual_node& deterministic_actors::add(std::string id, settings options, bool with_module) {
  nodes_.push_back(std::make_unique<virtual_node>(*this, std::move(id), options, with_module));
  ++added_;
  return *nodes_.back();
}

void deterministic_actors::remove(virtual_node& node) {
  const auto found =
      std::find_if(nodes_.begin(), nodes_.end(), [&](auto& one) { return one.get() == &node; });
  if (found == nodes_.end())
    throw std::logic_error{"the node is gone already"};
  // Its last words may wake the others, but they must not find it among the living.
  const auto ending = std::move(*found);
  nodes_.erase(found);
}

std::pair<std::string, caf::config_value> deterministic_actors::through_first() {
  return {"seeds", caf::config_value{std::vector<std::string>{to_string(at(0))}}};
}

} // namespace caf_gossip::test
