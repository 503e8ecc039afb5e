/// A message for an entity as a mailbox element of CAF 0.17 and as a payload of the core.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <typeinfo>
#include <utility>
#include <vector>

#include <caf/detail/type_erased_value_impl.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/message.hpp>
#include <caf/type_erased_tuple.hpp>
#include <caf/type_nr.hpp>

#include "actors/cluster/memory/recycled.hpp"
#include "actors/entities/messages/activation_signals.hpp"
#include "actors/entities/messages/entity_messages.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "caf_gossip/entities/entity_message.hpp"
#include "caf_gossip/entities/turn/mailbox_rules.hpp"
#include "caf_gossip/entities/turn/unread_list.hpp"
#include "caf_gossip/trace_context.hpp"
#include "seam/links/counted_message.hpp"
#include "seam/mailbox.hpp"
#include "seam/type_tests.hpp"

namespace caf_gossip {

/// Carries a message for an entity through one process without copying its values. An activation
/// sees them without the entity id; another region sees the header in place of the id.
class entity_envelope final : public compat::passed_message,
                              public entity_payload,
                              public detail::unread_link,
                              public recycled<entity_envelope>,
                              caf::type_erased_tuple {
public:
  enum class addressee : std::uint8_t { region, activation };

  entity_envelope(caf::mailbox_element_ptr original, bool may_be_seen)
      : passed_message(std::move(original->sender), original->mid, {}, may_be_seen),
        original_(std::move(original)),
        values_(original_->content()),
        bytes_(counted() != nullptr ? counted()->content_bytes() : 0),
        value_count_(static_cast<std::uint32_t>(values_.size())),
        is_command_(value_count_ == 2
                    && compat::holds_at<entity_command, json_request>(values_, 1)) {
    stages.swap(original_->stages);
  }

  [[nodiscard]] static caf::mailbox_element_ptr address(addressee to, entity_message&& message) {
    auto* self = static_cast<entity_envelope*>(message.payload.release());
    message.header.may_be_seen = self->may_be_seen();
    self->header() = std::move(message.header);
    self->skipped_ = to == addressee::activation ? 1 : 0;
    return caf::mailbox_element_ptr{self};
  }

  /// Returns the envelope if `address` has returned this element, and `unwrap` can reverse that.
  [[nodiscard]] static entity_envelope* in(caf::mailbox_element& element) {
    return typeid(element) == typeid(entity_envelope) ? static_cast<entity_envelope*>(&element)
                                                      : nullptr;
  }
  [[nodiscard]] static entity_message unwrap(caf::mailbox_element_ptr element) {
    auto* self = static_cast<entity_envelope*>(element.release());
    return {std::move(self->header()), std::unique_ptr<entity_payload>{self}};
  }

  /// What `unwrap` would return. Another thread may read the envelope meanwhile.
  [[nodiscard]] entity_message duplicate() const {
    auto original = caf::make_mailbox_element(sender, mid, stages, caf::message::copy(values_));
    auto envelope = std::make_unique<entity_envelope>(std::move(original), may_be_seen());
    envelope->bytes_ = bytes_;
    envelope->arrival = arrival;
    envelope->trace = trace;
    envelope->call = call ? std::make_shared<detail::keyed_call>(*call) : nullptr;
    return {*static_cast<const entity_header*>(header_.get()), std::move(envelope)};
  }

  /// The sender, the id and the stages. After `address`, also the values for the activation.
  [[nodiscard]] caf::mailbox_element& element() { return *this; }

  [[nodiscard]] bool is_command() const override { return is_command_; }
  /// Returns nullptr unless it has come through a subscription on this host.
  [[nodiscard]] const std::string* topic() const {
    return compat::holds_at<publication_mark>(values_, 0)
               ? &values_.get_as<publication_mark>(0).topic
               : nullptr;
  }
  [[nodiscard]] bool is_request() const override { return sender && mid.is_request(); }
  [[nodiscard]] std::size_t bytes() const override { return bytes_; }

  /// Counts the strings and byte buffers of a local message that has no size. Other values would
  /// need the program's `inspect`, which must not run for a local message.
  void measure() {
    for (std::size_t at = 0; at < values_.size(); ++at)
      if (values_.match_element<std::string>(at))
        bytes_ += values_.get_as<std::string>(at).size();
      else if (values_.match_element<std::vector<char>>(at))
        bytes_ += values_.get_as<std::vector<char>>(at).size();
    bytes_ = detail::counted_local_bytes(bytes_);
  }
  /// From now on it counts for its entity, and no longer among the remote messages of the type. A
  /// publication keeps counting for its subscription.
  void stop_counting() {
    if (auto* remote = counted(); remote != nullptr && topic() == nullptr)
      remote->stop_counting();
  }

  caf::type_erased_tuple& content() override { return *this; }
  const caf::type_erased_tuple& content() const override { return *this; }
  caf::message move_content_to_message() override { return copy_content_to_message(); }
  caf::message copy_content_to_message() const override { return caf::message::copy(*this); }

  trace_context trace;

private:
  [[nodiscard]] compat::counted_message* counted() const {
    auto& original = *original_;
    return typeid(original) == typeid(compat::counted_message)
               ? static_cast<compat::counted_message*>(&original)
               : nullptr;
  }
  entity_header& header() { return *static_cast<entity_header*>(header_.get_mutable()); }
  [[nodiscard]] bool is_header(std::size_t at) const { return at + skipped_ == 0; }

  std::size_t size() const noexcept override { return value_count_ - skipped_; }
  bool shared() const noexcept override { return values_.shared(); }
  std::uint32_t type_token() const noexcept override {
    // A token has six bits for each value, the last value lowest, and ones above the first value.
    static_assert(caf::make_type_token<entity_header>() == ~0U << 6U);
    const auto prefix =
        skipped_ == 0 ? caf::make_type_token<entity_header>() : caf::make_type_token();
    const auto shift = 6 * (value_count_ - 1);
    const auto token = values_.type_token();
    return shift < 32 ? prefix << shift | (token & ~(~0U << shift)) : token;
  }
  caf::rtti_pair type(std::size_t at) const noexcept override {
    return is_header(at) ? header_.type() : values_.type(at + skipped_);
  }
  const void* get(std::size_t at) const noexcept override {
    return is_header(at) ? header_.get() : values_.get(at + skipped_);
  }
  void* get_mutable(std::size_t at) override {
    return is_header(at) ? header_.get_mutable() : values_.get_mutable(at + skipped_);
  }
  caf::type_erased_value_ptr copy(std::size_t at) const override {
    return is_header(at) ? header_.copy() : values_.copy(at + skipped_);
  }
  std::string stringify(std::size_t at) const override {
    return is_header(at) ? header_.stringify() : values_.stringify(at + skipped_);
  }
  using caf::type_erased_tuple::load;
  using caf::type_erased_tuple::save;
  caf::error save(std::size_t at, caf::serializer& sink) const override {
    return is_header(at) ? header_.save(sink) : values_.save(at + skipped_, sink);
  }
  caf::error load(std::size_t at, caf::deserializer& source) override {
    return is_header(at) ? header_.load(source) : values_.load(at + skipped_, source);
  }

  const caf::mailbox_element_ptr original_;
  caf::type_erased_tuple& values_;
  std::size_t bytes_;
  caf::detail::type_erased_value_impl<entity_header> header_;
  const std::uint32_t value_count_;
  const bool is_command_;
  std::uint8_t skipped_ = 0;
};

} // namespace caf_gossip
