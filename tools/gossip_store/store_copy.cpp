#include "tools/gossip_store/store_copy.hpp"

#include <optional>
#include <thread>
#include <utility>
#include <vector>

#include "caf_gossip/base/gossip/hashing.hpp"
#include "tools/gossip_store/postgres_target.hpp"
#include "tools/gossip_store/sqlite_source.hpp"

namespace caf_gossip::tools {

namespace {

source_summary summarize_source(sqlite_source& source) {
  source_summary summary;
  source.for_each_row([&](const copied_row& row) {
    const auto kind = static_cast<std::size_t>(row.kind);
    content_hash hash;
    hash.add(summary.digest).add(kind);
    for (const auto& bytes : row.strings)
      hash.add(bytes);
    for (const auto number : row.numbers)
      hash.add(static_cast<std::uint64_t>(number));
    summary.digest = hash.finish();
    ++summary.rows;
    ++summary.rows_by_kind[kind];
  });
  return summary;
}

/// Invariant: the target has exactly the first `checkpoint_.rows` rows of the source, unless a call
/// has failed. Each attempt therefore reads the checkpoint anew.
class copy_job {
public:
  copy_job(const std::string& path, const std::string& connection_string,
           const copy_options& options)
      : options_(options),
        source_(path),
        target_(connection_string),
        must_restart_(options.restarts) {}

  source_summary run() {
    target_.connect(); // A wrong address fails at once.
    summary_ = summarize_source(source_);
    for (;; std::this_thread::sleep_for(options_.retry_delay)) {
      try {
        attempt();
        return summary_;
      } catch (const transient_failure& failure) {
        if (failures_++ == options_.retries)
          throw;
        options_.on_retry(failure.what());
      }
    }
  }

private:
  void attempt() {
    checkpoint_ = starting_point(target_.connect());
    must_restart_ = false;
    options_.on_progress(checkpoint_.rows, summary_.rows);
    if (checkpoint_.is_complete)
      return;
    if (checkpoint_.rows == 0)
      target_.prepare_feed(summary_);
    append_remaining_rows();
    target_.complete(summary_);
  }

  copy_checkpoint starting_point(const std::optional<copy_checkpoint>& found) {
    if (!found)
      target_.begin(summary_);
    else if (found->is_complete && summary_.count(row_kind::state) > 0 && !target_.has_entities())
      target_.refuse("an earlier copy was complete, but its entities have been removed; drop all "
                     "caf_gossip tables, including caf_gossip_copy, and copy again");
    else if (found->digest == summary_.digest && !must_restart_)
      return *found;
    else if (found->is_complete)
      target_.refuse("an earlier copy is complete, and is never overwritten; copy into an empty "
                     "database or schema");
    else if (must_restart_)
      target_.restart(summary_);
    else
      target_.refuse("its unfinished copy is of another file, or the file has changed since; "
                     "discard that copy with --restart");
    return {summary_.digest};
  }

  void append_remaining_rows() {
    std::vector<copied_row> batch;
    std::size_t batch_bytes = 0;
    const auto flush = [&] {
      target_.append(checkpoint_, batch);
      checkpoint_.rows += batch.size();
      batch.clear();
      batch_bytes = 0;
      failures_ = 0;
      options_.on_progress(checkpoint_.rows, summary_.rows);
    };
    std::uint64_t position = 0;
    source_.for_each_row([&](copied_row row) {
      if (position++ < checkpoint_.rows)
        return;
      if (!batch.empty() && batch.back().kind != row.kind)
        flush();
      for (const auto& bytes : row.strings)
        batch_bytes += bytes.size();
      batch.push_back(std::move(row));
      if (batch.size() >= options_.batch_rows || batch_bytes >= options_.batch_bytes)
        flush();
    });
    if (!batch.empty())
      flush();
  }

  const copy_options& options_;
  sqlite_source source_;
  postgres_target target_;
  bool must_restart_;
  source_summary summary_;
  copy_checkpoint checkpoint_;
  /// Since the last committed batch.
  unsigned failures_ = 0;
};

} // namespace

source_summary copy_store(const std::string& path, const std::string& connection_string,
                          const copy_options& options) {
  return copy_job{path, connection_string, options}.run();
}

} // namespace caf_gossip::tools
