#include "actors/remoting/routing/chooser.hpp"

#include <chrono>
#include <random>
#include <string>
#include <utility>
#include <variant>

#include "caf_gossip/base/gossip/rendezvous.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip {

namespace {

/// The loads are read again after this time. Updates take about as long to arrive.
constexpr std::chrono::milliseconds loads_kept{10};

template <class... Visitors>
struct overloaded : Visitors... {
  using Visitors::operator()...;
};

template <class... Visitors>
overloaded(Visitors...) -> overloaded<Visitors...>;

} // namespace

chooser::chooser(routing_policy how, std::shared_ptr<shared_gossiper> state, std::uint64_t seed)
    : how_(std::move(how)), state_(std::move(state)), turn_(seed) {}

expected<const listed_actor*> chooser::choose(const actor_listing& from,
                                              const detail::message_content& message) {
  if (from.size() == 1)
    return from.front().get();
  std::uint64_t key = 0;
  if (const auto* policy = std::get_if<route::by_key>(&how_))
    if (const auto thrown = thrown_by([&] { key = policy->key(message); }))
      return fail(errc::invalid_argument, "the key function of the router has thrown: " + *thrown);
  const auto hash_of = [](const listed_actor_ptr& one) { return one->hash; };
  const auto position = std::visit(
      overloaded{
          [&](const route::random&) { return random(from.size()); },
          [&](const route::by_key&) { return rendezvous(key, from, hash_of); },
          [&](const route::least_loaded&) {
            const auto one = random(from.size());
            const auto other = (one + 1 + random(from.size() - 1)) % from.size();
            return load_of(from[one]->member.id) <= load_of(from[other]->member.id) ? one : other;
          },
          [&](const auto&) { return next() % from.size(); },
      },
      how_);
  return from[position].get();
}

double chooser::load_of(const node_id& member) {
  const std::lock_guard guard{mutex_};
  if (const auto now = state_->now(); now >= loads_until_) {
    loads_until_ = now + loads_kept;
    loads_.clear();
    const auto& key = std::get<route::least_loaded>(how_).key;
    const auto all = state_->read([&](const gossiper& core) { return core.get_state(key); });
    for (const auto& [id, value] : all.value_or(gossip_values{}))
      if (const auto load = from_bytes<double>(value.value))
        loads_.emplace(id, *load);
  }
  const auto found = loads_.find(member);
  return found == loads_.end() ? 0 : found->second;
}

} // namespace caf_gossip
