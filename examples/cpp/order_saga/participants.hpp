#pragma once
/// \file
/// The business of stock, payment and shipping, on a `sqlite3*` or a `PGconn*`. None of these
/// handlers is idempotent: the barrier runs each at most once per saga.

#include <cstdint>
#include <map>
#include <string>

#include <postrider/saga/participant.hpp>

#include "order_saga/place_order.hpp"
#include "order_saga/query.hpp"

namespace examples {

using postrider::Refused;
using postrider::StepAnswer;
using postrider::Succeeded;

/// By service.
inline const std::map<std::string, std::string> order_schemas = {
    {"orders", "CREATE TABLE IF NOT EXISTS orders (id TEXT PRIMARY KEY)"},
    {"stock", "CREATE TABLE IF NOT EXISTS movements (items BIGINT)"},
    {"payment", "CREATE TABLE IF NOT EXISTS charges (cents BIGINT)"},
    {"shipping", "CREATE TABLE IF NOT EXISTS parcels (order_id TEXT)"}};

inline constexpr const char* in_stock = "SELECT 100 + coalesce(sum(items), 0) FROM movements";
inline constexpr std::int64_t card_limit_cents = 100'000;

template <class Db>
auto stock_participant() {
  // [participant]
  const auto reserve = [](Db db, const ReserveStock& command) -> StepAnswer<> {
    if (query(db, in_stock) < command.items) return Refused{"out_of_stock"};
    query(db, "INSERT INTO movements VALUES ($1)", std::to_string(-command.items));
    return Succeeded{};
  };
  const auto release = [](Db db, const ReleaseStock& undo) -> StepAnswer<> {
    query(db, "INSERT INTO movements VALUES ($1)", std::to_string(undo.items));
    return Succeeded{};
  };
  return postrider::Participant<Db>()
      .template on<ReserveStock>(reserve)
      .template undo<ReleaseStock>(release);
  // [participant]
}

template <class Db>
auto payment_participant() {
  const auto charge = [](Db db, const Charge& command) -> StepAnswer<Charged> {
    if (command.cents > card_limit_cents) return Refused{"card_declined"};
    query(db, "INSERT INTO charges VALUES ($1)", std::to_string(command.cents));
    return Charged{query(db, "SELECT count(*) FROM charges")};
  };
  return postrider::Participant<Db>().template on<Charge>(charge).template answers<QueryCharge>();
}

template <class Db>
auto shipping_participant() {
  const auto ship = [](Db db, const Ship& command) -> StepAnswer<> {
    query(db, "INSERT INTO parcels VALUES ($1)", command.order);
    return Succeeded{};
  };
  return postrider::Participant<Db>().template on<Ship>(ship);
}

/// Without handlers for the orchestrator.
template <class Db>
postrider::Participant<Db> participant_of(const std::string& service) {
  if (service == "stock") return stock_participant<Db>();
  if (service == "payment") return payment_participant<Db>();
  if (service == "shipping") return shipping_participant<Db>();
  return postrider::Participant<Db>();
}

}  // namespace examples
