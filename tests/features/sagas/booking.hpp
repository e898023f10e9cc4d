#pragma once
/// \file
/// An event-driven process: seats are held for a quarter of an hour, and may be paid in parts.

#include <postrider/saga/process.hpp>

#include "features/sagas/saga_fixture.hpp"

namespace postrider::testing {

// [types]
enum class Seats { held, paid, used, expired };
POSTRIDER_ENUM(Seats, held, paid, used, expired)

struct HoldEnds {};
POSTRIDER_EVENT(HoldEnds, "hold")
// [types]

struct Paid {
  std::string id;
  std::int64_t cents = 0;
};
POSTRIDER_EVENT(Paid, "payment.seen", id, cents)
struct CheckedIn {
  std::string id;
};
POSTRIDER_EVENT(CheckedIn, "guest.checked_in", id)
struct IssueTickets {};
POSTRIDER_EVENT(IssueTickets, "tickets.issue")
struct ReleaseSeats {};
POSTRIDER_EVENT(ReleaseSeats, "seats.release")

inline constexpr std::int64_t price = 100;

inline Saga<Cart> booking() {
  // [process]
  const auto hold = [](ProcessContext& context, Cart&) { context.set_timer<HoldEnds>(15min); };
  const auto pay = [](ProcessContext& context, Cart& cart, const Paid& payment) {
    cart.sum += payment.cents;
    if (cart.sum < price) return Seats::held;
    context.cancel_timer<HoldEnds>();
    context.send(IssueTickets{});
    return Seats::paid;
  };
  const auto release = [](ProcessContext& context, Cart&, const HoldEnds&) {
    context.send(ReleaseSeats{});
  };

  return postrider::process<Cart, Seats>("booking", 1, &Cart::id)
      .started_by<Cart>(std::identity())
      .event<Paid>(&Paid::id)
      .event<CheckedIn>(&CheckedIn::id)
      .timer<HoldEnds>()
      .initially<Seats::held>(hold)
      .on<Seats::held, Paid, Seats::held, Seats::paid>(pay)
      .on<Seats::held, HoldEnds, Seats::expired>(release)
      .defer<Seats::held, CheckedIn>()
      .on<Seats::paid, CheckedIn, Seats::used>([](auto&...) {})
      .ignore<Seats::paid, Paid, HoldEnds>()
      .ends_in<Seats::used, Seats::expired>()
      .build();
  // [process]
}

}  // namespace postrider::testing
