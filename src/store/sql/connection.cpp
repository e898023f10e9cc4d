#include "store/sql/connection.hpp"

#include <ranges>

#include "base/try.hpp"
#include "store/common/sql_names.hpp"
#include "store/sql/outbox/writing.hpp"
#include "store_sql_sql.hpp"

namespace postrider::store {
namespace {

/// See list_parameters.hpp.
void bind_text_or_list(Query& query, const char* name, std::string_view text) {
  auto items = text | std::views::split(',') | std::views::transform([](const auto& item) {
                 return std::string(item.begin(), item.end());
               });
  if (std::string_view(name).ends_with("seq_list")) {
    std::vector<std::int64_t> seqs;
    for (const auto& item : items)
      seqs.push_back(std::stoll(item));
    query.bind_list(name, seqs);
  } else if (std::string_view(name).ends_with("id_list")) {
    std::vector<Uuid> ids;
    for (const auto& item : items)
      ids.push_back(Uuid::parse(item).value());
    query.bind_ids(name, ids);
  } else {
    query.bind(name, text);
  }
}

}  // namespace

DialectTexts shared_statements() {
  // Lists of columns, in the order in which the code of this folder reads them.
  const auto columns = [](std::string_view word, std::string_view list) {
    return Placeholder{word, list, list, list};
  };
  const std::array lists = {
      columns("{event_summary}",
              "e.seq, e.id, e.aggregate_type, e.aggregate_id, e.aggregate_version, e.type, "
              "e.content_type, coalesce({byte_length e.payload}, length(e.payload_bytes), 0), "
              "e.created_at, {event_available_at}, {routed_at}"),
      columns(
          "{job_detail}",
          "{delivery_columns}, d.job, d.queue, d.transport, d.priority, d.serial_key, "
          "d.serial_limit, d.unique_key, d.on_worker_death, d.max_deaths, d.timeout_limit_ms, "
          "d.deaths - CASE d.status WHEN 'dispatched' THEN 1 ELSE 0 END, d.snoozes, "
          "d.interruptions, d.worker, w.name, w.host, d.cancel_requested_at, d.percent, d.note, "
          "length(d.checkpoint), e.type, e.aggregate_type, e.aggregate_id, e.created_at, "
          "{first_job_id}, d.fairness_key, d.expires_at, d.hooks"),
      columns(
          "{status_counts}",
          "d.route, d.queue, d.job, count(CASE d.status WHEN 'held' THEN 1 END), "
          "count(CASE WHEN d.status = 'pending' AND d.available_at <= :now THEN 1 END), "
          "count(CASE WHEN d.status = 'pending' AND d.available_at > :now THEN 1 END), "
          "count(CASE d.status WHEN 'dispatched' THEN 1 END), "
          "count(CASE WHEN d.status = 'dispatched' AND d.delivery_timeout_at <= :now THEN 1 END), "
          "count(CASE d.status WHEN 'completed' THEN 1 END), "
          "count(CASE WHEN d.status = 'failed' AND d.current = {true} THEN 1 END), "
          "count(CASE d.status WHEN 'discarded' THEN 1 END), "
          "count(CASE d.status WHEN 'cancelled' THEN 1 END), sum(d.attempts), "
          "min(CASE WHEN d.status = 'pending' AND d.available_at <= :now THEN d.available_at END), "
          "min(CASE d.status WHEN 'dispatched' THEN d.dispatched_at END), "
          // A dispatch counts as a death on its row until its end is recorded.
          "sum(d.deaths - CASE d.status WHEN 'dispatched' THEN 1 ELSE 0 END), sum(d.snoozes), "
          "sum(d.interruptions)"),
      columns("{counted_columns}",
              "d.route, d.queue, d.job, d.status, d.current, d.available_at, d.dispatched_at, "
              "d.delivery_timeout_at, d.attempts, d.deaths, d.snoozes, d.interruptions"),
      // The id at a position, counted from 1, of those that :new_ids has without separators.
      Placeholder{"{new_id}", "substr(:new_ids, 36 * @ - 35, 36)",
                  "CAST(substr(:new_ids, CAST(36 * @ - 35 AS integer), 36) AS uuid)",
                  "substr(:new_ids, 36 * @ - 35, 36)"},
      columns("{inbox_entry}",
              "m.id, m.consumer, m.source, m.message_id, m.type, m.ordering_key, m.version, "
              "m.status, m.attempts, m.failure_code, m.available_at, m.received_at")};
  return DialectTexts(sql::store_sql::statements, lists);
}

SqlDialect Session::sql_dialect() const {
  return dialect() == Dialect::mysql ? SqlDialect::mariadb : static_cast<SqlDialect>(dialect());
}

Result<SqlAnswer> Session::run(const SqlCall& call) {
  POSTRIDER_TRY(check_before(call));
  return read_answer(call, *query_of(call));
}

Result<void> Session::run_queued(const SqlCall& call) {
  POSTRIDER_TRY(check_before(call));
  return query_of(call)->run_queued();
}

Result<std::vector<SqlAnswer>> Session::run_all(std::span<const SqlCall> calls, Then then) {
  std::vector<std::unique_ptr<Query>> queued;
  std::vector<SqlAnswer> answers;
  for (const auto& call : calls) {
    POSTRIDER_TRY(check_before(call));
    auto query = query_of(call);
    if (query->queue(&call == &calls.back() ? then : Then::more)) {
      queued.push_back(std::move(query));
    } else {
      auto answer = POSTRIDER_TRY(read_answer(call, *query));
      answers.push_back(std::move(answer));
    }
  }
  for (const auto& query : queued) {
    auto answer = POSTRIDER_TRY(read_answer(calls[answers.size()], *query));
    answers.push_back(std::move(answer));
  }
  return answers;
}

Result<void> Session::add(std::span<const NewEvent> events) {
  POSTRIDER_TRY(insert_all(*this, events, event_ids_));
  return {};
}

std::unique_ptr<Query> Session::query_of(const SqlCall& call) {
  auto query = prepare(call.name, call.text);
  query->infer_types();
  for (const auto& [name, value] : call.parameters) {
    if (const auto* number = std::get_if<std::int64_t>(&value)) query->bind(name, *number);
    if (const auto* text = std::get_if<std::string>(&value)) bind_text_or_list(*query, name, *text);
    if (const auto* time = std::get_if<Timestamp>(&value)) query->bind(name, *time);
    if (const auto* raw = std::get_if<SqlBytes>(&value)) query->bind_bytes(name, raw->bytes);
  }
  return query;
}

Result<SqlAnswer> Session::read_answer(const SqlCall& call, Query& query) const {
  const auto value_in = [&](int column, SqlType type) -> SqlValue {
    if (query.is_null(column)) return {};
    if (type == SqlType::integer) return query.integer(column);
    if (type == SqlType::text) return query.text(column);
    return query.time(column).value_or(Timestamp());
  };
  SqlAnswer answer;
  while (query.next()) {
    auto& row = answer.rows.emplace_back();
    for (const auto type : call.columns)
      row.push_back(value_in(static_cast<int>(row.size()), type));
  }
  POSTRIDER_TRY(query.result());
  answer.affected = changes();
  return answer;
}

AnyQuery Session::named(std::string_view name) {
  const auto text = statements().at(name, dialect());
  return {prepare(name, text), text};
}

Result<bool> Session::changed_by(Query& change) {
  if (auto done = change.run(); !done) return done.error();
  return changes() > 0;
}

Result<void> Session::run_each(std::string_view name, std::size_t count,
                               const std::function<void(AnyQuery&, std::size_t)>& bind,
                               const std::function<Result<void>(Query&, std::size_t)>& read) {
  std::vector<AnyQuery> queued;
  for (std::size_t i = 0; i < count; ++i) {
    auto query = named(name);
    bind(query, i);
    if (query.queue(Then::more)) {
      queued.push_back(std::move(query));
    } else if (auto done = read(query, i); !done) {
      return done;
    }
  }
  for (std::size_t i = 0; i < queued.size(); ++i) {
    if (auto done = read(queued[i], i); !done) return done;
  }
  return {};
}

Result<bool> Session::inserted_by(Query& insert) {
  auto inserted = changed_by(insert);
  if (!inserted && inserted.error().code == ErrorCode::already_exists) return false;
  return inserted;
}

Result<Timestamp> Session::now(std::optional<Timestamp> given) {
  if (given) return *given;
  auto clock = named("clock_now");
  if (const auto time = clock.next() ? clock.time(0) : std::nullopt) return *time;
  if (auto read = clock.result(); !read) return read.error();
  return error(ErrorCode::protocol, Disposition::retry,
               "the database returned a time that cannot be read. Try again, and report it if it "
               "persists.");
}

std::string_view Session::origin() const {
  if (dialect() == Dialect::sqlite) return "sqlite";
  return dialect() == Dialect::postgres ? "postgres" : "mariadb";
}

Error Session::error(ErrorCode code, Disposition disposition, std::string message) const {
  return {code, disposition, std::move(message), std::string(origin()), ""};
}

Result<void> Borrowed::check_names() const {
  return validate(names_,
                  dialect() == Dialect::postgres ? SchemaSupport::optional : SchemaSupport::none);
}

/// A participant's handler runs between two statements, and might end the transaction.
Result<void> Borrowed::check_before(const SqlCall& call) {
  POSTRIDER_TRY(check_names());
  // On PostgreSQL, a handler's failed statement aborts the transaction. Its savepoint revives it.
  if (dialect() == Dialect::postgres && call.text.starts_with("ROLLBACK TO")) return {};
  return check_transaction();
}

Result<void> Borrowed::in_savepoint(const Work& work) {
  const auto send = [this](std::string_view text) { return prepare(text, text)->run(); };
  if (auto begun = send("SAVEPOINT postrider"); !begun) return begun;
  auto done = work();
  // Some errors have ended the whole transaction, and the savepoint with it. The first error is the
  // one to report.
  if (!done) static_cast<void>(send("ROLLBACK TO SAVEPOINT postrider"));
  auto ended = send("RELEASE SAVEPOINT postrider");
  if (!done) on_write_failed(done.error());
  return done ? ended : done;
}

}  // namespace postrider::store
