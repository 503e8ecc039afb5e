#include "actors/entities/activation/last_turn.hpp"

#include <memory>
#include <utility>
#include <vector>

#include <caf/behavior.hpp>
#include <caf/message.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/entities/activation/actor_control.hpp"
#include "actors/entities/messages/activation_signals.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/serialization/state_codec.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "caf_gossip/base/text/thrown.hpp"

namespace caf_gossip {

namespace {

/// What a behavior has done with a message.
struct reaction {
  bool is_handled = false;
  bool has_quit = false;
  caf::message result{};
  std::unique_ptr<error> failure{};
  record_header header{};
};

/// Leaves the draft of the turn as it was.
reaction reaction_to(caf::message message, caf::behavior& behavior, entity_turn& turn,
                     caf::scheduled_actor& self) {
  reaction seen{.header = turn.header()};
  auto earlier_failure = turn.take_failure();
  self.unsetf(caf::abstract_actor::is_shutting_down_flag);
  const auto exception = thrown_by([&] {
    auto returned = behavior(message);
    seen.is_handled = static_cast<bool>(returned);
    if (returned && !returned->match_elements<caf::error>())
      seen.result = std::move(*returned);
  });
  seen.has_quit = actor_control::has_called_quit(self) && !self.fail_state();
  if (exception)
    turn.fail({errc::entity_failed, "its handler for entity_ends has thrown: " + *exception});
  seen.failure = turn.take_failure();
  if (earlier_failure)
    turn.fail(*earlier_failure);
  if (seen.header != turn.header())
    std::swap(seen.header, turn.edit_header());
  seen.is_handled |= seen.failure || seen.has_quit;
  return seen;
}

/// CAF does not reveal which handler has matched. So the behavior also gets a message that no
/// program knows, and the effects that both messages have are attributed to a catch-all handler.
/// So is every `quit()`, because a deletion cannot be undone.
void discount_catch_all(entity_body& body, entity_turn& turn, const entity_kind_type& type,
                        caf::behavior& behavior, const std::optional<typed_bytes>& before,
                        reaction& ends, expected<typed_bytes>& state) {
  const auto probe = [&] {
    return reaction_to(caf::make_message(passivation_signal{}), behavior, turn, body.as_actor());
  };
  const bool has_changed = before && (!state || state->bytes != before->bytes);
  if (!ends.is_handled
      || (!has_changed && !ends.has_quit && !ends.failure && ends.header == turn.header()
          && ends.result.empty()))
    return;
  const auto unknown = probe();
  if (!unknown.is_handled)
    return;
  const bool is_refused = ends.has_quit || (ends.failure && unknown.failure);
  if (is_refused)
    ends = {};
  if (is_refused || ends.header == unknown.header)
    ends.header = turn.header();
  if (before || ends.result.match_elements<entity_ends>()
      || text_of_context(ends.result) == text_of_context(unknown.result))
    ends.result = {};
  if (has_changed
      && (is_refused || !state
          || (reset_entity_state(body, type, *before) && probe().is_handled
              && has_entity_state(body, type, *state))))
    state = *before;
}

} // namespace

last_turn take_last_turn(entity_body& body, entity_turn& turn, shard_region& region,
                         const std::string& key, const std::optional<typed_bytes>& before) {
  auto& self = body.as_actor();
  const auto& type = region.type();
  auto behavior = self.bhvr_stack().empty() ? caf::behavior{} : self.bhvr_stack().back();
  auto ends = reaction_to(caf::make_message(entity_ends{}), behavior, turn, self);
  auto state = type.is_portable ? save_entity_state(body, type) : typed_bytes{};
  discount_catch_all(body, turn, type, behavior, before, ends, state);
  if (ends.failure)
    return {.state = tl::unexpected<error>{*ends.failure}};
  if (ends.header != turn.header())
    turn.edit_header() = std::move(ends.header);
  if (ends.has_quit)
    return {turn_end::quit};
  // Without `inspect`, the result for `entity_ends` stands for the state.
  if (type.is_portable && (!type.may_use_last_message || ends.result.empty())) {
    if (state)
      return {.state = std::move(*state)};
    if (!type.may_use_last_message || !holds_handle_or_message(body, type))
      return {.state = tl::unexpected<error>{state.error()}};
    region.reports().warn_of_loss(
        key, "the state is dropped, because it holds actor handles or messages; keep names "
             "instead, or derive the state from caf_gossip::transient_state");
  }
  std::vector<char> bytes;
  if (!ends.result.empty())
    if (const auto failure = region.wire().encode(ends.result, bytes))
      return {.state = fail(errc::invalid_argument, "its last message cannot be serialized: "
                                                        + render_error(self.system(), failure))};
  return {.state = typed_bytes{{}, {bytes.begin(), bytes.end()}}};
}

} // namespace caf_gossip
