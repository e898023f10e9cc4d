#pragma once
/// \file
/// What an adoption would do with the rows that the table has, and what speaks against it.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "runtime/adoption/row_event.hpp"
#include "store/adoption/plan.hpp"

namespace postrider::adoption {

struct AdoptionPreview {
  std::int64_t rows_to_send = 0;
  std::int64_t rows_left_alone = 0;
  /// The next row that will be sent, or if there is none, another row as an example.
  std::optional<RowEvent> example;
  std::string order;               ///< the order that the adoption keeps, as a sentence
  std::vector<std::string> notes;  ///< what is good to know
  /// Reasons to go on only if the operator agrees. Each says what to do instead.
  std::vector<std::string> concerns;
  std::vector<std::string> index_statements;  ///< for the index that the table lacks

  /// Adds a concern, or only a note if the table is adopted already. What the operator has accepted
  /// once does not stop a deployment that repeats the command.
  void object_once(const AdoptionPlan& plan, std::string text);
};

/// Why the rows of one aggregate may change places, and what to do. Nothing if they cannot.
[[nodiscard]] std::optional<std::string> order_problem(const AdoptedTable& table);

/// Changes nothing. Requires: a statement that fails leaves `session` usable.
[[nodiscard]] Result<AdoptionPreview> preview_adoption(Tables& tables,
                                                       const AdoptionRequest& request,
                                                       const AdoptionPlan& plan);

}  // namespace postrider::adoption
