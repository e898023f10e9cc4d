#pragma once
/// \file
/// One connection to PostgreSQL: opened when needed, never blocking beyond a deadline, statements
/// prepared by name and sent as pipelines.
///
/// Every exchange is one round trip: everything is sent before the first answer is read. It is kept
/// in libpq's pipeline mode from the start.
///
/// Behind a pooler it leaves nothing in the server's session, which may belong to the application a
/// moment later: statements are not prepared, and settings last for one transaction.
///
/// With `PostgresOptions::pool`, it borrows a physical connection for each call or transaction,
/// unless `keep_session` was called.
///
/// Thread safety: one thread at a time.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/result.hpp>
#include <postrider/store/postgres.hpp>

#include "store/common/pool/borrower.hpp"
#include "store/postgres/connection/postgres_errors.hpp"
#include "store/postgres/connection/postgres_values.hpp"

struct pg_conn;

namespace postrider::store::postgres {

/// One execution of a statement of sql/*.sql.
struct Call {
  std::string_view statement;
  Parameters parameters = {};
  std::string_view text = {};  ///< of a statement from elsewhere, prepared under that name
};

/// What a connection is for.
enum class Use : std::uint8_t {
  relay,   ///< reads and writes on the primary, with plans that keep their form
  people,  ///< reading is allowed on a standby too
  schema,  ///< migrations
};

/// The server that rows and transaction numbers belong to.
struct ServerIdentity {
  std::string system;  ///< its system identifier
  std::int32_t timeline = 0;
  friend bool operator==(const ServerIdentity&, const ServerIdentity&) = default;
};

using PayloadsByChannel = std::map<std::string, std::vector<std::string>>;

struct PostgresLink;

class PostgresConnection {
 public:
  PostgresConnection(PostgresOptions options, Use use);
  ~PostgresConnection();
  PostgresConnection(const PostgresConnection&) = delete;
  PostgresConnection& operator=(const PostgresConnection&) = delete;

  [[nodiscard]] const PostgresOptions& options() const noexcept { return options_; }

  /// See `Borrower::keep_session`. `session_lock` and `Use::schema` imply it.
  void keep_session(Loan loan = Loan::session) noexcept { borrower_.keep_session(loan); }
  [[nodiscard]] bool can_spare_listener() const { return borrower_.can_spare_listener(); }

  /// From now on every session that is kept takes the advisory lock `key`, which ends with it:
  /// others see at once that it is gone.
  void use_session_lock(std::int32_t key) { lock_key_ = key; }
  /// The key, when the session of now holds the lock. None behind a pooler, whose sessions live
  /// longer than ours, and while an earlier session of ours is not gone yet.
  Result<std::optional<std::int32_t>> session_lock(Deadline deadline);
  /// Closes the session of `session_lock`, and borrows from the pool until `resume_session`. It
  /// does nothing without a pool.
  void suspend_session() noexcept;
  void resume_session() noexcept { is_suspended_ = false; }
  [[nodiscard]] bool is_suspended() const noexcept { return is_suspended_; }

  /// Whether all transactions run in the same server session, which LISTEN and session locks need.
  /// It is false behind a pooler in transaction mode. Opens the connection if necessary.
  ///
  /// It costs nothing on a direct connection. Behind a pooler, the first call in a session opens
  /// a few more connections for a moment. Requires: no transaction is open.
  Result<bool> keeps_session(Deadline deadline);
  /// Whether a pooler, in any mode, is between us and the server. Requires: `open` has succeeded.
  [[nodiscard]] bool pooled() const noexcept { return mode_ == Mode::pooled; }

  /// Connects when there is no connection, or when the one there is was closed by the other side.
  /// An object that only borrows does so once, to learn `names` and `identity`.
  /// Errors: also when it leads to another server than `hold_to` allows.
  Result<void> open(Deadline deadline);
  /// See `LinkPool::close`.
  void close(bool doubts_host = false) noexcept;
  /// From now on only this server is spoken to; with none, any.
  void hold_to(std::optional<ServerIdentity> server) { held_to_ = std::move(server); }

  /// Runs each call in a transaction of its own, all in one round trip; between `begin` and
  /// `commit` in that one. For reading.
  Result<std::vector<Rows>> read(std::span<const Call> calls, Deadline deadline);
  /// Runs `calls` in one snapshot, and `afterwards` in a later transaction, all in one round trip.
  /// Returns the rows of both. The server's timeouts are set from `deadline`. For reading.
  Result<std::vector<Rows>> read_snapshot(std::vector<Call> calls, std::span<const Call> afterwards,
                                          Deadline deadline);
  /// Runs all calls in one transaction, in one round trip, with the server's timeouts set from
  /// `deadline`. A failure costs a second one for the rollback.
  Result<std::vector<Rows>> write(std::span<const Call> calls, Deadline deadline);

