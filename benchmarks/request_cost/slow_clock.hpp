/// Slows the steady clock of this process. Callgrind slows a program so much that a reader thread
/// would exceed its time limits, and pass handlers to workers that it runs itself in a native run.
#pragma once

namespace caf_gossip::benchmarks {

/// Call it once. Timed waits on condition variables follow the slowed clock.
void slow_steady_clock();

} // namespace caf_gossip::benchmarks
