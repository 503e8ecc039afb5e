#include "caf_gossip/tables/page_server.hpp"

#include <utility>

#include "caf_gossip/tables/reconciliation.hpp"

namespace caf_gossip::data {

void page_server::on_request(const peer& sender, const pull_request& request) {
  forget(sender.member.id);
  std::size_t held_bytes = 0;
  for (const auto& [id, other] : pulls_)
    held_bytes += other.bytes;
  if (held_bytes >= context_.options.limits.queue_bytes_max) {
    ++context_.counted.pulls_refused;
    return context_.send({sender.member}, pull_refusal{request.pull});
  }
  auto& pull = pulls_[sender.member.id];
  pull.id = request.pull;
  pull.pages = make_pages(context_.state, request);
  for (const auto& part : pull.pages)
    pull.bytes += part.bytes();
  send_page(sender, pull);
}

void page_server::on_request(const peer& sender, const page_request& request) {
  const auto found = pulls_.find(sender.member.id);
  if (found != pulls_.end() && found->second.id == request.pull)
    send_page(sender, found->second);
  else
    context_.send({sender.member}, pull_refusal{request.pull});
}

void page_server::send_page(const peer& receiver, open_pull& pull) {
  const auto index = pull.next++;
  const bool is_last = pull.next == pull.pages.size();
  pull.bytes -= pull.pages[index].bytes();
  pull.deadline = context_.at.now + page_timeout;
  last_served_ = context_.at.now;
  context_.send({receiver.member}, page{pull.id, index, is_last, std::move(pull.pages[index])});
  if (is_last)
    forget(receiver.member.id);
}

void page_server::drop_expired() {
  std::erase_if(pulls_, [&](const auto& pull) { return pull.second.deadline <= context_.at.now; });
}

} // namespace caf_gossip::data
