/// How a test declares its message types, whatever the version of CAF.
///
///     struct order { std::string item; int count = 0; };
///     CAF_GOSSIP_TEST_FIELDS(order, x.item, x.count)
///     CAF_GOSSIP_TEST_TYPE("order", order)
///     ...
///     add_type<order>(cfg); // if it travels
#pragma once

#include <string>
#include <type_traits>

#include <caf/actor_system_config.hpp>

/// Defines `inspect`. The fields are members of `x`.
#define CAF_GOSSIP_TEST_FIELDS(type, ...)                                                          \
  template <class Inspector>                                                                       \
  typename Inspector::result_type inspect(Inspector& f, [[maybe_unused]] type& x) {                \
    return f(__VA_ARGS__);                                                                         \
  }

/// For each type that is a value of a message, in the namespace of the type or of one of its
/// template arguments. The name must be unique in the test program.
#define CAF_GOSSIP_TEST_TYPE(name, ...)                                                            \
  [[maybe_unused]] constexpr const char* test_type_name(std::type_identity<__VA_ARGS__>) {         \
    return name;                                                                                   \
  }

namespace caf_gossip::test {

template <class... Types>
void add_type(caf::actor_system_config& cfg) {
  (cfg.add_message_type<Types>(test_type_name(std::type_identity<Types>{})), ...);
}

/// Returns a promise that sends nothing. CAF 1.x would respond to a dropped one with an error.
template <class Result, class... Results, class Self>
auto unanswered(Self* self) {
  return self->template make_response_promise<Result, Results...>();
}

template <class Self>
auto unanswered(Self* self) {
  return self->make_response_promise();
}

} // namespace caf_gossip::test
