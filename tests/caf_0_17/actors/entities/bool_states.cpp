// A new entity has its default state, even if that type can be constructed from a pointer.
#include <optional>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/test_kit.hpp"

using namespace caf_gossip;

namespace {

/// A pointer initializes `is_set` with g++, and with clang from version 16.
struct leading_flag {
  bool is_set = false;
  int count = 0;

  explicit operator bool() const { return is_set; }
};

template <class Inspector>
auto inspect(Inspector& f, leading_flag& x) {
  return compat::fields(f, x, "is_set", x.is_set, "count", x.count);
}

struct flag_or_self : transient_state {
  flag_or_self() = default;
  explicit flag_or_self(bool) {}
  explicit flag_or_self(caf::event_based_actor*) : has_self(true) {}

  explicit operator bool() const { return has_self; }

  bool has_self = false;
};

template <class State>
bool starts_as_true() {
  const auto make = [](caf::stateful_actor<State>* self, int) -> caf::behavior {
    return {[self](int) { return static_cast<bool>(compat::state_of(self)); }};
  };
  const auto setup = [make](cluster& node, const auto&) {
    return node.entities<int>("flag", make);
  };
  test_cluster nodes{setup, {.hosts = 1}};
  return nodes.call<bool>(nodes.entities<int>("flag"), 1, 0);
}

} // namespace

BOOST_AUTO_TEST_SUITE(bool_states)

BOOST_AUTO_TEST_CASE(self_does_not_become_a_bool) {
  BOOST_TEST(!starts_as_true<bool>());
  BOOST_TEST(!starts_as_true<std::optional<bool>>());
  BOOST_TEST(!starts_as_true<leading_flag>());
}

BOOST_AUTO_TEST_CASE(a_constructor_for_self_is_used_beside_one_for_bool) {
  BOOST_TEST(starts_as_true<flag_or_self>());
}

BOOST_AUTO_TEST_SUITE_END()
