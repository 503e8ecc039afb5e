// Versions, fingerprints and conversions of states, and states that CAF alone would change.
#include "actors/entities/serialization/state_schema.hpp"

#include <any>
#include <cmath>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <stdexcept>
#include <string>
#include <tuple>
#include <type_traits>
#include <unordered_map>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entity_options.hpp"
#include "caf_gossip/portable.hpp"
#include "caf_gossip/state_versions.hpp"
#include "caf_gossip/typed_state.hpp"
#include "test_seam/inspection.hpp"
#include "test_seam/types.hpp"

namespace caf_gossip::test {

namespace {

using euros = std::int32_t;
using cents = std::int64_t;
using wallet = std::pair<cents, std::string>;

cents to_cents(euros amount) {
  return cents{amount} * 100;
}

wallet add_currency(cents amount) {
  return {amount, "EUR"};
}

struct switches {
  std::vector<bool> bits{true, true};
  friend bool operator==(const switches&, const switches&) = default;
};

CAF_GOSSIP_TEST_FIELDS(switches, x.bits)
CAF_GOSSIP_TEST_TYPE("panel_switches", switches)

struct panel {
  switches member;
  std::vector<switches> list;
  std::unordered_map<int, switches> map;
  std::optional<switches> standard_optional;
  caf_optional<switches> own_optional;
  caf_variant<int, switches> variant;
  int loads = 0;
};

template <class Inspector>
auto inspect(Inspector& f, panel& x) {
  const auto count = [&x] { ++x.loads; };
  return inspect_and_then(f, count, x.member, x.list, x.map, x.standard_optional, x.own_optional,
                          x.variant);
}

/// Its functions hide the static type of the inspector.
struct opaque_switches {
  std::vector<bool> bits{true};
};

auto inspect(caf::serializer& f, opaque_switches& x) {
  return inspect_values(f, x.bits);
}

auto inspect(caf::deserializer& f, opaque_switches& x) {
  return inspect_values(f, x.bits);
}

/// Only a load makes it fit for saving.
struct lazy_blob {
  std::shared_ptr<int> content;
};

template <class Inspector>
detail::inspect_result<Inspector> inspect(Inspector& f, lazy_blob& x) {
  if (is_loading<Inspector>)
    x.content = std::make_shared<int>();
  return inspect_values(f, *x.content);
}

/// Its `inspect` exists for CAF's two inspectors only, as one in a source file does.
struct two_inspectors {
  std::vector<lazy_blob> blobs;
  std::any accepts_a_bit_vector{};
};

template <class Inspector>
detail::inspect_result<Inspector> inspect(Inspector& f, two_inspectors& x) {
  static_assert(
      std::is_same_v<Inspector, caf::serializer> || std::is_same_v<Inspector, caf::deserializer>);
  return inspect_values(f, x.blobs);
}

struct reads_signed {
  std::uint32_t number = 0;
};

auto inspect(caf::serializer& f, reads_signed& x) {
  return inspect_values(f, x.number);
}

auto inspect(caf::deserializer& f, reads_signed& x) {
  std::int32_t number = 0;
  auto result = inspect_values(f, number);
  x.number = static_cast<std::uint32_t>(number);
  return result;
}

/// Without its added field it has the bytes of `cents`.
template <class T>
struct extended {
  cents amount = 0;
  T added{};
};

template <class Inspector, class T>
detail::inspect_result<Inspector> inspect(Inspector& f, extended<T>& x) {
  return inspect_with_added(f, x.amount, added_in<1>("added", x.added, {}));
}

struct extended_twice {
  cents amount = 0;
  int added = 0;
  std::string currency = "USD";
};

template <class Inspector>
detail::inspect_result<Inspector> inspect(Inspector& f, extended_twice& x) {
  return compat::fields(f, x, "amount", x.amount, added_in<2>("currency", x.currency, "EUR"),
                        added_in<1>("added", x.added, 0));
}

struct pinned {
  explicit pinned(int number) : owner(number) {}
  int owner;
  cents amount = 0;
  std::mutex immovable;
};

CAF_GOSSIP_TEST_FIELDS(pinned, x.amount)

struct constructed {
  explicit constructed(cents initial) : amount(initial) {}
  cents amount;
};

CAF_GOSSIP_TEST_FIELDS(constructed, x.amount)

template <class State>
caf_gossip::state_schema schema_of(const entity_options& options = {}) {
  return caf_gossip::state_schema::make(class_of_state<State>, options).value();
}

template <class State>
typed_bytes saved(State state, const entity_options& options = {}) {
  return schema_of<State>(options).save(&state).value();
}

template <class State>
expected<State> loaded(const typed_bytes& stored, const entity_options& options = {}) {
  State state{};
  return schema_of<State>(options).load(&state, stored.type, stored.bytes).map([&] {
    return state;
  });
}

template <class Result>
std::string failure_of(const Result& result) {
  return result ? "no error" : result.error().text;
}

boost::test_tools::predicate_result fails_with(const auto& result, const std::string& part) {
  boost::test_tools::predicate_result found{failure_of(result).find(part) != std::string::npos};
  found.message() << failure_of(result);
  return found;
}

entity_options wallet_versions() {
  return {.state_version = 2, .upgrades = {upgrade(0, 1, to_cents), upgrade(1, 2, add_currency)}};
}

} // namespace

BOOST_AUTO_TEST_SUITE(state_schema)

BOOST_AUTO_TEST_CASE(upgrades_through_a_chain_or_directly) {
  const wallet expected_wallet{500, "EUR"};
  auto options = wallet_versions();
  BOOST_TEST((loaded<wallet>(saved(euros{5}), options) == expected_wallet));
  BOOST_TEST((loaded<wallet>(saved(cents{500}, {.state_version = 1}), options) == expected_wallet));
  BOOST_TEST((loaded<wallet>({{}, saved(euros{5}).bytes}, options) == expected_wallet));
  BOOST_TEST(saved(expected_wallet, options).type.version == 2U);
  options.upgrades[0] = upgrade(0, 2, [](const euros& amount) { return wallet{amount, "DEM"}; });
  BOOST_TEST(loaded<wallet>(saved(euros{5}), options).value().second == "DEM");
}

BOOST_AUTO_TEST_CASE(chooses_among_the_upgrades_of_one_version_by_fingerprint) {
  auto options = wallet_versions();
  BOOST_TEST(
      fails_with(loaded<wallet>(saved(2.5F), options), "0 to 1 cannot read it: its fingerprint"));
  options.upgrades.push_back(upgrade(0, 1, [](float) { return cents{250}; }));
  BOOST_TEST(loaded<wallet>(saved(2.5F), options).value().first == 250);
  BOOST_TEST(loaded<wallet>(saved(euros{1}), options).value().first == 100);
  BOOST_TEST(fails_with(loaded<wallet>({{}, saved(2.5F).bytes}, options), "fit 2 of the upgrades"));
  options.upgrades.push_back(upgrade(0, 1, [](double) { return cents{7}; }));
  BOOST_TEST(loaded<wallet>({{}, saved(2.5).bytes}, options).value().first == 7);
}

BOOST_AUTO_TEST_CASE(verifies_fingerprints_of_the_first_algorithm) {
  const typed_bytes five_euros{{0, 0x66700001de0497cfU}, saved(euros{5}).bytes};
  BOOST_TEST(loaded<euros>(five_euros).value() == 5);
  BOOST_TEST(fails_with(loaded<float>(five_euros), "fingerprint"));
  auto options = wallet_versions();
  options.upgrades.push_back(upgrade(0, 1, [](float) { return cents{250}; }));
  BOOST_TEST(loaded<wallet>(five_euros, options).value().first == 500);
  const typed_bytes unsigned_five{{0, 0x66700001fa8cfc37U}, five_euros.bytes};
  BOOST_TEST(loaded<reads_signed>(unsigned_five).value().number == 5U);
}

BOOST_AUTO_TEST_CASE(refuses_a_state_that_two_upgrades_read_differently) {
  using with_numbers = std::pair<cents, std::vector<int>>;
  using with_texts = std::pair<cents, std::vector<std::string>>;
  const entity_options options{
      .state_version = 1,
      .upgrades = {upgrade(0, 1, [](const with_numbers& old) { return old.first * 100; }),
                   upgrade(0, 1, [](const with_texts& old) { return old.first; })}};
  BOOST_TEST(fails_with(loaded<cents>(saved(with_texts{5, {}}), options), "fit 2 of the upgrades"));
  BOOST_TEST(loaded<cents>(saved(with_texts{5, {"a"}}), options).value() == 5);
  BOOST_TEST(loaded<cents>(saved(with_texts{0, {}}), options).value() == 0);
}

BOOST_AUTO_TEST_CASE(refuses_a_state_that_nothing_fits_and_names_both_versions) {
  BOOST_TEST(fails_with(loaded<euros>(saved(euros{5}, {.state_version = 3}), {.state_version = 2}),
                        "version 3 is kept, but this host with version 2 cannot read it: a newer"));
  BOOST_TEST(fails_with(loaded<euros>(saved(euros{5}), {.state_version = 1}),
                        "add an upgrade from version 0"));
  BOOST_TEST(fails_with(loaded<float>(saved(euros{5})), "fingerprint"));
  BOOST_TEST(fails_with(loaded<std::vector<float>>(saved(std::vector{1})), "fingerprint"));
  BOOST_TEST(fails_with(loaded<cents>({{}, saved(euros{5}).bytes}), "raise `state_version`"));
  BOOST_TEST(fails_with(loaded<wallet>({{}, "x"}, wallet_versions()), "0 to 1 cannot read it"));
}

BOOST_AUTO_TEST_CASE(reports_an_upgrade_that_fails_or_throws) {
  const auto picky = [](euros amount) -> expected<cents> {
    if (amount == 0)
      throw std::runtime_error{"zero"};
    return amount < 0 ? fail(errc::invalid_argument, "debt") : expected<cents>{amount};
  };
  const entity_options options{.state_version = 1, .upgrades = {upgrade(0, 1, picky)}};
  BOOST_TEST(loaded<cents>(saved(euros{1}), options).value() == 1);
  BOOST_TEST(fails_with(loaded<cents>(saved(euros{0}), options), "0 to 1 has thrown: zero"));
  BOOST_TEST(fails_with(loaded<cents>(saved(euros{-1}), options), "0 to 1 has failed: debt"));
}

BOOST_AUTO_TEST_CASE(downgrades_only_what_comes_back_unchanged) {
  auto options = wallet_versions();
  options.downgrade = downgrade(2, 0, [](const wallet& state) {
    if (state.first < 0)
      throw std::runtime_error{"debt"};
    return static_cast<euros>(state.first / 100);
  });
  BOOST_TEST(loaded<euros>(saved(wallet{500, "EUR"}, options)).value() == 5);
  for (const auto& state : {wallet{550, "EUR"}, wallet{500, "USD"}, wallet{-100, "EUR"}}) {
    BOOST_TEST(saved(state, options).type.version == 2U);
    BOOST_TEST((loaded<wallet>(saved(state, options), options) == state));
  }
}

BOOST_AUTO_TEST_CASE(downgrades_an_unordered_container) {
  using table = std::unordered_map<int, int>;
  const auto copy = [](const table& state) { return state; };
  table state;
  for (int key = 0; key < 100; ++key)
    state[key * 7919] = key;
  BOOST_TEST(saved(state, {.state_version = 1,
                           .upgrades = {upgrade(0, 1, copy)},
                           .downgrade = downgrade(1, 0, copy)})
                 .type.version
             == 0U);
}

BOOST_AUTO_TEST_CASE(sees_a_lost_value_beside_an_unordered_container) {
  using table = std::unordered_map<int, int>;
  using limited = std::pair<table, int>;
  const entity_options options{
      .state_version = 1,
      .upgrades = {upgrade(0, 1,
                           [](const table& old) {
                             return limited{old, 1};
                           })},
      .downgrade = downgrade(1, 0, [](const limited& state) { return state.first; })};
  BOOST_TEST(saved(limited{{{1, 2}, {3, 4}}, 1}, options).type.version == 0U);
  BOOST_TEST(saved(limited{{{1, 2}, {3, 4}}, 256}, options).type.version == 1U);
}

BOOST_AUTO_TEST_CASE(refuses_conversions_that_do_not_fit_together) {
  const auto make = [](std::vector<state_conversion> upgrades,
                       std::optional<state_conversion> back = {}) {
    return caf_gossip::state_schema::make(
        class_of_state<wallet>,
        {.state_version = 2, .upgrades = std::move(upgrades), .downgrade = std::move(back)});
  };
  const auto last = upgrade(1, 2, add_currency);
  const auto amount = [](const wallet& state) { return state.first; };
  BOOST_TEST(fails_with(make({{}}), "is empty"));
  BOOST_TEST(fails_with(make({upgrade(2, 2, add_currency)}), "must raise the version"));
  BOOST_TEST(fails_with(make({upgrade(1, 3, add_currency)}), "must raise the version"));
  BOOST_TEST(fails_with(make({upgrade(1, 2, to_cents)}), "must return the entity's state type"));
  BOOST_TEST(fails_with(make({upgrade(0, 1, to_cents)}), "needs an upgrade from version 1"));
  BOOST_TEST(fails_with(make({last, last}), "remove one"));
  BOOST_TEST(fails_with(make({last}, downgrade(2, 0, amount)), "needs an upgrade from version 0"));
  BOOST_TEST(fails_with(make({last}, downgrade(2, 1, to_cents)), "must take the entity's state"));
  BOOST_TEST(make({last}, downgrade(2, 1, amount)).has_value());
}

BOOST_AUTO_TEST_CASE(restores_the_empty_bit_vectors_of_an_aggregate) {
  const switches off{{}};
  const panel state{off, {off, {}, off}, {{1, off}, {2, {{false}}}, {3, off}}, off, off, off};
  const auto stored = saved(state);
  const auto format_1 = to_bytes(state).value();
  BOOST_TEST(stored.bytes == std::string(format_1.begin(), format_1.end()));
  const auto again = loaded<panel>(stored).value();
  BOOST_TEST((std::tie(again.member, again.list, again.map, again.standard_optional)
              == std::tie(state.member, state.list, state.map, state.standard_optional)));
  BOOST_TEST((again.own_optional && again.own_optional->bits.empty()));
  BOOST_TEST(alternative_in<switches>(again.variant).bits.empty());
  BOOST_TEST(again.loads == 1);
  BOOST_TEST(loaded<panel>(saved(panel{})).value().loads == 1);
}

BOOST_AUTO_TEST_CASE(restores_or_refuses_an_empty_bit_vector_behind_an_opaque_inspect) {
  using state_with_list = std::pair<std::vector<opaque_switches>, std::vector<int>>;
  state_with_list state{{{}}, {}};
  BOOST_TEST(loaded<state_with_list>(saved(state)).has_value());
  state.first[0].bits.clear();
  if constexpr (!refills_bit_vectors) {
    BOOST_TEST(loaded<state_with_list>(saved(state)).value().first.at(0).bits.empty());
    return;
  }
  BOOST_TEST(fails_with(schema_of<state_with_list>().save(&state), "an empty default"));
  const auto bytes = to_bytes(state).value();
  BOOST_TEST(
      fails_with(loaded<state_with_list>({{}, {bytes.begin(), bytes.end()}}), "empty default"));
  BOOST_TEST(fails_with(from_bytes<state_with_list>(bytes), "an empty default"));
}

BOOST_AUTO_TEST_CASE(inspects_only_real_values_with_the_inspectors_of_caf) {
  const two_inspectors state{{{std::make_shared<int>(7)}}};
  BOOST_TEST(*loaded<two_inspectors>(saved(state)).value().blobs.at(0).content == 7);
}

BOOST_AUTO_TEST_CASE(accepts_an_inspect_that_reads_another_type_than_it_writes) {
  BOOST_TEST(loaded<reads_signed>(saved(reads_signed{7})).value().number == 7U);
}

BOOST_AUTO_TEST_CASE(ignores_a_fingerprint_of_another_algorithm) {
  auto stored = saved(euros{5});
  stored.type.fingerprint = 10199952752331406254U;
  BOOST_TEST(loaded<euros>(stored).value() == 5);
}

BOOST_AUTO_TEST_CASE(keeps_standard_optionals) {
  BOOST_TEST((to_bytes(std::optional{5}).value() == to_bytes(caf_optional<int>{5}).value()));
  BOOST_TEST((to_bytes(std::optional<int>{}).value() == to_bytes(caf_optional<int>{}).value()));
  using nested = std::map<int, std::optional<std::optional<std::vector<std::optional<int>>>>>;
  nested state;
  state[1];
  state[2].emplace();
  state[3] = std::vector<std::optional<int>>{std::nullopt, 0, 5};
  BOOST_TEST((loaded<nested>(saved(state)) == state));
}

BOOST_AUTO_TEST_CASE(an_added_field_gets_its_default_in_earlier_versions) {
  BOOST_TEST(loaded<extended_twice>(saved(cents{5})).value().currency == "EUR");
  const auto state = loaded<extended_twice>(saved(extended<int>{5, 7})).value();
  BOOST_TEST((state.amount == 5 && state.added == 7 && state.currency == "EUR"));
  BOOST_TEST(loaded<extended_twice>(saved(extended_twice{})).value().currency == "USD");
  BOOST_TEST(loaded<extended<std::vector<bool>>>(saved(cents{5})).value().amount == 5);
  BOOST_TEST(fails_with(loaded<extended<int>>(saved(2.5)), "fingerprint"));
}

BOOST_AUTO_TEST_CASE(an_earlier_program_reads_a_state_unless_it_would_drop_an_added_field) {
  BOOST_TEST(loaded<cents>(saved(extended_twice{5, 0, "EUR"})).value() == 5);
  BOOST_TEST(loaded<extended<int>>(saved(extended_twice{5, 7, "EUR"})).value().added == 7);
  BOOST_TEST(fails_with(loaded<cents>(saved(extended<int>{5, 7})), "a newer program"));
  BOOST_TEST(fails_with(loaded<extended<int>>(saved(extended_twice{})), "a newer program"));
  BOOST_TEST(fails_with(loaded<cents>(saved(cents{5}, {.state_version = 1})), "a newer program"));
  BOOST_TEST(
      std::signbit(loaded<extended<double>>(saved(extended<double>{5, -0.0})).value().added));
}

BOOST_AUTO_TEST_CASE(a_field_may_be_added_to_the_elements_of_a_container) {
  using list = std::vector<extended<std::optional<int>>>;
  auto state = loaded<list>(saved(std::vector<cents>{5, 6})).value();
  BOOST_TEST(saved(state).type.version == 0U);
  state.at(1).added = 0;
  state = loaded<list>(saved(state)).value();
  BOOST_TEST((!state.at(0).added && state.at(1).added == 0 && state.at(1).amount == 6));
}

BOOST_AUTO_TEST_CASE(other_inspectors_see_each_added_field) {
  BOOST_TEST((to_bytes(extended<int>{5, 0}).value() == to_bytes(std::pair{cents{5}, 0}).value()));
  BOOST_TEST(caf::deep_to_string(extended_twice{5, 0, "EUR"}).find("EUR") != std::string::npos);
}

BOOST_AUTO_TEST_CASE(an_upgrade_also_reads_the_versions_of_its_added_fields) {
  const auto sum = [](extended<int> old) { return old.amount + old.added; };
  entity_options options{.state_version = 3, .upgrades = {upgrade(0, 3, sum)}};
  BOOST_TEST(loaded<cents>(saved(cents{5}), options).value() == 5);
  BOOST_TEST(loaded<cents>(saved(extended<int>{5, 7}), options).value() == 12);
  BOOST_TEST(fails_with(loaded<cents>(saved(extended_twice{}), options), "upgrade from version 2"));
  options.downgrade = downgrade(3, 0, [](cents all) { return extended<int>{all - 1, 1}; });
  BOOST_TEST(loaded<extended<int>>(saved(cents{5}, options)).value().amount == 4);
  options = {.state_version = 1, .upgrades = {upgrade(0, 1, sum)}};
  BOOST_TEST(fails_with(loaded<cents>(saved(cents{5}), options), "added_in<1> has the same"));
  BOOST_TEST(fails_with(loaded<extended<int>>(saved(extended<int>{5, 7}), {.state_version = 1}),
                        "added_in<1> has the same"));
}

BOOST_AUTO_TEST_CASE(an_upgrade_fills_a_state_without_a_default_constructor) {
  const auto fill = [](cents old, pinned& state) -> expected<void> {
    state.amount = old + state.owner;
    return old < 0 ? fail(errc::invalid_argument, "in debt") : expected<void>{};
  };
  entity_options options{
      .state_version = 2,
      .upgrades = {upgrade(0, 1, [](euros old, cents& all) { all = to_cents(old); }),
                   upgrade(1, 2, fill)}};
  pinned state{7};
  BOOST_TEST(schema_of<pinned>(options).load(&state, {}, saved(euros{5}).bytes).has_value());
  BOOST_TEST(state.amount == 507);
  BOOST_TEST(fails_with(schema_of<pinned>(options).load(&state, {}, saved(euros{-5}).bytes),
                        "has failed: in debt"));
  options.downgrade = downgrade(2, 1, [](const pinned& present) { return present.amount; });
  BOOST_TEST(fails_with(caf_gossip::state_schema::make(class_of_state<pinned>, options),
                        "verified on a copy"));
}

BOOST_AUTO_TEST_CASE(an_upgrade_returns_a_state_without_a_default_constructor) {
  const entity_options options{
      .state_version = 1,
      .upgrades = {upgrade(0, 1, [](euros old) { return constructed{to_cents(old)}; })},
      .downgrade = downgrade(
          1, 0, [](constructed state) { return static_cast<euros>(state.amount / 100); })};
  BOOST_TEST(loaded<euros>(saved(constructed{500}, options)).value() == 5);
  BOOST_TEST(saved(constructed{501}, options).type.version == 1U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
