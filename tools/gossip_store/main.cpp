/// Works on stores while no host runs. Exit codes: 0 = done, 1 = failed, 2 = wrong arguments.
#include <chrono>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <iomanip>
#include <iostream>
#include <string>

#include <CLI/CLI.hpp>

#include "tools/decimal_options.hpp"
#include "tools/gossip_store/copied_row.hpp"
#include "tools/gossip_store/store_copy.hpp"
#include "tools/gossip_store/type_rename.hpp"

namespace {

/// Prints the first and the last report, and at most one a second between them.
class progress_printer {
public:
  void operator()(std::uint64_t copied, std::uint64_t total) {
    const auto now = clock::now();
    if (started_at_ == clock::time_point{}) {
      started_at_ = printed_at_ = now;
      first_row_ = copied;
      std::cerr << "copying " << total - copied << " rows";
      if (copied > 0)
        std::cerr << "; an earlier run has copied " << copied;
      std::cerr << '\n';
    }
    if (copied <= first_row_ || (copied < total && now - printed_at_ < std::chrono::seconds{1}))
      return;
    printed_at_ = now;
    const auto rate = static_cast<double>(copied - first_row_)
                      / std::chrono::duration<double>{now - started_at_}.count();
    std::cerr << copied << " of " << total << " rows (" << 100 * copied / total << " %), "
              << std::llround(rate) << " rows/s, "
              << std::llround(static_cast<double>(total - copied) / rate) << " s left\n";
  }

private:
  using clock = std::chrono::steady_clock;

  clock::time_point started_at_;
  clock::time_point printed_at_;
  std::uint64_t first_row_ = 0;
};

int run_rename(const std::string& store, const caf_gossip::tools::type_names& names) {
  const auto counts = caf_gossip::tools::rename_type(
      store, names, [](const std::string& step) { std::cerr << step << '\n'; });
  for (const auto& [contents, rows] : counts)
    std::cout << std::setw(10) << rows << ' ' << contents << '\n';
  std::cout << (counts.empty() ? "an earlier run has renamed the type" : "the type is renamed")
            << "; start the hosts with the name '" << names.to << "'\n";
  return 0;
}

int run_command(int argc, char** argv) {
  namespace tools = caf_gossip::tools;
  std::string path;
  std::string connection_string;
  tools::copy_options options;
  options.on_progress = progress_printer{};
  options.on_retry = [](const char* reason) { std::cerr << reason << "; retrying\n"; };

  CLI::App app{"Works on the stores of entities while no host runs."};
  app.set_version_flag("--version", CAF_GOSSIP_VERSION);
  app.require_subcommand(1);
  auto& copy = *app.add_subcommand(
      "copy", "copy an SQLite store to PostgreSQL; repeat the command to resume");
  copy.add_option("SOURCE", path, "path of the SQLite file")->required();
  copy.add_option("TARGET", connection_string, "connection string of a database without entities")
      ->required();
  copy.add_flag("--restart", options.restarts, "discard an unfinished copy");
  copy.add_option("--batch-rows", options.batch_rows, "rows in each transaction")
      ->check(CLI::Range(1, 1'000'000))
      ->capture_default_str();
  copy.add_option("--retries", options.retries, "after a lost connection, 2 s apart")
      ->capture_default_str();
  std::string store;
  tools::type_names names;
  auto& rename =
      *app.add_subcommand("rename", "rename an entity type with all its rows, in one transaction");
  rename.add_option("STORE", store, "path of an SQLite file, or a PostgreSQL connection string")
      ->required();
  rename.add_option("OLD", names.from, "present name of the entity type")->required();
  rename.add_option("NEW", names.to, "a name that has no rows")->required();
  tools::use_decimal_numbers(app);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ExtrasError&) { // Its message could quote a password.
    std::cerr << "gossip_store: unexpected arguments; quote the connection string, or see --help\n";
    return 2;
  } catch (const CLI::ParseError& failure) {
    return app.exit(failure) == 0 ? 0 : 2;
  }

  if (rename)
    return run_rename(store, names);
  std::cerr << "counting the rows of the source\n";
  const auto summary = tools::copy_store(path, connection_string, options);
  for (std::size_t kind = 0; kind < tools::row_kind_names.size(); ++kind)
    std::cout << std::setw(10) << summary.rows_by_kind[kind] << ' ' << tools::row_kind_names[kind]
              << '\n';
  std::cout << "the copy is complete; start the hosts with the PostgreSQL store\n";
  return 0;
}

} // namespace

int main(int argc, char** argv) {
  try {
    return run_command(argc, argv);
  } catch (const std::exception& failure) {
    std::cerr << "gossip_store: " << failure.what() << '\n';
    return 1;
  }
}
