#include "tests/support/membership/virtual_cluster.hpp"

#include <algorithm>
#include <utility>

#include "simulator/printing.hpp"

namespace caf_gossip::test {

virtual_cluster::virtual_cluster(std::uint64_t seed, network_model how)
    : numbered_nodes(seed, std::move(how), stream_model::lossless) {
  thorough = true;
}

virtual_member& virtual_cluster::start(int number, const std::vector<int>& seeds) {
  if (alive(number))
    kill(number);
  while (size() <= host_of(number))
    add();
  return start_as(number, id_of(number), next_incarnation(process_of(number), now()), seeds);
}

virtual_member& virtual_cluster::start_as(int number, const node_id& id, std::uint64_t incarnation,
                                          const std::vector<int>& seeds) {
  auto& fresh = launch(number, id, incarnation);
  std::vector<authority> contacts;
  for (const auto seed : seeds)
    contacts.push_back(address_of(host_of(seed)));
  simulator::call(host_of(number), [&](sim_node& who, time_point when) {
    fresh.core = who.membership;
    (void)who.core->start(who.self, contacts, when);
  });
  return fresh;
}

void virtual_cluster::on_outcome(const sim_node& who, const node_outcome& what, planes) {
  auto& from = notes_on(who);
  const auto& outcome = what.membership;
  if (from.core->mode() != node_mode::stopped)
    from.self = from.core->self();
  if (traced)
    for (const auto& event : outcome.events)
      lines_ += std::to_string(now().time_since_epoch().count()) + " " + std::to_string(who.number)
                + " " + describe(event) + "\n";
  from.events.insert(from.events.end(), outcome.events.begin(), outcome.events.end());
  from.replies.insert(from.replies.end(), outcome.replies.begin(), outcome.replies.end());
  from.sent += outcome.outbounds.size();
  if (on_send)
    std::for_each(outcome.outbounds.begin(), outcome.outbounds.end(), on_send);
}

void virtual_cluster::on_tick(const sim_node& who) {
  if (who.membership->next_deadline() <= now())
    report(who, "wants to be ticked again at once");
}

std::optional<member_status> virtual_cluster::status(int number, int whom) const {
  const auto* entry = at(number).core->table().find(at(whom).self.id);
  if (entry == nullptr)
    return std::nullopt;
  return entry->status();
}

bool virtual_cluster::all_see_all() const {
  std::vector<member_ref> expected_members;
  for (const auto number : living())
    expected_members.push_back(at(number).self);
  std::sort(expected_members.begin(), expected_members.end());
  return std::all_of(living().begin(), living().end(), [&](int number) {
    const auto& table = at(number).core->table();
    return table.members() == expected_members
           && std::all_of(living().begin(), living().end(),
                          [&](int whom) { return status(number, whom) == member_status::up; });
  });
}

bool virtual_cluster::all_confirmed() const {
  return std::all_of(living().begin(), living().end(), [&](int number) {
    return at(number).core->phase() == gossip_phase::confirmed;
  });
}

bool virtual_cluster::converged() const {
  return all_see_all() && all_confirmed()
         && std::all_of(living().begin(), living().end(), [&](int number) {
              const auto& each = at(number);
              return each.core->snapshot().joined
                     && process_of(number).thorough->told_members() == each.core->table().members()
                     && each.core->table().roster_hash()
                            == at(*living().begin()).core->table().roster_hash();
            });
}

bool virtual_cluster::converges_within(duration limit) {
  return run_until([this] { return converged(); }, limit);
}

} // namespace caf_gossip::test
