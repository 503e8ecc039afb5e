/// A serializer of CAF 1.x that writes JSON. `caf::json_writer` omits fields that equal their
/// fallback, rejects many map keys, and writes invalid JSON for NaN and for some strings.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include <caf/serializer.hpp>
#include <caf/type_id.hpp>

#include "actors/caf_1/cluster/serialization/content_writer.hpp"
#include "actors/entities/serialization/json_builder.hpp"

namespace caf_gossip::detail {

class named_writer final : public stored_value_writer {
public:
  using type_list = caf::span<const caf::type_id_t>;

  explicit named_writer(json_builder& json) : json_(json) { has_human_readable_format_ = true; }

  bool begin_object(caf::type_id_t, std::string_view) override { return json_.begin(); }
  bool end_object() override { return json_.end_object(); }
  bool begin_field(std::string_view name) override { return json_.begin() && json_.add(name); }
  bool begin_field(std::string_view name, bool) override { return begin_field(name); }
  bool begin_field(std::string_view name, type_list types, std::size_t index) override {
    return index < types.size() && begin_field(std::string{"@"}.append(name).append("-type"))
           && json_.add(caf::query_type_name(types[index])) && end_field() && begin_field(name);
  }
  bool begin_field(std::string_view name, bool is_present, type_list types,
                   std::size_t index) override {
    return is_present ? begin_field(name, types, index) : begin_field(name);
  }
  bool end_field() override { return json_.end_member(); }
  bool begin_tuple(std::size_t) override { return json_.begin(); }
  bool end_tuple() override { return json_.end_array(); }
  bool begin_key_value_pair() override { return json_.begin(); }
  bool end_key_value_pair() override { return json_.end_member(); }
  bool begin_sequence(std::size_t) override { return json_.begin(); }
  bool end_sequence() override { return json_.end_array(); }
  bool begin_associative_array(std::size_t) override { return json_.begin(); }
  bool end_associative_array() override { return json_.end_object(); }

  bool value(std::byte byte) override { return json_.add(static_cast<std::uint8_t>(byte)); }
  bool value(bool flag) override { return json_.add(flag); }
  bool value(std::int8_t number) override { return json_.add(number); }
  bool value(std::uint8_t number) override { return json_.add(number); }
  bool value(std::int16_t number) override { return json_.add(number); }
  bool value(std::uint16_t number) override { return json_.add(number); }
  bool value(std::int32_t number) override { return json_.add(number); }
  bool value(std::uint32_t number) override { return json_.add(number); }
  bool value(std::int64_t number) override { return json_.add(number); }
  bool value(std::uint64_t number) override { return json_.add(number); }
  bool value(float number) override { return json_.add(number); }
  bool value(double number) override { return json_.add(number); }
  bool value(long double number) override { return json_.add(number); }
  bool value(std::string_view text) override { return json_.add(text); }
  bool value(const std::u16string& text) override { return json_.add(text); }
  bool value(const std::u32string& text) override { return json_.add(text); }
  bool value(caf::span<const std::byte> bytes) override {
    return json_.add_bytes({reinterpret_cast<const char*>(bytes.data()), bytes.size()});
  }

private:
  json_builder& json_;
};

} // namespace caf_gossip::detail
