// Trace contexts and spans on every path between entities, through the public test kit.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <stdexcept>
#include <string>
#include <tuple>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/entities/messages/type_ids.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/links/peer_connection.hpp"
#include "caf_gossip/durable_requests.hpp"
#include "caf_gossip/entity_ref.hpp"
#include "caf_gossip/reminders.hpp"
#include "caf_gossip/service.hpp"
#include "caf_gossip/test_kit.hpp"
#include "caf_gossip/tracing.hpp"
#include "seam/sending.hpp"
#include "test_seam/inspection.hpp"
#include "tests/actors/entities/republish_gate.hpp"

using namespace caf_gossip;
using namespace std::chrono_literals;
using namespace std::string_literals;

namespace {

using step_actor = caf::stateful_actor<reply_token<int>>;
using step_entity = participant<reply_token<int>, int>;
using step_function = std::function<void(step_actor*, int)>;

caf::actor items_of(step_actor* self) {
  return cluster::of(self->system()).entities<int>("item").value();
}

caf::actor payment_of(step_actor* self) {
  return transaction(cluster::of(self->system()), "pay").value();
}

/// A message names a step and an order. Each step checks that it runs in its order's context.
struct traced_shop {
  void check(const std::string& step, int order, const trace_context& context = current_context()) {
    ++runs[step];
    if (const auto& root = roots[order]; context.trace_id() != root.trace_id()
                                         || context.baggage() != root.baggage()
                                         || context.tracestate() != root.tracestate())
      strays += step + " of " + std::to_string(order) + ";";
  }

  int run(step_actor* self, const std::string& step, int order) {
    check(step, order);
    if (steps.contains(step))
      steps.at(step)(self, order);
    return order;
  }

  caf::behavior make_item(step_actor* self, int id) {
    if (factory)
      factory(self, id);
    return {[=, this](const std::string& step, int order) -> caf::result<int> {
              run(self, step, order);
              if (step == "defer")
                return compat::state_of(self).defer(self);
              if (step == "refuse")
                return to_caf(refused{"sold out"});
              return order;
            },
            [this](returned, int, const std::string&, int order) { check("returned", order); },
            [this](bool) { fired.push_back(current_context()); }};
  }

  void host(cluster& node, const host_setup::store_ptr& store) {
    const auto make = [this](step_actor* self, int id) { return make_item(self, id); };
    const auto hosted = node.entities<int>("item", make,
                                           {.store = store,
                                            .restart_on_exception = false,
                                            .mailbox_max = mailbox_max,
                                            .events = has_feed})
                            .value();
    const auto pay = [this, hosted](const step_entity& payer, int order) {
      check("pay", order);
      (void)send_durable(payer, hosted, -3, "paid"s, order);
      return order;
    };
    const auto charge = [this](const std::string&, int order) {
      check("charge", order);
      return order;
    };
    if (has_payment)
      BOOST_REQUIRE(transaction(node, "pay", pay, hosted));
    BOOST_REQUIRE(service(node, "card", charge, {.store = store}));
  }

  host_setup setup() {
    return [this](cluster& node, const host_setup::store_ptr& store) { host(node, store); };
  }

  trace_context begin(test_cluster& nodes, int order, const std::string& flags = "01") {
    const auto parent =
        "00-" + std::string(28, 'a') + std::to_string(1000 + order) + "-00000000000000a1-" + flags;
    return roots[order] = trace_span{nodes.node(),
                                     "order",
                                     {parent, "vendor=1", "order=" + std::to_string(order)}}
                              .context();
  }

  static caf::actor items(test_cluster& nodes) { return nodes.entities<int>("item"); }

  /// Makes a plain request, and continues with the step `next`, also after an error.
  void ask(step_actor* self, int id, const std::string& step, int order, const std::string& next) {
    compat::request(self, items_of(self), 5s, id, step, order)
        .then([=, this](int) { run(self, next, order); },
              [=, this](const caf::error&) { run(self, next, order); });
  }

  /// Its steps survive crashes. The last step is "done".
  void add_saga() {
    steps["saga"] = [](step_actor* self, int order) {
      compat::tell(once(items_of(self)), -1, "nested"s, order);
      (void)request_durable(self, items_of(self), std::tuple{"reserved"s}, -2, "reserve"s, order);
    };
    steps["reserved"] = [](step_actor* self, int order) {
      const auto card = service(cluster::of(self->system()), "card").value();
      (void)request_durable(self, card, std::tuple{"charged"s}, order);
    };
    steps["charged"] = [](step_actor* self, int order) {
      (void)request_durable(self, payment_of(self), std::tuple{"done"s}, -4, order);
    };
  }

