/// A deserializer of CAF 1.x that reads the content format, which is that of CAF 0.17.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <caf/deserializer.hpp>

#include "actors/caf_1/cluster/serialization/content_writer.hpp"
#include "actors/caf_1/cluster/serialization/message_layout.hpp"
#include "actors/cluster/serialization/content_bytes.hpp"
#include "actors/cluster/serialization/message_types.hpp"
#include "seam/errors.hpp"

namespace caf_gossip {

class content_reader final : public caf::deserializer {
public:
  /// `sys` and `exposed` are null for a value or a state.
  content_reader(caf::actor_system* sys, handle_numbers* exposed, std::span<const char> bytes,
                 content_use use)
      : input_(bytes, use), exposed_(exposed) {
    context_ = sys;
  }

  [[nodiscard]] content_input& input() { return input_; }

  /// Reads a whole message. `types` may be null.
  [[nodiscard]] bool message(caf::message& values, message_types::trace* types);
  /// Follows the fields of a typed stream, and compares the sender's item type.
  [[nodiscard]] bool end_typed_stream(caf::type_id_t item_type);
  /// Has this process ever read a stream together with this item type? Thread-safe.
  [[nodiscard]] static bool has_read_stream_of(caf::type_id_t item_type);

  bool fetch_next_object_type(caf::type_id_t&) override {
    return refuse(caf::sec::unsupported_operation);
  }
  bool begin_object(caf::type_id_t type, std::string_view) override;
  bool end_object() override { return true; }
  bool begin_field(std::string_view name) override;
  bool begin_field(std::string_view, bool& is_present) override;
  bool begin_field(std::string_view, caf::span<const caf::type_id_t> types,
                   std::size_t& index) override;
  bool begin_field(std::string_view, bool& is_present, caf::span<const caf::type_id_t> types,
                   std::size_t& index) override;
  bool end_field() override { return true; }
  bool begin_tuple(std::size_t) override { return true; }
  bool end_tuple() override { return true; }
  bool begin_sequence(std::size_t& size) override;
  bool end_sequence() override;

  bool value(std::byte& byte) override;
  bool value(bool& flag) override;
  bool value(std::int8_t& number) override { return read(number); }
  bool value(std::uint8_t& number) override;
  bool value(std::int16_t& number) override { return read(number); }
  bool value(std::uint16_t& number) override;
  bool value(std::int32_t& number) override { return read(number); }
  bool value(std::uint32_t& number) override;
  bool value(std::int64_t& number) override { return read(number); }
  bool value(std::uint64_t& number) override;
  bool value(float& number) override { return read(number); }
  bool value(double& number) override { return read(number); }
  bool value(long double& number) override;
  bool value(std::string& text) override { return read(text); }
  bool value(std::u16string& text) override { return read(text); }
  bool value(std::u32string& text) override { return read(text); }
  bool value(caf::span<std::byte> bytes) override {
    return input_.read_raw(bytes.data(), bytes.size()) || refuse(caf::sec::end_of_stream);
  }
  bool list(std::vector<bool>& bits) override;

private:
  /// What an item type belongs to.
  enum class item_owner : std::uint8_t { none, stream, batch };

  template <class T>
  bool read(T& value) {
    return input_.read(value) || refuse(caf::sec::end_of_stream);
  }

  bool refuse(caf::error reason) {
    set_error(std::move(reason));
    return false;
  }

  /// Returns nullptr after an error.
  const compat::message_layout* read_type_names(bool is_error_context);
  bool begin_nested_message();
  bool read_item_type(item_owner owner, caf::type_id_t& type);
  bool begin_error(bool& is_present);
  /// Reads a value of the enum that the code of `example` belongs to.
  bool read_code(const caf::error& example, std::uint8_t& code);

  content_input input_;
  handle_numbers* const exposed_;
  message_types::trace* types_ = nullptr;
  next_part next_ = next_part::plain;
  /// Of the next type id.
  item_owner item_owner_ = item_owner::none;
  compat::error_kind error_;
  /// The types of a nested message that CAF has not asked for yet.
  std::span<const caf::type_id_t> nested_types_;
  /// The node id that follows belongs to the handle of a local actor.
  bool is_local_handle_ = false;
  /// As it was sent. The handle of a terminated actor may become null only here.
  bool was_last_handle_null_ = true;
};

} // namespace caf_gossip
