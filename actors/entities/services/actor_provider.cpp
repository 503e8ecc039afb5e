#include "actors/entities/services/actor_provider.hpp"

#include <variant>

#include "actors/cluster/common/error.hpp"
#include "actors/entities/one_time_requester.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/tracing.hpp"
#include "seam/actors.hpp"
#include "seam/mailbox.hpp"
#include "seam/sending.hpp"

namespace caf_gossip::detail {

void actor_provider::call(shard_region& region, caf::message request, completion finish) {
  caf::strong_actor_ptr actor;
  const auto thrown = thrown_by([&, code = present_code()] {
    if (const auto* spawn = std::get_if<service_spawner>(code.get()))
      actor = (*spawn)(region.system());
    else if (code)
      actor = std::get<caf::strong_actor_ptr>(*code);
  });
  if (!actor)
    return finish(caf::make_message(
        to_caf({errc::entity_failed,
                "its actor cannot be spawned: " + thrown.value_or("the handle is null")})));
  auto requester = one_time_requester::make(region.system(), std::move(finish));
  if (const auto trace = current_context()) // For `current_context(self)`.
    requester = make_traced_handle(requester, trace);
  compat::enqueue(actor, std::move(requester), caf::make_message_id(1), std::move(request),
                  nullptr);
}

std::size_t actor_provider::close() {
  code_ptr released;
  const std::lock_guard guard{mutex_};
  released.swap(code_);
  return 0;
}

std::string actor_provider::problem() const {
  const std::lock_guard guard{mutex_};
  if (!has_terminated())
    return {};
  return "the service's actor has terminated" + exit_reason_
         + "; call `service` again or restart this host, and prefer a function that spawns an "
           "actor for each attempt";
}

bool actor_provider::replace(service_code code) {
  auto exchanged = std::make_shared<const service_code>(std::move(code));
  const std::lock_guard guard{mutex_};
  if (!has_terminated())
    return false;
  exchanged.swap(code_);
  exit_reason_.clear();
  return true;
}

void actor_provider::report_to(const caf::actor& manager) {
  const auto notify = [address = manager.address()] {
    if (const auto receiver = caf::actor_cast<caf::actor>(address))
      compat::tell(receiver, caf::tick_atom{});
  };
  const auto code = present_code();
  if (const auto* actor = std::get_if<caf::strong_actor_ptr>(code.get()))
    (*actor)->get()->attach_functor(
        [notify, weak = weak_from_this(), watched = std::weak_ptr{code}](const caf::error& reason) {
          if (const auto self = weak.lock(); self && reason)
            self->set_exit_reason(watched.lock(), " (" + printable(from_caf(reason).text) + ")");
          notify();
        });
  notify();
}

actor_provider::code_ptr actor_provider::present_code() const {
  const std::lock_guard guard{mutex_};
  return code_;
}

bool actor_provider::has_terminated() const {
  const auto* actor = std::get_if<caf::strong_actor_ptr>(code_.get());
  return actor != nullptr && compat::is_terminated(*(*actor)->get());
}

void actor_provider::set_exit_reason(const code_ptr& code, std::string reason) {
  const std::lock_guard guard{mutex_};
  if (code == code_)
    exit_reason_ = std::move(reason);
}

} // namespace caf_gossip::detail
