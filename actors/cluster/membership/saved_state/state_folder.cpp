#include "actors/cluster/membership/saved_state/state_folder.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <system_error>
#include <utility>

namespace caf_gossip {

namespace {

namespace fs = std::filesystem;

constexpr mode_t owner_only = 0600;

auto refuse(errc code, const fs::path& what, const char* action, int why) {
  return fail(code, "'" + what.string() + "' cannot be " + action + ": " + std::strerror(why));
}

bool write_all(int to, std::string_view text) {
  while (!text.empty()) {
    const auto done = ::write(to, text.data(), text.size());
    if (done < 0 && errno != EINTR)
      return false;
    text.remove_prefix(done < 0 ? 0 : static_cast<std::size_t>(done));
  }
  return true;
}

} // namespace

expected<state_folder> state_folder::open(const fs::path& where) {
  if (::mkdir(where.c_str(), S_IRWXU) != 0 && errno != EEXIST)
    return refuse(errc::invalid_config, where, "made", errno);
  const auto name = where / lock_file_name;
  const int lock = ::open(name.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, owner_only);
  if (lock < 0)
    return refuse(errc::invalid_config, name, "opened", errno);
  state_folder result{where, lock};
  if (::flock(lock, LOCK_EX | LOCK_NB) == 0)
    return result;
  if (errno != EWOULDBLOCK)
    return refuse(errc::invalid_config, name, "locked", errno);
  return fail(errc::invalid_state, "another node uses the directory '" + where.string()
                                       + "'; each node needs its own gossip.state-dir");
}

state_folder::file::~file() {
  if (number >= 0)
    ::close(number);
}

expected<std::string> state_folder::read(std::string_view name, std::size_t bytes_max) const {
  const auto path = path_ / name;
  const file from{::open(path.c_str(), O_RDONLY | O_CLOEXEC)};
  if (from.number < 0 && errno == ENOENT)
    return std::string{};
  std::string result;
  std::array<char, 4096> part{};
  while (from.number >= 0 && result.size() <= bytes_max) {
    const auto size = ::read(from.number, part.data(), part.size());
    if (size == 0)
      return result;
    if (size < 0 && errno != EINTR)
      break;
    result.append(part.data(), size < 0 ? 0 : static_cast<std::size_t>(size));
  }
  return refuse(errc::invalid_state, path, "read", result.size() > bytes_max ? EFBIG : errno);
}

expected<void> state_folder::write(std::string_view name, std::string_view text) const {
  const auto path = path_ / name;
  const auto next = path_ / std::string{name}.append(".new");
  {
    const file to{::open(next.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, owner_only)};
    if (to.number < 0 || !write_all(to.number, text) || ::fsync(to.number) != 0) {
      const int failure = errno;
      ::unlink(next.c_str()); // A partial file would keep a full disk full.
      return refuse(errc::invalid_state, next, "written", failure);
    }
  }
  if (::rename(next.c_str(), path.c_str()) != 0)
    return refuse(errc::invalid_state, path, "replaced", errno);
  // The new name is on the disk only when the folder is.
  const file folder{::open(path_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)};
  if (folder.number < 0 || ::fsync(folder.number) != 0)
    return refuse(errc::invalid_state, path_, "written", errno);
  return {};
}

expected<void> state_folder::append(std::string_view name, std::string_view text) const {
  const auto path = path_ / name;
  const file to{::open(path.c_str(), O_WRONLY | O_APPEND | O_CLOEXEC)};
  if (to.number < 0 || !write_all(to.number, text) || ::fdatasync(to.number) != 0)
    return refuse(errc::invalid_state, path, "written", errno);
  return {};
}

std::string state_folder::fingerprint() const {
  constexpr unsigned fields = STATX_INO | STATX_BTIME;
  struct statx info {};
  if (::statx(AT_FDCWD, path_.c_str(), 0, fields, &info) != 0 || (info.stx_mask & fields) != fields)
    return {};
  return std::to_string(info.stx_ino) + " " + std::to_string(info.stx_btime.tv_sec) + " "
         + std::to_string(info.stx_btime.tv_nsec) + "\n";
}

void state_folder::set_aside(std::string_view name) const {
  if (std::error_code ignored; fs::exists(path_ / name, ignored))
    fs::rename(path_ / name, free_aside_name(name), ignored);
}

void state_folder::keep_aside(std::string_view name) const {
  std::error_code ignored;
  fs::create_hard_link(path_ / name, free_aside_name(name), ignored);
}

std::string state_folder::free_aside_name(std::string_view name) const {
  std::error_code ignored;
  auto aside = (path_ / name).string() + ".unusable";
  int number = 1;
  while (number < set_aside_max && fs::exists(aside + "." + std::to_string(number), ignored))
    ++number;
  fs::rename(aside, aside + "." + std::to_string(number), ignored);
  return aside;
}

} // namespace caf_gossip
