#include "runtime/receiver/detached_inbox.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "base/assert.hpp"
#include "base/mutex.hpp"
#include "base/urgent_scope.hpp"
#include "runtime/receiver/kept_results.hpp"
#include "values/handler_receipts.hpp"
#include "values/inbox_lookup.hpp"

namespace postrider::receive {
namespace {

// After a crash, a stored message waits this long. It covers a few missed renewals.
constexpr milliseconds lease{5'000};

/// The ids of the messages that this process is handling. Without a receipt in an open transaction,
/// only this keeps two copies of a message from running at once.
class RunningMessages {
 public:
  [[nodiscard]] bool enter(const InboxMessage& message) {
    const MutexLock lock(mutex_);
    return ids_.emplace(message.source, message.message_id).second;
  }
  void leave(const InboxMessage& message) {
    const MutexLock lock(mutex_);
    ids_.erase({message.source, message.message_id});
  }

 private:
  Mutex mutex_;
  std::set<std::pair<std::string, std::string>> ids_ POSTRIDER_GUARDED_BY(mutex_);
};

/// The types of messages whose handlers commit their own receipts to the receiver's database.
class ReceiptWriters {
 public:
  [[nodiscard]] bool contains(const std::string& type) const {
    const MutexLock lock(mutex_);
    return types_.contains(type);
  }
  void add(const std::string& type) {
    const MutexLock lock(mutex_);
    if (types_.size() == max_types) types_.clear();
    types_.insert(type);
  }
  void remove(const std::string& type) {
    const MutexLock lock(mutex_);
    types_.erase(type);
  }

 private:
  static constexpr std::size_t max_types = 1'000;

  mutable Mutex mutex_;
  std::set<std::string> types_ POSTRIDER_GUARDED_BY(mutex_);
};

class DetachedInbox final : public InboxStore, public ReadAheadStore {
 public:
  DetachedInbox(std::unique_ptr<InboxOperations> database, DeliveryHandler handler,
                std::shared_ptr<RunningMessages> running, std::shared_ptr<KeptResults> kept,
                std::shared_ptr<ReceiptWriters> writers, milliseconds timeout)
      : database_(std::move(database)),
        handler_(std::move(handler)),
        running_(std::move(running)),
        kept_(std::move(kept)),
        writers_(std::move(writers)),
        timeout_(timeout) {}
  ~DetachedInbox() override { end_attempt(); }
  DetachedInbox(const DetachedInbox&) = delete;
  DetachedInbox& operator=(const DetachedInbox&) = delete;

  Result<void> begin() override { return {}; }
  Result<void> commit() override {
    if (!handled_ || finds_handlers_receipt()) return {};
    return in_transaction([](InboxStore&) { return Result<void>(); });
  }
  void roll_back() noexcept override { end_attempt(); }

  Result<InboxTraces> find_traces(const InboxLookup& lookup) override {
    return database_->find_traces(lookup, Deadline::after(timeout_));
  }
  void expect_new(const ReceivedEvent& event) override {
    handler_checks_ = writers_->contains(event.type);
  }

  Result<InboxResult> claim(const InboxMessage& identity) override {
    if (!running_->enter(identity)) return try_again();
    claimed_ = identity;
    if (auto written = write_kept_results(); !written) return written.error();
    if (handler_checks_) return InboxResult::processed;
    const auto known = database_->has_receipt(identity, Deadline::after(timeout_));
    if (!known) return known.error();
    return *known ? InboxResult::duplicate : InboxResult::processed;
  }

  Result<bool> has_equal_receipt(const InboxMessage& identity) override {
    return in_transaction([&](InboxStore& tables) { return tables.has_equal_receipt(identity); });
  }

  Result<JobOutcome> run_handler(const ReceivedEvent& event) override {
    if (kept_->has_succeeded(claimed_.value())) {
      handled_ = true;
      return JobOutcome::done();
    }
    // The attempt of a stored message has been counted already.
    const int failed = locked_ ? std::max(locked_->attempts - 1, 0) : 0;
    const auto reaches_database = [this] {
      return static_cast<bool>(database_->has_receipt(claimed_.value(), Deadline::after(timeout_)));
    };
    auto outcome = handler_({event, claimed_.value(), failed, [this] { renew_lease(); },
                             reaches_database, handler_checks_});
    if (!outcome) return outcome;
    if (outcome->kind == JobOutcome::Kind::done) {
      handled_ = !has_written_receipt(event.type, *outcome);
    } else if (handler_checks_ && outcome->code == inbox_code::content_conflict) {
      return try_again();  // Our own check sets such a message aside, so that it blocks nothing.
    }
    return outcome;
  }
  Result<void> handle(const ReceivedEvent& /*event*/) override {
    return Error{ErrorCode::internal, Disposition::stop, "Call run_handler instead.", "inbox", ""};
  }

  Result<std::optional<StoredMessage>> take(std::int64_t id) override {
    return in_transaction([&](InboxStore& tables) -> Result<std::optional<StoredMessage>> {
      auto stored = tables.take(id);
      if (!stored || !*stored) return stored;
      if (auto leased = write_lease(tables, (*stored)->entry); !leased) return leased.error();
      return stored;
    });
  }
  Result<std::optional<InboxEntry>> lock(std::int64_t id) override {
    auto entry = in_transaction([&](InboxStore& tables) -> Result<std::optional<InboxEntry>> {
      auto found = tables.lock(id);
      if (!found || !*found) return found;
      // Counting the attempt has replaced the lease with a retry delay.
      if (auto leased = write_lease(tables, **found); !leased) return leased.error();
      return found;
    });
    if (entry) locked_ = *entry;
    return entry;
  }

  Result<InboxLine> line(const InboxMessage& identity, const InboxPlace& place,
                         bool halt) override {
    return in_transaction([&](InboxStore& tables) { return tables.line(identity, place, halt); });
  }
  Result<std::vector<InboxEntry>> due(std::string_view consumer, std::string_view source, bool halt,
                                      std::size_t limit) override {
    return in_transaction(
        [&](InboxStore& tables) { return tables.due(consumer, source, halt, limit); });
  }
  Result<InboxScanResult> scan(const InboxScan& request) override {
    return in_transaction([&](InboxStore& tables) { return tables.scan(request); });
  }
  Result<void> insert(const InboxMessage& identity, std::string_view type, const InboxPlace& place,
                      const IncomingMessage& message, const InboxVerdict& verdict) override {
    return in_transaction(
        [&](InboxStore& tables) { return tables.insert(identity, type, place, message, verdict); });
  }
  Result<void> update(std::int64_t id, int expected_attempts,
                      const InboxVerdict& verdict) override {
    return in_transaction(
        [&](InboxStore& tables) { return tables.update(id, expected_attempts, verdict); });
  }
  Result<void> remove(std::int64_t id) override {
    return in_transaction([&](InboxStore& tables) { return tables.remove(id); });
  }
  Result<void> wake(std::int64_t id) override {
    return in_transaction([&](InboxStore& tables) { return tables.wake(id); });
  }
  Result<std::optional<std::int64_t>> version(const InboxMessage& identity,
                                              const InboxPlace& place) override {
    return in_transaction([&](InboxStore& tables) { return tables.version(identity, place); });
  }
  Result<void> advance_version(const InboxMessage& identity, const InboxPlace& place) override {
    return in_transaction(
        [&](InboxStore& tables) { return tables.advance_version(identity, place); });
  }

 private:
  /// The first transaction after the handler's success also writes the receipt.
  template <class Body>
  std::invoke_result_t<Body, InboxStore&> in_transaction(const Body& body) {
    const UrgentScope urgent(handled_);
    if (auto written = handled_ ? Result<void>() : write_kept_results(); !written)
      return written.error();
    std::optional<std::invoke_result_t<Body, InboxStore&>> result;
    const auto ended =
        database_->transact(Deadline::after(timeout_), [&](InboxStore& tables) -> Result<void> {
          if (handled_) {
            if (auto written = write_receipt(tables, claimed_.value()); !written) return written;
          }
          result.emplace(body(tables));
          if (!*result) return result->error();
          return {};
        });
    if (handled_) note_result(own_result(), ended);
    if (!ended) return ended.error();
    handled_ = false;
    return *std::move(result);
  }

  /// The first such result of a type is checked, because its handler may use another database.
  bool has_written_receipt(const std::string& type, const JobOutcome& success) {
    if (success.code != receipt_written_code) {
      writers_->remove(type);
      return false;
    }
    if (writers_->contains(type)) return true;
    const auto known = database_->has_receipt(claimed_.value(), Deadline::after(timeout_));
    if (!known || !*known) return false;
    writers_->add(type);
    return true;
  }

  /// If the last handler wrote its own receipt, one query for this one's replaces a transaction.
  bool finds_handlers_receipt() {
    if (!handler_wrote_receipt_) return false;
    const auto known = database_->has_receipt(claimed_.value(), Deadline::after(timeout_));
    if (!known || !*known) return false;
    kept_->written(own_result());
    handled_ = false;
    return true;
  }

  [[nodiscard]] KeptResult own_result() const {
    return {claimed_.value(), locked_ ? std::optional(locked_->id) : std::nullopt};
  }

  void note_result(const KeptResult& result, const Result<void>& written) {
    if (written) {
      kept_->written(result);
    } else if (written.error().disposition == Disposition::reject) {
      kept_->refused(result);
    } else {
      kept_->keep(result);
    }
  }

  Result<void> write_kept_results() {
    for (const auto& result : kept_->unwritten()) {
      auto written = database_->transact(Deadline::after(timeout_), [&](InboxStore& tables) {
        auto done = write_receipt(tables, result.receipt);
        return done && result.stored_id ? tables.remove(*result.stored_id) : done;
      });
      if (!written && written.error().disposition != Disposition::reject) return written;
      note_result(result, written);
    }
    return {};
  }

  Result<void> write_receipt(InboxStore& tables, const InboxMessage& receipt) {
    const auto written = tables.claim(receipt);
    handler_wrote_receipt_ = written && *written == InboxResult::duplicate;
    // The handler may have written the receipt with a hash of its own.
    if (written || (written.error().code == ErrorCode::conflict &&
                    written.error().disposition == Disposition::reject)) {
      return {};
    }
    return written.error();
  }

  static Result<void> write_lease(InboxStore& tables, const InboxEntry& entry) {
    return tables.update(entry.id, entry.attempts,
                         {entry.status, entry.attempts, entry.failure_code, lease, false});
  }

  /// A failure is harmless: the next renewal or the handler's result follows.
  void renew_lease() {
    const UrgentScope urgent;
    if (locked_)
      (void)in_transaction([&](InboxStore& tables) { return write_lease(tables, *locked_); });
  }

  void end_attempt() noexcept {
    if (claimed_) running_->leave(*claimed_);
    claimed_.reset();
    locked_.reset();
    handled_ = false;
    handler_checks_ = false;
  }

  const std::unique_ptr<InboxOperations> database_;
  const DeliveryHandler handler_;
  const std::shared_ptr<RunningMessages> running_;
  const std::shared_ptr<KeptResults> kept_;
  const std::shared_ptr<ReceiptWriters> writers_;
  const milliseconds timeout_;
  std::optional<InboxMessage> claimed_;
  std::optional<InboxEntry> locked_;
  bool handled_ = false;  // the receipt of `claimed_` has yet to be written
  bool handler_wrote_receipt_ = false;
  bool handler_checks_ = false;  // the handler alone looks for the receipt of `claimed_`
};

}  // namespace

bool shares_transaction(const Delivery& delivery, std::span<const std::string> types) {
  return delivery.may_share && std::ranges::any_of(types, [&](const auto& type) {
           return type == "*" || type == delivery.event.type;
         });
}

Error try_again() {
  return {ErrorCode::busy, Disposition::retry, "The message cannot be handled right now.", "inbox",
          ""};
}

InboxStoreFactory detached_inbox(std::function<std::unique_ptr<InboxOperations>()> connect,
                                 std::function<DeliveryHandler()> make_handler,
                                 milliseconds store_timeout) {
  return [connect = std::move(connect), make_handler = std::move(make_handler), store_timeout,
          running = std::make_shared<RunningMessages>(), kept = std::make_shared<KeptResults>(),
          writers = std::make_shared<ReceiptWriters>()]() -> Result<std::unique_ptr<InboxStore>> {
    return {std::make_unique<DetachedInbox>(connect(), make_handler(), running, kept, writers,
                                            store_timeout)};
  };
}

}  // namespace postrider::receive
