/// Writes lines to a file, a terminal or a pipe, and never waits for whoever reads them.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {

class line_output {
public:
  /// Longer lines are cut. A pipe takes so many bytes in one piece or not at all (PIPE_BUF).
  static constexpr std::size_t line_bytes_max = 4096;

  /// `where` is "stdout", "stderr" or a file, which grows. When the file was renamed or removed, as
  /// by logrotate, the next line goes into a new one. Errors: invalid_config with the reason.
  static expected<line_output> open(const std::string& where, bool is_json = false);

  line_output(line_output&& other) noexcept;
  line_output& operator=(line_output&&) = delete;
  ~line_output();

  /// Writes a line without its end. Returns false when it was lost, because the reader is slow or
  /// gone or the disk is full. The next line that gets through says how many were.
  bool write(std::string line);

  [[nodiscard]] bool is_json() const { return is_json_; }
  [[nodiscard]] bool is_standard_error() const;
  /// Lines that were lost since the last one that was written.
  [[nodiscard]] std::uint64_t lost() const { return lost_; }

private:
  line_output(int file, std::string path, bool is_json)
      : file_(file), path_(std::move(path)), is_json_(is_json) {}
  void follow_path();
  [[nodiscard]] bool put(std::string line) const;

  int file_ = -1;
  /// Empty = the file belongs to the process.
  std::string path_;
  bool is_json_ = false;
  std::uint64_t lost_ = 0;
};

} // namespace caf_gossip
