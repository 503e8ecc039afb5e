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

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/messages/messages.hpp"
#include "actors/cluster/threads/actor_thread.hpp"
#include "actors/entities/hosts/host_directory.hpp"
#include "actors/entities/hosts/published_stats.hpp"
#include "actors/entities/inspection/page_builder.hpp"
#include "actors/entities/messages/inspection_messages.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entity_inspection.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

constexpr std::chrono::milliseconds inspection_retry{50};

error host_error(const node_id& host, const caf::error& failure) {
  const auto subject = "host " + in_quotes(host);
  return failure == caf::sec::request_timeout
             ? error{errc::timeout, subject + " did not respond in time"}
             : detail::with_prefix(subject + ": ", from_caf(failure));
}

/// Did the host itself reject the request? Other errors come from a host that is leaving or gone.
bool is_rejection_of_listing(const caf::error& failure) {
  const auto code = from_caf(failure).code;
  return !not_delivered(failure)
         && (code == errc::wrong_interface || code == errc::disabled || code == errc::invalid_state
             || code == errc::limit_reached);
}

std::chrono::milliseconds& timeout_of(auto& request) {
  if constexpr (requires { request.query; })
    return request.query.timeout;
  else
    return request.timeout;
}

class inspector_actor final : public apart<caf::event_based_actor> {
public:
  inspector_actor(caf::actor_config& cfg, std::weak_ptr<actor_directory> directory)
      : apart(cfg, nullptr), directory_(std::move(directory)) {}

  [[nodiscard]] const char* name() const override { return "caf_gossip.entity_inspector"; }

protected:
  caf::behavior make_behavior() override {
    return {
        [this](list_entities& query) { return begin_listing(std::move(query)); },
        [this](const describe_entity& query) { return begin_entity_command<entity_info>(query); },
        [this](const delete_entity& query) { return begin_entity_command<void>(query); },
        [this](inbox_request& request) { return begin_inbox_command(std::move(request)); },
        [](const directory_call& retry) { retry.what(); },
    };
  }

private:
  /// A request that has no response yet.
  struct operation {
    caf::response_promise promise;
    /// For example "list the entities of type 'user'".
    std::string task;
    std::string type;
    time_point deadline;

