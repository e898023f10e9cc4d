#pragma once
/// \file
/// All of the demo's business code. The shop and the delivery service each have a database.

#include <string>

#include <postrider/app.hpp>

#include "common/database.hpp"
#include "common/order_events.hpp"

namespace examples::demo {

inline constexpr const char* shop_tables =
    "CREATE TABLE stock (item TEXT, quantity INTEGER CHECK (quantity >= 0));"
    "INSERT INTO stock VALUES ('lamp', 9), ('rug', 9), ('piano', 1);"
    "CREATE TABLE orders (id INTEGER PRIMARY KEY, item TEXT, paid INTEGER DEFAULT 0);"
    "CREATE TABLE invoices (order_id INTEGER, cents INTEGER)";
inline constexpr const char* delivery_tables =
    "CREATE TABLE arrivals (order_id INTEGER, type TEXT, had_effect INTEGER)";

inline const postrider::JobType<OrderPlaced> invoice_job{"invoice:write"};

/// The order, its event and its job commit together, or not at all.
inline void place_order(sqlite3* db, const OrderPlaced& order) {
  run_statement(db, "INSERT INTO orders (id, item) VALUES (?, ?)", {order.orderId, order.item});
  postrider::add(db, order, {.aggregate = order_aggregate(order.orderId)});
  postrider::enqueue(db, invoice_job, order);
  run_statement(db, "UPDATE stock SET quantity = quantity - ? WHERE item = ?",
                {order.quantity, order.item});
}

inline void pay_order(sqlite3* db, const OrderPaid& order) {
  run_statement(db, "UPDATE orders SET paid = 1 WHERE id = ?", {order.orderId});
  postrider::add(db, order, {.aggregate = order_aggregate(order.orderId)});
}

/// The handler of the job. Because it takes a transaction, it takes effect once.
inline void write_invoice(sqlite3* db, const OrderPlaced& order) {
  run_statement(db, "INSERT INTO invoices VALUES (?, ?)", {order.orderId, order.totalCents});
}

/// The delivery service. The receipt in its inbox commits together with the effect.
inline void receive_event(sqlite3* db, const postrider::Event& event, bool with_inbox) {
  const bool is_new = !with_inbox || postrider::claim(db, "delivery", event);
  run_statement(db, "INSERT INTO arrivals VALUES (?, ?, ?)",
                {event.aggregate->id, event.type, is_new ? 1 : 0});
}

}  // namespace examples::demo
