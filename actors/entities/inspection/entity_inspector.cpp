#include "actors/entities/inspection/entity_inspector.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include <caf/actor_cast.hpp>
#include <caf/actor_system.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/response_promise.hpp>
#include <caf/sec.hpp>

#include "actors/cluster/common/error.hpp"
#include "actors/cluster/common/messages.hpp"
#include "actors/entities/entity_services.hpp"
#include "actors/entities/inspection/page_builder.hpp"
#include "actors/entities/messages/inspection_messages.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/region/published_stats.hpp"
#include "actors/entities/types/entity_types.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entity_inspection.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

constexpr std::chrono::milliseconds inspection_retry{50};

/// The gates of a type's hosts, that of this node first. Errors: disabled, actor_not_found.
expected<actor_listing> gates_of_hosts(actor_directory& directory, const std::string& type) {
  if (const auto enabled = directory.require_enabled(); !enabled)
    return tl::unexpected<error>{enabled.error()};
  const auto regions = directory.index().find(region_name(type));
  if (regions->empty())
    return fail(errc::actor_not_found, "no member hosts this type; see `gossipctl entities`");
  auto gates = *directory.index().find(gate_name);
  std::erase_if(gates, [&](const listed_actor_ptr& gate) {
    return std::ranges::none_of(
        *regions, [&](const auto& region) { return region->member.id == gate->member.id; });
  });
  if (gates.empty())
    return fail(errc::actor_not_found, "all hosts of this type are leaving");
  return gates;
}

bool is_legacy_gate(const listed_actor_ptr& gate) {
  return !gate->local && gate->revision == 0;
}

bool knows_inboxes(const listed_actor_ptr& gate) {
  return gate->local || gate->revision >= inbox_revision;
}

error legacy_host_error(const listed_actor& gate) {
  return {errc::wrong_protocol, "host " + in_quotes(gate.member.id)
                                    + " runs an earlier version of caf_gossip, which cannot list, "
                                      "describe or delete entities; finish the upgrade first"};
}

error host_error(const node_id& host, const caf::error& failure) {
  const auto reason = from_caf(failure);
  return {reason.code, "host " + in_quotes(host)
                           + (failure == caf::sec::request_timeout ? " did not respond in time"
                                                                   : ": " + reason.text)};
}

/// Did the host itself reject the request? Other errors come from a host that is leaving or gone.
bool is_rejection_of_listing(const caf::error& failure) {
  const auto code = from_caf(failure).code;
  return !not_delivered(failure)
         && (code == errc::wrong_interface || code == errc::disabled || code == errc::invalid_state
             || code == errc::limit_reached);
}

class inspector_actor final : public caf::event_based_actor {
public:
  inspector_actor(caf::actor_config& cfg, std::weak_ptr<actor_directory> directory)
      : caf::event_based_actor(cfg), directory_(std::move(directory)) {}

  [[nodiscard]] const char* name() const override { return "caf_gossip.entity_inspector"; }

protected:
  caf::behavior make_behavior() override {
    return {
        [this](list_entities& query) { return begin_listing(std::move(query)); },
        [this](const describe_entity& query) { return begin_command<entity_info>(query); },
        [this](const delete_entity& query) { return begin_command<void>(query); },
        [this](inbox_request& request) { return begin_inbox_task(std::move(request)); },
        [](const directory_call& retry) { retry.what(); },
    };
  }

private:
  /// A request that has no response yet.
  struct operation {
    caf::response_promise promise;
    /// For example "list the entities 'user'".
    std::string task;
    time_point deadline;

    void reject(const error& reason) {
      promise.deliver(to_caf({reason.code, "cannot " + task + ": " + reason.text}));
    }
  };

  struct listing : operation {
    list_entities query;
    page_builder page;
    /// From then on a round that has advanced ends the page, so that every request makes progress.
    time_point soft_deadline;
    /// Of the present round.
    std::size_t pending = 0;
    std::vector<key_batch> batches{};
    std::optional<error> failure{};
    bool is_failure_final = false;
  };

  operation begin(std::string task, std::chrono::milliseconds timeout) {
    return {make_response_promise(), std::move(task), clock().now() + clamp_limit(timeout)};
  }

  [[nodiscard]] caf::timespan time_left(const operation& op) {
    return std::max<caf::timespan>(op.deadline - clock().now(), std::chrono::milliseconds{1});
  }

