/// What the fuzzer feeds with bytes of any kind. A target ends the process when something does not
/// hold; the sanitizers do the same.
#pragma once

#include <array>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <span>
#include <string_view>

namespace caf_gossip::fuzz {

using input = std::span<const std::uint8_t>;

/// One frame: decoded as it is, and as the body behind a right header.
void frame(input data);
/// A stream of frames, cut into pieces: the cuts must not matter.
void stream(input data);
/// A sealed frame in which some bytes are changed: only the unchanged one is opened, once.
void sealed_frame(input data);
/// What the actors of another node send.
void letters(input data);
/// The content of such a message, with its handles of actors.
void content(input data);
/// Values of all settings.
void settings(input data);
/// The file of a saved state.
void saved_state(input data);
/// Messages, commands and time for one member; the simulator's invariants must hold.
void membership(input data);
/// The same for the key/value plane.
void state(input data);
/// A message of a replicated table, for the decoder and then for a replica.
void table_message(input bytes);
/// The journal of such a table.
void table_journal(input bytes);

struct target {
  std::string_view name;
  void (*run)(input);
};

inline constexpr std::array<target, 11> targets{{{"frame", frame},
                                                 {"stream", stream},
                                                 {"sealed_frame", sealed_frame},
                                                 {"letters", letters},
                                                 {"content", content},
                                                 {"settings", settings},
                                                 {"saved_state", saved_state},
                                                 {"membership", membership},
                                                 {"state", state},
                                                 {"table_message", table_message},
                                                 {"table_journal", table_journal}}};

inline void require(bool holds, std::string_view what) {
  if (holds)
    return;
  std::fprintf(stderr, "does not hold: %.*s\n", static_cast<int>(what.size()), what.data());
  std::abort();
}

} // namespace caf_gossip::fuzz
