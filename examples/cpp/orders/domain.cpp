#include "domain.hpp"

#include <postrider/client.hpp>

void book(pqxx::work& tx, int order_id, const char* entry) {
  tx.exec_params("INSERT INTO ledger (order_id, entry) VALUES ($1, $2)", order_id, entry);
}

void place_order(pqxx::work& tx, const Order& order) {
  const auto* insert = "INSERT INTO orders VALUES ($1) ON CONFLICT DO NOTHING";
  if (tx.exec_params(insert, order.id).affected_rows() == 0) return;
  postrider::add(tx, order);
  postrider::enqueue(tx, write_invoice, order);
  postrider::start_saga(tx, fulfil, order.id, order);
}

void charge(pqxx::work& tx, const Order& order) {
  book(tx, order.id, "charged");
  postrider::add(tx, OrderPaid{order.id});
}

void cancel(pqxx::work& tx, const Order& order) {
  book(tx, order.id, "released");
  postrider::add(tx, OrderCancelled{order.id});
}
