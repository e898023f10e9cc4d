#pragma once
/// \file
/// Creating and migrating a database on a server costs more than most tests, so the tests of one
/// process share a database, which is put back into its migrated state for each of them.

#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace postrider::testing {

/// A database in the state that the migrations leave, for as long as this object lives.
///
/// `Database` is `PostgresDatabase` or `MariadbDatabase`. Thread safety: one thread.
template <class Database>
class ReusedDatabase {
 public:
  using Options = typename Database::Options;

  /// Databases are told apart by the names and the number of partitions in `options`.
  explicit ReusedDatabase(const Options& options = {})
      : key_(options.names.schema + "." + options.names.prefix + "." +
             std::to_string(options.partitions)) {
    if (auto found = any_kept ? idle().extract(key_) : typename Pool::node_type()) {
      kept_ = std::move(found.mapped());
      kept_.database->end_sessions();
      kept_.database->replace_rows(kept_.inserts);
    } else {
      kept_.database = std::make_unique<Database>(options);
      kept_.inserts = kept_.database->rows_as_inserts();
    }
  }
  ~ReusedDatabase() {
    if (is_spoiled_) return;
    idle().emplace(key_, std::move(kept_));
    any_kept = true;
  }
  ReusedDatabase(const ReusedDatabase&) = delete;
  ReusedDatabase& operator=(const ReusedDatabase&) = delete;

  [[nodiscard]] const Database& operator*() const { return *kept_.database; }
  /// Call this before changing more than rows. The next test then gets a new database.
  void spoil() { is_spoiled_ = true; }

 private:
  struct Kept {
    std::unique_ptr<Database> database;
    std::vector<std::string> inserts;
  };
  using Pool = std::map<std::string, Kept>;

  /// First called after a database exists, so that at exit the pool ends before the server.
  static Pool& idle() {
    static Pool pool;
    return pool;
  }

  static inline bool any_kept = false;
  std::string key_;
  Kept kept_;
  bool is_spoiled_ = false;
};

}  // namespace postrider::testing
