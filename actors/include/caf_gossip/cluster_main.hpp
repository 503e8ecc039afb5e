/// The `main` of a node with membership and shared state, for both versions of CAF. main.hpp adds
/// remote actors and entities. Docs: start/caf-versions.md.
#pragma once

#include <exception>
#include <iostream>
#include <stdexcept>
#include <tuple>
#include <type_traits>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/member_access.hpp"
#include "caf_gossip/portable.hpp"
#include "caf_gossip/program_end.hpp"

/// Defines a `main` that calls `int caf_main(caf::actor_system&)`, which may also take a `const
/// Config&`. The arguments are the program's type id blocks.
///
/// It calls `load_cluster`, reads the settings with `parse`, and leaves the cluster when `caf_main`
/// ends. It prints invalid settings and exits with 2, or an exception of `caf_main` and exits
/// with 1. A failed leave turns the status 0 into 1.
#define CAF_GOSSIP_CLUSTER_MAIN(...)                                                               \
  int main(int argc, char** argv) { /* NOLINT(bugprone-exception-escape) */                        \
    return ::caf_gossip::detail::main_with<__VA_ARGS__>::run(::caf_gossip::load_cluster, false,    \
                                                             caf_main, argc, argv);                \
  }

namespace caf_gossip {

/// Returns the value, or throws a `std::runtime_error` with the error's text.
template <class T>
T or_throw(expected<T> result) {
  if (!result)
    throw std::runtime_error{result.error().text};
  if constexpr (!std::is_void_v<T>)
    return std::move(*result);
}

namespace detail {

/// Validates the group "gossip" after `parse`, as the module will. Errors: invalid_config.
[[nodiscard]] expected<void> check_settings(caf::actor_system_config& cfg, bool has_full_library);

template <class... IdBlocks>
struct main_with {
  template <class... Config>
  static int run(void (&load_module)(caf::actor_system_config&), bool has_full_library,
                 int (*body)(caf::actor_system&, const Config&...), int argc, char** argv) {
    std::tuple_element_t<0, std::tuple<Config..., caf::actor_system_config>> cfg;
    (compat::add_id_block<IdBlocks>(cfg), ...);
    load_module(cfg);
    auto parsed = caf_gossip::parse(cfg, argc, argv);
#if CAF_GOSSIP_CAF_1
    const bool has_printed_help = cfg.helptext_printed();
#else
    const bool has_printed_help = cfg.cli_helptext_printed;
#endif
    if (parsed && has_printed_help)
      return 0;
    if (parsed)
      parsed = check_settings(cfg, has_full_library);
    if (!parsed) {
      std::cerr << argv[0] << ": " << parsed.error().text << '\n';
      return 2;
    }
    caf::actor_system sys{cfg};
    leave_on_return leaving{sys};
    int status = 1;
    try {
      status = body(sys, static_cast<const Config&>(cfg)...);
    } catch (const tl::bad_expected_access<error>& failure) {
      std::cerr << argv[0] << ": " << failure.error().text << '\n';
    } catch (const std::exception& failure) {
      std::cerr << argv[0] << ": " << failure.what() << '\n';
    }
    return !leaving.leave() && status == 0 ? 1 : status;
  }
};

} // namespace detail

} // namespace caf_gossip
