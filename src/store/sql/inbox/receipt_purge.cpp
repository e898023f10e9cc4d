#include "store/sql/inbox/receipt_purge.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <postrider/receiver_values.hpp>

#include "base/try.hpp"
#include "store/sql/rows.hpp"
#include "values/id_time.hpp"

namespace postrider::store::inbox {
namespace {

struct OldReceipt {
  std::string consumer;
  std::string source;
  std::string message_id;
  Timestamp received_at;
};

/// What becomes of the old receipts of one consumer and source.
struct ReceiptGroup {
  std::vector<std::string> needed;
  std::vector<std::string> expired;
  ReceiptHorizon horizon;
};

std::int64_t unix_ms(Timestamp time) {
  return std::chrono::ceil<milliseconds>(time.time_since_epoch()).count();
}

/// Adds those of the ids that a stored message of the consumer has, whatever its source is.
Result<void> add_stored_ids(Session& session, const std::string& consumer,
                            const std::vector<std::string>& ids, std::set<std::string>& in_use) {
  for (std::string source;;) {
    const auto next = POSTRIDER_TRY(texts_of(
        session.named("receipts_next_source").bind(":consumer", consumer).bind(":after", source)));
    if (next.empty()) return {};
    source = next.front();
    const auto stored = POSTRIDER_TRY(texts_of(session.named("receipts_of_messages")
                                                   .bind(":consumer", consumer)
                                                   .bind(":source", source)
                                                   .bind_list(":ids", ids)));
    in_use.insert_range(stored);
  }
}

/// Returns the message ids under which a job or a stored message could run again.
Result<std::set<std::string>> ids_in_use(Session& session,
                                         const std::vector<OldReceipt>& receipts) {
  std::map<std::string, std::vector<std::string>> ids_of_consumers;
  std::vector<Uuid> uuids;
  for (const auto& receipt : receipts) {
    ids_of_consumers[receipt.consumer].push_back(receipt.message_id);
    if (const auto uuid = Uuid::parse(receipt.message_id)) uuids.push_back(*uuid);
  }
  std::set<std::string> in_use;
  for (const auto& [consumer, ids] : ids_of_consumers)
    POSTRIDER_TRY(add_stored_ids(session, consumer, ids, in_use));
  if (uuids.empty()) return in_use;
  const auto of_jobs =
      POSTRIDER_TRY(texts_of(session.named("receipts_of_jobs").bind_ids(":ids", uuids)));
  in_use.insert_range(of_jobs);
  return in_use;
}

/// An id from the future is not trusted, or one wrong clock would set all later messages aside.
void raise_horizon(ReceiptHorizon& horizon, const OldReceipt& receipt, Timestamp now) {
  const auto made = id_time_ms(receipt.message_id);
  if (made && *made <= unix_ms(now)) {
    horizon.id_time_ms = std::max(horizon.id_time_ms, *made);
  } else {
    horizon.received_ms = std::max(horizon.received_ms, unix_ms(receipt.received_at));
  }
}

Result<void> write_group(Session& session, const std::string& consumer, const std::string& source,
                         const ReceiptGroup& group, Timestamp now) {
  const auto run = [&](Query& statement) {
    return statement.bind(":consumer", consumer).bind(":source", source).run();
  };
  if (!group.needed.empty()) {
    // With an age of 0, a receipt of `now` would be old at once.
    POSTRIDER_TRY(run(session.named("receipts_renew")
                          .bind_list(":ids", group.needed)
                          .bind(":now", now + milliseconds(1))));
  }
  if (group.expired.empty()) return {};
  POSTRIDER_TRY(run(session.named("receipts_delete").bind_list(":ids", group.expired)));
  return run(session.named("receipts_raise_horizon")
                 .bind(":id_time_ms", group.horizon.id_time_ms)
                 .bind(":received_ms", group.horizon.received_ms));
}

}  // namespace

Result<PurgedReceipts> purge_receipts(Session& session, Timestamp before, Timestamp now,
                                      std::int64_t limit) {
  const auto read_receipt = [](const Query& row) {
    return OldReceipt{row.text(0), row.text(1), row.text(2), row.time(3).value_or(Timestamp())};
  };
  const auto receipts = POSTRIDER_TRY(session.named("receipts_oldest")
                                          .bind(":before", before)
                                          .bind(":limit", limit)
                                          .all(read_receipt));
  PurgedReceipts purged;
  if (receipts.empty()) return purged;
  const auto in_use = POSTRIDER_TRY(ids_in_use(session, receipts));

  // Two purges lock the horizons in the same order.
  std::map<std::pair<std::string, std::string>, ReceiptGroup> groups;
  for (const auto& receipt : receipts) {
    auto& group = groups[{receipt.consumer, receipt.source}];
    if (in_use.contains(receipt.message_id)) {
      group.needed.push_back(receipt.message_id);
      ++purged.renewed;
    } else {
      group.expired.push_back(receipt.message_id);
      raise_horizon(group.horizon, receipt, now);
      ++purged.deleted;
    }
  }
  for (const auto& [key, group] : groups)
    POSTRIDER_TRY(write_group(session, key.first, key.second, group, now));
  return purged;
}

}  // namespace postrider::store::inbox
