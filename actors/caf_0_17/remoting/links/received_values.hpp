/// The values of a received message in one allocation. CAF's `dynamic_message_data` takes two, and
/// one more for each value.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include <caf/atom.hpp>
#include <caf/detail/message_data.hpp>
#include <caf/error.hpp>
#include <caf/rtti_pair.hpp>
#include <caf/timespan.hpp>
#include <caf/type_erased_value.hpp>
#include <caf/type_nr.hpp>

#include "actors/cluster/memory/recycled.hpp"

namespace caf_gossip {

/// Holds the most common built-in types in place, and any other type in a box.
class received_value {
public:
  /// Boxes a frequent type of a higher layer faster than CAF does. Returns null for other types.
  using box_factory = caf::type_erased_value_ptr (*)(std::string_view type_name);

  /// For the whole process.
  static void set_box_factory(box_factory make);

  /// Returns false, and does nothing, if the caller has to look up this type and `box` it.
  [[nodiscard]] bool emplace(std::string_view type_name);
  /// `value` is not null.
  void box(caf::type_erased_value_ptr value) { value_ = std::move(value); }

  [[nodiscard]] caf::rtti_pair type() const;
  [[nodiscard]] const void* get() const;
  [[nodiscard]] caf::type_erased_value_ptr copy() const;
  [[nodiscard]] caf::error save(caf::serializer& sink) const;
  [[nodiscard]] caf::error load(caf::deserializer& source);

private:
  std::variant<caf::type_erased_value_ptr, std::string, caf::atom_value, std::int32_t, std::int64_t,
               std::uint32_t, std::uint64_t, double, bool, caf::timespan>
      value_;
};

/// Returns a new copy, with one reference.
[[nodiscard]] caf::detail::message_data* copy_values(const caf::type_erased_tuple& values);

/// `Values` is an array or a vector of `received_value`.
template <class Values>
class received_values final : public caf::detail::message_data,
                              public recycled<received_values<Values>> {
public:
  /// Give each value its type, and then call `finish`.
  [[nodiscard]] Values& values() { return values_; }
  void finish() {
    for (const auto& value : values_)
      token_ = caf::add_to_type_token(token_, value.type().first);
  }

  using message_data::load;
  using message_data::save;
  message_data* copy() const override { return copy_values(*this); }
  std::size_t size() const noexcept override { return values_.size(); }
  std::uint32_t type_token() const noexcept override { return token_; }
  caf::rtti_pair type(std::size_t at) const noexcept override { return values_[at].type(); }
  const void* get(std::size_t at) const noexcept override { return values_[at].get(); }
  void* get_mutable(std::size_t at) override { return const_cast<void*>(get(at)); }
  std::string stringify(std::size_t at) const override { return copy(at)->stringify(); }
  caf::type_erased_value_ptr copy(std::size_t at) const override { return values_[at].copy(); }
  caf::error save(std::size_t at, caf::serializer& sink) const override {
    return values_[at].save(sink);
  }
  caf::error load(std::size_t at, caf::deserializer& source) override {
    return values_[at].load(source);
  }

private:
  std::uint32_t token_ = caf::make_type_token();
  Values values_;
};

} // namespace caf_gossip
