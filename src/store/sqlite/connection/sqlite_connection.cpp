#include "store/sqlite/connection/sqlite_connection.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sqlite3.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <iterator>
#include <thread>
#include <utility>

#include "base/assert.hpp"
#include "base/timestamp_text.hpp"
#include "base/try.hpp"
#include "base/utf8.hpp"
#include "store/common/outbox_writing.hpp"
#include "store/common/sql_names.hpp"
#include "store/common/strings_codec.hpp"
#include "store/sql/rows.hpp"
#include "store_sqlite_sql.hpp"

namespace postrider::store::sqlite {
namespace {

/// A longer wait between two looks at a lock adds latency, a shorter one costs CPU. Commits with
/// fsync take about half a millisecond on an SSD.
constexpr std::uint64_t longest_lock_wait_us = 8'000;

bool is_fsync_failure(int code) {
  return code == SQLITE_IOERR_FSYNC || code == SQLITE_IOERR_DIR_FSYNC;
}

/// Codes after which the handle is not trusted any more.
bool spoils_handle(int code) {
  const int primary = code & 0xff;
  return primary == SQLITE_IOERR || primary == SQLITE_CORRUPT || primary == SQLITE_NOTADB ||
         primary == SQLITE_CANTOPEN || primary == SQLITE_READONLY;
}

/// All zero when there is no such file.
struct stat file_status(const std::string& path) {
  struct stat status {};
  return ::stat(path.c_str(), &status) == 0 ? status : decltype(status){};
}

}  // namespace

const DialectTexts& all_statements() {
  static const auto& all = *new auto(shared_statements().add(sql::store_sqlite::statements));
  return all;
}

std::string_view statement_name(std::string_view text) {
  const auto& all = sql::store_sqlite::statements;
  const auto* const found = std::find_if(std::begin(all), std::end(all),
                                         [&](const auto& each) { return each.text == text; });
  return found == std::end(all) ? text : found->name;
}

SqliteQuery::SqliteQuery(SqliteFailures& failures, sqlite3_stmt* statement, std::string_view text)
    : failures_(&failures), statement_(statement), text_(text) {
  // Two runs of one statement at a time would overwrite each other.
  POSTRIDER_ASSERT(sqlite3_stmt_busy(statement) == 0);
}

SqliteQuery::SqliteQuery(SqliteFailures& failures, Error error)
    : failures_(&failures), error_(std::move(error)) {}

SqliteQuery::SqliteQuery(SqliteQuery&& other) noexcept
    : failures_(other.failures_),
      statement_(std::exchange(other.statement_, nullptr)),
      text_(other.text_),
      error_(std::move(other.error_)) {}

SqliteQuery::~SqliteQuery() {
  if (statement_ == nullptr) return;
  sqlite3_reset(statement_);
  sqlite3_clear_bindings(statement_);
}

int SqliteQuery::index_of(const char* name) const {
  const int index = sqlite3_bind_parameter_index(statement_, name);
  POSTRIDER_ASSERT(index > 0);
  return index;
}

void SqliteQuery::keep(int code) {
  if (code != SQLITE_OK && !error_)
    error_ = failures_->failure(code, statement_name(text_), Phase::ordinary);
}

Query& SqliteQuery::bind(const char* name, std::int64_t value) {
  if (!error_) keep(sqlite3_bind_int64(statement_, index_of(name), value));
  return *this;
}

Query& SqliteQuery::bind(const char* name, std::string_view text) {
  // A null pointer would be bound as NULL, and an empty view may hold one.
  const char* const data = text.data() == nullptr ? "" : text.data();
  if (!error_) {
    keep(sqlite3_bind_text64(statement_, index_of(name), data, text.size(), SQLITE_TRANSIENT,
                             SQLITE_UTF8));
  }
  return *this;
}

Query& SqliteQuery::bind(const char* name, Timestamp time) {
  return bind(name, timestamp_text(time));
}

Query& SqliteQuery::bind_list(const char* name, std::span<const std::int64_t> values) {
  return bind(name, fmt::format("[{}]", fmt::join(values, ",")));
}

Query& SqliteQuery::bind_list(const char* name, std::span<const std::string> texts) {
  return bind(name, encode_strings(texts));
}

Query& SqliteQuery::bind_real(const char* name, double value) {
  if (!error_) keep(sqlite3_bind_double(statement_, index_of(name), value));
  return *this;
}

Query& SqliteQuery::bind_borrowed_text(const char* name, std::string_view text) {
  const char* const data = text.data() == nullptr ? "" : text.data();
  if (!error_) {
    keep(sqlite3_bind_text64(statement_, index_of(name), data, text.size(), SQLITE_STATIC,
                             SQLITE_UTF8));
  }
  return *this;
}

Query& SqliteQuery::bind_bytes(const char* name, std::string_view bytes) {
  const char* const data = bytes.data() == nullptr ? "" : bytes.data();
  if (!error_) {
    keep(sqlite3_bind_blob64(statement_, index_of(name), data, bytes.size(), SQLITE_STATIC));
  }
  return *this;
}

bool SqliteQuery::next() {
  if (error_) return false;
  const int code = sqlite3_step(statement_);
  if (code == SQLITE_ROW) return true;
  if (code != SQLITE_DONE) keep(code);
  return false;
}

Result<void> SqliteQuery::result() const {
  if (error_) return *error_;
  return {};
}

bool SqliteQuery::is_null(int column) const {
  return sqlite3_column_type(statement_, column) == SQLITE_NULL;
}

std::int64_t SqliteQuery::integer(int column) const {
  return sqlite3_column_int64(statement_, column);
}

double SqliteQuery::real(int column) const {
  return sqlite3_column_double(statement_, column);
}

std::string SqliteQuery::text(int column) const {
  // The order matters: asking for the bytes may convert the value, and with it its size.
  const void* const bytes = sqlite3_column_blob(statement_, column);
  const std::size_t count = size(column);
  return count == 0 ? std::string() : std::string(static_cast<const char*>(bytes), count);
}

std::optional<Timestamp> SqliteQuery::time(int column) const {
  return is_null(column) ? std::nullopt : parse_timestamp(text(column));
}

std::size_t SqliteQuery::size(int column) const {
  return static_cast<std::size_t>(sqlite3_column_bytes(statement_, column));
}

void PreparedStatements::Finalize::operator()(sqlite3_stmt* statement) const noexcept {
  sqlite3_finalize(statement);
}

SqliteQuery PreparedStatements::query(sqlite3* database, const SchemaNames& names,
                                      SqliteFailures& failures, std::string_view sql,
                                      std::string_view doing) {
  POSTRIDER_ASSERT(database != nullptr);
  auto& prepared = prepared_[sql.data()];
  if (!prepared) {
    const auto text = substitute_names(fill_words(sql, Dialect::sqlite), names);
    sqlite3_stmt* made = nullptr;
    const int code = sqlite3_prepare_v3(database, text.data(), static_cast<int>(text.size()),
                                        SQLITE_PREPARE_PERSISTENT, &made, nullptr);
    if (code != SQLITE_OK)
      return {failures, failures.failure(code, statement_name(doing), Phase::ordinary)};
    prepared.reset(made);
  }
  return {failures, prepared.get(), doing};
}

void PreparedStatements::leak() noexcept {
  for (auto& [sql, prepared] : prepared_)
    static_cast<void>(prepared.release());
}

Result<void> insert_each(Session& session, std::span<const NewEvent> events,
                         std::span<const EventId> ids) {
  for (std::size_t i = 0; i < events.size(); ++i) {
    const auto& event = events[i];
    const auto query = session.prepare("events_insert", sql::store_sqlite::events_insert);
    auto& insert = static_cast<SqliteQuery&>(*query);
    if (auto bound = bind_event_fields(insert, event, ids[i]); !bound) return bound;
    // A payload that SQLite returns unchanged as text is stored readable. Functions and shells cut
    // a text at NUL.
    if (event.payload.find('\0') == std::string::npos && !first_invalid_utf8(event.payload)) {
      insert.bind_borrowed_text(":payload", event.payload);
    } else {
      insert.bind_bytes(":payload_bytes", event.payload);
    }
    if (auto written = insert.run(); !written) return written;
    if (session.changes() != 1) return nothing_written("sqlite");
  }
  return {};
}

void SqliteConnection::CloseDatabase::operator()(sqlite3* database) const noexcept {
  sqlite3_close_v2(database);
}

SqliteConnection::SqliteConnection(SqliteOptions options, Access access)
    : options_(std::move(options)),
      access_(access),
      random_(system_random()),
      deadline_(Deadline::after(milliseconds::zero())) {}

SqliteConnection::~SqliteConnection() {
  close();
}

Result<void> SqliteConnection::ready(Deadline deadline) {
  deadline_ = deadline;
  if (final_) return *final_;
  if (auto checked = check_process(); !checked) return checked;
  if (auto followed = follow_replaced_file(); !followed) return followed;
  if (reopen_) close();
  if (database_) return {};
  if (auto checked = check_options(); !checked) return checked;
  return open();
}

// In WAL mode SQLite goes on using a file that was deleted or renamed over, and reports no error.
// Opening the new file could damage it while it is still being copied, or while the old file's log
// lies beside it.
Result<void> SqliteConnection::follow_replaced_file() {
  if (!database_) return {};
  int moved = 0;
  sqlite3_file_control(database_.get(), "main", SQLITE_FCNTL_HAS_MOVED, &moved);
  if (moved == 0) {
    if (log_inode_ == 0) log_inode_ = file_status(log_path()).st_ino;
    return {};
  }
  const auto size = file_status(options_.path).st_size;
  const bool complete = std::exchange(replacement_size_, size) == size && size > 0;
  const auto log = file_status(log_path());
  if (complete && (log.st_ino != log_inode_ || log.st_size == 0)) {
    reopen_ = true;
    return {};
  }
  return Error{ErrorCode::unavailable, Disposition::retry,
               fmt::format("the database file {} was deleted or replaced. It is opened again once "
                           "the new file is complete and the old -wal and -shm files are removed.",
                           options_.path),
               "sqlite", ""};
}

Result<void> SqliteConnection::check_process() {
  if (!database_ || process_ == ::getpid()) return {};
  return Error{
      ErrorCode::invalid_argument, Disposition::stop,
      fmt::format(
          "this object was opened by process {} before a fork. Create a new one in the child.",
          process_),
      "sqlite", ""};
}

Result<void> SqliteConnection::check_options() const {
  if (options_.path.empty() || options_.path == ":memory:") {
    return Error{ErrorCode::config_invalid, Disposition::stop,
                 "the outbox needs a database file that other programs can open. Name one.",
                 "sqlite", ""};
  }
  return validate(options_.names, SchemaSupport::none);
}

Result<void> SqliteConnection::open() {
  if (!options_.create && ::access(options_.path.c_str(), F_OK) != 0) {
    return Error{ErrorCode::not_found, Disposition::stop,
                 fmt::format("there is no database file {}. Check the path, or create it with "
                             "`postrider migrate`.",
                             options_.path),
                 "sqlite", ""};
  }
  int flags = access_ == Access::read_only ? SQLITE_OPEN_READONLY : SQLITE_OPEN_READWRITE;
  if (access_ != Access::read_only && options_.create) flags |= SQLITE_OPEN_CREATE;
  flags |= SQLITE_OPEN_NOMUTEX | SQLITE_OPEN_EXRESCODE;

  sqlite3* opened = nullptr;
  const int code = sqlite3_open_v2(options_.path.c_str(), &opened, flags, nullptr);
  database_.reset(opened);
  process_ = ::getpid();
  if (code != SQLITE_OK) {
    auto error = failure(code, "open the database", Phase::ordinary);
    close();
    return error;
  }
  auto configured = configure();
  if (configured) {
    ++session_;
    synced_version_.reset();
    log_inode_ = file_status(log_path()).st_ino;
    replacement_size_ = 0;
  } else {
    close();
  }
  return configured;
}

Result<void> SqliteConnection::configure() {
  sqlite3_busy_handler(database_.get(), &SqliteConnection::wait_for_lock, this);
  constexpr auto doing = "configure the connection";
  if (auto done = execute("PRAGMA foreign_keys = ON; PRAGMA mmap_size = 0;", doing); !done) {
    return done;
  }
  if (access_ == Access::read_only) return {};
  if (auto done = execute("PRAGMA synchronous = FULL;", doing); !done) return done;
  // Without this, macOS leaves a commit in the drive's cache. Other systems ignore it.
  if (auto done = execute("PRAGMA fullfsync = ON;", doing); !done) return done;
  // An update can move a payload, and an erasure could not find the old copy.
  if (auto done = execute("PRAGMA secure_delete = ON;", doing); !done) return done;
  if (auto done = enter_wal(); !done) return done;
  return check_wal();
}

// SQLite does not ask the busy handler for this one: two programs that open a new file at the same
// moment would fail at once.
Result<void> SqliteConnection::enter_wal() {
  for (int waits = 0;; ++waits) {
    auto done = execute("PRAGMA journal_mode = WAL;", "enter WAL mode");
    if (done || done.error().code != ErrorCode::busy || wait_for_lock(this, waits) == 0) {
      return done;
    }
  }
}

Result<void> SqliteConnection::check_wal() {
  // The pragma answers with the mode that it ended in and not with an error.
  auto mode = query("PRAGMA journal_mode");
  if (mode.next() && mode.text(0) == "wal") return {};
  if (auto read = mode.result(); !read) return read;
  return Error{ErrorCode::unsupported, Disposition::stop,
               fmt::format("the database cannot use a write-ahead log in its location (the journal "
                           "mode is {}). Put the file on a local disk.",
                           mode.text(0)),
               "sqlite", ""};
}

int SqliteConnection::wait_for_lock(void* self, int waits) noexcept {
  auto& connection = *static_cast<SqliteConnection*>(self);
  const auto remaining = connection.deadline_.remaining();
  if (remaining == milliseconds::zero()) return 0;
  // Chance keeps several processes from meeting at every look.
  const std::uint64_t longest =
      std::min(longest_lock_wait_us, std::uint64_t{500} << std::min(waits, 4));
  const std::chrono::microseconds wait(longest / 2 + connection.random_->next() % longest);
  std::this_thread::sleep_for(std::min<std::chrono::microseconds>(wait, remaining));
  return 1;
}

SqliteQuery SqliteConnection::query(std::string_view statement) {
  return prepared_.query(database_.get(), names(), *this, statement, statement);
}

std::unique_ptr<Query> SqliteConnection::prepare(std::string_view name, std::string_view sql) {
  return std::make_unique<SqliteQuery>(prepared_.query(database_.get(), names(), *this, sql, name));
}

Result<void> SqliteConnection::run_script(std::string_view sql, std::string_view doing) {
  POSTRIDER_ASSERT(database_ != nullptr);
  return execute(substitute_names(sql, options_.names).c_str(), doing);
}

Result<void> SqliteConnection::execute(const char* sql, std::string_view doing, Phase phase) {
  const int code = sqlite3_exec(database_.get(), sql, nullptr, nullptr, nullptr);
  if (code != SQLITE_OK) return failure(code, doing, phase);
  return {};
}

std::int64_t SqliteConnection::changes() const {
  return sqlite3_changes64(database_.get());
}

Result<void> SqliteConnection::transaction(const char* begin, Deadline deadline, const Work& work) {
  if (auto opened = ready(deadline); !opened) return opened;
  if (auto begun = execute(begin, "begin a transaction"); !begun) return begun;
  auto done = work();
  if (done) done = execute("COMMIT", "commit", Phase::commit);
  if (!done) roll_back();
  return done;
}

void SqliteConnection::roll_back() noexcept {
  // Some errors have rolled back already, and then this would be one more.
  if (sqlite3_get_autocommit(database_.get()) != 0) return;
  sqlite3_exec(database_.get(), "ROLLBACK", nullptr, nullptr, nullptr);
}

std::string SqliteConnection::log_path() const {
  return sqlite3_filename_wal(sqlite3_db_filename(database_.get(), "main"));
}

Result<std::int64_t> SqliteConnection::data_version() {
  auto row = query("PRAGMA data_version");
  if (row.next()) return row.integer(0);
  return row.result().error();
}

// It uses SQLite's own descriptor. A second one could belong to a log that has replaced ours, and
// closing a descriptor drops the process's POSIX locks on its file.
Result<void> SqliteConnection::sync_log() {
  const auto version = POSTRIDER_TRY(data_version());
  if (synced_version_ == version) return {};
  sqlite3_file* log = nullptr;
  sqlite3_file_control(database_.get(), "main", SQLITE_FCNTL_JOURNAL_POINTER,
                       static_cast<void*>(&log));
  POSTRIDER_ASSERT(log != nullptr && log->pMethods != nullptr);
  const int code = log->pMethods->xSync(log, SQLITE_SYNC_FULL);
  if (code != SQLITE_OK) {
    final_ = sqlite_error(code, "sync the write-ahead log", sqlite3_errstr(code), Phase::ordinary);
    return *final_;
  }
  synced_version_ = version;
  return {};
}

Error SqliteConnection::failure(int code, std::string_view doing, Phase phase) {
  auto error = sqlite_error(code, doing, sqlite3_errmsg(database_.get()), phase);
  if (is_fsync_failure(code)) final_ = error;
  if (spoils_handle(code)) reopen_ = true;
  return error;
}

void SqliteConnection::close() noexcept {
  reopen_ = false;
  if (database_ && process_ != ::getpid()) {
    // A forked child must not touch the parent's handle: closing it could checkpoint and delete
    // the log under the parent's feet. The memory is left to the end of the process.
    prepared_.leak();
    static_cast<void>(database_.release());
  }
  prepared_.finalize();
  database_.reset();
}

}  // namespace postrider::store::sqlite
