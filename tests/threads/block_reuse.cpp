#include <cstddef>
#include <thread>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/cluster/memory/recycled.hpp"
#include "actors/cluster/memory/scratch_buffer.hpp"

namespace caf_gossip::test {

namespace {

using cache = block_cache<24>;

struct late_release {
  std::size_t* cached = nullptr;

  ~late_release() {
    cache::release(block);
    *cached = cache::size();
  }

  void* block = cache::allocate();
};

using scratch = scratch_buffer<100>;

struct late_serializer {
  std::size_t* capacity = nullptr;

  ~late_serializer() { *capacity = scratch{}.bytes().capacity(); }
};

} // namespace

BOOST_AUTO_TEST_SUITE(block_reuse)

BOOST_AUTO_TEST_CASE(keeps_a_limited_number_of_blocks) {
  std::vector<void*> blocks(10 * cache::blocks_max);
  std::thread{[&] {
    for (auto*& block : blocks)
      block = cache::allocate();
  }}.join();
  for (auto* block : blocks)
    cache::release(block);
  BOOST_TEST(cache::size() == cache::blocks_max);
  auto* const reused = cache::allocate();
  BOOST_TEST(reused == blocks[cache::blocks_max - 1]);
  cache::release(reused);
}

BOOST_AUTO_TEST_CASE(keeps_nothing_after_its_thread_has_ended) {
  std::size_t cached = 1;
  std::thread{[&] {
    thread_local const late_release destroyed_last{&cached};
    cache::release(cache::allocate());
  }}.join();
  BOOST_TEST(cached == 0U);
}

BOOST_AUTO_TEST_CASE(retains_a_scratch_buffer_up_to_its_limit) {
  scratch{}.bytes() = std::vector<char>(100);
  BOOST_TEST(scratch{}.bytes().capacity() == 100U);
  scratch{}.bytes() = std::vector<char>(101);
  BOOST_TEST(scratch{}.bytes().capacity() == 0U);
}

BOOST_AUTO_TEST_CASE(gives_a_nested_serializer_another_buffer) {
  scratch outer;
  outer.bytes() = {'a'};
  scratch{}.bytes() = {'b'};
  BOOST_TEST(outer.bytes() == std::vector<char>{'a'});
}

BOOST_AUTO_TEST_CASE(lends_no_destroyed_buffer_while_its_thread_exits) {
  std::size_t capacity = 1;
  std::thread{[&] {
    thread_local const late_serializer destroyed_last{&capacity};
    scratch{}.bytes().resize(10);
  }}.join();
  BOOST_TEST(capacity == 0U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
