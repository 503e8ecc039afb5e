#include "actors/cluster/tables/table_actor.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <caf/typed_event_based_actor.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/messages/type_ids.hpp"
#include "actors/cluster/tables/table_diagnosis.hpp"
#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip {

namespace {

using table_shell_handle =
    table_actor_handle::extend<compat::signature<outcome_ready>, compat::signature<prepare_leave>>;

using table_pointer = std::shared_ptr<shared_table>;

/// A sender may be another node, whose program has another type.
expected<void> put_checked(shared_table& table, const put_row& request) {
  if (const auto print = table.format().print)
    if (const auto text = print(request.value); !text)
      return tl::unexpected{table.refused(text.error())};
  return table.put(request.key, request.value);
}

expected<found_rows> find_rows(shared_table& table, const get_rows& request) {
  found_rows result;
  for (const auto& key : request.keys) {
    auto found = table.find(key);
    if (!found)
      return tl::unexpected{std::move(found.error())};
    if (*found)
      result.rows.push_back(std::move(**found));
  }
  return result;
}

class table_actor final : public apart<table_shell_handle::base> {
public:
  table_actor(caf::actor_config& cfg, table_actor_context context,
              std::shared_ptr<actor_thread> thread)
      : apart(cfg, std::move(thread)), context_(std::move(context)) {}

  [[nodiscard]] const char* name() const override { return "caf_gossip.table_actor"; }

  void on_exit() override {
    fail_waiters("the table actor has terminated");
    tables_.clear();
    context_ = {};
  }

protected:
  behavior_type make_behavior() override {
    return {
        [this](const put_row& request) { return on_table(request, put_checked); },
        [this](const erase_row& request) {
          return on_table(request, [](auto& table, auto& row) { return table.erase(row.key); });
        },
        [this](const insert_until& request) {
          return on_table(request,
                          [](auto& table, auto& row) { return table.insert(row.key, row.expiry); });
        },
        [this](const add_count& request) {
          return on_table(request, [](auto& table, auto& row) {
            return table.add(row.key, row.amount, row.expiry);
          });
        },
        [this](const get_rows& request) { return on_table(request, find_rows); },
        [this](const await_loaded& request) {
          return wait(request.table, [&](data::replica& replica, data::moment at) {
            return replica.await_loaded(at, request.timeout);
          });
        },
        [this](const await_stored& request) {
          return wait(request.table, [&](data::replica& replica, data::moment at) {
            return replica.await_stored(at, request.members, request.timeout);
          });
        },
        [this](const subscribe_rows& request) {
          return to_result(registry().find(request.table).and_then([&](const table_pointer& table) {
            return registry().subscribers().add(table, request.subscriber, request.first);
          }));
        },
        [this](const unsubscribe_rows& request) {
          return to_result(registry().find(request.table).map([&](const table_pointer& table) {
            registry().subscribers().remove(*table, request.subscriber);
          }));
        },
        [this](const outcome_ready&) { run(); },
        [this](const prepare_leave& request) { return hand_over(request); },
    };
  }

private:
  /// How often the actor checks what a subscriber with a full mailbox has read.
  static constexpr std::chrono::milliseconds subscriber_poll_interval{10};

  using responder = std::function<void(const expected<void>&)>;

  struct driven_table {
    table_pointer shared;
    std::map<data::wait_id, responder> waiters{};
    standing_wish<detail::table_wish> wish{};
  };

  [[nodiscard]] table_registry& registry() const { return *context_.registry; }
  [[nodiscard]] table_network& network() const { return *context_.network; }

  template <class Request, class Call>
  auto on_table(const Request& request, const Call& perform)
      -> decltype(to_result(perform(std::declval<shared_table&>(), request))) {
    return to_result(registry().find(request.table).and_then([&](const table_pointer& table) {
      return perform(*table, request);
    }));
  }

  static void respond(void_promise& promise, const expected<void>& result) {
    if (result)
      fulfil(promise);
    else
      promise.deliver(to_caf(result.error()));
  }

  /// The replica's deadline then wakes this actor, so the calls that are in the mailbox share one
  /// push and one sync.
  template <class Begin>
  caf::result<void> wait(const std::string& name, const Begin& begin) {
    const auto table = registry().find(name);
    if (!table)
      return to_caf(table.error());
    refresh();
    const auto id = (*table)->call(begin);
    if (!id)
      return to_caf(id.error());
    auto promise = make_response_promise<void>();
    tables_.at(name).waiters.emplace(
        *id, [promise](const expected<void>& result) mutable { respond(promise, result); });
    return promise;
  }

