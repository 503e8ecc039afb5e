/// The text files that a node reads: lists, keys and other secrets.
#pragma once

#include <cstddef>
#include <string>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip::net {

/// Room for all keys of a cluster and some lines about them.
inline constexpr std::size_t secret_bytes_max = 16U << 10U;

/// Room for some thousand nodes, and for all settings of a program.
inline constexpr std::size_t text_bytes_max = 1U << 20U;

/// Does not open the file, so it never blocks on a pipe.
[[nodiscard]] bool may_read_file(const std::string& file);

/// Returns the unchanged bytes of a file. Errors: as `read_text_file`.
[[nodiscard]] expected<std::string> read_raw_file(const std::string& file,
                                                  std::size_t bytes_max = text_bytes_max);

/// Each returns the text of a file of at most `bytes_max` bytes, whatever editor has saved it
/// (`text_of_file`). Errors: invalid_config; the text goes on where a sentence has named the file.
[[nodiscard]] expected<std::string> read_text_file(const std::string& file,
                                                   std::size_t bytes_max = text_bytes_max);
/// The same for a regular file that other users of this host cannot write.
[[nodiscard]] expected<std::string> read_trusted_file(const std::string& file,
                                                      std::size_t bytes_max = text_bytes_max);
/// The same for one that they cannot read either.
[[nodiscard]] expected<std::string> read_secret(const std::string& file,
                                                std::size_t bytes_max = secret_bytes_max);

} // namespace caf_gossip::net
