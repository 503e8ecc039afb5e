#include "actors/cluster/module/module.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdio>
#include <iostream>
#include <string>
#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/scoped_actor.hpp>

#include "actors/cluster/admin/log/event_writer.hpp"
#include "actors/cluster/deaths/death_actor.hpp"
#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/gossiper/consensus/consensus_actor.hpp"
#include "actors/cluster/membership/saved_state/voter_file.hpp"
#include "actors/cluster/membership/security/security_watch.hpp"
#include "actors/cluster/membership/seeds/seed_finder.hpp"
#include "actors/cluster/module/config_file.hpp"
#include "actors/cluster/module/exit_watchdog.hpp"
#include "actors/cluster/module/node_actor.hpp"
#include "actors/cluster/module/options.hpp"
#include "actors/cluster/module/settings_audit.hpp"
#include "actors/cluster/state/entry_verifier.hpp"
#include "actors/cluster/tables/table_extension.hpp"
#include "actors/cluster/threads/ending.hpp"
#include "actors/cluster/threads/spawn_blocking.hpp"
#include "actors/cluster/time/clocks.hpp"
#include "actors/cluster/time/virtual_time.hpp"
#include "caf_gossip/base/config/shutdown_budget.hpp"
#include "caf_gossip/base/incarnation.hpp"
#include "caf_gossip/base/text/rough_time.hpp"
#include "caf_gossip/member_access.hpp"
#include "caf_gossip/net/asio_transport.hpp"
#include "seam/event_group.hpp"
#include "seam/module/binding.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

/// Added to the limits that the gossiper keeps itself.
constexpr std::chrono::seconds stop_grace{5};

/// An actor that does not end within this time is left behind. It can only hang in code of the
/// application, such as a source of actor counts.
constexpr std::chrono::seconds end_limit{5};
/// For the actors after one that was left behind: they may all wait for the same stuck workers.
constexpr std::chrono::milliseconds end_limit_when_stuck{100};

std::string random_node_id() {
  std::array<char, 24> text{};
  const auto length = std::snprintf(text.data(), text.size(), "node-%08x",
                                    static_cast<unsigned>(detail::random_bits()));
  return {text.data(), static_cast<std::size_t>(length)};
}

/// Microseconds since 1970, but always more than the last time (caf_gossip/base/incarnation.hpp).
std::function<std::uint64_t()> incarnations(std::uint64_t last) {
  return [last]() mutable {
    const auto now = std::chrono::duration_cast<std::chrono::microseconds>(
        std::chrono::system_clock::now().time_since_epoch());
    last = incarnation::of_new_process(static_cast<std::uint64_t>(now.count()), last);
    return last;
  };
}

struct voter_writer : caf::event_based_actor {
  using caf::event_based_actor::event_based_actor;

  caf::behavior make_behavior() override {
    return {[](const directory_call& call) { call.what(); }};
  }
};

/// A node whose disk fails votes like a node without a state directory, and warns.
voter_storage open_voter_storage(caf::actor_system& sys, const config& cfg,
                                 const std::shared_ptr<saved_state>& saved,
                                 const event_stream_actor_handle& events) {
  const auto file = std::make_shared<voter_file>(
      std::shared_ptr<const state_folder>{saved, &saved->folder()}, cfg.cluster_name, cfg.node_id);
  const auto warn = [events](const std::string& reason) {
    compat::tell(events, publish_events{{security_warning{{}, reason}}});
  };
  const auto last = file->load();
  if (!last)
    warn("this node starts without its saved voters: " + last.error().text);
  const auto save = [file, warn](std::uint64_t number, const detail::saved_voters& voters) {
    if (const auto written = file->save(number, voters); !written)
      warn("this node cannot save its voters: " + written.error().text);
  };
  return {last.value_or(detail::saved_voters{}), save, spawn_blocking<voter_writer>(sys)};
}

} // namespace

