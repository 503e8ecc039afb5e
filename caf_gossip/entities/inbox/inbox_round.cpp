#include "caf_gossip/entities/inbox/inbox_round.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <iterator>
#include <limits>

#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/trace_suffix.hpp"
#include "caf_gossip/entities/work_report.hpp"

namespace caf_gossip::detail {

namespace {

/// A previous owner that lives has this long to consume a message, or to remove its mark. The
/// pause also keeps one burst of unrelated crashes from leaving all marks.
constexpr std::chrono::seconds mark_grace{2};
/// Retries are due at multiples of this time, so that they share reads.
using retry_grid = std::chrono::duration<std::int64_t, std::deci>;
constexpr const char* crash_text = "a host has crashed while the message was under way";

std::size_t counted_bytes(const inbox_message& message) {
  return message.payload.size() > inbox_round::small_payload ? message.payload.size() : 0;
}

inbox_message without_payload(const inbox_message& message) {
  return {message.id,       message.sender, {}, message.mark, message.sent_at, message.attempts, {},
          message.evidence, message.context};
}

/// Stores the marks too, because the message with the guard mark may have its turn first.
void spread_guard_marks(std::vector<inbox_message>& messages, const row_id& receiver,
                        mark_queue& marks) {
  std::size_t covered = 0;
  for (auto message = messages.rbegin(); message != messages.rend(); ++message) {
    covered -= covered > 0 ? 1U : 0U;
    auto history = message_history::of(*message);
    if (message->mark == message_mark::suspected && history.level == suspicion::none) {
      covered = inbox_round::guarded_page;
    } else if (message->mark == message_mark::none && covered > 0) {
      history.level = suspicion::under_way;
      message->mark = message_mark::suspected;
      message->evidence = history.packed();
      marks.add({receiver, message->id, message->mark,
                 message_failure{message->attempts, {}, message->evidence}});
    }
  }
}

} // namespace

// -- the page -------------------------------------------------------------------------------------

void inbox_round::load(inbox_page page, std::size_t limit, time_point& suspected_since,
                       time_point now) {
  senders_.on_page(page);
  has_details_ = page.has_details;
  spread_guard_marks(page.messages, {context_.config.type, key_}, context_.marks);
  for (auto& message : page.messages) {
    if (park_report(message) || !senders_.admits(message))
      continue;
    const auto level = suspicion_of(message, page.has_details);
    // What has failed at an earlier owner joins the retries, so that the front gets past it fast.
    if (page.has_more && senders_.reads_front() && message.attempts > 0
        && message.mark == message_mark::none
        && std::ranges::none_of(
            page_, [&](const auto& taken) { return taken->sender == message.sender; })) {
      delay(message, message_history::of(message).reason, now, now);
      continue;
    }
    // Judging a message may delay its sender, whose earlier messages then must not be in the page.
    const bool may_wait = message.mark == message_mark::parked || level > suspicion::under_way
                          || message_history::of(message).recovery_delay() > duration{}
                          || now < backoff_end(message);
    if (!page_.empty() && (may_wait || level != level_ || page_.size() >= limit))
      return senders_.drop_from(message.id.position);
    if (!judge(message, level, suspected_since, now))
      continue;
    level_ = std::min(level, suspicion::in_turn);
    bytes_ += counted_bytes(message);
    page_.push_back(std::make_shared<const inbox_message>(std::move(message)));
  }
}

bool inbox_round::park_report(const inbox_message& message) {
  if (message.mark == message_mark::parked)
    return message.evidence == message_history::report_evidence;
  const auto report = decode_work_report(message.payload);
  if (report)
    context_.marks.add({{context_.config.type, key_},
                        message.id,
                        message_mark::parked,
                        message_failure{0, report->text(), message_history::report_evidence}});
  return report.has_value();
}

time_point inbox_round::backoff_end(const inbox_message& message) const {
  const auto* known = message.attempts > 0 ? senders_.find(message) : nullptr;
  return known != nullptr ? known->backoff_end : time_point{};
}

bool inbox_round::judge(inbox_message& message, suspicion level, time_point& suspected_since,
                        time_point now) {
  using verdict = inbox_evidence::verdict;
  if (message.mark == message_mark::parked) {
    delay(message, delay_reason::behind_poison, now + message_history::retry_max, now);
    return false;
  }
  if (const auto until = backoff_end(message); now < until) {
    delay(message, delay_reason::handler_failed, until, now);
    return false;
  }
  const auto* known = senders_.find(message);
  if (known != nullptr && known->reason != delay_reason::behind_poison
      && known->attempts > message.attempts) {
    message.attempts = known->attempts;
    message.evidence = known->evidence;
  }
  if (level == suspicion::none)
    return true;
  suspected_since = std::min(suspected_since, now);
  const auto found_at =
      known != nullptr && known->mark == message.mark ? std::min(known->marked_since, now) : now;
  auto due = found_at + message_history::of(message).recovery_delay();
  if (level == suspicion::in_turn)
    due = std::max<time_point>(due, suspected_since + mark_grace);
  auto next = now < due ? verdict::wait : verdict::run;
  if (level == suspicion::alone)
    next = context_.evidence.judge(found_at, now);
  message.last_error = crash_text;
  if (next == verdict::wait)
    delay(message, delay_reason::host_crashed, level == suspicion::alone ? now + mark_grace : due,
          now, found_at);
  if (next == verdict::park) {
    ++message.attempts;
    message.last_error = "its host has crashed repeatedly while its handler ran";
    park(message, message.last_error, now);
  }
  return next == verdict::run;
}

inbox_round::message_list::iterator inbox_round::erase(message_list::iterator message) {
  bytes_ -= counted_bytes(**message);
  return page_.erase(message);
}

void inbox_round::trim(std::size_t kept) {
  assert(kept <= 1);
  while (page_.size() > kept) {
    senders_.drop_from(page_.back()->id.position);
    erase(std::prev(page_.end()));
  }
  if (!guard_mark_ || page_.empty() || page_.back()->id == *guard_mark_)
    return;
  context_.marks.add(std::move(undo_.extract(*guard_mark_).mapped()));
  guard();
}

// -- marks ----------------------------------------------------------------------------------------

void inbox_round::guard() {
  guard_mark_ = page_.back()->id;
  mark_for_now(*page_.back(), message_mark::suspected, std::nullopt);
}

void inbox_round::mark_turn(bool is_in_turn) {
  assert(level_ != suspicion::none);
  const auto& message = *page_.front();
  auto history = message_history::of(message);
  history.level = static_cast<suspicion>(static_cast<int>(level_) + (is_in_turn ? 1 : 0));
  if (history.recoveries < std::numeric_limits<std::uint8_t>::max())
    ++history.recoveries;
  mark_for_now(message,
               history.level == suspicion::alone ? message_mark::isolated : message_mark::suspected,
               message_failure{message.attempts + 1, crash_text, history.packed()});
}

void inbox_round::mark_for_now(const inbox_message& message, message_mark mark,
                               std::optional<message_failure> failure) {
  const row_id receiver{context_.config.type, key_};
  auto& undo =
      undo_[message.id] = {receiver, message.id, std::min(message.mark, message_mark::suspected)};
  if (failure)
    undo.failure = {message.attempts, {}, message.evidence};
  context_.marks.add({receiver, message.id, mark, std::move(failure)});
}

void inbox_round::store(const inbox_message& message, message_mark mark) {
  undo_.erase(message.id);
  context_.marks.add({{context_.config.type, key_},
                      message.id,
                      mark,
                      message_failure{message.attempts, message.last_error, message.evidence}});
}

void inbox_round::close(time_point now) {
  trim(0);
  for (auto& [id, change] : std::exchange(undo_, {}))
    context_.marks.add(std::move(change));
  senders_.end_round(now);
}

// -- outcomes -------------------------------------------------------------------------------------

void inbox_round::consume() {
  const auto& message = *page_.front();
  senders_.served(message);
  if (undo_.contains(message.id))
    consumed_marks_.push_back(message.id);
  last_consumed_ = without_payload(message);
  ++uncommitted_;
  ++handled_;
  erase(page_.begin());
}

void inbox_round::committed(std::size_t messages) {
  assert(uncommitted_ >= messages);
  uncommitted_ -= messages;
  context_.report.delivered += messages;
  if (uncommitted_ == 0)
    for (const auto& id : std::exchange(consumed_marks_, {}))
      undo_.erase(id);
}

void inbox_round::discarded(const error* refusal, time_point now) {
  trim(0);
  senders_.rewind();
  if (std::exchange(uncommitted_, 0) == 1 && refusal != nullptr)
    count_failure(last_consumed_, delay_reason::handler_failed, refusal->text, now);
}

void inbox_round::fail(delay_reason reason, const std::string& text, time_point now) {
  auto message = without_payload(*page_.front());
  for (auto next = page_.begin(); next != page_.end();)
    next = (*next)->sender == message.sender ? erase(next) : std::next(next);
  ++handled_;
  if (has_details_ && message.attempts == 0 && reason != delay_reason::receiver_unavailable)
    ++first_failures_;
  count_failure(std::move(message), reason, text, now);
}

void inbox_round::count_failure(inbox_message message, delay_reason reason, const std::string& text,
                                time_point now) {
  const bool is_own_fault = reason == delay_reason::handler_failed;
  const message_history history{.failures = message_history::of(message).failures
                                            + (is_own_fault ? 1U : 0U),
                                .reason = reason};
  const auto pause = message_history::doubled(message.attempts++, message_history::retry_max);
  message.evidence = history.packed();
  message.last_error = beginning_of(text, message_failure::text_bytes_max);
  ++(is_own_fault ? context_.report.failed : context_.report.deferred);
  if (is_own_fault && history.failures >= context_.config.message_attempts)
    return park(message, "it has failed " + std::to_string(history.failures) + " times: " + text,
                now);
  store(message, message_mark::none);
  delay(message, reason, std::chrono::floor<retry_grid>(now + pause), now);
}

void inbox_round::park(const inbox_message& message, const std::string& reason, time_point now) {
  ++context_.report.parked;
  store(message, message_mark::parked);
  // The store may skip a mark, so only the next read lets later messages overtake.
  delay(message, delay_reason::behind_poison, now, now);
  context_.actions.emplace_back(entity_action::warn{
      "a durable message from an entity of type " + in_quotes(message.sender.type)
          + " is parked, because " + reason + "; fix the handler, and run gossipctl messages retry"
          + trace_suffix_of(message.context),
      key_});
}

void inbox_round::delay(const inbox_message& message, delay_reason reason, time_point until,
                        time_point now, time_point marked_since) {
  auto& summary = context_.report.delayed[static_cast<std::size_t>(reason)];
  if (summary.count == 0)
    summary.since = now;
  senders_.delay(message.sender,
                 {message.id, reason, message.attempts, message.evidence, marked_since,
                  message.mark, reason == delay_reason::handler_failed ? until : time_point{}},
                 until);
  summary.add_example(message.id,
                      {key_, message.sender.type, message.attempts, message.last_error});
}

} // namespace caf_gossip::detail
