// Prints its admin address. Then it makes one traced request for each three input lines with
// traceparent, tracestate and baggage, and prints the handler's context in the same form.
#include <chrono>
#include <cstdint>
#include <iostream>
#include <limits>
#include <string>

#include "caf_gossip/entities.hpp"
#include "caf_gossip/main.hpp"
#include "caf_gossip/reminders.hpp"
#include "caf_gossip/tracing.hpp"

using namespace caf_gossip;
using namespace std::chrono_literals;

namespace {

caf::behavior echo(caf::stateful_actor<int>* self, int /*id*/) {
  return {[self](caf::get_atom) {
            const auto context = current_context();
            if (context.baggage("remind"))
              set_reminder(self, "linked", 1ms, caf::put_atom{});
            return context.traceparent() + "\n" + context.tracestate() + "\n" + context.baggage();
          },
          [](caf::put_atom) {}};
}

void add_awkward_values(const trace_span& span) {
  span.set_attribute("text\xff", std::string{"\"\\\n\xc3\xa4\xff"} + '\0');
  span.set_attribute("integer", std::numeric_limits<std::int64_t>::min());
  span.set_attribute("size", std::size_t{3});
  span.set_attribute("fraction", 0.1);
  span.set_attribute("infinite", -std::numeric_limits<double>::infinity());
  span.set_attribute("flag", true);
  span.set_attribute("literal", "text");
  span.set_error("cut \xc3");
}

int caf_main(caf::actor_system& sys) {
  auto node = cluster::of(sys);
  // A replica would add a commit span to each request.
  const auto entities = or_throw(node.entities<int>("echo", echo, {.wait = 1h, .copies = 0}));
  or_throw(node.start());
  or_throw(node.await_joined(1h));
  std::cout << node.admin_address().value() << std::endl;
  const caf::scoped_actor self{sys};
  for (std::string parent, state, baggage; std::getline(std::cin, parent)
                                           && std::getline(std::cin, state)
                                           && std::getline(std::cin, baggage);) {
    const trace_span span{node, "request", {parent, state, baggage}};
    add_awkward_values(span);
    const auto target = traced(entities, span.context());
    const auto seen = or_throw(compat::call<std::string>(self, target, 1h, 1, caf::get_atom{}));
    span.end();
    std::cout << seen << std::endl;
  }
  return 0;
}

} // namespace

CAF_GOSSIP_MAIN()
