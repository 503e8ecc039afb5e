/// The types of a message of CAF 1.x, and the names with which they travel.
///
/// Type ids differ between programs, so the wire has the names of CAF 0.17 instead. A message
/// points to its list of types, so each distinct list stays until the process ends.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <caf/detail/message_data.hpp>
#include <caf/detail/meta_object.hpp>
#include <caf/expected.hpp>
#include <caf/message.hpp>
#include <caf/type_id_list.hpp>

namespace caf_gossip::compat {

/// Returns the name with which a type of this name in CAF 1.x travels.
[[nodiscard]] std::string_view wire_name_of(std::string_view name);

/// Immutable. The functions that find one are thread-safe.
class message_layout {
public:
  /// The ids in all layouts that the names from other nodes may add, with one more for each layout.
  static constexpr std::size_t received_ids_max = std::size_t{1} << 18U;
  static constexpr std::size_t values_max = 4096;

  /// A vector of these numbers is copied in one piece.
  enum class list_of : std::uint8_t { other, f64, f32, i64, u64, i32, u32, i16, u16, bytes };

  [[nodiscard]] static const message_layout& of(std::span<const caf::type_id_t> types);
  /// `names` is a list such as "@<>+@i32+order". Errors: `unknown_type` with the name, and
  /// limit_reached.
  [[nodiscard]] static caf::expected<const message_layout*> named(std::string_view names);

  explicit message_layout(std::span<const caf::type_id_t> types);

  [[nodiscard]] caf::type_id_list types() const { return caf::type_id_list{ids_.data()}; }
  [[nodiscard]] std::span<const caf::type_id_t> ids() const { return std::span{ids_}.subspan(1); }
  [[nodiscard]] const std::string& names() const { return names_; }
  [[nodiscard]] list_of numbers_at(std::size_t index) const { return numbers_[index]; }
  /// The name of a type that steers CAF itself and cannot travel; empty if there is none.
  [[nodiscard]] std::string_view local_type() const { return local_type_; }
  /// Has it an atom of CAF 0.17?
  [[nodiscard]] bool has_atom() const { return has_atom_; }

private:
  /// The number of types comes first.
  std::vector<caf::type_id_t> ids_;
  std::vector<list_of> numbers_;
  std::string names_ = "@<>";
  std::string_view local_type_;
  bool has_atom_ = false;
};

/// Constructs the values of a message one after the other.
class message_builder {
public:
  explicit message_builder(const message_layout& layout)
      : data_(caf::detail::message_data::make_uninitialized(layout.types())),
        next_(data_->storage()) {}

  /// `construct` gets the memory of the next value. Returns that value.
  template <class Construct>
  void* add(const caf::detail::meta_object& meta, const Construct& construct) {
    construct(next_);
    data_->inc_constructed_elements();
    return std::exchange(next_, next_ + meta.padded_size);
  }

  [[nodiscard]] caf::message finish() {
    return caf::message{caf::message::data_ptr{data_.release(), false}};
  }

private:
  caf::intrusive_ptr<caf::detail::message_data> data_;
  std::byte* next_;
};

} // namespace caf_gossip::compat
