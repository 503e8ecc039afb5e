#include "caf_gossip/net/text_file.hpp"

#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <memory>
#include <system_error>

#include <unistd.h>

#include "caf_gossip/base/text/lines.hpp"

namespace caf_gossip::net {

namespace {

namespace fs = std::filesystem;

auto refuse(std::string why) {
  return fail(errc::invalid_config, std::move(why));
}

/// Errors: others may do one of the things that are `forbidden` to them.
expected<void> check_access(const std::string& file, fs::perms forbidden, const std::string& why) {
  std::error_code failure;
  const auto status = fs::status(file, failure);
  if (failure)
    return refuse("cannot be read: " + failure.message());
  if (fs::is_directory(status))
    return refuse("is a directory; expected a file");
  if (!fs::is_regular_file(status))
    return refuse("is not a regular file");
  if ((status.permissions() & forbidden) != fs::perms::none)
    return refuse(why);
  return {};
}

} // namespace

bool may_read_file(const std::string& file) {
  return ::access(file.c_str(), R_OK) == 0;
}

expected<std::string> read_raw_file(const std::string& file, std::size_t bytes_max) {
  // The mode "e" is close-on-exec, which std::ifstream lacks.
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> in{std::fopen(file.c_str(), "rbe"),
                                                           std::fclose};
  std::string text;
  std::array<char, 4096> chunk{};
  for (auto size = chunk.size(); in && size == chunk.size() && text.size() <= bytes_max;) {
    size = std::fread(chunk.data(), 1, chunk.size(), in.get());
    text.append(chunk.data(), size);
  }
  if (!in || std::ferror(in.get()) != 0) // a folder can be opened, but not read
    return refuse("cannot be read: " + std::string{std::strerror(errno)});
  if (text.size() > bytes_max)
    return refuse("is longer than " + std::to_string(bytes_max) + " bytes");
  return text;
}

expected<std::string> read_text_file(const std::string& file, std::size_t bytes_max) {
  return read_raw_file(file, bytes_max).and_then([](std::string&& text) -> expected<std::string> {
    return text_of_file(std::move(text));
  });
}

expected<std::string> read_trusted_file(const std::string& file, std::size_t bytes_max) {
  return check_access(file, fs::perms::others_write, "is world-writable; run chmod o-w on it")
      .and_then([&] { return read_text_file(file, bytes_max); });
}

expected<std::string> read_secret(const std::string& file, std::size_t bytes_max) {
  return check_access(file, fs::perms::others_read | fs::perms::others_write,
                      "is world-readable or world-writable; run chmod 600 on it")
      .and_then([&] { return read_text_file(file, bytes_max); });
}

} // namespace caf_gossip::net
