#pragma once
/// \file
/// The options --after and --page of lists that are paged by counting rows. Such a list may repeat
/// or skip a row if rows are added or deleted between two pages.

#include <algorithm>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "cli/console.hpp"
#include "cli/options.hpp"

namespace postrider::cli {

class Command;

struct Paging {
  std::int64_t after = 0;  ///< the number of rows on earlier pages
  bool page = false;

  /// Returns the size of a page of `schedule list` or `queue list`. Released scripts read the
  /// whole JSON array from the command line, so that is cut only on request.
  [[nodiscard]] std::int64_t size(std::optional<std::int64_t> limit, bool json,
                                  const Invocation& call) const {
    const bool is_whole = json && !page && call.api_caller.empty();
    return limit.value_or(is_whole ? std::numeric_limits<std::int32_t>::max() : 1000);
  }

  /// How many rows to read from the start: the earlier pages, this one, and one more.
  [[nodiscard]] std::int64_t rows_needed(std::int64_t limit) const { return after + limit + 1; }

  /// Reduces `rows`, which begin with the first page, to this page. Returns the cursor of the next
  /// page, or an empty string.
  template <class Row>
  std::string cut(std::vector<Row>& rows, std::int64_t limit) const {
    rows.erase(rows.begin(), rows.begin() + std::min<std::int64_t>(after, std::ssize(rows)));
    if (std::ssize(rows) <= limit) return {};
    rows.erase(rows.begin() + limit, rows.end());
    return std::to_string(after + limit);
  }
};

void add_paging(Command list, Paging& chosen);
/// Adds only --page, for a list with a cursor of its own.
void add_page_flag(Command list, bool& page);

/// Returns the array `rows`, or with `page` the object {NAME: rows, "next": …}.
[[nodiscard]] std::string page_json(const char* name, const nlohmann::ordered_json& rows,
                                    const std::string& next, bool page);
/// A string, or null if there is no next page.
[[nodiscard]] nlohmann::ordered_json next_json(const std::string& next);
/// Says how to get the next page, if there is one.
void note_next_page(const std::string& next, Console& console);

}  // namespace postrider::cli
