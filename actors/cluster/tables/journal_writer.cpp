#include "actors/cluster/tables/journal_writer.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <mutex>
#include <string>
#include <utility>

#include <caf/event_based_actor.hpp>

#include "actors/cluster/messages/type_ids.hpp"
#include "actors/cluster/time/virtual_time.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

class journal_writer::queue {
public:
  queue(std::shared_ptr<journal_files> files, std::shared_ptr<wake_up> wake)
      : files_(std::move(files)), wake_(std::move(wake)) {}

  /// Returns whether the queue was empty.
  bool add(const std::shared_ptr<shared_table>& table, std::vector<data::numbered_record> records) {
    const std::lock_guard guard{mutex_};
    const bool was_empty = batches_.empty();
    auto& batch = batches_[table->options().name];
    batch.table = table;
    std::ranges::move(records, std::back_inserter(batch.records));
    return was_empty;
  }

  void write_all() {
    std::unique_lock guard{mutex_};
    const auto batches = std::exchange(batches_, {});
    guard.unlock();
    for (const auto& [name, batch] : batches) {
      const auto stored = files_->write(name, batch.records);
      batch.table->with([&](data::replica& replica, data::moment at) {
        if (stored)
          replica.on_stored(at, *stored);
        else
          replica.on_storage_failed(at, stored.error().text);
      });
      wake_->request();
    }
  }

private:
  struct table_batch {
    std::shared_ptr<shared_table> table;
    std::vector<data::numbered_record> records;
  };

  const std::shared_ptr<journal_files> files_;
  const std::shared_ptr<wake_up> wake_;
  std::mutex mutex_;
  std::map<std::string, table_batch> batches_;
};

class journal_writer::worker final : public apart<caf::event_based_actor> {
public:
  worker(caf::actor_config& cfg, std::shared_ptr<actor_thread> thread, std::shared_ptr<queue> jobs)
      : apart(cfg, std::move(thread)), queue_(std::move(jobs)) {}

  [[nodiscard]] const char* name() const override { return "caf_gossip.journal_writer"; }

  void on_exit() override {
    write_all();
    queue_ = nullptr;
  }

  caf::behavior make_behavior() override {
    return {[this](const outcome_ready&) { write_all(); }};
  }

private:
  /// A crashed host of the test kit runs until the test ends, while its successor has the disk.
  void write_all() {
    if (const auto* kit = detail::test_kit_of(system()); kit == nullptr || !kit->is_killed)
      queue_->write_all();
  }

  std::shared_ptr<queue> queue_;
};

journal_writer::journal_writer(caf::actor_system& sys, std::shared_ptr<journal_files> files,
                               std::shared_ptr<actor_thread> thread, std::shared_ptr<wake_up> wake)
    : queue_(std::make_shared<queue>(std::move(files), std::move(wake))),
      actor_(sys.spawn<worker, caf::hidden + caf::lazy_init>(std::move(thread), queue_)) {}

void journal_writer::write(const std::shared_ptr<shared_table>& table,
                           std::vector<data::numbered_record> records) const {
  if (queue_->add(table, std::move(records)))
    compat::tell(actor_, outcome_ready{});
}

} // namespace caf_gossip
