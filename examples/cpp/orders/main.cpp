// `orders N` places the orders 1 to N, and works until SIGTERM. Start several, and kill any.
#include <csignal>
#include <thread>

#include <postrider/app/pqxx.hpp>

struct OrderPlaced {
  int id = 0;
};
POSTRIDER_EVENT(OrderPlaced, "order.placed", id)
struct Reserve {
  int id = 0;
};
POSTRIDER_EVENT(Reserve, "stock.reserve", id)
struct Release {
  int id = 0;
};
POSTRIDER_EVENT(Release, "stock.release", id)
struct Charge {
  int id = 0;
};
POSTRIDER_EVENT(Charge, "payment.charge", id)

const postrider::JobType<OrderPlaced> write_invoice{"invoice:write", {.queue = "billing"}};
const auto fulfil = postrider::saga<OrderPlaced>("fulfil", 1)
                        .then(postrider::step<OrderPlaced>("stock")
                                  .send([](const auto& order) { return Reserve{order.id}; })
                                  .undo([](const auto& order) { return Release{order.id}; }))
                        .pivot(postrider::step<OrderPlaced>("payment").send(
                            [](const auto& order) { return Charge{order.id}; }))
                        .build();

void book(pqxx::work& tx, int id, const char* entry) {
  tx.exec_params("INSERT INTO ledger (order_id, entry) VALUES ($1, $2)", id, entry);
}

void place_order(pqxx::work& tx, const OrderPlaced& order) {
  const auto* insert = "INSERT INTO orders VALUES ($1) ON CONFLICT DO NOTHING";
  if (tx.exec_params(insert, order.id).affected_rows() == 0) return;
  postrider::add(tx, order, {.aggregate = {"order", std::to_string(order.id)}});
  postrider::enqueue(tx, write_invoice, order);
  postrider::start_saga(tx, fulfil, order);
}

int main(int argc, char** argv) {
  sigset_t stop{};
  sigaddset(&stop, SIGTERM);
  pthread_sigmask(SIG_BLOCK, &stop, nullptr);

  postrider::App app(postrider::load_config());
  app.migrate();
  app.job(write_invoice, [](pqxx::work& tx, OrderPlaced order) { book(tx, order.id, "invoiced"); });
  app.message([](pqxx::work& tx, OrderPlaced order) { book(tx, order.id, "counted"); });
  // [saga]
  app.saga(fulfil);
  app.command([](pqxx::work& tx, Reserve stock) { book(tx, stock.id, "reserved"); });
  app.undo([](pqxx::work& tx, Release stock) { book(tx, stock.id, "released"); });
  app.command([](pqxx::work& tx, Charge charge) -> postrider::StepAnswer<> {
    if (charge.id % 10 == 0) return postrider::Refused{"card_declined"};
    book(tx, charge.id, "charged");
    return postrider::Succeeded{};
  });
  // [saga]
  const std::jthread background([&](const std::stop_token& token) { app.run(token); });

  for (int id = 1; argc > 1 && id <= std::stoi(argv[1]); ++id)
    app.transact([&](pqxx::work& tx) { place_order(tx, {id}); });
  int number = 0;
  sigwait(&stop, &number);
}
