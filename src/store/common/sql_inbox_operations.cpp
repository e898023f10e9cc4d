#include "store/common/sql_inbox_operations.hpp"

#include <utility>

#include <fmt/format.h>

#include "store/common/sql_inbox_store.hpp"

namespace postrider::store::inbox {
namespace {

template <class T>
Result<T> found(Result<std::optional<T>> row, std::int64_t id) {
  if (!row) return row.error();
  if (*row) return std::move(**row);
  return Error{
      ErrorCode::not_found, Disposition::reject,
      fmt::format(
          "there is no stored message {}. `postrider inbox list` shows those that are there.", id),
      "inbox", ""};
}

Result<void> make_due(const Run& run, const InboxEntry& entry) {
  return execute(run, {"inbox_messages_retry", {{":id", entry.id}}});
}

Result<void> write_off(const Run& run, const InboxEntry& entry) {
  if (entry.status != InboxStatus::failed) {
    return Error{ErrorCode::invalid_argument, Disposition::reject,
                 fmt::format("message {} is pending, and only dead letters can be discarded. Wait "
                             "until it has failed.",
                             entry.id),
                 "inbox", ""};
  }
  auto done = execute(run, {"inbox_messages_write_receipt", {{":id", entry.id}}});
  if (done && entry.place.version != InboxPlace::unchecked) {
    done = advance_version(run, entry.consumer, entry.source, entry.place);
  }
  return done ? execute(run, {"inbox_messages_delete", {{":id", entry.id}}}) : done;
}

Statement receipt_statement(std::string_view name, const InboxMessage& identity, int columns) {
  const auto& hash = identity.content_hash.bytes;
  return {name,
          {{":consumer", identity.consumer},
           {":source", identity.source},
           {":message_id", identity.message_id},
           {":content_hash", Bytes{{reinterpret_cast<const char*>(hash.data()), hash.size()}}}},
          columns};
}

Result<bool> find_receipt(const Run& run, const InboxMessage& identity) {
  const auto rows = run(receipt_statement("inbox_get", identity, 1));
  if (!rows) return rows.error();
  if (rows->empty()) return false;
  if (rows->front()[0] != "same") return other_content("inbox");
  return true;
}

/// The inbox tables inside a transaction of `InboxOperations::transact`.
class TransactionInbox final : public SqlInboxStore {
 public:
  explicit TransactionInbox(const Run& run) : SqlInboxStore(run), statements_(run) {}

  Result<void> begin() override { return {}; }
  Result<void> commit() override { return {}; }
  void roll_back() noexcept override {}
  Result<void> handle(const ReceivedEvent& /*event*/) override { return {}; }

  Result<InboxResult> claim(const InboxMessage& identity) override {
    const auto known = find_receipt(statements_, identity);
    if (!known) return known.error();
    if (*known) return InboxResult::duplicate;
    const auto written = execute(statements_, receipt_statement("inbox_claim", identity, 0));
    if (written) return InboxResult::processed;
    if (written.error().code == ErrorCode::already_exists) return InboxResult::duplicate;
    return written.error();
  }

 private:
  const Run& statements_;
};

class SqlInboxOperations final : public InboxOperations {
 public:
  explicit SqlInboxOperations(Transact transact) : transact_(std::move(transact)) {}

  Result<std::vector<InboxBacklog>> backlog(Deadline deadline) override {
    const auto rows = read<std::vector<Row>>(deadline, [](const Run& run) {
      return run({"inbox_messages_count", {}, 5});
    });
    if (!rows) return rows.error();
    std::vector<InboxBacklog> all;
    for (const auto& row : *rows)
      all.push_back({row[0], row[1], integer_of(row[2]), integer_of(row[3]), time_of(row[4])});
    return all;
  }

  Result<std::vector<InboxEntry>> list(const InboxFilter& filter, Deadline deadline) override {
    const std::string_view status = filter.status ? to_string(*filter.status) : "";
    const auto limit = static_cast<std::int64_t>(std::min(filter.limit, InboxFilter::most_limit));
    return read<std::vector<InboxEntry>>(deadline, [&](const Run& run) {
      return entries(run, {"inbox_messages_list",
                           {{":after", filter.after},
                            {":consumer", filter.consumer},
                            {":status", status},
                            {":limit", limit}},
                           entry_columns});
    });
  }

  Result<StoredMessage> get(std::int64_t id, Deadline deadline) override {
    return read<StoredMessage>(deadline, [&](const Run& run) {
      return found(read_message(run, "inbox_messages_get", id), id);
    });
  }

  Result<void> retry(std::int64_t id, const Operator& who, Deadline deadline) override {
    return change("inbox_retry", make_due, id, who, deadline);
  }

  Result<void> discard(std::int64_t id, const Operator& who, Deadline deadline) override {
    return change("inbox_discard", write_off, id, who, deadline);
  }

  Result<bool> has_receipt(const InboxMessage& identity, Deadline deadline) override {
    return read<bool>(deadline, [&](const Run& run) { return find_receipt(run, identity); });
  }

  Result<void> transact(Deadline deadline, const Work& work) override {
    return transact_(deadline, [&](const Run& run) {
      TransactionInbox tables(run);
      return work(tables);
    });
  }

 private:
  template <class T, class Query>
  Result<T> read(Deadline deadline, Query query) {
    T value{};
    const auto done = transact_(deadline, [&](const Run& run) -> Result<void> {
      auto answer = query(run);
      if (!answer) return answer.error();
      value = std::move(answer).value();
      return {};
    });
    if (!done) return done.error();
    return value;
  }

  template <class Apply>
  Result<void> change(std::string_view action, Apply apply, std::int64_t id, const Operator& who,
                      Deadline deadline) {
    return transact_(deadline, [&](const Run& run) -> Result<void> {
      const auto entry = found(lock_entry(run, id), id);
      if (!entry) return entry.error();
      if (auto applied = apply(run, *entry); !applied) return applied;
      const auto detail = fmt::format("consumer={} source={} code={}", entry->consumer,
                                      entry->source, entry->failure_code);
      return execute(run, {"inbox_messages_audit",
                           {{":who", who.name},
                            {":action", action},
                            {":object", entry->message_id},
                            {":reason", who.reason},
                            {":detail", detail}}});
    });
  }

  Transact transact_;
};

}  // namespace

std::unique_ptr<InboxOperations> make_operations(Transact transact) {
  return std::make_unique<SqlInboxOperations>(std::move(transact));
}

}  // namespace postrider::store::inbox
