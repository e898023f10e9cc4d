#pragma once
/// \file
/// What differs between a service on SQLite and one on PostgreSQL.

#include <functional>
#include <memory>
#include <string>

#include <postrider/store/inbox.hpp>

namespace examples {

template <class Connection>
struct ServiceDatabase {
  postrider::Connect<Connection> connect;
  std::unique_ptr<postrider::Store> store;  ///< for the relay
  std::function<postrider::InboxStoreFactory(postrider::EventHandler<Connection>)> inbox;
};

/// Both create Postrider's tables if they are missing. Failures are thrown.
ServiceDatabase<sqlite3> open_sqlite(const std::string& path);
ServiceDatabase<pg_conn> open_postgres(const std::string& conninfo);

}  // namespace examples
