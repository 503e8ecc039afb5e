/// The open tables of a node, which the facade, the table actor and the admin endpoint share.
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <caf/fwd.hpp>

#include "actors/cluster/tables/journal_files.hpp"
#include "actors/cluster/tables/refusal_log.hpp"
#include "actors/cluster/tables/shared_table.hpp"
#include "actors/cluster/tables/table_subscribers.hpp"
#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/replicated_data.hpp"
#include "caf_gossip/tables/table_catalog.hpp"

namespace caf_gossip {

/// Thread-safe. Handles of the program may keep it alive after its actor system, so `close` drops
/// all that belongs to that system.
class table_registry {
public:
  /// `files` is null without a state directory.
  table_registry(caf::actor_system& sys, const config& cfg, std::shared_ptr<journal_files> files);

  /// Before the program gets the registry. `announce` adds `tables_attribute` to this node's
  /// record; it is called once, when the node first has a table or a journal.
  void attach(table_actor_handle actor, std::function<void()> announce);
  /// No table can be opened any more, and all calls of the program fail.
  void close();

  /// Errors: those of `replicated_data`.
  [[nodiscard]] expected<std::shared_ptr<shared_table>> open(std::string name,
                                                             data::table_kind kind,
                                                             table_storage storage,
                                                             const detail::value_format& format);
  /// Errors: state_not_found.
  [[nodiscard]] expected<std::shared_ptr<shared_table>> find(std::string_view name) const;
  /// Sorted by name.
  [[nodiscard]] std::vector<std::shared_ptr<shared_table>> tables() const;
  /// The same, and the journals that `serve_journal` has opened.
  [[nodiscard]] std::vector<std::shared_ptr<shared_table>> replicas() const;
  /// Another member has a table of which this node has only a journal, as after a rollback of the
  /// program. That journal counts for the table's majority, so it gets a replica, which the program
  /// does not see until it opens the table. Blocks. Returns whether there is a replica now.
  [[nodiscard]] bool serve_journal(const data::message_header& header);
  [[nodiscard]] bool has_tables() const { return has_tables_; }

  /// These two ask the table actor, and block.
  [[nodiscard]] expected<void> wait(const await_loaded& request) const;
  [[nodiscard]] expected<void> wait(const await_stored& request) const;

  /// As in `table_catalog`.
  [[nodiscard]] std::size_t bytes_of_others(const std::string& name, std::size_t bytes);
  [[nodiscard]] std::optional<data::message> reply_to(const data::message_header& header) const;

  [[nodiscard]] caf::actor_system& system() const { return system_; }
  [[nodiscard]] table_host& host() const { return *host_; }
  [[nodiscard]] const std::shared_ptr<wake_up>& wake() const { return host_->wake; }
  [[nodiscard]] table_actor_handle actor() const;
  [[nodiscard]] table_subscribers& subscribers() { return subscribers_; }
  /// Of the tables that could not be opened.
  [[nodiscard]] const refusal_log& refusals() const { return refusals_; }

private:
  /// Forwards wake-ups, because the actor is spawned after the registry.
  struct actor_slot;

  [[nodiscard]] expected<std::shared_ptr<shared_table>>
  find_or_restore(const data::table_options& options, const detail::value_format& format);
  template <class Request>
  [[nodiscard]] expected<void> ask_actor(const Request& request) const;

  caf::actor_system& system_;
  const std::shared_ptr<actor_slot> slot_;
  const std::shared_ptr<table_host> host_;
  const bool is_client_;
  /// What all tables have in common.
  data::table_options defaults_;
  table_subscribers subscribers_;
  refusal_log refusals_;
  std::atomic<bool> has_tables_{false};

  /// Held while a journal is read. It comes before `mutex_`.
  std::mutex open_mutex_;
  std::shared_ptr<journal_files> files_;
  std::function<void()> announce_;
  bool is_closed_ = false;
  /// The journals that `serve_journal` has tried to read.
  std::set<std::string> tried_journals_;

  mutable std::mutex mutex_;
  data::table_catalog catalog_;
  std::map<std::string, std::shared_ptr<shared_table>, std::less<>> tables_;
  std::map<std::string, std::shared_ptr<shared_table>> served_journals_;
};

} // namespace caf_gossip
