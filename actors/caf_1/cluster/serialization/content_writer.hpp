/// A serializer of CAF 1.x that writes the content format, which is that of CAF 0.17.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <caf/config_value.hpp>
#include <caf/serializer.hpp>

#include "actors/caf_1/cluster/serialization/message_layout.hpp"
#include "actors/cluster/serialization/content_bytes.hpp"
#include "actors/cluster/serialization/message_types.hpp"
#include "actors/cluster/serialization/node_identity.hpp"
#include "caf_gossip/detail/number_lists.hpp"
#include "seam/errors.hpp"

namespace caf_gossip {

/// The base of other serializers whose output is stored.
class stored_value_writer : public caf::serializer {};

/// Calls `visit` with a number of the list's element type. `numbers` is not `other`.
template <class Visit>
bool visit_numbers(compat::message_layout::list_of numbers, const Visit& visit) {
  using list_of = compat::message_layout::list_of;
  switch (numbers) {
    case list_of::f64:
      return visit(double{});
    case list_of::f32:
      return visit(float{});
    case list_of::i64:
      return visit(std::int64_t{});
    case list_of::u64:
      return visit(std::uint64_t{});
    case list_of::i32:
      return visit(std::int32_t{});
    case list_of::u32:
      return visit(std::uint32_t{});
    case list_of::i16:
      return visit(std::int16_t{});
    case list_of::u16:
      return visit(std::uint16_t{});
    default:
      return visit(char{});
  }
}

/// CAF announces each object with its type. These parts of messages, errors, handles, node ids and
/// enums differ from what CAF would write; each comes directly after the event that sets it.
enum class next_part : std::uint8_t {
  plain,
  type_list,
  error_presence,
  error_code,
  error_category,
  error_context,
  actor_id,
  node,
  exit_reason,
  system_code,
};

/// Precedes the name of an item type.
inline constexpr std::uint16_t stream_mark = caf::invalid_type_id - 1;

/// Are `types` the alternatives of a `caf::config_value`?
inline bool is_config_value(caf::span<const caf::type_id_t> types) {
  return types.size() == 9
         && types[0]
                == caf::type_id_v<
                    caf::none_t> && types[8] == caf::type_id_v<caf::config_value::dictionary>;
}

/// For each of these alternatives, its index in CAF 0.17. That has an atom at 3, and lacks `none`.
inline constexpr std::array<std::uint8_t, 9> config_value_indexes{9, 0, 1, 2, 4, 5, 6, 7, 8};

class content_writer final : public caf::serializer, public detail::number_list_sink {
public:
  /// `sys` is null for a value or a state, which can hold neither handles nor messages. Without
  /// `exposed`, handles keep their ids.
  content_writer(caf::actor_system* sys, handle_numbers* exposed, std::vector<char>& bytes,
                 content_use use, std::size_t bytes_max = SIZE_MAX)
      : output_(bytes, use, bytes_max), exposed_(exposed), use_(use) {
    context_ = sys;
  }

  [[nodiscard]] content_output& output() { return output_; }
  [[nodiscard]] content_use use() const { return use_; }

  /// Writes a whole message. `types` may be null.
  [[nodiscard]] bool message(const caf::message& values, message_types::trace* types);
  /// Follows the fields of a typed stream. One without a source gets no item type.
  [[nodiscard]] bool end_typed_stream(caf::type_id_t item_type);

  bool begin_object(caf::type_id_t type, std::string_view) override;
  bool end_object() override;
  bool begin_field(std::string_view name) override;
  bool begin_field(std::string_view, bool is_present) override;
  bool begin_field(std::string_view, caf::span<const caf::type_id_t>, std::size_t index) override;
  bool begin_field(std::string_view, bool is_present, caf::span<const caf::type_id_t> types,
                   std::size_t index) override;
  bool end_field() override { return true; }
  bool begin_tuple(std::size_t) override { return true; }
  bool end_tuple() override { return true; }
  bool begin_sequence(std::size_t size) override;
  bool end_sequence() override { return true; }

  bool value(std::byte byte) override { return write(static_cast<std::uint8_t>(byte)); }
  bool value(bool flag) override { return write(static_cast<std::uint8_t>(flag)); }
  bool value(std::int8_t number) override { return write(number); }
  bool value(std::uint8_t number) override;
  bool value(std::int16_t number) override { return write(number); }
  bool value(std::uint16_t number) override;
  bool value(std::int32_t number) override { return write(number); }
  bool value(std::uint32_t number) override { return write(number); }
  bool value(std::int64_t number) override { return write(number); }
  bool value(std::uint64_t number) override { return write(number); }
  bool value(float number) override { return write(number); }
  bool value(double number) override { return write(number); }
  bool value(long double number) override { return write(number); }
  bool value(std::string_view text) override { return write(text); }
  bool value(const std::u16string& text) override { return write(std::u16string_view{text}); }
  bool value(const std::u32string& text) override { return write(std::u32string_view{text}); }
  bool value(caf::span<const std::byte> bytes) override {
    return output_.write_raw(bytes.data(), bytes.size()) || refuse(caf::sec::end_of_stream);
  }
  bool list(const std::vector<bool>& bits) override;
  bool take_list(detail::number_list_ptr numbers) override;

private:
  template <class T>
  bool write(T value) {
    return output_.write(value) || refuse(caf::sec::end_of_stream);
  }

  bool refuse(caf::error reason) {
    set_error(std::move(reason));
    return false;
  }

  bool refuse_unsafe_type(const caf::message& values, std::size_t index);
  bool write_type_names(const compat::message_layout& layout);
  bool begin_nested_message();
  bool write_item_type(caf::type_id_t type);
  void export_handle();

  content_output output_;
  handle_numbers* const exposed_;
  const content_use use_;
  message_types::trace* types_ = nullptr;
  next_part next_ = next_part::plain;
  /// The next type id is that of the items of a stream or batch, which travels by name.
  bool expects_item_type_ = false;
  std::size_t depth_ = 0;
  /// Of the handle that is being written; depth 0 if there is none.
  std::size_t handle_depth_ = 0;
  std::size_t handle_offset_ = 0;
  std::uint8_t error_code_ = 0;
  std::vector<caf::type_id_t> nested_types_;
};

} // namespace caf_gossip
