// The stores of the matrix.

#include <utility>

#include "faults/scenarios/world.hpp"
#include "stores/reused_database.hpp"
#include "stores/sqlite_database.hpp"

#ifdef WITH_postgres
#include "stores/postgres_database.hpp"
#endif
#ifdef WITH_mariadb
#include "stores/mariadb_database.hpp"
#endif

namespace postrider::scenarios {
namespace {

/// `Address` is what the three factories of a store take.
template <class Address, auto make_store, auto make_operations, auto make_purger>
class Harness : public testing::StoreHarness {
 public:
  explicit Harness(Address address) : address_(std::move(address)) {}
  std::unique_ptr<Store> open_store() override { return make_store(address_); }
  std::unique_ptr<Operations> open_operations() override { return make_operations(address_); }
  std::unique_ptr<Purger> open_purger() override { return make_purger(address_); }
  std::unique_ptr<Migrator> open_migrator() override { return nullptr; }

 private:
  Address address_;
};

/// Holds its database until the scenario is over.
template <class Database, auto... factories>
class ServerHarness final : private testing::ReusedDatabase<Database>,
                            public Harness<typename Database::Options, factories...> {
 public:
  ServerHarness() : Harness<typename Database::Options, factories...>((**this).options()) {}
};

#ifdef WITH_postgres
std::unique_ptr<testing::StoreHarness> postgres_store() {
  return std::make_unique<ServerHarness<testing::PostgresDatabase, make_postgres_store,
                                        make_postgres_operations, make_postgres_purger>>();
}
#endif

#ifdef WITH_mariadb
std::unique_ptr<testing::StoreHarness> mariadb_store() {
  return std::make_unique<ServerHarness<testing::MariadbDatabase, make_mariadb_store,
                                        make_mariadb_operations, make_mariadb_purger>>();
}
#endif

}  // namespace

std::vector<StoreKind> store_kinds() {
  std::vector<StoreKind> kinds{{"sqlite", testing::make_sqlite_harness}};
#ifdef WITH_postgres
  kinds.push_back({"postgres", postgres_store, [] { return !testing::lacks_postgres(); }});
#endif
#ifdef WITH_mariadb
  kinds.push_back({"mariadb", mariadb_store, [] { return !testing::lacks_mariadb(); }});
#endif
  return kinds;
}

}  // namespace postrider::scenarios
