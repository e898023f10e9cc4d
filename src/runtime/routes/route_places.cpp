// Reads the places, and discards from them. place_moves.cpp has the other changes.
#include "runtime/routes/route_places.hpp"

#include <bit>
#include <utility>

#include <fmt/format.h>

#include <postrider/job_operations.hpp>

#include "store/common/event_row.hpp"
#include "values/owed_deliveries.hpp"

namespace postrider::runtime {
namespace {

/// Names the owed events above a number: the row of the next one, and its bits from there on.
struct OwedAfter {
  explicit OwedAfter(std::int64_t after_seq)
      : first_seq(after_seq + 1 - (after_seq + 1) % seqs_per_owed_row),
        earlier_bits((std::uint64_t{1} << static_cast<unsigned>(after_seq + 1 - first_seq)) - 1) {}

  [[nodiscard]] std::uint64_t of(std::int64_t row, std::uint64_t bits) const {
    return row == first_seq ? bits & ~earlier_bits : bits;
  }

  std::int64_t first_seq;
  std::uint64_t earlier_bits;
};

std::int64_t last_seq_in(std::int64_t first_seq, std::uint64_t bits) {
  return first_seq + 63 - std::countl_zero(bits);
}

auto read_owed_rows(Tables& tables, const std::string& place, const OwedAfter& after) {
  return tables.select<std::int64_t, std::uint64_t>(
      "places_rows", {{":route", place}, {":first_seq", after.first_seq}});
}

// Finished jobs lie between the open ones, so a page also ends after a range of numbers.
Result<core::TransferPage> list_deliveries(Tables& tables, const Transfer& transfer) {
  constexpr std::int64_t max_searched_events = 20'000;
  const SqlParameter after{":after", transfer.after_seq};
  const auto range =
      POSTRIDER_TRY(tables.select<std::int64_t, std::int64_t>("places_delivery_range", {after}));
  const auto end = std::get<0>(range.at(0)) + max_searched_events;
  const auto rows = POSTRIDER_TRY(tables.select<std::int64_t, std::string>(
      "places_deliveries", {{":route", transfer.from}, after, {":last", end}}));
  core::TransferPage page;
  for (const auto& [seq, kind] : rows)
    page.events.push_back({.seq = seq, .event = nullptr, .is_job = kind == "job"});
  if (rows.size() < max_page_events) page.searched_up_to = end;
  page.has_more = rows.size() == max_page_events || std::get<1>(range.at(0)) > end;
  return page;
}

Result<core::TransferPage> list_waiting(Tables& tables, const Transfer& transfer) {
  if (transfer.reads_deliveries) return list_deliveries(tables, transfer);
  core::TransferPage page;
  const OwedAfter after(transfer.after_seq);
  const auto rows = POSTRIDER_TRY(read_owed_rows(tables, transfer.from, after));
  for (const auto& [first_seq, bits] : rows) {
    if (page.events.size() >= max_page_events) break;
    for (auto left = after.of(first_seq, bits); left != 0; left &= left - 1)
      page.events.push_back({first_seq + std::countr_zero(left), nullptr});
  }
  page.has_more = rows.size() == max_page_events || page.events.size() >= max_page_events;
  return page;
}

std::vector<SqlParameters> seqs_of_page(const core::TransferPage& page) {
  std::vector<SqlParameters> each;
  each.reserve(page.events.size());
  for (const auto& waiting : page.events)
    each.push_back({{":seq", waiting.seq}});
  return each;
}

void cut_page(core::TransferPage& page, std::size_t events) {
  if (page.events.size() <= events) return;
  page.events.resize(events);
  page.has_more = true;
  page.searched_up_to = 0;
}

Result<void> cut_page_by_bytes(Tables& tables, core::TransferPage& page) {
  const auto sizes =
      POSTRIDER_TRY(tables.run_each("places_event_size", seqs_of_page(page), {SqlType::integer}));
  std::size_t bytes = 0;
  std::size_t kept = 0;
  for (; kept < sizes.size() && bytes < max_page_bytes; ++kept) {
    for (const auto& row : sizes[kept].rows)
      bytes += static_cast<std::size_t>(std::get<std::int64_t>(row.at(0)));
  }
  cut_page(page, kept);
  return {};
}

struct WaitingRow {
  store::EventRow event;
  std::string owed_to;
};

auto waiting_columns(WaitingRow& row) {
  auto& event = row.event;
  return std::tie(event.seq, event.id, event.aggregate_type, event.aggregate_id, event.type,
                  event.headers, event.created_at, event.available_at, row.owed_to);
}

Result<core::TransferPage> read_event_range(Tables& tables, bool routed, std::int64_t after_seq,
                                            std::int64_t last_seq) {
  const SqlParameter after{":after", after_seq};
  const auto sizes = POSTRIDER_TRY(
      tables.select<std::int64_t, std::size_t>("backfill_sizes", {after, {":last", last_seq}}));
  core::TransferPage page{.events = {}, .searched_up_to = last_seq};
  std::size_t bytes = 0;
  for (const auto& [seq, size] : sizes) {
    page.searched_up_to = seq;
    bytes += size;
    if (bytes >= max_page_bytes) break;
  }
  page.has_more = page.searched_up_to < last_seq;
  const SqlParameters range{
      after, {":last", page.searched_up_to}, {":routed", std::int64_t{routed ? 1 : 0}}};
  auto rows = POSTRIDER_TRY(tables.select("backfill_events", range, waiting_columns));
  for (auto& row : rows) {
    auto read = store::read_event(std::move(row.event));
    const auto seq = read.event->seq.value();
    if (page.events.empty() || page.events.back().seq != seq)
      page.events.push_back({seq, std::move(read.event), std::move(read.malformed)});
    if (!row.owed_to.empty()) page.events.back().owed_to.insert(row.owed_to);
  }
  std::erase_if(page.events,
                [](const auto& each) { return each.owed_to.contains(std::string(enqueue_route)); });
  return page;
}

/// The role `monitor` may make a plan, but may not read the types of events.
Result<EventCounts> without_counts(const Error& error) {
  if (is_table_unavailable(error)) return EventCounts();
  return error;
}

Result<EventCounts> count_in_range(Tables& tables, const std::vector<Route>& routes,
                                   std::int64_t after_seq, std::int64_t last_seq) {
  constexpr int max_counted_pages = 25;
  EventCounts counts;
  for (int pages = 0; after_seq < last_seq && !routes.empty(); ++pages) {
    counts.is_partial = pages == max_counted_pages;
    if (counts.is_partial) break;
    const auto page = read_event_range(tables, false, after_seq, last_seq);
    if (!page) return without_counts(page.error());
    for (const auto& route : routes) {
      for (const auto& each : page->events) {
        if (each.owed_to.contains(route.name) || !core::asks_for(route, each)) continue;
        ++counts.by_route[route.name].events;
        auto& first = counts.by_route[route.name].first;
        if (!first) first = each.event;
      }
    }
    after_seq = page->searched_up_to;
  }
  return counts;
}

}  // namespace

std::int64_t EventCounts::of(const std::string& route) const {
  return by_route.contains(route) ? by_route.at(route).events : 0;
}

std::string EventCounts::text_of(const std::string& route) const {
  return fmt::format("{}{} event{}", is_partial ? "at least " : "", of(route),
                     of(route) == 1 ? "" : "s");
}

Result<EventCounts> count_unread(Tables& tables, const std::vector<Route>& routes,
                                 std::int64_t last_seq) {
  const auto first = tables.first<std::int64_t>("registry_first_unrouted");
  if (!first) return without_counts(first.error());
  return count_in_range(tables, routes, first->value_or(last_seq + 1) - 1, last_seq);
}

Result<std::vector<std::string>> unserved_routes(Tables& tables) {
  return tables.values<std::string>("places_unserved");
}

Result<std::map<std::string, std::int64_t>> last_owed_events(Tables& tables) {
  const auto rows =
      POSTRIDER_TRY(tables.select<std::string, std::int64_t, std::uint64_t>("places_last_rows"));
  std::map<std::string, std::int64_t> last;
  for (const auto& [place, first_seq, bits] : rows)
    last[place] = last_seq_in(first_seq, bits);
  return last;
}

Result<OwedExtent> owed_extent(Tables& tables, const std::string& place, std::int64_t after_seq) {
  OwedExtent extent;
  for (OwedAfter after(after_seq);; after = OwedAfter(extent.last_seq)) {
    const auto rows = POSTRIDER_TRY(read_owed_rows(tables, place, after));
    for (const auto& [first_seq, all_bits] : rows) {
      const auto bits = after.of(first_seq, all_bits);
      if (bits == 0) continue;
      if (extent.events == 0) extent.first_seq = first_seq + std::countr_zero(bits);
      extent.events += std::popcount(bits);
      extent.last_seq = last_seq_in(first_seq, bits);
    }
    if (rows.size() < max_page_events) return extent;
  }
}

Result<std::int64_t> discard_owed(Tables& tables, const std::string& place, std::int64_t after_seq,
                                  const Operator& who) {
  const auto [events, first, last] = POSTRIDER_TRY(owed_extent(tables, place, after_seq));
  if (events == 0) return std::int64_t{0};
  const OwedAfter after(after_seq);
  const SqlParameter name{":route", place};
  const SqlParameter row{":first_seq", after.first_seq};
  const SqlParameter kept{":kept", static_cast<std::int64_t>(after.earlier_bits)};
  POSTRIDER_TRY(tables.execute_queued("places_clear", {name, row, kept}));
  POSTRIDER_TRY(tables.execute_queued("places_delete_empty", {name, row}));
  POSTRIDER_TRY(tables.execute_queued("places_delete_later", {name, row}));
  POSTRIDER_TRY(
      tables.execute("places_note_gap", {name, {":first_seq", first}, {":last_seq", last}}));
  POSTRIDER_TRY(tables.execute("partitions_bump"));
  POSTRIDER_TRY(tables.audit(who, "route_discard", place,
                             fmt::format("{} events, from seq {} to {}", events, first, last)));
  return std::int64_t{events};
}

Result<std::int64_t> discard_deliveries(Tables& tables, const std::string& place,
                                        const core::TransferPage& page) {
  if (page.events.empty()) return std::int64_t{0};
  return tables.execute("places_discard_deliveries", {{":route", place},
                                                      {":first_seq", page.events.front().seq},
                                                      {":last_seq", page.events.back().seq}});
}

Result<core::TransferPage> read_waiting_events(Tables& tables, const Transfer& transfer,
                                               std::size_t max_events) {
  if (const auto* const backfill = transfer.as<transfer::Backfill>())
    return read_event_range(tables, true, transfer.after_seq, backfill->last_seq);
  auto page = POSTRIDER_TRY(list_waiting(tables, transfer));
  if (page.events.empty()) return page;
  cut_page(page, max_events);
  POSTRIDER_TRY(cut_page_by_bytes(tables, page));
  auto rows =
      POSTRIDER_TRY(tables.select_each("places_event", seqs_of_page(page), waiting_columns));
  auto waiting = page.events.begin();
  for (auto& row : rows) {
    auto read = store::read_event(std::move(row.event));
    while (waiting->seq != read.event->seq.value())
      ++waiting;
    if (!row.owed_to.empty()) waiting->owed_to.insert(row.owed_to);
    if (!transfer.reads_deliveries && row.owed_to != transfer.from) continue;
    waiting->event = std::move(read.event);
    waiting->malformed = std::move(read.malformed);
  }
  return page;
}

}  // namespace postrider::runtime
