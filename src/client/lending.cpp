#include "client/lending.hpp"

#include "base/thread_pointer.hpp"
#include "client/guard.hpp"
#include "store/sql/inbox/inbox_lines.hpp"

namespace postrider {
namespace client {
namespace {

/// There are several if a handler calls `App::transact`.
using InnermostHandle = ThreadPointer<const LentHandle, ThreadSlot::lent_handle>;

Result<void> run_guard(const Transaction& tx, std::string_view name) {
  return statement(tx.session(), name).run();
}

Result<void> end_guard(const Transaction& tx, std::string_view name) {
  auto query = statement(tx.session(), name);
  return guard_result(query);
}

Result<void> store_hash(const Transaction& tx, const InboxMessage& receipt) {
  auto row = statement(session_of(tx), "receipt_store_hash");
  return store::inbox::bind_message(row, receipt).bind(":source", receipt.source).run();
}

}  // namespace

LentHandle::LentHandle(const void* handle, const SchemaNames& names)
    : handle_(handle), names_(names), outer_(InnermostHandle::exchange(this)) {}

LentHandle::LentHandle(const void* handle, const Transaction& tx, const SchemaNames& names)
    : LentHandle(handle, names) {
  connection_ = tx.connection_;
}

LentHandle::~LentHandle() {
  InnermostHandle::exchange(outer_);
}

const SchemaNames* LentHandle::names_of(const void* handle) {
  for (const auto* lent = InnermostHandle::get(); lent != nullptr; lent = lent->outer_) {
    if (handle != nullptr && (lent->handle_ == handle || lent->connection_ == handle))
      return &lent->names_;
  }
  return nullptr;
}

void set_guard(const Transaction& tx) {
  run_guard(tx, "guard_set").value();
}

Result<void> release_guard(const Transaction& tx) {
  return end_guard(tx, "guard_release");
}

void set_marker(const Transaction& tx) {
  run_guard(tx, tx.session().sql_dialect() == SqlDialect::postgres ? "marker_set" : "guard_set")
      .value();
}

Result<void> check_marker(const Transaction& tx) {
  return end_guard(
      tx, tx.session().sql_dialect() == SqlDialect::postgres ? "marker_check" : "guard_release");
}

bool mark_unfinished(const Transaction& tx, InboxMessage receipt) {
  if (tx.session().sql_dialect() == SqlDialect::postgres) return false;
  receipt.content_hash = {};
  const auto marked = store_hash(tx, receipt);
  if (!marked && marked.error().code != ErrorCode::permission_denied) marked.value();
  return marked.ok();
}

void mark_finished(const Transaction& tx, const InboxMessage& receipt) {
  store_hash(tx, receipt).value();
}

}  // namespace client

OutboxOptions Transaction::options_of(const void* handle, const void* connection) {
  OutboxOptions options;
  const auto* names = client::LentHandle::names_of(handle);
  if (names == nullptr) names = client::LentHandle::names_of(connection);
  if (names == nullptr && has_copy_of_other_version()) {
    throw Exception({ErrorCode::config_invalid, Disposition::stop,
                     "this process has two versions of Postrider, so the tables of this connection "
                     "are unknown. Build all its libraries with one version, or pass a Transaction "
                     "with options.",
                     "client", ""});
  }
  if (names != nullptr) options.names = *names;
  return options;
}

}  // namespace postrider
