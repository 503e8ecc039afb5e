#include "simulator/seats/seat_scenario.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "caf_gossip/membership/members/vote.hpp"
#include "simulator/random_time.hpp"
#include "simulator/seats/seat_entities.hpp"
#include "simulator/seats/seat_singleton.hpp"
#include "simulator/seats/seat_tables.hpp"
#include "simulator/seeded_nodes.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

constexpr int seat_rounds = 3;
/// Longer than the isolation timeout, the margin of the singleton and the healing of a partition.
constexpr duration seat_recovery_limit = 2min;

class seat_world {
public:
  seat_world(simulator& world, std::uint32_t nodes, std::string_view arrangement)
      : world_(world), seeds_(world, nodes, arrangement), nodes_(nodes) {
    world_.with_state_dir = below(5) != 0;
    for (const auto number : seeds_.shuffled(below(3))) // These only vote, as `gossipd` does.
      nodes_[number].has_services = false;
    entities_.are_tables_catching_up = singleton_.are_tables_catching_up = [this](host number) {
      return tables_.is_catching_up(number);
    };
    world_.on_turn = [this](const sim_node& node) { notice(node); };
    world_.on_hand_over = [this](const sim_node& node) { hand_over(node.number, 0); };
    world_.on_end = [this](const sim_node& node) { on_end(node.number); };
  }
  seat_world(const seat_world&) = delete;
  seat_world& operator=(const seat_world&) = delete;
  ~seat_world() { world_.on_turn = world_.on_hand_over = world_.on_end = nullptr; }

  seat_totals run() {
    std::set<host> founders{seeds_.seeds().begin(), seeds_.seeds().end()};
    for (const auto count = 2 + below(nodes_.size() - 2);
         founders.size() < count || !any_server(founders);)
      founders.insert(any());
    for (const auto number : founders)
      start(number);
    recover();
    for (int round = 0; round < seat_rounds && !excuses_.has_second_cluster; ++round) {
      work_for(2s);
      for (auto steps = 2 + below(7); steps > 0; --steps) {
        disturb();
        const auto pause = below(24); // The longest one outlasts the tombstones.
        work_for(pause == 0 ? 140s : between(1ms, pause < 9 ? 300ms : 14s, world_));
      }
      recover_partly();
      recover();
    }
    totals_.responses = entities_.responses;
    totals_.confirmations = tables_.confirmations;
    totals_.singleton_starts = singleton_.starts;
    totals_.second_clusters = excuses_.has_second_cluster ? 1 : 0;
    return totals_;
  }

private:
  struct node_facts {
    bool has_services = true;
    /// It has run, and was not scaled away.
    bool belongs = false;
    bool is_leaving = false;
    bool is_follow_due = false;
    bool has_voted = false;
    std::tuple<std::uint64_t, bool, bool, std::shared_ptr<const detail::seat_view>> seen{};
    time_point forgot_at{};
    /// The voters and the holders in its last current record, and the time of that.
    std::vector<std::vector<node_id>> trusted;
    time_point trusted_at{};
    /// Fewer than the first list has, if newcomers had no seat yet.
    std::size_t seats_trusted = 0;
  };

  std::size_t below(std::size_t bound) { return world_.random().below(bound); }
  host any() { return static_cast<host>(below(nodes_.size())); }
  [[nodiscard]] bool is_alive(host number) const { return world_.node(number).is_alive(); }
  template <class Hosts>
  [[nodiscard]] bool any_server(const Hosts& hosts) const {
    return std::ranges::any_of(hosts, [this](host number) { return nodes_[number].has_services; });
  }
  void report(const std::string& what) {
    if (!excuses_.has_second_cluster)
      world_.report(world_.node(0), what);
  }

  // -- the shells ---------------------------------------------------------------------------------

  void start(host number) {
    auto& node = nodes_[number];
    node.belongs = true;
    node.is_leaving = node.is_follow_due = node.has_voted = false;
    node.seen = {};
    world_.with_actors = node.has_services;
    seeds_.start(number);
    if (node.has_services)
      for (auto* service : services_)
        service->start(number);
  }

  void on_end(host number) {
    for (auto* service : services_)
      service->end(number);
    if (!world_.with_state_dir)
      note_amnesia(number);
  }

  void notice(const sim_node& node) {
    if (!node.is_alive() || node.membership == nullptr)
      return;
    auto& facts = nodes_[node.number];
    const auto summary = node.membership->summary();
    const std::tuple seen{summary.version, summary.joined, summary.is_isolated, summary.seats};
    if (std::exchange(facts.seen, seen) == seen || std::exchange(facts.is_follow_due, true))
      return;
    wires_.later(node.number, 100us, [this, number = node.number] { follow(number); });
  }

