#include "actors/entities/serialization/json_writer.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <caf/sec.hpp>
#include <caf/serializer.hpp>

#include "actors/caf_0_17/entities/serialization/bit_vector_finder.hpp"
#include "actors/entities/serialization/json_builder.hpp"
#include "actors/entities/serialization/state_codec.hpp"
#include "actors/entities/serialization/unordered_hash.hpp"
#include "caf_gossip/detail/for_each_value.hpp"
#include "caf_gossip/detail/inspect_observer.hpp"
#include "caf_gossip/detail/std_optional.hpp"
#include "seam/errors.hpp"
#include "seam/messages.hpp"

namespace caf_gossip::detail {

namespace {

/// Cheaper than a `dynamic_cast` for each optional of each message.
thread_local const caf::serializer* active_json_sink = nullptr;

/// `writes_json` holds for it.
class json_sink : public caf::serializer {
public:
  json_sink() : outer_(std::exchange(active_json_sink, this)) {}
  ~json_sink() override { active_json_sink = outer_; }

private:
  const caf::serializer* const outer_;
};

class structure_recorder final : public for_each_value<json_sink, structure_recorder> {
public:
  caf::error begin_object(std::uint16_t&, std::string&) override {
    finder.begin_object();
    return {};
  }
  caf::error end_object() override {
    finder.end_object();
    return {};
  }
  caf::error begin_sequence(std::size_t& size) override {
    finder.begin_list(size);
    return {};
  }
  caf::error end_sequence() override {
    finder.end_list();
    return {};
  }
  caf::error apply_raw(std::size_t size, void* data) override {
    finder.add_bytes({static_cast<const char*>(data), size});
    return {};
  }
  template <class T>
  caf::error pass_on(T&) {
    finder.add_value();
    return {};
  }

