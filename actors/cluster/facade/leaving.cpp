// `wait_for_signal` is alone in this file, so that a static link without a unity build gives the
// initializer below only to programs that call the function.
#include "caf_gossip/program_end.hpp"

#include <array>
#include <atomic>
#include <cstddef>

#include <semaphore.h>
#include <signal.h>
#include <unistd.h>

namespace caf_gossip {

namespace {

constexpr std::array<int, 2> ending_signals{SIGTERM, SIGINT};

std::atomic<int> received_signal = 0;
std::atomic<bool> has_waited_for_signal = false;
static_assert(std::atomic<int>::is_always_lock_free && std::atomic<bool>::is_always_lock_free);

/// Call it once before a handler can.
sem_t* signal_arrival() {
  static sem_t result = [] {
    sem_t made;
    sem_init(&made, 0, 0);
    return made;
  }();
  return &result;
}

void record_signal(int number) {
  received_signal = number;
  sem_post(signal_arrival());
}

void set_signal_handler(int number, void (*handler)(int)) {
  struct sigaction action {};
  action.sa_handler = handler;
  action.sa_flags = SA_RESTART;
  sigaction(number, &action, nullptr);
}

/// Stands in for the default action outside `wait_for_signal`.
void handle_as_init_process(int number) {
  constexpr int killed_by_signal = 128; // as shells report it
  if (::getpid() != 1) {                // a forked child
    set_signal_handler(number, SIG_DFL);
    (void)::raise(number);
  } else if (has_waited_for_signal) {
    ::_exit(killed_by_signal + number);
  } else {
    record_signal(number);
  }
}

/// The kernel discards the signals for which process 1, as in a container, has no handler.
bool keep_signals_of_init_process() {
  if (::getpid() != 1)
    return false;
  (void)signal_arrival();
  for (const int number : ending_signals) {
    struct sigaction current {};
    if (sigaction(number, nullptr, &current) == 0 && current.sa_handler == SIG_DFL)
      set_signal_handler(number, handle_as_init_process);
  }
  return true;
}

// Before `main`, because a program may wait for its database before it calls this library.
[[maybe_unused]] const bool is_init_process = keep_signals_of_init_process();

} // namespace

int wait_for_signal() {
  auto* const arrival = signal_arrival();
  while (has_waited_for_signal && sem_trywait(arrival) == 0) {
    // A signal that came late for the last call.
  }
  sigset_t signals;
  sigemptyset(&signals);
  std::array<struct sigaction, ending_signals.size()> before{};
  for (std::size_t i = 0; i < ending_signals.size(); ++i) {
    sigaddset(&signals, ending_signals[i]);
    sigaction(ending_signals[i], nullptr, &before[i]);
    // A shell lets programs in the background ignore SIGINT.
    if (before[i].sa_handler != SIG_IGN)
      set_signal_handler(ending_signals[i], record_signal);
  }
  // Somebody has to take them, even if all threads of the program have blocked them.
  sigset_t blocked;
  pthread_sigmask(SIG_UNBLOCK, &signals, &blocked);
  while (sem_wait(arrival) != 0) {
    // Another signal has woken this thread.
  }
  has_waited_for_signal = true;
  pthread_sigmask(SIG_SETMASK, &blocked, nullptr);
  for (std::size_t i = 0; i < ending_signals.size(); ++i)
    sigaction(ending_signals[i], &before[i], nullptr);
  return received_signal;
}

} // namespace caf_gossip
