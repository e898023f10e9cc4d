// Five orders over stock, payment and shipping, and what becomes of each.
//
//   order_saga [FOLDER]
//
// With an empty FOLDER the databases stay: postrider saga list --store sqlite:FOLDER/orders.db

#include <iomanip>
#include <iostream>

#include "common/temporary_folder.hpp"
#include "order_saga/services.hpp"

namespace {

using namespace std::chrono_literals;
using examples::Health;
using examples::Services;

/// Ends every outage, lets the saga finish, and prints its history.
void tell(Services& services, const std::string& id, const std::string& title) {
  services.stock.health = services.payment.health = services.shipping.health = Health::up;
  services.run_for(1min);
  const auto saga = services.show(id);
  std::cout << title << '\n';
  for (const auto& entry : saga.history) {
    std::cout << std::right << std::setw(4) << (entry.at - saga.instance.started_at) / 1min
              << " min  " << std::left << std::setw(12) << entry.what << std::setw(10) << entry.step
              << entry.note << '\n';
  }
  std::cout << "  Books: " << services.books() << "\n\n";
}

void tell_all(Services& services) {
  tell(services, services.place({"order-1", 2, 2500}), "All goes well.");
  tell(services, services.place({"order-2", 3, 999'900}),
       "The card is declined, so the stock is released.");

  services.shipping.health = Health::down;
  auto id = services.place({"order-3", 1, 1000});
  services.run_for(60min);
  tell(services, id, "Shipping is down for an hour. The order is paid, so the saga keeps trying.");

  services.stock.health = Health::replies_delayed;
  id = services.place({"order-4", 5, 4000});
  services.run_for(12min);
  tell(services, id, "Stock reserves, but its answers arrive after the saga has turned back.");

  services.payment.health = Health::replies_delayed;
  id = services.place({"order-5", 1, 700});
  services.run_for(15min);
  services.intervene(id, {postrider::SagaAction::answer_ok, "payment", "ann", "seen at the bank"});
  tell(services, id, "Payment does not answer. The saga does not guess; an operator decides.");
}

}  // namespace

int main(int argc, char** argv) {
  try {
    const examples::TemporaryFolder temporary;
    Services services(argc > 1 ? argv[1] : temporary.file(""));
    tell_all(services);
  } catch (const std::exception& failure) {
    std::cerr << "order_saga: " << failure.what() << '\n';
    return 1;
  }
}
