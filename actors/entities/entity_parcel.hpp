/// Messages for entities and their answers, as the core holds them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <typeinfo>
#include <utility>

#include <caf/detail/type_erased_value_impl.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/message.hpp>
#include <caf/type_erased_tuple.hpp>
#include <caf/type_nr.hpp>

#include "actors/entities/entity_messages.hpp"
#include "actors/passed_message.hpp"
#include "actors/type_ids.hpp"
#include "caf_gossip/entities/outcome.hpp"

namespace caf_gossip {

struct answer_parcel final : parcel {
  explicit answer_parcel(caf::mailbox_element_ptr answer) : what(std::move(answer)) {}

  caf::mailbox_element_ptr what;
};

/// A message all its way through one process. It shows the values where they have come to the door:
/// to the entity without the first one, and to another door with the head of its letter instead.
class entity_parcel final : public passed_message, public parcel, caf::type_erased_tuple {
public:
  enum class addressee : std::uint8_t { door, entity };

  entity_parcel(caf::mailbox_element_ptr what, bool may_be_seen)
      : passed_message(std::move(what->sender), what->mid, {}, may_be_seen),
        envelope_(std::move(what)),
        values_(envelope_->content()) {
    stages.swap(envelope_->stages);
  }

  [[nodiscard]] static caf::mailbox_element_ptr to(addressee whom, entity_letter letter) {
    auto* self = static_cast<entity_parcel*>(letter.what.release());
    letter.head.may_be_seen = self->may_be_seen();
    self->head() = std::move(letter.head);
    self->skipped_ = whom == addressee::entity ? 1 : 0;
    return caf::mailbox_element_ptr{self};
  }

  /// Was it made by `to`? Then `take_back` undoes that.
  [[nodiscard]] static bool is_one(const caf::mailbox_element& what) {
    return typeid(what) == typeid(entity_parcel);
  }
  [[nodiscard]] static entity_letter take_back(caf::mailbox_element_ptr what) {
    auto* self = static_cast<entity_parcel*>(what.release());
    return {std::move(self->head()), std::unique_ptr<parcel>{self}};
  }

  caf::type_erased_tuple& content() override { return *this; }
  const caf::type_erased_tuple& content() const override { return *this; }
  caf::message move_content_to_message() override { return copy_content_to_message(); }
  caf::message copy_content_to_message() const override { return caf::message::copy(*this); }

private:
  letter_head& head() { return *static_cast<letter_head*>(head_.get_mutable()); }
  [[nodiscard]] bool is_head(std::size_t at) const { return at + skipped_ == 0; }

  std::size_t size() const noexcept override { return values_.size() - skipped_; }
  bool shared() const noexcept override { return values_.shared(); }
  std::uint32_t type_token() const noexcept override {
    auto result = caf::make_type_token();
    for (std::size_t at = 0, end = size(); at < end; ++at)
      result = caf::add_to_type_token(result, type(at).first);
    return result;
  }
  caf::rtti_pair type(std::size_t at) const noexcept override {
    return is_head(at) ? head_.type() : values_.type(at + skipped_);
  }
  const void* get(std::size_t at) const noexcept override {
    return is_head(at) ? head_.get() : values_.get(at + skipped_);
  }
  void* get_mutable(std::size_t at) override {
    return is_head(at) ? head_.get_mutable() : values_.get_mutable(at + skipped_);
  }
  caf::type_erased_value_ptr copy(std::size_t at) const override {
    return is_head(at) ? head_.copy() : values_.copy(at + skipped_);
  }
  std::string stringify(std::size_t at) const override {
    return is_head(at) ? head_.stringify() : values_.stringify(at + skipped_);
  }
  using caf::type_erased_tuple::load;
  using caf::type_erased_tuple::save;
  caf::error save(std::size_t at, caf::serializer& sink) const override {
    return is_head(at) ? head_.save(sink) : values_.save(at + skipped_, sink);
  }
  caf::error load(std::size_t at, caf::deserializer& source) override {
    return is_head(at) ? head_.load(source) : values_.load(at + skipped_, source);
  }

  /// What came from another node counts as unread while this lives.
  const caf::mailbox_element_ptr envelope_;
  caf::type_erased_tuple& values_;
  caf::detail::type_erased_value_impl<letter_head> head_;
  std::size_t skipped_ = 0;
};

} // namespace caf_gossip
