#include "store/postgres/connection/postgres_session.hpp"

#include <fmt/format.h>
#include <libpq-fe.h>

#include <bit>
#include <functional>
#include <map>

#include <postrider/libpq.hpp>

#include "base/assert.hpp"
#include "base/try.hpp"
#include "store/common/outbox_writing.hpp"
#include "store/common/sql_names.hpp"
#include "store/postgres/connection/handler_pipeline.hpp"
#include "store/postgres/connection/libpq_driver.hpp"
#include "store/postgres/connection/postgres_event_columns.hpp"
#include "store/sql/schema.hpp"
#include "store_postgres_sql.hpp"

namespace postrider::store::postgres {
namespace {

/// Each `:name` becomes a numbered parameter with the type of its value, or NULL if it is not
/// bound.
class PostgresQuery final : public Query {
 public:
  PostgresQuery(CallSender& sender, std::string_view name, std::string_view sql)
      : sender_(sender), name_(name), sql_(sql) {}

  Query& bind(const char* name, std::int64_t value) override {
    return keep(name, "bigint", parameters_.integer(value));
  }
  Query& bind(const char* name, std::string_view text) override {
    return keep(name, "text", parameters_.text(text));
  }
  Query& bind(const char* name, Timestamp time) override {
    return keep(name, "timestamptz", parameters_.time(time));
  }
  Query& bind_real(const char* name, double value) override {
    return keep(name, "float8", parameters_.integer(std::bit_cast<std::int64_t>(value)));
  }
  Query& bind_bytes(const char* name, std::string_view bytes) override {
    return keep(name, "bytea", parameters_.bytes(bytes));
  }
  Query& bind_list(const char* name, std::span<const std::int64_t> values) override {
    return keep(name, "bigint[]", parameters_.integers(values));
  }
  Query& bind_list(const char* name, std::span<const std::string> texts) override {
    return keep(name, "text[]", parameters_.texts(texts));
  }
  Query& bind_id(const char* name, const Uuid& id) override {
    return keep(name, "uuid", parameters_.uuid(id));
  }
  Query& bind_ids(const char* name, std::span<const Uuid> ids) override {
    return keep(name, "uuid[]", parameters_.uuids(ids));
  }

  void infer_types() override { typed_ = false; }

  bool queue(Then then) override {
    queued_ = sender_.send_later(make_call(parameters_), then);
    return queued_ != nullptr;
  }
  bool next() override {
    if (row_ < 0) execute();
    return ++row_ < rows_.size();
  }
  Result<void> result() const override { return result_; }

  bool is_null(int column) const override { return rows_.is_null(row_, column); }
  std::int64_t integer(int column) const override { return rows_.any_integer(row_, column); }
  double real(int column) const override { return std::bit_cast<double>(integer(column)); }
  std::string text(int column) const override {
    if (!is_null(column) && rows_.is_uuid(column)) return rows_.uuid(row_, column).to_string();
    return std::string(rows_.text(row_, column));
  }
  std::optional<Timestamp> time(int column) const override { return rows_.time_if(row_, column); }

 private:
  Query& keep(const char* name, std::string_view type, const Parameters& with_value) {
    POSTRIDER_ASSERT(sql_.find(name) != std::string_view::npos);
    numbered_[name] = fmt::format("${}", with_value.count());
    if (typed_) numbered_[name].append("::").append(type);
    return *this;
  }

  [[nodiscard]] std::string render() const {
    std::string text;
    auto rest = sql_;
    for (auto colon = rest.find(':'); colon != std::string_view::npos; colon = rest.find(':')) {
      const bool is_cast = rest.substr(colon).starts_with("::");
      const auto end =
          is_cast ? colon + 2 : rest.find_first_not_of("abcdefghijklmnopqrstuvwxyz_", colon + 1);
      const auto word = rest.substr(colon, end - colon);
      const auto bound = numbered_.find(word);
      text.append(rest.substr(0, colon));
      const bool is_parameter = !is_cast && word.size() > 1;
      const std::string_view unbound = is_parameter ? "NULL" : word;
      text.append(bound != numbered_.end() ? bound->second : unbound);
      rest.remove_prefix(colon + word.size());
    }
    return text.append(rest);
  }

  /// The text depends on what is bound, so it is prepared under a name that tells its forms apart.
  [[nodiscard]] OwnedCall make_call(Parameters parameters) const {
    auto text = render();
    auto form = fmt::format("{}_{:x}", name_, std::hash<std::string>()(text));
    return {std::move(form), std::move(parameters), std::move(text)};
  }

  Result<Rows> send_now() {
    const auto call = make_call({});
    return sender_.send({call.statement, std::move(parameters_), call.text});
  }

  void execute() {
    auto answer = queued_ ? sender_.rows_of(queued_) : send_now();
    if (answer) {
      rows_ = std::move(answer).value();
    } else {
      result_ = std::move(answer).error();
    }
  }

