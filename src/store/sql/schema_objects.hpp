#pragma once
/// \file
/// Compares the objects that the migrations create with those of a database, so
/// that a migrator neither changes an object of the application nor creates one of its own twice.
///
/// All scripts here still have their `{schema}` and `{prefix}` placeholders.

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/result.hpp>

namespace postrider::store {

class SchemaObjects {
 public:
  template <class Migrations>
  SchemaObjects(const Migrations& migrations, std::string prefix) : prefix_(std::move(prefix)) {
    for (const auto& migration : migrations)
      read_script(migration.number, migration.up);
  }

  /// Returns the parameter of the statement `schema_objects`: all names, separated by commas.
  [[nodiscard]] std::string names() const;

  /// Takes a row of `schema_objects`. `kind` is "table", "view" with its definition as `detail`,
  /// "sequence", "column" with its name as `detail`, "index" or "trigger" with its table as
  /// `detail`, "function" with its body as `detail`, or any other kind of object.
  void add_existing(const std::string& name, const std::string& kind, const std::string& detail);

  /// Whether none of the names is in use, apart from the table that records the steps.
  [[nodiscard]] bool is_empty() const;

  /// Checks the names of all steps up to `target` that are not `applied`.
  ///
  /// Errors: `config_invalid`, naming the application's objects that are in the way.
  [[nodiscard]] Result<void> check_names(const std::map<int, std::string>& applied,
                                         std::optional<int> target, std::string_view origin) const;

  /// Whether everything that `step` creates exists already, as after a restore of a schema-only
  /// dump. It is false for a step that only alters objects.
  [[nodiscard]] bool has_objects_of(int step) const;

  /// Whether the application has an object with the name of the optional view `outbox`.
  [[nodiscard]] bool view_name_is_taken() const;

  /// Returns the script of `step` without the statements about a view `outbox` that is not ours.
  /// It takes over the functions, sequence and view that a tool left when it dropped our tables.
  /// Requires: `check_names` has passed.
  [[nodiscard]] std::string up_script(int step, std::string_view sql) const;
  /// Does the same, and also leaves out the DROP of every other object that is not ours.
  [[nodiscard]] std::string down_script(std::string_view sql) const;

  /// Returns the statements that drop what the steps up to `last_step` create, if it exists and
  /// does not belong to the application. None of them cascades.
  [[nodiscard]] std::string drop_script(int last_step, bool has_drop_sequence) const;

 private:
  struct Object {
    std::string kind;
    std::set<std::string> columns;
    std::string definition;
    int step = 0;  // the first one that creates it
  };
  struct Droppable {
    std::string kind;
    std::string name;
    int step = 0;
    std::string arguments = {};  // of a function, in parentheses
    bool needs_a_table = false;  // Such a function must be dropped before the tables.
  };
  enum class Owner { nobody, postrider, application };

  void read_script(int step, std::string_view sql);
  [[nodiscard]] Owner owner_of(const std::string& name) const;
  /// Returns the kind of the application's object that has the name of one of `created_parts_`.
  [[nodiscard]] std::optional<std::string> clash_with(const std::string& name,
                                                      const Object& part) const;

  std::string prefix_;
  std::map<std::string, Object> created_;        // by name without the prefix
  std::vector<Droppable> in_order_;              // the same and the functions, as they are created
  std::map<std::string, Object> existing_;       // by full name
  std::map<std::string, Object> created_parts_;  // indexes, triggers and functions
  // Triggers and functions do not share their names with tables. A trigger has its table as value.
  std::map<std::string, std::string> existing_triggers_;
  std::multimap<std::string, std::string> existing_functions_;  // with their bodies
  std::multimap<std::string, std::string> created_functions_;   // with each body that they have had
};

/// Returns `sql` without the statements about the view `outbox`.
[[nodiscard]] std::string without_outbox_view(std::string_view sql);

/// Returns the INSERT statements of `sql`. A schema-only dump lacks their rows.
[[nodiscard]] std::string inserts_of(std::string_view sql);

/// Returns a step's `sql` with the statement that records it in `postrider_schema`. The first step
/// begins with `create_bookkeeping`.
[[nodiscard]] std::string with_bookkeeping(int step, std::string_view name, std::string_view sql,
                                           std::string_view create_bookkeeping);

}  // namespace postrider::store
