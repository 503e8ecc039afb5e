#include "simulator/entities/sagas/saga_history.hpp"

#include <algorithm>

#include "caf_gossip/entities/request_format.hpp"
#include "caf_gossip/entities/stored_call.hpp"
#include "caf_gossip/entities/work_report.hpp"
#include "simulator/entities/sagas/saga_erasure.hpp"

namespace caf_gossip::test {

saga_history::saga_history(simulator& world, group_store& store) : world_(world), store_(store) {
  store.on_commit = [this](const commit_group& group) {
    for (const auto& change : group)
      for (const auto& message : change.sent)
        if (const auto interrupted = detail::decode_work_report(message.payload))
          add_report(change.row.key, *interrupted);
  };
}

void saga_history::add_report(const std::string& key, const detail::work_report& interrupted) {
  if (saga_erasure::is_guest(key)) // Its response has come after its deletion.
    return;
  auto label = interrupted.work.message;
  if (const auto request = detail::decode_request(label))
    label = std::string{request->values};
  const auto job = std::ranges::find_if(jobs, [&](const saga_job& candidate) {
    return candidate.desk.key == key && (!candidate.has_key() || label == candidate.label("start"));
  });
  if (job == jobs.end())
    return world_.report(world_.node(0), "a report names no job: " + interrupted.text());
  ++job->reports;
  if (!job->changes_first && !job->has_failed_finally)
    report(*job, "could run again, but is reported: " + interrupted.text());
}

std::string saga_history::entries() const {
  auto text = provider_journal;
  for (const auto& [id, entity] : store_.entities)
    text += decode_record(entity.row.state).value().state;
  return text;
}

std::size_t saga_history::count(const saga_job& job, std::string_view step) const {
  const auto text = entries();
  const auto entry = job.entry(step);
  std::size_t found = 0;
  for (auto next = text.find(entry); next != std::string::npos; next = text.find(entry, next + 1))
    ++found;
  return found;
}

void saga_history::report(const saga_job& job, const std::string& problem) {
  constexpr std::array origins{"keyed request", "durable request", "durable message",
                               "plain request", "reminder",        "factory"};
  auto text = (job.is_trip ? "trip " : "order ") + job.label("from a ")
              + origins.at(static_cast<std::size_t>(job.origin)) + ' ' + problem + "; its steps: ";
  const auto all = entries();
  const auto prefix = '[' + job.label("");
  for (auto next = all.find(prefix); next != std::string::npos; next = all.find(prefix, next + 1))
    text.append(all, next, all.find(']', next) + 1 - next);
  world_.report(world_.node(0), text);
}

void saga_history::check_call(const saga_job& job) {
  // An order asks the provider with an ordinary request, which waits for no commit.
  const bool is_held = job.is_trip || (job.changes_first && job.callee != job_callee::provider);
  if (job.aborts || (is_held && count(job, "start") == 0))
    report(job, "has made a call before its commit");
}

void saga_history::set_outcome(saga_job& job, const expected<std::string>& outcome) {
  if (outcome && count(job, "done") == 0)
    report(job, "has a response that is not committed");
  if (job.outcome && job.outcome->has_value() != outcome.has_value())
    report(job, "has two outcomes");
  job.outcome = outcome;
}

std::string saga_history::unfinished() const {
  for (const auto& message : store_.inboxes.all())
    if (const auto call = detail::decode_stored_call(message.payload)) {
      // A refusal parks the call, because no continuation is left to handle the refusal.
      if (message.mark != message_mark::parked
          || jobs.at(std::stoul(call->message)).refused_step != step_of(call->message))
        return "the stored call " + call->message + ": " + message.last_error;
    } else if (!detail::is_work_report(message.payload)) {
      return "message " + std::to_string(message.id.position) + ": " + message.last_error;
    }
  for (const auto& [id, entity] : store_.entities)
    if (const auto record = decode_record(entity.row.state).value();
        !record.unfinished.empty() || !record.reminders.empty())
      return "a mark or a reminder of " + id.key;
  return {};
}

saga_totals saga_history::check(const std::set<row_id>& uninitialized) {
  saga_totals totals;
  std::size_t waiting_callers = 0;
  for (const auto& job : jobs) {
    job.is_trip ? check_trip(job) : check_order(job);
    if (const auto stock = decode_record(store_.entities[job.stock].row.state).value().state;
        !stock.empty() && !stock.starts_with(stock_opening) && !uninitialized.contains(job.stock))
      report(job, "has a participant whose factory has not run, without a warning");
    (job.is_trip ? totals.booked : totals.orders) += count(job, "done");
    totals.compensated += count(job, "compensated");
    totals.reports += job.reports;
    totals.withdrawn_untried += count(job, "untried");
    totals.withdrawn_in_doubt += count(job, "in doubt");
    if (job.origin == job_origin::request && count(job, "confirmed") + count(job, "declined") == 0)
      ++waiting_callers;
  }
  std::size_t requests = 0;
  std::size_t tokens = 0;
  for (const auto& [id, entity] : store_.entities) {
    const auto calls = decode_record(entity.row.state).value().calls;
    requests += calls.request_count;
    tokens += calls.tokens.size();
  }
  if (requests != waiting_callers || tokens != waiting_callers)
    world_.report(world_.node(0), "the open requests and tokens do not match the waiting callers");
  return totals;
}

void saga_history::expect(const saga_job& job, const std::string& step, bool has_effect) {
  if (count(job, step) != (has_effect ? 1U : 0U))
    report(job, "should have '" + step + (has_effect ? "' once" : "' not at all"));
}

void saga_history::check_trip(const saga_job& job) {
  const bool is_booked = count(job, "done") > 0;
  expect(job, "start", true);
  expect(job, "done", is_booked);
  expect(job, "compensated", !is_booked);
  bool is_requested = true;
  for (std::size_t index = 0; index + 1 < trip_steps.size(); ++index) {
    const std::string step{trip_steps[index]};
    expect(job, "response " + step, is_requested);
    if (step == "card" && check_withdrawal(job, is_requested)) {
      is_requested = false;
      break;
    }
    is_requested &= step != job.refused_step;
    expect(job, step, is_requested);
    expect(job, "undo " + step, is_requested && !is_booked);
    expect(job, "response undo " + step, is_requested && !is_booked);
  }
  expect(job, "expired", is_requested && !is_booked);
  check_caller(job, is_booked);
}

bool saga_history::check_withdrawal(const saga_job& job, bool is_requested) {
  const bool is_untried = count(job, "untried") > 0;
  const bool is_in_doubt = count(job, "in doubt") > 0;
  if (is_requested && job.withdraws_after == 0 && !is_untried)
    report(job, "has lost the withdrawal that it has committed with its call");
  if (!is_untried && !is_in_doubt)
    return false;
  expect(job, "withdraw", true);
  if (is_untried && job.charge_attempts > 0)
    report(job, "was told that its charge had no attempt");
  if (count(job, "card") > 1)
    report(job, "should have 'card' once at most");
  expect(job, "undo card", is_in_doubt);
  expect(job, "response undo card", is_in_doubt);
  return true;
}

void saga_history::check_order_calls(const saga_job& job) {
  for (const auto name : order_steps) {
    const std::string step{name};
    const auto effects = count(job, step);
    if (effects > 1)
      report(job, "has repeated '" + step + "'");
    if (effects > 0 && count(job, "refused " + step) > 0)
      report(job, "was told that '" + step + "' had no effect");
    if (count(job, "done") > 0 && effects == 0)
      report(job, "is done without '" + step + "'");
  }
  if (count(job, "start") > 0 && job.callee != job_callee::provider && job.refused_step != "debit"
      && count(job, "debit") + count(job, "refused debit") == 0)
    report(job, "has lost a committed call");
}

void saga_history::check_order(const saga_job& job) {
  check_order_calls(job);
  const auto refusals = count(job, "refused debit") + count(job, "refused credit");
  const auto ends = count(job, "done") + count(job, "doubt") + refusals;
  if (count(job, "start") > 1 || ends > 1 || job.reports > 1)
    report(job, "has run twice, or has two reports");
  if (count(job, "declined") > refusals)
    report(job, "is refused after an unknown outcome");
  const bool has_begun = count(job, "start") + count(job, "debit") > 0;
  const bool must_run = job.origin != job_origin::plain && !job.aborts && !job.has_failed_finally;
  if (ends > 0)
    check_caller(job, refusals == 0);
  else if (job.reports == 0 && (has_begun || must_run))
    report(job, job.origin == job_origin::keyed && !job.changes_first
                    ? "has a key that no retry can finish"
                    : "has dropped a step without a report");
}

void saga_history::check_caller(const saga_job& job, bool has_succeeded) {
  if (job.origin == job_origin::keyed) {
    if (!job.outcome
        || (has_succeeded ? *job.outcome != job.label("done") : job.outcome->has_value()))
      report(job, "has given its keyed caller another outcome");
  } else if (job.has_key()) {
    expect(job, "confirmed", has_succeeded && job.origin == job_origin::request);
    expect(job, "declined", !has_succeeded);
  }
}

} // namespace caf_gossip::test
