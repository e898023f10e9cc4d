#include "client/guard.hpp"

#include <string>
#include <vector>

#include "base/try.hpp"
#include "store/sql/inbox/inbox_lines.hpp"
#include "store/sql/inbox/inbox_store.hpp"

namespace postrider::client {
namespace {

bool claim_one_before(store::Query& guard, const Transaction& tx, const InboxMessage& receipt) {
  check(receipt).value();
  auto& session = session_of(tx);
  auto insert = session.named("inbox_claim");
  store::inbox::bind_message(insert, receipt).bind(":source", receipt.source);
  session.send_together({&insert, &guard}, store::Then::more).value();
  if (session.inserted_by(insert).value()) return true;
  // A purge may have deleted the receipt that was in the way.
  return !store::inbox::find_receipt(session, receipt).value() && claim(tx, receipt);
}

bool claim_all_before(store::Query& guard, const Transaction& tx,
                      std::span<const InboxMessage> receipts) {
  std::vector<std::string> sources;
  std::vector<std::string> ids;
  std::vector<std::string> hashes;
  for (const auto& receipt : receipts) {
    check(receipt).value();
    sources.push_back(receipt.source);
    ids.push_back(receipt.message_id);
    hashes.push_back(to_string(receipt.content_hash));
  }
  auto& session = session_of(tx);
  auto insert = statement(session, "receipts_claim");
  insert.bind(":consumer", receipts.front().consumer).bind_list(":sources", sources);
  insert.bind_list(":ids", ids).bind_list(":hashes", hashes);
  session.send_together({&insert, &guard}, store::Then::more).value();
  insert.run().value();
  return session.changes() == std::ssize(receipts);
}

}  // namespace

bool claim_and_guard(const Transaction& tx, std::span<const InboxMessage> receipts) {
  auto& session = tx.session();
  auto guard = statement(session, "guard_set");
  if (receipts.empty()) session.send_together({&guard}, store::Then::more).value();
  if (receipts.size() == 1 && !claim_one_before(guard, tx, receipts.front())) return false;
  if (receipts.size() > 1 && !claim_all_before(guard, tx, receipts)) return false;
  guard.run().value();
  return true;
}

void check_guard(const Transaction& tx) {
  auto& session = tx.session();
  auto* const borrowed = dynamic_cast<store::Borrowed*>(&session);
  if (borrowed != nullptr && borrowed->sees_raw_rollback())
    return borrowed->check_transaction().value();
  statement(session, "guard_check").run().value();
}

Result<void> release_guard_at_end(const Transaction& tx) {
  auto& session = tx.session();
  auto release = statement(session, "guard_release");
  const auto committed = session.send_together({&release}, store::Then::commit);
  POSTRIDER_TRY(guard_result(release));
  committed.value();
  return {};
}

void set_savepoint(const Transaction& tx) {
  statement(tx.session(), "savepoint_set").run().value();
}

Result<void> end_savepoint(const Transaction& tx, bool keeps) {
  if (!keeps) POSTRIDER_TRY(statement(tx.session(), "savepoint_roll_back").run());
  return statement(tx.session(), "savepoint_release").run();
}

Result<void> guard_result(store::Query& query) {
  auto released = query.run();
  if (released) return released;
  const auto& error = released.error();
  if (error.code == ErrorCode::unavailable) return released;
  return Error{ErrorCode::no_transaction, Disposition::retry,
               "the transaction has ended or failed while the function ran. Check each statement "
               "for errors, read all its results, and leave COMMIT and ROLLBACK to the app.",
               error.origin, error.native_code};
}

}  // namespace postrider::client