net::transport_config network_settings(const config& cfg) {
  net::transport_config network;
  network.cluster_name = cfg.cluster_name;
  network.keyring_file = cfg.security_keyring_file;
  network.certificates = {cfg.security_certificate_file, cfg.security_certificate_key_file,
                          cfg.security_authorities_file};
  network.insecure = cfg.security_insecure;
  network.is_client = is_client(cfg);
  // What waits to be sent may take half of the memory, and one peer a sixteenth of that.
  constexpr std::size_t peers_that_fill_it = 16;
  network.outbound_bytes_max = cfg.network_bytes_max / 2;
  network.outbound_bytes_per_peer_max = network.outbound_bytes_max / peers_that_fill_it;
  network.inbound_bytes_max = cfg.network_bytes_max / 4;
  network.partial_bytes_max = cfg.network_bytes_max / 4;
  network.datagram_bytes_max = cfg.datagram_bytes_max;
  if (cfg.advertise.empty())
    for (const auto& seed : cfg.seeds)
      if (auto where = parse_authority(seed))
        network.others.push_back(std::move(*where));
  network.request_timeout = cfg.gossip_request_timeout;
  // The probe waits a little longer for its stream (`widened_probe_time`).
  network.probe_timeout = 2 * cfg.probe_timeout;
  // Less than a newcomer has to answer (`admission::ask_next`), so that it learns what takes so
  // long.
  network.lookup_timeout = 4 * cfg.probe_timeout;
  // Joining has a back-off of its own; a longer one here would only add to it.
  network.backoff_max = std::min(network.backoff_max, cfg.join_retry_max / 2);
  network.backoff_min = std::min(network.backoff_min, network.backoff_max);
  return network;
}

std::shared_ptr<net::transport> make_asio_transport(const config& cfg) {
  return std::make_shared<net::asio_transport>(network_settings(cfg));
}

void load_cluster(caf::actor_system_config& cfg) {
  load_module(cfg, {});
}

void set_seed_function(caf::actor_system_config& cfg, seed_function function) {
  load_module(cfg, {.find_seeds = std::move(function)});
}

void module_factory::merge(const module_factory& later) {
  if (later.make_transport)
    make_transport = later.make_transport;
  if (later.add_extensions)
    add_extensions = later.add_extensions;
  if (later.find_seeds)
    find_seeds = later.find_seeds;
}

caf::actor_factory_result find_gossiper(caf::actor_system& sys, const caf::message& arguments) {
  const auto* owner = cluster_module::of(sys);
  if (owner == nullptr || !arguments.empty() || !owner->gossiper())
    return {};
  return {caf::actor_cast<caf::strong_actor_ptr>(owner->gossiper()),
          sys.message_types<gossiper_handle>()};
}

// -- as the actor system sees it ------------------------------------------------------------------

compat::module_base* module_factory::operator()(caf::actor_system& sys) const {
  return new cluster_module(sys, *this);
}

cluster_module::cluster_module(caf::actor_system& sys, module_factory made_by)
    : module_base(sys),
      system_(sys),
      factory_(std::move(made_by)),
      settings_(fail(errc::not_started, "the module is not initialized")),
      view_(std::make_shared<shared_view>()),
      counter_(std::make_shared<actor_counter>()) {
  if (factory_.add_extensions)
    factory_.add_extensions(*this, extensions_);
  has_full_library_ = !extensions_.empty();
}

cluster_module* cluster_module::of(caf::actor_system& sys) {
  return static_cast<cluster_module*>(compat::module_address(sys));
}

void cluster_module::init(caf::actor_system_config& cfg) {
  auto audited = audit_settings(cfg, process_command_line(), has_full_library_);
  settings_ = std::move(audited.settings);
  bind(cfg, settings_ ? settings_->gossip_actor_name : gossiper_factory_name);
  for (const auto& warning : audited.warnings)
    std::cerr << "caf_gossip: " << warning << '\n';
  if (settings_ && !settings_->state_dir.empty())
    recall_last_run();
  if (settings_ && settings_->node_id.empty())
    settings_->node_id = random_node_id();
  if (settings_ && saved_)
    open_keys();
  for (const auto& layer : extensions_)
    layer->init(cfg);
}

void cluster_module::recall_last_run() {
  auto opened = saved_state::open(*settings_, time_of_day());
  if (!opened) {
    settings_ = tl::unexpected{opened.error()};
    return;
  }
  saved_ = std::move(*opened);
  // Waiting for a generated id to become free is pointless: the next start can take a new one.
  has_generated_id_ = settings_->node_id.empty() && trust_of(*settings_) != trust_kind::listed;
  settings_->stop_when_replaced = settings_->stop_when_replaced || has_generated_id_;
  settings_->node_id = saved_->last().id;
}

void cluster_module::open_keys() {
  if (auto opened = open_node_keys(*settings_, *saved_, time_of_day()))
    keys_ = std::move(*opened);
  else
    settings_ = tl::unexpected{opened.error()};
}

