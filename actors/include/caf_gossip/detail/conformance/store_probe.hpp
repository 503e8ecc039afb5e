/// The calls and assertions that the conformance checks share. Internal to store_conformance.hpp.
#pragma once

#include <chrono>
#include <cstddef>
#include <future>
#include <memory>
#include <optional>
#include <random>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/conditional_store.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip::conformance {

/// Ends the current check. `check_store_conformance` catches the exception.
inline void require(bool holds, const std::string& expectation) {
  if (!holds)
    throw std::runtime_error{expectation};
}

inline write_tag fresh_tag() {
  std::random_device device;
  return std::uniform_int_distribution<write_tag>{first_write_tag}(device);
}

/// Returns `task(0)` to `task(count - 1)`, which start together on separate threads.
template <class Task>
auto in_parallel(std::size_t count, const Task& task) {
  using value = decltype(task(count));
  std::vector<std::future<value>> running;
  std::promise<void> start; // If a thread cannot be created, its destructor releases the others.
  const auto started = start.get_future().share();
  running.reserve(count);
  for (std::size_t i = 0; i < count; ++i)
    running.push_back(std::async(std::launch::async, [&task, started, i] {
      started.wait();
      return task(i);
    }));
  start.set_value();
  std::vector<value> values;
  values.reserve(count);
  for (auto& future : running)
    values.push_back(future.get());
  return values;
}

/// One store instance and one entity type. Like the runtime, it retries errors and unknown writes.
/// Thread-safe if the store is.
struct store_probe {
  using clock = std::chrono::steady_clock;

  std::shared_ptr<conditional_store> store;
  /// Also the prefix of lease names. No other check uses it.
  std::string type;
  std::chrono::milliseconds patience{};

  /// Returns the value of the first `call` that succeeds.
  template <class Call>
  auto retry(const std::string& name, const Call& call) const {
    const auto deadline = clock::now() + patience;
    for (;;) {
      auto result = call();
      if (result)
        return std::move(*result);
      require(clock::now() < deadline, name + " keeps failing: " + result.error().text);
      std::this_thread::sleep_for(std::chrono::milliseconds{10});
    }
  }

  /// Like `retry`, for a call that returns no value.
  template <class Call>
  void complete(const std::string& name, const Call& call) const {
    retry(name, [&] { return call().map([] { return true; }); });
  }

  /// Also compares `load_tags`, so no write may be in flight.
  [[nodiscard]] std::vector<stored_state> load(const std::vector<std::string>& keys) const {
    auto rows = retry("load_rows", [&] { return store->load_rows(type, keys); });
    const auto tags = retry("load_tags", [&] { return store->load_tags(type, keys); });
    require(rows.size() == keys.size() && tags.size() == keys.size(),
            "load_rows and load_tags must return one result for each key");
    for (std::size_t i = 0; i < keys.size(); ++i)
      require(rows[i].tag == tags[i], "load_tags must return the same tags as load_rows");
    return rows;
  }

  [[nodiscard]] stored_state row(const std::string& key) const { return load({key}).front(); }

  /// Passes the writes or groups to `call` until no result is `unknown`.
  template <class Write, class Call>
  [[nodiscard]] std::vector<write_result>
  settle(const std::string& name, const std::vector<Write>& writes, const Call& call) const {
    std::vector<write_result> settled(writes.size());
    complete(name, [&]() -> expected<void> {
      std::vector<Write> pending;
      for (std::size_t i = 0; i < writes.size(); ++i)
        if (settled[i].status == write_status::unknown)
          pending.push_back(writes[i]);
      const auto results = call(pending);
      require(results.size() == pending.size(), name + " must return one result for each write");
      for (std::size_t next = 0; auto& result : settled)
        if (result.status == write_status::unknown)
          result = results[next++];
      for (const auto& result : settled)
        if (result.status == write_status::unknown)
          return fail(errc::invalid_state, result.reason);
      return {};
    });
    return settled;
  }

  /// No result is `unknown`.
  [[nodiscard]] std::vector<write_result> write(const std::vector<store_write>& writes) const {
    return settle("write_rows", writes,
                  [&](const auto& pending) { return store->write_rows(type, pending); });
  }

  [[nodiscard]] write_status status_of(const store_write& change) const {
    return write({change}).front().status;
  }

  /// Writes a state whose condition holds, and returns its tag.
  write_tag put(const std::string& key, const std::string& state, write_tag expected_tag,
                write_tag tag = fresh_tag()) const {
    const auto result = write({{key, state, expected_tag, tag}}).front();
    require(result.status == write_status::done,
            "a write that expects the row's tag must be done " + result.reason);
    return tag;
  }

  [[nodiscard]] std::optional<fencing_token> acquire(const std::string& lease,
                                                     const std::string& holder,
                                                     std::chrono::milliseconds term) const {
    return retry("acquire_lease", [&] { return store->acquire_lease(type + lease, holder, term); });
  }

  void release(const std::string& lease, const std::string& holder) const {
    complete("release_lease", [&] { return store->release_lease(type + lease, holder); });
  }
};

} // namespace caf_gossip::conformance
