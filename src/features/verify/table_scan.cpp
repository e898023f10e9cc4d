#include "features/verify/table_scan.hpp"

#include <limits>
#include <utility>

#include <fmt/format.h>

#include "tables/tables.hpp"
#include "values/owed_deliveries.hpp"

namespace postrider::verify {
namespace {

/// Events per statement, and the most orphans that one statement reports.
constexpr std::int64_t page_rows = 2000;

/// An event with one of its deliveries, or with an empty one.
struct ScannedRow {
  checker::StoredEvent event;
  std::uint64_t xid = 0;
  checker::StoredDelivery delivery;
  std::string on_failed;
  std::string queue;
  /// Only a job's dead letter is sure to keep others from completing, so open jobs have none.
  std::string serial_key;
};

auto scanned_columns(ScannedRow& row) {
  auto& event = row.event;
  auto& delivery = row.delivery;
  return std::tie(event.seq, event.id, event.aggregate_type, event.aggregate_id, event.slot,
                  event.created_at, event.routed_at, row.xid, delivery.route, delivery.event_id,
                  delivery.status, delivery.generation, delivery.current, delivery.attempts,
                  delivery.retries, row.on_failed, delivery.ordering_key, delivery.dispatched_at,
                  delivery.finished_at, row.queue, row.serial_key);
}

class TableScan {
 public:
  TableScan(Database& reader, milliseconds timeout, const RecordSink& sink)
      : reader_(reader), tables_(reader, timeout), sink_(sink) {}

  Result<std::vector<std::string>> run() {
    if (auto read = read_partitions(); !read) return read.error();
    if (auto read = read_pages(); !read) return read.error();
    if (auto read = read_orphan_locks(); !read) return read.error();
    return skipped_;
  }

 private:
  template <class Rows>
  Result<Rows> unless_forbidden(const char* table, Result<Rows> rows) {
    if (rows || rows.error().code != ErrorCode::permission_denied) return rows;
    skipped_.emplace_back(table);
    return Rows();
  }

  Result<void> read_partitions() {
    const auto rows =
        tables_.select<std::int64_t, std::string, std::optional<Timestamp>>("verify_partitions");
    if (!rows) return rows.error();
    const auto bounds = tables_.select<Timestamp, std::int64_t, bool>("verify_bounds");
    if (!bounds) return bounds.error();
    const auto drawn =
        unless_forbidden("outbox_events_seq", tables_.values<std::int64_t>("verify_sequence"));
    if (!drawn) return drawn.error();

    checker::StoredPartitions table;
    std::tie(table.now, end_, slot_is_generated_) = bounds->at(0);
    if (!drawn->empty()) table.last_seq = drawn->front();
    for (const auto& [number, mark, leased_until] : *rows) {
      auto& partition = table.partitions.emplace_back();
      partition.partition = number;
      partition.leased_until = leased_until;
      progress_.push_back(reader_.progress_of(mark));
      if (progress_.back()) partition.position = progress_.back()->position;
    }
    sink_(table);
    return {};
  }

  Result<void> read_pages() {
    std::int64_t after = 0;
    while (after < end_) {
      const auto page =
          tables_.first<std::int64_t>("verify_page_end", {{":after", after}, {":rows", page_rows}});
      if (!page) return page.error();
      const auto last = page->value_or(end_);
      if (auto read = read_events(after, last); !read) return read;
      if (auto read = read_orphan_deliveries(after, last); !read) return read;
      after = last;
    }
    return read_orphan_deliveries(after, std::numeric_limits<std::int64_t>::max());
  }

  Result<void> read_events(std::int64_t after, std::int64_t last) {
    auto rows =
        tables_.select("verify_events", {{":after", after}, {":last", last}}, scanned_columns);
    if (!rows) return rows.error();
    for (auto row = rows->begin(); row != rows->end();) {
      auto event = event_of(*row);
      for (; row != rows->end() && row->event.seq == event.seq; ++row) {
        row->delivery.halts = row->on_failed == "halt";
        if (!row->serial_key.empty())
          row->delivery.ordering_key = row->queue + '/' + row->serial_key;
        if (!row->delivery.status.empty()) event.deliveries.push_back(std::move(row->delivery));
      }
      sink_(std::move(event));
    }
    return {};
  }

  [[nodiscard]] checker::StoredEvent event_of(const ScannedRow& row) const {
    auto event = row.event;
    event.passed = is_passed(event, row.xid);
    if (slot_is_generated_) event.slot.reset();  // It has another hash, and cannot be wrong.
    return event;
  }

  [[nodiscard]] bool is_passed(const checker::StoredEvent& event, std::uint64_t xid) const {
    if (progress_.empty()) return false;
    const auto& read =
        progress_[static_cast<std::size_t>(event.slot.value_or(0)) % progress_.size()];
    return read && event.seq <= read->position && !read->awaits(event.seq, xid);
  }

  Result<void> read_orphan_deliveries(std::int64_t after, std::int64_t last) {
    const auto rows = tables_.select<std::int64_t, std::string>(
        "verify_orphan_deliveries", {{":after", after}, {":last", last}, {":rows", page_rows}});
    if (!rows) return rows.error();
    for (const auto& [seq, route] : *rows)
      sink_(checker::OrphanDelivery{seq, route});
    return {};
  }

  Result<void> read_orphan_locks() {
    const auto rows = unless_forbidden(
        "saga_locks",
        tables_.select<std::string, std::string>("verify_orphan_locks", {{":rows", page_rows}}));
    if (!rows) return rows.error();
    for (const auto& [resource, saga_id] : *rows)
      sink_(checker::OrphanLock{resource, saga_id});
    return {};
  }

  Database& reader_;
  Tables tables_;
  const RecordSink& sink_;
  std::vector<std::optional<ReadProgress>> progress_;  // by partition
  bool slot_is_generated_ = false;
  std::int64_t end_ = 0;
  std::vector<std::string> skipped_;
};

}  // namespace

Result<std::vector<std::string>> scan_tables(Database& reader, milliseconds timeout,
                                             const RecordSink& sink) {
  return TableScan(reader, timeout, sink).run();
}

Result<void> check_owed_events(Database& reader, milliseconds timeout,
                               const checker::Report& report) {
  Tables tables(reader, timeout);
  for (std::int64_t last = -1;;) {
    const auto first =
        POSTRIDER_TRY(tables.first<std::int64_t>("verify_next_owed", {{":after", last}}));
    if (!first) return {};
    last = *first + page_rows;
    const auto rows = POSTRIDER_TRY(tables.select<std::string, std::int64_t, std::int64_t>(
        "verify_owed",
        {{":after", *first - 1}, {":last", last}, {":end", last + seqs_per_owed_row}}));
    for (const auto& [route, from, missing] : rows) {
      report(checker::rules::owed_without_event,
             fmt::format(
                 "route {} is owed {} of the events {} to {} that are gone, replaced or not routed",
                 route, missing, from, from + seqs_per_owed_row - 1));
    }
  }
}

}  // namespace postrider::verify
