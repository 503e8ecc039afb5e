#include "actors/cluster/tables/table_network.hpp"

#include <algorithm>
#include <variant>

#include "caf_gossip/planes/table_members.hpp"
#include "caf_gossip/wire/data_codec.hpp"

namespace caf_gossip {

table_network::table_network(const config& cfg, std::shared_ptr<net::transport> network,
                             std::shared_ptr<const shared_view> view,
                             std::shared_ptr<table_traffic> traffic)
    : cfg_(cfg),
      network_(std::move(network)),
      view_(std::move(view)),
      traffic_(std::move(traffic)) {}

bool table_network::refresh() {
  const auto revision = view_->labels_revision();
  auto summary = view_->summary();
  is_running_ = summary.mode != node_mode::stopped;
  self_ = std::move(summary.self);
  const bool is_unchanged = members_ && revision == revision_ && members_->self == self_
                            && members_->seats == summary.seats;
  if (!summary.joined || is_unchanged)
    return false;
  const auto snapshot = view_->snapshot();
  if (!snapshot->joined)
    return false;
  revision_ = revision;
  return std::exchange(members_, detail::table_members_of(*snapshot)) != members_;
}

std::optional<std::pair<member_ref, data::message>> table_network::receive() {
  if (!arrived_) {
    arrived_ = network_->poll(net::inbox::tables);
    std::ranges::reverse(*arrived_);
  }
  while (!arrived_->empty()) {
    auto item = std::move(arrived_->back());
    arrived_->pop_back();
    auto* frame = std::get_if<wire::frame>(&item);
    const auto* body = frame == nullptr ? nullptr : std::get_if<wire::table_message>(&frame->body);
    if (body == nullptr || !frame->head.is_proven
        || frame->head.receiver_incarnation != self_.incarnation)
      continue;
    if (auto msg = wire::decode_data_message(body->content))
      return std::pair{std::move(frame->head.sender), std::move(*msg)};
    ++traffic_->messages_invalid;
  }
  arrived_.reset();
  return std::nullopt;
}

void table_network::send(const std::vector<member_ref>& receivers, const data::message& msg) {
  const auto content = wire::encode_data(msg);
  if (!content || !is_running_) {
    traffic_->sends_failed += receivers.size();
    return;
  }
  // With a callback, a failure does not reach the membership, which would probe the receiver.
  const net::send_callback count = [traffic = traffic_,
                                    bytes = content->size()](const expected<void>& sent) {
    if (sent)
      traffic->bytes_sent += bytes;
    else
      ++traffic->sends_failed;
  };
  for (const auto& receiver : receivers)
    network_->send_confirmed(
        {receiver.address,
         {{cfg_.cluster_name, self_, receiver.incarnation}, wire::table_message{*content}},
         channel::stream,
         false,
         net::inbox::tables,
         receiver.id},
        count);
}

} // namespace caf_gossip
