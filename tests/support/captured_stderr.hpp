/// Redirects the standard error of this process into a temporary file while it lives.
#pragma once

#include <unistd.h>

#include <cstddef>
#include <cstdio>
#include <string>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

class captured_stderr {
public:
  captured_stderr() { BOOST_REQUIRE(file_ && ::dup2(::fileno(file_), STDERR_FILENO) >= 0); }
  ~captured_stderr() {
    ::dup2(original_, STDERR_FILENO);
    ::close(original_);
    (void)std::fclose(file_);
  }
  captured_stderr(const captured_stderr&) = delete;
  captured_stderr& operator=(const captured_stderr&) = delete;

  [[nodiscard]] std::string text() const {
    std::string result(static_cast<std::size_t>(::lseek(::fileno(file_), 0, SEEK_CUR)), '\0');
    BOOST_REQUIRE(::pread(::fileno(file_), result.data(), result.size(), 0) >= 0);
    return result;
  }

private:
  std::FILE* const file_ = std::tmpfile();
  const int original_ = ::dup(STDERR_FILENO);
};

} // namespace caf_gossip::test
