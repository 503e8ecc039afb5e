/// Uses the SQLite store without naming the archive that contains it.
#include <string>

#include <caf_gossip/sqlite_store.hpp>

int main(int /*argc*/, char** argv) {
  const auto store = caf_gossip::sqlite_store::open(std::string{argv[0]} + ".db").value();
  if (!store->save("account", "anna", "5"))
    return 1;
  return store->load("account", "anna").value() == "5" ? 0 : 1;
}
