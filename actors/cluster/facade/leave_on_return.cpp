#include "caf_gossip/program_end.hpp"

#include <atomic>
#include <cstdio>
#include <cstdlib>
#include <iostream>
#include <utility>

#include "actors/cluster/module/module.hpp"

namespace caf_gossip {

namespace {

std::atomic<bool> has_leave_failed = false;

/// A destructor cannot change what `main` returns. This function runs after the program's `atexit`
/// functions and static destructors, which a handler of `std::atexit` would have to skip.
[[gnu::destructor]] void exit_after_failed_leave() {
  if (!has_leave_failed)
    return;
  std::cout.flush();
  std::clog.flush();
  (void)std::fflush(nullptr);
  std::_Exit(EXIT_FAILURE);
}

} // namespace

// NOLINTNEXTLINE(bugprone-exception-escape): `shared_from_this` finds an owner of each link
leave_on_return::~leave_on_return() {
  if (!leave())
    has_leave_failed = true;
}

expected<void> leave_on_return::leave() {
  if (std::exchange(has_left_, true) || node_.owner() == nullptr)
    return {};
  return node_.owner()->finish();
}

} // namespace caf_gossip
