#include "features/replay/event_reader.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "features/common/event_filter.hpp"
#include "features/common/statements.hpp"
#include "store/common/event_row.hpp"

namespace postrider::replay {
namespace {

using maintenance::nullable;
using maintenance::statement;
using maintenance::text_of;

constexpr std::size_t max_batch_bytes = 8U << 20U;
constexpr std::int64_t scanned_rows_per_event = 10;
constexpr std::int64_t min_scanned_rows = 1000;

std::string take_text(SqlValue& value) {
  auto* text = std::get_if<std::string>(&value);
  return text == nullptr ? std::string() : std::move(*text);
}

store::ReadEvent event_of_row(SqlRow& row) {
  store::EventRow columns;
  columns.seq = std::get<std::int64_t>(row[0]);
  columns.id = take_text(row[1]);
  columns.aggregate_type = nullable<std::string>(row[2]);
  columns.aggregate_id = nullable<std::string>(row[3]);
  columns.aggregate_version = nullable<std::int64_t>(row[4]);
  columns.type = take_text(row[5]);
  columns.payload = take_text(row[std::holds_alternative<std::string>(row[6]) ? 6 : 7]);
  columns.content_type = take_text(row[8]);
  columns.headers = nullable<std::string>(row[9]);
  columns.created_at = nullable<Timestamp>(row[10]);
  columns.available_at = nullable<Timestamp>(row[11]);
  return store::read_event(std::move(columns));
}

}  // namespace

EventReader::EventReader(TableReader& tables, const Route& route, Selection selection,
                         const ArchiveSource& archive, Purpose purpose)
    : tables_(tables), route_(route), selection_(std::move(selection)), purpose_(purpose) {
  if (!selection_.type.empty()) type_filter_.events = {selection_.type};
  if (selection_.with_archive) archive_.emplace(archive);
}

Result<Batch> EventReader::next(std::int64_t after, std::int64_t last, std::size_t max_events,
                                Deadline deadline) {
  if (archive_) {
    const auto ready = archive_->update_index(after);
    if (!ready) return ready.error();
    if (!*ready) return Batch{{}, after};
    last = std::min(last, archive_->batch_end(after, max_events, max_batch_bytes));
  }
  const auto extent = table_batch_end(after, last, max_events, deadline);
  if (!extent) return extent.error();
  auto found = read_rows(after, extent->last_row, deadline);
  if (!found) return found.error();

  Batch batch{{}, extent->end};
  if (archive_) {
    // A purge writes the archive before it deletes. Whatever it has just taken out of the table is
    // therefore in the file by now.
    const auto ready = archive_->update_index(after);
    if (!ready) return ready.error();
    if (!*ready) return Batch{{}, after};
    batch.end = std::min(batch.end, archive_->batch_end(after, max_events, max_batch_bytes));
  }
  for (auto& row : found->rows) {
    if (std::get<std::int64_t>(row[0]) <= batch.end) add_row(row, batch);
  }
  if (archive_) {
    if (auto added = add_archived(after, batch); !added) return added.error();
  }
  return batch;
}

LeftOut EventReader::left_out() const {
  auto counts = left_out_;
  if (archive_) counts.unreadable_lines += archive_->unindexed_lines();
  return counts;
}

std::vector<SqlParameter> EventReader::range(std::int64_t after, std::int64_t last,
                                             const std::vector<SqlParameter>& more) const {
  // The database compares exact types. `is_selected` applies patterns.
  const auto type = selection_.type.ends_with('*') ? std::string() : selection_.type;
  auto all =
      inspect::event_filter(type, selection_.aggregate, {selection_.since, selection_.until}, more);
  all.insert(all.end(), {{":after", after}, {":last", last}});
  return all;
}

Result<EventReader::Extent> EventReader::table_batch_end(std::int64_t after, std::int64_t last,
                                                         std::size_t max_events,
                                                         Deadline deadline) {
  const std::vector two_numbers(2, SqlType::integer);
  const auto limit = static_cast<std::int64_t>(max_events);
  const auto max_scanned = std::max(limit * scanned_rows_per_event, min_scanned_rows);
  const auto scanned = tables_.select(
      statement(tables_.dialect(), "replay_events_scan",
                {{":after", after}, {":last", last}, {":limit", max_scanned}}, two_numbers),
      deadline);
  if (!scanned) return scanned.error();
  const auto scanned_end = nullable<std::int64_t>(scanned->rows.at(0)[0]).value_or(after);
  // The reader stops at the end of the table, or it would chase busy writers for ever.
  const bool at_end = std::get<std::int64_t>(scanned->rows.at(0)[1]) < max_scanned;

  auto parameters = range(after, scanned_end, {{":limit", limit}});
  const auto sizes = tables_.select(
      statement(tables_.dialect(), "replay_events_measure", std::move(parameters), two_numbers),
      deadline);
  if (!sizes) return sizes.error();
  std::size_t events = 0;
  std::size_t bytes = 0;
  for (const auto& row : sizes->rows) {
    bytes += static_cast<std::size_t>(std::get<std::int64_t>(row[1]));
    const auto seq = std::get<std::int64_t>(row[0]);
    if (++events >= max_events || bytes >= max_batch_bytes) return Extent{seq, seq};
  }
  return Extent{scanned_end, at_end ? last : scanned_end};
}

Result<SqlAnswer> EventReader::read_rows(std::int64_t after, std::int64_t last, Deadline deadline) {
  constexpr auto number = SqlType::integer;
  constexpr auto text = SqlType::text;
  constexpr auto time = SqlType::time;
  const std::string payloads = purpose_ == Purpose::send ? "yes" : "no";
  auto parameters = range(after, last, {{":route", route_.name}, {":payloads", payloads}});
  return tables_.select(statement(tables_.dialect(), "replay_events_read", std::move(parameters),
                                  {number, text, text, text, number, text, text, text, text, text,
                                   time, time, time, number, text}),
                        deadline);
}

void EventReader::add_row(SqlRow& row, Batch& batch) {
  const bool routed = nullable<Timestamp>(row[12]).has_value();
  const bool empty = nullable<std::int64_t>(row[13]).has_value();
  const auto status = text_of(row[14]);
  const bool discarded = status == "discarded";
  auto read = event_of_row(row);
  if (!is_selected(*read.event)) return;
  // A copy of an undelivered event could arrive before its predecessor has ever arrived.
  if (!routed || (!status.empty() && !discarded)) {
    ++left_out_.undelivered;
  } else if (discarded && !selection_.with_discarded) {
    ++left_out_.discarded;
  } else if (empty && !selection_.with_empty) {
    ++left_out_.empty;
  } else if (!read.malformed.empty()) {
    ++left_out_.unreadable;
  } else {
    batch.events.push_back(std::move(read.event));
  }
}

Result<void> EventReader::add_archived(std::int64_t after, Batch& batch) {
  auto archived = archive_->read(after, batch.end);
  if (!archived) return archived.error();
  for (auto& event : *archived) {
    if (event == nullptr) {
      ++left_out_.unreadable_lines;
    } else if (!is_selected(*event)) {
      continue;
    } else if (event->payload.empty() && event->headers.empty() && !selection_.with_empty) {
      ++left_out_.empty;
    } else {
      batch.events.push_back(std::move(event));
    }
  }
  // After a crash of the purge, an event is in the file twice, or in both the file and the table.
  const auto identity = [](const std::shared_ptr<const Event>& event) {
    return std::pair(event->seq, event->id);
  };
  std::ranges::stable_sort(batch.events, {}, identity);
  const auto same = [&](const auto& one, const auto& other) {
    return identity(one) == identity(other);
  };
  batch.events.erase(std::unique(batch.events.begin(), batch.events.end(), same),
                     batch.events.end());
  return {};
}

bool EventReader::is_selected(const Event& event) const {
  return event.created_at >= selection_.since && event.created_at <= selection_.until &&
         (selection_.aggregate.id.empty() || event.aggregate == selection_.aggregate) &&
         matches(type_filter_, event.type) && matches(route_, event);
}

Result<bool> BacklogProbe::relays_are_behind(TableReader& tables, Deadline deadline) {
  const auto found =
      tables.select(statement(tables.dialect(), "replay_events_probe", {{":seq", newest_seq_}},
                              {SqlType::integer, SqlType::integer}),
                    deadline);
  if (!found) return found.error();
  const auto& row = found->rows.at(0);
  newest_seq_ = nullable<std::int64_t>(row[0]).value_or(0);
  return std::get<std::int64_t>(row[1]) > 0;
}

}  // namespace postrider::replay
