/// The spans of all nodes of a `test_cluster`.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "caf_gossip/span_record.hpp"
#include "caf_gossip/test_response.hpp"

namespace caf_gossip::detail {

class recorded_spans {
public:
  static constexpr std::size_t spans_max = 100'000;

  void add(const span_record& span) {
    if (++count_ <= spans_max)
      spans_.push_back(span);
  }

  [[nodiscard]] std::vector<span_record> select(const trace_context& trace) const {
    if (count_ > spans_max)
      throw test_failure{std::to_string(count_)
                         + " spans have ended, but the test kit keeps at most "
                         + std::to_string(spans_max) + "; call clear_spans earlier"};
    std::vector<span_record> result;
    for (const auto id = trace.trace_id(); const auto& span : spans_)
      if (!trace || span.context.trace_id() == id)
        result.push_back(span);
    return result;
  }

private:
  std::vector<span_record> spans_;
  std::size_t count_ = 0;
};

} // namespace caf_gossip::detail
