#include "actors/postgres/schema.hpp"

namespace caf_gossip::postgres {

namespace {

// Concurrent CREATE TABLE IF NOT EXISTS statements fail, hence the lock; its key is "cafgossp".
// An index entry holds at most 2.7 kB, hence the hash of the key. The free space in each page lets
// updates skip the index.
constexpr const char* create_tables_sql = R"(DO $$ BEGIN
PERFORM set_config('synchronous_commit', 'on', true);
PERFORM pg_advisory_xact_lock(x'636166676f737370'::bigint);
CREATE TABLE IF NOT EXISTS caf_gossip_states (
  type bytea NOT NULL, key_hash bytea NOT NULL, key bytea NOT NULL, shard smallint NOT NULL,
  tag bigint NOT NULL, previous_tag bigint NOT NULL, state bytea NOT NULL,
  PRIMARY KEY (type, key_hash)) WITH (fillfactor = 80);
CREATE TABLE IF NOT EXISTS caf_gossip_leases (
  name bytea PRIMARY KEY, holder bytea NOT NULL, token bigint NOT NULL,
  expires timestamptz NOT NULL);
CREATE TABLE IF NOT EXISTS caf_gossip_meta AS SELECT 1 AS format, gen_random_uuid() AS id;
END $$)";

} // namespace

result<std::string> read_identity(connection& database, deadline_clock::time_point& deadline) {
  return database.execute({"SELECT format::text, id::text FROM caf_gossip_meta"}, deadline)
      .and_then([](const row_set& meta) -> result<std::string> {
        if (meta.size() != 1)
          return connection_failure("caf_gossip_meta has " + std::to_string(meta.size())
                                    + " rows, expected 1");
        if (meta.bytes(0, 0) != "1")
          return connection_failure("the tables have format " + std::string{meta.bytes(0, 0)}
                                    + ", expected 1; upgrade caf_gossip on this node");
        return "postgres:" + std::string{meta.bytes(0, 1)};
      });
}

result<void> create_tables(connection& database, deadline_clock::time_point& deadline) {
  return database.execute({create_tables_sql}, deadline).map([](const row_set&) {});
}

} // namespace caf_gossip::postgres
