#include <algorithm>
#include <chrono>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <caf/deep_to_string.hpp>

#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/node/one_time_requester.hpp"
#include "actors/entities/region/region_proxy.hpp"
#include "actors/test_kit/test_deployment.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/entity_core.hpp"
#include "caf_gossip/entities/feed/event_format.hpp"
#include "caf_gossip/test_kit.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

namespace {

duration checked_span(caf::timespan span) {
  constexpr std::chrono::years span_max{100}; // The clock overflows in the year 2262.
  if (span.count() < 0 || span > span_max)
    throw test_failure{"cannot advance the clock by " + caf::deep_to_string(span)
                       + "; expected 0 to 100 years"};
  return span;
}

const caf::strong_actor_ptr& checked_receiver(const any_actor& receiver) {
  if (!receiver.get())
    throw test_failure{"cannot send a message to an empty handle"};
  return receiver.get();
}

struct selected_entity {
  selected_entity(const any_actor& type, const caf::message& id) : region(region_of(type.get())) {
    if (!region)
      throw test_failure{"expected the handle of an entity type, as `entities` returns it"};
    const auto bytes = region->type().key_of(id);
    if (!bytes)
      throw test_failure{"the ids of entity type " + in_quotes(region->name())
                         + " have a different type"};
    key.assign(bytes->begin(), bytes->end());
  }

  /// Calls `input(core, now)` on each running host.
  template <class Input>
  void visit(test_cluster& nodes, const Input& input) const {
    for (const auto& host : nodes.hosts())
      if (const auto hosted =
              entity_services::of(nodes.system(host))->entities().find(region->name()))
        hosted->drive(nullptr, input);
  }

  std::shared_ptr<shard_region> region;
  std::string key;
};

} // namespace

test_cluster::test_cluster(host_setup setup, test_options options)
    : impl_(std::make_unique<impl>(std::move(setup), std::move(options))) {
  impl_->start({&impl_->caller()});
  for (std::size_t count = 0; count < impl_->options().hosts; ++count)
    impl_->add_host();
  impl_->start(impl_->hosts());
}

test_cluster::~test_cluster() = default;

// -- messages -------------------------------------------------------------------------------------

std::shared_ptr<detail::pending_response> test_cluster::send_request(const any_actor& receiver,
                                                                     const caf::message& content) {
  const auto& target = checked_receiver(receiver);
  auto pending = std::make_shared<detail::pending_response>();
  pending->request = content;
  const auto request_id = caf::make_message_id(1);
  const auto requester = one_time_requester::make(
      target->get()->home_system(), [weak = std::weak_ptr{pending}](caf::message response) {
        if (const auto call = weak.lock(); call && !call->response)
          call->response = std::move(response);
      });
  pending->await = [this, requester](detail::pending_response& call) {
    const auto limit = impl_->options().request_timeout;
    if (!advance_until([&] { return call.response.has_value(); }, limit))
      call.response =
          caf::make_message(to_caf({errc::timeout, "no response within the request_timeout of "
                                                       + caf::deep_to_string(limit)}));
  };
  compat::enqueue(target, requester, request_id, content, nullptr);
  return pending;
}

void test_cluster::send_message(const any_actor& receiver, const caf::message& content) {
  compat::enqueue(checked_receiver(receiver), nullptr, caf::make_message_id(), content, nullptr);
  run();
}

// -- time -----------------------------------------------------------------------------------------

std::chrono::system_clock::time_point test_cluster::now() const {
  return impl_->time_of_day();
}

void test_cluster::run() {
  impl_->advance({});
}

bool test_cluster::step() {
  return impl_->step();
}

void test_cluster::advance(caf::timespan span) {
  impl_->advance(checked_span(span));
}

bool test_cluster::advance_until(const std::function<bool()>& condition, caf::timespan limit) {
  return impl_->advance_until(condition, checked_span(limit));
}

// -- entities -------------------------------------------------------------------------------------

node_id test_cluster::owner_of(const any_actor& type, const caf::message& id) {
  const selected_entity target{type, id};
  if (auto host = target.region->owner(target.key))
    return std::move(*host);
  throw test_failure{"no member hosts entity type " + in_quotes(target.region->name())};
}

bool test_cluster::has_activation(const any_actor& type, const caf::message& id) {
  const selected_entity target{type, id};
  bool is_found = false;
  target.visit(*this, [&](const entity_core& core, time_point) {
    is_found = is_found || core.has_activation(target.key);
  });
  return is_found;
}

void test_cluster::passivate_entity(const any_actor& type, const caf::message& id) {
  const selected_entity target{type, id};
  run();
  target.visit(
      *this, [&](entity_core& core, time_point time) { core.passivate_if_idle(target.key, time); });
  run();
  if (has_activation(type, id))
    throw test_failure{"cannot passivate an entity of type " + in_quotes(target.region->name())
                       + ": it awaits a response or the store, or its state cannot be serialized"};
}

