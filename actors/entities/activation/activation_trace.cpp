#include "actors/entities/activation/activation_trace.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <cstddef>
#include <variant>

#include "actors/entities/activation/entity_activation.hpp"
#include "actors/entities/activation/response_path.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/region/traced_envelope.hpp"
#include "actors/entities/tracing/trace_data.hpp"
#include "caf_gossip/entities/turn/reminder_rules.hpp"
#include "seam/entities/entity_envelope.hpp"

namespace caf_gossip {

caf::actor_system& activation_trace::system() const {
  return activation_.region().system();
}

activation_trace::tables& activation_trace::edit_tables() {
  if (!tables_)
    tables_ = std::make_unique<tables>();
  return *tables_;
}

// -- the start ------------------------------------------------------------------------------------

void activation_trace::set_cause(const trace_context& parent, time_point arrival) {
  if (parent)
    edit_tables().load = {system(), parent, arrival};
}

void activation_trace::run_factory(caf::scheduled_actor& self,
                                   const std::function<void()>& factory) {
  if (!tables_ || !tables_->load.context())
    return factory();
  const auto span = std::exchange(tables_->load, {});
  describe_entity_span(span, "load", activation_.region(), activation_.key());
  const detail::trace_scope scope{span.context()};
  factory();
  add_continuations(self, 0, span.context());
  span.finish();
}

void activation_trace::fail_load(const error& failure) {
  const auto span = tables_ ? std::exchange(tables_->load, {}) : entity_span{};
  describe_entity_span(span, "load", activation_.region(), activation_.key());
  span.fail(failure);
  span.finish();
}

// -- inputs ---------------------------------------------------------------------------------------

activation_trace::turn_guard activation_trace::begin_turn(caf::scheduled_actor& self,
                                                          const caf::mailbox_element& element,
                                                          const detail::activation_input& input,
                                                          const entity_envelope* envelope) {
  using enum detail::input_kind;
  if (input.kind == request && envelope->trace) {
    open_turn(self, "handler", {system(), envelope->trace});
    turn_->kind = span_kind::server;
    turn_->wait = {system(), envelope->trace, envelope->arrival};
  } else if (input.kind == durable || input.kind == suspect) {
    begin_durable(self, *element.content().get_as<durable_signal>(0).message);
  } else if (input.kind == response && tables_) {
    begin_continuation(self, input.request);
  }
  return {*this, self};
}

void activation_trace::open_turn(caf::scheduled_actor& self, const char* operation,
                                 entity_span span) {
  assert(!turn_);
  turn_ = std::make_unique<traced_turn>(operation, std::move(span));
  turn_->begun = activation_.region().now();
  turn_->last_request = actor_control::checkpoint_of(self).last_request;
}

void activation_trace::begin_durable(caf::scheduled_actor& self, const inbox_message& message) {
  const auto sender = detail::decode_context(message.context);
  if (!sender)
    return;
  auto next_hop = detail::trace_data::of(sender);
  open_turn(self, "handler",
            next_hop.durable_hops++ < durable_hops_max
                ? entity_span{system(), next_hop.to_context()}
                : entity_span::root(system(), sender));
  turn_->kind = span_kind::consumer;
  turn_->span.set_attribute("caf.attempts", std::int64_t{message.attempts} + 1);
  if (message.sent_at == 0)
    return;
  const auto age = activation_.region().time_of_day() - std::chrono::milliseconds{message.sent_at};
  turn_->wait = {system(), sender, turn_->begun - std::max(age, duration::zero())};
}

void activation_trace::begin_continuation(caf::scheduled_actor& self,
                                          detail::request_number request) {
  const auto found = tables_->continuations.find(request);
  if (found == tables_->continuations.end())
    return;
  if (actor_control::has_continuation(self, [&](auto pending) { return pending == request; })) {
    open_turn(self, "continuation", {system(), found->second});
    turn_->continued = request;
  } else {
    tables_->continuations.erase(found);
  }
}

void activation_trace::begin_reminder(caf::scheduled_actor& self, const std::string& name) {
  const bool has_link = tables_ && tables_->reminders.contains(name);
  if (auto span =
          entity_span::root(system(), has_link ? tables_->reminders.at(name) : trace_context{});
      span.context())
    open_turn(self, "reminder", std::move(span));
}

void activation_trace::note_reminder_set(const std::string& name) {
  if (turn_)
    turn_->set_reminders[name] = turn_->span.context();
  else if (tables_)
    tables_->reminders.erase(name);
}

// -- the end of a turn ----------------------------------------------------------------------------

void activation_trace::fail(const error& failure, bool is_exception) {
  if (turn_)
    turn_->span.fail(failure, is_exception);
}

void activation_trace::describe_turn(const compat::message_signature& signature) {
  auto& region = activation_.region();
  turn_->is_consumed = true;
  describe_entity_span(turn_->wait, turn_->kind == span_kind::consumer ? "inbox" : "mailbox",
                       region, activation_.key());
  turn_->wait.finish(turn_->begun);
  describe_entity_span(turn_->span, turn_->operation, region, activation_.key(), turn_->kind);
  if (turn_->span.is_recording())
    turn_->span.append_to_name(compat::to_text(system(), signature));
}

void activation_trace::finish_turn(turn_result& result) {
  if (!turn_->is_consumed)
    return;
  const auto& config = activation_.region().config();
  // For any other result, an output would cost a query.
  const bool has_commit = (config.is_write_through() || config.waits_for_replicas())
                          && (!result.outputs.empty()
                              || !std::holds_alternative<record_change::unchanged>(result.record));
  if (result.failure)
    turn_->span.fail(*result.failure);
  else
    commit_links();
  if (!result.failure && has_commit) { // Also unsampled, for the log line of a refusal.
    auto output = std::make_unique<held_response>(nullptr, nullptr);
    output->commit_span = std::make_unique<entity_span>(turn_->span.child("commit"));
    result.outputs.insert(result.outputs.begin(), {std::move(output)});
  }
  turn_->span.finish();
}

void activation_trace::commit_links() {
  if (turn_->set_reminders.empty())
    return;
  auto& links = edit_tables().reminders;
  for (auto& [name, context] : turn_->set_reminders)
    links[name] = std::move(context);
  if (const auto& header = activation_.turn().header(); links.size() > 2 * header.reminders.size())
    std::erase_if(links,
                  [&](const auto& link) { return find_reminder(header, link.first) == nullptr; });
}

void activation_trace::close_turn(caf::scheduled_actor& self) {
  const auto turn = std::move(turn_);
  if (turn->is_consumed && tables_)
    tables_->continuations.erase(turn->continued);
  add_continuations(self, turn->last_request, turn->span.context());
}

void activation_trace::add_continuations(caf::scheduled_actor& self,
                                         detail::request_number last_request,
                                         const trace_context& context) {
  if (actor_control::checkpoint_of(self).last_request == last_request)
    return;
  const auto for_each_pending = [&](const auto& visit) {
    (void)actor_control::has_continuation(self, [&](detail::request_number request) {
      visit(request);
      return false;
    });
  };
  auto& contexts = edit_tables().continuations;
  std::size_t pending = 0;
  for_each_pending([&](auto request) {
    ++pending;
    if (request > last_request)
      contexts.emplace(request, context);
  });
  // A dropped continuation may never get its response.
  if (contexts.size() > 2 * pending) {
    auto previous = std::exchange(contexts, {});
    for_each_pending([&](auto request) { contexts.insert(previous.extract(request)); });
  }
}

} // namespace caf_gossip
