/// The actor that writes the journals of a node's tables. It blocks, so it has a thread of its own.
#pragma once

#include <memory>
#include <vector>

#include <caf/actor.hpp>

#include "actors/cluster/tables/journal_files.hpp"
#include "actors/cluster/tables/shared_table.hpp"
#include "actors/cluster/threads/actor_thread.hpp"

namespace caf_gossip {

/// Thread-safe. Records that arrive during a sync share the next one. Each replica bounds its
/// unsynced records. The actor writes all queued records before it terminates.
class journal_writer {
public:
  /// `thread` may be null. `wake` gets a request after each result.
  journal_writer(caf::actor_system& sys, std::shared_ptr<journal_files> files,
                 std::shared_ptr<actor_thread> thread, std::shared_ptr<wake_up> wake);

  /// Reports the result to the table's replica.
  void write(const std::shared_ptr<shared_table>& table,
             std::vector<data::numbered_record> records) const;

  [[nodiscard]] const caf::actor& actor() const { return actor_; }

private:
  class queue;
  class worker;

  std::shared_ptr<queue> queue_;
  caf::actor actor_;
};

} // namespace caf_gossip
