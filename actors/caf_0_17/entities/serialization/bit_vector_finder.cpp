#include "actors/caf_0_17/entities/serialization/bit_vector_finder.hpp"

#include <utility>

namespace caf_gossip::detail {

void bit_vector_finder::begin_list(std::size_t size) {
  calls_.push_back({call_kind::list, size});
  ++unended_lists_;
}

void bit_vector_finder::end_list() {
  if (!calls_.empty() && calls_.back().kind == call_kind::list)
    ++other_byte_lists_;
  calls_.push_back({call_kind::list_end});
  --unended_lists_;
}

void bit_vector_finder::add_value() {
  if (calls_.empty() || calls_.back().kind != call_kind::values)
    calls_.push_back({call_kind::values});
  ++calls_.back().count;
}

void bit_vector_finder::add_bytes(std::string_view bytes) {
  if (calls_.size() >= 2 && !bytes.empty() && calls_.back().kind == call_kind::list
      && calls_.back().count == bytes.size()) {
    auto& outer = calls_[calls_.size() - 2];
    const unsigned last_byte = static_cast<unsigned char>(bytes.back());
    const auto padding = last_byte >> ((outer.count + 7) % 8 + 1);
    if (outer.kind == call_kind::list && (outer.count + 7) / 8 == bytes.size() && padding == 0)
      outer.kind = call_kind::packed_list;
    else
      ++other_byte_lists_;
  }
  add_value();
}

std::optional<bit_vector_finder::list_numbers> bit_vector_finder::find() const {
  if (unended_lists_ == 0)
    return list_numbers{};
  auto choices = search();
  return choices.size() == 1 ? std::optional{std::move(choices.front())} : std::nullopt;
}

std::vector<bit_vector_finder::list_numbers> bit_vector_finder::search() const {
  // Backtracking can take exponential time.
  auto steps_left = 16 * calls_.size() + 4096;
  std::vector<list_numbers> choices;
  list_numbers choice;
  std::vector<parse> pending{first_parse()};
  while (!pending.empty() && choices.size() < 2) {
    auto state = std::move(pending.back());
    pending.pop_back();
    choice.resize(state.bit_vectors);
    bool fits = true;
    while (fits && state.position < calls_.size()) {
      if (steps_left-- == 0)
        return std::vector<list_numbers>(2);
      auto found = classify(state.position);
      if (found == verdict::uncertain && state.guesses_left > 0 && may_be_bit_vector(state)) {
        if (auto other = state; other.others_left-- > 0 && take_call(other))
          pending.push_back(std::move(other));
        --state.guesses_left;
        found = verdict::yes;
      }
      if (found == verdict::yes)
        take_bit_vector(state, choice);
      else
        fits = (found == verdict::no || state.others_left-- > 0) && take_call(state);
    }
    if (fits && state.scopes.size() == 1)
      choices.push_back(choice);
  }
  return choices;
}

bit_vector_finder::verdict bit_vector_finder::classify(std::size_t position) const {
  const auto ends_after = [&](std::size_t calls) {
    return position + calls < calls_.size() && calls_[position + calls].kind == call_kind::list_end;
  };
  const auto& next = calls_[position];
  if (next.kind == call_kind::packed_list && ends_after(3))
    return next.count > other_byte_lists_ + 1 ? verdict::yes : verdict::uncertain;
  if (next.kind == call_kind::list && next.count == 0)
    return ends_after(1) ? verdict::uncertain : verdict::yes;
  return verdict::no;
}

bit_vector_finder::parse bit_vector_finder::first_parse() const {
  parse state{.guesses_left = unended_lists_, .scopes = {scope{}}};
  for (std::size_t position = 0; position < calls_.size(); ++position) {
    const auto found = classify(position);
    state.guesses_left -= found == verdict::yes ? 1 : 0;
    state.others_left += found == verdict::uncertain ? 1 : 0;
  }
  state.others_left -= state.guesses_left;
  return state;
}

/// The end after an empty bit vector is that of the enclosing list, so that must be complete.
bool bit_vector_finder::may_be_bit_vector(const parse& state) const {
  const auto& outer = state.scopes.back();
  return calls_[state.position].count > 0
         || (outer.elements.value_or(0) > 0 && (outer.values + 1) % *outer.elements == 0);
}

void bit_vector_finder::take_bit_vector(parse& state, list_numbers& choice) const {
  const bool is_empty = calls_[state.position].count == 0;
  choice.push_back(state.lists);
  state.position += is_empty ? 1U : 4U;
  state.lists += is_empty ? 1U : 2U;
  ++state.bit_vectors;
  ++state.scopes.back().values;
}

bool bit_vector_finder::take_call(parse& state) const {
  const auto& next = calls_[state.position++];
  switch (next.kind) {
    case call_kind::values:
      state.scopes.back().values += next.count;
      break;
    case call_kind::list:
    case call_kind::packed_list:
      ++state.lists;
      state.scopes.push_back({next.count});
      break;
    case call_kind::object:
      state.scopes.emplace_back();
      break;
    case call_kind::list_end:
    case call_kind::object_end:
      if (state.scopes.size() == 1
          || state.scopes.back().elements.has_value() != (next.kind == call_kind::list_end))
        return false;
      if (const auto& ended = state.scopes.back();
          ended.values > 0 && ended.values < ended.elements.value_or(0))
        return false;
      state.scopes.pop_back();
      ++state.scopes.back().values;
      break;
  }
  return true;
}

} // namespace caf_gossip::detail
