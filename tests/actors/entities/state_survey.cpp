// Which omitted members and which field names the samples of a state type show.
#include "actors/entities/serialization/state_survey.hpp"

#include <any>
#include <array>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <stdexcept>
#include <string>
#include <tuple>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <caf/event_based_actor.hpp>

#include "actors/entities/serialization/state_codec.hpp"
#include "caf_gossip/portable.hpp"
#include "test_seam/inspection.hpp"
#include "test_seam/types.hpp"

namespace caf_gossip::test {

namespace {

template <class State>
std::string omission() {
  const auto checked = check_members(class_of_state<State>);
  return checked ? "" : checked.error().text;
}

template <class State>
bool omits(int position) {
  return omission<State>().starts_with("`inspect` omits member " + std::to_string(position)
                                       + " of");
}

template <class State>
std::string names() {
  return field_names_of(class_of_state<State>);
}

struct point {
  int east = 0;
  int north = 0;
};

auto inspect(auto& f, point& x) {
  return compat::fields(f, x, "east", x.east, "north", x.north);
}

/// Each of the next three has a member of any type between two numbers.
template <class T>
struct around {
  int first = 0;
  T middle{};
  int last = 0;
};

template <class Inspector, class T>
auto inspect(Inspector& f, around<T>& x) {
  return compat::fields(f, x, "first", x.first, "middle", x.middle, "last", x.last);
}

template <class T>
struct without_middle {
  int first = 0;
  T middle{};
  int last = 0;
};

template <class Inspector, class T>
auto inspect(Inspector& f, without_middle<T>& x) {
  return inspect_values(f, x.first, x.last);
}

template <class T>
struct marked_middle {
  int first = 0;
  T middle{};
  int last = 0;
};

template <class Inspector, class T>
auto inspect(Inspector& f, marked_middle<T>& x) {
  return compat::fields(f, x, "first", x.first, not_stored(x.middle), "last", x.last);
}

enum class color : std::uint8_t { red, green };

struct without_inspect {
  std::vector<int> values;
};

struct listed_twice {
  int visits = 0;
  int points = 0;
};

auto inspect(auto& f, listed_twice& x) {
  return compat::fields(f, x, "visits", x.visits, "points", x.visits);
}

struct derived : point {
  int height = 0;
};

auto inspect(auto& f, derived& x) {
  return compat::fields(f, x, "east", x.east, "height", x.height);
}

struct one_mark {
  int cache = 0;
  int total = 0;
  int forgotten = 0;
};

template <class Inspector>
auto inspect(Inspector& f, one_mark& x) {
  return inspect_with_added(f, x.total, not_stored(x.cache));
}

struct conditional {
  bool is_set = false;
  int amount = 0;
};

template <class Inspector>
auto inspect(Inspector& f, conditional& x) {
  return x.is_set ? inspect_values(f, x.is_set, x.amount) : inspect_values(f, x.is_set);
}

struct either {
  bool is_closed = false;
  int balance = 0;
  int closed_at = 0;
};

template <class Inspector>
auto inspect(Inspector& f, either& x) {
  return inspect_values(f, x.is_closed, x.is_closed ? x.closed_at : x.balance);
}

struct indexed {
  std::vector<int> digits{0};
};
CAF_GOSSIP_TEST_FIELDS(indexed, x.digits[0])

struct with_arrays {
  int stored[2]{};
  int cached[3]{};
  unsigned bits : 3 = 0;
};

auto inspect(auto& f, with_arrays& x) {
  return compat::fields(f, x, "stored", x.stored, not_stored(x.cached), not_stored(x.bits));
}

struct tree {
  int value = 0;
  std::vector<tree> children;
};

template <class Inspector>
detail::inspect_result<Inspector> inspect(Inspector& f, tree& x) {
  return compat::fields(f, x, "value", x.value, "children", x.children);
}

struct boxed {
  const char* name = "boxed";
  int count = 0;
  std::shared_ptr<int> content = std::make_shared<int>();
};
CAF_GOSSIP_TEST_FIELDS(boxed, x.count, *x.content)

struct takes_anything {
  takes_anything() = default;
  template <class T>
  takes_anything(T&& text) : size(text.size()) {} // NOLINT(bugprone-forwarding-reference-overload)
  std::size_t size = 0;
};

struct constructed {
  constructed() { cache = 1; }
  int total = 0;
  int limit = 0;
  int cache = 0;
};

auto inspect(auto& f, constructed& x) {
  return compat::fields(f, x, "total", x.total, "limit", x.limit);
}

class encapsulated {
public:
  caf::event_based_actor* self = nullptr;
  const char* name = "encapsulated";

