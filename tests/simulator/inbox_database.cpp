// The statements of inbox.sql and inbox_messages.sql, on the SQL model.
#include "simulator/inbox_database.hpp"

#include <algorithm>
#include <tuple>
#include <type_traits>

#include "engine/inbox_processor.hpp"

namespace postrider::simulation {
namespace {

class JournalledInboxStore final : public InboxStore, public ReadAheadStore {
 public:
  JournalledInboxStore(Run& run, InboxDatabase& database, InboxSession& session,
                       const InboxApplication& application)
      : run_(run), database_(database), session_(session), application_(application) {}

  Result<void> begin() override {
    return statement([&] {
      if (transaction_ == autocommit) transaction_ = sql_.begin();
      session_.handled = false;
      return checked(sql_.start_writing(transaction_));  // BEGIN IMMEDIATE on SQLite
    });
  }

  Result<void> commit() override {
    auto committed = statement([&] { return commit_now(); });
    return run_.planted("inbox_commit_assumed") && session_.broken ? Result<void>() : committed;
  }

  void roll_back() noexcept override {
    shares_ = false;
    (void)statement([&] {
      sql_.roll_back(std::exchange(transaction_, autocommit));
      return Result<void>();
    });
  }

  Result<InboxTraces> find_traces(const InboxLookup& lookup) override {
    return statement([&]() -> Result<InboxTraces> {
      InboxTraces traces;
      if (!run_.planted("horizon_not_read_ahead"))
        traces.horizon_ms = database_.horizon.received_ms;
      for (const auto& id : lookup.ids) {
        if (database_.receipts.select(autocommit, id) != nullptr) traces.ids.insert(id);
      }
      messages_.scan(autocommit, [&](const Identity& identity, const StoredMessage& row) {
        const auto& key = row.entry.place.ordering_key;
        if (std::ranges::count(lookup.ids, identity.first) > 0) traces.ids.insert(identity.first);
        if (std::ranges::count(lookup.keys, key) > 0) traces.keys.insert(key);
      });
      return traces;
    });
  }

  void expect_new(const ReceivedEvent& /*event*/) override { shares_ = application_.shares; }

  Result<InboxResult> claim(const InboxMessage& identity) override {
    return statement([&]() -> Result<InboxResult> {
      session_.claimed = identity;
      if (shares_) return InboxResult::processed;
      const auto status = claim_receipt(identity);
      if (status == SqlStatus::waits) run_.history.reach(Situation::receipt_awaited);
      if (status == SqlStatus::ok) return InboxResult::processed;
      if (status != SqlStatus::no_row) return checked(status).error();
      const auto& known = *database_.receipts.select(transaction_, identity.message_id);
      if (known != identity.content_hash && !run_.planted("content_not_compared"))
        return other_content("simulation");
      run_.history.reach(Situation::copy_of_processed_message);
      return InboxResult::duplicate;
    });
  }

  Result<void> handle(const ReceivedEvent& event) override {
    if (shares_) return statement([&] { return await_shared_transaction(); });
    return statement([&] {
      if (run_.planted("receipt_committed_first"))
        sql_.commit(std::exchange(transaction_, sql_.begin()));
      session_.handled = true;  // a handler that fails may have written, too
      return application_.handle(event);
    });
  }

  Result<InboxLine> line(const InboxMessage& identity, const InboxPlace& place,
                         bool halt) override {
    return statement([&]() -> Result<InboxLine> {
      InboxLine found;
      if (!run_.planted("horizon_ignored")) found.horizon = database_.horizon;
      if (const auto* own = messages_.select(transaction_, key_of(identity)))
        found.own_id = own->entry.id;
      const auto* const head = head_of(place.ordering_key, halt);
      if (head == nullptr || run_.planted("line_ignored")) return found;
      return InboxLine{found.own_id, head->id, head->place.version, false, found.horizon};
    });
  }

  Result<std::vector<InboxEntry>> due(std::string_view /*consumer*/, std::string_view /*source*/,
                                      bool halt, std::size_t limit) override {
    return statement([&]() -> Result<std::vector<InboxEntry>> {
      std::vector<InboxEntry> entries;
      messages_.scan(transaction_, [&](const Identity&, const StoredMessage& row) {
        const auto& key = row.entry.place.ordering_key;
        if (is_due(row.entry) && (key.empty() || head_of(key, halt) == &row.entry))
          entries.push_back(row.entry);
      });
      std::ranges::stable_sort(entries, {}, &InboxEntry::available_at);
      entries.resize(std::min(entries.size(), limit));
      return entries;
    });
  }

