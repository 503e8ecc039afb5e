// The backstops and the stopwatch of the tests on real time.
#include <chrono>
#include <cstdlib>
#include <stdexcept>
#include <string>

#include <boost/test/unit_test.hpp>

#include "tests/support/timing.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

class scoped_variable {
public:
  scoped_variable(const char* name, const char* value) : name_(name) {
    if (const char* previous = std::getenv(name))
      previous_ = previous;
    ::setenv(name, value, 1);
  }
  ~scoped_variable() { ::setenv(name_, previous_.c_str(), 1); }
  scoped_variable(const scoped_variable&) = delete;
  scoped_variable& operator=(const scoped_variable&) = delete;

private:
  const char* name_;
  std::string previous_;
};

} // namespace

BOOST_AUTO_TEST_SUITE(timing_support)

BOOST_AUTO_TEST_CASE(one_variable_scales_the_backstops) {
  const auto scaled = [](const char* factor) {
    const scoped_variable scale{"CAF_GOSSIP_TEST_TIME_SCALE", factor};
    return backstop(10s).count();
  };
  BOOST_TEST(scaled("2.5") == 25);
  BOOST_TEST(scaled("") == 10);
}

BOOST_AUTO_TEST_CASE(a_broken_promise_fails_only_a_timing_run) {
  for (const bool is_timing_run : {false, true}) {
    const scoped_variable timing{"CAF_GOSSIP_TIMING", is_timing_run ? "1" : ""};
    BOOST_TEST(stopwatch{}.is_within(1h));
    BOOST_TEST(stopwatch{}.is_within(-1s) == !is_timing_run); // No stall can explain this excess.
  }
}

BOOST_AUTO_TEST_CASE(a_timeout_grows_until_it_suffices_or_exceeds_the_backstop) {
  std::string attempts;
  with_sufficient_timeout(1ms, [&](auto timeout) {
    attempts += std::to_string(timeout.count()) + ' ';
    return timeout >= 8ms;
  });
  BOOST_TEST(attempts == "1 2 4 8 ");
  BOOST_CHECK_THROW(with_sufficient_timeout(1ms, [](auto) { return false; }), std::runtime_error);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
