// Uses of entities for check_diagnostics.py. A comment "error: TEXT" or "warning: TEXT" expects
// that diagnostic and no other. With WRONG_USES unset, the file has to compile.
#include <map>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <tuple>
#include <vector>

#include <caf_gossip/cluster.hpp>
#include <caf_gossip/portable.hpp>

#ifndef MISSING_INCLUDE
#  include <caf_gossip/durable_requests.hpp>
#  include <caf_gossip/entities.hpp>
#  include <caf_gossip/feed.hpp>
#  include <caf_gossip/read_only.hpp>
#  include <caf_gossip/service.hpp>
#  include <caf_gossip/stored_map.hpp>
#  include <caf_gossip/transaction.hpp>

#  include "install_seam/entity_uses.hpp"
#endif

#ifdef MISSING_INCLUDE

void host(caf_gossip::cluster& node) {
  (void)node.entities<int>("a", [](auto*, int) {}); // error: #include <caf_gossip/entities.hpp>
}

#else

struct forgetful {
  int total = 0;
};

struct cache : caf_gossip::transient_state {
  std::mutex mutex;
};

struct stateless {};

struct marked {
  caf::event_based_actor* self = nullptr;
  const char* name = "marked";
  int total = 0;
  std::mutex mutex;
};

auto inspect(auto& f, marked& x) {
  return caf_gossip::compat::fields(f, x, "total", x.total, caf_gossip::not_stored(x.mutex));
}

struct incomplete {
  int total = 0;
  forgetful omitted;
};

struct extended_map : std::map<int, int> {
  int total = 0;
};

template <class State>
caf::behavior make(caf::stateful_actor<State>*, int) {
  return {[](int) {}};
}

using counter = caf::typed_actor<caf_gossip::compat::signature<int, int>>;
using payment_list = caf::typed_actor<caf_gossip::compat::signature_for<void, int, bool, double>,
                                      caf_gossip::compat::signature_for<void, int, std::string>>;
using follower_handle = caf_gossip::entities_handle<std::string, payment_list>;
using source_handle = caf_gossip::entities_handle<int, counter>;

#  ifndef WRONG_USES

void follow_in_all_forms(caf_gossip::cluster& node, const follower_handle& lists) {
  using namespace caf_gossip;
  (void)follow(node, "a", source_handle{}, lists, "all", {});
  (void)follow<std::string>(node, "a", source_handle{}, lists, "all", {.skip_unhandled = true});
  (void)follow(node, "a", source_handle{}, lists, "all", event_types<bool, std::string>);
  (void)follow<std::string>(node, "a", caf::actor{}, lists, "all", event_types<bool>, {});
  (void)follow(node, "a", source_handle{}, caf::actor{}, "all", event_types<double>);
}

void serve(caf_gossip::cluster& node) {
  using namespace caf_gossip;
  (void)service<counter>(
      node, "a", [](caf::actor_system&) { return entities_handle<std::string, counter>{}; });
  (void)service<counter>(node, "a", [](std::string_view, int&&) { return expected<int>{}; });
  (void)service(node, "a", [](std::string) -> service_result<> { return {}; });
  (void)service(node, "a", [](std::string) -> service_result<std::string> { return "text"; });
}

counter::behavior_type make_typed(counter::stateful_pointer<int> self, const std::string&) {
  return {[self](int amount) {
    const auto counters = caf_gossip::entities_handle_of<std::string>(self);
    caf_gossip::send_durable(self, counters, "anna", amount);
    return pass_on(self, caf_gossip::once(counters, "key"), std::string{}, amount);
  }};
}

caf::result<void> reply_in_all_forms(caf::scheduled_actor* self) {
  caf_gossip::request_durable(self, counter{}, std::tuple{"text", 1}, 1);
  caf_gossip::reply_token<int, std::string> pair;
  (void)pair.defer(self);
  pair.reply(self, 1, "text");
  caf_gossip::reply_token<> token;
  token.reply(self);
  token.reply(self, caf_gossip::refused{"text"});
  return token.defer(self);
}

void host(caf_gossip::cluster& node) {
  (void)node.entities<std::string>("a", make_typed);
  (void)node.entities<int>("a", make<cache>);
  (void)node.entities<int>("a", make<handmade>);
  (void)node.entities<int>("a", make<marked>);
  (void)node.entities<int>("a", make<stateless>);
  (void)node.entities<int>("a", make<std::optional<std::map<int, std::string>>>);
}

#  else

