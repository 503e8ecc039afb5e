#include "actors/stores/deletion_markers.hpp"

#include <algorithm>
#include <cstddef>
#include <map>
#include <vector>

#include "actors/stores/monitored_call.hpp"
#include "caf_gossip/detail/group_support.hpp"
#include "caf_gossip/entities/request_format.hpp"
#include "caf_gossip/entities/work_report.hpp"

namespace caf_gossip::detail {

namespace {

/// A retry keeps the last error, so an operator can still deliver a parked return.
bool is_new_return(const inbox_message& message) {
  return is_returned(message.payload) && !message.has_failed();
}

} // namespace

expected<std::set<row_id>> find_deleted(transactional_store& store,
                                        const std::set<row_id>& entities,
                                        const std::set<row_id>& presumed) {
  std::set<row_id> deleted;
  if (entities.empty())
    return deleted;
  std::vector<receipt_key> lookups;
  lookups.reserve(entities.size());
  for (const auto& entity : entities)
    lookups.push_back({entity, std::string{deletion_marker::receipt_id}});
  const auto markers = with_count(store.load_receipts(lookups), lookups.size());
  if (!markers)
    return tl::unexpected<error>{markers.error()};
  std::map<std::string, std::vector<std::string>> marked;
  for (std::size_t index = 0; index < lookups.size(); ++index)
    if ((*markers)[index] || presumed.contains(lookups[index].entity))
      marked[lookups[index].entity.type].push_back(lookups[index].entity.key);
  for (const auto& [type, keys] : marked) {
    const auto rows = with_count(store.load_rows(type, keys), keys.size());
    if (!rows)
      return tl::unexpected<error>{rows.error()};
    for (std::size_t index = 0; index < keys.size(); ++index)
      if ((*rows)[index].state.empty())
        deleted.insert({type, keys[index]});
  }
  return deleted;
}

expected<void> park_after_deletions(transactional_store& store,
                                    std::span<const inbox_query> queries,
                                    std::span<inbox_page> pages) {
  std::set<row_id> receivers;
  std::set<row_id> presumed;
  for (std::size_t index = 0; index < pages.size(); ++index)
    for (const auto& message : pages[index].messages)
      if (is_new_return(message)) {
        receivers.insert(queries[index].receiver);
        if (is_deferred_return(message.payload))
          presumed.insert(queries[index].receiver);
      }
  const auto deleted = find_deleted(store, receivers, presumed);
  if (!deleted)
    return tl::unexpected<error>{deleted.error()};
  std::vector<mark_change> marks;
  for (std::size_t index = 0; index < pages.size(); ++index) {
    const bool is_deleted = deleted->contains(queries[index].receiver);
    for (auto& message : pages[index].messages)
      if (const bool is_refusal = is_withheld(message.payload) && !message.has_failed();
          is_refusal || (is_deleted && is_new_return(message))) {
        message.mark = message_mark::parked;
        message.last_error = is_refusal
                                 ? "the receiver was deleted with an open promise, so the request "
                                   "may have taken effect; a retry delivers this refusal"
                                 : "returned to a deleted entity; a retry creates the entity";
        marks.push_back({queries[index].receiver, message.id, message.mark,
                         message_failure{.text = message.last_error}});
      }
    // A parked event was read without its payload, and must stay to hold its source.
    if (!marks.empty() && !queries[index].with_parked && !queries[index].with_parked_payloads)
      std::erase_if(pages[index].messages, [](const auto& message) {
        return message.mark == message_mark::parked && !message.payload.empty();
      });
  }
  return marks.empty() ? expected<void>{} : store.mark_messages(marks);
}

} // namespace caf_gossip::detail