// -- hosts ----------------------------------------------------------------------------------------

std::vector<node_id> test_cluster::hosts() const {
  std::vector<node_id> names;
  for (const auto* host : impl_->hosts())
    if (host->is_running())
      names.push_back(host->name);
  return names;
}

cluster test_cluster::node(const node_id& name) {
  return cluster::of(system(name));
}

caf::actor_system& test_cluster::system(const node_id& name) {
  auto& caller = impl_->caller();
  return (name == caller.name ? caller : impl_->running_host(name)).process->system();
}

void test_cluster::crash(const node_id& host) {
  impl_->running_host(host).process->kill();
  impl_->await_stable();
}

void test_cluster::crash_all() {
  for (const auto& host : hosts())
    impl_->host(host).process->kill();
  impl_->await_stable();
}

void test_cluster::stop(const node_id& host) {
  impl_->stop(impl_->running_host(host));
}

void test_cluster::restart(const node_id& host) {
  if (impl_->host(host).is_running())
    crash(host);
  impl_->start({&impl_->host(host)});
}

void test_cluster::restart(const node_id& host, host_setup setup) {
  impl_->replace_setup(impl_->host(host), std::move(setup));
  restart(host);
}

void test_cluster::restart_all() {
  crash_all();
  impl_->start(impl_->hosts());
}

node_id test_cluster::add_host() {
  auto& host = impl_->add_host();
  impl_->start({&host});
  return host.name;
}

std::filesystem::path test_cluster::disk(const node_id& host) const {
  const auto* process = impl_->host(host).process;
  auto directory = process != nullptr ? process->state_dir() : impl_->disks().path(host);
  if (directory.empty())
    throw test_failure{in_quotes(host) + " has no disk, because its settings have no state-dir"};
  return directory;
}

void test_cluster::lose_disk(const node_id& host) {
  if (const auto directory = disk(host); directory != impl_->disks().path(host))
    throw test_failure{in_quotes(host) + " has the test's own gossip.state-dir "
                       + in_quotes(directory.string()) + "; crash the host, and empty it yourself"};
  if (impl_->host(host).is_running())
    crash(host);
  impl_->disks().format(host);
}

// -- store and network ----------------------------------------------------------------------------

void test_cluster::fail_store(store_fault fault) {
  impl_->set_store_fault(nullptr, fault);
}

void test_cluster::fail_store(const node_id& host, store_fault fault) {
  impl_->set_store_fault(&impl_->host(host), fault);
}

void test_cluster::heal_store() {
  impl_->set_store_fault(nullptr, std::nullopt);
}

std::shared_ptr<entity_store> test_cluster::store() const {
  return impl_->database().store();
}

std::vector<std::vector<std::string>> test_cluster::query(const std::string& sql) {
  return impl_->database().query(sql);
}

std::vector<span_record> test_cluster::spans(const trace_context& trace) {
  run();
  return impl_->spans().select(trace);
}

void test_cluster::clear_spans() {
  impl_->spans() = {};
}

std::vector<feed_event> test_cluster::events(event_query selection) {
  auto& database = *store_traits::of(store().get()).transactional;
  const std::vector receivers{detail::feed_receiver()};
  run();
  if (!advance_until([&] {
        return detail::value_or_test_failure(database.count_messages(receivers)).front().waiting
               == 0;
      }))
    throw test_failure{"committed events are not in the feed; restart a host, or heal the store"};
  std::vector<feed_event> found;
  for (event_page page{.has_more = true}; page.has_more; selection.after = page.next) {
    page = detail::value_or_test_failure(read_events(store(), selection));
    found.insert(found.end(), page.events.begin(), page.events.end());
  }
  return found;
}

void test_cluster::partition(const std::vector<node_id>& side) {
  if (side.empty())
    throw test_failure{"a partition needs at least one host"};
  std::vector<impl::machine*> machines(side.size());
  std::ranges::transform(side, machines.begin(),
                         [&](const auto& name) { return &impl_->host(name); });
  impl_->partition(machines);
}

void test_cluster::heal_network() {
  impl_->partition({});
  impl_->await_stable();
}

// -- for `crash_after_each_step` ------------------------------------------------------------------

void test_cluster::begin_faults() {
  impl_->plan().begin();
}

void test_cluster::end_faults(caf::timespan recovery) {
  run();
  impl_->plan().end();
  advance(recovery);
}

std::string test_cluster::fault_text() const {
  const auto& fault = impl_->plan().fault();
  return fault ? fault->text : "no fault";
}

} // namespace caf_gossip