  bit_vector_finder finder;
};

struct json_style {
  bool marks_flat_lists = false;
  /// While `compat::fields` reports names, it ignores the errors of its fields.
  bool has_names = false;
};

/// Fails for a value with a bit vector that it was not given.
class value_json_writer final : public for_each_value<json_sink, value_json_writer>,
                                inspect_observer {
public:
  explicit value_json_writer(json_style style, bit_vector_finder::list_numbers bit_vectors = {})
      : marks_flat_lists_(style.marks_flat_lists),
        bit_vectors_(std::move(bit_vectors)),
        json_(style.has_names),
        outer_observer_(current_observer) {
    if (style.has_names)
      current_observer = this;
  }
  ~value_json_writer() override { current_observer = outer_observer_; }

  expected<std::string> run(const value_writer& write) {
    json_.begin();
    if (const auto failure = write(*this); failure && !json_.has_failed())
      return fail(errc::invalid_argument, "its `inspect` has failed: " + compat::render(failure));
    if (json_.begins_with_member())
      json_.end_value();
    else
      json_.end_array();
    return json_.finish();
  }

  caf::error begin_object(std::uint16_t&, std::string&) override { return end_call(json_.begin()); }
  caf::error end_object() override { return end_call(json_.end_value()); }

  caf::error begin_sequence(std::size_t& size) override {
    if (std::ranges::binary_search(bit_vectors_, lists_++)) {
      bits_ = size; // The list of bytes that follows becomes the array.
      return end_call(size > 0 || (json_.begin() && json_.end_array()));
    }
    sizes_.push_back(bits_ > 0 ? bits_ : size);
    auto outcome = end_call(json_.begin());
    is_at_list_start_ = true;
    return outcome;
  }

  caf::error end_sequence() override {
    const auto size = sizes_.empty() ? 0 : sizes_.back();
    const bool is_marked =
        marks_flat_lists_ && size > 0 && !json_.has_failed() && !json_.has_equal_shares(size);
    if (is_marked)
      json_.add(flat_list_mark);
    json_.end_array(is_marked ? 0 : size);
    if (!sizes_.empty())
      sizes_.pop_back();
    return end_call(!json_.has_failed());
  }

  caf::error apply_raw(std::size_t size, void* data) override {
    const std::string_view bytes{static_cast<const char*>(data), size};
    const bool has_bits = std::exchange(bits_, 0) > 0;
    if (!is_at_list_start_ || size != (has_bits ? (sizes_.back() + 7) / 8 : sizes_.back()))
      return end_call(json_.add_bytes(bytes));
    for (std::size_t index = 0; index < sizes_.back() && !json_.has_failed(); ++index) {
      const unsigned byte = static_cast<unsigned char>(bytes[has_bits ? index / 8 : index]);
      json_.add(has_bits ? (byte >> (index % 8)) & 1U : byte);
    }
    return end_call(!json_.has_failed());
  }

  template <class T>
  caf::error pass_on(T& value) {
    return end_call(json_.add(value));
  }

private:
  void begin_field(std::string_view name) override {
    (void)end_call(json_.begin() && json_.add(name));
  }
  /// An `inspect` may serialize a struct to bytes of its own, whose values do not come here.
  void end_field() override { (void)end_call(json_.end_member_unless_empty()); }
  void mark(const std::type_info&, std::size_t) override {}
  void list_class(class_listing) override {}

  caf::error end_call(bool is_done) {
    is_at_list_start_ = false;
    return is_done ? caf::error{} : caf::error{caf::sec::end_of_stream};
  }

  const bool marks_flat_lists_;
  const bit_vector_finder::list_numbers bit_vectors_;
  json_builder json_;
  inspect_observer* const outer_observer_;
  /// Of the open lists.
  std::vector<std::size_t> sizes_;
  std::size_t lists_ = 0;
  /// The size of the bit vector whose bytes come next, or 0.
  std::size_t bits_ = 0;
  bool is_at_list_start_ = false;
};

expected<std::string> write_in_style(const value_writer& write, json_style style) {
  auto json = value_json_writer{style}.run(write);
  if (json)
    return json;
  // The recorder has no limits of its own for the size and the depth.
  if (const auto saved = save_state(write); !saved || saved->bytes.size() > json_builder::bytes_max)
    return json;
  structure_recorder recorder;
  if (write(recorder))
    return json;
  if (auto bit_vectors = recorder.finder.find())
    return bit_vectors->empty() ? json
                                : value_json_writer{style, std::move(*bit_vectors)}.run(write);
  return fail(errc::invalid_argument,
              "CAF 0.17 does not mark the end of a std::vector<bool>, which makes this state "
              "ambiguous; use std::vector<std::uint8_t>");
}

template <class... Types>
bool is_any_of(const caf::message& values, std::size_t index) {
  return (values.match_element<Types>(index) || ...);
}

} // namespace

bool writes_json(const caf::serializer& sink) {
  return &sink == active_json_sink;
}

bool json_has_names() {
  return false;
}

expected<std::string> write_json(const value_writer& write, bool marks_flat_lists) {
  return write_in_style(write, {.marks_flat_lists = marks_flat_lists});
}

/// The first pass finds the errors that the second would ignore. Names can exceed the limits.
expected<std::string> write_named_json(const value_writer& write) {
  return write_json(write).map([&](const std::string& positional) {
    return write_in_style(write, {.has_names = true}).value_or(positional);
  });
}

expected<std::string> write_json_at(const caf::message& values, std::size_t index) {
  if (values.match_element<caf::atom_value>(index))
    return '"' + to_string(values.get_as<caf::atom_value>(index)) + '"';
  auto json =
      write_json([&](caf::serializer& sink) { return compat::save_at(values, index, sink); });
  if (json
      && is_any_of<bool, std::int8_t, std::int16_t, std::int32_t, std::int64_t, std::uint8_t,
                   std::uint16_t, std::uint32_t, std::uint64_t, float, double, long double,
                   std::string>(values, index))
    return json->substr(1, json->size() - 2);
  return json;
}

} // namespace caf_gossip::detail
