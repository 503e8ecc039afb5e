/// Runs a command of the operator for each event. The node never waits for it.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <string>
#include <thread>

namespace caf_gossip::tools {

/// Its functions can be called from any thread. One command runs at a time.
class hooks {
public:
  /// Events that wait for the command; further ones are left out.
  static constexpr std::size_t waiting_max = 256;
  static constexpr std::size_t event_bytes_max = std::size_t{1} << 20U;
  static constexpr std::chrono::seconds last_chance{2};

  /// `command` is for /bin/sh. A run that takes longer than `limit` is killed with all that it has
  /// started. `complain` gets a sentence for each run that has failed.
  hooks(std::string command, std::chrono::milliseconds limit,
        std::function<void(const std::string&)> complain);
  /// Waits `last_chance` for the runs that are left, and then ends them.
  ~hooks();

  hooks(const hooks&) = delete;
  hooks& operator=(const hooks&) = delete;

  /// Gives `event`, one line of JSON, to the standard input of a run.
  void add(std::string event);

private:
  void work();
  void wait_for_event(std::unique_lock<std::mutex>& lock);
  void run(const std::string& event);
  void wait_for_end(int process);

  const std::string command_;
  const std::chrono::milliseconds limit_;
  const std::function<void(const std::string&)> complain_;
  std::mutex mutex_;
  std::condition_variable added_;
  std::condition_variable done_;
  std::deque<std::string> waiting_;
  std::uint64_t left_out_ = 0;
  bool is_running_ = false;
  bool ends_ = false;
  /// A descriptor that is ready when this object ends.
  int end_ = -1;
  std::thread worker_;
};

} // namespace caf_gossip::tools