  void follow(host number) {
    auto& facts = nodes_[number];
    facts.is_follow_due = false;
    const auto membership =
        std::make_shared<const membership_snapshot>(world_.node(number).membership->snapshot());
    if (membership->seats && !std::exchange(facts.has_voted, true))
      check_founding(number, *membership);
    if (membership->seats && membership->seats->is_current)
      note_trust(facts, *membership);
    if (facts.has_services)
      for (auto* service : services_)
        service->follow(number, membership);
  }

  /// The services leave in turn. Entities that make no progress are given up.
  void hand_over(host number, int attempts) {
    constexpr int entity_attempts_max = 300;
    const bool is_done = !nodes_[number].has_services
                         || ((entities_.hand_over(number) || attempts >= entity_attempts_max)
                             && singleton_.hand_over(number) && tables_.hand_over(number));
    wires_.later(number, 10ms, [=, this] {
      is_done ? world_.handed_over(number) : hand_over(number, attempts + 1);
    });
  }

  void work_for(duration span) {
    const duration gap = span > 1min ? 1s : 100ms;
    for (const auto end = world_.now() + span; world_.now() < end;
         world_.run_for(std::min(gap, end - world_.now())))
      if (const auto number = any();
          world_.node(number).process == process_state::running && nodes_[number].has_services)
        for (auto* service : services_)
          service->work(number);
  }

  // -- the inherent limits ------------------------------------------------------------------------

  /// A second cluster is inherent only if several nodes know of no other, and no seed is silent.
  void check_founding(host number, const membership_snapshot& membership) {
    const auto is_founder = [&](const member_view& member) {
      const auto cast = vote_of(member.rec);
      return member.rec.id == membership.self.id && cast && cast->generation == 1 && cast->is_voter;
    };
    const bool has_founded =
        std::ranges::any_of(membership.members, is_founder) || membership.members.size() == 1;
    if (!has_founded || !has_started_ || !nodes_[number].trusted.empty()
        || world_.node(number).saved_voters.value_or(detail::saved_voters{}).committed.generation
               > 1)
      return;
    if (membership.members.size() < 2)
      report("node " + std::to_string(number) + " founds a cluster alone");
    excuses_.has_second_cluster = true;
  }

  void note_trust(node_facts& facts, const membership_snapshot& membership) {
    facts.trusted_at = world_.now();
    facts.trusted.assign(1, {});
    for (const auto& member : membership.members)
      if (is_active(member.rec.status) && !membership.seats->departing.contains(member.rec.id))
        facts.trusted[0].push_back(member.rec.id);
    for (const auto& seat : membership.seats->absent)
      facts.trusted[0].push_back(seat.id);
    for (const auto& [name, entry] : membership.seats->tables)
      for (const auto* list : {&entry.holders, &entry.former}) {
        auto& ids = facts.trusted.emplace_back();
        for (const auto& holder : *list)
          ids.push_back(holder.is_gone ? node_id{} : holder.member.id);
      }
    facts.seats_trusted = membership.seats->seats;
  }

  void note_amnesia(host number) {
    nodes_[number].forgot_at = world_.now();
    for (const auto& facts : nodes_)
      for (const auto& ids : facts.trusted) {
        const auto forgetful = std::ranges::count_if(ids, [&](const node_id& id) {
          return id.empty() || nodes_[world_.number_of(id)].forgot_at + 1s >= facts.trusted_at;
        });
        const auto size = &ids == facts.trusted.data() ? facts.seats_trusted : ids.size();
        excuses_.has_amnesia |= size > 0 && 2 * static_cast<std::size_t>(forgetful) >= size;
      }
    nodes_[number].trusted.clear();
  }

  // -- faults -------------------------------------------------------------------------------------

  void stop(host number) {
    if (!is_alive(number) || nodes_[number].is_leaving)
      return;
    const auto how = below(3);
    if (how == 0 && world_.node(number).process == process_state::running)
      nodes_[number].is_leaving = world_.stop(number).has_value();
    else if (how == 1)
      world_.lose_host(number);
    else
      world_.kill(number);
  }

  void revive(host number) {
    if (is_alive(number))
      return;
    if (world_.with_state_dir && nodes_[number].belongs && below(8) == 0) {
      world_.wipe(number);
      tables_.wipe(number);
      note_amnesia(number);
    }
    if (below(4) == 0 && std::ranges::count(seeds_.seeds(), number) == 0)
      world_.move(number);
    start(number);
  }

