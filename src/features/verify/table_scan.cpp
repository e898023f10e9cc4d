#include "features/verify/table_scan.hpp"

#include <array>
#include <limits>
#include <utility>

#include "features_sql.hpp"
#include "store/common/dialect_texts.hpp"

namespace postrider::verify {
namespace {

using SqlType::integer;
using SqlType::text;

/// Events per statement, and the most orphans that one statement reports.
constexpr std::int64_t page_rows = 2000;

constexpr auto placeholders = std::to_array<store::Placeholder>({
    {"{mark}", "p.mark", "concat_ws(';', p.position, p.in_flight, p.server_identity)", "p.mark"},
    {"{last_seq}", "SELECT seq FROM sqlite_sequence WHERE name = '{prefix}outbox_events'",
     "pg_sequence_last_value('{schema}{prefix}outbox_events_seq')",
     "/*M! SELECT next_not_cached_value - 1 FROM {prefix}outbox_events_seq */"
     " /*!80400 SELECT auto_increment - 1 FROM information_schema.tables"
     " WHERE table_schema = database() AND table_name = '{prefix}outbox_events' */"},
    {"{slot}", "NULL", "CAST(e.slot AS bigint)", "e.slot"},
    {"{xid}", "0", "CAST(CAST(e.xid AS text) AS bigint)", "0"},
    {"{retries}", "json_array_length(d.retry_delays)",
     "json_array_length(CAST(d.retry_delays AS json))", "json_length(d.retry_delays)"},
});

template <class T>
std::optional<T> nullable(const SqlValue& value) {
  if (const auto* held = std::get_if<T>(&value)) return *held;
  return std::nullopt;
}

/// Tolerates NULL: in a damaged database no constraint can be relied on.
template <class T>
T value_of(const SqlValue& value) {
  return nullable<T>(value).value_or(T());
}

checker::StoredDelivery delivery_of(const SqlRow& row) {
  return {.route = value_of<std::string>(row[8]),
          .event_id = value_of<std::string>(row[9]),
          .status = value_of<std::string>(row[10]),
          .generation = value_of<std::int64_t>(row[11]),
          .current = value_of<std::int64_t>(row[12]) != 0,
          .attempts = value_of<std::int64_t>(row[13]),
          .retries = value_of<std::int64_t>(row[14]),
          .halts = value_of<std::string>(row[15]) == "halt",
          .ordering_key = nullable<std::string>(row[16]),
          .dispatched_at = nullable<Timestamp>(row[17]),
          .finished_at = nullable<Timestamp>(row[18])};
}

class TableScan {
 public:
  TableScan(TableReader& reader, milliseconds timeout, const RecordSink& sink)
      : reader_(reader), timeout_(timeout), sink_(sink) {}

  Result<std::vector<std::string>> run() {
    if (auto read = read_partitions(); !read) return read.error();
    if (auto read = read_pages(); !read) return read.error();
    if (auto read = read_orphan_locks(); !read) return read.error();
    return skipped_;
  }

 private:
  using Rows = Result<std::vector<SqlRow>>;

  Rows select(std::string_view name, std::vector<SqlParameter> parameters,
              std::vector<SqlType> columns) {
    static const store::DialectTexts texts(sql::features::statements, placeholders);
    const auto sql = texts.at(name, reader_.dialect());
    auto answer = reader_.select({name, sql, std::move(parameters), std::move(columns)},
                                 Deadline::after(timeout_));
    if (answer) return std::move(answer->rows);
    // A store quotes a statement that is not one of its own; the name is enough.
    auto& message = answer.error().message;
    if (const auto at = message.find(sql); at != std::string::npos)
      message.replace(at, sql.size(), name);
    return answer.error();
  }

  Rows unless_forbidden(const char* table, Rows rows) {
    if (rows || rows.error().code != ErrorCode::permission_denied) return rows;
    skipped_.emplace_back(table);
    return std::vector<SqlRow>();
  }

