#pragma once
/// \file
/// The checks and errors of the application's own connection of libpq.
///
/// Thread safety: that of the connection.

#include <memory>
#include <string_view>

#include <postrider/result.hpp>

struct pg_conn;
struct pg_result;

namespace postrider::store::postgres {

struct ClearResult {
  void operator()(pg_result* result) const noexcept;
};
using ResultHandle = std::unique_ptr<pg_result, ClearResult>;

/// The error that a result of the application's connection stands for.
[[nodiscard]] Error error_of(pg_conn* connection, const pg_result* result, std::string_view doing);
/// The same for a COMMIT, whose outcome may be unknown.
[[nodiscard]] Error commit_error_of(pg_conn* connection, const pg_result* result);

/// What every call checks first. Errors: `invalid_argument` for a null handle, a running command or
/// pipeline mode; `unavailable` when the connection is gone.
[[nodiscard]] Result<void> check_idle_handle(pg_conn* connection);

/// Errors: also `no_transaction` if none is open or it has failed, and `unsupported` unless the
/// client's encoding is UTF-8.
[[nodiscard]] Result<void> check_open_transaction(pg_conn* connection);

}  // namespace postrider::store::postgres
