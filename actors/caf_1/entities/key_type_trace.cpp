#include "actors/entities/ids/key_type_trace.hpp"

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include <caf/deserializer.hpp>
#include <caf/node_id.hpp>
#include <caf/serializer.hpp>

#include "caf_gossip/detail/inspect_observer.hpp"

namespace caf_gossip {

namespace {

/// What a serializer and a deserializer have in common. CAF 0.17 passes a vector of bytes in one
/// piece, and CAF 1.x does not show the container, so each list of bare bytes counts as a vector.
template <class Inspector>
class tracer_base : public Inspector {
public:
  explicit tracer_base(key_type_trace& trace) : trace_(trace) {}

  bool end_object() override { return true; }
  bool begin_object(caf::type_id_t type, std::string_view) override {
    is_node_ = type == caf::type_id_v<caf::node_id>;
    is_error_ = type == caf::type_id_v<caf::error>;
    return leave_bytes();
  }
  using Inspector::begin_field;
  bool begin_field(std::string_view) override { return true; }
  bool end_field() override { return true; }
  bool begin_tuple(std::size_t) override { return leave_bytes(); }
  bool end_tuple() override { return true; }
  bool end_sequence() override { return leave_bytes(); }

protected:
  template <class T>
  bool add() {
    leave_bytes();
    trace_.add_value<T>();
    return true;
  }

  template <class T>
  bool add_byte() {
    if (place_ == place::elsewhere)
      return add<T>();
    if (std::exchange(place_, place::in_bytes) == place::list_begins)
      trace_.add("bytes");
    return true;
  }

  bool add_bytes() {
    trace_.add("bytes");
    return leave_bytes();
  }

  std::size_t add_list() {
    place_ = place::list_begins;
    return trace_.add_list();
  }

  /// Of an optional value. An error has a code and a category instead.
  bool add_flag() {
    return add<std::uint8_t>() && (!std::exchange(is_error_, false) || add<std::uint64_t>());
  }
  /// Of an optional variant, which is the content of a node id too.
  bool add_presence() { return is_node_ ? add<std::uint64_t>() : add<std::uint8_t>(); }
  [[nodiscard]] bool is_node() const { return is_node_; }

private:
  enum class place : std::uint8_t { elsewhere, list_begins, in_bytes };

  bool leave_bytes() {
    place_ = place::elsewhere;
    return true;
  }

  key_type_trace& trace_;
  place place_ = place::elsewhere;
  bool is_node_ = false;
  bool is_error_ = false;
};

using type_ids = caf::span<const caf::type_id_t>;

class writing_tracer final : public tracer_base<caf::serializer> {
public:
  using tracer_base::tracer_base;

  bool begin_field(std::string_view name) override {
    if (auto* const observer = detail::current_observer)
      observer->begin_field(name);
    return true;
  }
  bool begin_field(std::string_view name, bool) override { return begin_field(name) && add_flag(); }
  bool begin_field(std::string_view name, type_ids, std::size_t) override {
    return begin_field(name) && add<std::uint8_t>();
  }
  bool begin_field(std::string_view name, bool is_present, type_ids, std::size_t) override {
    return begin_field(name) && add_presence() && (!is_present || is_node() || add<std::uint8_t>());
  }
  bool end_field() override {
    if (auto* const observer = detail::current_observer)
      observer->end_field();
    return true;
  }
  bool begin_sequence(std::size_t) override { return add_list(), true; }
  bool list(const std::vector<bool>& bits) override {
    return begin_sequence(0) && (bits.empty() || (begin_sequence(0) && add_bytes()))
           && end_sequence();
  }

  bool value(std::byte) override { return add_byte<std::uint8_t>(); }
  bool value(bool) override { return add<std::uint8_t>(); }
  bool value(std::int8_t) override { return add_byte<std::int8_t>(); }
  bool value(std::uint8_t) override { return add_byte<std::uint8_t>(); }
  bool value(std::int16_t) override { return add<std::int16_t>(); }
  bool value(std::uint16_t) override { return add<std::uint16_t>(); }
  bool value(std::int32_t) override { return add<std::int32_t>(); }
  bool value(std::uint32_t) override { return add<std::uint32_t>(); }
  bool value(std::int64_t) override { return add<std::int64_t>(); }
  bool value(std::uint64_t) override { return add<std::uint64_t>(); }
  bool value(float) override { return add<float>(); }
  bool value(double) override { return add<double>(); }
  bool value(long double) override { return add<long double>(); }
  bool value(std::string_view) override { return add<std::string>(); }
  bool value(const std::u16string&) override { return add<std::u16string>(); }
  bool value(const std::u32string&) override { return add<std::u32string>(); }
  bool value(caf::span<const std::byte>) override { return add_bytes(); }
};

class reading_tracer final : public tracer_base<caf::deserializer> {
public:
  using tracer_base::begin_field;
  using tracer_base::tracer_base;

  bool fetch_next_object_type(caf::type_id_t&) override { return false; }
  bool begin_field(std::string_view, bool& is_present) override {
    return is_present = false, add_flag();
  }
  bool begin_field(std::string_view, type_ids, std::size_t& index) override {
    return index = 0, add<std::uint8_t>();
  }
  bool begin_field(std::string_view, bool& is_present, type_ids, std::size_t&) override {
    return is_present = false, add_presence();
  }
  bool begin_sequence(std::size_t& size) override { return size = add_list(), true; }
  bool list(std::vector<bool>& bits) override {
    bits.assign(add_list(), false);
    return (bits.empty() || add_list() == 0 || add_bytes()) && end_sequence();
  }

  bool value(std::byte& byte) override { return byte = {}, add_byte<std::uint8_t>(); }
  bool value(bool& flag) override { return flag = false, add<std::uint8_t>(); }
  bool value(std::int8_t& number) override { return number = 0, add_byte<std::int8_t>(); }
  bool value(std::uint8_t& number) override { return number = 0, add_byte<std::uint8_t>(); }
  bool value(std::int16_t& number) override { return clear(number); }
  bool value(std::uint16_t& number) override { return clear(number); }
  bool value(std::int32_t& number) override { return clear(number); }
  bool value(std::uint32_t& number) override { return clear(number); }
  bool value(std::int64_t& number) override { return clear(number); }
  bool value(std::uint64_t& number) override { return clear(number); }
  bool value(float& number) override { return clear(number); }
  bool value(double& number) override { return clear(number); }
  bool value(long double& number) override { return clear(number); }
  bool value(std::string& text) override { return clear(text); }
  bool value(std::u16string& text) override { return clear(text); }
  bool value(std::u32string& text) override { return clear(text); }
  bool value(caf::span<std::byte> bytes) override {
    std::fill(bytes.begin(), bytes.end(), std::byte{});
    return add_bytes();
  }

private:
  template <class T>
  bool clear(T& value) {
    value = T{};
    return add<T>();
  }
};

} // namespace

void trace_writing(const std::function<caf::error(caf::serializer&)>& write,
                   key_type_trace& trace) {
  writing_tracer sink{trace};
  (void)write(sink);
}

void trace_reading(const std::function<caf::error(caf::deserializer&)>& read,
                   key_type_trace& trace) {
  reading_tracer source{trace};
  (void)read(source);
}

} // namespace caf_gossip
