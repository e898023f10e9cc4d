#pragma once
/// \file
/// What the suite of sagas needs of a database. Each test program defines `saga_database`.

#include <functional>
#include <memory>

#include <postrider/libpq.hpp>
#include <postrider/mariadb.hpp>
#include <postrider/sqlite.hpp>
#include <postrider/store/sagas.hpp>

#include "store/sql/connection.hpp"
#include "store/sql/database.hpp"

namespace postrider::testing {

/// A connection that runs transactions.
class SagaConnection {
 public:
  using Work = Database::Work;

  virtual ~SagaConnection() = default;
  virtual Result<void> transact(Deadline deadline, const Work& work) = 0;
};

class OwnConnection final : public SagaConnection {
 public:
  explicit OwnConnection(std::shared_ptr<Database> database) : database_(std::move(database)) {}

  Result<void> transact(Deadline deadline, const Work& work) override {
    return database_->transact(deadline, work);
  }

 private:
  std::shared_ptr<Database> database_;
};

/// A connection that an application has opened with its own driver.
class ApplicationConnection : public SagaConnection {
 public:
  virtual Result<void> in_autocommit(const Work& work) = 0;
};

template <class Driver>
class DriverConnection final : public ApplicationConnection {
 public:
  DriverConnection(std::shared_ptr<Driver> handle, SchemaNames names)
      : handle_(std::move(handle)), names_(std::move(names)) {}

  Result<void> transact(Deadline /*deadline*/, const Work& work) override {
    return transaction(handle_.get(), [&] { return in_autocommit(work); });
  }
  Result<void> in_autocommit(const Work& work) override { return work({handle_.get(), names_}); }

 private:
  std::shared_ptr<Driver> handle_;
  SchemaNames names_;
};

/// Migrated with `saga_names`. It goes when its functions do.
struct SagaDatabase {
  std::function<std::unique_ptr<ApplicationConnection>()> connect;
  std::function<std::shared_ptr<Database>()> own_database;
  std::function<std::unique_ptr<Store>()> relay_store;
  std::function<std::unique_ptr<Purger>()> purger;
  std::string url;  ///< for the command line

  [[nodiscard]] std::unique_ptr<SagaConnection> own_connection() const {
    return std::make_unique<OwnConnection>(own_database());
  }
};

inline SchemaNames saga_names() {
  SchemaNames names;
  names.prefix = "shop_";
  return names;
}

/// Empty, with the test skipped or failed, when there is no server.
SagaDatabase saga_database();

}  // namespace postrider::testing
