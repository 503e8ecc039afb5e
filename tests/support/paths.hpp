/// The absolute paths of the checkout and the build directory.
///
/// Only paths.cpp knows them, so that checkouts can share all other objects through ccache.
#pragma once

#include <string>

namespace caf_gossip::test {

/// `relative` starts at the root of the repository, such as "docs/index.md".
std::string source_path(const std::string& relative);

/// `relative` starts at the root of the build directory, such as "tools/gossipd".
std::string build_path(const std::string& relative);

} // namespace caf_gossip::test
