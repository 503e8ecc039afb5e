/// The provider of a service whose calls go to one actor, or to a new actor for each attempt.
#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "actors/entities/services/service_provider.hpp"
#include "caf_gossip/service.hpp"

namespace caf_gossip::detail {

/// Thread-safe. No code of the program runs under `mutex_`.
class actor_provider final : public service_provider,
                             public std::enable_shared_from_this<actor_provider> {
public:
  /// `code` is an actor or a spawner, here and in `replace`.
  actor_provider(const call_settings& chosen, service_code code)
      : service_provider(chosen), code_(std::make_shared<const service_code>(std::move(code))) {}

  void call(shard_region& region, caf::message request, completion finish) override;
  std::size_t close() override;
  [[nodiscard]] std::string problem() const override;

  /// Returns false unless the present actor has terminated.
  [[nodiscard]] bool replace(service_code code);
  /// Makes the region's manager read `problem` now, and when the present actor terminates.
  void report_to(const caf::actor& manager);

private:
  using code_ptr = std::shared_ptr<const service_code>;

  [[nodiscard]] code_ptr present_code() const;
  /// The caller holds `mutex_`.
  [[nodiscard]] bool has_terminated() const;
  void set_exit_reason(const code_ptr& code, std::string reason);

  mutable std::mutex mutex_;
  /// Null after `close`.
  code_ptr code_;
  std::string exit_reason_;
};

} // namespace caf_gossip::detail
