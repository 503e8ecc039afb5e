#include "actors/cluster/deaths/death_actor.hpp"

#include <utility>
#include <vector>

#include <caf/actor_cast.hpp>
#include <caf/event_based_actor.hpp>

#include "actors/cluster/deaths/death_format.hpp"
#include "actors/cluster/messages/notify.hpp"
#include "actors/cluster/threads/spawn_blocking.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

/// A full list whose open deaths each have the longest labels.
constexpr std::size_t deaths_file_bytes_max = 16U << 20U;

void warn_of_deaths_file(const death_actor_context& context, const std::string& reason) {
  compat::tell(context.events, publish_events{{security_warning{{}, reason}}});
}

std::vector<death_record> load_deaths(const death_actor_context& context) {
  const auto parse = [&](const std::string& text) {
    return parse_deaths_file(text, context.cluster_name);
  };
  auto saved = context.folder->read(deaths_file_name, deaths_file_bytes_max).and_then(parse);
  if (saved)
    return std::move(*saved);
  context.folder->set_aside(deaths_file_name);
  warn_of_deaths_file(context, "this node starts without its saved list of dead members: '"
                                   + (context.folder->path() / deaths_file_name).string()
                                   + "' is unusable: " + saved.error().text);
  return {};
}

class death_actor : public caf::event_based_actor {
public:
  death_actor(caf::actor_config& cfg, death_actor_context context)
      : caf::event_based_actor(cfg),
        context_(std::move(context)),
        wake_(std::make_shared<wake_up>(notify<caf::actor, outcome_ready>(ctrl()))),
        saved_(context_.tracker->all()) {
    context_.tracker->on_change(wake_);
  }

  caf::behavior make_behavior() override {
    return {[this](const outcome_ready&) { synchronize(); },
            [this](const loop_tick&) {
              has_timer_ = false;
              synchronize();
            }};
  }

  /// Releases the lock of the state directory, also if a handle outlives this actor.
  void on_exit() override { context_ = {}; }

private:
  void synchronize() {
    wake_->reset();
    // A later call never needs an earlier timer.
    if (const auto delay = context_.tracker->synchronize();
        delay && !std::exchange(has_timer_, true))
      compat::send_after(this, this, *delay, loop_tick{});
    if (context_.folder)
      save(context_.tracker->all());
  }

  void save(std::vector<death_record> deaths) {
    if (deaths == saved_)
      return;
    const auto written =
        context_.folder->write(deaths_file_name, format_deaths_file(deaths, context_.cluster_name));
    if (written)
      saved_ = std::move(deaths);
    else if (!has_write_failed_)
      warn_of_deaths_file(context_, "this node cannot save its list of dead members: "
                                        + written.error().text);
    has_write_failed_ = !written;
  }

  death_actor_context context_;
  const std::shared_ptr<wake_up> wake_;
  std::vector<death_record> saved_;
  bool has_timer_ = false;
  bool has_write_failed_ = false;
};

} // namespace

caf::actor spawn_death_actor(caf::actor_system& sys, death_actor_context context) {
  if (!context.folder)
    return sys.spawn<death_actor, caf::hidden>(std::move(context));
  context.tracker->restore(load_deaths(context));
  return spawn_blocking<death_actor>(sys, std::move(context));
}

} // namespace caf_gossip
