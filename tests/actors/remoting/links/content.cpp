// Messages between nodes as bytes, and bytes that lie.
#include "actors/cluster/serialization/content.hpp"

#include <dlfcn.h>
#include <pthread.h>

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <stdexcept>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/config_value.hpp>
#include <caf/sec.hpp>

#include "actors/remoting/delivery/exposed_actors.hpp"
#include "caf_gossip/caf_error.hpp"
#include "caf_gossip/typed_state.hpp"
#include "seam/messages.hpp"
#include "test_seam/inspection.hpp"
#include "test_seam/sample_types.hpp"
#include "test_seam/types.hpp"
#include "test_seam/virtual_system.hpp"

namespace contents {

/// Takes no bytes on the wire.
struct weightless {};

CAF_GOSSIP_TEST_FIELDS(weightless)
CAF_GOSSIP_TEST_TYPE("weightless", std::vector<weightless>)

struct nameless {
  int number = 0;
};

CAF_GOSSIP_TEST_FIELDS(nameless, x.number)
CAF_GOSSIP_TEST_TYPE("nameless", nameless)

struct touchy {};

template <class Inspector>
caf_gossip::detail::inspect_result<Inspector> inspect(Inspector&, touchy&) {
  throw std::runtime_error{"not now"};
}

CAF_GOSSIP_TEST_TYPE("touchy", touchy)

struct switches {
  std::vector<bool> bits{true};
};

CAF_GOSSIP_TEST_FIELDS(switches, x.bits)
CAF_GOSSIP_TEST_TYPE("switches", std::vector<switches>)

} // namespace contents

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(contents::nameless)

namespace caf_gossip::test {

namespace {

using namespace contents;
using table = std::vector<std::vector<bool>>;

thread_local std::size_t allocations_of_thread = 0;

/// The sanitizer's runtime is also linked where only the libraries are instrumented.
bool runs_with_address_sanitizer() {
  return ::dlsym(RTLD_DEFAULT, "__asan_init") != nullptr;
}

/// Needs the address sanitizer.
bool install_allocation_counter() {
  using installer =
      int(void (*)(const volatile void*, std::size_t), void (*)(const volatile void*));
  auto* const install = reinterpret_cast<installer*>(
      ::dlsym(RTLD_DEFAULT, "__sanitizer_install_malloc_and_free_hooks"));
  const auto on_allocation = [](const volatile void*, std::size_t) { ++allocations_of_thread; };
  return install != nullptr && install(on_allocation, [](const volatile void*) {}) != 0;
}

struct content_fixture {
  caf::actor_system_config cfg;
  virtual_system sys{(add_sample_types(cfg),
                      add_type<std::vector<weightless>, std::vector<switches>, touchy>(cfg), cfg)};
  caf_gossip::exposed_actors own{sys};

  caf::error load(const std::vector<char>& from) {
    const auto result = load_content(sys, nullptr, own, from);
    return result ? caf::error{} : result.error();
  }

  caf::message there_and_back(const caf::message& what) {
    std::vector<char> bytes;
    BOOST_REQUIRE(!save_content(sys, own, what, bytes));
    const auto again = load_content(sys, nullptr, own, bytes);
    BOOST_REQUIRE(static_cast<bool>(again));
    return *again;
  }

  /// The two versions of CAF have different types of this kind.
  [[nodiscard]] std::string config_value_name() const {
    return compat::wire_name_at(sys, caf::make_message(caf::config_value{}), 0).value();
  }

  /// The bytes of a `config_value` that has a number in so many lists.
  static byte_buffer nested_lists(int levels) {
    const auto number = to_bytes(caf::config_value{1}).value();
    const auto list = to_bytes(caf::config_value{std::vector{caf::config_value{1}}}).value();
    byte_buffer result;
    for (int i = 0; i < levels; ++i)
      result.insert(result.end(), list.begin(), list.end() - std::ssize(number));
    result.insert(result.end(), number.begin(), number.end());
    return result;
  }

