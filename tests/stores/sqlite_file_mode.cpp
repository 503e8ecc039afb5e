// Other users have no access to the files of an SQLite store.
#include <sys/stat.h>

#include <filesystem>
#include <fstream>
#include <string>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/sqlite_store.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/temporary_folder.hpp"

namespace caf_gossip::test {

namespace {

struct usual_umask {
  ~usual_umask() { ::umask(previous); }

  void check_modes(unsigned mode) const {
    for (const auto* suffix : {"", "-wal", "-shm"})
      BOOST_TEST(static_cast<unsigned>(std::filesystem::status(path + suffix).permissions())
                     == mode,
                 "the mode of states.db" << suffix);
  }

  const mode_t previous = ::umask(022);
  temporary_folder folder;
  std::string path = folder.file("states.db");
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(sqlite_file_mode, usual_umask)

BOOST_AUTO_TEST_CASE(a_new_file_is_for_its_owner_and_group) {
  const auto store = value_or_throw(caf_gossip::sqlite_store::open(path));
  check_modes(0640);
}

BOOST_AUTO_TEST_CASE(a_stricter_umask_applies) {
  ::umask(077);
  const auto store = value_or_throw(caf_gossip::sqlite_store::open(path));
  check_modes(0600);
}

BOOST_AUTO_TEST_CASE(a_file_behind_a_dangling_link_is_protected_too) {
  std::filesystem::create_symlink(path, folder.file("link"));
  const auto store = value_or_throw(caf_gossip::sqlite_store::open(folder.file("link")));
  check_modes(0640);
}

BOOST_AUTO_TEST_CASE(an_existing_file_loses_the_permissions_of_others_unless_they_are_allowed) {
  const auto shared =
      value_or_throw(caf_gossip::sqlite_store::open(path, {.allow_other_users = true}));
  check_modes(0644);
  const auto store = value_or_throw(caf_gossip::sqlite_store::open(path));
  check_modes(0640);
}

BOOST_AUTO_TEST_CASE(a_file_that_is_no_database_keeps_its_mode) {
  std::ofstream{path} << std::string(4096, 'x');
  BOOST_TEST(!caf_gossip::sqlite_store::open(path));
  BOOST_TEST(static_cast<unsigned>(std::filesystem::status(path).permissions()) == 0644U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
