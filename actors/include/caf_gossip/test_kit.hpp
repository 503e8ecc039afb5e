/// A whole cluster in one thread, with a manual clock, for unit tests in any framework. Link
/// `caf_gossip::test_kit`. Docs: guide/testing.md.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include <caf/actor.hpp>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/deep_to_string.hpp>
#include <caf/timespan.hpp>

#include "caf_gossip/any_actor.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/entity_store.hpp"
#include "caf_gossip/feed.hpp"
#include "caf_gossip/portable.hpp"
#include "caf_gossip/span_record.hpp"
#include "caf_gossip/test_response.hpp"
#include "caf_gossip/transaction.hpp"

namespace caf_gossip {

struct test_options {
  /// The hosts are named "host-1", "host-2" and so on.
  std::size_t hosts = 2;
  /// Registers types and changes settings, before each start of a node. For types alone, pass
  /// `compat::add_id_block<caf::id_block::my_block>`.
  std::function<void(caf::actor_system_config&)> configure{};
  /// How far waiting for a response may advance the clock. The default exceeds `retry_for`.
  caf::timespan request_timeout = std::chrono::minutes{1};
  /// Passivates each entity after each turn. The cluster's calls throw after a durable message has
  /// failed or was parked, after interrupted work, and after a reminder without a handler. By
  /// default it is on in `crash_after_each_step`, and off in other tests. A failing message throws
  /// only once, and nothing is thrown for a refusal or an outage. An entity stays active while it
  /// has a continuation, a stream or `remember`. A promise for a keyed or durable request must be
  /// delivered before the clock moves, and a delayed message to `self` is dropped.
  std::optional<bool> strict{};
  /// Makes gossip peers and retry delays repeatable.
  /// `crash_after_each_step` always uses a seed.
  std::optional<std::uint64_t> seed{};
  /// Runs after `configure`, and also gets the node's name: "caller", "host-1" and so on.
  std::function<void(const node_id&, caf::actor_system_config&)> configure_host{};
  /// The time of day at which the clock starts, from 2020-01-02 to 2099-12-31. The hosts then need
  /// a few seconds to join. By default it is the real time, or with a seed the last midnight UTC.
  std::optional<std::chrono::system_clock::time_point> start{};
};

/// The affected hosts start again after each of these faults.
enum class host_fault : std::uint8_t {
  /// Each host in turn, in separate runs.
  crash,
  crash_all,
  /// A graceful stop of each host in turn, which must succeed.
  stop,
};

struct sweep_options {
  std::vector<host_fault> faults{host_fault::crash};
  /// Tries only every n-th step.
  std::size_t stride = 1;
  /// A longer test fails at once, instead of running for hours.
  std::size_t steps_max = 1000;
  /// Selects one run, as a failure names it. The default is the variable CAF_GOSSIP_REPLAY.
  std::string replay{};
};

struct sweep_result {
  /// Of the run without a fault.
  std::size_t steps = 0;
  /// The runs with a fault.
  std::size_t runs = 0;
};

enum class store_fault : std::uint8_t {
  /// Every call fails, and changes nothing.
  unavailable,
  /// Writes commit, but report an unknown outcome. Reads work.
  lost_acknowledgments,
};

namespace detail {

class fault_sweep;

template <class Value>
Value value_or_test_failure(expected<Value> result) {
  if (!result)
    throw test_failure{result.error().text};
  if constexpr (!std::is_void_v<Value>)
    return std::move(*result);
}

} // namespace detail

/// What a host runs before each of its starts: a function that takes a `cluster&` or a
/// `caf::actor_system&`, and optionally a `std::shared_ptr<entity_store>`. It may return an
/// `expected`.
class host_setup {
public:
  using store_ptr = std::shared_ptr<entity_store>;

  template <class Function>
  requires(!std::is_same_v<Function, host_setup> && !std::is_same_v<Function, test_options>)
      host_setup(Function function)
      : run_(
          [function = std::move(function)](caf::actor_system& sys, const store_ptr& store) mutable {
            auto node = cluster::of(sys);
            if constexpr (std::is_invocable_v<Function&, cluster&, const store_ptr&>)
              run_checked(function, node, store);
            else if constexpr (std::is_invocable_v<Function&, caf::actor_system&, const store_ptr&>)
              run_checked(function, sys, store);
            else if constexpr (std::is_invocable_v<Function&, cluster&>)
              run_checked(function, node);
            else
              run_checked(function, sys);
          }) {}

