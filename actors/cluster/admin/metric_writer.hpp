/// Turns the fields of a struct of counters into metrics.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "actors/cluster/admin/family_writer.hpp"
#include "caf_gossip/detail/inspect.hpp"
#include "caf_gossip/net/transport.hpp"

namespace caf_gossip {

/// An inspector that writes each field as a metric with its name.
class metric_writer {
public:
  using result_type = void;

  /// `gauges` are the fields that may fall as well as rise. All others are counters.
  metric_writer(std::string& to, std::string_view part,
                std::span<const std::string_view> gauges = {})
      : out_(to), part_(part), gauges_(gauges) {}

  void write_fields(auto metrics) { inspect(*this, metrics); }

  template <class... Fields>
  void read(std::string_view names, const Fields&... fields) {
    (write(take_field_name(names), fields), ...);
  }

  void write(std::string_view field, std::uint64_t value) {
    begin(field, "");
    out_.add("", value);
  }

private:
  /// Counters by reason. Those that are 0 are left out, because most always are.
  template <std::size_t Count>
  void write(std::string_view field, const std::array<std::uint64_t, Count>& values) {
    begin(field, ", by reason");
    for (std::size_t i = 0; i < Count; ++i)
      if (values[i] > 0)
        out_.add(escaped_label("reason", reason<Count>(i)), values[i]);
  }

  template <std::size_t Count>
  static std::string_view reason(std::size_t number) {
    if constexpr (Count == detail::protocol_errc_count)
      return to_string(static_cast<errc>(number));
    else
      return to_string(static_cast<wire::decode_error>(number));
  }

  void begin(std::string_view field, std::string_view help_suffix) {
    const bool is_gauge = std::ranges::count(gauges_, field) > 0;
    auto words = std::string{field};
    std::replace(words.begin(), words.end(), '_', ' ');
    const std::string part{part_};
    out_.begin(part + "_" + std::string{field} + (is_gauge ? "" : "_total"),
               words + " (" + part + ")" + std::string{help_suffix});
  }

  family_writer out_;
  std::string_view part_;
  std::span<const std::string_view> gauges_;
};

} // namespace caf_gossip
