#include "tools/gossipctl/entities.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <iostream>
#include <optional>
#include <stdexcept>
#include <thread>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "tools/gossipctl/messages.hpp"
#include "tools/gossipctl/output.hpp"

namespace caf_gossip::tools {

using nlohmann::json;

namespace {

/// A value that would not fit into the head of a request travels as its body.
std::string ask_with(const node& at, const char* method, const std::string& target,
                     const std::string& value) {
  constexpr std::size_t query_bytes_max = 4096;
  const auto encoded = encode_url(value);
  return encoded.size() <= query_bytes_max ? at.ask(method, target + encoded)
                                           : at.ask(method, target, value);
}

std::string ask_about_entity(const node& at, const entity_arguments& arguments) {
  return ask_with(at, "GET", "/v1/entity/" + encode_url(arguments.type) + "?id=", arguments.id);
}

json fetch_page(const node& at, const std::string& type, const std::string& cursor,
                std::size_t limit) {
  return json::parse(ask_with(
      at, "GET",
      "/v1/entities/" + encode_url(type) + "?limit=" + std::to_string(limit) + "&after=", cursor));
}

/// Returns nothing if the entity is not listed, or if the node is too old to list parked entities.
std::optional<std::string> parked_reason(const node& at, const entity_arguments& arguments) {
  const auto response = at.connect().ask("GET", "/v1/parked");
  if (response.status != 200)
    return std::nullopt;
  const auto parked = json::parse(response.body);
  for (const auto& entity : parked.at("entities"))
    if (entity.at("type") == arguments.type && entity.at("id") == arguments.id)
      return entity.at("reason").get<std::string>();
  return std::nullopt;
}

struct deletion_check {
  /// Why the entity may not exist; nothing if it does.
  std::optional<std::string> absence{};
  json entity = json::object();
};

deletion_check check_deletion(const node& at, const entity_arguments& arguments) {
  // In ASCII, because the mistake is often an invisible character.
  const auto name = text_of(arguments.type) + " "
                    + json(arguments.id).dump(-1, ' ', true, json::error_handler_t::replace);
  try {
    const auto entity = json::parse(ask_about_entity(at, arguments));
    if (entity.value("exists", false) || !entity.value("problem", "").empty())
      return {.entity = entity};
    return {name + " does not exist; `gossipctl entities list` prints the ids"};
  } catch (const std::runtime_error& failure) {
    return {"could not check whether " + name + " exists: " + failure.what()};
  }
}

/// After the deletion, nothing else shows what the entity has waited for.
void warn_of_open_requests(const json& entity) {
  if (entity.contains("waits_problem"))
    std::cerr << "gossipctl: could not check for open durable requests: "
              << text_of(entity["waits_problem"]) << '\n';
  if (const auto requests = entity.value("open_requests", 0U); requests > 0)
    std::cerr << "gossipctl: the entity had " << requests
              << " open durable requests, which can still take effect, and nothing will compensate "
                 "them; see `gossipctl calls` and `gossipctl messages list`\n"
              << table(for_people(entity.at("waits_for")), {"target", "message_type", "since"});
  if (const auto replies = entity.value("open_replies", 0U); replies > 0)
    std::cerr << "gossipctl: the entity owed " << replies << " replies; those requests fail\n";
}

/// A long inbox takes several requests.
std::string delete_while_progressing(const node& at, const entity_arguments& arguments) {
  constexpr int requests_max = 100;
  const auto target =
      "/v1/entity/" + encode_url(arguments.type) + "?inbox=" + arguments.inbox + "&id=";
  auto head = inbox_head(at, arguments.type, arguments.id);
  for (int requests = 1;; ++requests) {
    try {
      return ask_with(at, "DELETE", target, arguments.id);
    } catch (const std::runtime_error& failure) {
      if (head == 0 || requests == requests_max)
        throw;
      const auto previous = std::exchange(head, inbox_head(at, arguments.type, arguments.id));
      if (head == previous)
        throw;
      std::cerr << "gossipctl: continuing after: " << failure.what() << '\n';
    }
  }
}

void print_disposal(const node& at, const json& inbox) {
  if (inbox.contains("warning"))
    std::cerr << "gossipctl: " << text_of(inbox["warning"]) << '\n';
  if (const auto reports = inbox.value("discarded_reports", 0); reports > 0)
    std::cerr << "gossipctl: discarded " << reports
              << " reports of interrupted work; finish or undo that work, which the hosts have "
                 "logged as gossip_input_refused\n";
  if (inbox.value("returned", 0) + inbox.value("parked", 0) + inbox.value("discarded", 0) == 0)
    return;
  if (at.as_json)
    std::cout << inbox.dump(2) << '\n';
  else
    std::cout << "inbox: " << inbox.at("returned") << " returned, " << inbox.at("parked")
              << " parked at deleted senders, " << inbox.at("discarded") << " discarded\n";
}

/// Takes a list out of the entity, and its count if that is 0. Returns the list as a table.
std::string take_waits(json& entity, const char* count, const char* list, const char* heading,
                       const std::vector<std::string>& columns) {
  const auto rows = entity.value(list, json::array());
  entity.erase(list);
  if (entity.value(count, 0U) == 0)
    entity.erase(count);
  return rows.empty() ? "" : heading + table(for_people(rows), columns);
}

void print_id(const json& entity) {
  std::cout << text_of(entity.at("id"));
  if (entity.contains("label"))
    std::cout << '\t' << text_of(entity["label"]);
  std::cout << '\n';
}

/// Tombstones remain after most purges, and entities in use have stateless events. So these two
/// kinds are no warning.
void print_remains(const json& remains, bool as_json) {
  for (const auto& remnant : remains) {
    const auto kind = remnant.at("kind").get<std::string>();
    const auto line = "remains in " + remnant.at("type").dump() + ": " + remnant.at("count").dump()
                      + ' ' + kind + " (" + remnant.at("reason").get<std::string>() + ")\n";
    if (kind != "tombstone" && kind != "stateless_event")
      std::cerr << "gossipctl: " << line;
    else if (!as_json)
      std::cout << line;
  }
}

} // namespace

void list_entities(const node& at, const entity_arguments& arguments) {
  constexpr std::size_t page_size = 5000;
  json collected = json::array();
  auto cursor = arguments.after;
  std::size_t count = 0;
  const auto source = at.with_kept_connection();
  do {
    json page;
    try {
      page = fetch_page(source, arguments.type, cursor,
                        arguments.limit == 0 ? page_size
                                             : std::min(page_size, arguments.limit - count));
    } catch (const std::runtime_error& failure) {
      if (count == 0 || at.as_json)
        throw;
      throw std::runtime_error{failure.what()
                               + ("\nthe list is incomplete; continue with --after " + cursor)};
    }
    for (auto& entity : page.at("entities")) {
      ++count;
      if (at.as_json)
        collected.push_back(std::move(entity));
      else
        print_id(entity);
    }
    cursor = page["next"].is_string() ? page["next"].get<std::string>() : "";
  } while (!cursor.empty() && (arguments.limit == 0 || count < arguments.limit));
  if (at.as_json)
    std::cout << json{{"entities", std::move(collected)},
                      {"next", cursor.empty() ? json{} : json(cursor)}}
                     .dump(2)
              << '\n';
  else if (!cursor.empty())
    std::cerr << "gossipctl: more may follow; continue with --after " << cursor << '\n';
}

void show_entity(const node& at, const entity_arguments& arguments) {
  const auto response = ask_about_entity(at, arguments);
  auto entity = json::parse(response);
  const auto reason = parked_reason(at, arguments);
  if (reason)
    entity["parked"] = *reason;
  if (at.as_json) {
    std::cout << (reason ? entity.dump(2) + '\n' : response);
    return;
  }
  const auto reminders = std::move(entity["reminders"]);
  entity["reminders"] = reminders.size();
  const auto state = std::move(entity["state"]);
  entity.erase("state");
  if (entity.value("state_problem", "").empty())
    entity.erase("state_problem");
  const auto requests = take_waits(entity, "open_requests", "waits_for", "\nwaits for\n",
                                   {"target", "message_type", "since"});
  const auto callers = take_waits(entity, "open_replies", "owes_replies_to", "\nowes replies to\n",
                                  {"caller", "since"});
  std::cout << fields(entity) << requests << callers;
  if (!reminders.empty())
    std::cout << '\n' << table(for_people(reminders), {"name", "due", "period_ms"});
  print_inbox(at, arguments.type, arguments.id);
  if (!state.is_null())
    std::cout << "\nstate\n" << state.dump(2) << '\n';
}

void delete_entity(const node& at, const entity_arguments& arguments) {
  const auto [absence, entity] = check_deletion(at, arguments);
  if (absence && arguments.must_exist)
    throw std::runtime_error{*absence};
  const auto response = delete_while_progressing(at, arguments);
  print_disposal(at, response.empty() ? json::object() : json::parse(response));
  warn_of_open_requests(entity);
  if (absence)
    std::cerr << "gossipctl: " << *absence << '\n';
}

void purge_entities(const node& at, const entity_arguments& arguments) {
  constexpr std::chrono::milliseconds poll_interval{100};
  const auto path = "/v1/purge/" + encode_url(arguments.type);
  auto target = path + "?irreversible=" + (arguments.is_confirmed ? "true" : "false");
  if (arguments.grace_seconds)
    target += "&grace_seconds=" + std::to_string(*arguments.grace_seconds);
  auto purge = json::parse(at.ask("POST", target));
  while (purge.at("status") == "running") {
    std::this_thread::sleep_for(poll_interval);
    purge = at.get(path);
  }
  if (at.as_json)
    std::cout << purge.dump(2) << '\n';
  if (purge.at("status") != "done")
    throw std::runtime_error{"skipped: the last purge ended within the grace period, or a "
                             "PostgreSQL session has a snapshot from before it; try again later"};
  if (!at.as_json)
    std::cout << "deleted " << purge.at("deleted")
              << " tombstones; the third purge after a deletion removes its tombstone\n";
  if (!at.as_json && purge.value("erased_events", 0) > 0)
    std::cout << "erased " << purge["erased_events"] << " events\n";
  const auto withdrawn = purge.value("withdrawn_calls", std::size_t{0});
  if (withdrawn > 0)
    std::cerr
        << "gossipctl: withdrew " << withdrawn
        << " open service calls of deleted entities; an earlier attempt may have taken effect\n";
  if (const auto returns = purge.value("discarded_messages", std::size_t{0}) - withdrawn;
      returns > 0)
    std::cerr << "gossipctl: discarded " << returns
              << " durable messages that had returned to deleted entities\n";
  print_remains(purge.at("remains"), at.as_json);
}

void list_parked(const node& at) {
  auto parked = at.get("/v1/parked");
  if (at.as_json) {
    std::cout << parked.dump(2) << '\n';
    return;
  }
  auto& entities = parked.at("entities");
  for (auto& entity : entities)
    entity["id"] = id_with_label(entity);
  std::cout << table(entities, {"type", "id", "host", "reason"});
  if (parked.at("total") > entities.size())
    std::cerr << "gossipctl: showing " << entities.size() << " of " << parked["total"] << '\n';
  warn_of_missing_hosts(parked);
}

void resume_parked(const node& at, const entity_arguments& arguments, bool resumes_all) {
  const auto path = "/v1/parked/" + encode_url(arguments.type);
  const auto response = resumes_all ? at.ask("DELETE", path + "?all=true")
                                    : ask_with(at, "DELETE", path + "?id=", arguments.id);
  const auto result = json::parse(response);
  std::cout << (at.as_json ? response : "resumed " + result.at("resumed").dump() + "\n");
  if (!resumes_all && result.at("resumed") > 0)
    return;
  warn_of_missing_hosts(result);
  if (!result.at("missing").empty())
    throw std::runtime_error{"not all hosts have confirmed the command"};
  if (!resumes_all)
    throw std::runtime_error{"the entity is not parked; see `gossipctl entities parked`"};
}

void accept_loss(const node& at, const entity_arguments& arguments) {
  const auto response = at.ask("POST", "/v1/accept-loss/" + encode_url(arguments.type));
  const auto shards = json::parse(response).at("shards").dump();
  std::cout << (at.as_json ? response : "accepted the loss of " + shards + " shards\n");
}

std::string host_in_path(const node& at, const std::string& host) {
  return encode_url(host.empty() ? at.get("/v1/node").at("id").get<std::string>() : host);
}

void set_wakeups_paused(const node& at, const std::string& host, bool is_paused) {
  at.ask(is_paused ? "PUT" : "DELETE", "/v1/wakeups-paused/" + host_in_path(at, host));
}

std::string id_with_label(const json& entity) {
  const auto id = text_of(entity.at("id"));
  return entity.contains("label") ? id + (id.empty() ? "" : " ") + text_of(entity["label"]) : id;
}

void warn_of_missing_hosts(const json& response) {
  for (const auto& host : response.at("missing"))
    std::cerr << "gossipctl: host " << text_of(host.at("host"))
              << " is not included: " << text_of(host.at("reason")) << '\n';
}

} // namespace caf_gossip::tools
