#pragma once
/// \file
/// Events, jobs, schedules and the inbox, in a transaction that the application has opened.
///
///     pqxx::work tx(db);
///     postrider::add(tx, OrderPlaced{17});
///     postrider::enqueue(tx, send_mail, {"ada@example.org"}, {.delay = 1h});
///     tx.commit();
///
/// `start_saga` is in postrider/saga.hpp.
///
/// Errors: every call throws an `Exception`, so that no order commits without its event. Arguments
/// are checked before any SQL, so the transaction can go on after a bad one. Roll back after any
/// other error. A change outside a transaction is refused as `no_transaction`.
/// Thread safety: any thread, each with a connection of its own.

#include <chrono>
#include <concepts>
#include <cstdint>
#include <memory>
#include <optional>
#include <ranges>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include <postrider/inbox.hpp>
#include <postrider/job_type.hpp>
#include <postrider/outbox.hpp>
#include <postrider/saga/store.hpp>
#include <postrider/schedule.hpp>
#include <postrider/sql_driver.hpp>
#include <postrider/stored_job.hpp>
#include <postrider/trace_scope.hpp>

namespace postrider {

struct ReceivedEvent;
namespace client {
class LentHandle;
}

/// The application's transaction. These convert to it: a `PGconn*`, `sqlite3*` or `MYSQL*`, a
/// transaction of libpqxx with postrider/pqxx.hpp, that of a saga's local step, and a `SqlDriver`.
/// postrider/handles.hpp has the handles of SOCI and Qt SQL. Name it only to give options:
///
///     const postrider::Transaction tx(work, {.names = {.schema = "shop"}});
///
/// Without options, a handle that an `App` has passed to this thread uses that app's tables. So
/// does a subtransaction of it.
///
/// Requires: the connection is set up as its database's header says, such as postrider/sqlite.hpp.
/// Ownership: borrows the connection, and must be destroyed before that is closed. It never begins
/// or ends a transaction.
class Transaction {
 public:
  // NOLINTBEGIN(google-explicit-constructor)
  template <class Connection>
  requires std::constructible_from<SagaTransaction, Connection*> Transaction(Connection* connection)
      : Transaction(connection, options_of(connection)) {}
  template <class Connection>
  requires std::constructible_from<SagaTransaction, Connection*> Transaction(
      Connection* connection, const OutboxOptions& options)
      : joined_(connection, options.names), limits_(options.limits), connection_(connection) {}

  template <class Handle, class Driver = typename SqlDriverFor<Handle>::type>
  Transaction(Handle& handle)
      : Transaction(handle, options_of(std::addressof(handle), connection_of(handle))) {}
  template <class Handle, class Driver = typename SqlDriverFor<Handle>::type>
  Transaction(Handle& handle, const OutboxOptions& options)
      : driver_(std::make_unique<Driver>(handle)),
        session_(open(*driver_, options.names)),
        joined_(*session_),
        limits_(options.limits),
        connection_(connection_of(handle)) {}

  Transaction(SqlDriver& driver, const OutboxOptions& options = {})
      : session_(open(driver, options.names)), joined_(*session_), limits_(options.limits) {}
  Transaction(const SagaTransaction& transaction) : joined_(transaction.session()) {}
  Transaction(store::Session& session) : joined_(session) {}

  operator const SagaTransaction&() const noexcept { return joined_; }
  // NOLINTEND(google-explicit-constructor)

  /// For Postrider's own use.
  [[nodiscard]] store::Session& session() const noexcept { return joined_.session(); }
  [[nodiscard]] const EventLimits& limits() const noexcept { return limits_; }

 private:
  friend class client::LentHandle;

  template <class Handle>
  static const void* connection_of(Handle& handle) {
    if constexpr (requires { SqlDriverFor<Handle>::connection_of(handle); }) {
      return SqlDriverFor<Handle>::connection_of(handle);
    } else {
      return std::addressof(handle);
    }
  }
  static OutboxOptions options_of(const void* handle, const void* connection = nullptr);
  static std::shared_ptr<store::Session> open(SqlDriver& driver, const SchemaNames& names);

