#include "actors/entities/inspection/loss_command.hpp"

#include <optional>

#include "actors/cluster/threads/blocking_request.hpp"
#include "actors/entities/inspection/host_survey.hpp"

namespace caf_gossip::detail {

expected<std::size_t> accept_loss_on_hosts(caf::actor_system& sys, const std::string& type) {
  if (type.empty())
    return fail(errc::invalid_argument, "expected the name of an entity type");
  auto plan = plan_survey(sys, type, std::nullopt);
  if (!plan)
    return tl::unexpected<error>{plan.error()};
  const accept_loss_request request{type};
  std::size_t shards = 0;
  const auto add = [&shards](const change_count& accepted) { shards += accepted.count; };
  if (plan->own_types != nullptr)
    add(execute_on_host(*plan->own_types, request, nullptr).value_or(change_count{}));
  for (const auto& gate : plan->remote_gates) {
    if (gate->is_refused()) // It owns no shard.
      continue;
    // Unlike a survey, this also works in the virtual time of the test kit.
    const auto host = caf::actor_cast<caf::actor>(gate->handle());
    if (const auto done = ask_and_wait(sys, host, survey_timeout, request, add); !done)
      return host_failure(sys, gate->member.id, {{gate->member.id, done.error()}});
  }
  if (!plan->missing.empty())
    return host_failure(sys, plan->missing.begin()->first, plan->missing);
  return shards;
}

} // namespace caf_gossip::detail
