#include "actors/cluster/admin/log/line_output.hpp"

#include <fcntl.h>
#include <poll.h>
#include <strings.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip {

namespace {

int open_file(const std::string& path) {
  constexpr mode_t owner_writes = 0640;
  return ::open(path.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_NONBLOCK | O_CLOEXEC, owner_writes);
}

} // namespace

expected<line_output> line_output::open(const std::string& where, bool is_json) {
  if (where == "-" || ::strcasecmp(where.c_str(), "stdout") == 0)
    return line_output{STDOUT_FILENO, {}, is_json};
  if (::strcasecmp(where.c_str(), "stderr") == 0)
    return line_output{STDERR_FILENO, {}, is_json};
  const int file = open_file(where);
  if (file < 0)
    return fail(errc::invalid_config,
                "gossip.log-file: '" + where + "' cannot be opened: " + std::strerror(errno));
  return line_output{file, where, is_json};
}

line_output::line_output(line_output&& other) noexcept
    : file_(std::exchange(other.file_, -1)),
      path_(std::move(other.path_)),
      is_json_(other.is_json_),
      lost_(other.lost_) {}

line_output::~line_output() {
  if (!path_.empty() && file_ >= 0)
    ::close(file_);
}

bool line_output::is_standard_error() const {
  return file_ == STDERR_FILENO;
}

/// Pipes and devices stay as they are. While there is no new file, the old one grows.
void line_output::follow_path() {
  struct stat current {};
  struct stat wanted {};
  if (path_.empty() || ::fstat(file_, &current) != 0 || !S_ISREG(current.st_mode))
    return;
  if (::stat(path_.c_str(), &wanted) == 0 && wanted.st_ino == current.st_ino
      && wanted.st_dev == current.st_dev)
    return;
  if (const int file = open_file(path_); file >= 0)
    ::close(std::exchange(file_, file));
}

/// A pipe that is ready takes a whole line. One without a reader reports an error, and is not
/// written to, because that would end the process.
bool line_output::put(std::string line) const {
  line = detail::escape_invalid_utf8(line);
  line.resize(beginning_of(line, line_bytes_max - 1).size());
  line += '\n';
  pollfd ready{file_, POLLOUT, 0};
  return ::poll(&ready, 1, 0) == 1 && ready.revents == POLLOUT
         && ::write(file_, line.data(), line.size()) == static_cast<ssize_t>(line.size());
}

bool line_output::write(std::string line) {
  follow_path();
  if (lost_ > 0) {
    const auto text = std::to_string(lost_) + " log lines were dropped";
    if (put(is_json_ ? R"({"event":"lines_lost","text":")" + text + "\"}" : "caf_gossip: " + text))
      lost_ = 0;
  }
  const bool is_written = lost_ == 0 && put(std::move(line));
  lost_ += is_written ? 0 : 1;
  return is_written;
}

} // namespace caf_gossip