  void operator()(caf::actor_system& sys, const store_ptr& store) const { run_(sys, store); }

private:
  template <class Function, class... Arguments>
  static void run_checked(Function& function, Arguments&... arguments) {
    if constexpr (requires { detail::value_or_test_failure(function(arguments...)); })
      (void)detail::value_or_test_failure(function(arguments...));
    else
      (void)function(arguments...);
  }

  std::function<void(caf::actor_system&, const store_ptr&)> run_;
};

/// Hosts that share an SQLite store in memory, and the member "caller", which hosts nothing, never
/// fails, and sends the test's requests. The caller is never the `oldest` member, nor the
/// `owner_of` a key. Actors run only inside the calls of this class.
///
/// The kit sets each node's id, address and seeds, and disables `heartbeat-expiration`. The
/// function of a service takes no virtual time, so use an actor to model a slow provider.
///
/// Not thread-safe. Calls throw `test_failure`. No actor handle may outlive the cluster.
class test_cluster {
public:
  /// Returns when all hosts have joined and have their shards.
  explicit test_cluster(host_setup setup, test_options options = {});
  /// For tests of membership and shared state: the hosts run nothing of the program.
  explicit test_cluster(test_options options = {})
      : test_cluster([](cluster&) {}, std::move(options)) {}
  ~test_cluster();
  test_cluster(const test_cluster&) = delete;
  test_cluster& operator=(const test_cluster&) = delete;

  // -- messages -----------------------------------------------------------------------------------

  /// Returns the caller's handle of an entity type. `Handle` is that of one entity.
  template <class Key, class Handle = caf::actor>
  [[nodiscard]] entities_handle<Key, Handle> entities(const std::string& type) {
    return detail::value_or_test_failure(node().entities<Key, Handle>(type));
  }
  template <class Handle = caf::actor>
  [[nodiscard]] Handle transaction(const std::string& name) {
    return detail::value_or_test_failure(caf_gossip::transaction<Handle>(node(), name));
  }

  /// Sends a request, and returns its `test_response` without running any actor. `Result` defaults
  /// to the result of a typed handle, and otherwise to `caf::message`. Several values are a tuple.
  template <class Result = detail::declared_result, class Handle, class... Values>
  [[nodiscard]] auto request(const Handle& receiver, Values&&... values) {
    return test_response<typename detail::test_result<Result, Handle, Values...>::type>{
        send_request(receiver, caf::make_message(std::forward<Values>(values)...))};
  }
  /// Short for `request(...).value()`.
  template <class Result = detail::declared_result, class Handle, class... Values>
  auto call(const Handle& receiver, Values&&... values) {
    return request<Result>(receiver, std::forward<Values>(values)...).value();
  }
  /// Sends a one-way message, and calls `run`.
  template <class Handle, class... Values>
  void send(const Handle& receiver, Values&&... values) {
    static_assert(detail::test_result<void, Handle, Values...>::declared::valid);
    send_message(receiver, caf::make_message(std::forward<Values>(values)...));
  }

  // -- time ---------------------------------------------------------------------------------------

  /// The time of day that reminders and the store see. See `test_options::start`.
  [[nodiscard]] std::chrono::system_clock::time_point now() const;
  /// Runs actors until all are idle. The clock stands still.
  void run();
  /// Lets one actor handle one message. Returns false if all are idle.
  bool step();
  /// Fires all timers and reminders of this span in order, each at its time. It skips idle time,
  /// except while a singleton holds a lease.
  void advance(caf::timespan span);
  /// The same until the condition holds. Returns false if it does not within `limit`.
  [[nodiscard]] bool advance_until(const std::function<bool()>& condition,
                                   caf::timespan limit = std::chrono::minutes{1});

  // -- entities -----------------------------------------------------------------------------------

  template <class Key>
  [[nodiscard]] node_id owner(const any_actor& type, const Key& id) {
    return owner_of(type, caf::make_message(id, entity_ends{}));
  }
  template <class Key>
  [[nodiscard]] bool is_active(const any_actor& type, const Key& id) {
    return has_activation(type, caf::make_message(id, entity_ends{}));
  }
  /// Terminates the activation, if any, as `idle` would. Throws if the entity awaits a response.
  template <class Key>
  void passivate(const any_actor& type, const Key& id) {
    passivate_entity(type, caf::make_message(id, entity_ends{}));
  }

  // -- tracing ------------------------------------------------------------------------------------

