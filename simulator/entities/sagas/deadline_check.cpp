#include "simulator/entities/sagas/deadline_check.hpp"

#include "caf_gossip/entities/inbox/message_history.hpp"
#include "caf_gossip/entities/request_format.hpp"

namespace caf_gossip::test {

namespace {

std::string deadline_entry(const saga_job& job, wake_time due) {
  return job.entry("deadline " + std::to_string(due));
}

bool is_failing(const inbox_message& message) {
  if (message.mark == message_mark::suspected)
    return detail::message_history::of(message).recovery_delay() > duration{};
  return message.mark != message_mark::none || message.attempts > 0;
}

} // namespace

deadline_check::deadline_check(saga_history& history, group_store& store)
    : history_(history), store_(store) {
  store.on_commit = [this, next = store.on_commit](const commit_group& group) {
    next(group);
    for (const auto& change : group)
      note_commit(change);
  };
  store.inboxes.on_marked = [this](const row_id& receiver, const inbox_message& message) {
    if (is_failing(message) && !detail::is_work_report(message.payload))
      failing_.emplace(receiver, message.sender);
  };
}

void deadline_check::note_commit(const entity_change& change) {
  const row_id entity{change.type, change.row.key};
  for (const auto& message : change.sent)
    if (const auto reply = detail::decode_reply(message.payload);
        reply && saga_history::is_label(reply->context))
      responses_.push_back({message.receiver, entity, reply->context, store_.time_of_day()});
  for (auto& response : responses_)
    if (response.receiver == entity && response.handled_at == no_wake
        && change.row.state.find(journal_entry(response)) != std::string::npos)
      response.handled_at = store_.time_of_day();
}

std::string deadline_check::journal_entry(const stored_response& response) const {
  return history_.job_of(response.step).entry("response " + saga_history::step_of(response.step));
}

void deadline_check::on_deadline(model_context& self, const saga_job& job, wake_time due) {
  self.state += deadline_entry(job, due);
  deadlines_.emplace(job.number, due);
  // A crash may lose the mark of a failure.
  for (const auto& delayed : self.environment.core.delivery().delayed)
    for (const auto& [id, example] : delayed.examples)
      for (const auto& message : store_.inboxes.all())
        if (message.id == id && example.key == self.id.key
            && (message.mark != message_mark::suspected || example.attempts > message.attempts))
          failing_.emplace(self.id, message.sender);
}

std::uint64_t deadline_check::check() {
  std::uint64_t waits = 0;
  for (const auto& [number, due] : deadlines_) {
    const auto& job = history_.jobs.at(number);
    const auto& journal = store_.entities[job.desk].row.state;
    const auto deadline = journal.find(deadline_entry(job, due));
    for (const auto& response : responses_) {
      const auto handled = journal.find(journal_entry(response));
      if (deadline == std::string::npos || handled == std::string::npos
          || response.stored_at >= due)
        continue;
      if (handled < deadline)
        waits += response.handled_at > due ? 1U : 0U;
      else if (!failing_.contains({response.receiver, response.sender}))
        history_.report(job,
                        "has a deadline that overtakes the stored response to " + response.step);
    }
  }
  return waits;
}

} // namespace caf_gossip::test
