/// How a test declares its message types, whatever the version of CAF. The header for 0.17 has the
/// comments.
#pragma once

#include <cstdint>
#include <string_view>
#include <type_traits>

#include <caf/actor_system_config.hpp>
#include <caf/detail/make_meta_object.hpp>
#include <caf/detail/meta_object.hpp>
#include <caf/type_id.hpp>

#include "caf_gossip/detail/type_ids.hpp"
#include "test_seam/virtual_system.hpp"

#define CAF_GOSSIP_TEST_FIELDS(type, ...)                                                          \
  template <class Inspector>                                                                       \
  bool inspect(Inspector& f, [[maybe_unused]] type& x) {                                           \
    return ::caf_gossip::test::inspect_all(f, #type __VA_OPT__(, ) __VA_ARGS__);                   \
  }

#define CAF_GOSSIP_TEST_TYPE(name, ...)                                                            \
  [[maybe_unused]] constexpr const char* test_type_name(std::type_identity<__VA_ARGS__>) {         \
    return name;                                                                                   \
  }                                                                                                \
  [[maybe_unused]] static const bool CAF_PP_PASTE(has_test_type_, __LINE__) =                      \
      ::caf_gossip::test::add_meta_object<__VA_ARGS__>();

namespace caf_gossip::test {

template <class T>
concept named_type = requires {
  test_type_name(std::type_identity<T>{});
};

/// Test files are merged into namespaces of their own, where they cannot have a block of ids. So
/// the id is a hash of the name. If two are equal, CAF names both when the program starts.
constexpr caf::type_id_t id_for_name(std::string_view name) {
  constexpr std::uint32_t ids = 8191;
  std::uint32_t hash = 0;
  for (const char letter : name)
    hash = (131 * hash + static_cast<unsigned char>(letter)) % ids;
  return static_cast<caf::type_id_t>(end_type_id + hash);
}

} // namespace caf_gossip::test

template <caf_gossip::test::named_type T>
struct caf::type_name<T> {
  static constexpr std::string_view value = test_type_name(std::type_identity<T>{});
};

template <caf_gossip::test::named_type T>
struct caf::type_id<T> {
  static constexpr caf::type_id_t value = caf_gossip::test::id_for_name(caf::type_name<T>::value);
};

namespace caf_gossip::test {

template <class Inspector, class... Fields>
bool inspect_all(Inspector& f, std::string_view type, Fields&... fields) {
  return f.virtual_object(type).fields(f.field("value", fields)...);
}

template <class T>
bool add_meta_object() noexcept {
  const auto meta = caf::detail::make_meta_object<T>(caf::type_name_v<T>);
  caf::detail::set_global_meta_objects(caf::type_id_v<T>, {&meta, 1});
  return true;
}

/// All types are known when the program starts.
template <named_type... Types>
void add_type(caf::actor_system_config&) {}

/// The promise stays until the actor terminates.
template <class Self, class Promise>
Promise keep_open(Self* self, Promise promise) {
  self->attach_functor([promise] {});
  if (auto* jobs = dynamic_cast<virtual_scheduler*>(&self->system().scheduler()))
    jobs->actors_with_promises.push_back(self->address());
  return promise;
}

template <class Result, class... Results, class Self>
auto unanswered(Self* self) {
  return keep_open(self, self->template make_response_promise<Result, Results...>());
}

template <class Self>
auto unanswered(Self* self) {
  return keep_open(self, self->make_response_promise());
}

} // namespace caf_gossip::test
