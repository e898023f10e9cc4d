#include <gtest/gtest.h>
#include <sqlite3.h>

#include "features/sagas/saga_database.hpp"
#include "support/program.hpp"

namespace postrider::testing {

SagaDatabase saga_database() {
  const auto folder = std::make_shared<Workshop>();
  const SqliteOptions options{folder->path("app.db"), saga_names(), true};
  EXPECT_TRUE(make_sqlite_migrator(options)
                  ->up(std::nullopt, Deadline::after(std::chrono::minutes(1)))
                  .ok());
  const auto connect = [folder, options] {
    sqlite3* handle = nullptr;
    sqlite3_open(options.path.c_str(), &handle);
    sqlite3_busy_timeout(handle, 60'000);
    return std::make_unique<DriverConnection<sqlite3>>(
        std::shared_ptr<sqlite3>(handle, sqlite3_close), options.names);
  };
  return {connect, [options] { return make_sqlite_saga_store(options); },
          [options] { return make_sqlite_store(options); },
          [options] { return make_sqlite_purger(options); }, "sqlite:" + options.path};
}

}  // namespace postrider::testing