  void disturb() {
    const auto all = seeds_.shuffled(nodes_.size());
    switch (below(12)) {
      case 0:
      case 1:
        return stop(any());
      case 2: // a restart of several
        for (const auto number : seeds_.shuffled(1 + below(3))) {
          stop(number);
          world_.run_for(between(1ms, 400ms, world_));
          revive(number);
        }
        return;
      case 3: // a power failure, or a shutdown of all
        for (const bool is_graceful = below(2) == 0; const auto number : all)
          if (is_graceful && world_.node(number).process == process_state::running)
            nodes_[number].is_leaving |= world_.stop(number).has_value();
          else if (is_alive(number))
            world_.lose_host(number);
        return;
      case 4:
      case 5: // also a scale-up, and the return of an old disk
        for (const auto number : seeds_.shuffled(1 + below(nodes_.size())))
          revive(number);
        return;
      case 6:
        return world_.pause(any(), between(1s, 20s, world_));
      case 7:
        return world_.network.heal();
      case 8:
      case 9:
        return world_.network.set_group(any(), static_cast<std::uint32_t>(below(2)) + 1);
      default:
        for (const auto number : all)
          world_.network.set_group(number, static_cast<std::uint32_t>(below(2)));
    }
  }

  // -- recoveries ---------------------------------------------------------------------------------

  void end_faults() {
    world_.network.heal();
    const auto have_left = [this] {
      return std::ranges::none_of(world_.living(), [this](host number) {
        return nodes_[number].is_leaving || world_.node(number).process == process_state::paused;
      });
    };
    if (!world_.run_until(have_left, 1min))
      report("a node cannot leave");
  }

  [[nodiscard]] bool runs_with(const node_id& id, std::uint64_t memory) const {
    const auto& node = world_.node(world_.number_of(id));
    return node.is_alive() && node.saved_voters && node.saved_voters->memory == memory
           && !node.saved_voters->has_left;
  }

  /// Tells from the disks alone whether most seats are back, and most holders of each table.
  [[nodiscard]] std::pair<bool, bool> are_majorities_back() const {
    std::vector<const detail::voter_configuration*> sets;
    for (host number = 0; number < nodes_.size(); ++number)
      if (const auto& saved = world_.node(number).saved_voters) {
        sets.push_back(&saved->committed);
        for (const auto& proposal : saved->proposals)
          sets.push_back(&proposal);
      }
    std::uint64_t newest = 0;
    for (const auto number : world_.living())
      if (const auto& saved = world_.node(number).saved_voters)
        newest = std::max(newest, saved->committed.generation);
    std::erase_if(sets, [&](const auto* set) { return set->generation < newest; });
    bool has_seats = newest > 0;
    bool has_holders = true;
    for (const auto* set : sets) {
      const auto seats = std::ranges::count_if(set->voters, [this](const auto& seat) {
        return runs_with(seat.second.id, seat.second.memory);
      });
      has_seats &= !set->is_complete || 2 * static_cast<std::uint64_t>(seats) > set->seats;
      for (const auto& [name, entry] : set->data().tables)
        for (const auto* list : {&entry.holders, &entry.former}) {
          const auto here = std::ranges::count_if(
              *list, [this](const auto& holder) { return runs_with(holder.id, holder.token); });
          has_holders &= list->empty() || 2 * static_cast<std::size_t>(here) > list->size();
        }
    }
    return {has_seats, has_seats && has_holders};
  }

  [[nodiscard]] host any_running_server() {
    auto servers = world_.living();
    std::erase_if(servers, [this](host number) { return !nodes_[number].has_services; });
    return servers[below(servers.size())];
  }

  /// Lost shards need an operator, but only after a host has ended with its states.
  void expect_entities() {
    const auto is_decided = [this] {
      return entities_.lost_shards() > 0 || entities_.all_respond(any_running_server());
    };
    if (!world_.run_until(is_decided, 30s, 1s))
      report("the entities neither respond nor refuse");
    else if (!entities_.has_lost_host && !excuses_.has_amnesia
             && !world_.run_until([this] { return entities_.lost_shards() == 0; }, 10s))
      report("shards are lost, although no host was");
  }

  void expect_tables() {
    if (!world_.run_until([this] { return tables_.obstacle().empty(); }, seat_recovery_limit))
      report(tables_.obstacle());
    else if (!tables_.confirms(any_running_server()))
      report("a table confirms no write");
  }

