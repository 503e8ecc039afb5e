/// Writes counters and gauges in the text format of Prometheus.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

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
      : to_(to), part_(part), gauges_(gauges) {}

  void write_fields(auto metrics) { inspect(*this, metrics); }

  template <class... Fields>
  void read(std::string_view names, const Fields&... fields) {
    (write(take_field_name(names), fields), ...);
  }

  void write(std::string_view field, std::uint64_t value) {
    to_.append(begin(field, "")).append(" ").append(std::to_string(value)).append("\n");
  }

private:
  /// Counters by reason. Those that are 0 are left out, because most always are.
  template <std::size_t Count>
  void write(std::string_view field, const std::array<std::uint64_t, Count>& values) {
    const auto name = begin(field, "reason");
    for (std::size_t i = 0; i < Count; ++i)
      if (values[i] > 0)
        to_.append(name)
            .append("{reason=\"")
            .append(reason<Count>(i))
            .append("\"} ")
            .append(std::to_string(values[i]) + "\n");
  }

  template <std::size_t Count>
  static std::string_view reason(std::size_t number) {
    if constexpr (Count == detail::protocol_errc_count)
      return to_string(static_cast<errc>(number));
    else
      return to_string(static_cast<wire::decode_error>(number));
  }

  /// Writes the lines in front of a metric, and returns its name.
  std::string begin(std::string_view field, std::string_view by) {
    const bool is_gauge = std::ranges::count(gauges_, field) > 0;
    auto words = std::string{field};
    std::replace(words.begin(), words.end(), '_', ' ');
    auto name = "caf_gossip_" + std::string{part_} + "_" + std::string{field};
    name += is_gauge ? "" : "_total";
    to_.append("# HELP " + name + " " + words + " (" + std::string{part_} + ")")
        .append(by.empty() ? "" : ", by reason")
        .append("\n# TYPE " + name + (is_gauge ? " gauge\n" : " counter\n"));
    return name;
  }

  std::string& to_;
  std::string_view part_;
  std::span<const std::string_view> gauges_;
};

} // namespace caf_gossip
