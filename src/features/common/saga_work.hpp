#pragma once
/// \file
/// Recognises the jobs and timers without which a saga would wait for ever.

#include <optional>
#include <string>
#include <string_view>

#include "tables/tables.hpp"

namespace postrider::cli {

/// Returns the id of the unfinished saga that this event drives, if there is one. `name` is that of
/// its job, or its type.
[[nodiscard]] Result<std::optional<std::string>> unfinished_saga_of(Tables& tables,
                                                                    std::string_view name,
                                                                    Seq event_seq);

/// Errors: `invalid_argument` with advice if there is such a saga, and those of the database.
[[nodiscard]] Result<void> check_no_saga_needs(Tables& tables, std::string_view name,
                                               Seq event_seq);

}  // namespace postrider::cli
