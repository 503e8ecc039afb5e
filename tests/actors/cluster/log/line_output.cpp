// Lines for a reader that is slow, gone, or a full disk.
#include "actors/cluster/admin/log/line_output.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>

#include <boost/test/unit_test.hpp>

#include "actors/cluster/admin/log/event_writer.hpp"

namespace caf_gossip::test {

namespace {

/// A pipe whose reader is the test.
struct pipe_reader {
  std::array<int, 2> ends{};

  pipe_reader() {
    BOOST_REQUIRE(::pipe2(ends.data(), O_CLOEXEC) == 0);
    BOOST_REQUIRE(::fcntl(ends[0], F_SETFL, O_NONBLOCK) == 0);
  }
  ~pipe_reader() {
    close_reader();
    ::close(ends[1]);
  }
  pipe_reader(const pipe_reader&) = delete;
  pipe_reader& operator=(const pipe_reader&) = delete;

  void close_reader() {
    if (ends[0] >= 0)
      ::close(std::exchange(ends[0], -1));
  }
  [[nodiscard]] std::string path() const { return "/dev/fd/" + std::to_string(ends[1]); }
  [[nodiscard]] std::string read_all() const {
    std::string result;
    std::array<char, 4096> part{};
    for (ssize_t size = 0; (size = ::read(ends[0], part.data(), part.size())) > 0;)
      result.append(part.data(), static_cast<std::size_t>(size));
    return result;
  }
};

} // namespace

BOOST_AUTO_TEST_SUITE(line_output)

BOOST_AUTO_TEST_CASE(does_not_wait_for_a_slow_reader_and_says_what_was_lost) {
  const pipe_reader reader;
  auto sut = caf_gossip::line_output::open(reader.path()).value();
  std::uint64_t written = 0;
  while (sut.write(std::string(1000, 'x')))
    ++written;
  BOOST_TEST(written > 10U);
  BOOST_TEST(!sut.write("lost too"));
  BOOST_TEST(sut.lost() == 2U);
  BOOST_TEST(reader.read_all().size() == written * 1001);
  BOOST_TEST(sut.write("again"));
  BOOST_TEST(reader.read_all() == "caf_gossip: 2 log lines were dropped\nagain\n");
}

BOOST_AUTO_TEST_CASE(says_in_json_what_was_lost_of_json) {
  const pipe_reader reader;
  auto sut = caf_gossip::line_output::open(reader.path(), true).value();
  while (sut.write("{}")) {
  }
  (void)reader.read_all();
  BOOST_TEST(sut.write("{}"));
  BOOST_TEST(reader.read_all()
             == R"({"event":"lines_lost","text":"1 log lines were dropped"})"
                "\n{}\n");
}

BOOST_AUTO_TEST_CASE(survives_a_reader_that_is_gone) {
  pipe_reader reader;
  auto sut = caf_gossip::line_output::open(reader.path()).value();
  reader.close_reader();
  BOOST_TEST(!sut.write("nobody reads this"));
}

BOOST_AUTO_TEST_CASE(escapes_invalid_utf8) {
  const pipe_reader reader;
  auto sut = caf_gossip::line_output::open(reader.path()).value();
  // A stray continuation byte, Latin-1, an overlong form, a surrogate, U+110000, and a truncation.
  BOOST_TEST(sut.write("\u00eb \x9b \xeb \xc0\x80 \xed\xa0\x80 \xf4\x90\x80\x80 \xe2\x82"));
  BOOST_TEST(reader.read_all()
             == "\u00eb \\x9b \\xeb \\xc0\\x80 \\xed\\xa0\\x80 \\xf4\\x90\\x80\\x80 \\xe2\\x82\n");
  BOOST_TEST(sut.write(std::string(caf_gossip::line_output::line_bytes_max, '\x80')));
  BOOST_TEST(reader.read_all().size() == caf_gossip::line_output::line_bytes_max);
}

BOOST_AUTO_TEST_CASE(cuts_between_letters) {
  const pipe_reader reader;
  auto sut = caf_gossip::line_output::open(reader.path()).value();
  std::string line(caf_gossip::line_output::line_bytes_max - 2, 'x');
  BOOST_TEST(sut.write(line + "\xc3\xa4"));
  BOOST_TEST(reader.read_all() == line + "\n");
}

BOOST_AUTO_TEST_CASE(counts_lines_for_which_a_disk_has_no_room) {
  auto sut = caf_gossip::line_output::open("/dev/full").value();
  BOOST_TEST(!sut.write("too much"));
  BOOST_TEST(sut.lost() == 1U);
}

BOOST_AUTO_TEST_CASE(cuts_a_line_that_is_too_long) {
  const pipe_reader reader;
  auto sut = caf_gossip::line_output::open(reader.path()).value();
  BOOST_TEST(sut.write(std::string(10'000, 'x')));
  BOOST_TEST(reader.read_all().size() == caf_gossip::line_output::line_bytes_max);
}

BOOST_AUTO_TEST_CASE(goes_on_in_a_new_file_when_the_old_one_was_renamed) {
  const auto folder = std::filesystem::temp_directory_path()
                      / ("caf_gossip_rotation_" + std::to_string(::getpid()));
  std::filesystem::create_directory(folder);
  const auto read = [&](const char* name) {
    std::ifstream in{folder / name};
    return std::string{std::istreambuf_iterator<char>{in}, {}};
  };
  auto sut = caf_gossip::line_output::open(folder / "log").value();
  BOOST_TEST(sut.write("before"));
  std::filesystem::rename(folder / "log", folder / "log.1");
  BOOST_TEST(sut.write("after"));
  BOOST_TEST(sut.write("and later"));
  BOOST_TEST(read("log.1") == "before\n");
  BOOST_TEST(read("log") == "after\nand later\n");
  std::filesystem::remove_all(folder);
  BOOST_TEST(sut.write("nowhere to go"), "the old file is still there for this process");
}

BOOST_AUTO_TEST_CASE(says_why_a_file_cannot_be_opened) {
  const auto refused = caf_gossip::line_output::open("/no/such/folder/log");
  BOOST_TEST(refused.error().code == errc::invalid_config);
  BOOST_TEST(refused.error().text.find("No such file") != std::string::npos);
}

BOOST_AUTO_TEST_CASE(one_kind_of_line_does_not_hide_the_others) {
  caf_gossip::line_quota quota;
  const time_point now{std::chrono::hours{1}};
  for (std::uint32_t i = 0; i < line_quota::lines_max; ++i)
    BOOST_REQUIRE(quota.refuse("send_failed", now) == 0U);
  BOOST_TEST(quota.refuse("send_failed", now) == 1U);
  BOOST_TEST(quota.refuse("dead", now) == 0U);
  BOOST_TEST(quota.refuse("send_failed", now + line_quota::span) == 0U);
  BOOST_TEST(quota.take_left_out("send_failed") == 1U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
