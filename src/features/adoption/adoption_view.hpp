#pragma once
/// \file
/// What `migrate --adopt` prints.

#include <string>
#include <vector>

#include "features/adoption/preview.hpp"

namespace postrider::cli {

/// The columns, the next event, the number of rows and their order.
[[nodiscard]] std::string adoption_preview_text(const adoption::AdoptionPlan& plan,
                                                const adoption::AdoptionPreview& preview);
[[nodiscard]] std::string adoption_result_text(const adoption::AdoptionPlan& plan);
/// The index that the table lacks, or an empty string.
[[nodiscard]] std::string adoption_index_text(const adoption::AdoptionPreview& preview);
/// The statements as a script for the database's shell.
[[nodiscard]] std::string adoption_script(SqlDialect dialect,
                                          const std::vector<std::string>& statements);

}  // namespace postrider::cli
