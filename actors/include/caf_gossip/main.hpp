/// The `main` of a node, for both versions of CAF. Docs: start/caf-versions.md.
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
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/leaving.hpp"
#include "caf_gossip/portable.hpp"

/// Defines a `main` that calls `int caf_main(caf::actor_system&)`, which may also take a `const
/// Config&`. The arguments are the program's type id blocks.
///
/// It loads the module, reads the settings with `parse`, and leaves the cluster when `caf_main`
/// ends. It prints invalid settings and exits with 2, or an exception of `caf_main` and exits
/// with 1.
#define CAF_GOSSIP_MAIN(...)                                                                       \
  int main(int argc, char** argv) { /* NOLINT(bugprone-exception-escape) */                        \
    return ::caf_gossip::detail::main_with<__VA_ARGS__>::run(caf_main, argc, argv);                \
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
[[nodiscard]] expected<void> check_settings(caf::actor_system_config& cfg);

template <class... IdBlocks>
struct main_with {
  template <class... Config>
  static int run(int (*body)(caf::actor_system&, const Config&...), int argc, char** argv) {
    std::tuple_element_t<0, std::tuple<Config..., caf::actor_system_config>> cfg;
    (compat::add_id_block<IdBlocks>(cfg), ...);
    caf_gossip::load(cfg);
    auto parsed = caf_gossip::parse(cfg, argc, argv);
#if CAF_GOSSIP_CAF_1
    const bool has_printed_help = cfg.helptext_printed();
#else
    const bool has_printed_help = cfg.cli_helptext_printed;
#endif
    if (parsed && has_printed_help)
      return 0;
    if (parsed)
      parsed = check_settings(cfg);
    if (!parsed) {
      std::cerr << argv[0] << ": " << parsed.error().text << '\n';
      return 2;
    }
    caf::actor_system sys{cfg};
    const leave_on_return leaving{sys};
    try {
      return body(sys, static_cast<const Config&>(cfg)...);
    } catch (const tl::bad_expected_access<error>& failure) {
      std::cerr << argv[0] << ": " << failure.error().text << '\n';
    } catch (const std::exception& failure) {
      std::cerr << argv[0] << ": " << failure.what() << '\n';
    }
    return 1;
  }
};

} // namespace detail

} // namespace caf_gossip
