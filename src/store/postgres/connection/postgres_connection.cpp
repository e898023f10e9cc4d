#include "store/postgres/connection/postgres_connection.hpp"

#include <libpq-fe.h>
#include <poll.h>

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

#include "base/assert.hpp"
#include "base/try.hpp"
#include "store/common/sql_names.hpp"
#include "store/postgres/connection/postgres_conninfo.hpp"
#include "store/postgres/connection/postgres_error_field.hpp"
#include "store/postgres/connection/postgres_link.hpp"
#include "store/postgres/connection/postgres_session_setup.hpp"
#include "store/postgres/connection/postgres_socket.hpp"
#include "store_postgres_sql.hpp"

namespace postrider::store::postgres {
namespace {

namespace statements = sql::store_postgres;

/// xid8 and pg_current_snapshot came with 13.
constexpr int least_server_version = 130'000;
constexpr int most_partitions = 1024;

constexpr std::string_view begin_statement = "session_begin";
constexpr std::string_view commit_statement = "session_commit";
constexpr std::string_view rollback_statement = "session_rollback";
constexpr std::string_view snapshot_statement = "session_begin_snapshot";
constexpr std::string_view tune_statement = "session_tune_transaction";
constexpr std::string_view limits_statement = "session_limits";

constexpr std::string_view division_by_zero = "22012";

/// So that the server answers before the caller gives up, a lock is waited for less long than a
/// statement, and a statement less long than the call.
constexpr int lock_share_percent = 60;
constexpr int statement_share_percent = 80;
constexpr std::int64_t brief_lock_wait_ms = 250;

using ResultOwner = std::unique_ptr<pg_result, decltype(&PQclear)>;

Error failure(ErrorCode code, Disposition disposition, std::string message) {
  return {code, disposition, std::move(message), "postgres", ""};
}

Result<void> check_options(const PostgresOptions& options) {
  if (options.partitions < 1 || options.partitions > most_partitions) {
    return failure(ErrorCode::config_invalid, Disposition::stop,
                   fmt::format("{} partitions were asked for. Give 1 to {}.", options.partitions,
                               most_partitions));
  }
  if (is_malformed(options.conninfo)) {
    return failure(
        ErrorCode::config_invalid, Disposition::stop,
        "the connection string cannot be read. " + advice_for_malformed(options.conninfo));
  }
  return validate(options.names, SchemaSupport::optional);
}

Parameters limits(Deadline deadline, bool brief_lock_waits) {
  const auto share = [&](int percent) {
    return std::max<std::int64_t>(deadline.remaining().count() * percent / 100, 1);
  };
  auto lock_wait = share(lock_share_percent);
  if (brief_lock_waits) lock_wait = std::min(lock_wait, brief_lock_wait_ms);
  Parameters parameters;
  parameters.text(std::to_string(lock_wait)).text(std::to_string(share(statement_share_percent)));
  return parameters;
}

}  // namespace

/// A result that is awaited; without a statement the end of a transaction.
struct PostgresConnection::Answer {
  std::string_view statement;
  bool preparing = false;
  bool discarded = false;  ///< The caller did not ask for its rows.
};

/// The outermost one gives a borrowed connection back, unless a transaction stays open.
class PostgresConnection::CallScope {
 public:
  explicit CallScope(PostgresConnection& connection) : owner_(connection) { ++owner_.open_scopes_; }
  ~CallScope() {
    if (--owner_.open_scopes_ == 0) owner_.give_back();
  }
  CallScope(const CallScope&) = delete;
  CallScope& operator=(const CallScope&) = delete;

