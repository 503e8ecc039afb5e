// Paths as they come from files, variables and other programs.
#include <filesystem>
#include <map>
#include <string>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/sqlite_store.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/sqlite_client.hpp"
#include "tests/support/temporary_folder.hpp"

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(sqlite_paths)

BOOST_AUTO_TEST_CASE(are_refused_with_their_cause) {
  const temporary_folder folder;
  const auto path = folder.file("shop.db");
  const std::map<std::string, std::string> causes{
      {path + "\n", "line break"},
      {path + "\r", "line break"},
      {path + '\0', "control character"},
      {path + " ", "whitespace"},
      {"\ufeff" + path, "byte order mark"},
      {'"' + path + '"', "quotes"},
      {"sqlite://" + path, "URL"},
      {"postgresql://app:hunter2@db/shop", "URL"},
      {"host=/run password=hunter2", "connection string"},
      {"~/shop.db", "only a shell expands"},
      {folder.file("missing/shop.db"), "missing does not exist"},
      {folder.file(""), "is a directory"}};
  for (const auto& [text, cause] : causes) {
    const auto reason = error_text(caf_gossip::sqlite_store::open(text));
    BOOST_TEST((mentions(reason, cause) && !mentions(reason, "hunter")), reason);
  }
  BOOST_TEST(std::filesystem::is_empty(folder.file("")));
}

BOOST_AUTO_TEST_CASE(reach_an_existing_file_of_any_name) {
  const temporary_folder folder;
  const auto path = folder.file("shop.db\n");
  sqlite_client{path}.save("user", "anna", "kept");
  BOOST_TEST(load_row(*as_conditional(caf_gossip::sqlite_store::open(path)), "anna").state
             == "kept");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