  std::size_t mailbox_max = 1000;
  bool has_feed = false;
  bool has_payment = true;
  std::map<std::string, step_function> steps;
  step_function factory;
  /// By order. Other orders are untraced.
  std::map<int, trace_context> roots;
  std::map<std::string, int> runs;
  /// The steps that ran in a wrong context.
  std::string strays;
  std::vector<trace_context> fired;
};

/// Writes the operations below `parent` as a sorted tree, with "!" for a failure.
std::string tree_of(const std::vector<span_record>& spans, const trace_context& parent,
                    const std::set<std::string>& omitted = {}) {
  std::multiset<std::string> children;
  for (const auto& span : spans)
    if (const auto operation = span.name.substr(0, span.name.find(' '));
        span.parent_span_id == parent.span_id() && !omitted.contains(operation))
      children.insert(operation + (span.error ? "!" : "") + tree_of(spans, span.context, omitted));
  std::string text;
  for (const auto& child : children)
    text += (text.empty() ? "(" : " ") + child;
  return text.empty() ? "" : text + ")";
}

span_record last_span(test_cluster& nodes, const std::string& prefix) {
  auto spans = nodes.spans();
  std::erase_if(spans, [&](const auto& span) { return !span.name.starts_with(prefix); });
  BOOST_TEST_REQUIRE(!spans.empty(), prefix);
  return spans.back();
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(trace_propagation, traced_shop)

BOOST_AUTO_TEST_CASE(each_of_200_concurrent_orders_has_all_its_spans_and_no_others) {
  add_saga();
  steps["place"] = [this](step_actor* self, int order) { ask(self, -1, "price", order, "priced"); };
  steps["priced"] = [this](step_actor* self, int order) {
    when_durable(self).await([=, this] { run(self, "saga", order); });
  };
  test_cluster nodes{setup()};
  for (int order = 0; order < 200; ++order) {
    const auto keyed = once(items(nodes));
    (void)nodes.request(order % 2 == 0 ? traced(keyed, begin(nodes, order)) : keyed, order % 7,
                        "place"s, order);
  }
  BOOST_REQUIRE(nodes.advance_until([&] { return runs["done"] + runs["paid"] == 400; }));
  nodes.advance(1s);
  BOOST_TEST(strays == "");
  const auto transaction =
      "call(transaction(commit handler(commit) inbox loans run(handler(commit) inbox)))"s;
  const auto saga = "call(handler(commit) mailbox) commit handler(commit handler(" + transaction
                    + " commit) inbox service) handler(commit) inbox inbox";
  std::map<std::string, std::vector<span_record>> traces;
  for (const auto& span : nodes.spans())
    if (!span.name.starts_with("load"))
      traces[span.context.trace_id()].push_back(span);
  BOOST_TEST(traces.size() == 100U);
  for (int order = 0; order < 200; order += 2) {
    const auto& spans = traces[roots[order].trace_id()];
    BOOST_TEST_REQUIRE(tree_of(spans, roots[order])
                       == "(call(handler(commit continuation(commit continuation(" + saga
                              + ")) handler(commit) mailbox) mailbox))");
    BOOST_TEST_REQUIRE(spans.size() == 37U);
  }
}

BOOST_AUTO_TEST_CASE(after_a_crash_the_remaining_steps_keep_their_trace) {
  add_saga();
  const auto test = [this](test_cluster& nodes) {
    runs.clear();
    nodes.call(traced(once(items(nodes)), begin(nodes, 1)), 1, "saga"s, 1);
    nodes.end_faults(0s);
    BOOST_TEST(
        nodes.advance_until([&] { return runs["done"] * runs["paid"] * runs["nested"] > 0; }));
    require_equal("the stray steps", strays, "");
  };
  BOOST_TEST(crash_after_each_step(setup(), test, {.hosts = 1, .strict = false}, {.stride = 2}).runs
             > 5U);
}

BOOST_AUTO_TEST_CASE(replies_and_returns_continue_the_trace_of_their_request) {
  steps["ask"] = [](step_actor* self, int order) {
    (void)request_durable(self, items_of(self), std::tuple{"done"s}, order, "defer"s, order);
    (void)send_durable(self, items_of(self), order, "refuse"s, order);
  };
  steps["reply"] = [](step_actor* self, int order) {
    BOOST_CHECK(compat::state_of(self).reply(self, order - 10));
  };
  test_cluster nodes{setup(), {.hosts = 1}};
  nodes.call(traced(items(nodes), begin(nodes, 1)), 0, "ask"s, 1);
  nodes.call(items(nodes), 0, "ask"s, 2);
  BOOST_REQUIRE(nodes.advance_until([&] { return runs["returned"] == 2; }));
  nodes.restart_all();
  for (const int id : {1, 2})
    nodes.call(traced(items(nodes), begin(nodes, id + 10)), id, "reply"s, id + 10);
  BOOST_TEST(nodes.advance_until([&] { return runs["done"] == 2; }));
  BOOST_TEST(strays == "");
}

BOOST_AUTO_TEST_CASE(a_rollback_is_an_error_and_leaves_no_continuation_or_link) {
  steps["remind"] = [](step_actor* self, int) { set_reminder(self, "check", 2s, true); };
  steps["throw"] = [this](step_actor* self, int order) {
    run(self, "remind", order);
    ask(self, 2, "price", order, "priced");
    (void)send_durable(self, items_of(self), 2, "lost"s, order);
    throw std::runtime_error{"no stock"};
  };
  test_cluster nodes{setup(), {.hosts = 1}};
  nodes.call(traced(items(nodes), begin(nodes, 1)), 1, "remind"s, 1);
  const auto setter = last_span(nodes, "handler item").context;
  BOOST_CHECK(nodes.request(traced(once(items(nodes)), begin(nodes, 2)), 1, "throw"s, 2).error());
  nodes.call(items(nodes), 1, "read"s, 3);
  nodes.advance(6s);
  BOOST_TEST(tree_of(nodes.spans(), roots[2])
             == "(call!(handler!(handler(commit) load mailbox) mailbox))");
  BOOST_TEST(last_span(nodes, "call item").error.value() == "entity_failed");
  BOOST_TEST(std::ranges::count_if(
                 nodes.spans(),
                 [](const auto& span) { return span.error.value_or("").ends_with("no stock"); })
             == 1);
  const auto reminder = last_span(nodes, "reminder item");
  BOOST_TEST(reminder.link.span_id() == setter.span_id());
  BOOST_TEST((reminder.parent_span_id.empty() && reminder.context.trace_id() != setter.trace_id()));
  BOOST_TEST(fired.at(0).span_id() == reminder.context.span_id());
  BOOST_TEST(fired.at(0).baggage() == "order=1");
  nodes.call(items(nodes), 1, "remind"s, 3);
  nodes.advance(3s);
  BOOST_CHECK(fired.at(1).baggage().empty() && !last_span(nodes, "reminder item").link);
  BOOST_TEST(strays == "");
}

BOOST_AUTO_TEST_CASE(handles_combine_in_any_order_and_a_key_ignores_the_context) {
  test_cluster nodes{setup(), {.hosts = 1}};
  const auto type = items(nodes);
  const auto other = begin(nodes, 2);
  const auto root = begin(nodes, 1);
  for (const auto& handle :
       {traced(entity_ref(type, 1), root), once(entity_ref(traced(type, root), 1)),
        once(traced(entity_ref(type, 1), root), "key"),
        traced(entity_ref(traced(type, other), 1), root)})
    nodes.call(handle, "step"s, 1);
  nodes.call(traced(once(type, "key"), other), 1, "step"s, 1);
  BOOST_TEST(runs["step"] == 4);
  for (const auto& context : {root, other})
    nodes.call(once(traced(nodes.transaction("pay"), context), "key"), 1, 1);
  BOOST_TEST(tree_of(nodes.spans(), other) == "(call(receipt) call(transaction))");
  BOOST_TEST(last_span(nodes, "transaction pay").attributes.contains("caf.stored_response"));
  BOOST_TEST(!last_span(nodes, "handler item").attributes.contains("caf.entity.id"));
  steps["switch"] = [&](step_actor* self, int) {
    const auto handle = traced(items_of(self), other);
    (void)send_durable(self, traced(handle, {}), 2, "done"s, 3);
    (void)request_durable(self, entity_ref(handle, 2), std::tuple{"done"s}, "step"s, 2);
    (void)request_durable(self, traced(payment_of(self), other), std::tuple{"done"s}, 2, 2);
  };
  nodes.call(traced(type, root), 1, "switch"s, 1);
  BOOST_TEST(nodes.advance_until([&] { return runs["done"] == 3; }));
  BOOST_TEST(strays == "");
  nodes.call(traced(type, {"malformed"}), 1, true);
  BOOST_TEST(tree_of(nodes.spans(), last_span(nodes, "traced").context)
             == "(handler(commit) mailbox)");
}

BOOST_AUTO_TEST_CASE(the_executor_does_not_see_the_context_of_its_thread) {
  struct constructed_by_executor : transient_state {
    bool has_seen_context = static_cast<bool>(current_context());
  };
  const auto make = [](caf::stateful_actor<constructed_by_executor>* self, int) -> caf::behavior {
    return {[self](int) { return compat::state_of(self).has_seen_context; }};
  };
  test_cluster nodes{setup(), {.hosts = 1}};
  const auto probes = nodes.node().entities<int>("probe", make, {.idle = 1s}).value();
  nodes.call(probes, 1, 0);
  nodes.advance(10s);
  BOOST_TEST(!nodes.call<bool>(traced(probes, begin(nodes, 1)), 1, 0));
}

BOOST_AUTO_TEST_CASE(baggage_travels_unsampled) {
  add_saga();
  test_cluster nodes{setup(), {.hosts = 1}};
  nodes.call(traced(items(nodes), begin(nodes, 1, "00")), 1, "saga"s, 1);
  BOOST_TEST(nodes.advance_until([&] { return runs["done"] == 1; }));
  BOOST_TEST(strays == "");
  BOOST_TEST(nodes.spans().empty());
}

BOOST_AUTO_TEST_CASE(buffered_and_migrating_messages_keep_their_contexts) {
  steps["block"] = [this](step_actor* self, int order) {
    compat::request(self, items_of(self), 2s, 100 + order, "defer"s, order)
        .await([](int) {}, [=, this](const caf::error&) { check("timeout", order); });
  };
  test_cluster nodes{setup()};
  std::vector<test_response<int>> responses;
  for (int order = 0; order < 40; ++order)
    responses.push_back(nodes.request<int>(traced(items(nodes), begin(nodes, order)), order % 8,
                                           order < 8 ? "block"s : "step"s, order));
  nodes.run();
  BOOST_REQUIRE(nodes.node("host-1").drain());
  for (int order = 40; order < 80; ++order) {
    responses.push_back(
        nodes.request<int>(traced(items(nodes), begin(nodes, order)), order % 8, "step"s, order));
    nodes.advance(30ms);
    if (order == 60)
      BOOST_REQUIRE(nodes.node("host-1").undrain());
  }
  nodes.advance(5s);
  for (const auto& response : responses)
    if (const auto order = response.value(); order >= 8)
      BOOST_TEST(tree_of(nodes.spans(roots[order]), roots[order], {"load"})
                 == "(handler(commit) mailbox)");
  BOOST_TEST(runs["timeout"] == 8);
  BOOST_TEST(strays == "");
}

BOOST_AUTO_TEST_CASE(unread_messages_reach_the_next_owner_with_their_contexts) {
  steps["block"] = [](step_actor* self, int order) {
    compat::request(self, items_of(self), 60min, 1, "unread"s, order)
        .await([](int) {}, [](const caf::error&) {});
  };
  test_cluster nodes{setup()};
  nodes.send(items(nodes), 1, "block"s, 1);
  nodes.advance(1s);
  nodes.send(traced(items(nodes), begin(nodes, 2)), 1, "step"s, 2);
  BOOST_REQUIRE(nodes.node(nodes.owner(items(nodes), 1)).drain());
  BOOST_TEST(nodes.advance_until([&] { return runs["step"] == 1; }, 2min));
  BOOST_TEST(strays == "");
}

BOOST_AUTO_TEST_CASE(spans_show_a_slow_load_a_slow_commit_and_a_full_mailbox) {
  factory = [this](step_actor* self, int id) {
    if (id == 1)
      ask(self, 2, "greet", 1, "greeted");
  };
  mailbox_max = 2;
  test_cluster nodes{setup(), {.hosts = 1}};
  const auto handle = traced(once(items(nodes)), begin(nodes, 1));
  for (const auto* operation : {"load", "commit"}) {
    nodes.fail_store();
    const auto response = nodes.request(handle, 1, "step"s, 1);
    nodes.advance(1s);
    nodes.heal_store();
    response.value();
    BOOST_TEST(std::ranges::any_of(nodes.spans(),
                                   [&](const auto& span) {
                                     return span.name.starts_with(operation)
                                            && span.end - span.start >= 1s;
                                   }),
               operation);
  }
  for (int count = 0; count < 3; ++count)
    (void)nodes.request(traced(items(nodes), begin(nodes, 2)), 3, "step"s, 2);
  BOOST_TEST(tree_of(nodes.spans(), roots[2]) == "(mailbox!)");
  BOOST_TEST(nodes.spans(roots[2]).at(3).error.value() == to_string(errc::limit_reached));
  BOOST_TEST((runs["greeted"] == 1 && strays.empty()), strays);
}

BOOST_AUTO_TEST_CASE(a_chain_of_durable_messages_continues_in_a_linked_trace_after_64_hops) {
  steps["hop"] = [this](step_actor* self, int order) {
    if (runs["hop"] < 66)
      (void)send_durable(self, items_of(self), 1, "hop"s, order);
  };
  test_cluster nodes{setup(), {.hosts = 1}};
  nodes.call(traced(items(nodes), begin(nodes, 1)), 1, "hop"s, 1);
  BOOST_REQUIRE(nodes.advance_until([&] { return runs["hop"] == 66; }));
  BOOST_TEST(strays == "hop of 1;");
  BOOST_TEST(last_span(nodes, "handler").link.trace_id() == roots[1].trace_id());
  BOOST_TEST(last_span(nodes, "handler").context.baggage() == "order=1");
}

BOOST_AUTO_TEST_CASE(an_actor_of_a_service_reads_the_context_of_each_attempt) {
  const auto make = [this](caf::event_based_actor* self, int) -> caf::behavior {
    return {[=, this](const std::string&, int order) -> caf::result<int> {
      check("mail", order, current_context(self));
      if (runs["mail"] == 1)
        return to_caf(error{errc::timeout, "busy"});
      return order;
    }};
  };
  steps["send"] = [](step_actor* self, int order) {
    const auto mail = service(cluster::of(self->system()), "mail").value();
    (void)request_durable(self, mail, std::tuple{"done"s}, order);
  };
  const auto add_mail = [&](cluster& node, const host_setup::store_ptr& store) {
    host(node, store);
    const auto spawn = [make](caf::actor_system& sys) { return sys.spawn(make, 0); };
    return service(node, "mail", spawn, {.store = store});
  };
  test_cluster nodes{add_mail, {.hosts = 1}};
  nodes.call(traced(items(nodes), begin(nodes, 1)), 1, "send"s, 1);
  nodes.call(items(nodes), 2, "send"s, 2);
  BOOST_REQUIRE(nodes.advance_until([&] { return runs["done"] == 2; }));
  BOOST_TEST(tree_of(nodes.spans(), roots[1], {"commit", "load", "mailbox"})
             == "(handler(handler inbox service service!))");
  for (const auto& span : nodes.spans())
    if (span.error)
      BOOST_TEST(*span.error == to_string(errc::timeout));
  BOOST_TEST(std::get<std::int64_t>(last_span(nodes, "service mail").attributes.at("caf.attempts"))
             == 2);
  BOOST_TEST(strays == "");
}

BOOST_AUTO_TEST_CASE(a_follower_handles_each_event_in_the_trace_of_its_turn) {
  has_feed = true;
  steps["sell"] = [](step_actor* self, int order) { (void)add_event(self, order); };
  const auto make = [this](step_actor*, int) -> caf::behavior {
    return {[this](int, int order) { check("follow", order); }};
  };
  const auto add_follower = [&](cluster& node, const host_setup::store_ptr& store) {
    host(node, store);
    return follow(node, "sales", node.entities<int>("item").value(),
                  node.entities<int>("sales", make, {.store = store}).value(), 0);
  };
  test_cluster nodes{add_follower, {.hosts = 1}};
  for (int order = 0; order < 4; ++order)
    (void)nodes.request(traced(items(nodes), order == 2 ? trace_context{} : begin(nodes, order)), 1,
                        "sell"s, order);
  BOOST_TEST(nodes.advance_until([&] { return runs["follow"] == 4; }));
  BOOST_TEST(strays == "");
}

// Gossip delivers the names of a starting host one by one.
BOOST_AUTO_TEST_CASE(calls_keep_their_contexts_if_a_gate_arrives_after_the_other_names) {
  has_payment = false;
  test_cluster nodes{setup(), {.hosts = 1}};
  const auto refund = [this](const step_entity&, int order) { check("refund", order); };
  auto owner = nodes.node("host-1");
  BOOST_REQUIRE(transaction(owner, "refund", refund, owner.entities<int>("item").value()));
  const auto root = begin(nodes, 1);
  nodes.call(traced(items(nodes), root), 1, "step"s, 1);
  test::republish_gate(nodes, "host-1", remoting_revision, [&] {
    (void)nodes.request(traced(items(nodes), root), 1, "plain"s, 1);
    (void)nodes.request(traced(once(items(nodes)), root), 1, "keyed"s, 1);
    (void)nodes.request(traced(nodes.transaction("refund"), root), 1, 1);
    nodes.advance(100ms);
  });
  for (const auto* step : {"plain", "keyed", "refund"})
    BOOST_TEST(runs[step] == 1, step);
  BOOST_TEST(strays == "");
  BOOST_TEST(tracing_metrics_of(nodes.node()).contexts_dropped == 0U);
}

BOOST_AUTO_TEST_CASE(calls_keep_their_contexts_while_a_host_leaves_and_starts) {
  const auto test = [this](test_cluster& nodes) {
    const auto root = begin(nodes, 1);
    const auto keyed = nodes.request<int>(traced(once(items(nodes)), root), 1, "keyed"s, 1);
    nodes.call(traced(nodes.transaction("pay"), root), 2, 1);
    require_equal("the response", keyed.value(), 1);
    nodes.end_faults(1s);
    require_equal("the stray steps", strays, "");
  };
  const sweep_options leaves{.faults = {host_fault::stop}, .stride = 2};
  BOOST_TEST(crash_after_each_step(setup(), test, {.strict = false}, leaves).runs > 5U);
}

// expected_bytes.txt has the bytes of an `entity_header` in all releases.
BOOST_AUTO_TEST_CASE(an_untraced_request_has_only_its_entity_header_and_its_values) {
  test_cluster nodes{setup(), {.hosts = 1}};
  const auto type = items(nodes);
  nodes.call(type, 1, "step"s, 2);
  const auto wire = entity_services::of(nodes.system())->directory()->wire();
  const auto peer = wire->find_peer(nodes.system("host-1").node());
  BOOST_REQUIRE(peer);
  const auto sent_bytes = [&](const caf::actor& handle) {
    const std::uint64_t before = peer->counters().bytes_sent;
    nodes.call(handle, 1, "step"s, 2);
    return peer->counters().bytes_sent - before;
  };
  std::vector<char> plain;
  const entity_header header{std::string(sizeof(int), '\0'), 0, 0, 0, false};
  BOOST_REQUIRE(!wire->encode(caf::make_message(header, "step"s, 2), plain));
  BOOST_TEST(sent_bytes(traced(type, begin(nodes, 2))) > plain.size());
  BOOST_TEST(sent_bytes(type) == plain.size());
  BOOST_TEST(sent_bytes(traced(type, {})) == plain.size());
}

BOOST_AUTO_TEST_CASE(the_contexts_beyond_the_limit_of_a_turn_are_counted) {
  constexpr int messages = 1100;
  std::uint64_t untraced = 0;
  steps["send"] = [](step_actor* self, int order) {
    for (int count = 0; count < messages; ++count)
      (void)send_durable(self, items_of(self), 2, "receive"s, order);
  };
  steps["receive"] = [&](step_actor*, int) { untraced += current_context() ? 0U : 1U; };
  test_cluster nodes{setup(), {.hosts = 1}};
  const auto context = begin(nodes, 1, "00").with_baggage("large", std::string(8000, 'x')).value();
  nodes.call(traced(items(nodes), context), 1, "send"s, 1);
  BOOST_REQUIRE(nodes.advance_until([&] { return runs["receive"] == messages; }));
  BOOST_TEST(untraced > 0U);
  BOOST_TEST(tracing_metrics_of(nodes.node("host-1")).contexts_dropped == untraced);
}

BOOST_AUTO_TEST_SUITE_END()