  Result<void> insert(const InboxMessage& identity, std::string_view /*type*/,
                      const InboxPlace& place, const IncomingMessage& message,
                      const InboxVerdict& verdict) override {
    return statement([&] {
      StoredMessage row;
      row.message.body = message.body;
      row.entry.id = sql_.next_value();
      row.entry.message_id = identity.message_id;
      row.entry.place = place;
      apply(verdict, row.entry);
      return checked(messages_.insert(transaction_, key_of(identity), row, IfDuplicate::ignore));
    });
  }

  Result<std::optional<StoredMessage>> take(std::int64_t id) override {
    return statement([&]() -> Result<std::optional<StoredMessage>> {
      const auto key = key_of(id);
      const auto* const row = messages_.select(transaction_, key);
      const bool taken =
          row != nullptr && is_due(row->entry) &&
          messages_.lock(transaction_, key, LockMode::exclusive, IfLocked::skip) == SqlStatus::ok;
      return taken ? std::optional(*row) : std::nullopt;
    });
  }

  Result<std::optional<InboxEntry>> lock(std::int64_t id) override {
    return statement([&]() -> Result<std::optional<InboxEntry>> {
      const auto key = key_of(id);
      const auto locked = checked(messages_.lock(transaction_, key, LockMode::exclusive));
      if (!locked) return locked.error();
      const auto* const row = messages_.select(transaction_, key);
      return row != nullptr ? std::optional(row->entry) : std::nullopt;
    });
  }

  Result<void> update(std::int64_t id, int expected_attempts,
                      const InboxVerdict& verdict) override {
    const auto record = [&](StoredMessage& row) {
      if (row.entry.attempts != expected_attempts) return false;
      apply(verdict, row.entry);
      return true;
    };
    return statement([&] { return checked(messages_.update(transaction_, key_of(id), record)); });
  }

  Result<void> remove(std::int64_t id) override {
    return statement([&] { return checked(messages_.erase(transaction_, key_of(id))); });
  }

  Result<void> wake(std::int64_t id) override {
    const auto make_due = [&](StoredMessage& row) {
      row.entry.available_at = run_.clock.wall();
      row.entry.attempts = 0;
      return row.entry.status == InboxStatus::pending &&
             row.entry.failure_code == inbox_code::version_gap;
    };
    return statement([&] { return checked(messages_.update(transaction_, key_of(id), make_due)); });
  }

  Result<std::optional<std::int64_t>> version(const InboxMessage& /*identity*/,
                                              const InboxPlace& place) override {
    return statement([&]() -> Result<std::optional<std::int64_t>> {
      if (run_.planted("version_gap_ignored")) return std::optional(place.version - 1);
      const auto* const last = database_.versions.select(transaction_, place.ordering_key);
      return last != nullptr ? std::optional(*last) : std::nullopt;
    });
  }

  Result<void> advance_version(const InboxMessage& /*identity*/, const InboxPlace& place) override {
    return statement([&] {
      auto& versions = database_.versions;
      if (versions.select(transaction_, place.ordering_key) == nullptr)
        return checked(versions.insert(transaction_, place.ordering_key, place.version));
      return checked(versions.update(transaction_, place.ordering_key, [&](std::int64_t& last) {
        return std::exchange(last, place.version) < place.version;
      }));
    });
  }

 private:
  using Identity = InboxDatabase::Identity;

  template <class Body, class Answer = std::invoke_result_t<Body>>
  Answer statement(Body body) {
    auto& journal = session_.journal;
    if (answered_ < journal.size()) return std::any_cast<Answer>(journal[answered_++]);
    if (session_.broken) return no_answer();
    if (session_.statements_left == 0) session_.suspended = true;
    if (session_.suspended) return no_answer();
    --session_.statements_left;
    if (run_.choices.chance(database_.fault_percent)) return break_connection();
    auto answer = body();
    if (session_.suspended) return no_answer();
    journal.emplace_back(answer);
    ++answered_;
    return answer;
  }