  std::unique_ptr<SqlDriver> driver_;
  std::shared_ptr<store::Session> session_;
  SagaTransaction joined_;
  EventLimits limits_ = OutboxOptions().limits;
  const void* connection_ = nullptr;  ///< It only tells connections apart.
};

/// What is given here takes the place of the same part of a `NewEvent`.
struct AddOptions {
  Aggregate aggregate = {};                  ///< The events of one aggregate keep their order.
  std::optional<std::int64_t> version = {};  ///< unique within the aggregate
  OptionalDuration delay = {};               ///< by the database's clock; not together with `at`
  std::optional<std::chrono::system_clock::time_point> at = {};
  std::optional<EventId> id = {};
  Headers headers = {};
  /// A repeated call with this key returns the first event, or `key_reused` if its content differs.
  std::optional<std::string> idempotency_key = {};
  std::string idempotency_scope = "default";
};

/// Writes an event, which is published if the transaction commits. The events of one aggregate
/// leave in the order in which their transactions commit.
///
/// Blocking: until other open transactions with the same aggregate or idempotency key have ended.
/// Errors: `already_exists` if the id or the aggregate's version is taken.
EventId add(const Transaction& tx, NewEvent event, const AddOptions& options = {});

template <IntegrationEvent T>
EventId add(const Transaction& tx, const T& event, const AddOptions& options = {}) {
  return postrider::add(tx, make_event(event).value(), options);
}

/// Writes all events in their order, or none. Options that identify one event are refused.
std::vector<EventId> add_all(const Transaction& tx, std::vector<NewEvent> events,
                             const AddOptions& options = {});

template <std::ranges::input_range Events>
requires IntegrationEvent<std::ranges::range_value_t<Events>>
auto add_all(const Transaction& tx, Events&& events, const AddOptions& options = {}) {
  std::vector<NewEvent> made;
  for (const auto& event : events)
    made.push_back(make_event(event).value());
  return postrider::add_all(tx, std::move(made), options);
}

struct Enqueued {
  JobId id;
  /// Nothing was written, because the job `id` has the same unique key or idempotency key.
  bool skipped = false;
};

/// When a schedule fires, such as `{"30 2 * * MON-FRI", "Europe/Berlin"}` or `{"@daily"}`.
struct Cron {
  std::string expression;
  std::string time_zone = "UTC";
};

/// A checked schedule, with the columns of `outbox_job_schedules`.
struct ScheduledJob {
  std::string name, cron, time_zone, job, queue, options, payload;
};

/// The halves of the templates below that do not depend on the payload's type.
namespace client_parts {
Enqueued enqueue(const Transaction& tx, const JobDefinition& job, std::string payload,
                 const JobOptions& options);
std::vector<JobId> enqueue_all(const Transaction& tx, const JobDefinition& job,
                               std::vector<std::string> payloads, const JobOptions& options);
/// The caller passes `validate`, so that only a program with schedules links the time zones.
ScheduledJob schedule(const std::string& name, const Cron& cron, const JobDefinition& job,
                      std::string payload, const JobOptions& options,
                      std::vector<std::string> (*find_faults)(const Schedule&));
/// Throws if PostgreSQL's search path has two sets of Postrider's tables, and `tx` names neither.
void check_one_set(const Transaction& tx);
void store_schedule(const Transaction& tx, const ScheduledJob& schedule);
}  // namespace client_parts

/// Writes a job, which runs if the transaction commits.
///
/// Blocking: until other open transactions with the same unique key or idempotency key have ended.
template <class Payload>
Enqueued enqueue(const Transaction& tx, const JobType<Payload>& job,
                 const std::type_identity_t<Payload>& payload, const JobOptions& options = {}) {
  return client_parts::enqueue(tx, job, encode_payload(payload).value(), options);
}

inline Enqueued enqueue(const Transaction& tx, const JobType<>& job,
                        const JobOptions& options = {}) {
  return client_parts::enqueue(tx, job, "{}", options);
}

/// Writes a job for each payload, or none, and returns the ids in order. Many jobs share each
/// statement. A unique key and an idempotency key are refused.
template <class Payload, std::ranges::input_range Payloads = std::vector<Payload>>
std::vector<JobId> enqueue_all(const Transaction& tx, const JobType<Payload>& job,
                               Payloads&& payloads, const JobOptions& options = {}) {
  std::vector<std::string> encoded;
  for (const auto& payload : payloads)
    encoded.push_back(encode_payload<Payload>(payload).value());
  return client_parts::enqueue_all(tx, job, std::move(encoded), options);
}

/// Returns nothing for a job that is unknown or purged. Reading needs no open transaction.
[[nodiscard]] std::optional<JobInfo> get_job(const Transaction& tx, const JobId& id);
/// Cost: except for failed jobs, it reads the table until the page is full.
[[nodiscard]] JobList list_jobs(const Transaction& tx, const JobQuery& query = {});

/// Polls until the job has finished in any way, so look at its status or call `result_as`.
///
/// Requires: no transaction is open. With libpqxx, pass a `pqxx::nontransaction`.
/// Errors: `timeout`, and `not_found` for an unknown job.
[[nodiscard]] JobInfo wait_for_job(const Transaction& connection, const JobId& id,
                                   SaturatedDuration timeout);

/// Cancels a waiting job, or asks a running one to stop. Returns false if it is neither.
bool cancel_job(const Transaction& tx, const JobId& id);
/// Moves the due time of a waiting job. Returns false if it does not wait.
bool reschedule_job(const Transaction& tx, const JobId& id, SaturatedDuration delay);
bool reschedule_job(const Transaction& tx, const JobId& id,
                    std::chrono::system_clock::time_point at);

/// Checks a schedule without storing it. Link the component `relay`, which has the time zones.
template <class Payload>
[[nodiscard]] ScheduledJob scheduled_job(const std::string& name, const Cron& cron,
                                         const JobType<Payload>& job,
                                         const std::type_identity_t<Payload>& payload = {},
                                         const JobOptions& options = {}) {
  return client_parts::schedule(name, cron, job, encode_payload(payload).value(), options,
                                validate);
}

/// Adds or changes a schedule, which any worker fires. Link the component `relay`.
template <class Payload>
void set_schedule(const Transaction& tx, const std::string& name, const Cron& cron,
                  const JobType<Payload>& job, const std::type_identity_t<Payload>& payload = {},
                  const JobOptions& options = {}) {
  client_parts::store_schedule(tx, scheduled_job(name, cron, job, payload, options));
}

/// Returns false if there was no such schedule.
bool delete_schedule(const Transaction& tx, const std::string& name);

/// Writes the receipt of a message or of a job's event. Returns false for a duplicate, whose effect
/// the caller skips. See postrider/inbox.hpp.
///
/// Blocking: until an open transaction with the same receipt has ended.
/// Errors: `conflict` if the id was seen with other content.
[[nodiscard]] bool claim(const Transaction& tx, const InboxMessage& message);
[[nodiscard]] bool claim(const Transaction& tx, const std::string& consumer, const Event& event,
                         const std::string& source = "default");
[[nodiscard]] bool claim(const Transaction& tx, const std::string& consumer,
                         const ReceivedEvent& event, const std::string& source = "default");

}  // namespace postrider