void host(caf_gossip::cluster& node) {
  using caf_gossip::upgrade;
  using actor = caf::stateful_actor<int>;
  const auto with_auto = [](auto*, int) { return caf::behavior{}; };
  const auto without_id = [](actor*) { return caf::behavior{}; };
  const auto without_state = [](caf::event_based_actor*, int) { return caf::behavior{}; };
  const auto without_result = [](actor*, int) {};
  (void)node.entities<int>("a", with_auto);         // error: neither may be `auto`
  (void)node.entities<int>("a", without_id);        // error: neither may be `auto`
  (void)node.entities<int>("a", without_state);     // error: points to a caf::stateful_actor
  (void)node.entities<int>("a", without_result);    // error: returns the entity's behavior
  (void)node.entities<std::string>("a", make<int>); // error: takes the id type
  (void)node.entities<forgetful>("a", make<int>);   // error: an entity id needs
  (void)caf_gossip::entities_handle_of(counter::pointer{}); // error: names its id type
  (void)upgrade(0, 1, [](auto old) { return old; });        // error: is not `auto`
  (void)upgrade(0, 1, [](int& old) { return old; });        // error: by const reference
  (void)upgrade(0, 1, [](forgetful) { return 0; });         // error: function need an `inspect`
  using caf_gossip::transaction;
  using party = caf_gossip::participant<int, int>;
  actor* const self = nullptr;
  const caf::actor all;
  const auto capturing = [&node](const int&, int) { (void)node; };
  const auto pay = [](party, party) {};
  const auto promising = [](party) { return caf::result<int>{1}; };
  (void)caf_gossip::once(1);                               // error: once takes the handle
  (void)caf_gossip::send_durable(self, all, 1);            // error: send_durable takes
  (void)caf_gossip::send_durable(self, counter{}, 1, 0.5); // error: send_durable takes
  (void)transaction(node, "a", with_auto, all);            // error: function may be `auto`
  (void)transaction(node, "a", pay, all);                  // error: entity type for each
  (void)transaction(node, "a", promising, all);            // error: no caf::result
  (void)transaction<counter>(node, "a", pay, all, all);    // error: or the transaction_handle
  (void)caf_gossip::read_only(self, [](int&, int) {});     // error: a read-only handler takes
  (void)caf_gossip::read_only(self, capturing);            // error: captures nothing
  (void)caf_gossip::stored_map<int, forgetful>(self, "a"); // error: of a stored_map
}

void lose_state(caf_gossip::cluster& node, caf::serializer& f, incomplete& x) {
  (void)node.entities<int>("a", make<forgetful>);                // error: transient_state
  (void)node.entities<int>("a", make<std::vector<forgetful>>);   // error: transient_state
  (void)node.entities<int>("a", make<std::optional<forgetful>>); // error: transient_state
  (void)node.entities<int>("a", make<extended_map>);             // error: transient_state
  (void)node.entities<int>("a", make<std::span<int>>);           // error: transient_state
  (void)node.entities<int>("a", make<std::vector<caf_optional<forgetful>>>); // error: transient
  (void)caf_gossip::compat::fields(f, x, "total", x.total);                  // error: not_stored
}

void follow_wrongly(caf_gossip::cluster& node, const follower_handle& lists) {
  using caf_gossip::event_types, caf_gossip::follow;
  const source_handle tills;
  const caf_gossip::entities_handle<std::string, counter> users;
  (void)follow(node, "a", tills, lists, "all", event_types<double>);    // error: its event_types
  (void)follow(node, "a", tills, lists, "all", event_types<bool, int>); // error: its event_types
  (void)follow(node, "a", users, lists, "all", event_types<bool>);      // error: the source's id
}

void ask(caf::event_based_actor* self, const counter& target) {
  using caf_gossip::request_durable;
  using caf_gossip::compat::signature_for;
  using optimist = caf::typed_actor<signature_for<void, bool, int>>;
  using pessimist = caf::typed_actor<signature_for<void, bool, caf_gossip::refused>>;
  const std::tuple tag{true};
  (void)request_durable(1, target, tag, 1);                    // error: `self` of an entity
  (void)request_durable(self, target, true, 1);                // error: is the context
  (void)request_durable(self, target, std::tuple{}, 1);        // error: is the context
  (void)request_durable(self, target, tag, 0.5);               // error: request_durable takes
  (void)request_durable(optimist::pointer{}, target, tag, 1);  // error: by caf_gossip::refused
  (void)request_durable(pessimist::pointer{}, target, tag, 1); // error: by the response
  (void)caf_gossip::reply_token<int>{}.reply(self, "text");    // error: reply takes
}

void serve(caf_gossip::cluster& node) {
  using caf_gossip::service;
  using key = const std::string&;
  const auto promising = [](key) { return caf::result<int>{1}; };
  const auto hiding = [](key) { return std::variant<int, caf_gossip::refused>{}; };
  const auto pausing = [](key) { return tl::expected<int, caf_gossip::retry_after>{}; };
  const auto spawning = [](caf::actor_system&) { return counter{}; };
  (void)service(node, "a", pausing);             // error: or a service_result
  (void)service(node, "a", [](key, auto) {});    // error: without `auto` parameters
  (void)service(node, "a", caf::actor{});        // error: spawns one for each attempt
  (void)service(node, "a", [](int) {});          // error: is the idempotency key
  (void)service(node, "a", promising);           // error: or a service_result
  (void)service(node, "a", hiding);              // error: or a service_result
  (void)service<counter>(node, "a", [](key) {}); // error: or the service_handle
  (void)service<counter>(node, "a", spawning);   // error: the actor of a service
  (void)caf_gossip::service_result<int>{};       // error: needs a value
}

#  endif
#endif