  Result<void> checked(SqlStatus status) {
    if (status == SqlStatus::ok || status == SqlStatus::no_row) return {};
    if (status == SqlStatus::waits) {
      const bool times_out = run_.choices.chance(database_.fault_percent);
      if (times_out) sql_.roll_back(std::exchange(transaction_, autocommit));
      session_.suspended = !times_out;
    }
    return Error{ErrorCode::busy, Disposition::retry, "locked", "simulation", ""};
  }

  /// After a failure the message is repeated alone, as after a conflict.
  Result<void> await_shared_transaction() {
    if (session_.sharing == Sharing::committed) return {};
    if (session_.sharing == Sharing::none) session_.sharing = Sharing::waiting;
    session_.suspended = session_.sharing != Sharing::failed;
    return checked(SqlStatus::busy);
  }

  Error break_connection() {
    run_.history.note("a connection to the database breaks");
    session_.broken = true;
    database_.orphans.push_back(transaction_);
    return no_answer();
  }

  Result<void> commit_now() {
    const auto& claimed = session_.claimed;
    if (session_.handled && run_.planted("receipt_checked_by_select"))
      (void)write_receipt(*claimed);
    auto committed = checked(sql_.commit(std::exchange(transaction_, autocommit)));
    if (committed && session_.handled) application_.on_effect_committed(claimed->message_id);
    if (!run_.choices.chance(2 * database_.fault_percent)) return committed;
    if (session_.handled) run_.history.reach(Situation::effect_commit_unknown);
    (void)break_connection();
    return Error{ErrorCode::commit_unknown, Disposition::in_doubt, "no answer", "simulation", ""};
  }

  SqlStatus claim_receipt(const InboxMessage& identity) {
    if (!run_.planted("receipt_checked_by_select")) return write_receipt(identity);
    const bool known = database_.receipts.select(transaction_, identity.message_id) != nullptr;
    return known ? SqlStatus::no_row : SqlStatus::ok;
  }

  SqlStatus write_receipt(const InboxMessage& identity) {
    return database_.receipts.insert(transaction_, identity.message_id, identity.content_hash,
                                     IfDuplicate::ignore);
  }

  void apply(const InboxVerdict& verdict, InboxEntry& entry) const {
    entry.status = verdict.status;
    entry.attempts = verdict.attempts;
    entry.failure_code = verdict.failure_code;
    entry.available_at = run_.clock.wall() + verdict.delay;
    if (verdict.leaves_line) entry.place = {};
  }

  [[nodiscard]] bool is_due(const InboxEntry& entry) const {
    return entry.status == InboxStatus::pending && entry.available_at <= run_.clock.wall();
  }

  [[nodiscard]] const InboxEntry* head_of(const std::string& ordering_key, bool halt) const {
    if (ordering_key.empty()) return nullptr;
    const InboxEntry* head = nullptr;
    const auto rank = [](const InboxEntry& entry) {
      return std::tie(entry.place.version, entry.id);
    };
    messages_.scan(transaction_, [&](const Identity&, const StoredMessage& row) {
      if (row.entry.place.ordering_key != ordering_key) return;
      if (row.entry.status != InboxStatus::pending && !halt) return;
      if (head == nullptr || rank(row.entry) < rank(*head)) head = &row.entry;
    });
    return head;
  }

  [[nodiscard]] static Identity key_of(const InboxMessage& identity) {
    return {identity.message_id, identity.content_hash.bytes};
  }

  /// A key that no row has, if none has this id.
  [[nodiscard]] Identity key_of(std::int64_t id) const {
    Identity found;
    messages_.scan(transaction_, [&](const Identity& key, const StoredMessage& row) {
      if (row.entry.id == id) found = key;
    });
    return found;
  }

  Run& run_;
  InboxDatabase& database_;
  InboxSession& session_;
  const InboxApplication& application_;
  SqlDatabase& sql_ = database_.sql;
  SqlTable<StoredMessage, Identity>& messages_ = database_.messages;
  TransactionId& transaction_ = session_.transaction;
  std::size_t answered_ = 0;
  bool shares_ = false;
};

}  // namespace

std::unique_ptr<InboxStore> resume_session(Run& run, InboxDatabase& database, InboxSession& session,
                                           const InboxApplication& application) {
  return std::make_unique<JournalledInboxStore>(run, database, session, application);
}

}  // namespace postrider::simulation
