#include "caf_gossip/sqlite_store.hpp"

#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <filesystem>
#include <functional>
#include <string>
#include <thread>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/store_conformance.hpp"
#include "tests/support/batching_checks.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/net/eventually.hpp"
#include "tests/support/sqlite_client.hpp"
#include "tests/support/temporary_folder.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

struct new_file {
  [[nodiscard]] auto open() const { return as_conditional(caf_gossip::sqlite_store::open(path)); }

  temporary_folder folder;
  std::string path = folder.file("states.db");
};

/// Returns the number of processes whose task failed. The caller must have no open SQLite file.
int failures_in_processes(int count, const std::function<bool(int)>& task) {
  const auto start = std::chrono::steady_clock::now() + 20ms;
  std::vector<pid_t> children;
  for (int index = 0; index < count; ++index) {
    children.push_back(::fork());
    if (children.back() != 0)
      continue;
    std::this_thread::sleep_until(start);
    try {
      ::_exit(task(index) ? 0 : 1);
    } catch (...) {
      ::_exit(2);
    }
  }
  int failures = 0;
  for (const auto child : children)
    if (int status = 0; child < 0 || ::waitpid(child, &status, 0) != child || status != 0)
      ++failures;
  return failures;
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(sqlite_store, new_file)

using store_type = caf_gossip::sqlite_store;

BOOST_AUTO_TEST_CASE(conforms_in_each_encoding) {
  for (const std::string encoding : {"UTF-8", "UTF-16le", "UTF-16be"}) {
    const auto file = folder.file(encoding);
    BOOST_REQUIRE(sqlite_client(file, encoding)
                      .run("CREATE TRIGGER veto BEFORE INSERT ON caf_gossip_entities WHEN "
                           "NEW.state = x'6e6f' BEGIN SELECT RAISE(ABORT, 'veto'); END")
                      .empty());
    const auto failures =
        check_store_conformance([&] { return store_type::open(file); },
                                {.open_other = [&] { return store_type::open(path); },
                                 .refused_state = "no",
                                 .patience = patience,
                                 .checks_groups = true});
    for (const auto& failure : failures)
      BOOST_ERROR(encoding << ": " << failure);
  }
}

BOOST_AUTO_TEST_CASE(serves_several_types_in_one_call) {
  for (const std::string encoding : {"UTF-8", "UTF-16le"}) {
    path = folder.file(encoding);
    sqlite_client{path, encoding}.run(
        "CREATE TRIGGER veto BEFORE INSERT ON caf_gossip_entities WHEN "
        "NEW.state = x'6e6f' BEGIN SELECT RAISE(ABORT, 'veto'); END");
    const auto store = open();
    BOOST_TEST(as_batching(*store).concurrent_calls_max() == 5U);
    check_mixed_batches(*store);
    check_mixed_polls(*store);
    check_claims(*store);
  }
}

BOOST_AUTO_TEST_CASE(processes_open_a_new_file_at_once) {
  for (int round = 0; round < 20; ++round) {
    path = folder.file(std::to_string(round));
    BOOST_TEST(
        failures_in_processes(
            5,
            [&](int index) {
              const auto store = open();
              return store->save("user", std::to_string(index), store->identity()).has_value();
            })
        == 0);
    const auto store = open();
    for (int index = 0; index < 5; ++index)
      BOOST_TEST(load_row(*store, std::to_string(index)).state == store->identity());
    BOOST_TEST(sqlite_client{path}.run("SELECT count(*) FROM caf_gossip_meta") == "1");
    BOOST_TEST(std::filesystem::exists(path + "-wal"));
  }
}

BOOST_AUTO_TEST_CASE(processes_lose_no_increment) {
  BOOST_TEST(failures_in_processes(5,
                                   [&](int) {
                                     const auto store = open();
                                     for (int done = 0; done < 100;) {
                                       const auto row = load_row(*store, "counter");
                                       const store_write write{"counter", row.state + "+", row.tag,
                                                               conformance::fresh_tag()};
                                       done += write_row(*store, write).status == write_status::done
                                                   ? 1
                                                   : 0;
                                     }
                                     return true;
                                   })
             == 0);
  BOOST_TEST(load_row(*open(), "counter").state.size() == 500U);
}

BOOST_AUTO_TEST_CASE(each_kind_of_veto_refuses_only_its_row) {
  const auto store = open();
  sqlite_client sql{path};
  for (const std::string veto : {"RAISE(ABORT, 'veto')", "RAISE(FAIL, 'veto')", "RAISE(IGNORE)",
                                 "RAISE(ROLLBACK, 'veto')", "abs(-9223372036854775807 - 1)"}) {
    const std::vector<store_write> first{{"b", "1", no_row, 10}, {"d", "1", no_row, 10}};
    BOOST_TEST(initials(store->write_rows(veto, first)) == "dd");
    BOOST_TEST(sql.run("CREATE TRIGGER on_insert BEFORE INSERT ON caf_gossip_entities WHEN "
                       "NEW.key = x'62' BEGIN SELECT "
                       + veto + "; END")
               == "");
    BOOST_TEST(sql.run("CREATE TRIGGER on_delete BEFORE DELETE ON caf_gossip_entities WHEN "
                       "OLD.key = x'64' BEGIN SELECT "
                       + veto + "; END")
               == "");
    const std::vector<store_write> writes{{"a", "2", no_row, 11},
                                          {"b", "2", 10, 11},
                                          {"c", "2", 99, 11},
                                          {"d", "", 10, 11},
                                          {"e", "2", no_row, 11}};
    const auto results = store->write_rows(veto, writes);
    BOOST_TEST(initials(results) == "drcrd", veto << " gives " << initials(results));
    BOOST_TEST(mentions(results[1].reason, path));
    const std::vector<std::string> keys{"a", "b", "c", "d", "e"};
    const std::vector<stored_state> rows{{"2", 11}, {"1", 10}, {}, {"1", 10}, {"2", 11}};
    BOOST_CHECK(store->load_rows(veto, keys) == rows);
    sql.run("DROP TRIGGER on_insert");
    sql.run("DROP TRIGGER on_delete");
  }
}

BOOST_AUTO_TEST_CASE(a_unique_index_refuses_the_write_and_keeps_the_other_entity) {
  const auto store = open();
  sqlite_client{path}.run("CREATE UNIQUE INDEX states ON caf_gossip_entities (state)");
  const std::vector<store_write> writes{{"a", "same", no_row, 10}, {"b", "same", no_row, 11}};
  BOOST_TEST(initials(store->write_rows("user", writes)) == "dr");
  BOOST_TEST(load_row(*store, "a").state == "same");
}

BOOST_AUTO_TEST_CASE(a_state_above_the_length_limit_is_refused_alone) {
  // Lowers the limit of 1 GB for connections that open while the extension is registered.
  const auto lower_limit = +[](sqlite3* handle, const char**, const sqlite3_api_routines*) {
    sqlite3_limit(handle, SQLITE_LIMIT_LENGTH, 10'000);
    return SQLITE_OK;
  };
  sqlite3_auto_extension(reinterpret_cast<void (*)()>(lower_limit));
  const auto store = open();
  sqlite3_reset_auto_extension();
  const std::string large(10'001, 'x');
  const std::vector<store_write> writes{
      {"a", large, no_row, 10}, {large, "1", no_row, 10}, {"c", "1", no_row, 10}};
  BOOST_TEST(initials(store->write_rows("user", writes)) == "rrd");
}

BOOST_AUTO_TEST_CASE(a_locked_file_makes_writes_unknown_and_still_opens_and_loads) {
  const auto store = open();
  sqlite_client sql{path};
  sql.run("BEGIN IMMEDIATE");
  const store_write write{"a", "1", no_row, 10};
  // Timeouts that added up would take 8 times 2 s in every round.
  BOOST_TEST(eventually([&] {
    const stopwatch watch;
    for (const auto& result :
         conformance::in_parallel(8, [&](auto) { return write_row(*store, write); })) {
      BOOST_CHECK(result.status == write_status::unknown);
      BOOST_TEST(result.reason == "SQLite file " + path + ": database is locked");
    }
    return watch.elapsed() < 10s;
  }));
  BOOST_CHECK(load_row(*open(), "a") == stored_state{});
  sql.run("COMMIT");
  BOOST_CHECK(write_row(*store, write).status == write_status::done);
}

BOOST_AUTO_TEST_CASE(a_failed_commit_makes_the_whole_batch_unknown) {
  BOOST_TEST(failures_in_processes(
                 1,
                 [&](int) {
                   const auto store = open();
                   (void)std::signal(SIGXFSZ, SIG_IGN);
                   const rlimit file_size{200'000, 200'000};
                   ::setrlimit(RLIMIT_FSIZE, &file_size);
                   const std::vector<store_write> writes{
                       {"a", "1", no_row, 10}, {"b", std::string(300'000, 'x'), no_row, 10}};
                   return initials(store->write_rows("user", writes)) == "uu"
                          && load_row(*store, "a") == stored_state{}
                          && write_row(*store, writes[0]).status == write_status::done;
                 })
             == 0);
}

BOOST_AUTO_TEST_CASE(save_all_is_one_transaction) {
  const auto store = open();
  sqlite_client{path}.run("CREATE UNIQUE INDEX states ON caf_gossip_entities (state)");
  BOOST_TEST(!store->save_all("user", {{"a", "same"}, {"b", "same"}}));
  BOOST_CHECK(load_row(*store, "a") == stored_state{});
}

BOOST_AUTO_TEST_CASE(the_identity_belongs_to_the_file_and_not_to_its_path_or_content) {
  const auto identity = open()->identity();
  std::filesystem::create_symlink(path, folder.file("symlink"));
  std::filesystem::create_directory_symlink(folder.file(""), folder.file("directory"));
  for (const auto* name : {"symlink", "directory/states.db", "./states.db"})
    BOOST_TEST(as_conditional(store_type::open(folder.file(name)))->identity() == identity);
  std::filesystem::create_hard_link(path, folder.file("hard link")); // Has another WAL.
  BOOST_TEST(as_conditional(store_type::open(folder.file("hard link")))->identity() != identity);
  std::filesystem::copy_file(path, folder.file("copy"));
  std::filesystem::rename(folder.file("copy"), path);
  BOOST_TEST(open()->identity() != identity);
  BOOST_TEST(as_conditional(store_type::open(":memory:"))->identity()
             != as_conditional(store_type::open(":memory:"))->identity());
}

BOOST_AUTO_TEST_CASE(an_operator_changes_the_key_type_as_documented) {
  for (const std::string encoding : {"UTF-8", "UTF-16le"}) {
    path = folder.file(encoding);
    sqlite_client sql{path, encoding};
    BOOST_TEST(open()->record_key_type("user", "int32").value() == "int32");
    const std::string name = encoding == "UTF-8" ? "CAST('user' AS BLOB)" : "x'75736572'";
    BOOST_TEST(sql.run("REPLACE INTO caf_gossip_key_types VALUES (" + name + ", 'string')") == "");
    BOOST_CHECK(open()->load_key_type("user").value() == "string");
  }
}

BOOST_AUTO_TEST_CASE(refuses_a_newer_format) {
  (void)open();
  sqlite_client{path}.run("UPDATE caf_gossip_meta SET format = 4");
  BOOST_TEST(mentions(error_text(store_type::open(path)), "has format 4, expected 3"));
}

BOOST_AUTO_TEST_CASE(raises_the_fencing_token_after_a_restore_and_beyond_the_clock) {
  const conformance::store_probe probe{open(), "user", patience};
  sqlite_client admin{path};
  auto token = probe.acquire("x", "a", 1h);
  for (const auto* change :
       {"UPDATE caf_gossip_leases SET token = 1", "DELETE FROM caf_gossip_leases",
        "UPDATE caf_gossip_leases SET token = 2 * token", "SELECT 1"}) {
    probe.release("x", "a");
    BOOST_REQUIRE(admin.run_script(change));
    const auto previous = std::exchange(token, probe.acquire("x", "a", 1h));
    BOOST_TEST((token > previous), change);
  }
}

BOOST_AUTO_TEST_CASE(keeps_the_log_small_beside_other_writers) {
  const auto keeps_log = open();
  conformance::in_parallel(3, [&](auto writer) {
    const conformance::store_probe probe{open(), "user", patience};
    for (write_tag tag = 0; tag < 150; ++tag)
      (void)probe.write({{std::to_string(writer),
                          std::string(200'000, static_cast<char>('a' + tag % 2)), tag, tag + 1}});
    return 0;
  });
  BOOST_TEST(load_row(*keeps_log, "2").tag == 150U);
  BOOST_TEST(std::filesystem::file_size(path + "-wal") < 16U << 20U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
