/// How the library's own stores keep ids as text and states as JSON. It is no interface for
/// programs. Docs: guide/readable-state.md.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <shared_mutex>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip::detail {

/// All strings are UTF-8 without NUL. Either `state` or `problem` is empty, and `id` is not.
struct json_row {
  std::string id;
  std::string state;
  std::string problem;
  /// At least 1. A backfill replaces the rows of lower formats.
  std::int64_t format = 0;
};

/// Is thread-safe, and does not throw.
using json_renderer = std::function<json_row(const std::string& key, std::string_view record)>;

/// The entity types for which a store keeps JSON. Thread-safe.
class json_renderers {
public:
  /// `renderer` must live until `remove`. Nodes that share a store object each add their own.
  void add(const std::string& type, const json_renderer& renderer);

  /// Waits for running calls.
  void remove(const json_renderer& renderer);

  void swap(json_renderers& other) noexcept;

  /// Returns nothing for a deletion, and for a type without a renderer. It runs code of the
  /// program, so the caller must hold no lock.
  [[nodiscard]] std::optional<json_row> render(std::string_view type,
                                               const store_write& write) const;

private:
  mutable std::shared_mutex mutex_;
  std::multimap<std::string, const json_renderer*, std::less<>> renderers_;
};

struct json_status {
  std::string key;
  std::size_t state_bytes = 0;
  /// 0 if the last writer kept no JSON.
  std::int64_t format = 0;
};

struct json_update {
  std::string key;
  /// Of the record that was rendered.
  write_tag tag = no_row;
  json_row row;
};

/// Each conditional write and each group of a type with a renderer stores its JSON in the same
/// commit. The database drops the JSON at any other write, and the id too at a deletion.
class json_store {
public:
  /// Creates the view and what it needs, unless they exist.
  virtual expected<void> prepare_json() = 0;

  [[nodiscard]] virtual json_renderers& renderers() = 0;

  /// Pages like `list_keys`. Only the last page is short.
  virtual expected<std::vector<json_status>> list_json(const std::string& type,
                                                       const std::optional<std::string>& after,
                                                       std::size_t limit) = 0;

  /// Skips the rows that have another tag, or that are locked. Changes no tag, and need not be
  /// durable. Errors: invalid_argument, only if the database rejects a value.
  virtual expected<void> update_json(const std::string& type,
                                     std::span<const json_update> updates) = 0;

protected:
  ~json_store() = default;
};

} // namespace caf_gossip::detail
