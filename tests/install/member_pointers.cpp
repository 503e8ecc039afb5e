// Pointers to the calls that take a duration. check_diagnostics.py compiles this file with and
// without CAF_GOSSIP_MILLISECOND_PARAMETERS.
#include <chrono>
#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>

#include <caf_gossip/cluster.hpp>

using caf_gossip::cluster;
using std::chrono::milliseconds;
using result = caf_gossip::expected<void>;
using consensus = caf_gossip::consensus_handle<int>;

template <class Result, class Class, class... Leading, class Pointer>
constexpr bool takes_duration(Pointer) {
#ifdef CAF_GOSSIP_MILLISECOND_PARAMETERS
  return std::is_convertible_v<
      Pointer,
      std::conditional_t<std::is_const_v<Class>, Result (Class::*)(Leading..., milliseconds) const,
                         Result (Class::*)(Leading..., milliseconds)>>;
#else
  return std::is_invocable_r_v<Result, Pointer, Class&, Leading..., caf::timespan>;
#endif
}

static_assert(takes_duration<result, const cluster>(&cluster::await_joined));
static_assert(takes_duration<result, const cluster>(&cluster::await_converged));
static_assert(takes_duration<result, const cluster, const std::function<bool(const cluster&)>&>(
    &cluster::await_state));
static_assert(
    takes_duration<result, const cluster, std::string_view, std::size_t>(&cluster::await_actors));
static_assert(takes_duration<result, cluster, const caf_gossip::authority&, std::string>(
    &cluster::quarantine));
static_assert(takes_duration<std::optional<int>, const consensus>(&consensus::wait));

// The overloads for `caf::timespan` leave these unambiguous.
static_assert(std::is_member_function_pointer_v<decltype(&cluster::await<caf::actor>)>);
static_assert(std::is_member_function_pointer_v<decltype(&cluster::spawn_on<caf::actor>)>);
