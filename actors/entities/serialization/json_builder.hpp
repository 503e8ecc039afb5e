/// Builds JSON that SQLite and PostgreSQL accept, from the calls of any `inspect`. Docs:
/// guide/readable-state.md.
#pragma once

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip::detail {

/// `begin` opens a scope, and the call that ends the scope says what its values become. So the
/// result is valid JSON whatever the order of the calls is. After a failure, all calls return
/// false.
class json_builder {
public:
  /// PostgreSQL parses this much well within the deadline of a write.
  static constexpr std::size_t bytes_max = std::size_t{4} << 20U;
  /// Open scopes. SQLite rejects 1 000 levels, and a scope adds at most two.
  static constexpr std::size_t depth_max = 200;

  json_builder() = default;
  /// For calls that name the fields of a struct, but do not mark where it begins and ends. With
  /// `infers_objects`, adjacent members form an object, and a repeated name begins the next object.
  explicit json_builder(bool infers_objects) : infers_objects_(infers_objects) {}

  bool add(bool flag) { return add_json(flag ? "true" : "false"); }
  template <std::integral Integer>
  bool add(Integer number) {
    return add_json(std::to_string(number));
  }
  bool add(float number);
  bool add(double number);
  bool add(long double number);
  bool add(std::string_view text);
  bool add(std::u16string_view text);
  bool add(std::u32string_view text);
  /// Adds a string of hexadecimal digits.
  bool add_bytes(std::string_view bytes);

  bool begin();
  /// No value becomes null, one value stays, and more become an array.
  bool end_value();
  /// The first value is the name, and the others are treated as by `end_value`.
  bool end_member();
  /// The same, but a name without a value is dropped.
  bool end_member_unless_empty();
  /// A value without a name is named by its position. A repeated name gets `#` and its position.
  bool end_object();
  /// If the number of values is a multiple of `elements`, each element gets an equal share.
  bool end_array(std::size_t elements = 0);
  [[nodiscard]] bool has_equal_shares(std::size_t elements) const {
    return elements > 0 && (items_.size() - scopes_.back()) % elements == 0;
  }

  [[nodiscard]] bool begins_with_member() const {
    return scopes_.back() < items_.size() && !name_at(scopes_.back()).empty();
  }

  /// Ends the outermost scope, which is implicit, like `end_value`. Errors: invalid_argument.
  [[nodiscard]] expected<std::string> finish();
  [[nodiscard]] bool has_failed() const { return !failure_.empty(); }

private:
  /// Offsets in `text_`. Without a name they are equal. The item ends where the next one begins.
  struct item {
    std::uint32_t name = 0;
    std::uint32_t value = 0;
  };

  bool add_json(std::string_view value, std::string_view name = {});
  bool refuse(std::string reason);
  [[nodiscard]] std::string_view name_at(std::size_t index) const;
  [[nodiscard]] bool repeats_name(std::size_t index) const;
  [[nodiscard]] std::string_view value_at(std::size_t index) const;
  [[nodiscard]] std::string join(std::size_t first, std::size_t end) const;
  [[nodiscard]] std::string join_as_objects(std::size_t first, std::size_t end) const;
  /// Removes the innermost scope with its items.
  bool drop_scope();
  /// Replaces the innermost scope by one item.
  bool end_with(const std::string& value, const std::string& name = {});

  bool infers_objects_ = false;
  std::string text_;
  std::vector<item> items_;
  /// The index of each open scope's first item. Never empty.
  std::vector<std::size_t> scopes_{0};
  std::string failure_;
};

} // namespace caf_gossip::detail
