#pragma once
/// \file
/// Statements that are written once for all databases, in the terms of libpq.

#include <functional>

#include <postrider/saga/store.hpp>

#include "store/postgres/postgres_connection.hpp"

namespace postrider::store::postgres {

/// Numbers the parameters of `call`, has `execute` run it, and decodes the rows.
Result<SqlAnswer> run_sql_call(const SqlCall& call,
                               const std::function<Result<Rows>(const Call&)>& execute);

}  // namespace postrider::store::postgres
