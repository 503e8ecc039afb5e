/// The guarantees of replicated tables under seeded faults, with the real formats.
/// CAF_GOSSIP_SEEDS=n runs n seeds of each kind.
#include <cstdlib>
#include <string>

#include <boost/test/unit_test.hpp>

#include "simulator/tables/table_scenario.hpp"
#include "tests/support/tables/tables.hpp"

namespace caf_gossip::test {

namespace {

void run_seeds(data::table_kind kind) {
  const auto* wanted = std::getenv("CAF_GOSSIP_SEEDS");
  const auto seeds = wanted == nullptr ? 60 : std::stoull(wanted);
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    const auto violation = run_table_scenario(kind, seed, real_formats());
    BOOST_TEST(!violation.has_value(), "seed " << seed << ": " << violation.value_or(""));
  }
}

} // namespace

BOOST_AUTO_TEST_SUITE(table_faults)

BOOST_AUTO_TEST_CASE(a_deleted_row_never_returns) {
  run_seeds(data::table_kind::map);
}

BOOST_AUTO_TEST_CASE(only_time_ends_a_revocation) {
  run_seeds(data::table_kind::expiring_set);
}

BOOST_AUTO_TEST_CASE(a_total_never_falls_and_nothing_counts_twice) {
  run_seeds(data::table_kind::counters);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
