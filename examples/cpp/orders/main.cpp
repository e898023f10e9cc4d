// `orders N` places the orders 1 to N, and works until SIGTERM. Start several, and kill any.
#include <csignal>
#include <iostream>
#include <thread>
#include <variant>

#include <postrider/app/pqxx.hpp>

#include "domain.hpp"

using OrderResult = std::variant<OrderPaid, OrderCancelled>;

auto booking(const char* entry) {
  return [entry](pqxx::work& tx, const Order& order) { book(tx, order.id, entry); };
}

void notify_customer(pqxx::work& tx, const OrderResult& result) {
  const auto* entry = std::holds_alternative<OrderPaid>(result) ? "thanked" : "apologized";
  std::visit([&](const auto& order) { book(tx, order.id, entry); }, result);
}

void report_errors(const postrider::HandlerInfo& handler, const postrider::NextHandler& next) {
  try {
    next();
  } catch (const std::exception& error) {  // The app still retries the handler.
    std::cerr << handler.name << " failed on " << handler.event.id << ": " << error.what() << '\n';
  }
}

int main(int argc, char** argv) {
  postrider::App app(postrider::load_config(), "orders");
  app.migrate();
  app.use(report_errors);
  app.job(write_invoice, booking("invoiced"));
  app.message(booking("counted"));
  app.on<OrderResult>("notify_customer", notify_customer, {.max_attempts = 5});
  app.saga(fulfil, [](postrider::SagaRun<pqxx::work>& saga, const Order& order) {
    saga.transaction("stock", order, booking("reserved"), cancel);
    if (order.id % 10 == 0) throw postrider::Refused{"card_declined"};  // This undoes "stock".
    saga.transaction("payment", order, charge, booking("refunded"));
  });

  sigset_t stop{};
  sigaddset(&stop, SIGTERM);
  pthread_sigmask(SIG_BLOCK, &stop, nullptr);
  const std::jthread background([&](const std::stop_token& token) { app.run(token); });
  for (int id = 1; argc > 1 && id <= std::stoi(argv[1]); ++id)
    app.transact([&](pqxx::work& tx) { place_order(tx, {id}); });
  int number = 0;
  sigwait(&stop, &number);
}
