#include "caf_gossip/net/asio/connection_table.hpp"

#include <algorithm>

#include "caf_gossip/net/asio/sockets.hpp"

namespace caf_gossip::net {

namespace {

const connection_sources::numbers no_connections;

} // namespace

void connection_sources::add(std::uint64_t number, const boost::asio::ip::address& from) {
  size_ += numbers_[source_address(from)].insert(number).second ? 1 : 0;
}

void connection_sources::remove(std::uint64_t number, const boost::asio::ip::address& from) {
  const auto found = numbers_.find(source_address(from));
  if (found == numbers_.end())
    return;
  size_ -= found->second.erase(number);
  if (found->second.empty())
    numbers_.erase(found);
}

const connection_sources::numbers&
connection_sources::of(const boost::asio::ip::address& from) const {
  const auto found = numbers_.find(source_address(from));
  return found == numbers_.end() ? no_connections : found->second;
}

const connection_sources::numbers& connection_sources::greatest() const {
  const auto most =
      std::max_element(numbers_.begin(), numbers_.end(), [](const auto& left, const auto& right) {
        return left.second.size() < right.second.size();
      });
  return most == numbers_.end() ? no_connections : most->second;
}

// -- the table ------------------------------------------------------------------------------------

void connection_table::accept(stream_connection::socket connected, bool is_allowed) {
  boost::system::error_code ignored;
  const auto from = connected.remote_endpoint(ignored).address();
  const bool may_begin =
      !certificates_.are_used()
      || strangers_.allow(stranger_limit::way::handshake, from, handshake_bytes, now());
  const bool is_full = proven_.size() + unproven_.size() >= cfg_.connections_max;
  if (!may_begin || (is_full && !make_room())) {
    ++(may_begin ? counters_[&transport_stats::connections_refused]
                 : counters_[&transport_stats::strangers_refused]);
    connected.close(ignored);
    return;
  }
  ++counters_[&transport_stats::connections_accepted];
  const auto added = add(std::move(connected), std::nullopt);
  unproven_.add(added->number(), added->source());
  if (!is_allowed)
    added->deny();
  added->start();
}

connection_table::pointer connection_table::opened(stream_connection::socket connected,
                                                   const authority& target) {
  ++counters_[&transport_stats::connections_opened];
  auto added = add(std::move(connected), target);
  added->start();
  return added;
}

connection_table::pointer connection_table::add(stream_connection::socket connected,
                                                std::optional<authority> target) {
  auto tls = certificates_.secure(connected.native_handle(), target);
  auto added = std::make_shared<stream_connection>(
      ++last_number_, std::move(connected), std::move(tls), std::move(target), cfg_, events_);
  connections_.emplace(added->number(), added);
  ++counters_[&transport_stats::connections_open];
  return added;
}

void connection_table::prove(stream_connection& which) {
  if (which.is_proven())
    return;
  which.prove();
  if (!which.accepted())
    return;
  unproven_.remove(which.number(), which.source());
  proven_.add(which.number(), which.source());
  if (proven_.size() <= cfg_.connections_max - cfg_.connections_max / 16)
    return;
  auto least = longest_idle();
  if (!least)
    least = one_of_a_crowd(which.source());
  ++counters_[&transport_stats::connections_refused];
  (least ? *least : which).close("connection limit reached");
}

bool connection_table::may_bring(stream_connection& which, std::size_t bytes) {
  if (!which.accepted()
      || strangers_.allow(stranger_limit::way::stream, which.source(), bytes, now()))
    return true;
  ++counters_[&transport_stats::strangers_refused];
  which.close("too many bytes without a valid frame");
  return false;
}

template <class Predicate>
connection_table::pointer connection_table::most_silent(const Predicate& is_meant) const {
  pointer result;
  for (const auto& [number, each] : connections_)
    if (is_meant(*each) && (!result || each->last_traffic() < result->last_traffic()))
      result = each;
  return result;
}

connection_table::pointer connection_table::longest_idle() const {
  const auto result = most_silent([](const auto& each) { return each.accepted(); });
  return result && result->last_traffic() + cfg_.idle_timeout < now() ? result : nullptr;
}

connection_table::pointer
connection_table::one_of_a_crowd(const boost::asio::ip::address& newcomer) const {
  const auto& crowd = proven_.greatest();
  if (crowd.size() <= cfg_.connections_max / 8 || 2 * proven_.of(newcomer).size() >= crowd.size())
    return nullptr;
  return most_silent([&crowd](const auto& each) { return crowd.contains(each.number()); });
}

bool connection_table::make_room() {
  const auto& unproven = unproven_.greatest();
  const auto least = unproven.empty() ? longest_idle() : find(*unproven.begin());
  if (!least)
    return false;
  ++counters_[&transport_stats::connections_refused];
  least->close("evicted for a newer connection");
  return true;
}

connection_table::pointer connection_table::greatest_unproven() const {
  pointer result;
  std::size_t most = 0;
  for (const auto& [number, bytes] : held_)
    if (const auto each = find(number);
        bytes > most && each && each->accepted() && !each->is_proven()) {
      most = bytes;
      result = each;
    }
  return result;
}

void connection_table::holds(stream_connection& which, std::size_t bytes) {
  auto& known = held_[which.number()];
  held_bytes_ += bytes - known;
  known = bytes;
  // A single frame is allowed in any case, because its own bound may be greater.
  while (held_bytes_ > std::max(cfg_.partial_bytes_max, bytes) && !which.closed()) {
    const auto greatest = greatest_unproven();
    ++counters_[&transport_stats::connections_refused];
    (greatest ? *greatest : which).close("incomplete frames exceeded the memory limit");
  }
}

void connection_table::remove(const stream_connection& which) {
  if (connections_.erase(which.number()) == 0)
    return;
  (which.is_proven() ? proven_ : unproven_).remove(which.number(), which.source());
  if (const auto held = held_.extract(which.number()))
    held_bytes_ -= held.mapped();
  --counters_[&transport_stats::connections_open];
}

connection_table::pointer connection_table::find(std::uint64_t number) const {
  const auto found = connections_.find(number);
  return found == connections_.end() ? nullptr : found->second;
}

void connection_table::close_all(const std::string& reason) {
  while (!connections_.empty()) {
    // Closing removes it from the table.
    const auto next = connections_.begin()->second;
    next->close(reason);
  }
}

} // namespace caf_gossip::net
