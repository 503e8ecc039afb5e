/// The host's side of an operator's requests about durable messages.
///
/// A deletion takes these steps, and releases the hold whichever step fails:
///
///     hold the inbox -> clear it -> delete the entity -> add a marker -> clear it again -> release
///
/// The first clearing keeps a crash after the deletion from bringing the entity back. The second
/// one removes what the entity's last turns have sent to itself, what has returned before the
/// `deletion_marker`, and a message whose handler has not finished in time.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <set>
#include <string>

#include <caf/fwd.hpp>

#include "actors/entities/inbox/inbox_hold.hpp"
#include "actors/entities/inspection/inspection_jobs.hpp"
#include "actors/entities/messages/inbox_messages.hpp"
#include "caf_gossip/base/errc.hpp"

namespace caf_gossip::detail {

class message_pages;

/// A part of the `region_manager`. Only that actor's handlers call it.
class inbox_commands {
public:
  using completion = std::function<void(expected<inbox_response>)>;
  /// Deletes an entity without its inbox, within a timeout.
  using eraser = std::function<void(std::chrono::milliseconds, inspection_jobs::continuation)>;

  /// The references must outlive this object.
  inbox_commands(caf::event_based_actor& manager, shard_region& region, inspection_jobs& jobs)
      : manager_(manager), region_(region), jobs_(jobs) {}

  /// Whether the type's store offers an `inbox_admin`.
  [[nodiscard]] bool is_supported() const;
  /// Not for a deletion.
  void execute(const inbox_request& request, const completion& finish);
  void delete_entity(const inbox_request& request, std::string key, eraser erase,
                     completion finish);

private:
  struct deletion;

  [[nodiscard]] std::shared_ptr<message_pages> pages_for(const inbox_request& request) const;
  void discard_deferred(const std::shared_ptr<message_pages>& pages, const completion& finish);
  void discard_held(const std::shared_ptr<message_pages>& pages,
                    const inbox_hold::obstacles& obstacles, const completion& finish);
  /// Leaves out the inboxes that another command holds.
  void release(std::set<std::string> keys);
  void respond(message_pages& pages, const std::set<std::string>& released,
               const expected<void>& result, const completion& finish);
  void hold_inbox(const std::shared_ptr<deletion>& task);
  void clear_inbox(const std::shared_ptr<deletion>& task);
  void erase_state(const std::shared_ptr<deletion>& task);
  void complete(deletion& task, const expected<void>& result);

  caf::event_based_actor& manager_;
  shard_region& region_;
  inspection_jobs& jobs_;
  /// Has each key once for each command in progress that holds its inbox.
  std::multiset<std::string> held_;
};

} // namespace caf_gossip::detail
