#include "store/postgres/connection/handler_pipeline.hpp"

#include <libpq-fe.h>

#include <algorithm>
#include <atomic>

#include "base/assert.hpp"
#include "base/try.hpp"
#include "store/postgres/connection/libpq_driver.hpp"
#include "store/postgres/connection/postgres_error_field.hpp"
#include "store/postgres/connection/postgres_errors.hpp"
#include "store_postgres_sql.hpp"

namespace postrider::store::postgres {
namespace {

/// A handler that runs DEALLOCATE ALL would do so on every other connection too.
std::atomic<bool> handlers_drop_statements = false;

Error pipeline_lost(pg_conn* connection) {
  return connection_lost(PQerrorMessage(connection), "the transaction", Stage::before_commit);
}

Result<Rows> next_pipeline_result(pg_conn* connection, std::string_view doing) {
  ResultHandle result(PQgetResult(connection));
  const auto status = PQresultStatus(result.get());
  if (status == PGRES_COMMAND_OK || status == PGRES_TUPLES_OK) {
    PQclear(PQgetResult(connection));  // A null follows the result of each statement.
    return Rows(result.release());
  }
  if (error_field(result.get(), PG_DIAG_SQLSTATE) == unknown_statement_state)
    handlers_drop_statements = true;
  return doing == "COMMIT" ? commit_error_of(connection, result.get())
                           : error_of(connection, result.get(), doing);
}

/// Reads past the statements that an error has skipped. Two nulls mean that nothing more will come.
void leave_pipeline(pg_conn* connection) {
  for (int nulls = 0; nulls < 2 && PQstatus(connection) == CONNECTION_OK;) {
    const ResultHandle result(PQgetResult(connection));
    if (PQresultStatus(result.get()) == PGRES_PIPELINE_SYNC) break;
    nulls = result ? 0 : nulls + 1;
  }
  PQexitPipelineMode(connection);
}

}  // namespace

Result<void> HandlerPipeline::start(std::function<void()> before_commit) {
  transaction_ = {std::move(before_commit), true};
  if (PQtransactionStatus(handle()) != PQTRANS_IDLE) return pipeline_lost(handle());
  return {};
}

void HandlerPipeline::join() {
  transaction_ = {};
}

Result<void> HandlerPipeline::commit() {
  if (has_committed() || owes_begin()) return {};
  // The server would answer the COMMIT of a failed transaction without an error.
  if (PQtransactionStatus(handle()) != PQTRANS_INTRANS) return check_open_transaction(handle());
  return send(Then::commit);
}

void HandlerPipeline::roll_back() const {
  const auto status = PQtransactionStatus(handle());
  if (status != PQTRANS_IDLE && status != PQTRANS_UNKNOWN) PQclear(PQexec(handle(), "ROLLBACK"));
}

CallQueue::Answer HandlerPipeline::add(OwnedCall call) {
  waiting_.push_back({std::move(call), std::make_shared<CallQueue::Answer::element_type>()});
  return waiting_.back().answer;
}

Result<void> HandlerPipeline::send(Then then) {
  POSTRIDER_ASSERT(!has_committed());
  auto requests = std::exchange(waiting_, {});
  const bool commits = then == Then::commit && transaction_.before_commit;
  if (commits) {
    transaction_.before_commit();
    requests.push_back({{"COMMIT", {}, "COMMIT"}});
  }
  if (std::exchange(transaction_.owes_begin, false))
    requests.insert(requests.begin(), Request{{"BEGIN", {}, "BEGIN"}});
  if (requests.empty()) return {};
  auto done = exchange(requests);
  for (const auto& request : requests) {
    if (request.answer && !request.answer->has_value()) request.answer->emplace(done.error());
  }
  if (!transaction_.has_started) transaction_.has_started = done.ok();
  transaction_.has_committed = commits && done.ok();
  return done;
}

// There is one Sync, so an error skips all that follows, and a pooler keeps the server's session.
Result<void> HandlerPipeline::exchange(std::vector<Request>& requests) {
  POSTRIDER_TRY(enter_pipeline());
  auto* const connection = handle();
  if (!std::ranges::all_of(requests, [this](Request& each) { return write(each); }) ||
      PQpipelineSync(connection) == 0) {
    return pipeline_lost(connection);
  }
  Result<void> done;
  for (const auto& request : requests) {
    if (done) done = read(request);
  }
  leave_pipeline(connection);
  return done;
}

Result<void> HandlerPipeline::enter_pipeline() {
  auto* const connection = handle();
  // This discards the results that a handler has not read, and ends its COPY.
  if (PQtransactionStatus(connection) == PQTRANS_ACTIVE) PQclear(PQexec(connection, ""));
  if (const int process = PQbackendPID(connection); std::exchange(process_, process) != process) {
    is_direct_.reset();  // libpqxx 6 reconnects by itself.
    prepared_.clear();
  }
  if (!is_direct_) {  // A pooler makes up the process that it names at the login.
    const ResultHandle row(
        PQexec(connection, std::string(sql::store_postgres::session_pid).c_str()));
    if (PQntuples(row.get()) != 1) return error_of(connection, row.get(), "session_pid");
    is_direct_ = PQgetvalue(row.get(), 0, 0) == std::to_string(process_);
  }
  if (!check_idle_handle(connection) || PQenterPipelineMode(connection) == 0)
    return pipeline_lost(connection);
  return {};
}

bool HandlerPipeline::write(Request& request) const {
  auto* const connection = handle();
  const auto& call = request.call;
  const auto raw = call.parameters.raw();
  const int count = call.parameters.count();
  // The statements without parameters, such as COMMIT, have no plan to keep.
  if (count == 0 || is_direct_ != true || handlers_drop_statements) {
    return PQsendQueryParams(connection, call.text.c_str(), count, nullptr, raw.values.data(),
                             raw.lengths.data(), raw.formats.data(), /*resultFormat=*/1) != 0;
  }
  const auto name = "postrider_" + call.statement;
  request.prepares = !prepared_.contains(call.statement);
  if (request.prepares &&
      PQsendPrepare(connection, name.c_str(), call.text.c_str(), 0, nullptr) == 0)
    return false;
  return PQsendQueryPrepared(connection, name.c_str(), count, raw.values.data(), raw.lengths.data(),
                             raw.formats.data(), /*resultFormat=*/1) != 0;
}

Result<void> HandlerPipeline::read(const Request& request) {
  const auto& name = request.call.statement;
  if (request.prepares) {
    POSTRIDER_TRY(next_pipeline_result(handle(), name));
    prepared_.insert(name);
  }
  auto rows = POSTRIDER_TRY(next_pipeline_result(handle(), name));
  if (request.answer) request.answer->emplace(std::move(rows));
  return {};
}

}  // namespace postrider::store::postgres
