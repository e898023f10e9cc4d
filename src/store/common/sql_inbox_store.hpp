#pragma once
/// \file
/// `InboxStore` for every SQL database.

#include <memory>
#include <optional>
#include <utility>

#include <postrider/inbox_store.hpp>

#include "store/common/inbox_sql.hpp"
#include "store/common/sql_names.hpp"

namespace postrider::store::inbox {

/// The calls that are statements.
class SqlInboxStore : public InboxStore {
 public:
  explicit SqlInboxStore(Run run) : run_(std::move(run)) {}

  Result<InboxLine> line(const InboxMessage& identity, const InboxPlace& place, bool halt) final;
  Result<std::vector<InboxEntry>> due(std::string_view consumer, std::string_view source, bool halt,
                                      std::size_t limit) final;
  Result<void> insert(const InboxMessage& identity, std::string_view type, const InboxPlace& place,
                      const IncomingMessage& message, const InboxVerdict& verdict) final;
  Result<std::optional<StoredMessage>> take(std::int64_t id) final;
  Result<std::optional<InboxEntry>> lock(std::int64_t id) final;
  Result<void> update(std::int64_t id, int expected_attempts, const InboxVerdict& verdict) final;
  Result<void> remove(std::int64_t id) final;
  Result<void> wake(std::int64_t id) final;
  Result<std::optional<std::int64_t>> version(const InboxMessage& identity,
                                              const InboxPlace& place) final;
  Result<void> advance_version(const InboxMessage& identity, const InboxPlace& place) final;

 private:
  Run run_;
};

/// The calls that need the application's handle. `Driver` names the types `Handle`, `Transaction`
/// and `Inbox`, its `schemas`, and `run(handle, names, statement)`.
template <class Driver>
class BoundInboxStore final : public SqlInboxStore {
 public:
  using Handle = typename Driver::Handle;

  BoundInboxStore(const std::shared_ptr<Handle>& handle, EventHandler<Handle> handler,
                  const SchemaNames& names)
      : SqlInboxStore(std::bind_front(Driver::run, handle.get(), names)),
        handle_(handle),
        handler_(std::move(handler)),
        inbox_(names) {}

  Result<void> begin() override {
    auto begun = Driver::Transaction::begin(handle_.get());
    if (!begun) return begun.error();
    transaction_.emplace(std::move(begun).value());
    return {};
  }
  Result<void> commit() override { return transaction_.value().commit(); }
  void roll_back() noexcept override { transaction_.reset(); }

  Result<InboxResult> claim(const InboxMessage& identity) override {
    return inbox_.claim(handle_.get(), identity);
  }
  Result<void> handle(const ReceivedEvent& event) override {
    return handler_(handle_.get(), event);
  }

 private:
  std::shared_ptr<Handle> handle_;
  EventHandler<Handle> handler_;
  typename Driver::Inbox inbox_;
  std::optional<typename Driver::Transaction> transaction_;
};

[[nodiscard]] Error not_connected();

template <class Driver, class Handle>
InboxStoreFactory bind_handler(Connect<Handle> connect, EventHandler<Handle> handler,
                               SchemaNames names) {
  return [=]() -> Result<std::unique_ptr<InboxStore>> {
    if (auto checked = validate(names, Driver::schemas); !checked) return checked.error();
    const auto handle = connect();
    if (!handle) return not_connected();
    return {std::make_unique<BoundInboxStore<Driver>>(handle, handler, names)};
  };
}

}  // namespace postrider::store::inbox
