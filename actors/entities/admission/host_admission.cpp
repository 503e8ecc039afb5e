#include "actors/entities/admission/host_admission.hpp"

#include <algorithm>
#include <map>
#include <vector>

#include "actors/cluster/state/library_state.hpp"
#include "actors/cluster/state/shared_gossiper.hpp"
#include "actors/entities/messages/entity_messages.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip {

namespace {

std::map<node_id, host_profile> published_profiles(const cluster& node, std::string_view key,
                                                   const std::string& type) {
  std::map<node_id, host_profile> profiles;
  if (const auto types = node.get_merged_map_state(key, type))
    if (const auto members = types->find(type); members != types->end())
      for (const auto& [member, bytes] : members->second)
        if (auto profile = from_bytes<host_profile>(bytes))
          profiles.emplace(member, std::move(*profile));
  return profiles;
}

bool is_comparable(const placement_member& entry, const entity_view& view) {
  return entry.is_host && entry.member.id != view.membership->self.id;
}

} // namespace

bool host_admission::update(entity_view& view, const caf::strong_actor_ptr& region, bool is_leaving,
                            caf::event_based_actor& manager) {
  const bool is_complete = do_all_hosts_agree(view) || compare_profiles(view);
  const auto name = region_name(type_);
  const bool is_unfit = !unfit_reason_.empty();
  if (is_unfit && !is_excluded_)
    problem_ = unfit_reason_;
  const bool is_withheld = is_excluded_ || is_unfit || is_paused_;
  if (is_withheld || is_leaving || view.membership->mode == node_mode::stopped) {
    if (std::exchange(is_published_, false))
      (void)directory_.withdraw(name, region);
  } else if (view.is_joined && (is_published_ || (is_complete && fits_store(view, manager)))) {
    expected<void> published;
    if (original_name_ != type_)
      published = publish(original_name_key, {original_name_.begin(), original_name_.end()});
    if (published && !profile_.field_names.empty())
      published = to_bytes(profile_.field_names).and_then([&](byte_buffer&& bytes) {
        return publish(field_names_key, std::move(bytes));
      });
    published = published.and_then([&] { return publish_profile(host_profile_key, profile_); })
                    .and_then([&] { return directory_.publish(name, region, interface_); });
    is_published_ |= published.has_value();
    problem_ = is_published_ ? "" : "this host cannot publish itself: " + published.error().text;
  }
  has_hosted_ |= is_published_;
  is_undecided_ = !view.is_joined
                  || !(is_published_ || !problem_.empty() || is_leaving
                       || view.membership->mode == node_mode::stopped);
  if (required_store_ && store_check_)
    store_check_->reject(*required_store_, manager);
  announce_candidacy(!is_excluded_ && !is_unfit && !is_leaving);
  for (auto& entry : view.reachable)
    if (entry.member.id == view.membership->self.id)
      entry.is_host = is_published_;
  return is_complete;
}

/// It stays pending until the store has its record, because the program may then terminate.
admission_status host_admission::status() const {
  admission_status result{is_undecided_ || (store_check_ && store_check_->is_rejecting())};
  if (required_store_ || was_store_rejected_)
    result.refusal = error{errc::invalid_config, problem_};
  return result;
}

/// The announcement outlasts the admission, because other members may learn of the region later.
void host_admission::announce_candidacy(bool intends_to_host) {
  if (intends_to_host && store_check_ && !is_published_)
    is_candidate_ |= publish_profile(candidate_profile_key, profile_).has_value();
  else if (!intends_to_host && std::exchange(is_candidate_, false))
    (void)detail::library_state{node_}.remove_map_state(candidate_profile_key, type_);
}

bool host_admission::expects_successor() const {
  return std::ranges::any_of(
      published_profiles(node_, candidate_profile_key, type_), [&](const auto& candidate) {
        const auto& [member, profile] = candidate;
        const bool adds_store =
            profile_.store == store_kind::none && profile_.key_type == profile.key_type;
        return member != node_.self().id && (adds_store || hosts_agree(profile_, profile));
      });
}

/// Reads only the profiles of new hosts. A profile changes only after a disagreement.
bool host_admission::do_all_hosts_agree(const entity_view& view) {
  const auto known = std::exchange(agreeing_hosts_, {});
  if (!is_published_)
    return false;
  std::vector<std::uint64_t> agreeing;
  for (const auto& entry : view.reachable)
    if (is_comparable(entry, view)) {
      const auto hash = agreeing.emplace_back(detail::member_hash(entry.member));
      if (!std::ranges::binary_search(known, hash) && !agrees_with(entry.member.id))
        return false;
    }
  std::ranges::sort(agreeing);
  agreeing_hosts_ = std::move(agreeing);
  return true;
}

bool host_admission::agrees_with(const node_id& host) const {
  const auto bytes = state_.read(
      [&](const gossiper& core) { return core.map_entry_of(host, host_profile_key, type_); });
  auto profile = from_bytes<host_profile>(bytes.value_or(byte_buffer{}));
  if (profile)
    profile->field_names = field_names_on(host);
  return profile && hosts_agree(profile_, *profile);
}

versioned_field_names host_admission::field_names_on(const node_id& host) const {
  const auto bytes = state_.read(
      [&](const gossiper& core) { return core.map_entry_of(host, field_names_key, type_); });
  if (!bytes)
    return {};
  return from_bytes<versioned_field_names>(*bytes).value_or(versioned_field_names{});
}

