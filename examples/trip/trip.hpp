/// A saga that books a flight and a hotel, or undoes all its steps. Prices are in cents.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>

#include <caf_gossip/entities.hpp>
#include <caf_gossip/portable.hpp>
#include <caf_gossip/service.hpp>

#include "workflow.hpp"

namespace trip {

using caf_gossip::errc, caf_gossip::or_throw, caf_gossip::to_caf;
using caf_gossip::compat::fields, caf_gossip::compat::signature, caf_gossip::compat::state_of;

// clang-format off
// The seats of a flight, or the rooms of a hotel
struct stock { std::int64_t available = 0, price = 0; };
struct restock { std::int64_t count = 0, price = 0; };
struct reserve {};
struct reservation { std::int64_t price = 0; };
struct release {};
struct show {};
auto inspect(auto& f, stock& x) { return fields(f, x, "available", x.available, "price", x.price); }
auto inspect(auto& f, restock& x) { return fields(f, x, "count", x.count, "price", x.price); }
auto inspect(auto& f, reservation& x) { return fields(f, x, "price", x.price); }

// Payments. The id of the trip is their business key.
struct charge { std::string trip_id, card; std::int64_t cents = 0; };
struct refund { std::string trip_id; };
struct receipt { std::string id; };
auto inspect(auto& f, charge& x) {
  return fields(f, x, "trip_id", x.trip_id, "card", x.card, "cents", x.cents);
}
auto inspect(auto& f, refund& x) { return fields(f, x, "trip_id", x.trip_id); }
auto inspect(auto& f, receipt& x) { return fields(f, x, "id", x.id); }

// The workflow's input, signal and output
struct itinerary {
  std::string flight, hotel, card;
  bool operator==(const itinerary&) const = default;
};
struct approval { std::string manager; };
struct booking { bool is_booked = false; std::string note; };
auto inspect(auto& f, itinerary& x) {
  return fields(f, x, "flight", x.flight, "hotel", x.hotel, "card", x.card);
}
auto inspect(auto& f, approval& x) { return fields(f, x, "manager", x.manager); }
auto inspect(auto& f, booking& x) { return fields(f, x, "is_booked", x.is_booked, "note", x.note); }
// clang-format on

} // namespace trip

CAF_BEGIN_TYPE_ID_BLOCK(trip, caf::id_block::workflow::end)
CAF_ADD_TYPE_ID(trip, (trip::stock))
CAF_ADD_TYPE_ID(trip, (trip::restock))
CAF_ADD_TYPE_ID(trip, (trip::reserve))
CAF_ADD_TYPE_ID(trip, (trip::reservation))
CAF_ADD_TYPE_ID(trip, (trip::release))
CAF_ADD_TYPE_ID(trip, (trip::show))
CAF_ADD_TYPE_ID(trip, (trip::charge))
CAF_ADD_TYPE_ID(trip, (trip::receipt))
CAF_ADD_TYPE_ID(trip, (trip::itinerary))
CAF_ADD_TYPE_ID(trip, (trip::approval))
CAF_ADD_TYPE_ID(trip, (trip::booking))
CAF_ADD_TYPE_ID(trip, (trip::refund))
CAF_END_TYPE_ID_BLOCK(trip)

namespace trip {

using stock_actor = caf::typed_actor<signature<restock, stock>, signature<reserve, reservation>,
                                     signature<release>, signature<show, stock>>;
using stock_handle = caf_gossip::entities_handle<std::string, stock_actor>;
using charge_handle = caf_gossip::service_handle<receipt, charge>;
using refund_handle = caf_gossip::service_handle<receipt, refund>;
using saga = workflow::definition<itinerary, booking, workflow::responses<reservation, receipt>,
                                  workflow::signals<approval>>;

struct partners {
  stock_handle stocks;
  charge_handle charges;
  refund_handle refunds;
};

/// Any host may crash between or during these steps, and each step still takes effect once.
inline booking book_trip(const partners& to, std::chrono::seconds approval_timeout,
                         saga::context& flow, const itinerary& plan) {
  workflow::compensations undo;
  try {
    const auto seat = flow.call("reserve seat", to.stocks, plan.flight, reserve{}).get();
    undo.add([&] { flow.call("release seat", to.stocks, plan.flight, release{}).get(); });

    const auto room = flow.call("reserve room", to.stocks, plan.hotel, reserve{}).get();
    undo.add([&] { flow.call("release room", to.stocks, plan.hotel, release{}).get(); });

    const charge total{flow.id(), plan.card, seat.price + room.price};
    const auto payment = flow.cancellable_call("charge", to.charges, total);
    if (payment.may_have_taken_effect())
      undo.add([&] { flow.call("refund", to.refunds, refund{flow.id()}).get(); });
    payment.get();

    const auto approved = flow.signal<approval>("approval", approval_timeout).get();
    return {.is_booked = true, .note = "approved by " + approved.manager};
  } catch (const workflow::step_failed& failure) {
    undo.run();
    return {.is_booked = false, .note = failure.what()};
  }
}

/// An ordinary entity, which knows nothing of workflows. Its error refuses the step.
inline stock_actor::behavior_type make_stock(stock_actor::stateful_pointer<stock> self,
                                             const std::string& item) {
  auto& state = state_of(self);
  return {[&state](restock added) {
            return state = {state.available + added.count, added.price};
          },
          [&state, item](reserve) -> caf::result<reservation> {
            if (state.available == 0)
              return to_caf({errc::application_error, item + " is sold out"});
            --state.available;
            return reservation{state.price};
          },
          [&state](release) { ++state.available; }, [&state](show) { return state; }};
}

using payment_result = caf_gossip::service_result<receipt>;

/// Both functions may block, run on several threads, and get a call more than once. They identify
/// it by `trip_id`, because `key` changes if a step runs again after a restore of the database. A
/// refund may find no charge. It must then block that charge, which may still be under way.
struct payment_provider {
  std::function<payment_result(const std::string& key, const charge&)> charge_card;
  std::function<payment_result(const std::string& key, const refund&)> refund_card;
};

inline partners host_partners(caf_gossip::cluster node, const caf_gossip::entity_options& options,
                              const payment_provider& provider) {
  using caf_gossip::service;
  const caf_gossip::service_options calls{.store = options.store};
  return {or_throw(node.entities<std::string>("stock", make_stock, options)),
          or_throw(service<charge_handle>(node, "charge", provider.charge_card, calls)),
          or_throw(service<refund_handle>(node, "refund", provider.refund_card, calls))};
}

} // namespace trip
