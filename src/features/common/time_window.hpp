#pragma once
/// \file
/// The options --since and --until of the commands that list things.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <postrider/delivery.hpp>

#include "tables/event_filter.hpp"
#include "tables/tables.hpp"

namespace postrider::cli {

/// Each string is a time, a duration before the database's present time, or empty. `until`
/// includes all of the second, or of the fraction, that it names.
[[nodiscard]] Result<inspect::TimeWindow> time_window_of(const std::string& since,
                                                         const std::string& until, Tables& tables);

/// Returns when a delivery finished, or else was dispatched, or else is due.
[[nodiscard]] inline Timestamp listed_time(const Delivery& delivery) {
  return delivery.finished_at.value_or(delivery.dispatched_at.value_or(delivery.available_at));
}

/// Reads pages of deliveries or jobs with `fetch(filter)`, and keeps the `rows` in `window`. It
/// stops at `filter.limit` rows, or after a few seconds with the `next` at which to continue.
template <class Page, class Row, class Filter, class Fetch>
Result<Page> page_in_window(const inspect::TimeWindow& window, std::vector<Row> Page::*rows,
                            Filter filter, Fetch fetch) {
  if (window.is_open()) return fetch(filter);
  const auto deadline = Deadline::after(std::chrono::seconds(10));
  const auto wanted = std::exchange(filter.limit, std::max<std::size_t>(filter.limit, 1000));
  Page found;
  auto& kept = found.*rows;
  do {
    auto page = fetch(filter);
    if (!page) return page;
    for (auto& row : (*page).*rows) {
      if (!window.contains(listed_time(row.delivery))) continue;
      if (kept.size() == wanted) {
        found.next = kept.back().delivery.id;
        return found;
      }
      kept.push_back(std::move(row));
    }
    found.next = filter.after = page->next;
  } while (found.next && kept.size() < wanted && !deadline.passed());
  return found;
}

template <class Row>
struct NumberedPage {
  std::vector<Row> rows;
  std::optional<std::int64_t> next;  ///< The id after which to continue, if there may be more.
};

/// Does the same for a list that is paged by the rows' numeric `id`, with `fetch(after, limit)`. It
/// keeps the rows for which `matches(row)` is true, and reads larger pages if `is_filtered`.
template <class Row, class Matches, class Fetch>
Result<NumberedPage<Row>> numbered_page(std::int64_t after, std::size_t limit, bool is_filtered,
                                        Matches matches, Fetch fetch) {
  const auto deadline = Deadline::after(std::chrono::seconds(10));
  const auto step = is_filtered ? std::max<std::size_t>(limit, 1000) : limit;
  NumberedPage<Row> found{{}, after};
  while (found.next && !deadline.passed()) {
    auto rows = fetch(*found.next, step);
    if (!rows) return rows.error();
    for (auto& row : *rows) {
      found.next = row.id;
      if (matches(row)) found.rows.push_back(std::move(row));
      if (found.rows.size() == limit) return found;
    }
    if (rows->size() < step) found.next.reset();
  }
  return found;
}

}  // namespace postrider::cli
