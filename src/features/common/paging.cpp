#include "features/common/paging.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/command.hpp"
#include "cli/json_text.hpp"
#include "cli/table.hpp"

namespace postrider::cli {

void add_paging(Command list, Paging& chosen) {
  constexpr std::int64_t max_skipped_rows = 10'000'000;
  list.option("--after", "CURSOR", chosen.after,
              "Continue after this position, which the previous page printed")
      .between({0, max_skipped_rows});
  add_page_flag(list, chosen.page);
}

void add_page_flag(Command list, bool& page) {
  list.flag("--page", page, "With --format json, print an object that includes the next cursor");
}

std::string page_json(const char* name, const nlohmann::ordered_json& rows, const std::string& next,
                      bool page) {
  return page ? printed({{name, rows}, {"next", next_json(next)}}) : printed(rows);
}

nlohmann::ordered_json next_json(const std::string& next) {
  return next.empty() ? nlohmann::ordered_json() : nlohmann::ordered_json(next);
}

void note_next_page(const std::string& next, Console& console) {
  if (next.empty()) return;
  console.note(fmt::format("For the next page, use --after {}.\n", harmless(next)));
}

}  // namespace postrider::cli
