/// Loads empty bit vectors correctly. For the templates of this library.
#pragma once

#include "caf_gossip/caf_version.hpp"

// Only CAF 0.17 needs it.
#if !CAF_GOSSIP_CAF_1

#  include <concepts>
#  include <cstddef>
#  include <cstdint>
#  include <string>
#  include <type_traits>
#  include <utility>
#  include <vector>

#  include <caf/data_processor.hpp>
#  include <caf/deserializer.hpp>
#  include <caf/error.hpp>

#  include "caf_gossip/detail/aggregate.hpp"
#  include "caf_gossip/detail/for_each_value.hpp"

namespace caf_gossip {

class bit_vector_reader;

/// The second base makes CAF's templates pass the static type `bit_vector_reader` on.
class bit_vector_reader_base : public caf::deserializer,
                               public caf::data_processor<bit_vector_reader> {};

/// CAF leaves a `std::vector<bool>` unchanged when it loads an empty one, so the vector keeps its
/// default elements. This deserializer clears each vector first, and otherwise does what `source`
/// does. It cannot see into a function that takes a plain `caf::deserializer&`.
class bit_vector_reader final : public for_each_value<bit_vector_reader_base, bit_vector_reader> {
public:
  using processor = caf::data_processor<bit_vector_reader>;
  using result_type = caf::error;
  using caf::deserializer::context;
  using processor::consume_range;
  using processor::fill_range;
  using processor::operator();

  explicit bit_vector_reader(caf::deserializer& source) : source_(source) {}

  [[nodiscard]] caf::deserializer& wrapped_source() const { return source_; }

  template <class T>
  caf::error apply(T& value) {
    if constexpr (std::is_same_v<T, std::vector<bool>>) {
      value.clear();
      return source_.apply(value);
    } else if constexpr (requires { inspect({source_}, value); }) { // Braces exclude templates.
      return source_.apply(value);
    } else {
      return processor::apply(value);
    }
  }

  caf::error begin_object(std::uint16_t& number, std::string& name) override {
    return source_.begin_object(number, name);
  }
  caf::error end_object() override { return source_.end_object(); }
  caf::error begin_sequence(std::size_t& size) override { return source_.begin_sequence(size); }
  caf::error end_sequence() override { return source_.end_sequence(); }
  caf::error apply_raw(std::size_t size, void* bytes) override {
    return source_.apply_raw(size, bytes);
  }

private:
  friend class for_each_value<bit_vector_reader_base, bit_vector_reader>;

  template <class T>
  caf::error pass_on(T& value) {
    return source_.apply(value);
  }

  caf::deserializer& source_;
};

/// A member such as `std::any` accepts every type.
template <class State, std::size_t Position>
concept has_bit_vector_member =
    detail::accepts_at<State, Position, detail::exact_member<std::vector<bool>>> && !detail::
        accepts_at<State, Position, detail::exact_member<std::index_sequence<>>>;

template <class State, std::size_t... Positions>
constexpr bool has_bit_vector_at(std::index_sequence<Positions...>) {
  return (has_bit_vector_member<State, Positions> || ...);
}

/// An aggregate with a template `inspect`, and a bit vector among its first 32 members. Other
/// states never meet the reader, because their `inspect` may exist for CAF's inspectors only.
template <class State>
concept needs_bit_vector_reader = std::is_aggregate_v<State> && has_bit_vector_at<State>(
    std::make_index_sequence<32>{}) && !requires(caf::deserializer & source, State& state) {
  inspect({source}, state);
};

} // namespace caf_gossip

#endif
