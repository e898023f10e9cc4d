#include "features/common/named_ids.hpp"

#include <cstddef>

#include <fmt/format.h>

#include "cli/given.hpp"
#include "tables/tables.hpp"

namespace postrider::cli {

Result<void> check_ids_exist(const runtime::Session& session, const std::vector<std::string>& ids,
                             std::string_view list_command) {
  if (ids.empty()) return {};
  auto tables = tables_of(session);
  std::vector<SqlCall> calls;
  calls.reserve(ids.size());
  for (const auto& given : ids) {
    const auto id = POSTRIDER_TRY(id_of(given, "a job"));
    calls.push_back(tables.call("deliveries_state", {{":id", id.to_string()}},
                                {SqlType::text, SqlType::text, SqlType::time}));
  }
  const auto answers = POSTRIDER_TRY(tables.run_all(calls));
  for (std::size_t i = 0; i < ids.size(); ++i) {
    if (!answers[i].rows.empty()) continue;
    return bad_input(
        fmt::format("the id {} is unknown, so nothing was changed. Use the ids that "
                    "`postrider {}` shows, not the ids of events.",
                    ids[i], list_command));
  }
  return {};
}

}  // namespace postrider::cli
