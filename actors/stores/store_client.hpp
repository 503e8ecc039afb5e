/// What a `store_executor` needs of its clients. Its workers call them without holding a lock.
#pragma once

#include "actors/stores/store_adapter.hpp"
#include "caf_gossip/entities/storage/store_scheduler.hpp"
#include "caf_gossip/entities/store_port.hpp"

namespace caf_gossip {

class store_client {
public:
  /// Names the entity type of the requests, and has their monitor.
  [[nodiscard]] virtual store_adapter& adapter() = 0;
  /// May move the reply away.
  virtual void on_reply(detail::store_lane lane, detail::store_exchange& exchange) = 0;

protected:
  ~store_client() = default;
};

/// An entity type, which builds a request only when its call starts.
class offering_client : public store_client {
public:
  /// After an offer, and for each probe.
  [[nodiscard]] virtual detail::store_request take_request(detail::store_lane lane,
                                                           detail::batch_size room) = 0;

protected:
  ~offering_client() = default;
};

} // namespace caf_gossip
