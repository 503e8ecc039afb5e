#include "caf_gossip/membership/membership_coordinator.hpp"

#include <algorithm>
#include <utility>

#include "caf_gossip/base/config/settings.hpp"
#include "caf_gossip/membership/message_router.hpp"
#include "caf_gossip/membership/protocol_set.hpp"

namespace caf_gossip {

membership_coordinator::membership_coordinator(config cfg, std::uint64_t seed, unix_clock clock,
                                               std::shared_ptr<node_signatures> signatures)
    : protocols_(
        std::make_unique<protocol_set>(std::move(cfg), seed, clock, std::move(signatures))),
      router_(std::make_unique<message_router>(*protocols_)),
      node_(protocols_->node) {}

membership_coordinator::~membership_coordinator() = default;

// -- lifecycle ----------------------------------------------------------------------------------

expected<void> membership_coordinator::start_member(const member_ref& self,
                                                    std::vector<authority> seeds, time_point now,
                                                    const std::vector<member_ref>& members,
                                                    seed_answers answers) {
  if (auto begun = begin(life::joining{}, self, now); !begun)
    return begun;
  protocols_->joining.use_seeds(std::move(seeds), std::move(answers), members);
  node_.members.apply_own(node_.new_record());
  protocols_->joining.begin();
  return {};
}

expected<void> membership_coordinator::start_client(const member_ref& self,
                                                    std::vector<authority> seeds, time_point now,
                                                    seed_answers answers) {
  if (seeds.empty() && answers == seed_answers{})
    return fail(errc::invalid_config, "seeds = []; a client needs at least one seed");
  if (auto begun = begin(life::client{}, self, now); !begun)
    return begun;
  protocols_->joining.use_seeds(std::move(seeds), std::move(answers));
  protocols_->joining.poll_roster();
  return {};
}

expected<void> membership_coordinator::follow(const node_id& guide,
                                              const std::vector<record>& members, time_point now) {
  if (auto running = proceed(now); !running)
    return running;
  if (!node_.is<life::client>())
    return fail(errc::invalid_state, "this node is a member, not a client");
  if (guide.empty())
    protocols_->following.lose_guide();
  else
    protocols_->following.follow(guide, members);
  return {};
}

expected<void> membership_coordinator::begin(node_life life, const member_ref& self,
                                             time_point now) {
  if (!node_.is<life::stopped>())
    return fail(errc::already_started,
                "membership already runs as " + std::string{to_string(mode())});
  if (!is_usable_node_id(self.id) || !is_reachable(self.address)
      || is_unspecified(self.address.host) || self.incarnation == 0)
    return fail(errc::invalid_config,
                to_string(self)
                    + " cannot be a node; needed are an id of 1 to 128 bytes of UTF-8, a host, "
                      "a port and an incarnation that are not 0");
  protocols_->advance(now);
  node_.become(std::move(life));
  node_.self = self;
  protocols_->start();
  node_.emit(startup{{}, self.address, mode()});
  return {};
}

expected<void> membership_coordinator::shut_down(time_point now) {
  if (auto running = proceed(now); !running)
    return running;
  node_.become(life::stopped{});
  protocols_->clear();
  node_.emit(shutdown{});
  return {};
}

// -- commands -----------------------------------------------------------------------------------

expected<void> membership_coordinator::join(const record& newcomer, time_point now) {
  if (auto member = proceed_as_member(now); !member)
    return member;
  auto admitted = protocols_->admission.admit(newcomer);
  if (!admitted)
    return fail(admitted.error().code, admitted.error().text);
  return {};
}

expected<void> membership_coordinator::leave(const authority& who, time_point now) {
  if (auto member = proceed_as_member(now); !member)
    return member;
  if (who == node_.self.address)
    return leave_cluster(now);
  return require_entry(who).and_then([&](const member_entry* entry) -> expected<void> {
    if (!node_.trust.is_authentic(with_status(*entry->rec, member_status::leaving)))
      return fail(errc::not_authentic,
                  "only '" + entry->rec->id + "' itself may say that it leaves");
    return node_.members.transition(*entry, member_status::leaving, cause{cause_kind::leave});
  });
}

expected<void> membership_coordinator::leave_cluster(time_point now) {
  if (auto member = proceed_as_member(now); !member)
    return member;
  protocols_->leave();
  return {};
}

expected<void> membership_coordinator::down(const authority& who, time_point now) {
  if (auto member = proceed_as_member(now); !member)
    return member;
  if (who == node_.self.address)
    return fail(errc::invalid_state, "this node cannot declare itself dead; use leave");
  return require_entry(who).and_then([&](const member_entry* entry) {
    return node_.members.transition(*entry, member_status::dead, cause{cause_kind::downed});
  });
}

expected<void> membership_coordinator::join_through(const authority& who, time_point now) {
  if (auto member = proceed_as_member(now); !member)
    return member;
  if (who == node_.self.address)
    return fail(errc::invalid_state, "this node cannot join through itself");
  return protocols_->joining.join_as_ordered(who);
}

expected<void> membership_coordinator::looked_up(seed_answers answers, time_point now) {
  if (auto running = proceed(now); !running)
    return running;
  protocols_->joining.looked_up(std::move(answers));
  return {};
}

expected<void> membership_coordinator::heard(const authority& who, time_point now) {
  if (auto running = proceed(now); !running)
    return running;
  return require_entry(who).and_then([&](const member_entry* entry) -> expected<void> {
    const auto& rec = *entry->rec;
    if (!is_active(rec.status)) {
      node_.members.refuse(ref_of(rec), rec.status, member_status::up, {});
      return fail(errc::invalid_transition, transition_text(who, rec.status, member_status::up));
    }
    protocols_->heard_from(*entry, false);
    return {};
  });
}

expected<void> membership_coordinator::quarantine_authority(const authority& who,
                                                            std::string reason, milliseconds ttl,
                                                            time_point now) {
  if (auto running = proceed(now); !running)
    return running;
  if (node_.cfg.quarantine_ttl.count() == 0)
    return fail(errc::disabled, "quarantine-ttl = 0 switches the quarantine off");
  if (who == node_.self.address)
    return fail(errc::invalid_state, "this node cannot quarantine itself");
  protocols_->admission.quarantine_authority(who, std::move(reason), ttl);
  if (const auto* entry = table().find(who))
    return node_.members.transition(*entry, member_status::dead, cause{cause_kind::downed});
  return {};
}

expected<void> membership_coordinator::clear_quarantine(const authority& who, time_point now) {
  if (auto running = proceed(now); !running)
    return running;
  if (!protocols_->admission.release(who))
    return fail(errc::unknown_authority, to_string(who) + " is not quarantined");
  return {};
}

expected<void> membership_coordinator::change_settings(const config& wanted, time_point now) {
  protocols_->advance(now);
  return allow_change(node_.cfg, wanted).map([&] { protocols_->use(wanted); });
}

expected<void> membership_coordinator::proceed(time_point now) {
  if (node_.is<life::stopped>())
    return fail(errc::not_started, "membership is not started");
  protocols_->advance(now);
  return {};
}

expected<void> membership_coordinator::proceed_as_member(time_point now) {
  if (auto running = proceed(now); !running)
    return running;
  if (node_.is<life::client>())
    return fail(errc::invalid_state, "this node is a client, not a member");
  return {};
}

expected<const member_entry*> membership_coordinator::require_entry(const authority& who) const {
  if (const auto* newest = table().find_newest(who))
    return newest;
  return fail(errc::unknown_authority, "no member is known at " + to_string(who));
}

// -- network ------------------------------------------------------------------------------------

expected<void> membership_coordinator::receive(const membership_message& what, time_point now) {
  if (auto running = proceed(now); !running)
    return running;
  auto result = router_->receive(what);
  if (!result)
    ignored(result.error().code);
  protocols_->publish_progress();
  return result;
}

void membership_coordinator::rejected(std::uint64_t correlation, const authority& by,
                                      const refusal& why, time_point now) {
  if (proceed(now))
    router_->rejected(correlation, by, why);
}

void membership_coordinator::delivery_failed(std::uint64_t correlation, const authority& target,
                                             const error& why, time_point now) {
  if (proceed(now))
    router_->delivery_failed(correlation, target, why);
}

void membership_coordinator::stream_ended(const authority& where, time_point now) {
  if (proceed(now))
    protocols_->stream_ended(where);
}

void membership_coordinator::overloaded(time_point now) {
  if (proceed(now))
    protocols_->self_check.network_failed();
}

void membership_coordinator::ignored(errc reason) {
  ++node_.counted.messages_refused[static_cast<std::size_t>(reason)];
}

// -- time ---------------------------------------------------------------------------------------

void membership_coordinator::disseminate(time_point now) {
  if (node_.is<life::stopped>() || node_.is<life::isolated>() || node_.is_declared_dead())
    return;
  protocols_->advance(now);
  protocols_->round();
}

void membership_coordinator::tick(time_point now) {
  if (proceed(now))
    protocols_->tick();
}

time_point membership_coordinator::next_deadline() const {
  return node_.is<life::stopped>() ? never : protocols_->next_deadline();
}

membership_outcome membership_coordinator::take_outcome() {
  return std::exchange(node_.outcome, {});
}

void membership_coordinator::set_host_clock(const unix_clock& now) {
  node_.host_clock = now;
}

// -- queries ------------------------------------------------------------------------------------

const node_life& membership_coordinator::life() const {
  return node_.life;
}

const member_ref& membership_coordinator::self() const {
  return node_.self;
}

const member_table& membership_coordinator::table() const {
  return node_.members.table();
}

const dissemination& membership_coordinator::updates() const {
  return protocols_->dissemination;
}

gossip_phase membership_coordinator::phase() const {
  return protocols_->phase();
}

const std::deque<transition_refused>& membership_coordinator::refusals() const {
  return node_.members.refusals();
}

const config& membership_coordinator::settings() const {
  return node_.cfg;
}

node_mode membership_coordinator::mode() const {
  if (node_.is<life::stopped>())
    return node_mode::stopped;
  return node_.is<life::client>() ? node_mode::client : node_mode::member;
}

bool membership_coordinator::is_joined() const {
  if (node_.is<life::client>())
    return protocols_->following.is_informed();
  const auto* own = table().find(node_.self.id);
  return node_.has_roster && own != nullptr && own->status() == member_status::up;
}

std::vector<quarantine_entry> membership_coordinator::quarantined(time_point now) const {
  return protocols_->admission.quarantined().list(std::max(now, node_.now));
}

bool membership_coordinator::has_formed() const {
  return protocols_->joining.has_formed();
}

membership_snapshot membership_coordinator::summary() const {
  membership_snapshot result;
  result.mode = mode();
  if (node_.is<life::stopped>())
    return result;
  result.self = node_.self;
  result.joined = is_joined();
  result.seeds_missing = protocols_->joining.why_seeds_missing();
  result.is_isolated = node_.is<life::isolated>();
  result.is_cut_off = !node_.cfg.ready_when_cut_off && protocols_->self_check.is_cut_off();
  result.has_formed = has_formed();
  result.version = table().version();
  result.roster_hash = table().roster_hash();
  result.phase = phase();
  result.confirmed_peers = updates().confirmed_count();
  result.peers = updates().peer_count();
  result.clocks_off = protocols_->clock_check.off();
  return result;
}

membership_snapshot membership_coordinator::snapshot() const {
  auto result = summary();
  result.members = node_.members.views();
  return result;
}

expected<membership_metrics> membership_coordinator::metrics() const {
  if (!node_.cfg.metrics_enabled)
    return fail(errc::disabled, "metrics-enabled = false");
  return protocols_->metrics();
}

} // namespace caf_gossip
