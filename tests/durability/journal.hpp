/// The readers of the ledgers' events. feed_history.py checks what they have got.
#pragma once

#include <cstdint>
#include <cstdlib>
#include <functional>
#include <iostream>
#include <memory>
#include <stdexcept>
#include <string>

#include "tests/durability/ledger.hpp"

namespace journal {

/// Takes the members of a JSON object.
using printer = std::function<void(const std::string&)>;

/// The follower of both types of ledgers. It lists [key, value, amount, trace] for each event.
inline caf::behavior make(caf::stateful_actor<std::string>* self, std::int32_t /*key*/) {
  auto& entries = caf_gossip::compat::state_of(self);
  const auto record = [&entries](ledger::id source, std::int32_t value, std::int32_t amount,
                                 std::int32_t trace) {
    entries += (entries.empty() ? "[" : ",[") + std::to_string(source.key);
    for (const auto number : {value, amount, trace})
      entries += ',' + std::to_string(number);
    entries += ']';
  };
  return {[record](ledger::id source, std::int32_t value, std::int32_t amount, std::int32_t) {
            record(source, value, amount, ledger::traced_operation());
          },
          [record](ledger::id source, caf_gossip::entity_deleted) { record(source, 0, 0, 0); },
          [&entries](bool /*read*/) { return entries; }};
}

/// Returns the text of an error.
inline std::string follow(const caf_gossip::cluster& node, const ledger::handles& all) {
  for (const auto type : {0U, 1U})
    if (const auto added = caf_gossip::follow(node, "journal-" + std::to_string(type),
                                              all.types.at(type), all.journal, std::int32_t{0});
        !added)
      return added.error().text;
  return {};
}

/// Hosts the journal if `options` has a store.
inline void add_type(caf_gossip::cluster& node, const std::string& name,
                     const caf_gossip::entity_options& options, ledger::handles& all) {
  caf_gossip::set_span_sink(node, [](const caf_gossip::span_record&) {});
  const auto type = name + "-journal";
  all.journal = options.store ? node.entities<std::int32_t>(type, make, options).value()
                              : node.entities<std::int32_t>(type).value();
  if (const auto failure = options.store ? follow(node, all) : ""; !failure.empty())
    throw std::runtime_error{failure};
}

/// Prints each page, with the columns of the SQL view.
inline caf::behavior make_watcher(caf::event_based_actor*, const printer& print) {
  return {[print](const caf_gossip::event_page& page) {
            std::string rows;
            for (const auto& event : page.events)
              rows += (rows.empty() ? "[" : ",[") + std::to_string(event.position) + ",\""
                      + event.id + "\"," + (event.is_deletion ? "null" : event.json) + ']';
            print(R"("page":[)" + rows + ']');
          },
          [](const caf_gossip::watch_failed& failure) {
            std::cerr << "the watch has failed: " << failure.text << '\n';
            std::abort();
          }};
}

inline void watch(caf::actor_system& sys, const std::shared_ptr<caf_gossip::entity_store>& store,
                  const printer& print) {
  // Small pages, so that a page could end inside a transaction.
  if (const auto added =
          caf_gossip::watch_events(caf_gossip::cluster::of(sys), store, {.page_size = 3},
                                   sys.spawn<caf::hidden>(make_watcher, print));
      !added)
    throw std::runtime_error{added.error().text};
}

} // namespace journal