  caf::result<void> hand_over(const prepare_leave& request) {
    refresh();
    if (tables_.empty())
      return {};
    struct progress {
      void_promise promise;
      std::size_t missing;
      expected<void> result;
    };
    auto promise = make_response_promise<void>();
    const auto shared = std::make_shared<progress>(progress{promise, tables_.size(), {}});
    const responder count = [shared](const expected<void>& result) {
      if (shared->result)
        shared->result = result;
      if (--shared->missing == 0)
        respond(shared->promise, shared->result);
    };
    for (auto& [name, table] : tables_) {
      const auto id = table.shared->with([&](data::replica& replica, data::moment at) {
        return replica.hand_over(at, request.limit, request.stall);
      });
      if (id)
        table.waiters.emplace(*id, count);
      else
        count(tl::unexpected{table.shared->named(id.error())});
    }
    return promise;
  }

  /// Takes up new tables, and passes changes of the membership to the replicas.
  void refresh() {
    const bool have_members_changed = network().refresh();
    const auto& members = network().members();
    for (const auto& table : registry().replicas()) {
      // The program may open a table in memory whose journal has been served.
      auto& driven = tables_[table->options().name].shared;
      const bool is_new = std::exchange(driven, table) != table;
      if (members && (is_new || have_members_changed))
        table->with(
            [&](data::replica& replica, data::moment at) { replica.set_members(at, *members); });
    }
  }

  /// Entities and singletons wait for the program's tables.
  void publish_catch_up() const {
    bool has_loaded = false;
    bool is_catching_up = false;
    for (const auto& table : registry().tables()) {
      const auto obstacle = table->obstacle();
      has_loaded |= !obstacle || obstacle->cause != data::problem::not_loaded;
      is_catching_up |= obstacle && obstacle->cause == data::problem::catching_up;
    }
    if (const auto& members = network().members(); has_loaded && members)
      context_.view->set_tables_caught_up(is_catching_up ? 0 : members->self.incarnation);
  }

  void run() {
    registry().wake()->reset();
    refresh();
    while (auto arrived = network().receive())
      receive(arrived->first, std::move(arrived->second));
    auto deadline = never;
    for (auto& [name, table] : tables_)
      deadline = std::min(deadline, drive(table));
    // No member can respond any more, and the shutdown waits for the admin endpoint's requests.
    if (registry().host().is_stopped)
      fail_waiters("the node has stopped");
    publish_catch_up();
    context_.notify_progress();
    wake_at(network().is_running() || has_waiters() ? deadline : never, outcome_ready{});
  }

  void fail_waiters(const char* reason) {
    for (auto& [name, table] : tables_)
      for (auto& [id, waiter] : std::exchange(table.waiters, {}))
        waiter(tl::unexpected{table.shared->named({errc::already_stopped, reason})});
  }

  [[nodiscard]] bool has_waiters() const {
    return std::ranges::any_of(tables_, [](auto& item) { return !item.second.waiters.empty(); });
  }

  void receive(const member_ref& sender, data::message msg) {
    if (!tables_.contains(msg.header.table) && registry().serve_journal(msg.header))
      refresh();
    if (const auto found = tables_.find(msg.header.table); found != tables_.end())
      found->second.shared->with([&](data::replica& replica, data::moment at) {
        replica.receive(at, sender, std::move(msg));
      });
    else if (const auto reply = registry().reply_to(msg.header))
      network().send({sender}, *reply);
  }

  /// Returns when to drive the table again.
  time_point drive(driven_table& table) {
    auto& shared = *table.shared;
    auto [effects, deadline, bytes, wish] = shared.step();
    if (const auto& members = network().members())
      table.wish.update(*context_.seats, shared.options().name, wish, members->self.incarnation);
    if (!effects.records.empty())
      context_.journals->write(table.shared, std::move(effects.records));
    for (const auto& out : effects.messages)
      network().send(out.receivers, out.content);
    const auto others = registry().bytes_of_others(shared.options().name, bytes);
    shared.with([&](data::replica& replica, data::moment) { replica.set_bytes_of_others(others); });
    if (registry().subscribers().deliver(shared))
      deadline = std::min(deadline, clock().now() + subscriber_poll_interval);
    for (auto& [id, result] : effects.completions) {
      if (!result)
        result.error().text += why_waits_fail(shared);
      if (const auto waiter = table.waiters.extract(id))
        waiter.mapped()(
            result.map_error([&](const error& reason) { return shared.named(reason); }));
    }
    return deadline;
  }

  table_actor_context context_;
  std::map<std::string, driven_table> tables_;
};

} // namespace

table_actor_handle spawn_table_actor(caf::actor_system& sys, table_actor_context context,
                                     std::shared_ptr<actor_thread> thread) {
  return sys.spawn<table_actor, caf::hidden + caf::lazy_init>(std::move(context),
                                                              std::move(thread));
}

} // namespace caf_gossip