void cluster_module::start() {
  compat::set_module_address(system_, this);
  events_ = compat::event_group{system_};
  // The test scheduler runs nothing by itself, and its time is virtual.
  watchdog_ = std::make_shared<exit_watchdog>(settings_ && !is_deterministic(system_) ? *settings_
                                                                                      : config{});
  std::shared_ptr<node_signatures> signatures = keys_;
  if (keys_ && keys_->is_required())
    signatures = verifier_ = std::make_shared<entry_verifier>(keys_);
  if (settings_)
    state_ = std::make_shared<shared_gossiper>(
        *settings_, detail::timing_seed(system_), [this] { return system_.clock().now(); },
        signatures);
  // In tests CAF's clock lets time pass, and everything runs on one thread.
  if (!is_deterministic(system_))
    for (auto* thread : {&node_thread_, &events_thread_, &service_thread_})
      *thread = std::make_shared<actor_thread>(system_);
  event_stream_actor::observer on_event;
  if (settings_) {
    deaths_ = std::make_shared<death_tracker>(*settings_, state_, view_);
    on_event = [deaths = deaths_](const cluster_event& event) { deaths->learn(event); };
  }
  stream_ = system_.spawn<event_stream_actor, caf::hidden>(events_, state_, events_thread_,
                                                           subscriptions_, std::move(on_event));
  if (!settings_) {
    report(settings_.error());
    return;
  }
  if (!settings_->log_file.empty())
    open_log(*settings_);
  admin_certificate_ = make_admin_certificate(*settings_);
  spawn_actors(*settings_);
  add(spawn_death_actor(system_, {deaths_, settings_->cluster_name, folder(), stream_}));
  if (has_generated_id_)
    add_listener(system_.spawn<caf::hidden>(duplicate_watch, saved_, view_));
  if (!settings_->admin_address.empty())
    open_admin(*settings_);
  on_started();
  if (settings_->autostart)
    compat::tell(gossiper_, autostart_gossip{});
}

void cluster_module::spawn_actors(const config& cfg) {
  network_ = factory_.make_transport ? factory_.make_transport(cfg) : make_asio_transport(cfg);
  network_->use_node_keys(keys_);
  network_->run_in(node_thread_);
  transport_ = system_.spawn<transport_actor, caf::hidden>(network_, node_thread_);
  std::optional<voter_storage> voters;
  if (saved_)
    add(voters.emplace(open_voter_storage(system_, cfg, saved_, stream_)).worker);
  membership_ = system_.spawn<membership_coordinator_actor, caf::hidden>(
      membership_context{network_, state_, stream_, view_, with_live_setting, node_thread_,
                         std::move(voters), cfg.actors_enabled});
  const auto last = saved_ ? saved_->last() : saved_node{};
  caf::actor finder;
  // No other thread may send to the actors of a test.
  auto function = is_deterministic(system_) ? seed_function{} : factory_.find_seeds;
  if (auto sources = seed_sources(cfg); !sources.empty() || function) {
    finder = spawn_blocking(system_, seed_finder, std::move(sources), std::move(function),
                            membership_, view_, network_);
    add(finder);
  }
  auto table_actor = add_tables(cfg);
  for (const auto& layer : extensions_)
    layer->start();
  if (!delegate_)
    state_->run_without_follower();
  gossiper_ = system_.spawn<gossiper_actor, caf::hidden>(
      gossiper_context{cfg, network_, transport_, membership_, std::move(finder), stream_,
                       incarnations(last.incarnation), last.members, state_, counter_, delegate_,
                       node_thread_, supervisor_, std::move(table_actor), verifier_});
  supervise_core_actors();
  if (saved_)
    add(spawn_blocking(system_, state_saver, saved_, view_, stream_, keys_));
  consensus_ = std::make_shared<consensus_registry>(state_);
  add_until_finish(
      caf::actor_cast<caf::actor>(system_.spawn<consensus_actor, caf::hidden>(state_, consensus_)));
  node_actor_ = spawn_node_actor(system_, membership_, stream_, node_thread_);
  add_until_finish(caf::actor_cast<caf::actor>(node_actor_));
  const std::function reload = [this] { return reload_key_files(); };
  auto risks = risks_of(cfg);
  if (!risks.empty() || !cfg.security_keyring_file.empty() || !cfg.security_certificate_file.empty()
      || !cfg.security_nodes_file.empty() || admin_certificate_)
    add(system_.spawn<caf::hidden>(security_watch, std::move(risks), reload, stream_));
}

std::shared_ptr<const state_folder> cluster_module::folder() const {
  return saved_ ? std::shared_ptr<const state_folder>{saved_, &saved_->folder()} : nullptr;
}

