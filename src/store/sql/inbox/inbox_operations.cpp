#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include <postrider/job.hpp>

#include "store/sql/audit.hpp"
#include "store/sql/inbox/inbox_envelope.hpp"
#include "store/sql/inbox/inbox_lines.hpp"
#include "store/sql/inbox/inbox_operations.hpp"
#include "store/sql/inbox/inbox_rows.hpp"
#include "store/sql/inbox/inbox_store.hpp"
#include "store/sql/inbox/inbox_traces.hpp"
#include "store/sql/rows.hpp"
#include "values/inbox_source.hpp"

namespace postrider::store::inbox {
namespace {

template <class T>
Result<T> found(Result<std::optional<T>> row, std::int64_t id) {
  if (!row) return row.error();
  if (*row) return std::move(**row);
  return Error{
      ErrorCode::not_found, Disposition::reject,
      fmt::format("there is no stored message {}. `postrider inbox list` shows those that exist.",
                  id),
      "inbox", ""};
}

/// Without this, the retried messages of one aggregate would all run at once.
Result<void> return_to_line(Session& session, std::int64_t id) {
  const auto stored = texts_of(session.named("inbox_messages_get_envelope").bind(":id", id));
  if (!stored) return stored.error();
  const auto key = stored->empty() ? "" : unpack_envelope(stored->front()).former_key;
  if (key.empty()) return {};
  return session.named("inbox_messages_join_line").bind(":id", id).bind(":ordering_key", key).run();
}

Result<void> make_due(Session& session, const InboxEntry& entry) {
  // Unlike the others that leave their line, these are real steps of their aggregate. Versions
  // before 0.8.0 have stored such dead letters with no_handler.
  const bool is_step = entry.failure_code == job_code::no_handler ||
                       entry.failure_code == inbox_code::older_than_receipts;
  if (entry.place.ordering_key.empty() && is_step) {
    if (auto returned = return_to_line(session, entry.id); !returned) return returned;
  }
  return session.named("inbox_messages_retry").bind(":id", entry.id).run();
}

Result<void> write_off(Session& session, const InboxEntry& entry) {
  if (entry.status != InboxStatus::failed) {
    return Error{ErrorCode::invalid_argument, Disposition::reject,
                 fmt::format("message {} is pending, and only dead letters can be discarded. Wait "
                             "until it has failed.",
                             entry.id),
                 "inbox", ""};
  }
  const auto stored = found(read_message(session, "inbox_messages_get", entry.id), entry.id);
  if (!stored) return stored.error();
  const auto& scoped = stored->entry.place.receipt_source;
  const auto receipt =
      session.inserted_by(session.named("inbox_messages_write_receipt")
                              .bind(":id", entry.id)
                              .bind(":source", scoped.empty() ? entry.source : scoped));
  if (!receipt) return receipt.error();
  if (entry.place.version != InboxPlace::unchecked) {
    auto advanced = advance_version(session, entry.consumer, entry.source, entry.place);
    if (!advanced) return advanced;
  }
  auto deleted = session.named("inbox_messages_delete").bind(":id", entry.id).run();
  if (!deleted) return deleted;
  const auto woken = wake_line(session, {entry.consumer, entry.source, {}, {}}, entry.place, true);
  if (!woken) return woken.error();
  return {};
}

/// The inbox tables inside a transaction of `InboxOperations::transact`.
class TransactionInbox final : public SqlInboxStore {
 public:
  explicit TransactionInbox(Session& session) : session_(session) {}

  Result<void> begin() override { return {}; }
  Result<void> commit() override { return {}; }
  void roll_back() noexcept override {}
  Result<void> handle(const ReceivedEvent& /*event*/) override { return {}; }
  Result<InboxResult> claim(const InboxMessage& identity) override {
    return write_receipt(session_, identity);
  }

 private:
  Session& session() override { return session_; }
  Result<void> check_transaction() override { return {}; }

  Session& session_;
};

template <class Apply>
Result<void> change_message(Connection& connection, std::string_view action, Apply apply,
                            std::int64_t id, const Operator& who, Deadline deadline) {
  return connection.write_at(std::nullopt, deadline, [&](Timestamp now) -> Result<void> {
    const auto entry = found(lock_entry(connection, id), id);
    if (!entry) return entry.error();
    if (auto applied = apply(connection, *entry); !applied) return applied;
    const auto detail = fmt::format("consumer={} source={} code={}", entry->consumer, entry->source,
                                    entry->failure_code);
    return write_audit(connection, {who, action, entry->message_id, detail}, now);
  });
}

}  // namespace
}  // namespace postrider::store::inbox

namespace postrider {

Result<std::vector<InboxBacklog>> InboxOperations::backlog(Deadline deadline) {
  return connection_->read(deadline, [&] {
    return connection_->named("inbox_messages_count").all([](const store::Query& row) {
      const auto stored_under = split_inbox_source(row.text(1));
      return InboxBacklog{row.text(0),
                          stored_under.source,
                          row.integer(2),
                          row.integer(3),
                          row.time(4).value_or(Timestamp()),
                          stored_under.queue};
    });
  });
}

Result<std::vector<InboxEntry>> InboxOperations::list(const InboxFilter& filter,
                                                      Deadline deadline) {
  const std::string_view status = filter.status ? to_string(*filter.status) : "";
  const auto limit = static_cast<std::int64_t>(std::min(filter.limit, InboxFilter::most_limit));
  return connection_->read(deadline, [&] {
    auto rows = connection_->named("inbox_messages_list");
    rows.bind(":after", filter.after).bind(":consumer", filter.consumer);
    return rows.bind(":status", status)
        .bind(":limit", limit)
        .all(store::inbox::read_explained_entry);
  });
}

Result<StoredMessage> InboxOperations::get(std::int64_t id, Deadline deadline) {
  return connection_->read(deadline, [&] {
    return store::inbox::found(store::inbox::read_message(*connection_, "inbox_messages_get", id),
                               id);
  });
}

Result<void> InboxOperations::retry(std::int64_t id, const Operator& who, Deadline deadline) {
  return store::inbox::change_message(*connection_, "inbox_retry", store::inbox::make_due, id, who,
                                      deadline);
}

Result<void> InboxOperations::discard(std::int64_t id, const Operator& who, Deadline deadline) {
  return store::inbox::change_message(*connection_, "inbox_discard", store::inbox::write_off, id,
                                      who, deadline);
}

Result<bool> InboxOperations::has_receipt(const InboxMessage& identity, Deadline deadline) {
  if (auto ready = connection_->ready(deadline); !ready) return ready.error();
  return store::inbox::find_receipt(*connection_, identity);
}

Result<InboxTraces> InboxOperations::find_traces(const InboxLookup& lookup, Deadline deadline) {
  if (auto ready = connection_->ready(deadline); !ready) return ready.error();
  return store::inbox::read_traces(*connection_, lookup);
}

Result<void> InboxOperations::transact(Deadline deadline, const Work& work) {
  store::inbox::TransactionInbox tables(*connection_);
  return connection_->write(deadline, [&] { return work(tables); });
}

}  // namespace postrider
