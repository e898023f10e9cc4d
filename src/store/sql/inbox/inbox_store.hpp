#pragma once
/// \file
/// `InboxStore` for every SQL database.

#include <memory>
#include <optional>
#include <utility>

#include <postrider/inbox_store.hpp>

#include "store/sql/connection.hpp"

namespace postrider::store::inbox {

[[nodiscard]] Error not_connected();

/// Whether the message has a receipt. Errors: `other_content` if that is for another content.
Result<bool> find_receipt(Session& session, const InboxMessage& message);
Result<InboxResult> write_receipt(Session& session, const InboxMessage& message);

/// The calls that are statements. Each checks the transaction, as a handler might have ended it.
class SqlInboxStore : public InboxStore {
 public:
  Result<bool> has_equal_receipt(const InboxMessage& identity) final;
  Result<InboxScanResult> scan(const InboxScan& request) final;
  Result<InboxLine> line(const InboxMessage& identity, const InboxPlace& place, bool halt) final;
  Result<std::vector<InboxEntry>> due(std::string_view consumer, std::string_view source, bool halt,
                                      std::size_t limit) final;
  Result<void> insert(const InboxMessage& identity, std::string_view type, const InboxPlace& place,
                      const IncomingMessage& message, const InboxVerdict& verdict) final;
  Result<std::optional<StoredMessage>> take(std::int64_t id) final;
  Result<std::optional<InboxEntry>> lock(std::int64_t id) final;
  Result<void> update(std::int64_t id, int expected_attempts, const InboxVerdict& verdict) final;
  Result<void> remove(std::int64_t id) final { return change("inbox_messages_delete", id); }
  Result<void> wake(std::int64_t id) final;
  Result<std::optional<std::int64_t>> version(const InboxMessage& identity,
                                              const InboxPlace& place) final;
  Result<void> advance_version(const InboxMessage& identity, const InboxPlace& place) final;

 private:
  virtual Session& session() = 0;
  virtual Result<void> check_transaction() = 0;
  Result<void> change(std::string_view statement, std::int64_t id);
};

/// The calls that need the application's handle, with the store's types for that handle.
template <class Handle, class Statements, class Transaction>
class BoundInboxStore final : public SqlInboxStore {
 public:
  static InboxStoreFactory factory(Connect<Handle> connect, EventHandler<Handle> handler,
                                   SchemaNames names) {
    return [=]() -> Result<std::unique_ptr<InboxStore>> {
      if (auto checked = Statements(nullptr, names).check_names(); !checked) return checked.error();
      const auto handle = connect();
      if (!handle) return not_connected();
      return {std::make_unique<BoundInboxStore>(handle, handler, names)};
    };
  }

  BoundInboxStore(const std::shared_ptr<Handle>& handle, EventHandler<Handle> handler,
                  const SchemaNames& names)
      : handle_(handle), statements_(handle.get(), names), handler_(std::move(handler)) {}

  Result<void> begin() override {
    auto begun = Transaction::begin(handle_.get());
    if (!begun) return begun.error();
    transaction_.emplace(std::move(begun).value());
    return {};
  }
  Result<void> commit() override { return transaction_.value().commit(); }
  void roll_back() noexcept override { transaction_.reset(); }

  Result<InboxResult> claim(const InboxMessage& identity) override {
    if (auto checked = check(identity); !checked) return checked.error();
    if (auto open = check_transaction(); !open) return open.error();
    return write_receipt(statements_, identity);
  }
  Result<void> handle(const ReceivedEvent& event) override {
    return handler_(handle_.get(), event);
  }

 private:
  Session& session() override { return statements_; }
  Result<void> check_transaction() override { return statements_.check_transaction(); }

  std::shared_ptr<Handle> handle_;
  Statements statements_;
  EventHandler<Handle> handler_;
  std::optional<Transaction> transaction_;
};

}  // namespace postrider::store::inbox
