/// A member of a cluster as a service of its own, for hosts whose programs do not use CAF, and for
/// those that need a seed that is always there.
///
/// SIGHUP reads the keys again. SIGTERM and SIGINT leave the cluster and end the program. Exit
/// codes: 0 = it has left, 1 = it could not start or leave, or has lost its id to a copy of its
/// state directory, 2 = wrong settings, 70 = stuck after `shutdown-timeout`.
#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <initializer_list>
#include <iostream>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <nlohmann/json.hpp>

#include "actors/cluster/admin/lines/event_lines.hpp"
#include "actors/cluster/admin/lines/readable_value.hpp"
#include "actors/cluster/admin/log/line_output.hpp"
#include "actors/cluster/module/config_file.hpp"
#include "actors/cluster/module/exit_watchdog.hpp"
#include "actors/cluster/module/module.hpp"
#include "actors/cluster/module/options.hpp"
#include "caf_gossip/base/config/shutdown_budget.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/leaving.hpp"
#include "caf_gossip/version.hpp"
#include "seam/module/options.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"
#include "tools/gossipd/hooks.hpp"

using namespace caf_gossip;
using tools::hooks;

namespace {

/// What leaving may take beyond its `shutdown_budget`, before the kernel ends the program. By
/// default the sum is below `TimeoutStopSec` of gossipd.service.
constexpr std::chrono::seconds end_limit{14};

struct service_config : caf::actor_system_config {
  std::string hook;
  caf::timespan hook_timeout = std::chrono::seconds{10};
  bool prints_version = false;

