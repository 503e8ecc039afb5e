/// The addresses of hosts, looked up once for everybody who needs them.
#pragma once

#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/net/asio/addresses.hpp"
#include "caf_gossip/net/queues/counters.hpp"

namespace caf_gossip::net {

/// What is known of the addresses of names, and when they have to be looked up. It looks up none.
class name_memory {
public:
  /// After this time an answer still counts, and is looked up again. Names move, in containers more
  /// often than elsewhere.
  static constexpr std::chrono::seconds fresh{30};
  /// After this time it counts no more. A name server may be away for so long.
  static constexpr std::chrono::minutes kept{10};
  /// Time between two look-ups of a name whose addresses do not answer.
  static constexpr std::chrono::seconds pause{1};

  explicit name_memory(std::size_t most) : most_(most) {}

  /// Returns the addresses of a name, nullptr if none are known.
  [[nodiscard]] const addresses* find(const std::string& host, time_point now) const {
    const auto found = names_.find(host);
    const bool counts =
        found != names_.end() && !found->second.at.empty() && now < found->second.found_at + kept;
    return counts ? &found->second.at : nullptr;
  }

  enum class turn { none, look_up, no_room };

  /// Somebody needs a name. Returns `look_up` if it has to be looked up now; `ended` has to follow.
  /// When there are too many names, the one that was not needed for the longest time is forgotten.
  /// There is no room if all of them are being looked up.
  [[nodiscard]] turn needed(const std::string& host, time_point now) {
    auto found = names_.find(host);
    if (found == names_.end()) {
      if (names_.size() >= most_ && !forget_one())
        return turn::no_room;
      found = names_.emplace(host, name{}).first;
    }
    auto& one = found->second;
    one.needed_at = now;
    if (one.is_sought || now < one.next)
      return turn::none;
    one.is_sought = true;
    return turn::look_up;
  }

  /// Takes the result of a look-up. After a failure the addresses of before go on to count.
  void ended(const std::string& host, const expected<addresses>& result, time_point now) {
    const auto found = names_.find(host);
    if (found == names_.end())
      return;
    auto& one = found->second;
    one.is_sought = false;
    one.next = now + (result ? std::chrono::seconds{fresh} : pause);
    if (result) {
      one.at = *result;
      one.found_at = now;
    } else if (one.at.empty()) {
      names_.erase(found);
    }
  }

  /// Nobody answers at the addresses of a name. So it is looked up again, sooner than others.
  void doubt(const std::string& host, time_point now) {
    const auto found = names_.find(host);
    if (found != names_.end())
      found->second.next =
          std::min(found->second.next, std::max(now, found->second.found_at + pause));
  }

private:
  struct name {
    addresses at;
    time_point found_at{};
    /// When to look it up again.
    time_point next = time_point::min();
    time_point needed_at{};
    bool is_sought = false;
  };

  bool forget_one() {
    auto least = names_.end();
    for (auto i = names_.begin(); i != names_.end(); ++i)
      if (!i->second.is_sought
          && (least == names_.end() || i->second.needed_at < least->second.needed_at))
        least = i;
    if (least == names_.end())
      return false;
    names_.erase(least);
    return true;
  }

  const std::size_t most_;
  std::map<std::string, name> names_;
};

/// A look-up belongs to nobody, and nobody ends it: what comes too late for one is there for the
/// next. All functions run on the thread of the io_context.
///
/// The system's look-up cannot be interrupted, so Asio's own resolver makes the end of an
/// io_context wait for the name server. This class leaves its threads behind instead. They end
/// after their look-ups, and use no object of this library any more.
class host_names {
public:
  using handler = std::function<void(expected<addresses>)>;

  host_names(boost::asio::io_context& io, const transport_config& cfg, counters& numbers);
  ~host_names() { stop(std::chrono::milliseconds{0}); }

  host_names(const host_names&) = delete;
  host_names& operator=(const host_names&) = delete;

  /// Gives `done` the addresses of a host: before returning if they are known, else when they are
  /// found. Errors: unreachable when the look-up fails, or takes longer than `lookup_timeout`;
  /// limit_reached.
  void find(const std::string& host, handler done);

  /// If this node's host is a link-local address, all link-local addresses are on its interface.
  /// The interface name in another node's address has a meaning only on that node's host (RFC 4007,
  /// 6).
  void use_link_of(const std::string& own_host);

  /// Nobody answers at the addresses of this host, so they may be old.
  void doubt(const std::string& host);

  /// Drops all handlers. Waits at most `limit` for look-ups that are under way. Only to be called
  /// when the io_context does not run any more.
  void stop(std::chrono::milliseconds limit);

private:
  struct waiter {
    handler done;
    boost::asio::steady_timer timer;
  };
  struct background;

  [[nodiscard]] expected<addresses> on_own_link(boost::asio::ip::address_v6 address,
                                                const std::string& host) const;
  void wait(const std::string& host, handler done);
  void look_up(const std::string& host);
  void ended(const std::string& host, expected<addresses> found);

  boost::asio::io_context& io_;
  const transport_config& cfg_;
  counters& counters_;
  name_memory memory_;
  /// The interface index of this node's link-local address; 0 = it has another address.
  std::uint32_t own_link_ = 0;
  std::multimap<std::string, std::shared_ptr<waiter>> waiting_;
  const std::shared_ptr<background> background_;
};

} // namespace caf_gossip::net
