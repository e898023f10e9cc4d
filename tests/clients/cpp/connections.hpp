#pragma once
/// \file
/// The actor's connection through each driver.

#include <memory>
#include <string>

#include <postrider/client.hpp>

namespace actor {

/// Returns an empty string if the variable is not set.
std::string variable(const char* name);
postrider::OutboxOptions outbox_options();

class Connection {
 public:
  virtual ~Connection() = default;

  virtual void begin() = 0;
  virtual void commit() = 0;
  virtual void roll_back() = 0;
  /// Outside `begin`, it stands for a connection in autocommit mode.
  virtual postrider::Transaction tx() = 0;
};

/// `driver` is pqxx, native, or sql_driver for a `SqlDriver` of our own on MySQL or SQLite.
std::unique_ptr<Connection> connect(const std::string& driver);

}  // namespace actor
