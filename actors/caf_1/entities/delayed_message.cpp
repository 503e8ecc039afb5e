#include "actors/caf_1/entities/delayed_message.hpp"

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <typeinfo>
#include <utility>
#include <vector>

#include <caf/action.hpp>
#include <caf/actor_clock.hpp>

namespace caf_gossip {

namespace {

// The captures of CAF's closures. A strong or weak handle is one pointer.
struct element_closure {
  caf::actor_control_block* receiver;
  const caf::mailbox_element* element;
};
struct anonymous_closure {
  caf::actor_control_block* receiver;
  std::uint64_t id;
  caf::detail::message_data* content;
};
struct sender_closure {
  caf::actor_control_block* sender;
  anonymous_closure message;
};
enum class closure_kind : std::uint8_t { element, anonymous, sender };
using closure_table = std::vector<std::pair<const std::type_info*, closure_kind>>;

/// The closure is the last member of its action.
template <class Closure>
Closure closure_of(const caf::action& action) {
  constexpr auto offset =
      sizeof(caf::detail::default_action_impl<void (*)(), true>) - sizeof(void (*)());
  Closure closure{};
  std::memcpy(&closure, static_cast<const std::byte*>(dynamic_cast<void*>(action.ptr())) + offset,
              sizeof closure);
  return closure;
}

sender_closure captures_of(const caf::action& action, closure_kind kind) {
  if (kind == closure_kind::sender)
    return closure_of<sender_closure>(action);
  if (kind == closure_kind::anonymous)
    return {nullptr, closure_of<anonymous_closure>(action)};
  const auto [receiver, element] = closure_of<element_closure>(action);
  return {element->sender.get(),
          {receiver, element->mid.integer_value(),
           const_cast<caf::detail::message_data*>(element->payload.cptr())}};
}

const std::type_info& type_of_action(const caf::action& action) {
  const auto& implementation = *action.ptr();
  return typeid(implementation);
}

struct probing_clock final : caf::actor_clock {
  using caf::actor_clock::schedule;
  caf::disposable schedule(time_point, caf::action action) override {
    last = std::move(action);
    return {};
  }
  caf::action last;
};

closure_table probe_closures(caf::actor_control_block& self) {
  probing_clock clock;
  closure_table table;
  bool is_valid = true;
  const auto id = caf::make_message_id(caf::message_priority::high);
  const auto content = caf::make_message(0);
  const auto probe = [&](auto sender, const auto& receiver, closure_kind kind) {
    clock.schedule_message(std::move(sender), receiver, {}, id, content);
    const auto found = captures_of(clock.last, kind);
    is_valid &= found.sender == nullptr && found.message.receiver == &self
                && found.message.id == id.integer_value()
                && found.message.content == content.cptr();
    table.emplace_back(&type_of_action(clock.last), kind);
  };
  const auto probe_overloads = [&](const auto& receiver) {
    probe(nullptr, receiver, closure_kind::anonymous);
    probe(caf::strong_actor_ptr{}, receiver, closure_kind::sender);
    probe(caf::weak_actor_ptr{}, receiver, closure_kind::sender);
    auto element = caf::make_mailbox_element(nullptr, id, content);
    const auto* const address = element.get();
    clock.schedule_message({}, receiver, std::move(element));
    const auto found = closure_of<element_closure>(clock.last);
    is_valid &= found.receiver == &self && found.element == address;
    table.emplace_back(&type_of_action(clock.last), closure_kind::element);
  };
  probe_overloads(caf::strong_actor_ptr{&self});
  probe_overloads(caf::weak_actor_ptr{&self});
  return is_valid ? table : closure_table{};
}

const closure_table& known_closures(caf::actor_control_block& self) {
  static const auto table = probe_closures(self);
  return table;
}

} // namespace

bool can_read_delayed_messages(caf::actor_control_block& self) {
  return !known_closures(self).empty();
}

caf::mailbox_element_ptr copy_delayed_message(const caf::action& action,
                                              caf::actor_control_block& self) {
  for (const auto& [type, kind] : known_closures(self)) {
    if (type != &type_of_action(action))
      continue;
    const auto [sender, message] = captures_of(action, kind);
    if (const auto id = caf::message_id{message.id};
        message.receiver == &self && id.is_async() && (sender == nullptr || sender == &self))
      return caf::make_mailbox_element(caf::strong_actor_ptr{sender}, id,
                                       caf::message{caf::message::data_ptr{message.content, true}});
  }
  return nullptr;
}

} // namespace caf_gossip
