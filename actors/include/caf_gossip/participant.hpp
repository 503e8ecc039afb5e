/// An entity inside a transaction. Docs: guide/transactions.md.
#pragma once

#include <utility>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/durable_messages.hpp"

namespace caf_gossip {

namespace detail {

struct participant_access;

class participant_copy {
public:
  [[nodiscard]] virtual void* state() const = 0;
  virtual expected<void> send(const durable_send& message) = 0;

protected:
  ~participant_copy() = default;
};

} // namespace detail

/// Points to a copy of the entity's state, until the transaction's function returns. Participants
/// with equal ids share that copy. `Key` is the id type.
template <class State, class Key>
class participant {
public:
  participant(detail::participant_copy& copy, Key id) : copy_(&copy), id_(std::move(id)) {}

  [[nodiscard]] const Key& id() const { return id_; }
  State* operator->() const { return static_cast<State*>(copy_->state()); }
  State& operator*() const { return *operator->(); }

  template <class SenderState, class SenderKey, class Handle, class... Values>
  friend expected<void> send_durable(const participant<SenderState, SenderKey>& sender,
                                     const Handle& receivers, const Values&... id_and_values);

private:
  friend struct detail::participant_access;

  detail::participant_copy* copy_;
  Key id_;
};

/// Sends a durable message from a participant, if the transaction commits. An error also fails the
/// transaction.
template <class SenderState, class SenderKey, class Handle, class... Values>
expected<void> send_durable(const participant<SenderState, SenderKey>& sender,
                            const Handle& receivers, const Values&... id_and_values) {
  return sender.copy_->send(detail::make_durable_send(receivers, id_and_values...));
}

} // namespace caf_gossip