bool host_admission::compare_profiles(entity_view& view) {
  const profiled_host self{view.membership->self, profile_, is_published_};
  auto profiles = published_profiles(node_, host_profile_key, type_);
  for (auto& [member, profile] : profiles)
    profile.field_names = field_names_on(member);
  std::vector<profiled_host> hosts;
  for (const auto& entry : view.living())
    if (const auto known = profiles.find(entry.member.id);
        is_comparable(entry, view) && known != profiles.end())
      hosts.push_back({entry.member, known->second, true});
  // Without hosts, the excluded members still know what the hosts had agreed on.
  if (hosts.empty() && !is_published_ && !is_excluded_)
    for (const auto& [member, required] : published_profiles(node_, required_profile_key, type_))
      hosts.push_back({{member, 0, {}}, required, true});
  hosts.push_back(self);
  // Hosts compare profiles exactly, so all adopt the reference's spelling.
  if (const auto* reference = reference_host(hosts);
      reference != nullptr && key_types_match(reference->profile.key_type, profile_.key_type))
    hosts.back().profile.key_type = profile_.key_type = reference->profile.key_type;
  const auto will_adopt_spelling = [&](const host_profile& other) {
    return other.key_type != profile_.key_type
           && key_types_match(other.key_type, profile_.key_type);
  };
  if (const auto* reference = view.is_joined ? reference_host(hosts) : nullptr;
      reference != nullptr && reference != &hosts.back())
    follow_reference(*reference);
  bool is_complete = true;
  for (auto& entry : view.reachable)
    if (!is_excluded_ && is_comparable(entry, view)) {
      const auto known = profiles.find(entry.member.id);
      is_complete = is_complete && known != profiles.end() && !will_adopt_spelling(known->second);
      entry.is_host = known != profiles.end() && hosts_agree(profile_, known->second);
    }
  return is_complete;
}

/// A host records its key type only after the other hosts have accepted it. Another host with the
/// same profile has done this check already, so a database that is away does not delay a handoff.
bool host_admission::fits_store(const entity_view& view, caf::event_based_actor& manager) {
  const auto agrees = [&](const placement_member& entry) {
    return is_comparable(entry, view)
           && (profile_.field_names.empty()
               || field_names_on(entry.member.id) == profile_.field_names);
  };
  was_store_rejected_ = false;
  if (!store_check_)
    return true;
  if (const auto host = std::ranges::find_if(view.reachable, agrees);
      host != view.reachable.end()) {
    if (const auto name = state_.read([&](const gossiper& core) {
          return core.map_entry_of(host->member.id, original_name_key, type_);
        }))
      original_name_.assign(name->begin(), name->end());
    return true;
  }
  auto status = store_check_->poll(manager);
  problem_ = std::move(status.problem);
  was_store_rejected_ = status.is_rejected;
  original_name_ = status.original_name.value_or(original_name_);
  return status.is_verified;
}

void host_admission::follow_reference(const profiled_host& reference) {
  const auto reason = exclusion_reason(profile_, reference);
  if (reason)
    (void)publish_profile(required_profile_key, reference.profile);
  else if (is_excluded_)
    (void)detail::library_state{node_}.remove_map_state(required_profile_key, type_);
  if (std::exchange(is_excluded_, reason.has_value()) || reason) {
    problem_ = reason.value_or("");
    was_store_rejected_ = false;
  }
  required_store_.reset();
  if (has_wrong_store(profile_, reference.profile, has_hosted_))
    required_store_ =
        store_text(reference.profile, profile_) + " of the host " + in_quotes(reference.member.id);
}

expected<void> host_admission::publish_profile(std::string_view key, const host_profile& profile) {
  return to_bytes(profile).and_then(
      [&](byte_buffer&& bytes) { return publish(key, std::move(bytes)); });
}

expected<void> host_admission::publish(std::string_view key, byte_buffer bytes) {
  if (node_.get_map_state(key, type_).value_or(std::nullopt) == bytes)
    return {};
  return detail::library_state{node_}.set_map_state(key, type_, std::move(bytes));
}

bool is_misconfigured(const cluster& node, const std::string& type, bool has_store) {
  return node.get_map_state(required_profile_key, type).value_or(std::nullopt)
         && (has_store || !node.get_map_state(host_profile_key, type).value_or(std::nullopt));
}

bool awaits_admission(const cluster& node, const std::string& type) {
  return !node.get_map_state(host_profile_key, type).value_or(std::nullopt)
         && !node.get_map_state(required_profile_key, type).value_or(std::nullopt);
}

expected<void> check_key_type(const cluster& node, actor_directory& directory,
                              const std::string& type, const std::string& key_type) {
  const auto profiles = published_profiles(node, host_profile_key, type);
  const auto regions = directory.index().find(region_name(type));
  for (const auto& region : *regions)
    if (const auto known = profiles.find(region->member.id);
        known != profiles.end() && !key_types_match(known->second.key_type, key_type))
      return fail(errc::wrong_interface, "the entities " + in_quotes(type) + " have the key type "
                                             + printable(known->second.key_type) + " on host "
                                             + in_quotes(region->member.id) + ", not " + key_type);
  return {};
}

expected<std::string> published_inbox_database(const cluster& node, const std::string& type) {
  const auto profiles = published_profiles(node, host_profile_key, type);
  const auto excluded = published_profiles(node, required_profile_key, type);
  if (const auto marks = node.get_merged_map_state(write_behind_key, type);
      marks && marks->contains(type))
    return fail(errc::invalid_argument,
                "it needs write-through; remove save_after from the entity type "
                    + in_quotes(type));
  for (const auto& [member, profile] : profiles)
    if (!excluded.contains(member))
      return profile.store_identity;
  return fail(errc::invalid_state, "no member hosts the entity type " + in_quotes(type));
}

} // namespace caf_gossip
