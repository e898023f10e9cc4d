// The domain code. It is a shared library that exports only these functions.
#pragma once

#include <postrider/pqxx.hpp>
#include <postrider/saga/client.hpp>

struct Order {
  int id;  // It has no default, so a payload without it is refused.
};
POSTRIDER_EVENT(Order, "order.placed", id)
POSTRIDER_AGGREGATE(Order, "order", id)

struct OrderPaid {
  int id;
};
POSTRIDER_EVENT(OrderPaid, "order.paid", id)
POSTRIDER_AGGREGATE(OrderPaid, "order", id)

struct OrderCancelled {
  int id;
};
POSTRIDER_EVENT(OrderCancelled, "order.cancelled", id)
POSTRIDER_AGGREGATE(OrderCancelled, "order", id)

inline const postrider::JobType<Order> write_invoice{"invoice:write", {.queue = "billing"}};
inline const postrider::SagaType<Order> fulfil{"fulfil"};

// Each function writes in the caller's transaction, and into the tables of the caller's app.
[[gnu::visibility("default")]] void book(pqxx::work& tx, int order_id, const char* entry);
[[gnu::visibility("default")]] void place_order(pqxx::work& tx, const Order& order);
[[gnu::visibility("default")]] void charge(pqxx::work& tx, const Order& order);
[[gnu::visibility("default")]] void cancel(pqxx::work& tx, const Order& order);
