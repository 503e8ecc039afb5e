#include "actors/caf_0_17/remoting/links/handle_spy.hpp"

#include <cstddef>
#include <string>
#include <utility>

#include <caf/atom.hpp>
#include <caf/logger.hpp>
#include <caf/make_counted.hpp>
#include <caf/node_id.hpp>
#include <caf/sec.hpp>

#include "seam/node_ids.hpp"

namespace caf_gossip {

namespace {

/// A node id asks the other one for its kind when the two are compared.
class reporting_node final : public caf::node_id::data {
public:
  explicit reporting_node(std::function<void()> on_comparison)
      : on_comparison_(std::move(on_comparison)) {}

  [[nodiscard]] caf::atom_value implementation_id() const noexcept override {
    on_comparison_();
    return caf::atom("spy");
  }

  [[nodiscard]] bool valid() const noexcept override { return true; }
  [[nodiscard]] std::size_t hash_code() const noexcept override { return 0; }
  [[nodiscard]] int compare(const data&) const noexcept override { return 1; }
  void print(std::string& text) const override { text += "spy"; }
  caf::error serialize(caf::serializer&) const override { return caf::sec::invalid_argument; }
  caf::error deserialize(caf::deserializer&) override { return caf::sec::invalid_argument; }

private:
  const std::function<void()> on_comparison_;
};

/// The test scheduler starts no thread. Nested messages need the names of the types.
caf::actor_system_config& without_threads(caf::actor_system_config& cfg,
                                          const caf::actor_system& sys) {
  cfg.type_names_by_rtti = sys.config().type_names_by_rtti;
  return cfg.set("scheduler.policy", caf::atom("testing"));
}

} // namespace

handle_spy::logger_guard::~logger_guard() {
  caf::logger::set_current_actor_system(had_logger ? &system : nullptr);
}

handle_spy::handle_spy(caf::actor_system& sys, std::function<void()> on_handle)
    : logger_(sys), system_(without_threads(config_, sys)), unit_(&system_) {
  compat::replace_node_id(system_,
                          caf::node_id{caf::make_counted<reporting_node>(std::move(on_handle))});
}

} // namespace caf_gossip
