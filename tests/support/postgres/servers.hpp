/// Real PostgreSQL and pgbouncer processes for tests, on loopback and in temporary directories.
#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

#include <libpq-fe.h>

#include "tests/support/temporary_folder.hpp"

namespace caf_gossip::test {

/// A server process, its directory and its port. If the test runs as root, the process runs as
/// `nobody`. It ends with this object or with the thread that started it. Methods throw on failure.
class server_process {
public:
  server_process();
  server_process(const server_process&) = delete;
  server_process& operator=(const server_process&) = delete;
  ~server_process();

  [[nodiscard]] const std::string& port() const { return port_; }
  [[nodiscard]] std::string directory() const { return folder_.file(""); }

  /// Connects as the superuser unless `more` overrides that.
  [[nodiscard]] std::string connection_string(const std::string& more = "") const;

  /// Runs SQL as the superuser on a new connection, and returns the first value of the result.
  std::string sql(const std::string& text) const;

  /// Stops the process at once; PostgreSQL then needs crash recovery.
  void stop();

  /// Runs a command in the directory to its end.
  void run(const std::vector<std::string>& command) const;

protected:
  /// Returns when the server responds as `awaited`.
  void start(const std::vector<std::string>& command, PGPing awaited = PQPING_OK);

  temporary_folder folder_;
  std::string port_;
  pid_t pid_ = 0;
  std::vector<pid_t> frozen_;

private:
  [[nodiscard]] pid_t spawn(const std::vector<std::string>& command) const;
  [[noreturn]] void throw_with_log(const std::string& message) const;

  /// Keeps the port reserved while the server is down.
  int reservation_ = -1;
};

/// Uses the programs in the environment's `CAF_GOSSIP_POSTGRES_BIN`, or else the newest installed
/// version, or else those in `PATH`. The role `app` needs a password; all other roles are trusted.
class postgres_server : public server_process {
public:
  /// Starts a new cluster, or a streaming standby of `primary`.
  explicit postgres_server(const postgres_server* primary = nullptr);

  void start(PGPing awaited = PQPING_OK);
  /// A standby that is not hot refuses connections, like a server that is starting.
  void restart_as_standby(bool is_hot = true);
  void promote() const;

  /// Sends SIGSTOP or SIGCONT to the server and its sessions.
  void freeze();
  void thaw();

  /// Waits until `query` returns true.
  void await(const std::string& query) const;

  /// Runs PL/pgSQL before each state is written. The store's tables must exist.
  void before_write(const std::string& body) const;
};

/// In transaction mode, with two server connections. It keeps prepared statements if it can.
class pgbouncer : public server_process {
public:
  /// With TLS, it sends records of 16 KiB.
  explicit pgbouncer(const postgres_server& server, bool has_tls = false);

  void restart();
  /// Runs a command of its admin console, and returns the first value of the result.
  std::string administer(const std::string& command) const;
  /// From version 1.21 on.
  [[nodiscard]] bool can_keep_statements() const;
  /// Changes `max_prepared_statements` while clients stay connected, if this version has it.
  void keep_statements(int count) const;
};

} // namespace caf_gossip::test
