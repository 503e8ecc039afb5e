/// Writes metric families in the text format of Prometheus (version 0.0.4), in any locale.
#pragma once

#include <string>
#include <string_view>
#include <type_traits>

#include "caf_gossip/base/text/decimal_text.hpp"

namespace caf_gossip {

class duration_histogram;

/// Returns `name="value"`. `value` may have any bytes.
[[nodiscard]] std::string escaped_label(std::string_view name, std::string_view value);

/// `begin` starts a family, and `add` appends its samples. `labels` is empty, or like
/// `a="1",b="2"`.
class family_writer {
public:
  /// Appends to `text`, which must outlive this object.
  explicit family_writer(std::string& text) : text_(text) {}

  /// `name` gets the prefix "caf_gossip_". A name that ends in "_total" is that of a counter.
  void begin(std::string_view name, std::string_view help, std::string_view type = "gauge");

  template <class Number>
  void add(const std::string& labels, Number value) {
    if constexpr (std::is_floating_point_v<Number>)
      append_sample("", labels, decimal_text(value, sample_digits));
    else
      append_sample("", labels, std::to_string(value));
  }
  void add(const std::string& labels, const duration_histogram& histogram);

private:
  /// Rates are computed from sums, also after months.
  static constexpr int sample_digits = 12;

  void append_sample(std::string_view suffix, const std::string& labels, const std::string& value);

  std::string& text_;
  std::string name_;
};

} // namespace caf_gossip
