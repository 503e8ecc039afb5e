#include "actors/stores/postgres/connection/connector.hpp"

#include <netdb.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <chrono>
#include <system_error>
#include <thread>
#include <utility>

namespace caf_gossip::postgres {

namespace {

/// Returns numeric addresses, sorted so that their indexes are stable across lookups.
result<std::vector<std::string>> look_up_host(const std::string& host, int flags) {
  addrinfo hints{};
  hints.ai_flags = flags;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (const int code = ::getaddrinfo(host.c_str(), nullptr, &hints, &found); code != 0)
    return connection_failure("cannot resolve " + host + ": " + ::gai_strerror(code));
  std::vector<std::string> addresses;
  for (const auto* entry = found; entry != nullptr; entry = entry->ai_next)
    if (std::array<char, NI_MAXHOST> text{};
        ::getnameinfo(entry->ai_addr, entry->ai_addrlen, text.data(), NI_MAXHOST, nullptr, 0,
                      NI_NUMERICHOST)
        == 0)
      addresses.emplace_back(text.data());
  ::freeaddrinfo(found);
  if (addresses.empty())
    return connection_failure("cannot resolve " + host + ": it has no address");
  std::ranges::sort(addresses);
  return addresses;
}

result<connection> check_server(connection database, bool may_be_read_only,
                                const connector::server_check& check,
                                deadline_clock::time_point deadline) {
  if (database.role() == server_role::standby)
    return connection_failure(database.address() + " is a standby");
  if (database.role() == server_role::read_only_primary && !may_be_read_only)
    return connection_failure(database.address() + " is read-only");
  if (auto checked = check ? check(database, deadline) : result<void>{}; !checked) {
    checked.error().message.insert(0, database.address() + ": ");
    return tl::unexpected<failure>{std::move(checked.error())};
  }
  return database;
}

/// Verifies a server beyond loopback, unless the user has chosen an `sslmode`.
result<connection> open_verified(std::map<std::string, std::string> parameters, libpq_api api,
                                 deadline_clock::time_point deadline) {
  if (!needs_default_sslmode(parameters))
    return connection::open(parameters, api, deadline);
  parameters["sslmode"] = "verify-full";
  return connection::open(parameters, api, deadline).map_error([](failure cause) {
    if (cause.is_tls_failure && cause.kind == failure_kind::connection) {
      cause.kind = failure_kind::rejected;
      cause.message += "; beyond loopback, sslmode defaults to verify-full: enable TLS on the "
                       "server, and add sslrootcert=CA_FILE to the connection string, or add "
                       "sslmode=disable to send all data unencrypted";
    }
    return cause;
  });
}

} // namespace

connector::connector(connection_string target, libpq_api api)
    : target_(std::move(target)), api_(api), hosts_(target_.servers.size()) {}

template <class Attempt>
result<connection> connector::try_each(std::size_t count, std::size_t& first,
                                       deadline_clock::time_point deadline,
                                       const Attempt& attempt) {
  assert(count > 0);
  std::unique_lock lock{mutex_};
  const auto start = first;
  lock.unlock();
  failure combined;
  for (std::size_t i = 0; i < count; ++i) {
    const auto now = deadline_clock::now();
    const auto index = (start + i) % count;
    auto opened = attempt(index, i + 1 < count ? now + (deadline - now) / 2 : deadline);
    lock.lock();
    first = opened ? index : (start + 1) % count;
    lock.unlock();
    if (opened)
      return opened;
    combined.message += (i == 0 ? "" : "; ") + opened.error().message;
    if (combined.kind != failure_kind::rejected && opened.error().kind != failure_kind::connection)
      combined.kind = opened.error().kind;
  }
  return tl::unexpected<failure>{std::move(combined)};
}

result<connection> connector::connect(deadline_clock::time_point deadline,
                                      const server_check& check) {
  return try_each(hosts_.size(), first_host_, deadline, [&](std::size_t index, auto until) {
    return connect_to_host(index, until, check);
  });
}

result<connection> connector::connect_to_host(std::size_t index,
                                              deadline_clock::time_point deadline,
                                              const server_check& check) {
  auto parameters = target_.parameters;
  parameters["host"] = target_.servers[index].host; // TLS and the password file need the name.
  parameters["port"] = target_.servers[index].port;
  return resolve(index, deadline).and_then([&](const std::vector<std::string>& addresses) {
    // The only server may be read-only, as with a full disk, and still serves loads. Among several,
    // a read-only server may be a former primary.
    const bool is_only_server =
        hosts_.size() == 1 && addresses.size() == 1 && !parameters.contains("service");
    const auto attempt = [&](std::size_t address, deadline_clock::time_point until) {
      parameters["hostaddr"] = addresses[address];
      return open_verified(parameters, api_, until).and_then([&](connection&& database) {
        return check_server(std::move(database), is_only_server, check, until);
      });
    };
    return try_each(addresses.size(), hosts_[index].first_address, deadline, attempt);
  });
}

connector::address_list connector::resolve(std::size_t index, deadline_clock::time_point deadline) {
  const auto& entry = target_.servers[index];
  const bool is_unix_socket = entry.host.starts_with('/') || entry.host.starts_with('@');
  if (!entry.address.empty() || entry.host.empty() || is_unix_socket)
    return std::vector{entry.address};
  if (auto numeric = look_up_host(entry.host, AI_NUMERICHOST))
    return numeric;
  std::unique_lock lock{mutex_};
  auto lookup = hosts_[index].lookup;
  if (!lookup.valid()) {
    std::packaged_task<address_list()> task{[host = entry.host] { return look_up_host(host, 0); }};
    lookup = task.get_future().share();
    try {
      std::thread{std::move(task)}.detach();
    } catch (const std::system_error& cause) {
      return connection_failure("cannot resolve " + entry.host + ": " + cause.what());
    }
    hosts_[index].lookup = lookup;
  }
  lock.unlock();
  // A late result serves the next call.
  if (lookup.wait_until(deadline) != std::future_status::ready)
    return connection_failure("timed out resolving " + entry.host);
  lock.lock();
  if (auto& latest = hosts_[index].lookup;
      latest.valid() && latest.wait_for(std::chrono::seconds{0}) == std::future_status::ready)
    latest = {};
  return lookup.get();
}

} // namespace caf_gossip::postgres
