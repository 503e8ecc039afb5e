#include "actors/duration_histogram.hpp"

#include <algorithm>
#include <cstddef>
#include <locale>
#include <sstream>

namespace caf_gossip {

void duration_histogram::add(double seconds) {
  const auto bucket = std::lower_bound(bounds_.begin(), bounds_.end(), seconds) - bounds_.begin();
  ++counts_[static_cast<std::size_t>(bucket)];
  sum_ += seconds;
}

std::string duration_histogram::samples(const std::string& name, const std::string& labels) const {
  const auto bucket = name + "_bucket{" + labels + (labels.empty() ? "" : ",") + "le=\"";
  const auto all = labels.empty() ? " " : "{" + labels + "} ";
  std::ostringstream out;
  out.imbue(std::locale::classic());
  std::uint64_t total = 0;
  for (std::size_t i = 0; i < bounds_.size(); ++i)
    out << bucket << bounds_[i] << "\"} " << (total += counts_[i]) << '\n';
  total += counts_.back();
  out.precision(12); // Rates are computed from the sum, also after months.
  out << bucket << "+Inf\"} " << total << '\n'
      << name << "_sum" << all << sum_ << '\n'
      << name << "_count" << all << total << '\n';
  return out.str();
}

std::string duration_histogram::text(const std::string& name, const std::string& help) const {
  return "# HELP " + name + " " + help + "\n# TYPE " + name + " histogram\n" + samples(name, "");
}

} // namespace caf_gossip