  [[nodiscard]] expected<actor_listing> hosts_of(const std::string& type) const {
    if (const auto directory = directory_.lock())
      return gates_of_hosts(*directory, type);
    return fail(errc::already_stopped, "this program is terminating");
  }

  /// The last attempt keeps some time, so that its error is the cause and not the timeout.
  void retry_or_reject(operation& op, const error& reason, std::function<void()> attempt) {
    if (time_left(op) <= 4 * inspection_retry)
      return op.reject(reason);
    compat::send_after(this, this, inspection_retry, directory_call{std::move(attempt)});
  }

  /// A host publishes itself only when it has joined and has checked its store.
  void retry_if_hosted_here(operation& op, const std::string& type, const error& reason,
                            std::function<void()> attempt) {
    const auto* services = entity_services::of(system());
    if (reason.code == errc::actor_not_found && services != nullptr
        && services->entities().hosting_manager(type))
      retry_or_reject(op, reason, std::move(attempt));
    else
      op.reject(reason);
  }

  // -- one entity ---------------------------------------------------------------------------------

  template <class Response, class Command>
  caf::response_promise begin_command(const Command& command) {
    const std::string verb = std::is_void_v<Response> ? "delete" : "describe";
    const auto op = std::make_shared<operation>(
        begin(verb + " an entity of type " + in_quotes(command.entity.type), command.timeout));
    auto promise = op->promise;
    send_command<Response>(op, command);
    return promise;
  }

  /// Any host routes the command to the entity's owner.
  template <class Response, class Command>
  void send_command(const std::shared_ptr<operation>& op, Command command) {
    const auto hosts = hosts_of(command.entity.type);
    if (!hosts)
      return retry_if_hosted_here(*op, command.entity.type, hosts.error(),
                                  [this, op, command] { send_command<Response>(op, command); });
    auto gate = std::ranges::find_if(*hosts, knows_inboxes);
    if (gate == hosts->end())
      gate = std::ranges::find_if_not(*hosts, is_legacy_gate);
    if (gate == hosts->end())
      return op->reject(legacy_host_error(*hosts->front()));
    // The host gives up first, because it knows more about the cause.
    command.timeout = std::chrono::floor<std::chrono::milliseconds>(time_left(*op) / 10 * 9);
    const auto on_error = [this, op, command,
                           host = (*gate)->member.id](const caf::error& failure) {
      if (!not_delivered(failure))
        return op->reject(host_error(host, failure));
      retry_or_reject(*op, host_error(host, failure),
                      [this, op, command] { send_command<Response>(op, command); });
    };
    auto response = compat::request(this, caf::actor_cast<caf::actor>((*gate)->handle()),
                                    time_left(*op), command);
    if constexpr (std::is_void_v<Response>)
      std::move(response).then([op] { fulfil(op->promise); }, on_error);
    else
      std::move(response).then([op](Response& value) { op->promise.deliver(std::move(value)); },
                               on_error);
  }

  // -- stored messages ----------------------------------------------------------------------------

  struct inbox_task : operation {
    inbox_request request;
    /// For a type without a host: the types whose stores do not have it.
    std::set<std::string> searched{};
  };

  caf::response_promise begin_inbox_task(inbox_request request) {
    auto op = begin((request.is_deletion() ? "delete the entity and its inbox in entity type "
                                           : "access the messages of entity type ")
                        + in_quotes(request.query.type),
                    request.query.timeout);
    auto promise = op.promise;
    send_inbox_request(std::make_shared<inbox_task>(inbox_task{std::move(op), std::move(request)}));
    return promise;
  }

  /// Sets `store_of`. A type without a host is searched in the stores of the other types.
  [[nodiscard]] expected<listed_actor_ptr> choose_gate(inbox_task& op) {
    const auto upgraded_host = [&](const std::string& type) {
      op.request.store_of = type;
      return hosts_of(type).and_then([](const actor_listing& gates) -> expected<listed_actor_ptr> {
        if (const auto gate = std::ranges::find_if(gates, knows_inboxes); gate != gates.end())
          return *gate;
        return fail(errc::wrong_protocol, "all its hosts run caf_gossip 0.5.0 or earlier; upgrade "
                                          "one, such as "
                                              + in_quotes(gates.front()->member.id));
      });
    };
    auto own = upgraded_host(op.request.query.type);
    if (own || own.error().code != errc::actor_not_found || op.request.is_deletion())
      return own;
    for (const auto& host :
         published_entity_hosts(cluster::of(system()), {}).value_or(std::vector<entity_stats>{}))
      if (!op.searched.contains(host.kind))
        if (auto other = upgraded_host(host.kind))
          return other;
    return fail(errc::actor_not_found,
                "no member hosts this type, and it is not in the database of any host newer than "
                "0.5.0; `gossipctl messages` lists the types");
  }