 private:
  PostgresConnection& owner_;
};

PostgresConnection::PostgresConnection(PostgresOptions options, Use use)
    : options_(std::move(options)),
      use_(use),
      open_link_(opener(options_, use)),
      borrower_(options_.pool.get(), options_.conninfo, open_link_, options_.names) {
  if (use == Use::schema) keep_session();
}

PostgresConnection::~PostgresConnection() = default;

OpenLink PostgresConnection::opener(const PostgresOptions& options, Use use) {
  return [own = without_pool(options), use](std::size_t host, Deadline deadline) {
    return PostgresConnection(own, use).connect(host, deadline);
  };
}

pg_conn* PostgresConnection::handle() const {
  return link_ == nullptr ? nullptr : link_->handle.get();
}

void PostgresConnection::close(bool doubts_host) noexcept {
  link_ = nullptr;
  borrower_.close(doubts_host);
  locked_ = false;
  mode_ = Mode::opening;
}

void PostgresConnection::give_back() noexcept {
  if (!link_ || borrower_.keeps_session() || in_transaction()) return;
  if (PQtransactionStatus(handle()) != PQTRANS_IDLE || link_->caches_too_much()) return close();
  link_ = nullptr;
  borrower_.give_back();
}

Result<void> PostgresConnection::open(Deadline deadline) {
  if (mode_ != Mode::opening && !borrower_.keeps_session()) return {};
  const CallScope scope(*this);
  return acquire(deadline);
}

Result<void> PostgresConnection::acquire(Deadline deadline) {
  if (link_ && !link_->is_closed_by_server()) return check_server();
  close();
  if (session_ == 0) POSTRIDER_TRY(check_options(options_));
  auto* const borrowed = POSTRIDER_TRY(borrower_.borrow(open_link_, deadline));
  link_ = static_cast<PostgresLink*>(borrowed);
  auto names = names_in_session(link_->setup, options_.names, use_);
  if (!names) {
    close();
    return names.error();
  }
  names_ = std::move(names).value();
  name_prefix_ = link_->name_prefix(names_, use_ == Use::relay);
  if (borrower_.keeps_session() || node_ != link_->server.node) ++session_;
  node_ = link_->server.node;
  host_ = link_->host;
  identity_ = link_->setup.identity;
  mode_ = link_->setup.pooled ? Mode::pooled : Mode::direct;
  POSTRIDER_TRY(lock_session(deadline));
  return check_server();
}

Result<void> PostgresConnection::check_server() const {
  if (!held_to_ || *held_to_ == identity_) return {};
  return failure(ErrorCode::unavailable, Disposition::retry,
                 "another server has taken over, and the leases were granted by the previous one. "
                 "No action is needed: they are acquired again.");
}

/// It runs on an object of its own, which only sends the opening statements.
Result<std::unique_ptr<Link>> PostgresConnection::connect(std::size_t host, Deadline deadline) {
  const auto conninfo = current_conninfo(options_, deadline);
  if (!conninfo) return conninfo.error();
  auto made = connect_to(*conninfo, Protocol::sql, host, deadline);
  if (!made) return made.error();
  auto link = std::make_unique<PostgresLink>(std::move(made).value());
  link_ = link.get();
  auto* const connection = handle();
  if (PQserverVersion(connection) < least_server_version) {
    return failure(ErrorCode::unsupported, Disposition::stop,
                   fmt::format("the server is PostgreSQL {} and 13 is needed. Use a newer server.",
                               PQserverVersion(connection) / 10'000));
  }
  if (PQsetnonblocking(connection, 1) != 0 || PQenterPipelineMode(connection) == 0) {
    return lost("connect", Stage::before_commit);
  }
  const auto run_calls = [&](std::span<const Call> calls) -> Result<std::vector<Rows>> {
    if (!link_) return lost("connect", Stage::before_commit);
    return exchange(calls, Syncs::at_end, deadline);
  };
  link->setup = POSTRIDER_TRY(set_up_session(run_calls, PQbackendPID(connection), use_));
  link->server = link->setup.server;
  link->host = host;
  link->is_tuned = use_ == Use::relay;
  return std::unique_ptr<Link>(std::move(link));
}

Result<bool> PostgresConnection::keeps_session(Deadline deadline) {
  const CallScope scope(*this);
  POSTRIDER_TRY(acquire(deadline));
  if (!pooled()) return true;
  if (link_->pooler_keeps_session) return *link_->pooler_keeps_session;
  const bool kept = POSTRIDER_TRY(pooler_keeps_session(*this, deadline));
  link_->pooler_keeps_session = kept;
  return kept;
}

Result<void> PostgresConnection::lock_session(Deadline deadline) {
  if (!lock_key_ || locked_ || pooled() || !borrower_.keeps_session()) return {};
  Call call{"session_lock"};
  call.parameters.small_integer(*lock_key_);
  auto rows = exchange(std::vector<Call>{std::move(call)}, Syncs::after_each, deadline);
  if (!rows) return rows.error();
  locked_ = rows->front().boolean(0, 0);
  return {};
}

Result<std::optional<std::int32_t>> PostgresConnection::session_lock(Deadline deadline) {
  if (!is_suspended_) borrower_.keep_session_for_leases();
  // A connection is needed even if none is kept, because the caller asks for the server's identity.
  const CallScope scope(*this);
  POSTRIDER_TRY(acquire(deadline));
  if (auto tried = lock_session(deadline); !tried) return tried.error();
  return locked_ ? lock_key_ : std::nullopt;
}

void PostgresConnection::suspend_session() noexcept {
  if (!borrower_.keeps_pooled_session()) return;
  close();
  borrower_.stop_keeping_session();
  is_suspended_ = true;
}

std::string PostgresConnection::render(const Call& call) const {
  if (!call.text.empty()) return substitute_names(call.text, names_);
  const auto found =
      std::find_if(std::begin(statements::statements), std::end(statements::statements),
                   [&](const auto& row) { return row.name == call.statement; });
  POSTRIDER_ASSERT(found != std::end(statements::statements));
  return substitute_names(found->text, names_);
}

Result<std::vector<Rows>> PostgresConnection::read(std::span<const Call> calls, Deadline deadline) {
  const CallScope scope(*this);
  if (!in_transaction()) POSTRIDER_TRY(acquire(deadline));
  if (!pooled()) return exchange(calls, Syncs::after_each, deadline);
  // A pooler may take the session away when a transaction ends, even if the next is half sent.
  std::vector<Rows> all;
  for (const auto& call : calls) {
    auto rows = exchange({&call, 1}, Syncs::at_end, deadline);
    if (!rows) return rows;
    all.push_back(std::move(rows->front()));
  }
  return all;
}

Result<std::vector<Rows>> PostgresConnection::read_snapshot(std::vector<Call> calls,
                                                            std::span<const Call> afterwards,
                                                            Deadline deadline) {
  const CallScope scope(*this);
  POSTRIDER_TRY(acquire(deadline));
  const auto in_snapshot = std::ssize(calls);
  // A statement that the server ends is named exactly, and leaves the session usable.
  calls.insert(calls.begin(), {{snapshot_statement}, {limits_statement, limits(deadline, false)}});
  calls.push_back({"session_end_snapshot"});
  calls.insert(calls.end(), afterwards.begin(), afterwards.end());
  auto rows = exchange(calls, Syncs::at_end, deadline);
  if (!rows) {
    rollback(deadline);
    return rows;
  }
  rows->erase(rows->begin(), rows->begin() + 2);
  rows->erase(rows->begin() + in_snapshot);
  return rows;
}

Result<std::vector<Rows>> PostgresConnection::write(std::span<const Call> calls,
                                                    Deadline deadline) {
  return run_part({calls.begin(), calls.end()}, {.begins = true, .commits = true}, deadline);
}

Result<void> PostgresConnection::begin(Deadline deadline) {
  const auto begun = run_part({}, {.begins = true}, deadline);
  return begun ? Result<void>() : begun.error();
}

Result<std::vector<Rows>> PostgresConnection::run_part(std::vector<Call> calls,
                                                       TransactionPart part, Deadline deadline) {
  const CallScope scope(*this);
  if (part.begins) POSTRIDER_TRY(acquire(deadline));
  if (!part.begins && !in_transaction()) return lost("a transaction", Stage::before_commit);
  const auto asked = std::ssize(calls);
  if (part.begins && part.read_only) {
    calls.insert(calls.begin(), Call{snapshot_statement});
  } else if (part.begins) {
    calls.insert(calls.begin(),
                 {{begin_statement}, {limits_statement, limits(deadline, brief_lock_waits_)}});
  }
  if (part.commits) calls.push_back({part.read_only ? "session_end_snapshot" : commit_statement});
  auto rows = exchange(calls, Syncs::at_end, deadline);
  if (!rows) {
    rollback(deadline);
    return rows;
  }
  if (part.commits) rows->pop_back();
  rows->erase(rows->begin(), rows->end() - asked);
  return rows;
}

Result<std::vector<Rows>> PostgresConnection::run(std::span<const Call> calls, Deadline deadline) {
  if (!in_transaction()) return lost("a transaction", Stage::before_commit);
  auto rows = exchange(calls, Syncs::at_end, deadline);
  if (!rows) rollback(deadline);
  return rows;
}

Result<void> PostgresConnection::commit(Deadline deadline) {
  const CallScope scope(*this);
  if (!in_transaction()) return lost("a transaction", Stage::before_commit);
  auto committed = exchange(std::vector<Call>{{commit_statement}}, Syncs::at_end, deadline);
  if (committed) return {};
  rollback(deadline);
  return committed.error();
}

bool PostgresConnection::in_transaction() const {
  return link_ && PQtransactionStatus(handle()) == PQTRANS_INTRANS;
}

/// A connection whose transaction cannot be ended is closed, which ends it too.
void PostgresConnection::rollback(Deadline deadline) {
  const CallScope scope(*this);
  if (!link_ || PQtransactionStatus(handle()) == PQTRANS_IDLE) return;
  const std::string detail = std::move(error_detail_);
  const auto rolled_back =
      exchange(std::vector<Call>{{rollback_statement}}, Syncs::at_end, deadline);
  if (!rolled_back) close();
  error_detail_ = detail;
}

Result<void> PostgresConnection::run_script(std::string_view sql, std::string_view doing,
                                            Deadline deadline) {
  if (!in_transaction()) return lost(doing, Stage::before_commit);
  auto* const connection = handle();
  // Several statements in one string are not for pipelines.
  const bool sent =
      PQexitPipelineMode(connection) != 0 && PQsendQuery(connection, std::string(sql).c_str()) != 0;
  if (!sent) return lost(doing, Stage::before_commit);
  Result<void> done;
  for (;;) {
    if (auto there = await_result(doing, Stage::before_commit, deadline); !there) return there;
    const ResultOwner result(PQgetResult(connection), &PQclear);
    if (!result) break;
    const auto status = PQresultStatus(result.get());
    if (status == PGRES_FATAL_ERROR && done.ok()) {
      done = take_error(result.get(), doing, Stage::before_commit, Stage::before_commit);
      if (!link_) return done;
    }
  }
  if (PQenterPipelineMode(connection) == 0) return lost(doing, Stage::before_commit);
  if (!done) rollback(deadline);
  return done;
}

Result<std::vector<std::string>> PostgresConnection::await_notification(int wake,
                                                                        Deadline deadline) {
  const auto heard = POSTRIDER_TRY(await_channels(wake, deadline));
  std::vector<std::string> said;
  for (const auto& [channel, payloads] : heard)
    said.insert(said.end(), payloads.begin(), payloads.end());
  return said;
}

Result<PayloadsByChannel> PostgresConnection::await_channels(int wake, Deadline deadline) {
  constexpr std::string_view doing = "a notification";
  if (!link_) return lost(doing, Stage::before_commit);
  for (;;) {
    if (PQconsumeInput(handle()) == 0) return lost(doing, Stage::before_commit);
    auto said = notifications();
    const auto left = deadline.remaining().count();
    if (!said.empty() || left == 0) return said;
    std::array<pollfd, 2> waiting{{{PQsocket(handle()), POLLIN, 0}, {wake, POLLIN, 0}}};
    ::poll(waiting.data(), waiting.size(), static_cast<int>(std::min<std::int64_t>(left, 60'000)));
    if (waiting[1].revents != 0) return said;
  }
}

PayloadsByChannel PostgresConnection::notifications() {
  PayloadsByChannel said;
  while (auto* const notification = PQnotifies(handle())) {
    said[notification->relname].emplace_back(notification->extra);
    PQfreemem(notification);
  }
  return said;
}

Result<std::vector<Rows>> PostgresConnection::exchange(std::span<const Call> calls, Syncs syncs,
                                                       Deadline deadline) {
  POSTRIDER_ASSERT(!calls.empty());
  error_detail_.clear();
  if (deadline.passed()) return deadline_passed(calls.front().statement, Stage::before_commit);
  const bool commits = calls.back().statement == commit_statement;
  const Stage when_lost = commits ? Stage::commit : Stage::before_commit;
  std::vector<Answer> awaited;
  const bool sent =
      mode_ == Mode::direct ? send(calls, syncs, awaited) : send_unprepared(calls, awaited);
  if (!sent) return lost(calls.front().statement, when_lost);
  return receive(awaited, when_lost, deadline);
}

/// The settings have a transaction of their own, so that a rollback cannot undo them.
bool PostgresConnection::send_tuning(std::vector<Answer>& awaited) {
  const bool wanted = use_ == Use::relay;
  if (std::exchange(link_->is_tuned, wanted) == wanted) return true;
  const Call call{wanted ? "session_tune" : "session_untune"};
  const auto pid = std::to_string(PQbackendPID(handle()));
  const char* const value = pid.c_str();
  awaited.push_back({call.statement, false, true});
  awaited.push_back({});
  return PQsendQueryParams(handle(), render(call).c_str(), 1, nullptr, &value, nullptr, nullptr,
                           1) != 0 &&
         PQpipelineSync(handle()) != 0;
}

bool PostgresConnection::send(std::span<const Call> calls, Syncs syncs,
                              std::vector<Answer>& awaited) {
  auto* const connection = handle();
  if (!send_tuning(awaited)) return false;
  std::set<std::string_view> preparing;
  for (const auto& call : calls) {
    const auto name = name_prefix_ + std::string(call.statement);
    if (!link_->prepared.contains(name) && preparing.insert(call.statement).second) {
      const auto text = render(call);
      if (PQsendPrepare(connection, name.c_str(), text.c_str(), 0, nullptr) == 0) return false;
      awaited.push_back({call.statement, true});
    }
    const auto raw = call.parameters.raw();
    if (PQsendQueryPrepared(connection, name.c_str(), call.parameters.count(), raw.values.data(),
                            raw.lengths.data(), raw.formats.data(), 1) == 0) {
      return false;
    }
    awaited.push_back({call.statement});
    const bool sync = syncs == Syncs::after_each || &call == &calls.back();
    if (!sync) continue;
    if (PQpipelineSync(connection) == 0) return false;
    awaited.push_back({});
  }
  return true;
}

bool PostgresConnection::send_unprepared(std::span<const Call> calls,
                                         std::vector<Answer>& awaited) {
  auto* const connection = handle();
  const auto send_one = [&](const Call& call, bool discarded) {
    const auto raw = call.parameters.raw();
    awaited.push_back({call.statement, false, discarded});
    return PQsendQueryParams(connection, render(call).c_str(), call.parameters.count(), nullptr,
                             raw.values.data(), raw.lengths.data(), raw.formats.data(), 1) != 0;
  };
  // Each transaction may run in another session, so it brings the relay's settings along.
  if (pooled() && use_ == Use::relay && PQtransactionStatus(connection) == PQTRANS_IDLE) {
    const auto first = calls.front().statement;
    if (first == begin_statement || first == snapshot_statement) {
      if (!send_one(calls.front(), false)) return false;
      calls = calls.subspan(1);
    }
    Call tune{tune_statement};
    tune.parameters.time(link_->setup.server_start);
    if (!send_one(tune, true)) return false;
  }
  for (const auto& call : calls) {
    if (!send_one(call, false)) return false;
  }
  awaited.push_back({});
  return PQpipelineSync(connection) != 0;
}

Result<std::vector<Rows>> PostgresConnection::receive(const std::vector<Answer>& awaited,
                                                      Stage when_lost, Deadline deadline) {
  std::vector<Rows> rows;
  std::optional<Error> first_error;
  for (const auto& answer : awaited) {
    // A server that has refused one statement takes none of the rest.
    const Stage stage = first_error ? Stage::before_commit : when_lost;
    const auto doing =
        answer.statement.empty() ? std::string_view("the end of a transaction") : answer.statement;
    if (auto there = await_result(doing, stage, deadline); !there) {
      if (first_error) return *first_error;
      if (!deadline.passed()) return there.error();
      return deadline_passed(name_unanswered({&answer, &awaited.back() + 1}, doing), stage);
    }
    ResultOwner result(PQgetResult(handle()), &PQclear);
    const auto status = PQresultStatus(result.get());
    if (status == PGRES_PIPELINE_SYNC) continue;
    if (status == PGRES_COMMAND_OK || status == PGRES_TUPLES_OK) {
      if (answer.preparing) {
        link_->prepared.insert(name_prefix_ + std::string(answer.statement));
      } else if (!answer.discarded) {
        rows.emplace_back(result.release());
      }
    } else if (status != PGRES_PIPELINE_ABORTED && !first_error) {
      // What follows the failed `send_tuning` still runs, and may commit.
      if (answer.discarded && mode_ == Mode::direct) return lost(doing, stage);
      const bool commit = answer.statement == commit_statement;
      first_error =
          take_error(result.get(), doing, commit ? Stage::commit : Stage::before_commit, stage);
      if (!link_) return *first_error;
    }
    // The end of this statement's results.
    if (auto there = await_result(doing, stage, deadline); !there) {
      return first_error ? *first_error : there.error();
    }
    const ResultOwner end(PQgetResult(handle()), &PQclear);
  }
  if (first_error) return *first_error;
  return rows;
}

/// The server sends the answers of a pipeline together, so any statement before the next
/// synchronization may be the slow one. The first that does real work stands for them all.
std::string PostgresConnection::name_unanswered(std::span<const Answer> answers,
                                                std::string_view first) {
  for (const auto& answer : answers) {
    if (answer.statement.empty()) break;
    if (!answer.statement.starts_with("session_")) return std::string(answer.statement);
  }
  return std::string(first);
}

Result<void> PostgresConnection::await_result(std::string_view doing, Stage when_lost,
                                              Deadline deadline) {
  auto* const connection = handle();
  for (;;) {
    const int unsent = PQflush(connection);
    if (PQisBusy(connection) == 0) return {};
    const short events = static_cast<short>(unsent == 1 ? POLLIN | POLLOUT : POLLIN);
    if (!wait_for_socket(connection, events, deadline)) {
      close(/*doubts_host=*/true);
      return deadline_passed(doing, when_lost);
    }
    // A failure here does not end the loop: what the server said last may have been read before.
    if (PQconsumeInput(connection) == 0 && PQisBusy(connection) != 0) {
      return lost(doing, when_lost);
    }
  }
}

/// A failed result, and with it perhaps the end of the connection. The server's last word before it
/// closes has a state; an end without a word has none, and then nobody knows how far it came.
Error PostgresConnection::take_error(pg_result* result, std::string_view doing, Stage stage,
                                     Stage when_lost) {
  const std::string state(error_field(result, PG_DIAG_SQLSTATE));
  error_detail_ = error_field(result, PG_DIAG_MESSAGE_DETAIL);
  if (state.empty()) return lost(doing, when_lost);
  if (doing == tune_statement && state == division_by_zero) {
    close();
    return connection_lost("the pooler now leads to another server, or the server has restarted",
                           "the start of a transaction", Stage::before_commit);
  }
  const auto said = error_field(result, PG_DIAG_MESSAGE_PRIMARY);
  // A pooler may accept the login itself, and look for a server only at the first statement.
  auto error =
      doing == "session_open"
          ? login_refused(state, said)
          : server_error(state, said, error_field(result, PG_DIAG_CONSTRAINT_NAME), doing, stage);
  // After these, what was prepared is gone or wrong: a fresh session prepares it again.
  const bool stale = mode_ == Mode::direct && (state.starts_with("26") || state == "0A000");
  const bool forget = stale || state.starts_with("57P");
  // A session stays read-only after the database's default is lifted or its address has moved on.
  const bool read_only = error.code == ErrorCode::primary_not_writable;
  if (forget || read_only || PQstatus(handle()) == CONNECTION_BAD) close();
  return error;
}

Error PostgresConnection::lost(std::string_view doing, Stage stage) {
  const std::string said = link_ ? PQerrorMessage(handle()) : "";
  close(/*doubts_host=*/true);
  return connection_lost(said, doing, stage);
}

}  // namespace postrider::store::postgres
