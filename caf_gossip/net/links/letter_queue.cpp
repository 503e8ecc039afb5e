#include "caf_gossip/net/links/letter_queue.hpp"

#include <algorithm>
#include <string>

namespace caf_gossip::net {

namespace {

constexpr std::size_t short_bytes_max = link_record::sealed_piece_bytes;
/// The limit of one batch, and of all batches between two pieces of long messages.
constexpr std::size_t batch_bytes = std::size_t{128} << 10U;
/// Batches whose memory is kept for later ones.
constexpr std::size_t spares_max = 8;
/// What a letter takes besides its content.
constexpr std::size_t envelope_bytes = 96;

void append_padded(const wire::letter& envelope, wire::bytes& record) {
  static_assert(wire::aligned_size(link_record::head_bytes) == link_record::head_bytes);
  const auto packed = wire::pack(envelope);
  record.insert(record.end(), packed.begin(), packed.end());
  record.resize(wire::aligned_size(record.size()));
}

} // namespace

letter_queue::letter_queue(std::shared_ptr<link_budget> budget, std::size_t piece_bytes,
                           bool greets, bool is_compact)
    : budget_(std::move(budget)), piece_bytes_(piece_bytes) {
  if (greets)
    batches_.push_back({wire::bytes(link_record::head_bytes)});
  if (is_compact)
    encoder_.emplace();
}

// -- what comes in --------------------------------------------------------------------------------

expected<void> letter_queue::check_size(std::size_t content_bytes) const {
  if (content_bytes > budget_->message_bytes_max)
    return fail(errc::limit_reached, "a message has " + std::to_string(content_bytes)
                                         + " bytes; the limit is "
                                         + std::to_string(budget_->message_bytes_max));
  return {};
}

std::size_t letter_queue::place_of(const wire::letter& envelope) const {
  return encoder_ ? wire::detail::compact_encoder::size_max(envelope)
                  : wire::aligned_size(wire::pack(envelope).size());
}

expected<void> letter_queue::add(wire::letter& what, std::vector<char>& content) {
  what.bytes = content.size();
  what.content = bytes_in(content);
  const bool is_short = content.size() <= short_bytes_max;
  const auto size = is_short ? place_of(what) : content.size() + envelope_bytes;
  if (auto place = take_place(size, what.is_notice); !place)
    return place;
  const auto between = lane_for(what);
  const bool waits_for_senders = !between.second && has_sender_lanes(what.target);
  if (is_short && (what.is_last || what.kind == wire::letter_kind::ended)) {
    append_behind_lanes(what, size);
  } else if (is_short && !waits_for_senders && !lanes_.contains(between)) {
    append(what, size);
  } else {
    const auto [at, is_new] = lanes_.try_emplace(between);
    if (is_new) {
      at->second.number = ++last_lane_;
      at->second.after_batches = batches_taken_ + batches_.size();
      if (!waits_for_senders)
        unstarted_.push_back(at);
    }
    wire::bytes node{what.sender_node.begin(), what.sender_node.end()};
    what.content = {};
    at->second.letters.push_back(
        {what, std::move(node), std::exchange(content, std::move(long_spare_)), size});
    content.clear();
  }
  return {};
}

letter_queue::pair letter_queue::lane_for(const wire::letter& envelope) const {
  const pair shared{envelope.target, std::nullopt};
  return envelope.is_anonymous || lanes_.contains(shared) ? shared
                                                          : pair{envelope.target, envelope.sender};
}

bool letter_queue::has_sender_lanes(std::uint64_t target) const {
  const auto first = lanes_.lower_bound({target, std::uint64_t{0}});
  return first != lanes_.end() && first->first.first == target;
}

expected<void> letter_queue::take_place(std::size_t bytes, bool is_notice) {
  const auto too_many = [](std::size_t most, const char* where) {
    return fail(errc::limit_reached, "the send queue for " + std::string{where}
                                         + " is full; its limit in bytes is "
                                         + std::to_string(most));
  };
  // One long letter may be beyond the bounds by itself.
  const auto is_over = [&](std::size_t used, std::size_t most) {
    if (is_notice)
      most = std::max(most, budget_->message_bytes_max) + most / 4;
    return waiting_ > 0 && used + bytes > most;
  };
  if (is_over(waiting_, budget_->waiting_bytes_max))
    return too_many(budget_->waiting_bytes_max, "this member");
  // Members that do not read must not end the connections to others.
  if (!is_over(budget_->waiting, budget_->all_waiting_bytes_max))
    reserve_used_ = 0;
  else if (is_notice && reserve_used_ + bytes <= notice_reserve_bytes)
    reserve_used_ += bytes;
  else
    return too_many(budget_->all_waiting_bytes_max, "all members");
  waiting_ += bytes;
  budget_->waiting += bytes;
  return {};
}

void letter_queue::give_back_place(std::size_t bytes) {
  waiting_ -= bytes;
  budget_->waiting -= bytes;
}

void letter_queue::append(const wire::letter& envelope, std::size_t place) {
  if (batches_.empty() || batches_.back().record.size() + place > batch_bytes
      || messages_in_last_batch_ == link_record::messages_max) {
    messages_in_last_batch_ = 0;
    auto& added = batches_.emplace_back().record;
    if (!spares_.empty()) {
      added = std::move(spares_.back());
      spares_.pop_back();
    }
    added.resize(link_record::head_bytes);
  }
  ++messages_in_last_batch_;
  batches_.back().place += place;
  if (encoder_)
    encoder_->append(envelope, batches_.back().record);
  else
    append_padded(envelope, batches_.back().record);
}

void letter_queue::append(const waiting_letter& waiting) {
  auto envelope = waiting.what;
  envelope.sender_node = waiting.sender_node;
  envelope.content = bytes_in(waiting.content);
  append(envelope, waiting.place);
}

/// The end of an actor follows all that it has sent.
void letter_queue::append_behind_lanes(const wire::letter& what, std::size_t place) {
  const auto follower = std::make_shared<const waiting_letter>(
      waiting_letter{what,
                     {what.sender_node.begin(), what.sender_node.end()},
                     {what.content.begin(), what.content.end()},
                     place});
  for (auto& [between, one] : lanes_)
    if (what.is_last || between.second.value_or(what.target) == what.target)
      one.letters.back().followers.push_back(follower);
  if (follower.use_count() == 1)
    append(what, place);
}

// -- what goes out --------------------------------------------------------------------------------

bool letter_queue::next(link_record& written, bool is_network_slow) {
  reuse(written);
  const bool has_long = start_lanes();
  if (batches_.empty() && !has_long)
    return false;
  if (batches_.empty() || (has_long && is_turn_of_lanes_)) {
    is_turn_of_lanes_ = false;
    batch_bytes_in_turn_ = 0;
    next_piece(written, is_network_slow ? link_record::slow_piece_bytes : piece_bytes_);
    return true;
  }
  written.front = std::move(batches_.front().record);
  written.is_compact = encoder_.has_value();
  give_back_place(batches_.front().place);
  batches_.pop_front();
  // Short messages get their share by bytes, however few bytes a full batch has.
  batch_bytes_in_turn_ += written.front.size();
  is_turn_of_lanes_ =
      batches_.empty() || batch_bytes_in_turn_ + batches_.front().record.size() > batch_bytes;
  ++batches_taken_;
  if (batches_.empty())
    reserve_used_ = 0;
  return true;
}

void letter_queue::reuse(link_record& written) {
  if (written.front.capacity() > 0 && written.piece.empty() && spares_.size() < spares_max)
    spares_.push_back(std::move(written.front));
  if (const auto size = written.content.capacity();
      size > long_spare_.capacity() && size <= link_record::spare_bytes_max)
    long_spare_ = std::move(written.content);
  written = {};
}

/// The next letter of a lane begins when there is room for it on the other side. Returns whether
/// any is under way.
bool letter_queue::start_lanes() {
  while (!unstarted_.empty() && started_.size() < link_record::lanes_max) {
    const auto next = unstarted_.front();
    const auto size = next->second.letters.front().content.size();
    if (next->second.after_batches > batches_taken_
        || (!started_.empty() && started_bytes_ + size > budget_->message_bytes_max))
      break;
    started_bytes_ += size;
    started_.push_back(next);
    unstarted_.pop_front();
  }
  return !started_.empty();
}

void letter_queue::next_piece(link_record& result, std::size_t bytes_max) {
  const auto at = started_.front();
  started_.pop_front();
  started_.push_back(at);
  auto& first = at->second.letters.front();
  result.front.resize(link_record::head_bytes);
  if (!first.is_announced) {
    first.is_announced = true;
    result.is_announcement = true;
    first.what.sender_node = first.sender_node;
    first.what.lane = at->second.number;
    return append_padded(first.what, result.front);
  }
  const auto all = std::span<const char>{first.content};
  result.lane = at->second.number;
  // A payload of a power of two, plus its type names, would otherwise end with a tiny piece.
  const auto rest = all.size() - first.written;
  const bool takes_rest = rest <= std::min(bytes_max + bytes_max / 8, link_record::piece_bytes);
  result.piece = all.subspan(first.written, takes_rest ? rest : bytes_max);
  first.written += result.piece.size();
  if (first.written < all.size())
    return;
  result.content = std::move(first.content); // It has to live until it is written.
  end_letter(at, all.size());
}

void letter_queue::end_letter(lanes::iterator of, std::size_t bytes) {
  started_bytes_ -= bytes;
  give_back_place(of->second.letters.front().place);
  pop_letter(of->second);
  std::erase(started_, of);
  const auto target = of->first.first;
  if (resume_lane(of))
    return;
  if (const auto shared = lanes_.find({target, std::nullopt});
      shared != lanes_.end() && !has_sender_lanes(target)) {
    // The batches hold the last short letters of the other lanes.
    shared->second.after_batches = batches_taken_ + batches_.size();
    resume_lane(shared);
  }
}

void letter_queue::pop_letter(lane& from) {
  for (const auto& follower : from.letters.front().followers)
    if (follower.use_count() == 1)
      append(*follower);
  from.letters.pop_front();
}

/// With a record for each short letter, a busy lane would never become empty.
bool letter_queue::resume_lane(lanes::iterator resumed) {
  auto& letters = resumed->second.letters;
  while (!letters.empty() && letters.front().content.size() <= short_bytes_max) {
    append(letters.front());
    pop_letter(resumed->second);
    resumed->second.after_batches = batches_taken_ + batches_.size();
  }
  if (letters.empty()) {
    lanes_.erase(resumed);
    return false;
  }
  unstarted_.push_back(resumed);
  return true;
}

} // namespace caf_gossip::net
