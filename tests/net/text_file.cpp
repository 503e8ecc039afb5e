#include "caf_gossip/net/text_file.hpp"

#include <cstddef>
#include <fstream>
#include <limits>
#include <string>

#include <boost/test/unit_test.hpp>

#include "tests/support/temporary_folder.hpp"

namespace caf_gossip::test {

namespace {

struct raw_file {
  /// Returns the content, which has NUL bytes and differs from chunk to chunk.
  std::string write(std::size_t size) const {
    std::string content;
    for (std::size_t i = 0; i < size; ++i)
      content += static_cast<char>(i % 251);
    std::ofstream{path, std::ios::binary} << content;
    return content;
  }

  [[nodiscard]] static std::string refusal(const std::string& file, std::size_t bytes_max) {
    const auto result = net::read_raw_file(file, bytes_max);
    BOOST_REQUIRE(!result);
    BOOST_TEST(result.error().code == errc::invalid_config);
    return result.error().text;
  }

  temporary_folder folder;
  std::string path = folder.file("file");
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(text_file, raw_file)

// The file is read in chunks of 4096 bytes.
BOOST_AUTO_TEST_CASE(is_read_unchanged_up_to_the_limit_and_refused_beyond) {
  for (const std::size_t size : {0U, 1U, 4095U, 4096U, 4097U, 8191U, 8192U, 8193U}) {
    const auto content = write(size);
    BOOST_TEST((net::read_raw_file(path) == content), size);
    BOOST_TEST((net::read_raw_file(path, size) == content), size);
    write(size + 1);
    BOOST_TEST(refusal(path, size) == "is longer than " + std::to_string(size) + " bytes");
  }
}

BOOST_AUTO_TEST_CASE(has_a_default_limit_of_one_mebibyte) {
  const auto content = write(1U << 20U);
  BOOST_TEST((net::read_raw_file(path) == content));
  write(content.size() + 1);
  BOOST_TEST(!net::read_raw_file(path));
}

BOOST_AUTO_TEST_CASE(takes_no_memory_for_its_limit) {
  const auto content = write(10);
  BOOST_TEST((net::read_raw_file(path, std::numeric_limits<std::size_t>::max()) == content));
}

BOOST_AUTO_TEST_CASE(that_cannot_be_read_is_refused_with_the_cause) {
  BOOST_TEST(refusal(path, 10) == "cannot be read: No such file or directory");
  BOOST_TEST(refusal(folder.file(""), 10) == "cannot be read: Is a directory");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
