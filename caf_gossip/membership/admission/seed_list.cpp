#include "caf_gossip/membership/admission/seed_list.hpp"

#include <algorithm>
#include <utility>

namespace caf_gossip {

namespace {

bool is_in(const std::vector<authority>& all, const authority& one) {
  return std::find(all.begin(), all.end(), one) != all.end();
}

bool is_ipv6(const authority& where) {
  return where.host.find(':') != std::string::npos;
}

} // namespace

void seed_list::start(const authority& self, std::vector<authority> given) {
  *this = {};
  self_ = self;
  given_ = std::move(given);
  arrange();
}

void seed_list::use(seed_answers answers, time_point now) {
  answers_ = std::move(answers);
  if (!has_missing(missing_seed::kind::nobody) || may_form_from({}) == never)
    nobody_since_ = never;
  else if (nobody_since_ == never)
    nobody_since_ = now;
  arrange();
}

void seed_list::add_member(const authority& where) {
  members_.push_back(where);
  arrange();
}

bool seed_list::remove_member(const authority& where) {
  const bool was_member = std::erase(members_, where) > 0;
  arrange();
  return was_member;
}

void seed_list::arrange() {
  others_.clear();
  for (const auto* part : {&answers_.found, &given_, &members_})
    for (const auto& one : *part)
      if (!is_in(others_, one))
        others_.push_back(one);
  std::erase_if(others_, [&](const authority& one) { return is_own(one); });
}

/// A host may know its own name by a loopback address (Debian: 127.0.1.1), which means another node
/// to others.
bool seed_list::is_own(const authority& seed) const {
  const bool is_here = seed.port == self_.port && is_loopback(seed.host) && !is_loopback(self_.host)
                       && is_in(answers_.found, seed);
  return seed == self_ || is_here;
}

bool seed_list::contains(const authority& other) const {
  return is_in(others_, other);
}

/// Names may have addresses of two families, and nodes may listen at one of them. Those like this
/// node's own count.
std::optional<authority> seed_list::first() const {
  const auto& found = answers_.found;
  const auto alike = std::find_if(found.begin(), found.end(), [&](const authority& one) {
    return is_ipv6(one) == is_ipv6(self_);
  });
  if (alike != found.end())
    return *alike;
  const auto& seeds = found.empty() ? given_ : found;
  return seeds.empty() ? std::nullopt : std::optional{seeds.front()};
}

bool seed_list::is_other_family(const authority& seed) const {
  return is_in(answers_.found, seed) && is_ipv6(seed) != is_ipv6(self_)
         && is_ipv6(first().value_or(seed)) == is_ipv6(self_);
}

bool seed_list::is_first() const {
  const auto seed = first();
  return !seed || is_own(*seed);
}

time_point seed_list::may_form_from(duration patience) const {
  using enum missing_seed::kind;
  if (has_missing(awaited) || has_missing(unknown))
    return never;
  return nobody_since_ == never ? time_point{} : nobody_since_ + patience;
}

std::string seed_list::why_missing() const {
  const auto& all = answers_.missing;
  if (all.empty())
    return {};
  const auto more = all.size() - 1;
  return all.front().reason + (more == 0 ? "" : " (and " + std::to_string(more) + " more)");
}

bool seed_list::has_missing(missing_seed::kind what) const {
  return std::any_of(answers_.missing.begin(), answers_.missing.end(),
                     [&](const missing_seed& one) { return one.what == what; });
}

} // namespace caf_gossip
