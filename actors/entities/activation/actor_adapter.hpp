/// Describes a CAF actor and its messages to an `activation_machine`. Only for the actor's thread.
#pragma once

#include <optional>
#include <string>

#include <caf/fwd.hpp>

#include "caf_gossip/entities/turn/activation_machine.hpp"

namespace caf_gossip {

class entity_envelope;
class shard_region;

class actor_adapter final : public detail::actor_port {
public:
  actor_adapter(caf::scheduled_actor& self, const shard_region& region)
      : self_(self), region_(region) {}

  [[nodiscard]] detail::request_number last_request() const override;
  [[nodiscard]] bool has_continuation(const request_filter& is_selected) const override;
  void drop_continuations(const request_filter& is_selected) override;
  [[nodiscard]] bool has_mail() const override;
  [[nodiscard]] std::optional<std::string> exit_reason() const override;
  [[nodiscard]] wake_time time_of_day() const override;
  [[nodiscard]] std::string trace_suffix() const override;

private:
  caf::scheduled_actor& self_;
  const shard_region& region_;
};

/// `envelope` is that of the element, or nullptr.
[[nodiscard]] detail::input_kind input_kind_of(const caf::mailbox_element& element,
                                               entity_envelope* envelope);
[[nodiscard]] detail::response_facts response_facts_of(const caf::mailbox_element& response);

} // namespace caf_gossip
