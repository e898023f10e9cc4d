#include "order_saga/services.hpp"

#include <stdexcept>
#include <utility>

#include <postrider/saga/local_publisher.hpp>
#include <postrider/sqlite.hpp>
#include <postrider/store/sqlite.hpp>

namespace examples {
namespace {

using postrider::Deadline;
using postrider::Event;
using postrider::Refused;
using postrider::Result;
using postrider::StepAnswer;
using postrider::Succeeded;

constexpr std::int64_t card_limit_cents = 100'000;
constexpr const char* in_stock = "SELECT 100 + coalesce(sum(items), 0) FROM movements";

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

Service::Service(const std::string& folder, const std::string& service_name,
                 const std::string& schema)
    : name(service_name), path(folder + "/" + service_name + ".db"), database(path) {
  create_postrider_tables(path);
  database.script(schema);
}

Services::Services(const std::string& folder)
    : orders(folder, "orders", "CREATE TABLE IF NOT EXISTS orders (id TEXT PRIMARY KEY)"),
      stock(folder, "stock", "CREATE TABLE IF NOT EXISTS movements (items INTEGER)"),
      payment(folder, "payment", "CREATE TABLE IF NOT EXISTS charges (cents INTEGER)"),
      shipping(folder, "shipping", "CREATE TABLE IF NOT EXISTS parcels (order_id TEXT)") {
  if (const auto added = sagas_.add(place_order()); !added)
    throw std::runtime_error(describe(added.error()));
  add_handlers();
  add_relay(orders, {&stock, &payment, &shipping});
  for (const auto* service : {&stock, &payment, &shipping})
    add_relay(*service, {});
}

// None of these handlers is idempotent. The barrier runs each at most once per saga.
void Services::add_handlers() {
  // [participant]
  stock.participant.on<ReserveStock>([this](sqlite3*, const ReserveStock& command) -> StepAnswer<> {
    if (stock.database.number(in_stock) < command.items) return Refused{"out_of_stock"};
    stock.database.run("INSERT INTO movements VALUES (?)", {-command.items});
    return Succeeded{};
  });
  stock.participant.undo<ReleaseStock>([this](sqlite3*, const ReleaseStock& undo) -> StepAnswer<> {
    stock.database.run("INSERT INTO movements VALUES (?)", {undo.items});
    return Succeeded{};
  });
  // [participant]

  payment.participant.on<Charge>([this](sqlite3*, const Charge& command) -> StepAnswer<Charged> {
    if (command.cents > card_limit_cents) return Refused{"card_declined"};
    return Charged{
        payment.database.number("INSERT INTO charges VALUES (?) RETURNING rowid", {command.cents})};
  });
  payment.participant.answers<QueryCharge>();

  shipping.participant.on<Ship>([this](sqlite3*, const Ship& command) -> StepAnswer<> {
    shipping.database.run("INSERT INTO parcels VALUES (?)", {command.order});
    return Succeeded{};
  });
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
