// The loops of a receiver, on backlogs of stored messages and of receipts.

#include <memory>
#include <string>
#include <vector>

#include "conformance/common_builders.hpp"
#include "store/sql/inbox/inbox_lines.hpp"
#include "store/sql/inbox/inbox_traces.hpp"
#include "stores/cost/cost_suite.hpp"

namespace postrider::testing {
namespace {

using InboxDatabase = CountedDatabase;

std::string sql_bytes(const InboxDatabase& database, std::size_t count) {
  const std::string digits(2 * count, '0');
  return database.dialect() == "postgres" ? "'\\x" + digits + "'::bytea" : "x'" + digits + "'";
}

/// `key` and `due` are SQL expressions. A message that is due far ahead is parked.
void write_messages(InboxDatabase& database, int count, const std::string& status,
                    const std::string& key, const std::string& due) {
  const auto empty = sql_bytes(database, 0);
  database.run(
      "INSERT INTO inbox_messages (consumer, source, message_id, content_hash, ordering_key, "
      "version, type, partition_key, headers, body, status, attempts, failure_code, available_at, "
      "received_at) SELECT 'billing', 'orders', " +
      numbered(database, status + std::to_string(count) + "-") + ", " + sql_bytes(database, 32) +
      ", " + key + ", -1, 'x', " + empty + ", " + empty + ", " + empty + ", '" + status +
      "', 1, 'x', " + due + ", " + (status == "failed" || count == 1 ? due : long_ago(database)) +
      " FROM " + numbers_to(count) + " ORDER BY n");
}

void write_receipts(InboxDatabase& database, int count) {
  // The index must not keep the entries of an earlier run.
  if (database.dialect() != "sqlite") database.run("TRUNCATE TABLE inbox_receipts");
  database.run(
      "INSERT INTO inbox_receipts (consumer, source, message_id, content_hash, received_at) "
      "SELECT 'billing', 'orders', " +
      numbered(database, "old-") + ", " + sql_bytes(database, 32) + ", " + long_ago(database) +
      " FROM " + numbers_to(count));
}

std::vector<Shape> inbox_shapes() {
  return {
      {"behind_a_dead_letter",
       [](InboxDatabase& database, int n) {
         write_messages(database, 1, "failed", "'order/1'", long_ago(database));
         write_messages(database, n, "pending", "'order/1'", far_ahead(database));
       }},
      {"behind_a_retry",
       [](InboxDatabase& database, int n) {
         write_messages(database, 1, "pending", "'order/1'", far_ahead(database));
         write_messages(database, n, "pending", "'order/1'", far_ahead(database));
       }},
      {"behind_many_dead_letters",
       [](InboxDatabase& database, int n) {
         const auto key = numbered(database, "order/");
         write_messages(database, n / 2, "failed", key, long_ago(database));
         write_messages(database, n / 2, "pending", key, far_ahead(database));
       }},
      {"due_with_many_keys_and_receipts",
       [](InboxDatabase& database, int n) {
         write_messages(database, n, "pending", numbered(database, "order/"), long_ago(database));
         write_receipts(database, n);
       }},
  };
}

Turn start_inbox_scan(InboxDatabase& database, ManualClock& /*clock*/) {
  return [connection = database.open_connection(),
          request = InboxScan{"billing", "orders", "", true, cost_batch, ""}]() mutable {
    const auto scan = [&] { return store::inbox::scan_lines(*connection, request); };
    request.cursor = value_of(connection->write(soon(), scan)).cursor;
  };
}

/// What a receiver reads for a message of the backlog's first aggregate, and for one of another.
Turn start_arrivals(InboxDatabase& database, ManualClock& /*clock*/) {
  return [connection = database.open_connection()] {
    for (const auto* key : {"order/1", "invoice/1"}) {
      const InboxMessage message{"billing", "orders", fresh_uuid().to_string(), {}};
      InboxPlace place;
      place.ordering_key = key;
      value_of(connection->write(soon(), [&]() -> Result<bool> {
        auto receipt = connection->named("inbox_messages_equal_receipt");
        auto read = store::inbox::bind_message(receipt, message).bind(":source", "orders").run();
        if (!read) return read.error();
        return store::inbox::wake_line(*connection, message, place, true);
      }));
    }
  };
}

/// The same for both messages at once, as `postrider receive` reads them ahead.
Turn start_lookups(InboxDatabase& database, ManualClock& /*clock*/) {
  return [connection = database.open_connection()] {
    InboxLookup lookup{"billing", "orders", "", "orders"};
    lookup.ids = {fresh_uuid().to_string(), fresh_uuid().to_string()};
    lookup.keys = {"order/1", "invoice/1"};
    value_of(
        connection->read(soon(), [&] { return store::inbox::read_traces(*connection, lookup); }));
  };
}

Turn start_receipt_purge(InboxDatabase& database, ManualClock& clock) {
  return [purger = std::shared_ptr(database.open_purger()), &clock] {
    const PurgeRequest request{
        Kept::receipts, std::chrono::hours(24 * 365), Seq(), cost_batch, false, clock.wall()};
    value_of(purger->purge(request, std::nullopt, soon()));
  };
}

std::vector<Loop> inbox_loops() {
  return {{"scan", &start_inbox_scan},
          {"arrival", &start_arrivals},
          {"lookup", &start_lookups},
          {"purge", &start_receipt_purge}};
}

INSTANTIATE_TEST_SUITE_P(Inbox, Cost,
                         ::testing::ValuesIn(cost_cases(inbox_shapes(), inbox_loops())),
                         ::testing::PrintToStringParamName());

}  // namespace
}  // namespace postrider::testing
