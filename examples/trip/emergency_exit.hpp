/// Leaves a function that no exception can leave.
#pragma once

#include <csetjmp>
#include <cstring>
#include <exception>
#include <functional>
#include <mutex>
#include <utility>

#include <cxxabi.h>

namespace workflow {

/// A step waits by throwing. In a destructor or a `noexcept` function, that calls `std::terminate`,
/// and C++ cannot tell so in advance. The same workflow would then crash each host in turn.
///
/// So a terminate handler jumps out of the function, whose remaining objects are never destroyed.
/// The standard leaves that undefined; under the Itanium C++ ABI of g++ and clang it leaks them.
/// The first `run` installs the handler, which passes all other terminations to the previous one.
class emergency_exit {
public:
  /// Returns false if `function` was abandoned. It must catch its exceptions, and hold no lock.
  [[nodiscard]] static bool run(const std::function<void()>& function) {
    static std::once_flag is_installed;
    std::call_once(is_installed, [] { previous_handler = std::set_terminate(on_terminate); });
    exception_state before{};
    std::memcpy(&before, abi::__cxa_get_globals(), sizeof before);
    std::jmp_buf landing;
    auto* const outer = std::exchange(target, &landing);
    if (setjmp(landing) != 0) {
      std::memcpy(abi::__cxa_get_globals(), &before, sizeof before);
      target = outer;
      return false;
    }
    function();
    target = outer;
    return true;
  }

  /// Only inside `run`.
  [[noreturn]] static void abandon() { std::longjmp(*target, 1); }

private:
  /// A thread's `__cxa_eh_globals`, which would keep counting the abandoned exceptions.
  struct exception_state {
    void* caught;
    unsigned uncaught;
  };

  static void on_terminate() {
    if (target != nullptr && (std::uncaught_exceptions() > 0 || std::current_exception()))
      abandon();
    previous_handler();
  }

  static inline std::terminate_handler previous_handler = std::get_terminate();
  static inline thread_local std::jmp_buf* target = nullptr;
};

} // namespace workflow
