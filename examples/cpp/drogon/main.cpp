// `drogon_shop PORT` takes orders at POST /orders/ID?customer=NAME, and invoices each one once.
// POSTRIDER_STORE is the URL of a PostgreSQL that has schema.sql.
#include <cstdint>
#include <cstdlib>
#include <string>

#include <drogon/drogon.h>

#include <postrider/drogon.hpp>

struct OrderPlaced {
  std::int64_t id;
};
POSTRIDER_EVENT(OrderPlaced, "order.placed", id)

// [write]
drogon::Task<> place_order(drogon::orm::DbClientPtr db, std::int64_t id, std::string customer) {
  co_await postrider::co_transact(db, [&](auto tx) -> drogon::Task<> {
    co_await tx->execSqlCoro("INSERT INTO orders VALUES ($1, $2)", id, customer);
    co_await postrider::co_write(tx, [&](const postrider::Transaction& out) {
      postrider::add(out, OrderPlaced{id}, {.aggregate = {"customer", customer}});
    });
  });
}
// [write]

int main(int argc, char** argv) {
  const char* const store = std::getenv("POSTRIDER_STORE");
  if (argc != 2 || store == nullptr) return EXIT_FAILURE;
  const auto db = drogon::orm::DbClient::newPgClient(store, 4);
  db->setTimeout(10);

  // Drogon answers an exception with the status 500.
  const auto post_order = [db](drogon::HttpRequestPtr request,
                               std::int64_t id) -> drogon::Task<drogon::HttpResponsePtr> {
    co_await place_order(db, id, request->getParameter("customer"));
    co_return drogon::HttpResponse::newHttpResponse();
  };
  drogon::app()
      .addListener("127.0.0.1", static_cast<std::uint16_t>(std::stoi(argv[1])))
      .registerHandler("/orders/{id}", post_order, {drogon::Post});

  // [run]
  postrider::App app(postrider::load_config(), "shop");
  app.on<OrderPlaced>("invoice", [](postrider::DrogonTransaction& tx, const OrderPlaced& order) {
    tx->execSqlSync("INSERT INTO invoices VALUES ($1)", order.id);
  });
  app.migrate();
  postrider::run_with_drogon(app);
  // [run]
}