  CallSender& sender_;
  std::string_view name_;
  std::string_view sql_;
  Parameters parameters_;
  std::map<std::string_view, std::string> numbered_;
  bool typed_ = true;
  CallQueue::Answer queued_;
  Rows rows_;
  int row_ = -1;
  Result<void> result_;
};

}  // namespace

const DialectTexts& all_statements() {
  static const auto& all = *new auto(shared_statements().add(sql::store_postgres::statements));
  return all;
}

std::unique_ptr<Query> CallSender::make_query(std::string_view name, std::string_view sql) {
  return std::make_unique<PostgresQuery>(*this, name, sql);
}

Result<void> CallSender::send_events(std::span<const NewEvent> events,
                                     std::span<const EventId> ids) {
  NewEventColumns columns;
  for (std::size_t i = 0; i < events.size(); ++i) {
    if (auto added = columns.add(events[i], ids[i]); !added) return added;
  }
  const auto rows =
      send({"events_insert", columns.insert_parameters(), sql::store_postgres::events_insert});
  if (!rows) return rows.error();
  if (rows->affected() != std::ssize(events)) return nothing_written("postgres");
  return {};
}

Result<void> PostgresSession::ready(Deadline deadline) {
  deadline_ = deadline;
  return native_.open(deadline);
}

Result<Rows> PostgresSession::send(const Call& call) {
  const std::string name(call.statement);
  return note_changes(run_now({name, call.parameters, std::string(call.text)}));
}

Result<Rows> PostgresSession::note_changes(Result<Rows> rows) {
  if (rows) changes_ = rows->affected();
  return rows;
}

/// Inside a transaction, `run_part` fails once that has ended, where `read` would connect again.
PostgresSession::Reply PostgresSession::send_trip(Trip trip) {
  std::vector<Call> calls;
  for (auto& call : trip.statements)
    calls.push_back({call.statement, std::move(call.parameters), call.text});
  auto rows = trip.in_transaction
                  ? native_.run_part(std::move(calls), {trip.read_only, trip.begins, trip.commits},
                                     deadline_)
                  : native_.read(calls, deadline_);
  if (rows) return {std::move(rows).value()};
  return {{}, std::move(rows).error()};
}

Result<void> PostgresSession::run_writing(Deadline deadline, const Work& work) {
  if (auto opened = ready(deadline); !opened) return opened;
  return run_transaction(/*read_only=*/false, work);
}

Result<void> PostgresSession::run_reading(Deadline deadline, const Work& work) {
  if (auto opened = ready(deadline); !opened) return opened;
  return run_transaction(/*read_only=*/true, work);
}

Result<void> BorrowedPostgres::check_transaction() {
  if (pipeline_ != nullptr && pipeline_->owes_begin())
    return check_client_encoding(pg_encoding_to_char(PQclientEncoding(handle())));
  return check_open_transaction(handle());
}

pg_conn* BorrowedPostgres::handle() const {
  return pipeline_ != nullptr ? pipeline_->handle() : connection_;
}

Result<void> BorrowedPostgres::send_together(std::initializer_list<Query*> queries, Then then) {
  if (pipeline_ == nullptr) return {};
  is_gathering_ = true;
  for (auto* const query : queries)
    query->queue(Then::more);
  is_gathering_ = false;
  return pipeline_->send(then);
}

CallQueue::Answer BorrowedPostgres::send_later(const OwnedCall& call, Then /*then*/) {
  if (!is_gathering_) return nullptr;
  return pipeline_->add({call.statement, call.parameters, substitute_names(call.text, names())});
}

Result<Rows> BorrowedPostgres::rows_of(const CallQueue::Answer& answer) {
  auto rows = answer->value();
  if (rows) changes_ = rows->affected();
  return rows;
}

Result<Rows> BorrowedPostgres::send(const Call& call) {
  if (pipeline_ != nullptr) POSTRIDER_TRY(pipeline_->send(Then::more));  // BEGIN may be owed.
  const auto raw = call.parameters.raw();
  ResultHandle result(PQexecParams(handle(), substitute_names(call.text, names()).c_str(),
                                   call.parameters.count(), nullptr, raw.values.data(),
                                   raw.lengths.data(), raw.formats.data(), /*resultFormat=*/1));
  const auto status = PQresultStatus(result.get());
  if (status != PGRES_COMMAND_OK && status != PGRES_TUPLES_OK) {
    return error_of(handle(), result.get(), call.statement);
  }
  Rows rows(result.release());
  changes_ = rows.affected();
  return rows;
}

Result<void> compare_schema(PostgresConnection& connection, Deadline deadline) {
  PostgresSession session(connection);
  if (auto opened = session.ready(deadline); !opened) return opened;
  return store::compare_schema(session);
}

}  // namespace postrider::store::postgres
