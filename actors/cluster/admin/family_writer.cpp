#include "actors/cluster/admin/family_writer.hpp"

#include <cstddef>
#include <cstdint>

#include "actors/cluster/time/duration_histogram.hpp"
#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip {

std::string escaped_label(std::string_view name, std::string_view value) {
  auto label = std::string{name} + "=\"";
  for (auto rest = value; !rest.empty();) {
    const auto begin = rest;
    if (rest.front() == '"' || rest.front() == '\\')
      label += '\\';
    if (take_character(rest)) {
      label += begin.substr(0, begin.size() - rest.size());
    } else { // Prometheus would reject the whole scrape.
      label += '?';
      rest.remove_prefix(1);
    }
  }
  return label + '"';
}

void family_writer::begin(std::string_view name, std::string_view help, std::string_view type) {
  name_ = "caf_gossip_" + std::string{name};
  text_.append("# HELP ").append(name_).append(" ").append(help).append("\n# TYPE ");
  text_.append(name_).append(" ").append(name.ends_with("_total") ? "counter" : type) += '\n';
}

void family_writer::add(const std::string& labels, const duration_histogram& histogram) {
  const auto bucket_labels = labels.empty() ? labels : labels + ',';
  const auto bounds = histogram.bounds();
  std::uint64_t total = 0;
  for (std::size_t bucket = 0; bucket <= bounds.size(); ++bucket) {
    const auto bound = bucket < bounds.size() ? decimal_text(bounds[bucket]) : "+Inf";
    total += histogram.counts()[bucket];
    append_sample("_bucket", bucket_labels + escaped_label("le", bound), std::to_string(total));
  }
  append_sample("_sum", labels, decimal_text(histogram.sum(), sample_digits));
  append_sample("_count", labels, std::to_string(total));
}

void family_writer::append_sample(std::string_view suffix, const std::string& labels,
                                  const std::string& value) {
  text_.append(name_).append(suffix).append(labels.empty() ? " " : '{' + labels + "} ");
  text_.append(value) += '\n';
}

} // namespace caf_gossip
