#include "actors/entities/admin/store_findings.hpp"

#include <algorithm>

#include "actors/entities/hosts/published_stats.hpp"
#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip::detail {

std::string store_findings::name_of_store(const std::string& type) const {
  const auto profile = profiles_.find(type);
  return profile == profiles_.end() ? "the store" : printable(profile->second.store_name);
}

store_findings::trouble& store_findings::trouble_of(const std::string& type) {
  const auto profile = profiles_.find(type);
  const bool has_identity = profile != profiles_.end() && !profile->second.store_identity.empty();
  return troubles_[has_identity ? profile->second.store_identity : name_of_store(type)];
}

store_findings::trouble* store_findings::add(severity level, const finding& report) {
  auto& store = trouble_of(*report.types.begin());
  if (level < store.level)
    return nullptr;
  if (level > store.level)
    store = {level, {}};
  if (report.what.size() > store.found.what.size()) {
    store.found.what = report.what;
    store.found.entities = report.entities;
  }
  store.found.types.insert(report.types.begin(), report.types.end());
  store.found.hosts.insert(report.hosts.begin(), report.hosts.end());
  return &store;
}

void store_findings::add_host(const entity_census& host, bool is_failing, std::uint64_t failures) {
  const auto level = is_failing                ? severity::failing
                     : host.store_delay_ms > 0 ? severity::slow
                     : failures > 0            ? severity::counted
                                               : severity::none;
  if (level == severity::none)
    return;
  if (auto* store = add(level, {.what = without_controls(host.problem),
                                .advice = {},
                                .types = {host.kind},
                                .hosts = {host.member},
                                .entities = entities_in_text(host.problem)})) {
    store->failures += failures;
    store->delay_ms = std::max(store->delay_ms, host.store_delay_ms);
    store->unsaved += host.unsaved;
  }
}

finding store_findings::describe(const trouble& store) const {
  auto found = store.found;
  const auto name = name_of_store(*found.types.begin());
  found.advice = "check the load and the locks of the database, and the network to it";
  switch (store.level) {
    case severity::none:
    case severity::counted:
      found.what = std::to_string(store.failures)
                   + " store calls or rows failed since the last check, in " + name;
      found.advice = "see the logs of these hosts and of the database";
      found.entities.clear();
      return found;
    case severity::timed_out:
      break;
    case severity::recovered:
      found.what = "the store works again; until seconds ago, " + found.what;
      found.advice = "see the log of the database; this finding ends by itself";
      break;
    case severity::slow:
      found.what =
          "a call to the store takes " + std::to_string(store.delay_ms / 1000) + " s or more";
      found.entities.clear();
      break;
    case severity::failing:
      found.advice = "check the database; if other hosts can use it, check the connection string "
                     "and the network of these hosts";
  }
  if (store.unsaved > 0)
    found.what += "; " + std::to_string(store.unsaved) + " states are not saved";
  return found;
}

void store_findings::apply_to(std::vector<finding>& findings) {
  const auto is_about_store = [](const finding& found) {
    return found.cause == store_outage_cause || found.cause == store_timeout_cause;
  };
  for (const auto& found : findings)
    if (is_about_store(found))
      add(found.cause == store_outage_cause ? severity::recovered : severity::timed_out, found);
  for (const auto& found : findings) // These say more than the counter that they raise.
    if (found.cause == refused_write_cause || found.delivery_cause == scan_cause)
      if (auto& store = trouble_of(*found.types.begin()); store.level == severity::counted)
        store = {};
  std::erase_if(findings, [&](const finding& found) {
    return is_about_store(found)
           || (found.is_symptom && trouble_of(*found.types.begin()).level > severity::counted);
  });
  for (const auto& [identity, store] : troubles_)
    if (store.level != severity::none)
      findings.insert(findings.begin(), describe(store));
}

} // namespace caf_gossip::detail