  service_config() {
    opt_group{custom_options_, "global"}.add(prints_version, compat::without_variable("version"),
                                             "print the version and exit");
    opt_group{custom_options_, "gossipd"}
        .add(hook, "hook", "shell command that gets each event as JSON on its standard input")
        .add(hook_timeout, "hook-timeout", "time after which a run of the hook is killed");
    compat::set_policy(*this, "sharing");
    set(compat::option_name("scheduler.max-threads"), 2);
    caf_gossip::load(*this);
    put(content, "gossip.actors-enabled", false); // it has none
    put(content, "gossip.log-file", std::string{"stdout"});
    put(content, "gossip.admin-address", std::string{"127.0.0.1:8558"});
  }
};

/// Reads the configuration. Errors: invalid_config, also for what nobody would read.
expected<void> read(service_config& cfg, int argc, char** argv) {
  if (auto done = parse(cfg, argc, argv); !done || compat::has_printed_help(cfg))
    return done;
  if (!compat::remainder(cfg).empty())
    return fail(errc::invalid_config, "unexpected argument '" + compat::remainder(cfg).front()
                                          + "'; expected --gossip.NAME=VALUE, see --help");
  const auto refuse = [&](const std::string& why) {
    return tl::unexpected{with_line(cfg, {errc::invalid_config, why})};
  };
  if (const auto unread = unread_setting(cfg); !unread.empty())
    return refuse("unknown setting " + unread
                  + "; gossipd reads the group [gossip], gossipd.hook and gossipd.hook-timeout");
  if (cfg.hook_timeout <= caf::timespan{0})
    return refuse("gossipd.hook-timeout must be longer than 0s");
  return {};
}

/// From now on these signals wait until this program asks for them. All its threads inherit that.
sigset_t take_signals(std::initializer_list<int> which) {
  sigset_t result;
  sigemptyset(&result);
  for (const int one : which)
    sigaddset(&result, one);
  pthread_sigmask(SIG_BLOCK, &result, nullptr);
  return result;
}

/// Reading the configuration may take for ever, and nothing has to be left yet. The kernel keeps
/// signals without a handler from process 1.
void end_when_told() {
  for (const int one : {SIGTERM, SIGINT})
    std::signal(one, [](int) { ::_exit(0); });
}

/// Writes to standard error, and does not wait for whoever reads it.
void say(const std::string& what) {
  line_output::open("stderr")->write("gossipd: " + what);
}

/// Says what is wrong with this node. Ends the program when it has left its cluster.
caf::behavior watcher(caf::event_based_actor* self, pid_t own_process) {
  compat::set_default_handler(*self, caf::drop);
  return {[](const startup_failed& what) { say(what.reason); },
          [](const security_warning& what) { say(what.reason); },
          [own_process](const caf_gossip::shutdown&) { ::kill(own_process, SIGTERM); }};
}

caf::behavior hook_caller(caf::event_based_actor* self, hooks* whom) {
  const auto& view = cluster_module::of(self->home_system())->view();
  return lines::each_event(view, [whom](const cluster_event&, const nlohmann::json& what) {
    whom->add(lines::to_text(what));
  });
}

/// Sends lines such as "READY=1" to the manager that has started this service (sd_notify of
/// systemd). Does nothing when no manager waits for them.
void notify_manager(const std::string& lines) {
  const char* const name = std::getenv("NOTIFY_SOCKET");
  sockaddr_un where{};
  const std::string_view path = name == nullptr ? "" : name;
  if (path.empty() || path.size() >= sizeof where.sun_path)
    return;
  where.sun_family = AF_UNIX;
  std::copy(path.begin(), path.end(), where.sun_path);
  if (path.front() == '@')
    where.sun_path[0] = '\0'; // a name that is not in the file system
  const auto size = offsetof(sockaddr_un, sun_path) + path.size();
  const int to = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (to < 0)
    return;
  (void)::sendto(to, lines.data(), lines.size(), MSG_NOSIGNAL,
                 reinterpret_cast<const sockaddr*>(&where), // NOLINT: the interface of sockets
                 static_cast<socklen_t>(size));
  ::close(to);
}

/// Says where the node is, and where operators reach it.
std::string where(cluster& node) {
  auto result = to_string(node.self());
  if (const auto admin = node.admin_address())
    result += (admin->starts_with("unix:") ? ", admin endpoint at " : ", admin endpoint at http://")
              + *admin;
  return result;
}

/// Returns when the program has to end.
void serve(cluster& node, const sigset_t& signals) {
  constexpr timespec patience{10, 0};
  int first = sigtimedwait(&signals, nullptr, &patience);
  while (first < 0 && errno == EINTR) // such as by the exit of a hook
    first = sigtimedwait(&signals, nullptr, &patience);
  if (first > 0)
    ::raise(first); // for the loop below
  else if (const auto joined = node.await_joined({}); !joined)
    say(joined.error().text);
  for (int number = 0; sigwait(&signals, &number) == 0 && number == SIGHUP;) {
    notify_manager("RELOADING=1");
    (void)node.reload_keys(); // the watcher says what is wrong
    notify_manager("READY=1");
  }
}

int run(service_config& cfg, const sigset_t& signals) {
  std::unique_ptr<hooks> called;
  caf::actor_system sys{cfg};
  if (const auto& admin = cluster_module::of(sys)->admin(); !admin) {
    const bool is_taken = admin.error().code == errc::network_error;
    say(admin.error().text
        + (is_taken ? "; choose another address, or \"\" to disable the admin endpoint" : ""));
    return is_taken ? 1 : 2;
  }
  const leave_on_return leaving{sys};
  auto node = cluster::of(sys);
  if (!cfg.hook.empty()) {
    const auto limit = std::chrono::duration_cast<std::chrono::milliseconds>(cfg.hook_timeout);
    called = std::make_unique<hooks>(cfg.hook, limit, say);
    node.subscribe(sys.spawn(hook_caller, called.get()), start_with::replay);
  }
  if (const auto started = node.start(); !started) {
    say(to_string(started.error()));
    return started.error().code == errc::invalid_config ? 2 : 1;
  }
  node.subscribe(sys.spawn(watcher, ::getpid()), start_with::replay);
  notify_manager("READY=1\nSTATUS=" + where(node));
  say(where(node));
  serve(node, signals);
  notify_manager("STOPPING=1");
  const auto& owner = *cluster_module::of(sys);
  const auto limit =
      std::chrono::ceil<std::chrono::seconds>(shutdown_budget_of(*owner.status()).total())
      + end_limit;
  if (::getpid() == 1) // The kernel would discard the signal.
    std::signal(SIGALRM, [](int) { ::_exit(exit_watchdog::exit_status); });
  ::alarm(static_cast<unsigned>(limit.count()));
  const auto conflict = owner.view()->id_conflict();
  if (!conflict || !owner.status()->stop_when_replaced)
    return 0;
  say(conflict->what + "; " + conflict->advice);
  // A service manager restarts a failed service, which gives a copied state directory a new id.
  return caf::get_or(cfg, "gossip.node-id", std::string{}).empty() ? 1 : 0;
}

} // namespace

// NOLINTNEXTLINE(bugprone-exception-escape): what nobody has foreseen ends it, with a core dump
int main(int argc, char** argv) {
  std::signal(SIGPIPE, SIG_IGN);
  take_signals({SIGHUP});
  end_when_told();
  service_config cfg;
  if (const auto done = read(cfg, argc, argv); !done) {
    say(done.error().text);
    return 2;
  }
  if (cfg.prints_version)
    return std::puts(CAF_GOSSIP_VERSION_STRING) < 0 ? 1 : 0;
  return compat::has_printed_help(cfg) ? 0 : run(cfg, take_signals({SIGTERM, SIGINT, SIGHUP}));
}
