// Declares MySQL and MariaDB to the registry.

#include <postrider/store/mariadb.hpp>

#include "registry/linked.hpp"
#include "store/sql/databases.hpp"
#include "store/sql/mariadb_scaling.hpp"

namespace postrider::registry {
namespace {

Result<Backend> mariadb_backend(const std::string& url, const StoreOptions& given) {
  if (!given.names.schema.empty()) {
    return unusable(
        "MariaDB calls a schema a database, and so does MySQL: name it in the URL. Leave 'schema' "
        "out, or set 'prefix' instead.");
  }
  MariadbOptions options;
  options.url = url;
  options.names = given.names;
  options.url_source = given.url_source;
  options.pool = given.pool;
  Backend backend{redacted(url),
                  [options] { return make_mariadb_store(options); },
                  [options] { return make_mariadb_target_store(options); },
                  [options] { return make_mariadb_migrator(options); },
                  [options] { return make_mariadb_operations(options); },
                  [options] { return make_mariadb_purger(options); },
                  [options] { return make_mariadb_doctor(options); },
                  [options] { return make_mariadb_database(options); },
                  [options] { return make_mariadb_job_store(options); },
                  [options] { return make_mariadb_job_operations(options); },
                  [options] { return make_mariadb_schedule_store(options); }};
  backend.roster = [options] { return make_mariadb_roster(options); };
  backend.migration_scripts = std::bind_front(mariadb_migration_scripts, options);
  backend.pool = given.pool;
  backend.log_waker = std::bind_front(make_mariadb_waker, options);
  backend.examine_log = std::bind_front(examine_mariadb_log, options);
  backend.cheap_polls = true;
  return backend;
}

}  // namespace

extern "C" void postrider_link_registry_mariadb(Linked& linked) {
  linked.mariadb = mariadb_backend;
}

}  // namespace postrider::registry
