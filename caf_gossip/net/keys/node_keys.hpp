/// The Ed25519 keys of the nodes: the own one, and those that the others have shown.
///
/// The first key that comes with an id belongs to it. So nobody can take the name of a node that
/// this one knows, not even with the keys of the cluster. A list of nodes also says who may come at
/// all.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/signatures/node_signatures.hpp"
#include "caf_gossip/net/secret_numbers.hpp"

namespace caf_gossip::net {

using public_key = std::array<std::uint8_t, 32>;

/// Keys that may be used, each by the node with this id; an empty id is any node.
using node_list = std::map<public_key, node_id>;

/// Reads a file with one node per line: its key as 64 hexadecimal digits, and its id behind a blank
/// if no other id may have the key. Empty lines and lines that begin with '#' say nothing. Errors:
/// invalid_config naming the file, and the line or what is allowed.
[[nodiscard]] expected<node_list> read_node_list(const std::string& file);

/// Returns the key in 64 hexadecimal digits, of whatever kind it is, or nothing.
[[nodiscard]] std::optional<std::array<std::uint8_t, 32>> parse_key(std::string_view digits);

/// Reads a file with the secret of this node. Errors: invalid_config naming the file.
[[nodiscard]] expected<std::array<std::uint8_t, 32>> read_own_secret(const std::string& file);

/// Returns a new secret as 64 hexadecimal digits. Whoever has it can speak as this node.
[[nodiscard]] std::string make_secret();

/// All functions can be called from any thread.
class node_keys final : public node_signatures {
public:
  using secret = std::array<std::uint8_t, 32>;
  using shared_secret = std::array<std::uint8_t, 32>;

  struct options {
    /// Signs, but takes everything for signed: for the time until all nodes sign. The last key that
    /// came with an id belongs to it.
    bool believes_all = false;
    /// Only the nodes in this file are accepted; empty = any node may come.
    std::string nodes_file;
    /// Keys of others that are kept. A node that comes above it is not accepted.
    std::size_t others_max = 10'000;
  };

  node_keys(node_id self, std::string cluster_name, const secret& own, options how);
  ~node_keys() override;
  node_keys(const node_keys&) = delete;
  node_keys& operator=(const node_keys&) = delete;

  /// Reads the file with the nodes again. Nodes that are no longer in it can say nothing new.
  /// Errors: those of read_node_list; the nodes of before stay accepted.
  expected<void> reload();

  /// Returns the line for the list of nodes: "KEY ID".
  [[nodiscard]] std::string own_line() const;

  /// Returns the keys of the other nodes as 64 hexadecimal digits, so that the next run can
  /// `recall` them.
  [[nodiscard]] std::map<node_id, std::string> keys_of_others() const;
  /// Takes the key for that of `who`. Without effect if it is none, if `who` may not come, and if
  /// another one is known.
  void recall(const node_id& who, const std::string& digits);

  [[nodiscard]] bool is_required() const override { return !how_.believes_all; }
  [[nodiscard]] std::string sign(const statement& what) const override;
  [[nodiscard]] bool verify(const node_id& by, const statement& what,
                            std::string_view signature) const override;
  [[nodiscard]] std::string introduce(const statement& what) const override;
  [[nodiscard]] bool is_introduced(const node_id& by, const statement& what,
                                   std::string_view introduction) const override;
  bool remember(const node_id& by, std::string_view introduction) override;
  void forget_unless(const std::function<bool(const node_id&)>& is_known) override;
  [[nodiscard]] std::uint64_t secret_number(std::uint64_t index) const override;

  /// Returns what only this node and the other one can compute; nothing if its key is unknown.
  [[nodiscard]] std::optional<shared_secret> secret_with(const node_id& other);

private:
  struct known_node {
    public_key key{};
    /// Computed when it is needed for the first time.
    std::optional<shared_secret> shared;
  };

  [[nodiscard]] std::string bytes_of(const statement& what) const;
  [[nodiscard]] std::optional<public_key> key_of(const node_id& who) const;
  /// Is there room for the key of another node, and is that one allowed?
  [[nodiscard]] bool may_come(const node_id& who, const public_key& key) const;
  [[nodiscard]] bool is_listed(const node_id& who, const public_key& key) const;
  [[nodiscard]] std::optional<shared_secret> agree_with(const public_key& other) const;

  const node_id self_;
  const std::string cluster_name_;
  const options how_;
  public_key own_{};
  std::array<std::uint8_t, 64> signing_key_{};
  /// Its constructor starts libsodium, too.
  const secret_numbers numbers_;
  mutable std::mutex mutex_;
  std::optional<node_list> allowed_;
  std::map<node_id, known_node> others_;
};

} // namespace caf_gossip::net
