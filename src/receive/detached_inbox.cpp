#include "receive/detached_inbox.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <type_traits>
#include <utility>

#include "base/mutex.hpp"

namespace postrider::receive {
namespace {

// After a crash, a stored message waits this long. It covers a few missed renewals.
constexpr milliseconds lease{5'000};

/// The ids of the messages that this process is handling. Without a receipt in an open transaction,
/// only this keeps two copies of a message from running at once.
class RunningMessages {
 public:
  [[nodiscard]] bool enter(const std::string& id) {
    const MutexLock lock(mutex_);
    return ids_.insert(id).second;
  }
  void leave(const std::string& id) {
    const MutexLock lock(mutex_);
    ids_.erase(id);
  }

 private:
  Mutex mutex_;
  std::set<std::string> ids_ POSTRIDER_GUARDED_BY(mutex_);
};

class DetachedInbox final : public InboxStore {
 public:
  DetachedInbox(std::unique_ptr<InboxOperations> database, DeliveryHandler handler,
                std::shared_ptr<RunningMessages> running, milliseconds timeout)
      : database_(std::move(database)),
        handler_(std::move(handler)),
        running_(std::move(running)),
        timeout_(timeout) {}
  ~DetachedInbox() override { end_attempt(); }
  DetachedInbox(const DetachedInbox&) = delete;
  DetachedInbox& operator=(const DetachedInbox&) = delete;

  Result<void> begin() override { return {}; }
  Result<void> commit() override {
    if (!handled_) return {};
    return in_transaction([](InboxStore&) { return Result<void>(); });
  }
  void roll_back() noexcept override { end_attempt(); }

  Result<InboxResult> claim(const InboxMessage& identity) override {
    if (!running_->enter(identity.message_id)) return try_again();
    claimed_ = identity;
    const auto known = database_->has_receipt(identity, Deadline::after(timeout_));
    if (!known) return known.error();
    return *known ? InboxResult::duplicate : InboxResult::processed;
  }

  Result<JobOutcome> run_handler(const ReceivedEvent& event) override {
    // The attempt of a stored message has been counted already.
    const int failed = locked_ ? std::max(locked_->attempts - 1, 0) : 0;
    auto outcome = handler_({event, claimed_.value(), failed, [this] { renew_lease(); }});
    handled_ = outcome && outcome->kind == JobOutcome::Kind::done;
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
    std::optional<std::invoke_result_t<Body, InboxStore&>> result;
    const auto ended =
        database_->transact(Deadline::after(timeout_), [&](InboxStore& tables) -> Result<void> {
          if (auto written = write_receipt(tables); !written) return written;
          result.emplace(body(tables));
          if (!*result) return result->error();
          return {};
        });
    if (!ended) return ended.error();
    handled_ = false;
    return *std::move(result);
  }

  Result<void> write_receipt(InboxStore& tables) const {
    if (!handled_) return {};
    const auto written = tables.claim(claimed_.value());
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
    if (locked_)
      (void)in_transaction([&](InboxStore& tables) { return write_lease(tables, *locked_); });
  }

  void end_attempt() noexcept {
    if (claimed_) running_->leave(claimed_->message_id);
    claimed_.reset();
    locked_.reset();
    handled_ = false;
  }

  const std::unique_ptr<InboxOperations> database_;
  const DeliveryHandler handler_;
  const std::shared_ptr<RunningMessages> running_;
  const milliseconds timeout_;
  std::optional<InboxMessage> claimed_;
  std::optional<InboxEntry> locked_;
  bool handled_ = false;  // the receipt of `claimed_` has yet to be written
};

}  // namespace

Error try_again() {
  return {ErrorCode::busy, Disposition::retry, "The message cannot be handled right now.", "inbox",
          ""};
}

InboxStoreFactory detached_inbox(std::function<std::unique_ptr<InboxOperations>()> connect,
                                 std::function<DeliveryHandler()> make_handler,
                                 milliseconds store_timeout) {
  return [connect = std::move(connect), make_handler = std::move(make_handler), store_timeout,
          running = std::make_shared<RunningMessages>()]() -> Result<std::unique_ptr<InboxStore>> {
    return {std::make_unique<DetachedInbox>(connect(), make_handler(), running, store_timeout)};
  };
}

}  // namespace postrider::receive