  friend auto inspect(auto& f, encapsulated& x) {
    return compat::fields(f, x, "total", x.total_, not_stored(x.cache_), "is_open", x.is_open_,
                          "amount", x.last_.amount, "is_paid", x.last_.is_paid,
                          added_in<1>("bonus", x.bonus_, 0));
  }

private:
  bool is_open_ = false;
  struct {
    std::int64_t amount;
    bool is_paid;
  } last_{};
  int bonus_ = 0;
  std::string cache_;
  short total_ = 0;
};

class computed {
  friend auto inspect(auto& f, computed& x) {
    auto cents = x.euros_ * 100 + x.cents_;
    return compat::fields(f, x, "cents", cents);
  }

  int euros_ = 0;
  int cents_ = 0;
};

struct only_from_actor {
  explicit only_from_actor(caf::event_based_actor*) {}
  int total = 0;
  int limit = 0;
};

auto inspect(auto& f, only_from_actor& x) {
  return compat::fields(f, x, "total", x.total, "limit", x.limit);
}

struct throwing {
  int total = 0;
};

template <class Inspector>
detail::inspect_result<Inspector> inspect(Inspector&, throwing&) {
  throw std::runtime_error{"broken"};
}

struct extended {
  int total = 0;
  int bonus = 0;
};

auto inspect(auto& f, extended& x) {
  return compat::fields(f, x, added_in<1>("bonus", x.bonus, 0), "total", x.total);
}

template <class... Types>
constexpr bool need_a_field = (detail::has_unlisted_member<around<Types>, 2>() && ...)
                              && !(detail::has_unlisted_member<around<Types>, 3>() || ...);

template <class... Types>
constexpr bool need_no_field = (detail::has_unlisted_member<around<Types>, 1>() && ...)
                               && !(detail::has_unlisted_member<around<Types>, 2>() || ...);

static_assert(need_a_field<bool, std::string, point, boxed, std::mutex, std::unique_ptr<int>, int*,
                           std::optional<int>, std::optional<std::string>, caf_optional<int>,
                           caf_variant<int, std::string>, std::array<int, 100>, caf::actor>);
struct tag {};
struct tagged : tag {
  int total = 0;
};
static_assert(detail::has_unlisted_member<tagged, 0>()
              && !detail::has_unlisted_member<tagged, 1>());
static_assert(need_no_field<caf::event_based_actor*, const char*, caf::unit_t>);

} // namespace

BOOST_AUTO_TEST_SUITE(state_survey)

using sampled_types =
    std::tuple<bool, double, color, std::string, std::chrono::seconds,
               std::chrono::system_clock::time_point, std::vector<bool>,
               std::vector<without_inspect>, std::map<std::string, int>, std::optional<int>,
               std::optional<std::string>, std::pair<int, int>, std::array<int, 100>>;

BOOST_AUTO_TEST_CASE_TEMPLATE(an_omitted_member_needs_a_mark, T, sampled_types) {
  BOOST_TEST(omits<without_middle<T>>(2), omission<without_middle<T>>());
  BOOST_TEST(omission<marked_middle<T>>() == "");
}

BOOST_AUTO_TEST_CASE(names_the_struct_the_type_and_both_remedies) {
  const auto text = omission<listed_twice>();
  for (const auto* part : {"member 2 of", "listed_twice', of type 'int'", "added_in", "not_stored"})
    BOOST_TEST(text.find(part) != std::string::npos, text);
}

BOOST_AUTO_TEST_CASE(finds_omissions_at_any_depth) {
  BOOST_TEST(omits<around<listed_twice>>(2));
  BOOST_TEST(omits<around<std::optional<listed_twice>>>(2));
  BOOST_TEST((omits<std::map<int, std::vector<around<listed_twice>>>>(2)));
  BOOST_TEST(omits<without_middle<without_inspect>>(1));
  BOOST_TEST(omits<derived>(2));
  BOOST_TEST(omits<without_middle<std::vector<encapsulated>>>(2));
  BOOST_TEST(omission<marked_middle<without_inspect>>() == "");
}

BOOST_AUTO_TEST_CASE(finds_unlisted_bytes_in_a_class_that_is_no_aggregate) {
  for (const auto& text : {omission<constructed>(), omission<around<std::vector<constructed>>>()})
    BOOST_TEST(text.find("constructed' within its bytes 8 to 11") != std::string::npos, text);
}

BOOST_AUTO_TEST_CASE(a_mark_excuses_one_member) {
  BOOST_TEST(omits<one_mark>(3));
}

BOOST_AUTO_TEST_CASE(a_mark_has_no_bytes) {
  const auto bytes_of = [](auto state) {
    return save_state([&](caf::serializer& sink) { return detail::apply(sink, state); }).value();
  };
  const auto marked = bytes_of(marked_middle<int>{1, 2, 3});
  const auto unmarked = bytes_of(without_middle<int>{1, 2, 3});
  BOOST_TEST(marked.bytes == unmarked.bytes);
  BOOST_TEST(marked.fingerprint == unmarked.fingerprint);
}

BOOST_AUTO_TEST_CASE(accepts_complete_states) {
  BOOST_TEST(omission<conditional>() == "");
  BOOST_TEST(omission<either>() == "");
  BOOST_TEST(omission<indexed>() == "");
  BOOST_TEST(omission<encapsulated>() == "");
  BOOST_TEST(omission<computed>() == "");
  BOOST_TEST(omission<with_arrays>() == "");
  BOOST_TEST(omission<tree>() == "");
  BOOST_TEST(omission<extended>() == "");
  BOOST_TEST(omission<around<caf_optional<int>>>() == "");
  BOOST_TEST(omission<marked_middle<caf_optional<int>>>() == "");
  BOOST_TEST(omission<without_middle<caf::event_based_actor*>>() == "");
  BOOST_TEST(omission<without_middle<const char*>>() == "");
}

BOOST_AUTO_TEST_CASE(accepts_what_it_cannot_sample) {
  BOOST_TEST(omission<around<boxed>>() == "");
  BOOST_TEST(omission<around<std::vector<boxed>>>() == "");
  BOOST_TEST(omission<without_middle<std::mutex>>() == "");
  BOOST_TEST(omission<without_middle<std::any>>() == "");
  BOOST_TEST(omission<without_middle<takes_anything>>() == "");
  BOOST_TEST(omission<only_from_actor>() == "");
  BOOST_TEST(omission<throwing>() == "");
}

BOOST_AUTO_TEST_CASE(lists_the_names_at_any_depth) {
  BOOST_TEST(names<around<point>>() == "first,middle(east,north),last");
  BOOST_TEST(names<around<std::optional<point>>>() == "first,middle(east,north),last");
  BOOST_TEST(
      (names<around<std::map<int, std::vector<point>>>>() == "first,middle(east,north),last"));
  BOOST_TEST(names<marked_middle<point>>() == "first,last");
  BOOST_TEST(names<extended>() == "bonus,total");
  BOOST_TEST(names<tree>() == "value,children");
  BOOST_TEST(names<constructed>() == "total,limit");
  BOOST_TEST(names<only_from_actor>() == "");
  BOOST_TEST(names<throwing>() == "");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
