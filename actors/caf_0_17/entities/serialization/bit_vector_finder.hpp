/// Finds each `std::vector<bool>` in the calls that an `inspect` makes to its serializer.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace caf_gossip::detail {

/// CAF passes a bit vector as a list that never ends. Unless it is empty, it holds one list of
/// bytes. Other lists can begin alike, so this class searches for the choice of bit vectors with
/// which all other lists end.
class bit_vector_finder {
public:
  /// Ascending. Lists are numbered from 0, in the order in which they begin.
  using list_numbers = std::vector<std::size_t>;

  void begin_list(std::size_t size);
  void end_list();
  void begin_object() { calls_.push_back({call_kind::object}); }
  void end_object() { calls_.push_back({call_kind::object_end}); }
  void add_value();
  void add_bytes(std::string_view bytes);

  /// Returns nothing unless exactly one choice fits, and the search ends within its limit.
  [[nodiscard]] std::optional<list_numbers> find() const;

private:
  /// `packed_list` is a list that begins like a bit vector with elements.
  enum class call_kind : std::uint8_t { values, list, packed_list, list_end, object, object_end };
  enum class verdict : std::uint8_t { no, uncertain, yes };

  struct call {
    call_kind kind = call_kind::values;
    /// Of the values, or of the list's elements.
    std::size_t count = 0;
  };

  struct scope {
    /// Nothing for an object.
    std::optional<std::size_t> elements{};
    std::size_t values = 0;
  };

  /// A parse of the calls before `position`.
  struct parse {
    std::size_t position = 0;
    std::size_t lists = 0;
    std::size_t bit_vectors = 0;
    /// The uncertain lists that must still turn out to be bit vectors, and to be other lists.
    std::ptrdiff_t guesses_left = 0;
    std::ptrdiff_t others_left = 0;
    std::vector<scope> scopes{};
  };

  /// Returns up to two choices, and two if it reaches its limit.
  [[nodiscard]] std::vector<list_numbers> search() const;
  /// Does a bit vector begin at this call, judged without the enclosing list?
  [[nodiscard]] verdict classify(std::size_t position) const;
  [[nodiscard]] parse first_parse() const;
  [[nodiscard]] bool may_be_bit_vector(const parse& state) const;
  void take_bit_vector(parse& state, list_numbers& choice) const;
  /// Takes the next call as no bit vector. Returns false if it does not fit.
  [[nodiscard]] bool take_call(parse& state) const;

  std::vector<call> calls_;
  std::ptrdiff_t unended_lists_ = 0;
  /// Lists of bytes that begin no `packed_list`, and empty lists. A `packed_list` that is no bit
  /// vector has one at the start of each further element.
  std::size_t other_byte_lists_ = 0;
};

} // namespace caf_gossip::detail
