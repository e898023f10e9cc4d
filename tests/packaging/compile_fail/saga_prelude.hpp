#pragma once
#include <postrider/saga/builder.hpp>

struct Booking {};
POSTRIDER_EVENT(Booking, "booking")

inline Booking command(const Booking& booking) {
  return booking;
}
inline auto sends() {
  return postrider::step<Booking>("step").send(command);
}
inline auto booking() {
  return postrider::saga<Booking>("booking", 1);
}
