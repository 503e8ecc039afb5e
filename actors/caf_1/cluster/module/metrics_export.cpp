#include "actors/caf_1/cluster/module/metrics_export.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <memory>
#include <utility>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/telemetry/counter.hpp>
#include <caf/telemetry/gauge.hpp>
#include <caf/telemetry/label_view.hpp>

#include "actors/cluster/admin/metrics_text.hpp"
#include "actors/cluster/module/module.hpp"
#include "actors/cluster/threads/spawn_blocking.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

constexpr std::string_view metric_prefix = "caf_gossip";

/// Removes the text up to the first `separator`, and that too. Returns the text.
std::string_view take_until(std::string_view& text, char separator) {
  const auto end = std::min(text.find(separator), text.size());
  const auto result = text.substr(0, end);
  text.remove_prefix(std::min(end + 1, text.size()));
  return result;
}

/// `text` is such as `type="cart",outcome="done"`. The values keep their escapes, because CAF's
/// exporter adds none.
std::vector<caf::telemetry::label_view> labels_in(std::string_view text) {
  std::vector<caf::telemetry::label_view> labels;
  while (!text.empty()) {
    const auto name = take_until(text, '=');
    std::size_t end = 1;
    while (end < text.size() && text[end] != '"')
      end += text[end] == '\\' ? 2U : 1U;
    labels.emplace_back(name, text.substr(1, end - 1));
    text.remove_prefix(std::min(end + 2, text.size()));
  }
  return labels;
}

caf::behavior export_each_second(caf::event_based_actor* self, cluster_module* module) {
  const auto target = std::make_shared<metrics_export>(self->system().metrics());
  const auto update = [module, target, node = member_access::of(self->system())] {
    target->update(
        metrics_text(node, {module->counter()->uncounted(), module->subscriptions()->refused()},
                     module->extensions()));
  };
  update();
  return compat::with_idle_handler(self, std::chrono::seconds{1}, update);
}

} // namespace

void metrics_export::update(std::string_view text) {
  family current;
  while (!text.empty()) {
    auto line = take_until(text, '\n');
    if (!line.starts_with('#')) {
      // The program may have registered the name with other properties.
      (void)thrown_by([&] { add_sample(current, line); });
      continue;
    }
    auto& field = line.starts_with("# HELP") ? current.help : current.type;
    for (int word = 0; word < 3; ++word)
      take_until(line, ' ');
    field = line;
  }
  for (auto& [gauge, is_present] : gauges_)
    if (!std::exchange(is_present, false))
      gauge->value(0);
}

void metrics_export::add_sample(const family& of, std::string_view line) {
  double value = 0;
  const auto number = line.substr(line.rfind(' ') + 1);
  std::from_chars(number.data(), number.data() + number.size(), value);
  auto series = line.substr(0, line.rfind(' ')).substr(metric_prefix.size() + 1);
  auto name = take_until(series, '{');
  const auto labels = labels_in(series.substr(0, series.rfind('}')));
  if (of.type == "gauge") {
    auto* gauge = registry_.gauge_instance<double>(metric_prefix, name, labels, of.help);
    gauge->value(value);
    gauges_[gauge] = true;
  } else if (of.type == "counter" && !name.starts_with("admin_")) { // Its server may be gone.
    name.remove_suffix(std::string_view{"_total"}.size());
    auto* counter = registry_.counter_instance(metric_prefix, name, labels, of.help, "1", true);
    if (const auto increase = static_cast<std::int64_t>(value) - counter->value(); increase > 0)
      counter->inc(increase);
  }
}

/// It waits for the response of the membership coordinator.
caf::actor spawn_metrics_export(caf::actor_system& sys) {
  return spawn_blocking(sys, export_each_second, cluster_module::of(sys));
}

} // namespace caf_gossip
