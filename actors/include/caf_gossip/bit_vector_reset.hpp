/// Prepares a default-constructed state for loading. For the templates of this library.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <type_traits>
#include <vector>

#include <caf/error.hpp>
#include <caf/serializer.hpp>

namespace caf_gossip {

/// CAF leaves a `std::vector<bool>` unchanged when it loads an empty one, so a cleared member would
/// get its default elements back. This inspector clears all such members, and writes nothing.
class bit_vector_reset final : public caf::serializer {
public:
  template <class... Fields>
  caf::error operator()(Fields&&... fields) {
    (visit(fields), ...);
    return {};
  }

  caf::error begin_object(std::uint16_t&, std::string&) override { return {}; }
  caf::error end_object() override { return {}; }
  caf::error begin_sequence(std::size_t&) override { return {}; }
  caf::error end_sequence() override { return {}; }
  caf::error apply_raw(std::size_t, void*) override { return {}; }

private:
  template <class Field>
  void visit([[maybe_unused]] Field& field) {
    if constexpr (std::is_same_v<Field, std::vector<bool>>)
      field.clear();
    else if constexpr (std::is_class_v<Field> && !std::is_const_v<Field>)
      if constexpr (requires { inspect(*this, field); })
        (void)inspect(*this, field);
  }

  caf::error apply_impl(std::int8_t&) override { return {}; }
  caf::error apply_impl(std::uint8_t&) override { return {}; }
  caf::error apply_impl(std::int16_t&) override { return {}; }
  caf::error apply_impl(std::uint16_t&) override { return {}; }
  caf::error apply_impl(std::int32_t&) override { return {}; }
  caf::error apply_impl(std::uint32_t&) override { return {}; }
  caf::error apply_impl(std::int64_t&) override { return {}; }
  caf::error apply_impl(std::uint64_t&) override { return {}; }
  caf::error apply_impl(float&) override { return {}; }
  caf::error apply_impl(double&) override { return {}; }
  caf::error apply_impl(long double&) override { return {}; }
  caf::error apply_impl(std::string&) override { return {}; }
  caf::error apply_impl(std::u16string&) override { return {}; }
  caf::error apply_impl(std::u32string&) override { return {}; }
};

} // namespace caf_gossip
