#include "registry/registry.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <postrider/store/inbox.hpp>
#include <postrider/store/mariadb.hpp>
#include <postrider/store/postgres.hpp>
#include <postrider/store/postgres_scaling.hpp>
#include <postrider/store/sagas.hpp>
#include <postrider/store/sqlite.hpp>
#include <postrider/store/sqlite_scaling.hpp>
#include <postrider/store/table_readers.hpp>

#include "registry/declaration.hpp"
#include "registry/rds_login.hpp"
#include "registry/rotation.hpp"

// Set by CMake for what this build holds.
#ifndef POSTRIDER_REGISTRY_SQLITE
#define POSTRIDER_REGISTRY_SQLITE 0
#endif
#ifndef POSTRIDER_REGISTRY_POSTGRES
#define POSTRIDER_REGISTRY_POSTGRES 0
#endif
#ifndef POSTRIDER_REGISTRY_MARIADB
#define POSTRIDER_REGISTRY_MARIADB 0
#endif

namespace postrider::registry {
namespace {

struct StoreOptions {
  SchemaNames names;
  std::function<Result<std::string>(Deadline)> url_source;
  std::shared_ptr<ConnectionPool> pool;
};

Result<Backend> sqlite_backend(const std::string& url, const StoreOptions& given) {
  const auto& names = given.names;
  const auto path = path_of(url, "sqlite:app.db or sqlite:/var/lib/app.db");
  if (!path) return path.error();
  if (!names.schema.empty()) {
    return unusable("SQLite has no schemas. Leave 'schema' out, or set 'prefix' instead.");
  }
#if POSTRIDER_REGISTRY_SQLITE
  const SqliteOptions options{*path, names, false};
  auto creating = options;
  creating.create = true;
  Backend backend{redacted(url),
                  [options] { return make_sqlite_store(options); },
                  [options] { return make_sqlite_target_store(options); },
                  /*adopt=*/nullptr,
                  [creating] { return make_sqlite_migrator(creating); },
                  [options] { return make_sqlite_operations(options); },
                  [options] { return make_sqlite_inbox_operations(options); },
                  [options] { return make_sqlite_purger(options); },
                  [options] { return make_sqlite_doctor(options); },
                  [options] { return make_sqlite_table_reader(options); },
                  [options] { return make_sqlite_saga_store(options); },
                  [options] { return make_sqlite_job_store(options); },
                  [options] { return make_sqlite_job_operations(options); },
                  [options] { return make_sqlite_schedule_store(options); },
                  [options] { return make_sqlite_waker(options); }};
  backend.migration_scripts = std::bind_front(sqlite_migration_scripts, options);
  return backend;
#else
  return Backend{};
#endif
}

Result<Backend> postgres_backend([[maybe_unused]] const std::string& url,
                                 [[maybe_unused]] const StoreOptions& given) {
#if POSTRIDER_REGISTRY_POSTGRES
  PostgresOptions options;
  options.conninfo = url;
  options.names = given.names;
  options.conninfo_source = given.url_source;
  options.pool = given.pool;
  Backend backend{redacted(url),
                  [options] { return make_postgres_store(options); },
                  [options] { return make_postgres_target_store(options); },
                  std::bind_front(adopt_postgres_table, options),
                  [options] { return make_postgres_migrator(options); },
                  [options] { return make_postgres_operations(options); },
                  [options] { return make_postgres_inbox_operations(options); },
                  [options] { return make_postgres_purger(options); },
                  [options] { return make_postgres_doctor(options); },
                  [options] { return make_postgres_table_reader(options); },
                  [options] { return make_postgres_saga_store(options); },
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
  return backend;
#else
  return Backend{};
#endif
}

Result<Backend> mariadb_backend([[maybe_unused]] const std::string& url,
                                const StoreOptions& given) {
  if (!given.names.schema.empty()) {
    return unusable(
        "MariaDB calls a schema a database, and so does MySQL: name it in the URL. Leave 'schema' "
        "out, or set 'prefix' instead.");
  }
#if POSTRIDER_REGISTRY_MARIADB
  MariadbOptions options;
  options.url = url;
  options.names = given.names;
  options.url_source = given.url_source;
  options.pool = given.pool;
  Backend backend{redacted(url),
                  [options] { return make_mariadb_store(options); },
                  [options] { return make_mariadb_target_store(options); },
                  /*adopt=*/nullptr,
                  [options] { return make_mariadb_migrator(options); },
                  [options] { return make_mariadb_operations(options); },
                  [options] { return make_mariadb_inbox_operations(options); },
                  [options] { return make_mariadb_purger(options); },
                  [options] { return make_mariadb_doctor(options); },
                  [options] { return make_mariadb_table_reader(options); },
                  [options] { return make_mariadb_saga_store(options); },
                  [options] { return make_mariadb_job_store(options); },
                  [options] { return make_mariadb_job_operations(options); },
                  [options] { return make_mariadb_schedule_store(options); }};
  backend.roster = [options] { return make_mariadb_roster(options); };
  backend.migration_scripts = std::bind_front(mariadb_migration_scripts, options);
  backend.pool = given.pool;
  return backend;
#else
  return Backend{};
#endif
}

template <class Made, class Options>
struct Scheme {
  std::string_view name;
  std::string_view form;    // for the list in messages; empty: not listed
  std::string_view option;  // the CMake option that leaves it out
  bool built;
  Result<Made> (*make)(const std::string& url, const Options& options);
};

constexpr std::array stores{
    Scheme<Backend, StoreOptions>{"sqlite", "sqlite:PATH", "POSTRIDER_WITH_SQLITE",
                                  POSTRIDER_REGISTRY_SQLITE, sqlite_backend},
    Scheme<Backend, StoreOptions>{"postgresql", "postgresql://…", "POSTRIDER_WITH_POSTGRES",
                                  POSTRIDER_REGISTRY_POSTGRES, postgres_backend},
    Scheme<Backend, StoreOptions>{"postgres", "postgres://…", "POSTRIDER_WITH_POSTGRES",
                                  POSTRIDER_REGISTRY_POSTGRES, postgres_backend},
    Scheme<Backend, StoreOptions>{"mariadb", "mariadb://…", "POSTRIDER_WITH_MARIADB",
                                  POSTRIDER_REGISTRY_MARIADB, mariadb_backend},
};

/// Lists the schemes of one kind of factory in all declarations.
template <class Made, class Options>
std::vector<Scheme<Made, Options>> schemes_of(Factory<Made, Options> Declaration::*kind) {
  std::vector<Scheme<Made, Options>> table;
  for (const auto& declaration : declarations()) {
    const auto& factory = declaration.*kind;
    for (const auto& scheme : factory.schemes) {
      table.push_back({scheme.name, scheme.example, declaration.build_option,
                       factory.make != nullptr, factory.make});
    }
  }
  return table;
}

const Declaration* declaration_for(std::string_view url) {
  const auto name = url.substr(0, url.find(':'));
  for (const auto& declaration : declarations()) {
    if (std::ranges::count(declaration.destination.schemes, name, &UrlScheme::name) > 0) {
      return &declaration;
    }
  }
  return nullptr;
}

template <class Table>
Error unknown_scheme(std::string_view kind, std::string_view scheme, const Table& table) {
  std::vector<std::string_view> forms;
  for (const auto& known : table) {
    if (!known.form.empty()) forms.push_back(known.form);
  }
  // Only the scheme is shown: what follows it may hold a password in a form nobody can tell.
  return unusable(fmt::format("'{}:' is not a known {}. Write one of {}.", scheme, kind,
                              fmt::join(forms, ", ")));
}

template <class Table, class Options>
auto make(std::string_view kind, const Table& table, const std::string& url, const Options& options)
    -> decltype(table.front().make(url, options)) {
  const auto colon = url.find(':');
  if (colon == std::string::npos) {
    return unusable(
        fmt::format("a {} is given as a URL with a scheme, such as {}.", kind, table.front().form));
  }
  const auto scheme = std::string_view(url).substr(0, colon);
  for (const auto& known : table) {
    if (known.name != scheme) continue;
    if (known.built) return known.make(url, options);
    return Error{ErrorCode::unsupported, Disposition::stop,
                 fmt::format("this postrider was built without {}:. Install a build that has it, "
                             "or build with {}=ON.",
                             scheme, known.option),
                 "registry", ""};
  }
  return unknown_scheme(kind, scheme, table);
}

}  // namespace

Result<Backend> open_backend(const std::string& url, const SchemaNames& names,
                             const std::function<std::string()>& current_url,
                             std::shared_ptr<ConnectionPool> pool) {
  const auto login = store_login(url, current_url);
  if (!login) return login.error();
  return make("store", stores, login->url, StoreOptions{names, login->url_source, std::move(pool)});
}

Result<Destination> find_destination(const std::string& url, const DestinationOptions& options) {
  auto found = make("destination", schemes_of(&Declaration::destination), url, options);
  if (!found || options.secret_files.empty()) return found;
  const auto remake = [options]() -> Result<std::unique_ptr<Publisher>> {
    auto now = options.reread();
    if (!now) return now.error();
    auto changed = options;
    changed.values = std::move(now->second);
    const auto next =
        make("destination", schemes_of(&Declaration::destination), now->first, changed);
    if (!next) return next.error();
    return next->publisher();
  };
  found->publisher = [first = std::move(found->publisher), files = options.secret_files, remake] {
    return with_rotation(first(), files, remake);
  };
  return found;
}

std::vector<config::KeySpec> destination_keys() {
  std::vector<config::KeySpec> keys;
  for (const auto& declaration : declarations())
    keys.insert(keys.end(), declaration.keys.begin(), declaration.keys.end());
  return keys;
}

std::string section_of_destination(std::string_view url) {
  const auto* const declaration = declaration_for(url);
  if (declaration == nullptr || declaration->keys.empty()) return {};
  return declaration->keys.front().section;
}

Route route_defaults(std::string_view url) {
  const auto* const declaration = declaration_for(url);
  return declaration == nullptr ? Route() : declaration->route_defaults;
}

Result<ConsumerSource> find_consumer(const std::string& url, const ConsumerOptions& options) {
  return make("broker", schemes_of(&Declaration::consumer), url, options);
}

Result<Source> find_source(const std::string& url, const SourceOptions& options) {
  return make("task source", schemes_of(&Declaration::task_source), url, options);
}

}  // namespace postrider::registry
