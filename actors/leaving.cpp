#include "caf_gossip/leaving.hpp"

#include <array>
#include <atomic>
#include <cstddef>

#include <semaphore.h>
#include <signal.h>

#include "actors/module/module.hpp"

namespace caf_gossip {

// NOLINTNEXTLINE(bugprone-exception-escape): `shared_from_this` finds an owner of each link
leave_on_return::~leave_on_return() {
  if (node_.owner() != nullptr)
    node_.owner()->finish();
}

// -- signals --------------------------------------------------------------------------------------

namespace {

constexpr std::array<int, 2> ending_signals{SIGTERM, SIGINT};

std::atomic<int> received = 0;
static_assert(std::atomic<int>::is_always_lock_free);

sem_t* arrival() {
  static sem_t result = [] {
    sem_t made;
    sem_init(&made, 0, 0);
    return made;
  }();
  return &result;
}

void take(int number) {
  received = number;
  sem_post(arrival());
}

} // namespace

int wait_for_signal() {
  while (sem_trywait(arrival()) == 0) {
    // A signal that came late for the last call.
  }
  sigset_t signals;
  sigemptyset(&signals);
  std::array<struct sigaction, ending_signals.size()> before{};
  for (std::size_t i = 0; i < ending_signals.size(); ++i) {
    sigaddset(&signals, ending_signals[i]);
    sigaction(ending_signals[i], nullptr, &before[i]);
    struct sigaction ours {};
    ours.sa_handler = take;
    ours.sa_flags = SA_RESTART;
    // A shell lets programs in the background ignore SIGINT.
    if (before[i].sa_handler != SIG_IGN)
      sigaction(ending_signals[i], &ours, nullptr);
  }
  // Somebody has to take them, even if all threads of the program have blocked them.
  sigset_t blocked;
  pthread_sigmask(SIG_UNBLOCK, &signals, &blocked);
  while (sem_wait(arrival()) != 0) {
    // Another signal has woken this thread.
  }
  pthread_sigmask(SIG_SETMASK, &blocked, nullptr);
  for (std::size_t i = 0; i < ending_signals.size(); ++i)
    sigaction(ending_signals[i], &before[i], nullptr);
  return received;
}

} // namespace caf_gossip
