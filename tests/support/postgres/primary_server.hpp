/// A fixture with a PostgreSQL server whose commits and rows a test can block.
#pragma once

#include <chrono>
#include <future>
#include <memory>
#include <string>

#include <libpq-fe.h>

#include "tests/support/postgres/servers.hpp"

namespace caf_gossip::test {

struct primary_server {
  [[nodiscard]] std::string listed_after(const std::string& port) const {
    return server.connection_string("host=127.0.0.1,127.0.0.1 port=" + port + "," + server.port());
  }

  void require_standby(const std::string& names) const {
    server.sql("ALTER SYSTEM SET synchronous_standby_names = '" + names + "'");
    server.sql("SELECT pg_reload_conf()");
    server.await("SELECT current_setting('synchronous_standby_names') = '" + names + "'");
    server.sql("CHECKPOINT"); // The checkpointer publishes the setting.
  }

  /// Applies the SQL function `signal` to each commit that waits for the standby during `call`.
  template <class Call>
  [[nodiscard]] auto interrupt(const std::string& signal, const Call& call) const {
    auto result = std::async(std::launch::async, call);
    while (result.wait_for(std::chrono::milliseconds{10}) != std::future_status::ready)
      server.sql("SELECT count(" + signal
                 + "(pid)) FROM pg_stat_activity WHERE wait_event = 'SyncRep'");
    return result.get();
  }

  /// Leaves a transaction open.
  [[nodiscard]] auto begin(const std::string& sql) const {
    std::unique_ptr<PGconn, decltype(&PQfinish)> session{
        PQconnectdb(server.connection_string().c_str()), PQfinish};
    PQclear(PQexec(session.get(), ("BEGIN; " + sql).c_str()));
    return session;
  }

  postgres_server server;
};

} // namespace caf_gossip::test
