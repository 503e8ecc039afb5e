/// The `main` of a node, for both versions of CAF. Docs: start/caf-versions.md.
#pragma once

#include "caf_gossip/cluster.hpp"
#include "caf_gossip/cluster_main.hpp"

/// Like `CAF_GOSSIP_CLUSTER_MAIN`, but it calls `load`, so the node has remote actors and entities.
#define CAF_GOSSIP_MAIN(...)                                                                       \
  int main(int argc, char** argv) { /* NOLINT(bugprone-exception-escape) */                        \
    return ::caf_gossip::detail::main_with<__VA_ARGS__>::run(::caf_gossip::load, true, caf_main,   \
                                                             argc, argv);                          \
  }
