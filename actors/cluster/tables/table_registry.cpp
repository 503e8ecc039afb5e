#include "actors/cluster/tables/table_registry.hpp"

#include <limits>
#include <utility>

#include <caf/actor_cast.hpp>

#include "actors/cluster/messages/type_ids.hpp"
#include "actors/cluster/threads/blocking_request.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

struct table_registry::actor_slot {
  [[nodiscard]] table_actor_handle get() const {
    const std::lock_guard guard{mutex};
    return actor;
  }

  void set(table_actor_handle next) {
    const std::lock_guard guard{mutex};
    actor = std::move(next);
  }

  void wake() const {
    if (const auto receiver = get())
      compat::tell(caf::actor_cast<caf::actor>(receiver), outcome_ready{});
  }

  mutable std::mutex mutex;
  table_actor_handle actor;
};

table_registry::table_registry(caf::actor_system& sys, const config& cfg,
                               std::shared_ptr<journal_files> files)
    : system_(sys),
      slot_(std::make_shared<actor_slot>()),
      host_(new table_host{table_clock{sys},
                           std::make_shared<wake_up>([slot = slot_] { slot->wake(); })}),
      is_client_(is_client(cfg)),
      files_(std::move(files)),
      catalog_(files_ ? std::optional{files_->list()} : std::nullopt) {
  defaults_.limits.bytes_max = cfg.table_bytes_max;
  // One setting bounds the memory, and so the rows.
  defaults_.limits.rows_max = std::numeric_limits<std::uint32_t>::max();
}

void table_registry::attach(table_actor_handle actor, std::function<void()> announce) {
  slot_->set(std::move(actor));
  if (files_ && !is_client_ && !files_->list().empty())
    announce();
  else
    announce_ = std::move(announce);
}

void table_registry::close() {
  const std::lock_guard guard{open_mutex_};
  is_closed_ = true;
  host_->is_stopped = true;
  files_ = nullptr;
  announce_ = nullptr;
  slot_->set({});
}

expected<std::shared_ptr<shared_table>> table_registry::open(std::string name,
                                                             data::table_kind kind,
                                                             table_storage storage,
                                                             const detail::value_format& format) {
  if (is_client_)
    return not_for_clients("have replicated tables");
  auto options = defaults_;
  options.name = std::move(name);
  options.kind = kind;
  options.is_durable = storage == table_storage::disk;
  const std::lock_guard guard{open_mutex_};
  if (is_closed_)
    return fail(errc::already_stopped, "the actor system has stopped");
  auto table = find_or_restore(options, format);
  if (!table)
    refusals_.add(table.error());
  return table;
}

expected<std::shared_ptr<shared_table>>
table_registry::find_or_restore(const data::table_options& options,
                                const detail::value_format& format) {
  // The catalog learns of the table only when nothing can fail any more.
  std::unique_lock guard{mutex_};
  auto is_new = data::table_catalog{catalog_}.open(options);
  if (!is_new)
    return tl::unexpected{std::move(is_new.error())};
  if (!*is_new) {
    const auto& known = tables_.at(options.name);
    if (format.type != nullptr && *format.type != *known->format().type)
      return fail(errc::invalid_argument,
                  "table " + in_quotes(options.name) + " is already open with another type");
    return known;
  }
  const auto served = served_journals_.find(options.name);
  auto table = served == served_journals_.end() ? nullptr : served->second;
  guard.unlock();
  if (table && options.is_durable && table->options().kind == options.kind) {
    table->set_format(format);
  } else {
    const auto seed = detail::timing_seed(system_);
    auto replica = options.is_durable ? files_->restore(options, seed)
                                      : std::make_unique<data::replica>(options, seed);
    if (!replica)
      return fail(replica.error().code,
                  "table " + in_quotes(options.name) + ": " + replica.error().text);
    table = std::make_shared<shared_table>(std::move(*replica), format, host_);
  }
  guard.lock();
  served_journals_.erase(options.name);
  (void)catalog_.open(options);
  tables_.emplace(options.name, table);
  has_tables_ = true;
  guard.unlock();
  if (const auto announce = std::exchange(announce_, nullptr))
    announce();
  host_->wake->request();
  return table;
}

/// The sender asks again, so this call need not wait while the program opens a table.
bool table_registry::serve_journal(const data::message_header& header) {
  const auto reply = reply_to(header);
  const std::unique_lock opening{open_mutex_, std::try_to_lock};
  if (!reply || reply->header.phase != data::replica_phase::unopened || !opening || is_closed_)
    return false;
  if (find(header.table))
    return true;
  if (!tried_journals_.insert(header.table + " " + std::string{to_string(header.kind)}).second)
    return false;
  auto options = defaults_;
  options.name = header.table;
  options.kind = header.kind;
  auto replica = files_->restore(options, detail::timing_seed(system_));
  if (!replica)
    return false;
  auto table = std::make_shared<shared_table>(std::move(*replica), detail::value_format{}, host_);
  const std::lock_guard guard{mutex_};
  served_journals_.emplace(header.table, std::move(table));
  has_tables_ = true;
  return true;
}

std::vector<std::shared_ptr<shared_table>> table_registry::replicas() const {
  const std::lock_guard guard{mutex_};
  std::vector<std::shared_ptr<shared_table>> result;
  result.reserve(tables_.size() + served_journals_.size());
  for (const auto& [name, table] : tables_)
    result.push_back(table);
  for (const auto& [name, table] : served_journals_)
    result.push_back(table);
  return result;
}

expected<std::shared_ptr<shared_table>> table_registry::find(std::string_view name) const {
  const std::lock_guard guard{mutex_};
  const auto found = tables_.find(name);
  if (found == tables_.end())
    return fail(errc::state_not_found, "this node has not opened the table " + in_quotes(name));
  return found->second;
}

std::vector<std::shared_ptr<shared_table>> table_registry::tables() const {
  const std::lock_guard guard{mutex_};
  std::vector<std::shared_ptr<shared_table>> result;
  result.reserve(tables_.size());
  for (const auto& [name, table] : tables_)
    result.push_back(table);
  return result;
}

template <class Request>
expected<void> table_registry::ask_actor(const Request& request) const {
  // The replica's own timeout comes first, because its error says what is missing.
  constexpr std::chrono::seconds response_grace{10};
  const auto receiver = actor();
  if (!receiver)
    return fail(errc::already_stopped, "the actor system has stopped");
  return detail::ask_and_wait(system_, receiver, clamp_limit(request.timeout) + response_grace,
                              request, [] {});
}

expected<void> table_registry::wait(const await_loaded& request) const {
  return ask_actor(request);
}

expected<void> table_registry::wait(const await_stored& request) const {
  return ask_actor(request);
}

std::size_t table_registry::bytes_of_others(const std::string& name, std::size_t bytes) {
  const std::lock_guard guard{mutex_};
  return catalog_.bytes_of_others(name, bytes);
}

std::optional<data::message> table_registry::reply_to(const data::message_header& header) const {
  const auto wall = host_->clock.now().wall;
  const std::lock_guard guard{mutex_};
  return catalog_.reply_to(header, wall);
}

table_actor_handle table_registry::actor() const {
  return slot_->get();
}

} // namespace caf_gossip
