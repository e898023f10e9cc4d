// The program of the README. Each start places one order, and runs its subscribers until Ctrl-C.
// clang-format off
// [program]
#include <iostream>
#include <sqlite3.h>
#include <postrider/app.hpp>

struct OrderPlaced { std::int64_t id; };
POSTRIDER_EVENT(OrderPlaced, "order.placed", id)

static void execute(sqlite3* tx, const std::string& sql) {
  if (sqlite3_exec(tx, sql.c_str(), {}, {}, {}) != SQLITE_OK)
    throw std::runtime_error(sqlite3_errmsg(tx));
}

int main() {
  postrider::App app({.store = "sqlite:shop.db"}, "shop");
  app.on<OrderPlaced>("invoice", [](sqlite3* tx, const OrderPlaced& order) {  // takes effect once
    execute(tx, "INSERT INTO invoices VALUES (" + std::to_string(order.id) + ")");
  });
  app.on<OrderPlaced>("confirm", [](const OrderPlaced& order) {  // runs at least once
    std::cout << "Confirmed order " << order.id << '\n' << std::flush;
  });
  app.migrate();
  app.transact([](sqlite3* tx) {  // The order and its event are stored together, or not at all.
    execute(tx, "CREATE TABLE IF NOT EXISTS invoices (order_id INTEGER)");
    execute(tx, "CREATE TABLE IF NOT EXISTS orders (id INTEGER PRIMARY KEY)");
    execute(tx, "INSERT INTO orders DEFAULT VALUES");
    const OrderPlaced order{sqlite3_last_insert_rowid(tx)};
    postrider::add(tx, order, {.aggregate = {"order", std::to_string(order.id)}});
  });
  app.run();
}
// [program]