  Result<void> read_partitions() {
    const auto rows = select("verify_partitions", {}, {integer, text, SqlType::time});
    if (!rows) return rows.error();
    const auto bounds = select("verify_bounds", {}, {SqlType::time, integer, integer});
    if (!bounds) return bounds.error();
    const auto drawn =
        unless_forbidden("outbox_events_seq", select("verify_sequence", {}, {integer}));
    if (!drawn) return drawn.error();

    end_ = value_of<std::int64_t>(bounds->at(0)[1]);
    slot_is_generated_ = value_of<std::int64_t>(bounds->at(0)[2]) != 0;
    checker::StoredPartitions table;
    table.now = value_of<Timestamp>(bounds->at(0)[0]);
    if (!drawn->empty()) table.last_seq = value_of<std::int64_t>(drawn->at(0)[0]);
    for (const auto& row : *rows) {
      auto& partition = table.partitions.emplace_back();
      partition.partition = value_of<std::int64_t>(row[0]);
      partition.leased_until = nullable<Timestamp>(row[2]);
      progress_.push_back(reader_.progress_of(value_of<std::string>(row[1])));
      if (progress_.back()) partition.position = progress_.back()->position;
    }
    sink_(table);
    return {};
  }

  Result<void> read_pages() {
    std::int64_t after = 0;
    while (after < end_) {
      const auto page =
          select("verify_page_end", {{":after", after}, {":rows", page_rows}}, {integer});
      if (!page) return page.error();
      const auto last = nullable<std::int64_t>(page->at(0)[0]).value_or(end_);
      if (auto read = read_events(after, last); !read) return read;
      if (auto read = read_orphan_deliveries(after, last); !read) return read;
      after = last;
    }
    return read_orphan_deliveries(after, std::numeric_limits<std::int64_t>::max());
  }

  Result<void> read_events(std::int64_t after, std::int64_t last) {
    constexpr auto at = SqlType::time;
    const auto rows =
        select("verify_events", {{":after", after}, {":last", last}},
               {integer, text, text, text, integer, at, at, integer,  // the event
                text, text, text, integer, integer, integer, integer, text, text, at, at});
    if (!rows) return rows.error();
    for (auto row = rows->begin(); row != rows->end();) {
      auto event = event_of(*row);
      for (; row != rows->end() && value_of<std::int64_t>(row->front()) == event.seq; ++row) {
        auto delivery = delivery_of(*row);
        if (!delivery.status.empty()) event.deliveries.push_back(std::move(delivery));
      }
      sink_(std::move(event));
    }
    return {};
  }

  [[nodiscard]] checker::StoredEvent event_of(const SqlRow& row) const {
    checker::StoredEvent event;
    event.seq = value_of<std::int64_t>(row[0]);
    event.id = value_of<std::string>(row[1]);
    event.aggregate_type = nullable<std::string>(row[2]);
    event.aggregate_id = nullable<std::string>(row[3]);
    event.slot = nullable<std::int64_t>(row[4]);
    event.created_at = value_of<Timestamp>(row[5]);
    event.routed_at = nullable<Timestamp>(row[6]);
    event.passed = is_passed(event, static_cast<std::uint64_t>(value_of<std::int64_t>(row[7])));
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
    const auto rows =
        select("verify_orphan_deliveries",
               {{":after", after}, {":last", last}, {":rows", page_rows}}, {integer, text});
    if (!rows) return rows.error();
    for (const auto& row : *rows)
      sink_(checker::OrphanDelivery{value_of<std::int64_t>(row[0]), value_of<std::string>(row[1])});
    return {};
  }

  Result<void> read_orphan_locks() {
    const auto rows = unless_forbidden(
        "saga_locks", select("verify_orphan_locks", {{":rows", page_rows}}, {text, text}));
    if (!rows) return rows.error();
    for (const auto& row : *rows)
      sink_(checker::OrphanLock{value_of<std::string>(row[0]), value_of<std::string>(row[1])});
    return {};
  }

  TableReader& reader_;
  milliseconds timeout_;
  const RecordSink& sink_;
  std::vector<std::optional<ReadProgress>> progress_;  // by partition
  bool slot_is_generated_ = false;
  std::int64_t end_ = 0;
  std::vector<std::string> skipped_;
};

}  // namespace

Result<std::vector<std::string>> scan_tables(TableReader& reader, milliseconds timeout,
                                             const RecordSink& sink) {
  return TableScan(reader, timeout, sink).run();
}

}  // namespace postrider::verify