caf::actor cluster_module::add_tables(const config& cfg) {
  auto tables = std::make_unique<table_extension>(
      system_, table_extension::node_parts{cfg, network_, view_, state_, membership_, folder()});
  const auto actors = tables->take_actors();
  for (const auto& actor : actors)
    add(actor);
  extensions_.insert(extensions_.begin(), std::move(tables));
  return actors.front();
}

/// A node stops as a whole: gracefully while its gossiper runs, and otherwise like a crash.
void cluster_module::supervise_core_actors() {
  supervisor_->start([gossiper = gossiper_, membership = membership_, transport = transport_,
                      stream = stream_, view = view_,
                      state = state_](caf::actor_id failed, const std::string& reason) {
    std::cerr << "caf_gossip: " + reason + '\n';
    compat::tell(stream, publish_events{{shutdown_failed{{}, errc::invalid_state, reason}}});
    if (failed == membership.id()) { // No other actor writes the view.
      view->update({}, {});
      view->stop();
    }
    if (failed != gossiper.id())
      return compat::tell(gossiper, stop_gossip{});
    state->with([](caf_gossip::gossiper& core, time_point) { core.abandon_start(); });
    compat::tell(membership, shut_down_membership{});
    compat::tell(transport, stop_transport{});
  });
  const auto watch = [this](const auto& actor, const char* name) {
    if (actor)
      supervisor_->watch(caf::actor_cast<caf::strong_actor_ptr>(actor), name);
  };
  watch(gossiper_, "gossiper");
  watch(membership_, "membership coordinator");
  watch(transport_, "transport actor");
  watch(stream_, "event stream");
  watch(delegate_, "actor directory");
}

void cluster_module::open_admin(const config& cfg) {
  admin_ = open_admin_endpoint(system_, cfg,
                               {state_, counter_, subscriptions_, view_, supervisor_, deaths_,
                                extensions_, has_full_library_},
                               admin_certificate_, service_thread_);
  if (!admin_ && cfg.log_file.empty())
    std::cerr << "caf_gossip: running without the admin endpoint: " << admin_.error().text << '\n';
  if (!admin_)
    return report(admin_.error());
  add_listener(std::exchange(admin_->keeper, nullptr));
}

void cluster_module::open_log(const config& cfg) {
  auto opened = line_output::open(cfg.log_file, cfg.log_format == "json");
  if (!opened) {
    std::cerr << "caf_gossip: running without a log: " << opened.error().text << '\n';
    return report(opened.error());
  }
  // Not on the service thread: a write to a file blocks while its disk hangs.
  add_listener(spawn_blocking(system_, event_writer,
                              std::make_shared<line_output>(std::move(*opened)), view_));
}

void cluster_module::add_listener(const caf::actor& who) {
  compat::tell(stream_,
               subscribe_events{caf::actor_cast<caf::strong_actor_ptr>(who), start_with::replay});
  add(who);
}

expected<void> cluster_module::reload_key_files() const {
  const auto removed = network_->keys_removed();
  auto done = network_->reload_keys();
  // Who is taken off the list must not stay because another file is bad.
  if (const auto listed = keys_ ? keys_->reload() : done; done)
    done = listed;
  if (const auto renewed = admin_certificate_ ? admin_certificate_->read() : done; done)
    done = renewed;
  for (const auto& layer : extensions_)
    layer->keys_reloaded(network_->keys_removed() != removed);
  return done;
}

expected<void> cluster_module::reload_keys() const {
  auto done = reload_key_files();
  if (!done)
    compat::tell(stream_, publish_events{{security_warning{{}, done.error().text}}});
  return done;
}

void cluster_module::report(const error& why) {
  compat::tell(stream_, publish_events{{startup_failed{{}, why.code, why.text}}});
}

void cluster_module::stop() {
  leave_and_dismiss();
  stop_extensions(stop_phase::end_actors);
  if (admin_)
    admin_->server.reset();
  end_all(added_actors());
  end_all(core_actors());
  added_.clear();
  delegate_ = nullptr;
  node_actor_ = nullptr;
  gossiper_ = nullptr;
  membership_ = nullptr;
  transport_ = nullptr;
  stream_ = nullptr;
  events_ = {};
  watchdog_->enter("stopping the library's threads, probably for a handler on a reader thread");
  if (network_)
    network_->stop();
  stop_extensions(stop_phase::network_stopped);
  for (const auto& thread : {service_thread_, std::exchange(node_thread_, nullptr),
                             std::exchange(events_thread_, nullptr)})
    if (thread)
      thread->stop();
  stop_extensions(stop_phase::threads_stopped);
  compat::set_module_address(system_, nullptr);
  watchdog_->enter("waiting for a handler or a store call to return");
}