    void reject(const error& reason) {
      promise.deliver(to_caf(detail::with_prefix("cannot " + task + ": ", reason)));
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

  /// A request that one host executes.
  template <class Request>
  struct command : operation {
    Request request;
    /// For a type without a host: the types whose stores do not have it.
    std::set<std::string> searched{};
  };

  /// The type's name completes `action`.
  operation begin(const std::string& action, const std::string& type,
                  std::chrono::milliseconds timeout) {
    return {make_response_promise(), action + " type " + in_quotes(type), type,
            clock().now() + clamp_limit(timeout)};
  }

  [[nodiscard]] caf::timespan time_left(const operation& op) {
    return std::max<caf::timespan>(op.deadline - clock().now(), std::chrono::milliseconds{1});
  }

  /// The result is not empty. Errors: already_stopped, disabled, not_started, actor_not_found.
  [[nodiscard]] expected<actor_listing> hosts_of(const std::string& type) const {
    const auto directory = directory_.lock();
    if (!directory)
      return fail(errc::already_stopped, "this program is terminating");
    if (const auto enabled = directory->require_enabled(); !enabled)
      return tl::unexpected<error>{enabled.error()};
    if (const auto joined = directory->require_joined(); !joined)
      return tl::unexpected<error>{joined.error()};
    const host_directory hosts{directory->index()};
    if (auto gates = hosts.hosts_of(type); !gates.empty())
      return gates;
    return fail(errc::actor_not_found, hosts.has_regions(type)
                                           ? "all hosts of this type are leaving"
                                           : "no member hosts this type; see `gossipctl entities`");
  }

  /// The last attempt keeps some time, so that its error is the cause and not the timeout.
  void retry_or_reject(operation& op, const error& reason, std::function<void()> attempt) {
    if (time_left(op) <= 4 * inspection_retry)
      return op.reject(reason);
    compat::send_after(this, this, inspection_retry, directory_call{std::move(attempt)});
  }

  /// A host publishes itself only when it has joined and has checked its store.
  void retry_if_hosted_here(operation& op, const error& reason, std::function<void()> attempt) {
    const auto* services = entity_services::of(system());
    if (reason.code == errc::actor_not_found && services != nullptr
        && services->entities().hosting_manager(op.type))
      retry_or_reject(op, reason, std::move(attempt));
    else
      op.reject(reason);
  }

  // -- commands for one host ----------------------------------------------------------------------

  /// Asks the host that `choose_gate` returns, and chooses again while a host starts or leaves.
  template <class Response, class Request>
  void ask(const std::shared_ptr<command<Request>>& op) {
    const auto again = [this, op] { ask<Response>(op); };
    const auto gate = choose_gate(*op);
    if (!gate)
      return retry_if_hosted_here(*op, gate.error(), again);
    // The host gives up first, because it knows more about the cause.
    timeout_of(op->request) =
        std::chrono::floor<std::chrono::milliseconds>(time_left(*op) / 10 * 9);
    const auto on_error = [this, op, again, host = (*gate)->member.id](const caf::error& failure) {
      const auto reason = host_error(host, failure);
      if (not_delivered(failure))
        return retry_or_reject(*op, reason, again);
      if constexpr (std::is_same_v<Request, inbox_request>)
        if (rules_out_store(*op, reason))
          return again();
      op->reject(reason);
    };
    auto response = compat::request(this, caf::actor_cast<caf::actor>((*gate)->handle()),
                                    time_left(*op), op->request);
    if constexpr (std::is_void_v<Response>)
      std::move(response).then([op] { fulfil(op->promise); }, on_error);
    else
      std::move(response).then([op](Response& value) { op->promise.deliver(std::move(value)); },
                               on_error);
  }

  template <class Response, class Request>
  caf::response_promise begin_command(operation op, Request request) {
    auto promise = op.promise;
    ask<Response>(
        std::make_shared<command<Request>>(command<Request>{std::move(op), std::move(request)}));
    return promise;
  }

  template <class Response, class Request>
  caf::response_promise begin_entity_command(const Request& request) {
    const auto* action = std::is_void_v<Response> ? "delete an entity of" : "describe an entity of";
    return begin_command<Response>(begin(action, request.entity.type, request.timeout), request);
  }

  caf::response_promise begin_inbox_command(inbox_request request) {
    auto op = begin(request.is_deletion() ? "delete the entity and its inbox in entity"
                                          : "access the messages of entity",
                    request.query.type, request.query.timeout);
    return begin_command<inbox_response>(std::move(op), std::move(request));
  }

  [[nodiscard]] expected<listed_actor_ptr> first_host_of(const std::string& type) const {
    return hosts_of(type).map([](const actor_listing& gates) { return gates.front(); });
  }

  /// Any host routes the command to the entity's owner.
  [[nodiscard]] expected<listed_actor_ptr> choose_gate(const operation& op) const {
    return first_host_of(op.type);
  }

  /// Sets `store_of`. A type without a host is searched in the stores of the other types.
  [[nodiscard]] expected<listed_actor_ptr> choose_gate(command<inbox_request>& op) const {
    const auto search_through = [&](const std::string& type) {
      op.request.store_of = type;
      return first_host_of(type);
    };
    auto own = search_through(op.type);
    if (own || own.error().code != errc::actor_not_found || op.request.is_deletion())
      return own;
    for (const auto& host :
         published_entity_hosts(cluster::of(system()), {}).value_or(std::vector<entity_census>{}))
      if (!op.searched.contains(host.kind))
        if (auto other = search_through(host.kind))
          return other;
    return fail(errc::actor_not_found,
                "no member hosts this type, and it is not in the database of any host; "
                "`gossipctl messages` lists the types");
  }

  /// Does the search continue in another type's store after this error?
  static bool rules_out_store(command<inbox_request>& op, const error& reason) {
    return op.request.store_of != op.type
           && (reason.code == errc::actor_not_found || reason.code == errc::disabled)
           && op.searched.insert(op.request.store_of).second;
  }

  // -- listings -----------------------------------------------------------------------------------

  caf::response_promise begin_listing(list_entities query) {
    auto op = begin("list the entities of", query.type, query.timeout);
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
    auto hosts = hosts_of(op->type);
    if (!hosts)
      return retry_if_hosted_here(*op, hosts.error(), [this, op] { begin_round(op); });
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
