#include "actors/remoting/module/remoting_extension.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include <caf/actor_cast.hpp>

#include "actors/cluster/admin/log/loss_output.hpp"
#include "actors/cluster/admin/metric_writer.hpp"
#include "actors/cluster/module/exit_watchdog.hpp"
#include "actors/cluster/serialization/node_identity.hpp"
#include "actors/cluster/threads/ending.hpp"
#include "actors/cluster/time/virtual_time.hpp"
#include "actors/remoting/admin/remoting_routes.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "actors/remoting/links/relay_router.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "actors/remoting/node/directory_actor.hpp"
#include "actors/remoting/singleton/singleton_failures.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/net/asio_transport.hpp"
#include "caf_gossip/net/end_to_end_session.hpp"
#include "caf_gossip/state/store/key.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

constexpr std::string_view remoting_gauges[] = {"names",
                                                "clients",
                                                "client_subscriptions",
                                                "entity_subscriptions",
                                                "relayed_connections",
                                                "relay_circuits",
                                                "relay_bytes_in_flight"};

bool is_killed_by_test(const detail::driven_config* kit) {
  return kit != nullptr && kit->is_killed;
}

/// Gives relayed connections the credentials of direct ones.
void secure_relaying(remoting& wire, const letters_context& node,
                     const std::weak_ptr<actor_directory>& directory) {
  net::node_credentials credentials{node.cfg.cluster_name, node.keys, nullptr};
  if (const auto* sockets = dynamic_cast<const net::asio_transport*>(node.network.get()))
    credentials.tls = {node.network, &sockets->tls()};
  wire.relays().use_credentials(std::move(credentials), [directory](const node_id& id) {
    const auto found = directory.lock();
    const auto lookup = [&id](const auto& members) { return members.member(id); };
    const auto member = found ? found->monitors().ask(lookup) : std::nullopt;
    return member ? member->address : authority{};
  });
}

/// The exit signal takes the way through the event stream, so that it follows the `shutdown` event
/// for each subscription that the actor has made before.
actor_directory::terminator terminator_through(const event_stream_actor_handle& stream,
                                               const std::weak_ptr<exit_watchdog>& watchdog) {
  return [weak = caf::actor_cast<caf::weak_actor_ptr>(stream),
          watchdog](const caf::strong_actor_ptr& actor) {
    const auto terminate = [actor, watchdog] {
      dismiss(actor);
      if (const auto found = watchdog.lock())
        found->probe(actor, exit_watchdog::actor_owner::program);
    };
    if (const auto alive = weak.lock(); alive && !has_ended(*alive->get()))
      compat::tell(alive, directory_call{terminate});
    else
      terminate();
  };
}

/// Only the middleman can meet a member of another cluster, which may have the same id.
std::string_view node_id_scope(const caf::actor_system& sys, const config& cfg) {
  const bool is_needed = sys.has_middleman() && cfg.cluster_name != config{}.cluster_name;
  return is_needed ? cfg.cluster_name : std::string_view{};
}

actor_metrics metrics_of(actor_directory& directory, remoting& wire) {
  const auto& seen = wire.counters();
  const auto& relays = wire.relays();
  const auto active = std::ranges::count(relays.streams(), relayed_stream::state::active,
                                         &relayed_stream::current_state);
  const auto circuits = relays.circuit_stats();
  return {directory.index().size(),
          seen.opened,
          seen.lost,
          seen.messages_failed,
          seen.requests_failed,
          seen.messages_refused,
          wire.clients().size(),
          seen.clients_refused,
          relays.opened(),
          static_cast<std::uint64_t>(active),
          circuits.circuits,
          circuits.forwarded_bytes,
          circuits.unacknowledged_bytes};
}

} // namespace

remoting_extension::remoting_extension(cluster_module& owner, letters_factory make_letters,
                                       std::shared_ptr<upper_layer> upper)
    : owner_(owner),
      make_letters_(std::move(make_letters)),
      topics_(std::make_shared<topic_registry>(owner.system(), detail::random_bits())),
      upper_(std::move(upper)) {}

directory_actor_handle remoting_extension::directory_actor() const {
  return caf::actor_cast<directory_actor_handle>(owner_.delegate());
}

void remoting_extension::init(caf::actor_system_config& cfg) {
  binding_ = bind_topics(cfg, topics_);
  if (const auto& settings = owner_.status(); settings && settings->actors_enabled)
    set_node_id(owner_.system(), settings->node_id, node_id_scope(owner_.system(), *settings));
}

