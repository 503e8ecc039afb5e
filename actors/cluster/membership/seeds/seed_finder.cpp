#include "actors/cluster/membership/seeds/seed_finder.hpp"

#include <chrono>
#include <utility>

#include <caf/actor_cast.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/messages/messages.hpp"
#include "caf_gossip/net/seed_lookup.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

using namespace std::chrono_literals;

constexpr auto search_interval = 2s;
/// A node that has found others looks only every so many intervals.
constexpr unsigned intervals_with_others = 15;

class finder {
public:
  finder(std::vector<seed_source> sources, seed_function function, const caf::actor_addr& self,
         membership_actor_handle membership, std::shared_ptr<const shared_view> view,
         std::shared_ptr<net::transport> network)
      : names_(
          std::move(sources),
          [self] {
            if (const auto here = caf::actor_cast<caf::actor>(self))
              compat::tell(here, name_answered{});
          },
          {}, std::move(function)),
        membership_(std::move(membership)),
        view_(std::move(view)),
        network_(std::move(network)) {}

  /// Returns what is known at the start of the node. Errors: those of seed_lookup::begin.
  expected<seed_answers> begin() {
    return names_.begin().map([this] { return told_ = answers(); });
  }

  void look_again() {
    const auto now = view_->summary();
    const bool has_others = now.joined && now.peers > 0;
    ++turn_;
    if (now.mode == node_mode::stopped || (has_others && turn_ % intervals_with_others != 0))
      return;
    (void)names_.begin(); // What cannot be read is among the answers.
    tell();
  }

  /// Tells the membership what is new.
  void tell() {
    if (auto now = answers(); now != told_) {
      told_ = now;
      compat::tell(membership_, seeds_looked_up{std::move(now)});
    }
  }

  void stop() { names_.stop(); }

private:
  seed_answers answers() {
    auto known = names_.known();
    seed_answers result{{}, std::move(known.missing)};
    for (auto& one : known.found) {
      if (!one.name.empty())
        network_->add_name(one.where.host, one.name);
      result.found.push_back(std::move(one.where));
    }
    return result;
  }

  net::seed_lookup names_;
  membership_actor_handle membership_;
  std::shared_ptr<const shared_view> view_;
  std::shared_ptr<net::transport> network_;
  seed_answers told_;
  unsigned turn_ = 0;
};

} // namespace

std::vector<seed_source> seed_sources(const config& cfg) {
  std::vector<seed_source> result;
  for (const auto& seed : cfg.seeds)
    if (auto source = parse_seed_source(seed))
      result.push_back(std::move(*source));
  return result;
}

caf::behavior seed_finder(caf::event_based_actor* self, std::vector<seed_source> sources,
                          seed_function function, const membership_actor_handle& membership,
                          std::shared_ptr<const shared_view> view,
                          std::shared_ptr<net::transport> network) {
  const auto all =
      std::make_shared<finder>(std::move(sources), std::move(function), self->address(), membership,
                               std::move(view), std::move(network));
  self->attach_functor([all] { all->stop(); });
  return compat::with_idle_handler(
      self, search_interval, [=] { all->look_again(); },
      [=](start_membership& what) -> caf::result<void> {
        auto known = all->begin();
        if (!known)
          return to_caf(known.error());
        what.answers = std::move(*known);
        return compat::delegate(self, membership, std::move(what));
      },
      [=](const name_answered&) { all->tell(); });
}

} // namespace caf_gossip
