#include "actors/entities/inbox/message_pages.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <span>
#include <string_view>
#include <utility>

#include "actors/entities/ids/id_text.hpp"
#include "actors/entities/inbox/entity_waits.hpp"
#include "actors/entities/inbox/open_contexts.hpp"
#include "actors/entities/serialization/reminder_codec.hpp"
#include "actors/entities/serialization/stored_messages.hpp"
#include "actors/entities/serialization/stored_value.hpp"
#include "actors/stores/deletion_markers.hpp"
#include "actors/stores/renamed_types.hpp"
#include "actors/stores/stored_tokens.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/call_queue_key.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/feed/event_format.hpp"
#include "caf_gossip/entities/request_format.hpp"
#include "caf_gossip/entities/services/call_queue.hpp"
#include "caf_gossip/entities/services/pause_lease.hpp"
#include "caf_gossip/entities/turn/durable_calls.hpp"
#include "caf_gossip/entities/work_report.hpp"

namespace caf_gossip::detail {

namespace {

// A cursor is "POSITION.KEY" among the messages, and "r" or "r.KEY" among the reminders. The key
// is in hexadecimal. "o" replaces "r" once an entity has had an open request. Only then does the
// search for contexts follow, with "c" and a `context_cursor`.
constexpr std::string_view reminder_cursor = "r";
constexpr std::string_view open_request_cursor = "o";
constexpr std::string_view context_cursor_prefix = "c";
constexpr const char* later_record_label = "(in a record of a later release)";

std::string message_cursor(const inbox_position& after) {
  return std::to_string(after.position) + '.' + key_to_hex(after.key);
}

tl::unexpected<error> invalid_message_cursor() {
  return fail(errc::invalid_argument,
              "invalid cursor; expected the cursor from the previous page of the same query");
}

std::optional<std::string> key_in_cursor(std::string_view rest) {
  return rest.starts_with('.') ? key_from_hex(rest.substr(1)) : std::nullopt;
}

std::optional<inbox_position> parse_message_cursor(std::string_view cursor) {
  std::int64_t position = 0;
  const auto parsed = std::from_chars(cursor.data(), cursor.data() + cursor.size(), position);
  auto key = key_in_cursor({parsed.ptr, cursor.data() + cursor.size()});
  if (parsed.ec != std::errc{} || !key)
    return std::nullopt;
  return inbox_position{std::move(*key), position};
}

std::string message_type_text(const expected<std::vector<std::string>>& names) {
  if (!names || names->empty())
    return names ? "(empty)" : "(unreadable)";
  std::string text;
  for (const auto& name : *names)
    text.append(text.empty() ? "" : ",").append(name);
  return without_controls(text);
}

bool has_message_type(const inbox_row& row, const std::string& filter) {
  const auto labels = durable_type_names(row.payload);
  return message_type_text(labels) == filter || (labels && matches_labels(filter, *labels));
}

/// A store reports a missing privilege as `invalid_argument`, which would blame the query.
error as_store_error(error failure) {
  if (failure.code == errc::invalid_argument)
    failure.code = errc::invalid_state;
  return failure;
}

expected<void> validate_query(const message_query& query) {
  if (query.page_size < 1 || query.page_size > message_query::page_size_max)
    return fail(errc::invalid_argument,
                "the page size must be 1 to " + std::to_string(message_query::page_size_max));
  if (query.position && *query.position < 1)
    return fail(errc::invalid_argument, "the position must be positive");
  if (query.position && !query.id)
    return fail(errc::invalid_argument, "a position requires the id of the receiver");
  if (query.position && !query.cursor.empty())
    return fail(errc::invalid_argument, "a position selects one message, so it takes no cursor");
  if (!query.selects_parked && !query.selects_waiting)
    return fail(errc::invalid_argument, "set selects_parked, selects_waiting or both");
  return {};
}

/// Otherwise its caller would wait forever.
void refuse_if_request(inbox_edit& edit, const error& reason) {
  auto& payload = edit.row.payload;
  if (rules_of(payload).on_removal != removal_action::refuse)
    return;
  const auto report = decode_work_report(payload);
  const auto request =
      decode_request(report && report->work.is_payload ? report->work.message : payload);
  if (!request)
    return;
  // The entity itself knows whether an interrupted request still lacks its response.
  payload =
      report ? encode_dismissal(request->number) : response_to(payload, encode_refusal(reason));
  edit.change = inbox_edit::action::send_back;
}

void count_edit(message_changes& changes, const inbox_edit& edit, inbox_operation operation) {
  // By `inbox_edit::action`.
  constexpr std::array counters{&message_changes::retried, &message_changes::discarded,
                                &message_changes::returned, &message_changes::parked};
  if (edit.goes_back() && operation != inbox_operation::delete_and_return)
    ++changes.discarded;
  else
    ++(changes.*counters.at(static_cast<std::size_t>(edit.change)));
  if (edit.goes_back() && is_response(edit.row.payload))
    ++changes.refused_requests;
  if (inbox_request{operation}.is_deletion() && is_work_report(edit.row.payload))
    ++changes.discarded_reports;
}

} // namespace

message_pages::message_pages(caf::actor_system& sys, transactional_store& store,
                             std::shared_ptr<inbox_admin> inboxes, inbox_request request)
    : system_(sys), store_(store), inboxes_(std::move(inboxes)), request_(std::move(request)) {}

expected<void> message_pages::execute() {
  const auto key =
      validate_query(query_).and_then([this] { return require_known_type(); }).and_then([this] {
        return selected_key();
      });
  if (!key)
    return tl::unexpected<error>{key.error()};
  if (const auto& cursor = query_.cursor; request_.operation == inbox_operation::count_types) {
    if (cursor.starts_with(reminder_cursor) || cursor.starts_with(open_request_cursor))
      return count_reminders(*key);
    if (cursor.starts_with(context_cursor_prefix))
      return count_contexts();
  }
  if (request_.operation == inbox_operation::describe_waits && *key)
    return list_waits(**key);
  auto rows = select(*key);
  if (!rows)
    return tl::unexpected<error>{rows.error()};
  switch (request_.operation) {
    case inbox_operation::list:
      return list(*rows);
    case inbox_operation::count_types:
      count_messages(*rows);
      return {};
    case inbox_operation::retry:
      // A retry of all calls ends a pause here, because the owner may be migrating or gone.
      if (query_.type.starts_with(service_type_prefix) && !query_.position)
        if (auto ended = store_.release_lease(pause_lease_of(query_.type), pause_holder); !ended)
          return ended.map_error(as_store_error);
      return change(std::move(*rows), inbox_edit::action::retry);
    case inbox_operation::discard:
      if (*key) // Ends the hold of an earlier discard, even if its message has gone since.
        changed_keys_.insert(**key);
      return change(std::move(*rows), inbox_edit::action::discard);
    case inbox_operation::describe_waits:
    case inbox_operation::delete_and_return:
    case inbox_operation::delete_and_discard:
      break;
  }
  return fail(errc::wrong_protocol, "this host does not support the operation; upgrade it");
}

// -- selection ------------------------------------------------------------------------------------

expected<std::string> message_pages::key_type_of(const std::string& type) {
  if (const auto known = key_types_.find(type); known != key_types_.end())
    return known->second;
  return store_.load_key_type(type).map([&](const std::optional<std::string>& found) {
    return key_types_[type] = found.value_or("");
  });
}

expected<void> message_pages::require_known_type() {
  if (request_.store_of == query_.type)
    return {};
  return key_type_of(query_.type).and_then([this](const std::string& key_type) {
    return inboxes_->read({.type = query_.type, .examined_max = 1})
        .map_error(as_store_error)
        .and_then([&](const auto& found) -> expected<void> {
          if ((key_type.empty() || key_type.starts_with(renamed_prefix)) && found.rows.empty())
            return fail(errc::actor_not_found, "the entity type is not in the database");
          return {};
        });
  });
}

expected<std::optional<std::string>> message_pages::selected_key() {
  if (!query_.id)
    return std::nullopt;
  return key_type_of(query_.type)
      .and_then(
          [this](const std::string& key_type) { return parse_entity_id(key_type, *query_.id); })
      .map([](std::string key) { return std::optional{std::move(key)}; });
}

expected<std::vector<inbox_row>> message_pages::select(const std::optional<std::string>& key) {
  inbox_range range{
      query_.type, {}, key.has_value(), query_.selects_parked, query_.selects_waiting};
  range.limits.messages = query_.page_size;
  if (query_.position) {
    range.after = {*key, *query_.position - 1};
    range.examined_max = 1;
  } else if (!query_.cursor.empty()) {
    range.after = parse_message_cursor(query_.cursor);
    if (!range.after || (key && range.after->key != *key))
      return invalid_message_cursor();
  } else if (key) {
    range.after = inbox_position{*key};
  }
  return inboxes_->read(range).map_error(as_store_error).map([this](inbox_rows page) {
    if (page.next && !query_.position)
      response_.changes.next = message_cursor(*page.next);
    std::erase_if(page.rows, [this](const inbox_row& row) {
      return row.id.position != query_.position.value_or(row.id.position)
             || (!query_.message_type.empty() && !has_message_type(row, query_.message_type));
    });
    return std::move(page.rows);
  });
}

// -- listings -------------------------------------------------------------------------------------

expected<void> message_pages::list(const std::vector<inbox_row>& rows) {
  std::size_t bytes = 0;
  for (const auto& row : rows) {
    for (const auto* type : {&query_.type, &row.sender.type})
      if (const auto loaded = key_type_of(*type); !loaded)
        return tl::unexpected<error>{loaded.error()};
    auto& message = response_.messages.emplace_back(listed_message{
        format_entity_id(key_types_[query_.type], row.key), row.id.position, row.sender.type,
        format_entity_id(key_types_[row.sender.type], row.sender.key),
        message_type_text(durable_type_names(row.payload)), row.is_parked, is_returned(row.payload),
        row.age_ms, row.attempts, row.last_error, row.payload.size()});
    if (row.key == call_queue_key() && is_request(row.payload))
      message.idempotency_key = key_of_call(row.id, row.sender);
    message.kind =
        kind_of(row.payload) == message_kind::report ? "report" : durable_kind(row.payload);
    if (const auto request = decode_request(row.payload))
      message.context = reminder_to_json(system_, request->context).value_or("");
    if (auto content = durable_to_json(system_, row.payload); !content)
      message.content_problem = content.error().text;
    else if (content->size() > listed_bytes_max && !query_.position)
      message.content_problem = "too large for a list; select the message by its position";
    else
      message.content = std::move(*content);
    bytes += message.id.size() + message.sender_id.size() + message.message_type.size()
             + message.last_error.size() + message.content.size() + message.content_problem.size()
             + message.context.size();
    if (bytes > listed_bytes_max && &row != &rows.back()) {
      response_.changes.next = message_cursor({row.key, row.id.position});
      break;
    }
  }
  return {};
}

expected<void> message_pages::list_waits(const std::string& key) {
  const auto print_id = [this](const row_id& peer) {
    return format_entity_id(key_type_of(peer.type).value_or(""), peer.key);
  };
  return store_.load_rows(query_.type, std::span{&key, 1}).and_then([&](const auto& rows) {
    return decode_record(rows.front().state).and_then([&](const entity_record& record) {
      return load_tokens(store_, {query_.type, key}, record.calls).map([&](const auto& tokens) {
        response_.waits = describe_waits(record.calls, tokens, print_id);
      });
    });
  });
}

message_type_count& message_pages::count_of(const std::string& message_type) {
  auto& types = response_.types;
  const auto known = std::ranges::find(types, message_type, &message_type_count::message_type);
  return known != types.end() ? *known : types.emplace_back(message_type_count{message_type});
}

void message_pages::count_messages(const std::vector<inbox_row>& rows) {
  for (const auto& row : rows) {
    auto& count = count_of(message_type_text(durable_type_names(row.payload)));
    ++(row.is_parked ? count.parked : count.waiting);
  }
  if (response_.changes.next.empty())
    response_.changes.next = reminder_cursor;
}

// It walks the keys, because a periodic reminder keeps moving in the index of wake times.
expected<void> message_pages::count_reminders(const std::optional<std::string>& key) {
  const auto after = key_in_cursor(std::string_view{query_.cursor}.substr(reminder_cursor.size()));
  if (!after && query_.cursor != reminder_cursor)
    return invalid_message_cursor();
  bool has_open_requests = query_.cursor.starts_with(open_request_cursor);
  const auto keys = key ? std::vector{*key} : store_.list_keys(query_.type, after, states_per_page);
  if (!keys || keys->empty()) {
    if (has_open_requests)
      response_.changes.next = std::string{context_cursor_prefix} + context_cursor{}.encode();
    return keys.map([](const auto&) {});
  }
  return store_.load_rows(query_.type, *keys).map([&](const std::vector<stored_state>& rows) {
    for (const auto& row : rows) {
      const auto record = decode_record(row.state);
      has_open_requests |= !record || record->calls.request_count > 0;
      if (!record) {
        ++count_of(later_record_label).reminders;
        continue;
      }
      for (const auto& reminder : record->reminders)
        ++count_of(message_type_text(reminder_type_names(reminder.message))).reminders;
    }
    if (!key)
      response_.changes.next =
          std::string{has_open_requests ? open_request_cursor : reminder_cursor} + '.'
          + key_to_hex(keys->back());
  });
}

// A context counts as the response that it will come back with, whose other values are unknown yet.
expected<void> message_pages::count_contexts() {
  const auto cursor =
      context_cursor::decode(std::string_view{query_.cursor}.substr(context_cursor_prefix.size()));
  if (!cursor || query_.id)
    return invalid_message_cursor();
  return open_contexts{store_, *inboxes_, query_.type}
      .read(*cursor)
      .map_error(as_store_error)
      .map([this](const context_page& page) {
        for (const auto& context : page.contexts)
          ++count_of(message_type_text(reminder_type_names(context)) + ",(response)").waiting;
        if (page.unreadable_records > 0)
          count_of(later_record_label).waiting += page.unreadable_records;
        if (page.next)
          response_.changes.next = std::string{context_cursor_prefix} + page.next->encode();
      });
}

// -- changes --------------------------------------------------------------------------------------

expected<void> message_pages::change(std::vector<inbox_row> rows, inbox_edit::action action) {
  // A report never runs. Without a last error, an earlier release has parked it like poison.
  if (action == inbox_edit::action::retry)
    std::erase_if(
        rows, [](const inbox_row& row) { return is_work_report(row.payload) && row.has_failed(); });
  // A call without an error has no backoff to end, and its mark may be the only trace of an
  // attempt.
  if (action == inbox_edit::action::retry && query_.type.starts_with(service_type_prefix))
    if (const auto count = std::erase_if(rows, [](const inbox_row& row) {
          return row.age_ms && !row.is_parked && !row.has_failed();
        })) {
      response_.changes.retried += count;
      changed_keys_.insert(call_queue_key());
    }
  // Only a retry that names an entity may create it, or give it a withheld refusal.
  if (action == inbox_edit::action::retry && !query_.id) {
    std::set<row_id> receivers;
    std::set<row_id> presumed;
    for (const auto& row : rows) {
      if (rules_of(row.payload).on_bulk_retry == bulk_retry::unless_deleted)
        receivers.insert({query_.type, row.key});
      if (is_deferred_return(row.payload))
        presumed.insert({query_.type, row.key});
    }
    const auto deleted = find_deleted(store_, receivers, presumed).map_error(as_store_error);
    if (!deleted)
      return tl::unexpected<error>{deleted.error()};
    std::erase_if(rows, [&](const inbox_row& row) {
      const auto rule = rules_of(row.payload).on_bulk_retry;
      return rule == bulk_retry::never
             || (rule == bulk_retry::unless_deleted && deleted->contains({query_.type, row.key}));
    });
  }
  std::vector<inbox_edit> edits;
  edits.reserve(rows.size());
  const bool is_discard = action == inbox_edit::action::discard;
  for (auto& row : rows) {
    const bool needs_parked = is_discard ? row.is_parked : !query_.selects_waiting;
    edits.push_back({std::move(row), action, needs_parked});
    if (is_discard)
      refuse_if_request(edits.back(),
                        {errc::application_error, query_.reason.empty()
                                                      ? "an operator has discarded the request"
                                                      : query_.reason});
  }
  const bool is_hosted = request_.store_of == query_.type;
  if (!is_discard || !is_hosted || std::ranges::all_of(edits, &inbox_edit::needs_parked))
    return apply(edits);
  deferred_ = std::move(edits);
  return {};
}

expected<bool> message_pages::clear_inbox(const std::string& key, bool is_deleted,
                                          std::int64_t kept_position) {
  auto page = inboxes_->read({query_.type, inbox_position{key}, true});
  if (page) {
    std::erase_if(page->rows,
                  [&](const inbox_row& row) { return row.id.position == kept_position; });
    if (page->rows.empty() && page->next) // The kept message has filled the page.
      page = inboxes_->read({query_.type, page->next, true});
  }
  if (!page && page.error().code == errc::invalid_argument)
    return false; // A role without privileges on the inbox receives no messages.
  if (!page || page->rows.empty())
    return page.map([](const inbox_rows&) { return false; });
  // After the read: a message that the new entity sends itself commits with that entity's state.
  if (is_deleted)
    if (const auto rows = store_.load_rows(query_.type, std::span{&key, 1});
        !rows || !rows->front().state.empty())
      return rows.map([](const auto&) { return false; });
  std::vector<inbox_edit> edits;
  edits.reserve(page->rows.size());
  for (auto& row : page->rows) {
    const bool is_from_other = row.sender != row_id{query_.type, key};
    const bool goes_back = request_.operation == inbox_operation::delete_and_return && is_from_other
                           && rules_of(row.payload).on_removal == removal_action::return_to_sender;
    if (goes_back && !row.payload.empty())
      row.payload = as_returned(std::move(row.payload));
    edits.push_back(
        {std::move(row), goes_back ? inbox_edit::action::send_back : inbox_edit::action::discard});
    if (is_from_other)
      refuse_if_request(edits.back(), deleted_receiver_error());
  }
  return park_for_deleted_senders(edits).and_then([&] { return apply(edits); }).map([&] {
    return page->next.has_value();
  });
}

expected<void> message_pages::mark_deleted(const std::string& key) {
  auto added = inboxes_->add_marker({query_.type, key});
  if (!added && added.error().code == errc::invalid_argument)
    return {}; // A role without privileges on the inbox sends no messages.
  return added;
}

/// Their owners would park these messages too, but the operator would not see the count.
expected<void> message_pages::park_for_deleted_senders(std::vector<inbox_edit>& edits) {
  std::set<row_id> senders;
  for (const auto& edit : edits)
    if (edit.goes_back() && is_returned(edit.row.payload))
      senders.insert(edit.row.sender);
  return find_deleted(store_, senders).map([&](const std::set<row_id>& deleted) {
    for (auto& edit : edits)
      if (edit.goes_back() && is_returned(edit.row.payload) && deleted.contains(edit.row.sender))
        edit.change = inbox_edit::action::park_at_sender;
  });
}

expected<void> message_pages::apply(const std::vector<inbox_edit>& edits) {
  if (edits.empty())
    return {};
  for (const auto& edit : edits)
    changed_keys_.insert(edit.row.key);
  return inboxes_->edit(query_.type, edits)
      .map_error(as_store_error)
      .map([&](const std::vector<bool>& is_applied) {
        for (std::size_t index = 0; index < edits.size(); ++index)
          if (is_applied[index])
            count_edit(response_.changes, edits[index], request_.operation);
      });
}

} // namespace caf_gossip::detail