void remoting_extension::start() {
  auto& sys = owner_.system();
  const auto& cfg = *owner_.status();
  const letters_context node{sys, cfg, owner_.network(),
                             [view = owner_.view()] { return view->summary().self; },
                             owner_.keys()};
  if (cfg.actors_enabled) {
    wire_ = std::make_shared<remoting>(sys, make_letters_(node), upper_->rules(),
                                       cfg.network_bytes_max / 4, cfg.clients_max, cfg.node_id,
                                       cfg.actors_message_bytes_max);
    dials_ = std::make_shared<detail::dial_check>(std::bind_front(&remoting::probe, wire_));
  }
  const auto print = [cfg, kit = detail::test_kit_of(sys)](const std::string& text,
                                                           bool is_closed) {
    if ((is_closed || cfg.log_file.empty()) && !is_killed_by_test(kit))
      detail::write_loss(cfg, text);
  };
  directory_ = std::make_shared<actor_directory>(
      cfg, owner_.state(), wire_, terminator_through(owner_.event_stream(), owner_.watchdog()),
      zone_preference{cfg.node_id, cfg.zone, owner_.view()}, print);
  directory_->local().set_key_claims(
      std::bind_front(&upper_layer::are_free_keys_claimed, upper_.get(), std::ref(sys)));
  topics_->attach(directory_, cfg.state_keys_max);
  if (wire_)
    secure_relaying(*wire_, node, directory_);
  owner_.set_delegate(caf::actor_cast<caf::actor>(sys.spawn<class directory_actor, caf::hidden>(
      directory_context{cfg, directory_, upper_, topics_, owner_.state(), owner_.event_stream(),
                        owner_.view(), caf::actor_cast<caf::actor>(owner_.membership()),
                        owner_.node_thread(), owner_.counter(), owner_.service_thread()})));
}

void remoting_extension::stop(stop_phase phase) {
  switch (phase) {
    case stop_phase::dismiss_users:
      return dismiss_users();
    case stop_phase::release_objects:
      if (const auto& delegate = owner_.delegate()) { // A node with invalid settings has none.
        auto* const actor =
            static_cast<class directory_actor*>(caf::actor_cast<caf::abstract_actor*>(delegate));
        compat::tell(delegate, directory_call{[actor] { actor->dismiss_spawned(); }});
      }
      return;
    case stop_phase::end_actors:
      return topics_->clear();
    case stop_phase::network_stopped:
      if (wire_)
        wire_->stop();
      return;
    case stop_phase::threads_stopped:
      if (wire_ && !is_killed_by_test(detail::test_kit_of(owner_.system())))
        if (const auto unreported = wire_->losses().take())
          detail::write_loss(*owner_.status(), *unreported);
      return topics_->detach();
  }
}

void remoting_extension::dismiss_users() {
  if (directory_)
    directory_->close(owner_.actors());
  const auto terminate = terminator_through(owner_.event_stream(), owner_.watchdog());
  for (const auto& subscriber : topics_->subscribers())
    terminate(subscriber);
}

void remoting_extension::keys_reloaded(bool has_removed_keys) {
  if (!wire_)
    return;
  for (const auto& connection : wire_->peers())
    connection->drop_untrusted();
  if (has_removed_keys)
    wire_->connect_again();
}

// -- for operators --------------------------------------------------------------------------------

std::vector<admin_route> remoting_extension::routes() {
  return remoting_routes(*owner_.state(), wire_);
}

actor_metrics remoting_extension::metrics() const {
  auto result = wire_ ? metrics_of(*directory_, *wire_) : actor_metrics{};
  const auto& topics = topics_->counters();
  result.entity_subscriptions = topics.entity_subscriptions;
  result.client_subscriptions = topics.client_subscriptions;
  result.subscriptions_refused = topics.subscriptions_refused;
  return result;
}

void remoting_extension::write_metrics(std::string& text) const {
  metric_writer writer{text, "actors", remoting_gauges};
  writer.write_fields(metrics());
  const auto write = [&](std::string_view name, auto counter) {
    writer.write(name, wire_ ? (wire_->counters().*counter).load() : 0);
  };
  write("messages_sent", &link_counters::messages_sent);
  write("messages_received", &link_counters::messages_received);
  write("dials_deferred", &link_counters::dials_deferred);
  write("relay_searches_deferred", &link_counters::relay_searches_deferred);
}

void remoting_extension::diagnose(std::vector<finding>& findings, bool is_poll) {
  if (directory_)
    for (const auto gates = directory_->index().find(gate_name); const auto& gate : *gates)
      if (gate->is_refused())
        findings.push_back({from_caf(gate->link->block_reason()).text,
                            "stop either that member or the newer members; until then no shard "
                            "gets a new owner"});
  if (dials_)
    std::ranges::move(
        dials_->run(*owner_.view()->snapshot(), is_poll, std::chrono::steady_clock::now()),
        std::back_inserter(findings));
  std::ranges::move(detail::singleton_findings(cluster::of(owner_.system())),
                    std::back_inserter(findings));
}

std::optional<std::string> remoting_extension::describe(const gossip_update& update) const {
  if (update.key == actors_key)
    if (const auto actor = from_bytes<published_actor>(update.value))
      return actor->name;
  return std::nullopt;
}

} // namespace caf_gossip
