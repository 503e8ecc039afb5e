#include "actors/entities/inbox/parked_error.hpp"

#include <memory>
#include <utility>

#include "actors/entities/region/shard_region.hpp"
#include "actors/stores/inbox_admin.hpp"
#include "caf_gossip/detail/batching_store.hpp"
#include "caf_gossip/entities/work_report.hpp"

namespace caf_gossip::detail {

namespace {

expected<void> read_parked_error(shard_region& region, const std::string& receiver,
                                 parked_error::subject subject, std::string& text) {
  const inbox_range range{.type = region.name(),
                          .after = inbox_position{receiver},
                          .is_one_inbox = true,
                          .selects_waiting = false,
                          .limits = {.messages = 16}};
  return region.store().traits().batching->inboxes()->read(range).map([&](const inbox_rows& page) {
    for (const auto& row : page.rows) {
      const auto report = decode_work_report(row.payload);
      if (text.empty() && report.has_value() == (subject == parked_error::subject::work_report))
        text =
            report ? report->work.origin + " was not finished: " + report->reason : row.last_error;
    }
  });
}

} // namespace

void parked_error::poll(const std::optional<std::string>& receiver, std::uint64_t messages) {
  const auto now = region_.now();
  if (receiver != receiver_)
    text_.clear();
  if (receiver != receiver_ || messages != messages_)
    due_ = now;
  receiver_ = receiver;
  messages_ = messages;
  if (!receiver || is_running_ || now < due_)
    return;
  is_running_ = true;
  due_ = never;
  const auto text = std::make_shared<std::string>();
  jobs_.run([&region = region_, key = *receiver, selected = subject_,
             text] { return read_parked_error(region, key, selected, *text); },
            [this, receiver, text](const expected<void>& result) {
              is_running_ = false;
              if (!result)
                due_ = region_.now() + retry_pause;
              else if (receiver == receiver_)
                text_ = std::move(*text);
            });
}

} // namespace caf_gossip::detail
