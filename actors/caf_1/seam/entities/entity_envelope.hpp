/// A message for an entity as a mailbox element of CAF 1.x and as a payload of the core. The header
/// for 0.17 has the comments.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include <caf/byte_buffer.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/message.hpp>

#include "actors/cluster/memory/recycled.hpp"
#include "actors/cluster/messages/messages.hpp"
#include "actors/entities/messages/activation_signals.hpp"
#include "actors/entities/messages/entity_messages.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "caf_gossip/entities/entity_message.hpp"
#include "caf_gossip/entities/turn/mailbox_rules.hpp"
#include "caf_gossip/entities/turn/unread_list.hpp"
#include "caf_gossip/trace_context.hpp"
#include "seam/mailbox.hpp"
#include "seam/messages.hpp"

namespace caf_gossip {

/// The values move into a new message, without the entity id or with the header in its place. On
/// the way to an activation, the envelope itself travels in a `local_box`.
class entity_envelope final : public entity_payload,
                              public detail::unread_link,
                              public recycled<entity_envelope> {
public:
  enum class addressee : std::uint8_t { region, activation };

  entity_envelope(caf::mailbox_element_ptr original, bool may_be_seen)
      : element_(std::move(original)),
        bytes_(compat::element_mark::of(*element_).bytes),
        may_be_seen_(may_be_seen) {
    const auto& values = element_->payload;
    is_command_ =
        values.size() == 2
        && (values.match_element<entity_command>(1) || values.match_element<json_request>(1));
    if (!values.empty() && values.match_element<publication_mark>(0))
      topic_ = values.get_as<publication_mark>(0).topic;
    compat::element_mark{compat::element_mark::passed(may_be_seen)}.put_on(*element_);
  }

  [[nodiscard]] static caf::mailbox_element_ptr address(addressee to, entity_message&& message) {
    auto& self = static_cast<entity_envelope&>(*message.payload);
    auto& element = *self.element_;
    message.header.may_be_seen = self.may_be_seen_;
    if (to == addressee::region) {
      element.payload = compat::splice(caf::make_message(std::move(message.header)),
                                       std::move(element.payload), self.has_id_ ? 1 : 0);
      const auto consumed = std::move(message.payload);
      return std::move(self.element_);
    }
    if (std::exchange(self.has_id_, false)) {
      if (self.topic_ && !element.payload.unique())
        self.publication_ = element.payload;
      element.payload = compat::splice({}, std::move(element.payload), 1);
    }
    auto boxed = std::make_shared<entity_message>(std::move(message));
    self.header_ = &boxed->header;
    return compat::make_element(element.sender, element.mid,
                                caf::make_message(local_box{std::move(boxed)}));
  }

  /// Only for an element that was addressed to an activation.
  [[nodiscard]] static entity_envelope* in(const caf::mailbox_element& element) {
    return element.content().match_elements<local_box>()
               ? static_cast<entity_envelope*>(boxed_in(element).payload.get())
               : nullptr;
  }
  [[nodiscard]] static entity_message unwrap(caf::mailbox_element_ptr element) {
    return std::move(boxed_in(*element));
  }

  [[nodiscard]] entity_message duplicate() const {
    auto envelope = std::make_unique<entity_envelope>(
        compat::make_element(element_->sender, element_->mid, {}), may_be_seen_);
    envelope->element_->payload = element_->payload;
    envelope->bytes_ = bytes_;
    envelope->topic_ = topic_;
    envelope->is_command_ = is_command_;
    envelope->has_id_ = has_id_;
    envelope->arrival = arrival;
    envelope->trace = trace;
    envelope->call = call ? std::make_shared<detail::keyed_call>(*call) : nullptr;
    return {*header_, std::move(envelope)};
  }

  [[nodiscard]] caf::mailbox_element& element() { return *element_; }

  [[nodiscard]] bool is_command() const override { return is_command_; }
  [[nodiscard]] const std::string* topic() const { return topic_ ? &*topic_ : nullptr; }
  [[nodiscard]] bool is_request() const override {
    return element_->sender && element_->mid.is_request();
  }
  [[nodiscard]] std::size_t bytes() const override { return bytes_; }

  void measure() {
    const auto& values = element_->payload;
    for (std::size_t at = 0; at < values.size(); ++at)
      if (values.match_element<std::string>(at))
        bytes_ += values.get_as<std::string>(at).size();
      else if (values.match_element<caf::byte_buffer>(at))
        bytes_ += values.get_as<caf::byte_buffer>(at).size();
    bytes_ = detail::counted_local_bytes(bytes_);
  }
  /// `address` releases the values that a sample refers to.
  void stop_counting() {}

  trace_context trace;

private:
  static entity_message& boxed_in(const caf::mailbox_element& element) {
    return *static_cast<entity_message*>(element.content().get_as<local_box>(0).value.get());
  }

  caf::mailbox_element_ptr element_;
  /// Only while the envelope is in its box.
  const entity_header* header_ = nullptr;
  std::size_t bytes_;
  /// A publication from another node counts as unread while this lives.
  caf::message publication_;
  std::optional<std::string> topic_;
  const bool may_be_seen_;
  bool is_command_ = false;
  bool has_id_ = true;
};

} // namespace caf_gossip
