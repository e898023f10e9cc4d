// Owed events, route leases and the registry of routes, in memory and on each database.
#include <memory>
#include <ranges>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "conformance/route_conformance.hpp"
#include "runtime/routes/registry_tables.hpp"
#include "simulator/memory_registry.hpp"
#include "stores/mariadb_database.hpp"
#include "stores/postgres_database.hpp"
#include "stores/reused_database.hpp"
#include "stores/sqlite_database.hpp"

namespace postrider::testing {
namespace {

std::vector<std::string> jobs_in(JobOperations& operations) {
  std::vector<std::string> jobs;
  for (const auto& each : value_of(operations.jobs({}, soon())).jobs)
    jobs.push_back(each.job + " in " + each.queue);
  return jobs;
}

class MemoryRoutes final : public RouteHarness {
 public:
  MemoryRoutes() { tables_.routes().in_use = true; }

  std::unique_ptr<Store> open_store() override { return make_memory_store(database_); }
  engine::RouteRegistryStore& registry() override { return registry_; }
  std::string stored_routes() override { return registry_.stored_routes(); }
  std::vector<std::string> jobs() override {
    std::vector<std::string> jobs;
    for (const auto& [id, job] : std::views::reverse(tables_.jobs()))
      jobs.push_back(job.policy.job + " in " + job.policy.queue);
    return jobs;
  }
  [[nodiscard]] Timestamp now() const override { return run_.clock.wall(); }

 private:
  static testing::Tables& tables_of(MemoryDatabase& database) {
    const MutexLock lock(database.mutex);
    return database.tables;
  }

  simulation::Choices choices_{0, 0};
  simulation::History history_{simulation::History::Keep::digest};
  simulation::Run run_{choices_, history_, {}};
  std::shared_ptr<MemoryDatabase> database_ = make_memory_database(4, run_.clock, run_.random);
  testing::Tables& tables_ = tables_of(*database_);
  simulation::MemoryRegistry registry_{run_, tables_, 100, [] { return Result<void>(); }};
};

std::string url_of(const SqliteDatabase& database) {
  return "sqlite:" + database.path();
}

std::string url_of(const ReusedDatabase<PostgresDatabase>& reused) {
  return fmt::format("postgresql://postgres@127.0.0.1:{}/{}", (*reused).server().port(),
                     (*reused).name());
}

std::string url_of(const ReusedDatabase<MariadbDatabase>& reused) {
  return (*reused).options().url;
}

template <class Database>
class SqlRoutes final : public RouteHarness {
 public:
  SqlRoutes() {
    config::LoadRequest request;
    request.environment = [](std::string_view /*name*/) { return std::nullopt; };
    request.overrides = {{"store", url_of(database_), "test"}};
    request.destinations = false;
    session_.use(config::load(request), std::nullopt);
    session_.open_backend().value();
  }

  std::unique_ptr<Store> open_store() override { return session_.backend().store(); }
  engine::RouteRegistryStore& registry() override { return *registry_; }
  std::string stored_routes() override { return value_of(open_store()->stored_routes(soon())); }
  std::vector<std::string> jobs() override { return jobs_in(*session_.backend().job_operations()); }
  [[nodiscard]] Timestamp now() const override { return system_clock().wall(); }

 private:
  Database database_;
  runtime::Session session_;
  std::unique_ptr<engine::RouteRegistryStore> registry_ =
      runtime::registry_store_of(session_, program_relays);
};

template <class Harness>
RouteCase route_case(std::string name, bool (*lacks_server)() = nullptr) {
  return {std::move(name), [lacks_server]() -> std::unique_ptr<RouteHarness> {
            if (lacks_server != nullptr && lacks_server()) return nullptr;
            return std::make_unique<Harness>();
          }};
}

INSTANTIATE_TEST_SUITE_P(
    Stores, RouteConformance,
    ::testing::Values(
        route_case<MemoryRoutes>("memory"), route_case<SqlRoutes<SqliteDatabase>>("sqlite"),
        route_case<SqlRoutes<ReusedDatabase<PostgresDatabase>>>("postgres", lacks_postgres),
        route_case<SqlRoutes<ReusedDatabase<MariadbDatabase>>>("mariadb", lacks_mariadb)),
    [](const auto& each) { return each.param.name; });

}  // namespace
}  // namespace postrider::testing