expected<void> cluster_module::finish() {
  leave_and_dismiss();
  watchdog_->release();
  return supervisor_->result();
}

void cluster_module::leave_and_dismiss() {
  watchdog_->begin(state_ && state_->status().state != gossiper_state::stopped);
  watchdog_->enter("leaving the cluster");
  leave();
  supervisor_->stop();
  watchdog_->enter("waiting for actors to terminate");
  dismiss_users();
  release_program_objects();
  watchdog_->enter("waiting for actors to terminate");
  watchdog_->probe_workers(system_);
}

void cluster_module::dismiss_users() {
  compat::tell(stream_, dismiss_subscribers{actors()});
  stop_extensions(stop_phase::dismiss_users);
  caf::scoped_actor self{system_, true};
  compat::request(self, stream_, end_limit,
                  directory_call{[] {}}) // It has sent all exit signals then.
      .receive([]() {}, [](const caf::error&) {});
}

void cluster_module::release_program_objects() {
  counter_->replace({});
  std::unique_lock guard{mutex_};
  const auto holders = std::exchange(added_until_finish_, {});
  guard.unlock();
  for (const auto& holder : holders)
    dismiss(holder);
  stop_extensions(stop_phase::release_objects);
}

void cluster_module::stop_extensions(stop_phase phase) {
  for (const auto& layer : extensions_)
    layer->stop(phase);
}

std::chrono::milliseconds cluster_module::shutdown_limit() const {
  return shutdown_budget_of(*settings_).total() + stop_grace;
}

void cluster_module::leave() {
  if (!gossiper_)
    return;
  caf::scoped_actor self{system_, true};
  // A node that never started answers at once.
  const auto limit = shutdown_limit();
  const auto is_stopped = [this] { return state_->status().state == gossiper_state::stopped; };
  auto code = errc::none;
  compat::request(self, gossiper_, limit, stop_gossip{})
      .receive([]() {}, [&code](const caf::error& failure) { code = from_caf(failure).code; });
  if (code == errc::already_stopped && state_->wait_until(is_stopped, limit))
    // Another caller has begun the leave. The gossiper responds after it has stored the result.
    compat::request(self, gossiper_, end_limit, get_gossiper_status{})
        .receive([](const gossiper_status&) {}, [](const caf::error&) {});
  if ((code == errc::already_stopped || code == errc::timeout) && !is_stopped()) {
    const auto reason = "it has not ended within " + rough(limit);
    std::cerr << "caf_gossip: the leave has failed: " + reason + '\n';
    supervisor_->set_leave_result(fail(errc::timeout, reason));
  }
}

void cluster_module::retire(const caf::actor& actor) const {
  supervisor_->release(actor.id());
  compat::send_exit(actor);
}

void cluster_module::add(caf::actor who) {
  supervisor_->watch(caf::actor_cast<caf::strong_actor_ptr>(who));
  const std::lock_guard guard{mutex_};
  added_.push_back(caf::actor_cast<caf::strong_actor_ptr>(std::move(who)));
}

void cluster_module::add_until_finish(const caf::actor& actor) {
  add(actor);
  const std::lock_guard guard{mutex_};
  added_until_finish_.push_back(caf::actor_cast<caf::strong_actor_ptr>(actor));
}

std::vector<caf::strong_actor_ptr> cluster_module::actors() const {
  auto result = added_actors();
  for (auto& actor : core_actors())
    result.push_back(std::move(actor));
  return result;
}

std::vector<caf::strong_actor_ptr> cluster_module::added_actors() const {
  const std::lock_guard guard{mutex_};
  return added_;
}

std::vector<caf::strong_actor_ptr> cluster_module::core_actors() const {
  const auto pointer = [](const auto& actor) {
    return caf::actor_cast<caf::strong_actor_ptr>(actor);
  };
  std::vector result{pointer(delegate_), pointer(gossiper_), pointer(membership_),
                     pointer(transport_), pointer(stream_)};
  std::erase(result, nullptr);
  return result;
}

void cluster_module::end_all(const std::vector<caf::strong_actor_ptr>& actors) {
  std::chrono::milliseconds limit = end_limit;
  for (const auto& actor : actors) {
    caf::scoped_actor self{system_, true};
    compat::monitor(*self, actor);
    compat::send_exit(actor);
    watchdog_->probe(actor, exit_watchdog::actor_owner::library);
    self->receive([](const caf::down_msg&) {},
                  caf::after(limit) >> [&] { limit = end_limit_when_stuck; });
  }
}

} // namespace caf_gossip