  /// See `BriefLockWaits`.
  void limit_lock_waits(bool brief) noexcept { brief_lock_waits_ = brief; }

  /// A transaction with decisions in between: `begin`, any number of `run` and `run_script`,
  /// `commit`. After an error it is rolled back.
  Result<void> begin(Deadline deadline);
  Result<std::vector<Rows>> run(std::span<const Call> calls, Deadline deadline);
  Result<void> run_script(std::string_view sql, std::string_view doing, Deadline deadline);
  Result<void> commit(Deadline deadline);
  void rollback(Deadline deadline);

  struct TransactionPart {
    bool read_only = false;  ///< on one snapshot
    bool begins = false;
    bool commits = false;
  };
  /// Like `run`, with the start or the end of the transaction in the same round trip.
  Result<std::vector<Rows>> run_part(std::vector<Call> calls, TransactionPart part,
                                     Deadline deadline);

  /// Waits until the server tells something on a channel that this session listens to, and returns
  /// what was said; with nothing said, `wake` can be read or the deadline has passed.
  /// Errors: `unavailable` when the connection is gone, and what was said with it.
  Result<PayloadsByChannel> await_channels(int wake, Deadline deadline);
  /// Does the same for a caller that need not tell the channels apart.
  Result<std::vector<std::string>> await_notification(int wake, Deadline deadline);

  /// Requires: `open` has succeeded.
  [[nodiscard]] const ServerIdentity& identity() const noexcept { return identity_; }
  /// With the schema that an empty one stands for. Requires: `open` has succeeded.
  [[nodiscard]] const SchemaNames& names() const noexcept { return names_; }
  /// `ServerFacts::node` and `Link::host` of the last connection.
  [[nodiscard]] const std::string& node() const noexcept { return node_; }
  [[nodiscard]] std::size_t host() const noexcept { return host_; }
  /// Another number for each session that is kept, and else for each server, from 1 on.
  [[nodiscard]] std::int64_t session() const noexcept { return session_; }
  /// DETAIL of the last error that the server answered; our own functions put ids there.
  [[nodiscard]] const std::string& error_detail() const noexcept { return error_detail_; }

 private:
  enum class Syncs : std::uint8_t { after_each, at_end };
  enum class Mode : std::uint8_t { opening, direct, pooled };
  struct Answer;
  class CallScope;

  [[nodiscard]] static OpenLink opener(const PostgresOptions& options, Use use);
  Result<std::unique_ptr<Link>> connect(std::size_t host, Deadline deadline);
  /// Makes sure that there is a physical connection. Requires: a `CallScope`.
  Result<void> acquire(Deadline deadline);
  void give_back() noexcept;
  [[nodiscard]] pg_conn* handle() const;
  [[nodiscard]] bool send_tuning(std::vector<Answer>& awaited);
  Result<void> lock_session(Deadline deadline);
  [[nodiscard]] PayloadsByChannel notifications();
  [[nodiscard]] Result<void> check_server() const;
  [[nodiscard]] bool in_transaction() const;

  Result<std::vector<Rows>> exchange(std::span<const Call> calls, Syncs syncs, Deadline deadline);
  [[nodiscard]] bool send(std::span<const Call> calls, Syncs syncs, std::vector<Answer>& awaited);
  [[nodiscard]] bool send_unprepared(std::span<const Call> calls, std::vector<Answer>& awaited);
  Result<std::vector<Rows>> receive(const std::vector<Answer>& awaited, Stage when_lost,
                                    Deadline deadline);
  [[nodiscard]] static std::string name_unanswered(std::span<const Answer> answers,
                                                   std::string_view first);
  /// Waits until the next result is there. Errors: a lost connection or a passed deadline, after
  /// which the connection is closed.
  Result<void> await_result(std::string_view doing, Stage when_lost, Deadline deadline);
  Error take_error(pg_result* result, std::string_view doing, Stage stage, Stage when_lost);
  Error lost(std::string_view doing, Stage stage);
  [[nodiscard]] std::string render(const Call& call) const;

  PostgresOptions options_;
  Use use_;
  OpenLink open_link_;
  Borrower borrower_;
  PostgresLink* link_ = nullptr;
  int open_scopes_ = 0;
  Mode mode_ = Mode::opening;
  std::string name_prefix_;
  std::string node_;
  std::size_t host_ = 0;
  ServerIdentity identity_;
  std::optional<ServerIdentity> held_to_;
  SchemaNames names_;
  std::optional<std::int32_t> lock_key_;
  bool locked_ = false;
  bool is_suspended_ = false;
  bool brief_lock_waits_ = false;
  std::int64_t session_ = 0;
  std::string error_detail_;
};

}  // namespace postrider::store::postgres
