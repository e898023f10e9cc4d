#pragma once
/// \file
/// What the calls of postrider/client.hpp share. This folder is the application's edge, so it
/// throws its errors by reading a `Result`.

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include <postrider/client.hpp>
#include <postrider/job_operations.hpp>

#include "store/sql/connection.hpp"

namespace postrider::client {

/// Throws `invalid_argument`.
[[noreturn]] void refuse(std::string message);

/// Returns the session for a change. Throws unless its transaction is open.
[[nodiscard]] store::Session& session_of(const Transaction& tx);

struct Reading {
  store::Session& session;
  bool in_transaction;
};
[[nodiscard]] Reading reading_of(const Transaction& tx);

/// Asks quickly at first, and then twice a second. Returns false after the timeout.
[[nodiscard]] bool poll(std::string_view caller, const Transaction& connection,
                        milliseconds timeout, const std::function<bool(store::Session&)>& is_done);

/// Returns a statement of this folder. `Session::named` has those of the stores.
[[nodiscard]] store::AnyQuery statement(store::Session& session, std::string_view name);

/// Throws the error of a statement that has run with the condition `{has_one_set}`.
void check_written(const store::Query& call);

/// Runs `body`, and undoes its writes if it throws an `Exception`. On PostgreSQL and on our own
/// connections, that is left to the transaction's rollback.
void atomically(store::Session& session, const std::function<void()>& body);

/// Returns a UUIDv7. Those of one thread ascend.
[[nodiscard]] Uuid next_id();

/// Returns nothing if neither is given. A negative delay counts as none.
[[nodiscard]] std::optional<DueTime> due_of(
    std::optional<milliseconds> delay, std::optional<std::chrono::system_clock::time_point> at);

/// Calls `write` with consecutive parts that each fit into one statement.
void in_parts(std::span<const NewEvent> events,
              const std::function<void(std::span<const NewEvent>)>& write);

}  // namespace postrider::client