  /// Calls `run`, and returns the spans that have ended on any node, in that order. With a context,
  /// only those of its trace. Throws if more than 100 000 spans have ended since `clear_spans`.
  [[nodiscard]] std::vector<span_record> spans(const trace_context& trace = {});
  void clear_spans();

  // -- hosts --------------------------------------------------------------------------------------
  // A change advances the clock until the shards have their new owners, by at most 15 s.

  /// The running hosts.
  [[nodiscard]] std::vector<node_id> hosts() const;
  [[nodiscard]] cluster node(const node_id& name = "caller");
  [[nodiscard]] caf::actor_system& system(const node_id& name = "caller");

  /// Like `kill -9`: the host handles no further message, and saves nothing. The host loses its
  /// vote at once, and keeps its memory and file descriptors until the test ends.
  void crash(const node_id& host);
  void crash_all();
  /// The host leaves gracefully.
  void stop(const node_id& host);
  /// Starts a host again with empty memory and its old disk. A running host crashes first.
  void restart(const node_id& host);
  /// The same with other code from now on, as in an upgrade.
  void restart(const node_id& host, host_setup setup);
  void restart_all();
  /// The new host has an empty disk.
  node_id add_host();

  /// The host's `gossip.state-dir`. Unless the test configures another, that is a temporary
  /// directory, which is removed with the cluster. Change the node's files only while it is down.
  /// The directory is in `TMPDIR`, or else in `/dev/shm`. A crash keeps all written data.
  [[nodiscard]] std::filesystem::path disk(const node_id& host) const;
  /// Empties the disk. A running host crashes first, and stays down. Throws for a directory that
  /// the test has configured.
  void lose_disk(const node_id& host);

  // -- store and network --------------------------------------------------------------------------

  /// For all hosts, including later ones, or for one host.
  void fail_store(store_fault fault = store_fault::unavailable);
  void fail_store(const node_id& host, store_fault fault = store_fault::unavailable);
  void heal_store();
  /// The database itself, which never fails.
  [[nodiscard]] std::shared_ptr<entity_store> store() const;
  /// Runs one SELECT on the database, and returns its rows as text. NULL is an empty string.
  [[nodiscard]] std::vector<std::vector<std::string>> query(const std::string& sql);

  /// Advances the clock until all committed events are in the feed, and returns the selected ones.
  [[nodiscard]] std::vector<feed_event> events(event_query selection = {});

  /// Cuts the network between these hosts and all other nodes. They still reach the store.
  /// `in-partition=oldest` treats the caller as the oldest member.
  void partition(const std::vector<node_id>& side);
  void heal_network();

  // -- for `crash_after_each_step` ----------------------------------------------------------------

  /// Optional: exempts the test's preparation from faults.
  void begin_faults();
  /// Calls `run`, exempts the rest of the test from faults, and advances the clock by `recovery`.
  void end_faults(caf::timespan recovery = std::chrono::minutes{1});
  /// Names this run's fault and how to replay it, as context for assertions that do not throw.
  [[nodiscard]] std::string fault_text() const;

private:
  friend class detail::fault_sweep;
  struct impl;

  std::shared_ptr<detail::pending_response> send_request(const any_actor& receiver,
                                                         const caf::message& content);
  void send_message(const any_actor& receiver, const caf::message& content);
  node_id owner_of(const any_actor& type, const caf::message& id);
  bool has_activation(const any_actor& type, const caf::message& id);
  void passivate_entity(const any_actor& type, const caf::message& id);

  std::unique_ptr<impl> impl_;
};

/// Runs `test` on a new cluster without a fault, and then once for each step and fault. A step is a
/// message to an entity or another actor of the program, a commit, or its acknowledgment. No fault
/// comes during a host's own start or stop. Between a commit and its acknowledgment, only the
/// committing host crashes. A fault advances the clock, usually by a few seconds.
///
/// A run fails by throwing. After the last run, one `test_failure` counts the failed runs, and
/// names the first steps and how to replay them.
sweep_result crash_after_each_step(const host_setup& setup,
                                   const std::function<void(test_cluster&)>& test,
                                   const test_options& options = {},
                                   const sweep_options& sweep = {});

/// An assertion that throws `test_failure`.
template <class Value>
void require_equal(const std::string& label, const Value& actual,
                   const std::type_identity_t<Value>& wanted) {
  if (!(actual == wanted))
    throw test_failure{label + " is " + caf::deep_to_string(actual) + "; expected "
                       + caf::deep_to_string(wanted)};
}

} // namespace caf_gossip