  /// Content of one value with this type; its length is said to be 4 GiB.
  static std::vector<char> endless(const std::string& type) {
    std::vector<char> result{0, 0, static_cast<char>(type.size() + 4)};
    result.insert(result.end(), {'@', '<', '>', '+'});
    result.insert(result.end(), type.begin(), type.end());
    result.insert(result.end(), {'\xff', '\xff', '\xff', '\xff', '\x0f'});
    result.insert(result.end(), 20, 'x');
    return result;
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(content, content_fixture)

BOOST_AUTO_TEST_CASE(has_the_bytes_of_cafs_serializer_and_comes_back_as_it_was) {
  using std::int8_t, std::int16_t, std::int64_t, std::uint8_t, std::uint16_t, std::uint64_t;
  const std::map<std::string, std::string> words{{"a", ""}, {"", std::string(300, 'b')}};
  for (const auto& one :
       {caf::make_message(), caf::make_message(std::string{"a"}, 7, 2.5, true, caf::ok_atom{}),
        caf::make_message(int8_t{-2}, int16_t{-300}, -70'000, int64_t{-5'000'000'000}),
        caf::make_message(uint8_t{200}, uint16_t{60'000}, 4'000'000'000U, ~uint64_t{1}),
        caf::make_message(0.0, -0.1, 1e300, 1e-300, -3.25F, 1e-30F, 1.5L),
        caf::make_message(std::u16string{u"ab"}, std::u32string{U"cd"}, words),
        caf::make_message(std::vector<char>(100'000, 'x'), std::vector<weightless>(1000)),
        caf::make_message(table(200, std::vector<bool>(1000, true))),
        caf::make_message(caf::make_message(1), caf::make_message(), caf::error{caf::sec::none})}) {
    std::vector<char> bytes;
    BOOST_REQUIRE(!save_content(sys, own, one, bytes));
    const auto of_caf = plain_content(sys, one);
    BOOST_TEST((bytes == of_caf));
    const auto again = there_and_back(one);
    BOOST_TEST(caf::to_string(again) == caf::to_string(one));
    BOOST_REQUIRE(!save_content(sys, own, again, bytes));
    BOOST_TEST((bytes == of_caf));
  }
}

// CAF's own serializer would never end, or write another number.
BOOST_AUTO_TEST_CASE(may_have_every_number_and_so_may_values) {
  using limits = std::numeric_limits<double>;
  for (const auto one : {limits::infinity(), -limits::infinity(), limits::denorm_min()}) {
    BOOST_TEST(there_and_back(caf::make_message(one)).get_as<double>(0) == one);
    BOOST_TEST(from_bytes<double>(to_bytes(one).value()).value() == one);
  }
  constexpr auto most = std::numeric_limits<float>::infinity();
  BOOST_TEST(there_and_back(caf::make_message(most)).get_as<float>(0) == most);
  BOOST_TEST(std::isnan(there_and_back(caf::make_message(limits::quiet_NaN())).get_as<double>(0)));
  BOOST_TEST((to_bytes(-0.0) == to_bytes(0.0)), "equal identities have equal bytes");
}

BOOST_AUTO_TEST_CASE(keeps_the_sign_of_zero) {
  const auto received = there_and_back(caf::make_message(-0.0, -0.0F, std::vector{-0.0, 0.0}));
  BOOST_TEST(std::signbit(received.get_as<double>(0)));
  BOOST_TEST(std::signbit(received.get_as<float>(1)));
  BOOST_TEST(std::signbit(received.get_as<std::vector<double>>(2).at(0)));
  BOOST_TEST(!std::signbit(received.get_as<std::vector<double>>(2).at(1)));
}

BOOST_AUTO_TEST_CASE(of_a_type_without_a_name_cannot_be_sent) {
  std::vector<char> bytes;
  BOOST_TEST(
      (save_content(sys, own, caf::make_message(nameless{}), bytes) == caf::sec::unknown_type));
}

// CAF's own deserializer takes 4 GiB for 20 bytes.
BOOST_AUTO_TEST_CASE(that_claims_to_be_long_takes_no_memory) {
  for (const auto& type :
       std::vector<std::string>{"@charbuf", "@str", "weightless", config_value_name()})
    BOOST_TEST(static_cast<bool>(load(endless(type))), type);
  std::size_t taken = 1;
  const auto read = [&](caf::deserializer& source) {
    byte_buffer bytes;
    auto failed = detail::apply(source, bytes);
    taken = bytes.capacity();
    return failed;
  };
  BOOST_TEST(!read_by(read, {0xff, 0xff, 0xff, 0x0f, 0}).has_value());
  BOOST_TEST(taken == 0U);
  byte_buffer long_lie(std::size_t{4} << 20U);
  std::ranges::copy(byte_buffer{0xff, 0xff, 0xff, 0x0f}, long_lie.begin()); // 32 MiB
  BOOST_TEST(!read_by(read, long_lie).has_value());
  BOOST_TEST(taken == 0U);
}

BOOST_AUTO_TEST_CASE(has_only_so_many_elements_without_bytes_in_all_its_lists) {
  using rows = std::vector<std::vector<weightless>>;
  const std::vector<weightless> row(1000);
  BOOST_TEST(from_bytes<rows>(to_bytes(rows(60, row)).value()).has_value());
  BOOST_TEST(!from_bytes<rows>(to_bytes(rows(70, row)).value()).has_value());
}

// CAF's own deserializer runs out of stack.
BOOST_AUTO_TEST_CASE(that_nests_deep_is_refused) {
  const auto load_lists = [&](int levels) {
    const std::string names{"@<>+" + config_value_name()};
    std::vector<char> bytes{0, 0, static_cast<char>(names.size())};
    const auto lists = nested_lists(levels);
    bytes.insert(bytes.end(), names.begin(), names.end());
    bytes.insert(bytes.end(), lists.begin(), lists.end());
    return load(bytes);
  };
  BOOST_TEST(!load_lists(63));
  BOOST_TEST(to_string(load_lists(64)).find("64 levels") != std::string::npos);
  for (const int levels : {64, 100, 100'000})
    BOOST_TEST((load_lists(levels) == caf::sec::invalid_argument), levels);
  BOOST_TEST(from_bytes<caf::config_value>(nested_lists(100)).has_value());
  BOOST_TEST(!from_bytes<caf::config_value>(nested_lists(100'000)).has_value());
  const std::string inner{"@<>+@message"};
  std::vector<char> messages;
  for (int i = 0; i < 100'000; ++i) {
    messages.insert(messages.end(), {0, 0, static_cast<char>(inner.size())});
    messages.insert(messages.end(), inner.begin(), inner.end());
  }
  BOOST_TEST(static_cast<bool>(load(messages)));
}

BOOST_AUTO_TEST_CASE(that_nests_deep_is_refused_on_a_small_stack) {
  struct job {
    byte_buffer bytes = nested_lists(100'000);
    bool is_refused = false;
  } deep;
  const auto read = [](void* what) -> void* {
    auto& one = *static_cast<job*>(what);
    one.is_refused = !from_bytes<caf::config_value>(one.bytes).has_value();
    return nullptr;
  };
  pthread_attr_t small{};
  pthread_t thread{};
  ::pthread_attr_init(&small);
  ::pthread_attr_setstacksize(&small, std::size_t{256} << 10U);
  BOOST_REQUIRE(::pthread_create(&thread, &small, read, &deep) == 0);
  ::pthread_join(thread, nullptr);
  ::pthread_attr_destroy(&small);
  BOOST_TEST(deep.is_refused);
}

// CAF forgets the error of an inner message.
BOOST_AUTO_TEST_CASE(that_is_broken_inside_or_too_long_is_refused) {
  std::vector<char> bytes;
  BOOST_REQUIRE(
      !save_content(sys, own, caf::make_message(caf::make_message(std::string{"text"})), bytes));
  for (std::size_t size = 0; size < bytes.size(); ++size)
    BOOST_TEST(static_cast<bool>(load({bytes.begin(), bytes.begin() + static_cast<long>(size)})));
  bytes.push_back(0);
  BOOST_TEST(static_cast<bool>(load(bytes)));
}

BOOST_AUTO_TEST_CASE(that_throws_while_it_is_written_is_an_error) {
  std::vector<char> bytes;
  const auto why = save_content(sys, own, caf::make_message(touchy{}), bytes);
  BOOST_TEST(from_caf(why).text.find("not now") != std::string::npos);
}

BOOST_AUTO_TEST_CASE(that_is_too_long_is_refused_before_it_is_written_whole) {
  const std::string text(100'000, 'x');
  for (const auto& message : {caf::make_message(text), caf::make_message(table(100'000, {true})),
                              caf::make_message(caf::make_message(text), 1)}) {
    std::vector<char> bytes;
    BOOST_REQUIRE(!save_content(sys, own, message, bytes));
    const auto size = bytes.size();
    BOOST_TEST(!save_content(sys, own, message, bytes, nullptr, size));
    BOOST_TEST(!!save_content(sys, own, message, bytes, nullptr, size - 1));
    const auto failure = from_caf(save_content(sys, own, message, bytes, nullptr, 1000));
    BOOST_TEST((failure.code == errc::limit_reached));
    BOOST_TEST(bytes.size() < 1100U);
  }
}

BOOST_AUTO_TEST_CASE(with_lists_of_numbers_has_the_bytes_and_the_fingerprint_of_single_numbers) {
  const auto message = caf::make_message(std::vector{1.5, -2.25e300, 0.0}, std::vector<double>{},
                                         std::vector<std::int16_t>{-2, 258});
  const caf_gossip::message_types types{sys, "a"};
  caf_gossip::message_types::trace written{types};
  caf_gossip::message_types::trace read{types};
  std::vector<char> bytes;
  BOOST_REQUIRE(!save_content(sys, own, message, bytes, &written));
  BOOST_TEST(bytes == plain_content(sys, message));
  BOOST_TEST(caf::to_string(load_content(sys, nullptr, own, bytes, &read).value())
             == caf::to_string(message));
  BOOST_TEST(written.fingerprint() == fingerprint_of(sys, message));
  BOOST_TEST(read.fingerprint() == written.fingerprint());
  bytes.pop_back();
  BOOST_TEST((load(bytes) == caf::sec::end_of_stream));
  BOOST_TEST((load(endless("std::vector<double>")) == caf::sec::end_of_stream));
}

BOOST_AUTO_TEST_CASE(with_an_empty_bit_vector_arrives_unchanged_or_is_refused) {
  std::vector<switches> value(2);
  value[0].bits = {false, true};
  BOOST_TEST(
      there_and_back(caf::make_message(value, table{{}, {true}})).get_as<table>(1)[0].empty());
  value[1].bits.clear();
  if constexpr (!refills_bit_vectors) {
    BOOST_TEST(
        there_and_back(caf::make_message(value)).get_as<std::vector<switches>>(0)[1].bits.empty());
    return;
  }
  std::vector<char> bytes;
  BOOST_REQUIRE(!save_content(sys, own, caf::make_message(value), bytes));
  BOOST_TEST(from_caf(load(bytes)).text.find("'switches': CAF cannot load an empty")
             != std::string::npos);
}

BOOST_AUTO_TEST_CASE(that_steers_caf_itself_is_refused) {
  for (const auto* type : {"@group", "@open_stream_msg", "@upstream_msg", "@downstream_msg", // 0.17
                           "caf::action", "caf::async::batch", "caf::shared_action_ptr",     // 1.x
                           "caf::stream_open_msg", "caf::stream_batch_msg", "caf::timeout_msg"})
    BOOST_TEST((load(endless(type)) == caf::sec::unknown_type), type);
}

BOOST_AUTO_TEST_CASE(takes_one_allocation_for_its_values_and_one_for_a_long_string,
                     *boost::unit_test::precondition([](auto) {
                       return runs_with_address_sanitizer();
                     })) {
  BOOST_REQUIRE(install_allocation_counter());
  std::vector<char> bytes;
  BOOST_REQUIRE(!save_content(sys, own, caf::make_message(7, std::string(100, 'x')), bytes));
  BOOST_REQUIRE(!load(bytes)); // Fills the caches of types.
  const auto before = allocations_of_thread;
  const auto failure = load(bytes);
  const auto allocations = allocations_of_thread - before;
  BOOST_CHECK(!failure);
  BOOST_TEST(allocations == 2U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
