#pragma once
/// \file
/// The `Migrator` of every SQL database. A store supplies what differs: how two migrators are kept
/// apart, whether a step is a transaction, and how a script is run.

#include <functional>
#include <limits>
#include <optional>
#include <string>

#include "store/sql/migration_scripts.hpp"
#include "store/sql/schema.hpp"
#include "store/sql/schema_objects.hpp"

namespace postrider::store {

/// The SQL of one step, with its placeholders.
struct StepScripts {
  std::string up, down;
};

class SqlMigrator : public Migrator {
 public:
  /// The connection is not used before the first call, so it may be a member of the derived class.
  explicit SqlMigrator(Connection* connection) : database_(connection) {}

  Result<std::vector<MigrationStep>> steps(Deadline deadline) final;
  Result<std::vector<int>> up(std::optional<int> target, Deadline deadline) final;
  Result<std::vector<std::string>> data_at_risk(int target, Deadline deadline) final;
  Result<std::vector<int>> down(int target, bool even_with_rows, Deadline deadline) final;

 private:
  /// Reads the steps without creating anything. `not_found` means that there is no database yet.
  virtual Result<AppliedSteps> read_steps(Deadline deadline) = 0;
  /// Returns the step as the connected server runs it.
  [[nodiscard]] virtual StepScripts scripts_for(const Migration& step) const {
    return {std::string(step.up), std::string(step.down)};
  }
  /// Fills in the placeholders of a script.
  [[nodiscard]] virtual std::string render(std::string_view sql) const = 0;
  /// Runs all steps of a call. A database without transactional DDL takes its lock here.
  virtual Result<void> around_all(Deadline /*deadline*/, const Work& work) { return work(); }
  /// Runs one step. A database with transactional DDL begins its transaction here.
  virtual Result<void> around_step(Deadline /*deadline*/, const Work& work) { return work(); }
  /// Runs at the beginning of each step up, also of one that turns out to be applied.
  virtual Result<void> prepare_up() { return {}; }
  /// Creates the objects of a step, which `objects` may show to exist already.
  virtual Result<void> run_up(const Migration& step, const SchemaObjects& objects,
                              const std::string& doing) = 0;
  /// `sql` still has its placeholders.
  virtual Result<void> run_script(std::string_view sql, const std::string& doing) = 0;

  [[nodiscard]] Result<void> check_target(std::optional<int> target) const;
  [[nodiscard]] Result<void> check_rollback_target(int target) const;
  /// Repairs tables that have been copied or renamed. Requires: the connection is ready.
  Result<void> relocate(Deadline deadline);
  /// Restores the rows and the objects that follow from the migrations.
  Result<void> repair(Deadline deadline);
  Result<AppliedSteps> known_steps();
  /// These two add the step to `done` unless there was nothing to do. `objects` keeps what the
  /// previous step has found.
  Result<void> apply(const Migration& step, std::optional<int> target,
                     std::optional<SchemaObjects>& objects, std::vector<int>& done);
  Result<void> roll_back(const Migration& step, int target, bool even_with_rows,
                         std::vector<int>& done);
  Result<void> remove_everything(bool even_with_rows, std::vector<int>& done);
  Result<void> check_nothing_lost(const AppliedSteps& applied, int target);

  Connection* database_;
};

/// Looks up the objects that have the names of ours. Requires: the connection is ready.
[[nodiscard]] Result<SchemaObjects> find_objects(Connection& connection);

/// Returns the script that drops all of our objects, and last the record of the steps. It can be
/// repeated after an interruption, and still has its placeholders.
[[nodiscard]] std::string removal_script(const SchemaObjects& objects, Dialect dialect,
                                         bool with_view = true,
                                         int last_step = std::numeric_limits<int>::max());

/// Returns the steps as scripts for other tools. The first begins with `create_bookkeeping`. A
/// step's own SQL goes through `adapt` if that is given, and then the whole script through
/// `render`.
using Rewrite = std::function<std::string(std::string_view)>;
[[nodiscard]] std::vector<MigrationScript> scripts_of(std::span<const Migration> steps,
                                                      bool with_view,
                                                      std::string_view create_bookkeeping,
                                                      const Rewrite& render,
                                                      const Rewrite& adapt = {});

}  // namespace postrider::store
