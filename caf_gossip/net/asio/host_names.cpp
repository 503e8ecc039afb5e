#include "caf_gossip/net/asio/host_names.hpp"

#include <boost/asio/post.hpp>

#include <condition_variable>
#include <deque>
#include <mutex>
#include <system_error>
#include <thread>
#include <vector>

#include "caf_gossip/net/asio/sockets.hpp"

namespace caf_gossip::net {

namespace {

/// Look-ups at the same time. Those that wait for a name server that does not answer take many
/// seconds each, and must not hold up the names that are in a file of this host.
constexpr std::size_t threads_max = 16;

} // namespace

/// What the threads have. It may outlive everything else.
struct host_names::background : std::enable_shared_from_this<background> {
  explicit background(host_names& names) : owner(&names), look_up(names.cfg_.look_up) {}

  void work();

  /// Null after `stop`. Only the thread of the io_context uses what is behind it.
  host_names* owner;
  const host_lookup look_up;
  std::mutex mutex;
  std::condition_variable idle;
  std::deque<std::string> hosts;
  std::size_t threads = 0;
};

void host_names::background::work() {
  std::unique_lock guard{mutex};
  while (!hosts.empty()) {
    const auto host = std::move(hosts.front());
    hosts.pop_front();
    guard.unlock();
    auto found = addresses_of(host, look_up);
    guard.lock();
    if (owner != nullptr)
      boost::asio::post(owner->io_, [to = owner, host, found = std::move(found)]() mutable {
        to->ended(host, std::move(found));
      });
  }
  --threads;
  idle.notify_all();
}

host_names::host_names(boost::asio::io_context& io, const transport_config& cfg, counters& numbers)
    : io_(io),
      cfg_(cfg),
      counters_(numbers),
      memory_(cfg.host_names_max),
      background_(std::make_shared<background>(*this)) {}

void host_names::find(const std::string& host, handler done) {
  if (const auto address = numeric(host))
    return done(is_link_local(*address) ? on_own_link(address->to_v6(), host)
                                        : expected<addresses>{addresses{*address}});
  const auto when = now();
  const auto turn = memory_.needed(host, when);
  if (turn == name_memory::turn::no_room) {
    ++counters_[&transport_stats::lookups_refused];
    return done(fail(errc::limit_reached, "cannot resolve '" + host
                                              + "': " + std::to_string(cfg_.host_names_max)
                                              + " other lookups are in progress"));
  }
  const auto refresh = [&] {
    if (turn == name_memory::turn::look_up)
      look_up(host);
  };
  if (const auto* found = memory_.find(host, when)) {
    auto known = *found;
    refresh();
    return done(std::move(known));
  }
  wait(host, std::move(done));
  refresh();
}

void host_names::use_link_of(const std::string& own_host) {
  const auto own = numeric(own_host);
  own_link_ = own && is_link_local(*own) ? static_cast<std::uint32_t>(own->to_v6().scope_id()) : 0;
}

expected<addresses> host_names::on_own_link(boost::asio::ip::address_v6 address,
                                            const std::string& host) const {
  if (own_link_ != 0)
    address.scope_id(own_link_);
  if (address.scope_id() == 0)
    return fail(errc::unreachable,
                "'" + host
                    + "' is a link-local address and names no interface of this host; give "
                      "all nodes a routable gossip.bind-address, or all a link-local one");
  return addresses{address};
}

void host_names::wait(const std::string& host, handler done) {
  auto added = std::make_shared<waiter>(waiter{std::move(done), boost::asio::steady_timer{io_}});
  added->timer.expires_after(cfg_.lookup_timeout);
  added->timer.async_wait([this, host, weak = std::weak_ptr{added}](const auto& cancelled) {
    const auto late = weak.lock();
    if (cancelled || !late)
      return;
    std::erase_if(waiting_, [&](const auto& one) { return one.second == late; });
    late->done(fail(errc::unreachable, "'" + host + "' is still being resolved after "
                                           + std::to_string(cfg_.lookup_timeout.count()) + " ms"));
  });
  waiting_.emplace(host, std::move(added));
}

void host_names::doubt(const std::string& host) {
  memory_.doubt(host, now());
}

void host_names::look_up(const std::string& host) {
  ++counters_[&transport_stats::lookups];
  auto& to = *background_;
  std::unique_lock guard{to.mutex};
  to.hosts.push_back(host);
  if (to.threads >= threads_max)
    return;
  try {
    std::thread{[self = background_] { self->work(); }}.detach();
    ++to.threads;
  } catch (const std::system_error& failure) {
    if (to.threads > 0)
      return; // one of the others will come to it
    to.hosts.clear();
    guard.unlock();
    ended(host,
          fail(errc::network_error, "cannot resolve '" + host + "': no thread: " + failure.what()));
  }
}

void host_names::ended(const std::string& host, expected<addresses> found) {
  memory_.ended(host, found, now());
  if (!found)
    found = fail(errc::unreachable, found.error().text);
  std::vector<std::shared_ptr<waiter>> ready;
  const auto [begin, end] = waiting_.equal_range(host);
  for (auto i = begin; i != end; ++i)
    ready.push_back(i->second);
  waiting_.erase(begin, end);
  for (const auto& one : ready)
    one->done(found);
}

void host_names::stop(std::chrono::milliseconds limit) {
  waiting_.clear();
  std::unique_lock guard{background_->mutex};
  background_->owner = nullptr;
  background_->hosts.clear();
  background_->idle.wait_for(guard, limit, [this] { return background_->threads == 0; });
}

} // namespace caf_gossip::net
