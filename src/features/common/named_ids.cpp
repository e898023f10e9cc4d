#include "features/common/named_ids.hpp"

#include <algorithm>
#include <cstddef>

#include <fmt/format.h>

#include "base/chunks.hpp"
#include "cli/given.hpp"
#include "store/common/list_parameters.hpp"
#include "tables/tables.hpp"

namespace postrider::cli {

Result<void> check_ids_exist(const runtime::Session& session, const std::vector<std::string>& ids,
                             std::string_view list_command) {
  constexpr std::size_t max_ids_per_statement = 1000;
  std::vector<std::string> parsed;
  parsed.reserve(ids.size());
  for (const auto& given : ids)
    parsed.push_back(POSTRIDER_TRY(id_of(given, "a job")).to_string());
  auto tables = tables_of(session);
  for (const auto chunk : chunks_of(parsed, max_ids_per_statement)) {
    const auto known =
        POSTRIDER_TRY(tables.values<std::string>("job_known_ids", {store::id_list(chunk)}));
    const auto unknown = std::ranges::find_if_not(
        chunk, [&](const std::string& id) { return std::ranges::contains(known, id); });
    if (unknown == chunk.end()) continue;
    return bad_input(
        fmt::format("the id {} is unknown, so nothing was changed. Use the ids that "
                    "`postrider {}` shows, not the ids of events.",
                    *unknown, list_command));
  }
  return {};
}

}  // namespace postrider::cli
