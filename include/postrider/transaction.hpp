#pragma once
/// \file
/// Transactions and writers for code that passes errors on as a `Result`. The header of each
/// database has its `transaction(handle, work)`.
///
/// `work` may return nothing, a value, or a `Result`. A value commits and comes back; an error
/// rolls back and comes back; an exception, of whatever type, rolls back and goes on to the caller
/// as it is.

#include <concepts>
#include <coroutine>
#include <functional>
#include <span>
#include <type_traits>
#include <utility>
#include <vector>

#include <postrider/client.hpp>
#include <postrider/result.hpp>

namespace postrider {

/// The `Result` in which what `work` returned comes back.
template <class T>
struct AsResult {
  static_assert(!std::same_as<T, Error>, "let the work return a Result, not a bare Error");
  using type = Result<T>;
};
template <class T>
struct AsResult<Result<T>> {
  using type = Result<T>;
};

template <class Work, class... Arguments>
using WorkResult =
    typename AsResult<std::remove_cvref_t<std::invoke_result_t<Work, Arguments...>>>::type;

template <class Returned>
concept CoroutineResult = requires {
  typename std::coroutine_traits<Returned>::promise_type;
};

/// Calls `work` and gives its answer as a `Result`.
template <class Work, class... Arguments>
WorkResult<Work, Arguments...> call_work(Work&& work, Arguments&&... arguments) {
  static_assert(!CoroutineResult<std::invoke_result_t<Work, Arguments...>>,
                "POSTRIDER: the work of a transaction cannot be a coroutine, because the commit "
                "would not wait for it. Pass an ordinary function, or use postrider::Statements "
                "with your asynchronous driver.");
  if constexpr (std::is_void_v<std::invoke_result_t<Work, Arguments...>>) {
    std::invoke(std::forward<Work>(work), std::forward<Arguments>(arguments)...);
    return {};
  } else {
    return std::invoke(std::forward<Work>(work), std::forward<Arguments>(arguments)...);
  }
}

/// Runs `work` in the transaction that was begun, which rolls back when it is left uncommitted.
template <class Begun, class Work>
WorkResult<Work> complete_transaction(Result<Begun> begun, Work&& work) {
  if (!begun) return std::move(begun).error();
  Begun transaction = std::move(begun).value();
  auto result = call_work(std::forward<Work>(work));
  if (!result) return result;
  if (auto committed = transaction.commit(); !committed) return std::move(committed).error();
  return result;
}

/// Keeps the options for an `Outbox` on any handle that converts to a `Transaction`.
///
/// Thread safety: any thread, each with a handle of its own.
class OutboxWriter {
 public:
  explicit OutboxWriter(OutboxOptions options = {}) : options_(std::move(options)) {}

  template <class Handle>
  Result<EventId> add(Handle&& handle, const NewEvent& event) const {
    return Outbox(Transaction(handle, options_)).add(event);
  }
  template <class Handle>
  Result<EventId> add(Handle&& handle, const NewEvent& event, const IdempotencyKey& key) const {
    return Outbox(Transaction(handle, options_)).add(event, key);
  }
  template <class Handle>
  Result<std::vector<EventId>> add_all(Handle&& handle, std::span<const NewEvent> events) const {
    return Outbox(Transaction(handle, options_)).add_all(events);
  }

  [[nodiscard]] const OutboxOptions& options() const noexcept { return options_; }

 private:
  OutboxOptions options_;
};

/// Calls `claim` of postrider/client.hpp on such a handle, and returns its errors instead of
/// throwing them. Thread safety: the same.
class InboxWriter {
 public:
  explicit InboxWriter(SchemaNames names = {}) : options_{.names = std::move(names)} {}

  /// Returns `processed` if the caller is to write the effect now, in this transaction.
  template <class Handle>
  Result<InboxResult> claim(Handle&& handle, const InboxMessage& message) const {
    try {
      const bool is_new = postrider::claim(Transaction(handle, options_), message);
      return is_new ? InboxResult::processed : InboxResult::duplicate;
    } catch (const Exception& failure) {
      return failure.error();
    }
  }

  /// Also calls `handler` unless the message is a duplicate, with the handle or without arguments.
  /// The handler returns nothing or a `Result<void>`. Roll back after an error or an exception.
  template <class Handle, class Handler>
  Result<InboxResult> process(Handle&& handle, const InboxMessage& message,
                              Handler&& handler) const {
    auto claimed = claim(handle, message);
    if (!claimed || *claimed == InboxResult::duplicate) return claimed;
    auto handled = [&] {
      if constexpr (std::is_invocable_v<Handler, Handle&>) {
        return call_work(std::forward<Handler>(handler), handle);
      } else {
        return call_work(std::forward<Handler>(handler));
      }
    }();
    static_assert(std::is_same_v<decltype(handled), Result<void>>,
                  "a handler of the inbox returns nothing or a postrider::Result<void>");
    if (!handled) return std::move(handled).error();
    return claimed;
  }

 private:
  OutboxOptions options_;
};

/// Runs `work(Outbox&)` in the `transaction` of the connection's header. If a call of the outbox
/// has failed, it rolls back with that error even if `work` has ignored it, because the other rows
/// must not commit without their event.
template <class Connection, class Work>
auto unit_of_work(Connection* connection, const OutboxWriter& writer, Work&& work) {
  return transaction(connection, [&]() -> WorkResult<Work, Outbox&> {
    const Transaction tx(connection, writer.options());
    Outbox outbox(tx);
    auto result = call_work(std::forward<Work>(work), outbox);
    if (const auto& failure = outbox.failure(); failure && result.ok()) return *failure;
    return result;
  });
}

/// The same with default options.
template <class Connection, class Work>
auto unit_of_work(Connection* connection, Work&& work) {
  return postrider::unit_of_work(connection, OutboxWriter(), std::forward<Work>(work));
}

}  // namespace postrider
