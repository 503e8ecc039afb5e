// Links the PostgreSQL store. libpq rejects the connection string, so no server is needed.
#include <iostream>

#include <caf_gossip/postgres_store.hpp>

int main() {
  const auto store = caf_gossip::postgres_store::open("no_such_keyword=1");
  if (store)
    return 1;
  std::cout << store.error().text << '\n';
  return store.error().code == caf_gossip::errc::invalid_argument ? 0 : 1;
}
