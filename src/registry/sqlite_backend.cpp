// Declares SQLite to the registry.

#include <postrider/store/sqlite.hpp>

#include "registry/linked.hpp"
#include "store/sql/databases.hpp"
#include "store/sql/sqlite_scaling.hpp"

namespace postrider::registry {
namespace {

Result<Backend> sqlite_backend(const std::string& url, const StoreOptions& given) {
  const auto& names = given.names;
  const auto path = path_of(url, "sqlite:app.db or sqlite:/var/lib/app.db");
  if (!path) return path.error();
  if (!names.schema.empty()) {
    return unusable("SQLite has no schemas. Leave 'schema' out, or set 'prefix' instead.");
  }
  const SqliteOptions options{*path, names, false};
  auto creating = options;
  creating.create = true;
  Backend backend{redacted(url),
                  [options] { return make_sqlite_store(options); },
                  [options] { return make_sqlite_target_store(options); },
                  [creating] { return make_sqlite_migrator(creating); },
                  [options] { return make_sqlite_operations(options); },
                  [options] { return make_sqlite_purger(options); },
                  [options] { return make_sqlite_doctor(options); },
                  [options] { return make_sqlite_database(options); },
                  [options] { return make_sqlite_job_store(options); },
                  [options] { return make_sqlite_job_operations(options); },
                  [options] { return make_sqlite_schedule_store(options); },
                  [options] { return make_sqlite_waker(options); }};
  backend.migration_scripts = std::bind_front(sqlite_migration_scripts, options);
  return backend;
}

}  // namespace

extern "C" void postrider_link_registry_sqlite(Linked& linked) {
  linked.sqlite = sqlite_backend;
}

}  // namespace postrider::registry