  void send_inbox_request(const std::shared_ptr<inbox_task>& op) {
    const auto again = [this, op] { send_inbox_request(op); };
    const auto gate = choose_gate(*op);
    auto& query = op->request.query;
    if (!gate)
      return retry_if_hosted_here(*op, query.type, gate.error(), again);
    query.timeout = std::chrono::floor<std::chrono::milliseconds>(time_left(*op) / 10 * 9);
    const auto on_error = [this, op, again, host = (*gate)->member.id](const caf::error& failure) {
      const auto reason = host_error(host, failure);
      if (not_delivered(failure))
        return retry_or_reject(*op, reason, again);
      if (op->request.store_of == op->request.query.type
          || (reason.code != errc::actor_not_found && reason.code != errc::disabled))
        return op->reject(reason);
      op->searched.insert(op->request.store_of);
      again();
    };
    compat::request(this, caf::actor_cast<caf::actor>((*gate)->handle()), time_left(*op),
                    op->request)
        .then([op](inbox_response& response) { op->promise.deliver(std::move(response)); },
              on_error);
  }

  // -- listings -----------------------------------------------------------------------------------

  caf::response_promise begin_listing(list_entities query) {
    auto op = begin("list the entities of type " + in_quotes(query.type), query.timeout);
    auto promise = op.promise;
    const time_point soft_deadline = op.deadline - time_left(op) / 2;
    if (auto page = page_builder::resume(query.cursor, query.page_size))
      begin_round(std::make_shared<listing>(
          listing{std::move(op), std::move(query), std::move(*page), soft_deadline}));
    else
      op.reject(page.error());
    return promise;
  }

  void begin_round(const std::shared_ptr<listing>& op) {
    auto hosts = hosts_of(op->query.type);
    if (!hosts)
      return retry_if_hosted_here(*op, op->query.type, hosts.error(),
                                  [this, op] { begin_round(op); });
    if (const auto legacy = std::ranges::find_if(*hosts, is_legacy_gate); legacy != hosts->end())
      return op->reject(legacy_host_error(**legacy));
    if (op->page.position().is_in_store)
      hosts->resize(1);
    const key_batch_request batch_request{op->query.type, op->query.key_type, op->page.position(),
                                          op->page.batch_limit(hosts->size())};
    op->pending = hosts->size();
    for (const auto& gate : *hosts)
      compat::request(this, caf::actor_cast<caf::actor>(gate->handle()), time_left(*op),
                      batch_request)
          .then(
              [this, op](key_batch& batch) {
                op->batches.push_back(std::move(batch));
                count_response(op);
              },
              [this, op, host = gate->member.id](const caf::error& failure) {
                if (!op->is_failure_final) {
                  op->failure = host_error(host, failure);
                  op->is_failure_final = is_rejection_of_listing(failure);
                }
                count_response(op);
              });
  }

  void count_response(const std::shared_ptr<listing>& op) {
    if (--op->pending > 0)
      return;
    const auto again = [this, op] { begin_round(op); };
    auto batches = std::exchange(op->batches, {});
    if (const auto failure = std::exchange(op->failure, std::nullopt))
      return op->is_failure_final ? op->reject(*failure) : retry_or_reject(*op, *failure, again);
    const auto before = op->page.position();
    const auto missing = op->page.add_round(std::move(batches));
    if (op->page.is_complete()
        || (op->page.position() != before && clock().now() >= op->soft_deadline))
      return op->promise.deliver(op->page.take_page());
    if (!missing)
      return again();
    retry_or_reject(*op,
                    {errc::timeout, "no host runs shard " + std::to_string(*missing)
                                        + ", so its ids are unknown; see `gossipctl doctor`"},
                    again);
  }

  const std::weak_ptr<actor_directory> directory_;
};

} // namespace

caf::actor spawn_entity_inspector(caf::actor_system& sys,
                                  std::weak_ptr<actor_directory> directory) {
  return sys.spawn<inspector_actor, caf::hidden + caf::lazy_init>(std::move(directory));
}

} // namespace caf_gossip
