/// Numbers that nobody can foretell, and fingerprints that nobody can turn back.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace caf_gossip::net {

/// Fills `to` with random bytes. Throws when the system has none.
void fill_secretly(std::span<std::uint8_t> to);

/// Numbers that nobody can foretell who knows earlier ones. Not thread-safe.
class secret_numbers {
public:
  secret_numbers() { fill_secretly(key_); }

  [[nodiscard]] std::uint64_t next() { return at(++count_); }
  /// SipHash with a key that only this object has. Any thread.
  [[nodiscard]] std::uint64_t at(std::uint64_t index) const;

private:
  std::array<std::uint8_t, 16> key_{};
  std::uint64_t count_ = 0;
};

/// Returns 160 bits that no other text has.
[[nodiscard]] std::array<std::uint8_t, 20> short_hash(std::string_view text);

/// Returns what tells this machine from others, also from those that were made from the same image:
/// a fingerprint of the id that a system gets at its first start (machine-id(5)); empty if there is
/// none, as in most containers. The id itself is a secret of the system, and cannot be computed
/// from it.
[[nodiscard]] std::string this_machine(const std::string& id_file = "/etc/machine-id");

} // namespace caf_gossip::net
