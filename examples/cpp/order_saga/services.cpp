#include "order_saga/services.hpp"

#include <stdexcept>
#include <utility>

#include <postrider/saga/local_publisher.hpp>
#include <postrider/sqlite.hpp>
#include <postrider/store/sqlite.hpp>

#include "order_saga/participants.hpp"

namespace examples {
namespace {

using postrider::Deadline;
using postrider::Event;
using postrider::Result;

postrider::RouteBinding local_route(const std::string& name, postrider::LocalHandler handler) {
  postrider::RouteBinding binding;
  binding.route.name = name;
  binding.route.events = {name + ".*"};
  binding.route.destination = "local:" + name;
  binding.publisher = postrider::make_local_publisher(std::move(handler));
  return binding;
}

postrider::RouteBinding route_to(Service& service) {
  return local_route(service.name, [&service](const Event& command, Deadline) -> Result<void> {
    if (service.health == Health::down) {
      return postrider::Error{postrider::ErrorCode::unavailable, postrider::Disposition::retry,
                              "the service is down.", service.name, ""};
    }
    sqlite3* const db = service.database.handle();
    return postrider::transaction(db, [&] { return service.participant.handle(db, command); });
  });
}

}  // namespace

Service::Service(const std::string& folder, const std::string& service_name)
    : name(service_name),
      path(folder + "/" + name + ".db"),
      database(path),
      participant(participant_of<sqlite3*>(name)) {
  create_postrider_tables(path);
  database.script(order_schemas.at(name));
}

Services::Services(const std::string& folder)
    : orders(folder, "orders"),
      stock(folder, "stock"),
      payment(folder, "payment"),
      shipping(folder, "shipping") {
  if (const auto added = sagas_.add(place_order()); !added)
    throw std::runtime_error(describe(added.error()));
  add_relay(orders, {&stock, &payment, &shipping});
  for (const auto* service : {&stock, &payment, &shipping})
    add_relay(*service, {});
}

// The relays take turns here, so their routes can share one connection to the orders.
postrider::RouteBinding Services::route_to_orchestrator() {
  // [handle]
  return local_route("saga", [this](const Event& message, Deadline) -> Result<void> {
    sqlite3* const db = orders.database.handle();
    const auto handled = postrider::transaction(db, [&] { return sagas_.handle(db, message); });
    if (!handled) return handled.error();
    return {};
  });
  // [handle]
}

void Services::add_relay(const Service& service, const std::vector<Service*>& participants) {
  std::vector<postrider::RouteBinding> routes;
  routes.push_back(route_to_orchestrator());
  for (auto* participant : participants)
    routes.push_back(route_to(*participant));
  auto relay = std::make_unique<postrider::Relay>(postrider::make_sqlite_store({service.path, {}}),
                                                  std::move(routes), postrider::RelayOptions{},
                                                  clock_, *random_, observer_);
  relays_.push_back({&service, std::move(relay)});
}

std::string Services::place(const Purchase& purchase) {
  sqlite3* const db = orders.database.handle();
  // [start]
  return value_or_throw(postrider::transaction(db, [&] {
    orders.database.run("INSERT INTO orders VALUES (?)", {purchase.order});
    return sagas_.start(db, place_order(), purchase);
  }));
  // [start]
}

void Services::run_for(std::chrono::minutes duration) {
  for (deliver_all(); duration.count() > 0; --duration) {
    clock_.advance(std::chrono::minutes(1));
    deliver_all();
  }
}

void Services::deliver_all() {
  for (bool moved = true; std::exchange(moved, false);) {
    for (const auto& [service, relay] : relays_) {
      if (service->health == Health::up && !value_or_throw(relay->run_once()).sent.empty())
        moved = true;
    }
  }
}

void Services::intervene(const std::string& id, const postrider::SagaIntervention& intervention) {
  sqlite3* const db = orders.database.handle();
  value_or_throw(
      postrider::transaction(db, [&] { return operations_.intervene(db, id, intervention); }));
}

postrider::SagaDetail Services::show(const std::string& id) {
  sqlite3* const db = orders.database.handle();
  return value_or_throw(postrider::transaction(db, [&] { return operations_.show(db, id); }));
}

std::string Services::books() {
  return stock.database.value(in_stock) + " in stock, " +
         payment.database.value("SELECT coalesce(sum(cents), 0) FROM charges") +
         " cents charged, " + shipping.database.value("SELECT count(*) FROM parcels") + " shipped";
}

}  // namespace examples
