#include "seam/admin/program_metrics.hpp"

#include <algorithm>
#include <clocale>
#include <deque>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/telemetry/collector/prometheus.hpp>
#include <caf/telemetry/metric.hpp>
#include <caf/telemetry/metric_family.hpp>
#include <caf/telemetry/metric_registry.hpp>
#include <caf/telemetry/metric_type.hpp>

#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip {

namespace {

namespace telemetry = caf::telemetry;

/// Replaces each character that Prometheus does not allow in a name by '_'.
std::string prometheus_name(std::string name) {
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  const auto is_letter = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); };
  std::ranges::replace_if(
      name, [&](char c) { return !is_digit(c) && !is_letter(c); }, '_');
  return name.empty() || is_digit(name.front()) ? '_' + name : name;
}

std::string prometheus_text(std::string_view text, bool is_label_value) {
  std::string result;
  for (const char c : detail::escape_invalid_utf8(text)) {
    if (c == '\\' || c == '\n' || (c == '"' && is_label_value))
      result += '\\';
    result += c == '\n' ? 'n' : c;
  }
  return result;
}

/// CAF formats numbers by the thread's locale, which may have a decimal comma.
class scoped_c_locale {
public:
  scoped_c_locale() = default;
  ~scoped_c_locale() {
    ::uselocale(before_);
    if (classic_ != locale_t{})
      ::freelocale(classic_);
  }
  scoped_c_locale(const scoped_c_locale&) = delete;
  scoped_c_locale& operator=(const scoped_c_locale&) = delete;

private:
  locale_t classic_ = ::newlocale(LC_ALL_MASK, "C", locale_t{});
  locale_t before_ = ::uselocale(classic_);
};

/// CAF's collector neither escapes texts nor checks names, and one bad line fails the whole scrape.
/// So it gets valid copies of the families and labels. For one scrape.
class valid_text_collector {
public:
  template <class Value>
  void operator()(const telemetry::metric_family* family, const telemetry::metric* instance,
                  const Value* value) {
    if (std::exchange(original_, family) != family)
      copy_ = admit(*family);
    if (copy_ == nullptr)
      return;
    std::vector<telemetry::label> labels;
    for (const auto& label : instance->labels())
      labels.emplace_back(prometheus_name(std::string{label.name()}),
                          prometheus_text(label.value(), true));
    collector_(copy_, &instances_.emplace_back(std::move(labels)), value);
  }

  /// Without CAF's timestamps: Prometheus would not notice that such a series has ended.
  [[nodiscard]] std::string text() const {
    std::string result;
    for (auto rest = collector_.str(); !rest.empty();) {
      const auto line = rest.substr(0, rest.find('\n'));
      rest.remove_prefix(std::min(line.size() + 1, rest.size()));
      result.append(line.starts_with('#') ? line : line.substr(0, line.rfind(' '))).append("\n");
    }
    return result + omissions_;
  }

private:
  /// Returns null for a family that is left out.
  const telemetry::metric_family* admit(const telemetry::metric_family& family) {
    // CAF also ends the name of a gauge in "_total", which Prometheus reserves for counters.
    const bool is_gauge = family.type() == telemetry::metric_type::int_gauge
                          || family.type() == telemetry::metric_type::dbl_gauge;
    const auto name = prometheus_name(family.prefix() + '_' + family.name()
                                      + (family.unit() == "1" ? "" : '_' + family.unit())
                                      + (family.is_sum() && !is_gauge ? "_total" : ""));
    if (name.starts_with("caf_gossip_")) // The copies of `metrics_export`.
      return nullptr;
    std::vector series{name};
    std::set<std::string> labels{"__name__"};
    if (family.type() == telemetry::metric_type::int_histogram
        || family.type() == telemetry::metric_type::dbl_histogram) {
      series.insert(series.end(), {name + "_bucket", name + "_sum", name + "_count"});
      labels.insert("le");
    }
    const auto is_taken = [&](const std::string& wanted) { return names_.contains(wanted); };
    const auto is_repeated = [&](const std::string& label) {
      return !labels.insert(prometheus_name(label)).second;
    };
    if (std::ranges::any_of(series, is_taken)
        || std::ranges::any_of(family.label_names(), is_repeated)) {
      omissions_ += "# left out " + name + ": its name or a label's name is not unique\n";
      return nullptr;
    }
    names_.insert(series.begin(), series.end());
    const auto joint = name.find('_'); // CAF joins the prefix and the name by this character.
    return &families_.emplace_back(family.type(), name.substr(0, joint), name.substr(joint + 1),
                                   family.label_names(), prometheus_text(family.helptext(), false),
                                   "1", false);
  }

  scoped_c_locale locale_;
  /// It caches by address, so the copies stay.
  telemetry::collector::prometheus collector_;
  std::deque<telemetry::metric_family> families_;
  std::deque<telemetry::metric> instances_;
  /// The present family. The registry visits the instances of a family in a row.
  const telemetry::metric_family* original_ = nullptr;
  const telemetry::metric_family* copy_ = nullptr;
  std::set<std::string> names_;
  std::string omissions_;
};

} // namespace

std::string compat::program_metrics_text(caf::actor_system& sys) {
  valid_text_collector collector;
  sys.metrics().collect(collector);
  return collector.text();
}

} // namespace caf_gossip