  void expect_singleton() {
    if (!world_.run_until([this] { return singleton_.is_running(); }, seat_recovery_limit))
      report("the singleton does not run");
  }

  void recover_partly() {
    end_faults();
    for (const auto number : seeds_.shuffled(below(nodes_.size())))
      if (nodes_[number].belongs)
        revive(number);
    if (!world_.with_state_dir || !any_server(world_.living())
        || !world_.run_until([this] { return world_.members_converged(); }, 45s))
      return;
    const auto [has_seats, has_holders] = are_majorities_back();
    if (!has_seats || excuses_.has_amnesia)
      return;
    ++totals_.partial_recoveries;
    if (!has_holders) // A node whose table has not caught up takes no work.
      return expect_running_side();
    expect_tables();
    expect_singleton();
    expect_entities();
  }

  [[nodiscard]] std::shared_ptr<const detail::seat_view> seats_of(host number) const {
    return world_.node(number).membership->summary().seats;
  }

  [[nodiscard]] bool is_side_running() const {
    return std::ranges::all_of(world_.living(), [this](host number) {
      const auto seats = seats_of(number);
      return seats && seats->is_current;
    });
  }

  void expect_running_side() {
    if (!world_.run_until([this] { return is_side_running(); }, seat_recovery_limit))
      report("the side does not run with a majority of the seats");
  }

  /// All nodes are back, so only a lost memory excuses a command.
  void recover() {
    end_faults();
    for (host number = 0; number < nodes_.size(); ++number)
      if (nodes_[number].belongs && !is_alive(number))
        start(number);
    if (!world_.run_until([this] { return world_.members_converged(); }, 5min))
      return report("the members do not converge: " + world_.divergence());
    const auto commands = totals_.removed_voters + totals_.forced_loads;
    const auto needs_operator = [this](const auto& is_well) {
      return excuses_.has_amnesia && !world_.run_until(is_well, 20s);
    };
    if (needs_operator([this] { return is_side_running(); }))
      remove_absent_voters();
    if (needs_operator([this] { return is_side_running(); }))
      restart_without_known_seats();
    expect_running_side();
    if (needs_operator([this] { return tables_.obstacle().empty(); })) {
      ++totals_.forced_loads;
      tables_.force_load(any_running_server());
    }
    const bool has_given_up_disks = totals_.removed_voters + totals_.forced_loads > commands;
    if (has_given_up_disks || (excuses_.has_amnesia && !world_.with_state_dir))
      tables_.excuse_writes();
    expect_tables();
    expect_singleton();
    world_.run_for(12s);
    tables_.check_all();
    expect_entities();
    if (entities_.lost_shards() > 0) {
      ++totals_.accepted_losses;
      entities_.accept_loss();
      if (!world_.run_until([this] { return entities_.all_respond(any_running_server()); }, 30s,
                            1s))
        report("the entities do not respond after their loss was accepted");
    }
    entities_.end_excuses();
    entities_.has_lost_host = false;
    totals_.amnesias += std::exchange(excuses_.has_amnesia, false) ? 1 : 0;
    has_started_ = true;
  }

  void remove_absent_voters() {
    ++totals_.removed_voters;
    for (const auto number : world_.living())
      if (const auto seats = seats_of(number))
        for (const auto& seat : seats->absent)
          (void)world_.call(number, [&](sim_node& node, time_point now) {
            return node.membership->remove_voter(seat.address, now);
          });
  }

  /// As `doctor` advises if no member has received the voter set before its voters were lost.
  void restart_without_known_seats() {
    const auto living = world_.living();
    if (std::ranges::any_of(living, [this](host number) {
          const auto seats = seats_of(number);
          return seats && (seats->origin != 0 || !seats->absent.empty());
        }))
      return;
    for (const auto number : living)
      world_.kill(number);
    for (const auto number : living)
      start(number);
  }

  simulator& world_;
  seeded_nodes seeds_;
  std::vector<node_facts> nodes_;
  connections wires_{world_};
  seat_excuses excuses_;
  seat_tables tables_{world_, excuses_};
  seat_entities entities_{world_, excuses_};
  seat_singleton singleton_{world_, excuses_};
  /// The tables come first, because the others ask them.
  const std::array<seat_service*, 3> services_{&tables_, &entities_, &singleton_};
  bool has_started_ = false;
  seat_totals totals_;
};

} // namespace

seat_totals run_seats(simulator& world, std::uint32_t nodes, std::string_view arrangement) {
  return seat_world{world, nodes, arrangement}.run();
}

} // namespace caf_gossip::test
