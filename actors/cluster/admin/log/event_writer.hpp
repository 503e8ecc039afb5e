/// The log of a node: an actor that writes the events which it is sent.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include <caf/event_based_actor.hpp>

#include "actors/cluster/admin/log/line_output.hpp"
#include "caf_gossip/base/rate_limit.hpp"

namespace caf_gossip {

class shared_view;

/// Lets so many lines of each kind through in each span of time, and counts the others. So a member
/// that fails again and again does not hide everything else.
class line_quota {
public:
  static constexpr std::uint32_t lines_max = 100;
  static constexpr std::chrono::seconds span{10};

  /// Returns 0 if one more line of this kind may be written, and else how many were left out.
  std::uint32_t refuse(const std::string& kind, time_point now);
  /// Returns how many were left out, and counts from 0 again.
  std::uint32_t take_left_out(const std::string& kind);

private:
  struct kind_of_line {
    rate_limit limit{lines_max, span};
    std::uint32_t left_out = 0;
  };

  std::map<std::string, kind_of_line> kinds_;
};

/// Writes a line with the current time for something that is no `cluster_event`.
void write_log_line(line_output& log, const std::string& kind, const std::string& text);

/// Writes each event as a sentence for people, or as JSON. Those that people need not see are left
/// out of the sentences.
caf::behavior event_writer(caf::event_based_actor* self, const std::shared_ptr<line_output>& to,
                           const std::shared_ptr<const shared_view>& view);

} // namespace caf_gossip
