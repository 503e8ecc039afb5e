/// The commands of gossipctl that list, show, delete, purge and resume entities.
#pragma once

#include <optional>
#include <string>

#include <nlohmann/json.hpp>

#include "tools/gossipctl/client.hpp"

namespace caf_gossip::tools {

struct entity_arguments {
  std::string type;
  std::string id;
  /// The cursor of an earlier listing.
  std::string after;
  /// 0 = all ids.
  unsigned limit = 0;
  /// Nothing = the node's default.
  std::optional<unsigned> grace_seconds;
  /// What a deletion does with durable messages, as in the HTTP API.
  std::string inbox = "default";
  bool is_confirmed = false;
  bool must_exist = false;
};

/// These throw what `node::ask` throws.
void list_entities(const node& at, const entity_arguments& arguments);
void show_entity(const node& at, const entity_arguments& arguments);
void delete_entity(const node& at, const entity_arguments& arguments);
void list_parked(const node& at);
/// Waits for the end of the purge. Also throws if the store has skipped it.
void purge_entities(const node& at, const entity_arguments& arguments);
/// Also throws if the entity is not parked, or if a host may have missed the command.
void resume_parked(const node& at, const entity_arguments& arguments, bool resumes_all);
void accept_loss(const node& at, const entity_arguments& arguments);
/// An empty `host` is the node itself.
void set_wakeups_paused(const node& at, const std::string& host, bool is_paused);
/// Returns the id of the host, or of the node if `host` is empty, as a part of a path.
[[nodiscard]] std::string host_in_path(const node& at, const std::string& host);

/// Returns the id of an entity in a response, followed by its label if it has one.
[[nodiscard]] std::string id_with_label(const nlohmann::json& entity);
/// Prints the hosts that a response does not cover to standard error.
void warn_of_missing_hosts(const nlohmann::json& response);

} // namespace caf_gossip::tools
