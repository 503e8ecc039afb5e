#include "actors/cluster/tables/journal_files.hpp"

#include <algorithm>
#include <filesystem>
#include <span>
#include <string_view>
#include <system_error>
#include <utility>

#include "caf_gossip/base/text/lines.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/wire/data_journal.hpp"

namespace caf_gossip {

namespace {

constexpr std::string_view journal_extension = ".table";
/// Has the name of the cluster whose tables the journals hold.
constexpr std::string_view journal_cluster_file = "tables.cluster";
/// A snapshot of the largest size, and records of twice that size.
constexpr std::size_t journal_bytes_max = std::size_t{4} << 30U;

std::string journal_name(const std::string& table) {
  return table + std::string{journal_extension};
}

} // namespace

journal_files::journal_files(std::shared_ptr<const state_folder> folder, std::string cluster_name)
    : folder_(std::move(folder)), cluster_name_(std::move(cluster_name)) {}

std::set<std::string> journal_files::list() const {
  std::set<std::string> tables;
  std::error_code ignored; // Opening a table reports an unreadable directory.
  for (const auto& file : std::filesystem::directory_iterator{folder_->path(), ignored})
    if (file.path().extension() == journal_extension)
      tables.insert(file.path().stem().string());
  return tables;
}

expected<void> journal_files::check_cluster() const {
  return folder_->read(journal_cluster_file).and_then([&](const std::string& text) {
    const auto owner = first_line(text);
    if (owner.empty() || owner == first_line(cluster_name_))
      return expected<void>{};
    return expected<void>{
        fail(errc::invalid_state,
             "the tables in " + in_quotes(folder_->path().string()) + " belong to the cluster "
                 + in_quotes(owner) + "; use another gossip.state-dir, or delete the file "
                 + in_quotes(journal_cluster_file) + " to merge their rows into this cluster")};
  });
}

expected<std::unique_ptr<data::replica>> journal_files::restore(const data::table_options& options,
                                                                std::uint64_t seed) {
  const auto name = journal_name(options.name);
  auto file = check_cluster().and_then([&] { return folder_->read(name, journal_bytes_max); });
  if (!file)
    return tl::unexpected{std::move(file.error())};
  auto replica = std::make_unique<data::replica>(options, seed);
  const auto path = folder_->path() / name;
  if (std::error_code ignored; file->empty() && !std::filesystem::exists(path, ignored))
    return replica;
  bool has_other_kind = false;
  const auto restored =
      wire::read_journal({reinterpret_cast<const std::uint8_t*>(file->data()), file->size()},
                         [&](const data::journal_record& record) {
                           has_other_kind = record.is_snapshot && record.kind != options.kind;
                           return replica->restore(record);
                         });
  if (restored == file->size())
    return replica;
  const auto reason = in_quotes(path.string()) + ": "
                      + (restored ? "its last " + std::to_string(file->size() - *restored)
                                        + " bytes are incomplete or damaged, and were ignored"
                                  : restored.error().text);
  if (has_other_kind)
    return fail(errc::invalid_argument, reason);
  if (!restored)
    replica = std::make_unique<data::replica>(options, seed);
  replica->report_damage(reason);
  const std::lock_guard guard{damaged_mutex_};
  damaged_.insert(options.name);
  return replica;
}

expected<std::uint64_t> journal_files::write(const std::string& table,
                                             const std::vector<data::numbered_record>& records) {
  const auto last_snapshot =
      std::find_if(records.rbegin(), records.rend(),
                   [](const data::numbered_record& item) { return item.record.is_snapshot; });
  const bool has_snapshot = last_snapshot != records.rend();
  if (appendable_.erase(table) == 0 && !has_snapshot)
    return 0;
  wire::bytes content;
  for (const auto& item :
       std::span{has_snapshot ? std::prev(last_snapshot.base()) : records.begin(), records.end()})
    if (auto encoded = wire::append_journal_record(content, item.record); !encoded)
      return tl::unexpected{std::move(encoded.error())};
  const std::string_view text{reinterpret_cast<const char*>(content.data()), content.size()};
  return (has_snapshot ? replace(table, text) : folder_->append(journal_name(table), text))
      .map([&] {
        appendable_.insert(table);
        return records.back().sequence;
      });
}

expected<void> journal_files::replace(const std::string& table, std::string_view content) {
  if (!has_written_cluster_)
    if (auto written = folder_->write(journal_cluster_file, cluster_name_ + '\n'); !written)
      return written;
  has_written_cluster_ = true;
  if (const std::lock_guard guard{damaged_mutex_}; damaged_.erase(table) > 0)
    folder_->keep_aside(journal_name(table));
  return folder_->write(journal_name(table), content);
}

} // namespace caf_gossip
