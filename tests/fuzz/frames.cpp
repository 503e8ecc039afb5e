#include <vector>

#include "caf_gossip/net/keys/sealer.hpp"
#include "caf_gossip/net/queues/framing.hpp"
#include "tests/fuzz/choices.hpp"
#include "tests/support/net/key_file.hpp"
#include "tests/wire/sealing.hpp"

namespace caf_gossip::fuzz {

namespace {

constexpr std::size_t bytes_max = test::frame_bytes_max;

void check_decoded(input data) {
  auto read = wire::decode(data, bytes_max);
  if (!read)
    return;
  read->head.is_outdated = false; // The encoder writes the present version.
  // Other writers may need fewer bytes, so ours may be above the bound.
  const auto written = wire::encode(*read, 4 * bytes_max);
  require(written.has_value(), "what was read can be written");
  const auto again = wire::decode(*written, 4 * bytes_max);
  require(again && *again == *read, "what was written is read as the same");
}

/// Returns the frames of a stream that arrives in pieces, and whether it could be followed.
std::pair<std::vector<wire::bytes>, bool> frames_of(input data, std::size_t piece, bool is_sealed) {
  constexpr std::size_t small = 4096;
  net::frame_reader reader{small, is_sealed};
  std::vector<wire::bytes> result;
  while (!data.empty()) {
    const auto part = data.first(std::min(piece, data.size()));
    data = data.subspan(part.size());
    reader.append(part);
    require(reader.capacity() <= 2 * (small + net::seal_bytes + piece) + 64,
            "memory grows with what has arrived");
    for (;;) {
      const auto next = reader.next();
      if (!next)
        return {result, false};
      if (!*next)
        break;
      result.emplace_back((*next)->begin(), (*next)->end());
    }
  }
  return {result, true};
}

} // namespace

void frame(input data) {
  check_decoded(data);
  check_decoded(test::sealed(data));
}

void stream(input data) {
  choices pick{data.first(std::min<std::size_t>(data.size(), 2))};
  const auto piece = 1 + pick.below(256);
  const bool is_sealed = pick.flag();
  data = data.subspan(std::min<std::size_t>(data.size(), 2));
  require(frames_of(data, piece, is_sealed) == frames_of(data, data.size() + 1, is_sealed),
          "the pieces of a stream do not matter");
}

void sealed_frame(input data) {
  static const test::key_file keys;
  static net::sealer sender{keys.path()};
  static net::sealer receiver{keys.path()};
  static const bool is_ready = sender.read_keys() && receiver.read_keys();
  require(is_ready, "the keys can be read");
  (void)receiver.open(data); // as a stranger would send it
  choices pick{data};
  const auto text = pick.text(64);
  const wire::bytes plain{text.begin(), text.end()};
  const auto right = sender.seal(plain).value();
  auto changed = right;
  while (!pick.empty())
    changed[pick.below(changed.size())] ^= static_cast<std::uint8_t>(pick.below(256));
  if (changed != right)
    require(!receiver.open(changed), "a changed frame is refused");
  const auto opened = receiver.open(right);
  require(opened
              && std::equal(opened->frame.begin(), opened->frame.end(), plain.begin(), plain.end()),
          "the right one is opened");
  require(receiver.is_new(opened->unique) && !receiver.is_new(opened->unique), "and only once");
}

} // namespace caf_gossip::fuzz
