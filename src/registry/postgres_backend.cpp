// Declares PostgreSQL to the registry.

#include <postrider/store/postgres.hpp>

#include "registry/linked.hpp"
#include "store/sql/databases.hpp"
#include "store/sql/postgres_scaling.hpp"

namespace postrider::registry {
namespace {

Result<Backend> postgres_backend(const std::string& url, const StoreOptions& given) {
  PostgresOptions options;
  options.conninfo = url;
  options.names = given.names;
  options.conninfo_source = given.url_source;
  options.pool = given.pool;
  Backend backend{redacted(url),
                  [options] { return make_postgres_store(options); },
                  [options] { return make_postgres_target_store(options); },
                  [options] { return make_postgres_migrator(options); },
                  [options] { return make_postgres_operations(options); },
                  [options] { return make_postgres_purger(options); },
                  [options] { return make_postgres_doctor(options); },
                  [options] { return make_postgres_database(options); },
                  [options] { return make_postgres_job_store(options); },
                  [options] { return make_postgres_job_operations(options); },
                  [options] { return make_postgres_schedule_store(options); },
                  /*waker=*/nullptr,
                  std::bind_front(make_postgres_relay_store, options),
                  [options] { return make_postgres_source_setup(options); },
                  [options] { return make_postgres_roster(options); }};
  backend.migration_scripts = std::bind_front(postgres_migration_scripts, options);
  backend.pool = given.pool;
  backend.behind_transaction_pooler = std::bind_front(is_behind_transaction_pooler, options);
  backend.shared_event_waker = std::bind_front(make_postgres_shared_event_waker, options);
  backend.shared_job_waker = std::bind_front(make_postgres_shared_job_waker, options);
  return backend;
}

}  // namespace

extern "C" void postrider_link_registry_postgres(Linked& linked) {
  linked.postgres = postgres_backend;
}

}  // namespace postrider::registry
