#include "runtime/replay/event_reader.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "store/common/event_row.hpp"
#include "tables/event_filter.hpp"

namespace postrider::replay {

struct ReplayedRow {
  store::EventRow event;
  std::string payload_bytes;
  std::optional<Timestamp> routed_at;
  std::optional<Timestamp> erased_at;
  std::string status;  ///< It is that of a delivery to the route that did not complete.
  bool is_owed = false;
  bool has_job = false;
  bool has_forgotten_job = false;  ///< under a name that is no longer the route's
};

namespace {

constexpr std::size_t max_batch_bytes = 8U << 20U;
constexpr std::int64_t scanned_rows_per_event = 10;
constexpr std::int64_t min_scanned_rows = 1000;

auto replayed_columns(ReplayedRow& row) {
  auto& event = row.event;
  return std::tie(event.seq, event.id, event.aggregate_type, event.aggregate_id,
                  event.aggregate_version, event.type, event.payload, row.payload_bytes,
                  event.content_type, event.headers, event.created_at, event.available_at,
                  row.routed_at, row.erased_at, row.status, row.is_owed);
}

}  // namespace

EventReader::EventReader(Tables& tables, const ReplayedRoute& replayed, Selection selection,
                         const ArchiveSource& archive, Purpose purpose)
    : tables_(tables),
      route_(replayed.route),
      names_(replayed.former_names),
      selection_(std::move(selection)),
      purpose_(purpose) {
  names_.push_back(route_.name);
  if (selection_.with_archive && !route_.job) archive_.emplace(archive);
}

Result<Batch> EventReader::next(std::int64_t after, std::int64_t last, std::size_t max_events) {
  if (archive_) {
    const auto ready = POSTRIDER_TRY(archive_->update_index(after));
    if (!ready) return Batch{{}, after};
    last = std::min(last, archive_->batch_end(after, max_events, max_batch_bytes));
  }
  const auto extent = POSTRIDER_TRY(table_batch_end(after, last, max_events));
  const std::string payloads = purpose_ == Purpose::send ? "yes" : "no";
  auto parameters =
      range(after, extent.last_row, {{":route", route_.name}, {":payloads", payloads}});
  auto found =
      POSTRIDER_TRY(tables_.select("replay_events_read", std::move(parameters), replayed_columns));

  // This comes second, because an owed event can get its job in between.
  const auto last_found = found.empty() ? after : extent.last_row;
  const auto jobs = POSTRIDER_TRY(read_jobs(names_, after, last_found));
  const auto forgotten = POSTRIDER_TRY(
      read_jobs(survey_ != nullptr ? survey_->forgotten_names() : std::vector<std::string>(), after,
                last_found));

  Batch batch{{}, extent.end};
  if (archive_) {
    // A purge writes the archive before it deletes. Whatever it has just taken out of the table is
    // therefore in the file by now.
    const auto ready = POSTRIDER_TRY(archive_->update_index(after));
    if (!ready) return Batch{{}, after};
    batch.end = std::min(batch.end, archive_->batch_end(after, max_events, max_batch_bytes));
  }
  for (auto& row : found) {
    row.has_job = jobs.contains(row.event.seq);
    row.has_forgotten_job = forgotten.contains(row.event.seq);
    if (row.event.seq <= batch.end) POSTRIDER_TRY(add_row(row, batch));
  }
  if (archive_) POSTRIDER_TRY(add_archived(after, batch));
  return batch;
}

LeftOut EventReader::left_out() const {
  auto counts = left_out_;
  if (archive_) counts.unreadable_lines += archive_->unindexed_lines();
  return counts;
}

SqlParameters EventReader::range(std::int64_t after, std::int64_t last,
                                 const SqlParameters& more) const {
  // The database compares exact types. `selects` applies patterns.
  const bool reads_all = survey_ != nullptr;
  const auto type = reads_all || selection_.type.ends_with('*') ? std::string() : selection_.type;
  const auto until = reads_all ? std::nullopt : std::optional(selection_.until);
  auto all = inspect::event_filter(type, selection_.aggregate, {selection_.since, until}, more);
  all.insert(all.end(), {{":after", after}, {":last", last}});
  return all;
}

Result<EventReader::Extent> EventReader::table_batch_end(std::int64_t after, std::int64_t last,
                                                         std::size_t max_events) {
  const auto limit = static_cast<std::int64_t>(max_events);
  if (!scan_ || after < scan_->after || after >= scan_->last_row || last != scan_->last) {
    const auto max_scanned = std::max(limit * scanned_rows_per_event, min_scanned_rows);
    const auto scanned = POSTRIDER_TRY(tables_.select<std::optional<std::int64_t>, std::int64_t>(
        "replay_events_scan", {{":after", after}, {":last", last}, {":limit", max_scanned}}));
    const auto [last_scanned, scanned_rows] = scanned.at(0);
    scan_ = {after, last, last_scanned.value_or(after), scanned_rows < max_scanned};
  }
  const auto scanned_end = scan_->last_row;
  // The reader stops at the end of the table, or it would chase busy writers for ever.
  const Extent whole{scanned_end, scan_->is_at_end ? last : scanned_end};

  const auto totals =
      POSTRIDER_TRY(tables_.select<std::optional<std::int64_t>, std::int64_t, std::size_t>(
          "replay_events_total", range(after, scanned_end, {{":limit", limit}})));
  if (const auto [last_selected, selected, size] = totals.at(0); size < max_batch_bytes)
    return selected < limit ? whole : Extent{*last_selected, *last_selected};

  const auto sizes = POSTRIDER_TRY(tables_.select<std::int64_t, std::size_t>(
      "replay_events_measure", range(after, scanned_end, {{":limit", limit}})));
  std::size_t events = 0;
  std::size_t bytes = 0;
  for (const auto& [seq, size] : sizes) {
    bytes += size;
    if (++events >= max_events || bytes >= max_batch_bytes) return Extent{seq, seq};
  }
  return whole;
}

Result<std::set<std::int64_t>> EventReader::read_jobs(const std::vector<std::string>& names,
                                                      std::int64_t after, std::int64_t last) {
  std::set<std::int64_t> seqs;
  if (!route_.job || last <= after) return seqs;
  for (const auto& name : names) {
    const auto rows = POSTRIDER_TRY(
        tables_.values<std::int64_t>("replay_events_jobs", {{":after", after},
                                                            {":last", last},
                                                            {":route", name},
                                                            {":job", route_.job->job},
                                                            {":queue", route_.job->queue}}));
    seqs.insert(rows.begin(), rows.end());
  }
  return seqs;
}

Result<void> EventReader::add_row(ReplayedRow& row, Batch& batch) {
  const bool discarded = row.status == "discarded";
  if (row.event.payload.empty()) row.event.payload = std::move(row.payload_bytes);
  auto read = store::read_event(std::move(row.event));
  // A copy of an undelivered event could arrive before its predecessor has ever arrived.
  const bool is_undelivered = !row.routed_at || row.is_owed || (!row.status.empty() && !discarded);
  if (survey_ != nullptr && row.has_job && matches(route_, *read.event))
    survey_->add_taken(*read.event);
  if (!selects(selection_, *read.event) || !matches(route_, *read.event)) return {};
  if (row.has_job) {
    ++left_out_.has_job;
  } else if (is_undelivered) {
    ++left_out_.undelivered;
  } else if (discarded && !selection_.with_discarded) {
    ++left_out_.discarded;
  } else if (row.erased_at && !selection_.with_empty) {
    ++left_out_.empty;
  } else if (!read.malformed.empty()) {
    ++left_out_.unreadable;
  } else {
    if (survey_ != nullptr)
      POSTRIDER_TRY(survey_->add_missed(*read.event, *row.routed_at, row.has_forgotten_job));
    batch.events.push_back(std::move(read.event));
  }
  return {};
}

Result<void> EventReader::add_archived(std::int64_t after, Batch& batch) {
  auto archived = POSTRIDER_TRY(archive_->read(after, batch.end));
  for (auto& [event, is_erased, may_be_job] : archived) {
    if (event == nullptr) {
      ++left_out_.unreadable_lines;
    } else if (!selects(selection_, *event) || !matches(route_, *event)) {
      continue;
    } else if (may_be_job && !is_named(event->type)) {
      ++left_out_.possible_jobs;
    } else if (is_erased && !selection_.with_empty) {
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

bool EventReader::is_named(const std::string& type) const {
  return type == selection_.type || std::ranges::count(route_.events, type) > 0;
}

bool selects(const Selection& selection, const Event& event) {
  if (event.created_at < selection.since || event.created_at > selection.until) return false;
  if (!selection.aggregate.id.empty() && event.aggregate != selection.aggregate) return false;
  if (selection.type.empty()) return true;
  Route type_filter;
  type_filter.events = {selection.type};
  return matches(type_filter, event.type);
}

}  // namespace postrider::replay
