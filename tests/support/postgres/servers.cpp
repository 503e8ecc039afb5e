#include "tests/support/postgres/servers.hpp"

#include <fcntl.h>
#include <grp.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <memory>
#include <sstream>
#include <stdexcept>
#include <system_error>

#include <libpq-fe.h>

#include "tests/support/net/eventually.hpp"
#include "tests/support/postgres/tcp_relay.hpp"

namespace caf_gossip::test {

namespace {

/// The user and group `nobody`. Both servers refuse to run as root.
constexpr uid_t unprivileged_id = 65534;

/// Searches `PATH`, and then the directories that only root has in it.
std::filesystem::path find_program(const std::string& name) {
  const char* path = std::getenv("PATH");
  std::istringstream directories{std::string{path == nullptr ? "" : path}
                                 + ":/usr/local/sbin:/usr/sbin"};
  for (std::string directory; std::getline(directories, directory, ':');)
    if (const auto program = std::filesystem::path{directory} / name;
        ::access(program.c_str(), X_OK) == 0)
      return std::filesystem::canonical(program);
  throw std::runtime_error{name + " is not in PATH; docs/start/installing.md names its package"};
}

std::string postgres_program(const std::string& name) {
  if (const char* directory = std::getenv("CAF_GOSSIP_POSTGRES_BIN");
      directory != nullptr && *directory != 0)
    return std::filesystem::absolute(directory) / name;
  // Debian's packages and the RPMs of postgresql.org keep the server out of PATH.
  std::filesystem::path newest;
  std::error_code ignored;
  for (const std::filesystem::path prefix : {"/usr/lib/postgresql/", "/usr/pgsql-"})
    for (const auto& version : std::filesystem::directory_iterator{prefix.parent_path(), ignored})
      if (const auto server = version.path() / "bin/postgres";
          server.native().starts_with(prefix.native()) && std::filesystem::exists(server, ignored)
          && ::strverscmp(server.c_str(), newest.c_str()) > 0)
        newest = server;
  return (newest.empty() ? find_program("postgres") : newest).replace_filename(name);
}

std::string run_sql(const std::string& target, const std::string& text) {
  const std::unique_ptr<PGconn, decltype(&PQfinish)> session{PQconnectdb(target.c_str()), PQfinish};
  const std::unique_ptr<PGresult, decltype(&PQclear)> result{PQexec(session.get(), text.c_str()),
                                                             PQclear};
  const auto status = PQresultStatus(result.get());
  if (status != PGRES_TUPLES_OK && status != PGRES_COMMAND_OK)
    throw std::runtime_error{text + ": " + PQerrorMessage(session.get())};
  return PQntuples(result.get()) > 0 ? PQgetvalue(result.get(), 0, 0) : "";
}

/// Never starts. Servers copy its files, which takes a tenth of the time of initdb.
struct new_database_cluster : server_process {
  new_database_cluster() {
    run({postgres_program("initdb"), "--pgdata=data", "--no-sync", "--auth=trust", "--no-locale",
         "--encoding=UTF8", "--username=postgres"});
    std::ofstream{folder_.file("data/postgresql.conf"), std::ios::app} << "autovacuum = off\n";
    std::ofstream{folder_.file("data/pg_hba.conf")} << "host all app 127.0.0.1/32 scram-sha-256\n"
                                                       "host all all 127.0.0.1/32 trust\n"
                                                       "host replication all 127.0.0.1/32 trust\n";
  }
};

} // namespace

server_process::server_process() {
  reservation_ = bind_loopback(port_);
  if (::geteuid() == 0 && ::chown(folder_.file("").c_str(), unprivileged_id, unprivileged_id) != 0)
    throw std::runtime_error{"cannot give " + folder_.file("") + " to the user nobody"};
}

server_process::~server_process() {
  stop();
  ::close(reservation_);
}

std::string server_process::connection_string(const std::string& more) const {
  return "host=127.0.0.1 port=" + port_ + " dbname=postgres user=postgres " + more;
}

std::string server_process::sql(const std::string& text) const {
  return run_sql(connection_string(), text);
}

void server_process::stop() {
  for (const auto pid : frozen_)
    ::kill(pid, SIGCONT);
  frozen_.clear();
  if (pid_ > 0) {
    ::kill(pid_, SIGQUIT);
    ::waitpid(pid_, nullptr, 0);
  }
  pid_ = 0;
}

pid_t server_process::spawn(const std::vector<std::string>& command) const {
  std::vector<char*> arguments;
  for (const auto& argument : command)
    arguments.push_back(const_cast<char*>(argument.c_str()));
  arguments.push_back(nullptr);
  const auto directory = folder_.file("");
  const pid_t pid = ::fork();
  if (pid < 0)
    throw std::runtime_error{"cannot fork"};
  if (pid > 0)
    return pid;
  if (::geteuid() == 0
      && (::setgroups(0, nullptr) != 0 || ::setgid(unprivileged_id) != 0
          || ::setuid(unprivileged_id) != 0))
    ::_exit(126);
  (void)std::signal(SIGQUIT, SIG_DFL); // A shell's background jobs ignore it.
  ::prctl(PR_SET_PDEATHSIG, SIGQUIT);
  if (::chdir(directory.c_str()) != 0)
    ::_exit(126);
  const int log = ::open("log", O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  ::dup2(log, STDOUT_FILENO);
  ::dup2(log, STDERR_FILENO);
  ::execv(arguments[0], arguments.data());
  ::_exit(127);
}

void server_process::run(const std::vector<std::string>& command) const {
  if (int status = 0; ::waitpid(spawn(command), &status, 0) < 0 || status != 0)
    throw_with_log(command[0] + " failed with status " + std::to_string(status));
}

void server_process::start(const std::vector<std::string>& command, PGPing awaited) {
  pid_ = spawn(command);
  const bool has_settled = eventually([&] {
    if (::waitpid(pid_, nullptr, WNOHANG) != 0)
      pid_ = 0;
    return pid_ == 0 || PQping(connection_string().c_str()) == awaited;
  });
  if (!has_settled || pid_ == 0)
    throw_with_log(command[0] + " did not start; scripts/bootstrap installs it");
}

void server_process::throw_with_log(const std::string& message) const {
  std::ostringstream text;
  text << message << '\n' << std::ifstream{folder_.file("log")}.rdbuf();
  throw std::runtime_error{text.str()};
}

postgres_server::postgres_server(const postgres_server* primary) {
  if (primary != nullptr) {
    run({postgres_program("pg_basebackup"), "--pgdata=data", "--write-recovery-conf", "--no-sync",
         "--checkpoint=fast", "--dbname=" + primary->connection_string()});
  } else {
    static const new_database_cluster original;
    run({"/bin/cp", "-a", original.directory() + "data", "data"});
  }
  start();
}

void postgres_server::start(PGPing awaited) {
  // The tests kill processes but not the machine, so they need no fsync.
  server_process::start({postgres_program("postgres"), "-D", "data", "-p", port_,
                         "--listen_addresses=127.0.0.1",
                         "--unix_socket_directories=", "--shared_buffers=16MB", "--fsync=off",
                         awaited == PQPING_OK ? "--hot_standby=on" : "--hot_standby=off"},
                        awaited);
}

void postgres_server::restart_as_standby(bool is_hot) {
  stop();
  run({"/bin/sh", "-c", ": >data/standby.signal"});
  start(is_hot ? PQPING_OK : PQPING_REJECT);
}

void postgres_server::promote() const {
  run({postgres_program("pg_ctl"), "promote", "--pgdata=data",
       "--timeout=" + std::to_string(patience.count())});
}

void postgres_server::freeze() {
  std::istringstream sessions{sql("SELECT string_agg(pid::text, ' ') FROM pg_stat_activity WHERE "
                                  "application_name = 'caf_gossip'")};
  frozen_ = {pid_};
  for (pid_t pid = 0; sessions >> pid;)
    frozen_.push_back(pid);
  for (const auto pid : frozen_)
    ::kill(pid, SIGSTOP);
}

void postgres_server::thaw() {
  for (const auto pid : frozen_)
    ::kill(pid, SIGCONT);
  frozen_.clear();
}

void postgres_server::await(const std::string& query) const {
  if (!eventually([&] { return sql(query) == "t"; }))
    throw std::runtime_error{"never became true: " + query};
}

void postgres_server::before_write(const std::string& body) const {
  sql("CREATE FUNCTION hook() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN " + body
      + "; RETURN NEW; END $$; CREATE TRIGGER hook BEFORE INSERT ON caf_gossip_states FOR "
        "EACH ROW EXECUTE FUNCTION hook()");
}

pgbouncer::pgbouncer(const postgres_server& server, bool has_tls) {
  if (has_tls)
    run({"/bin/sh", "-c",
         "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=db -keyout key -out certificate"});
  // The shell creates the file, so that the server's user can read it under any umask.
  run({"/bin/sh", "-c", "printf %s \"$0\" >pgbouncer.ini",
       "[databases]\npostgres = " + server.connection_string()
           + "\n[pgbouncer]\nlisten_addr = 127.0.0.1\nlisten_port = " + port_
           + "\nunix_socket_dir =\nauth_type = any\npool_mode = transaction\n"
             "default_pool_size = 2\nserver_round_robin = 1\nserver_login_retry = 0\n"
             "admin_users = postgres\n"
           + (has_tls ? "pkt_buf = 16384\nclient_tls_sslmode = require\nclient_tls_key_file = "
                        "key\nclient_tls_cert_file = certificate\n"
                      : "")});
  restart();
}

void pgbouncer::restart() {
  stop();
  start({find_program("pgbouncer"), "pgbouncer.ini"});
  keep_statements(200);
}

std::string pgbouncer::administer(const std::string& command) const {
  return run_sql(connection_string("dbname=pgbouncer"), command);
}

bool pgbouncer::can_keep_statements() const {
  const auto version = administer("SHOW VERSION");
  return ::strverscmp(version.c_str(), "PgBouncer 1.21") >= 0;
}

void pgbouncer::keep_statements(int count) const {
  if (can_keep_statements())
    administer("SET max_prepared_statements = " + std::to_string(count));
}

} // namespace caf_gossip::test
