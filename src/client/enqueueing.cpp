// Enqueues jobs as docs/internals/job-contracts.md says. PostgreSQL has a function for it. The
// other databases get the statements of `postrider job enqueue`, and locking reads, because the
// application's transaction can have an old snapshot and cannot be repeated from here.

#include "client/enqueueing.hpp"

#include "client/events.hpp"
#include "client/job_request.hpp"
#include "store/common/job_options_codec.hpp"
#include "store/sql/jobs/job_writer.hpp"
#include "store/sql/outbox/writing.hpp"
#include "store/sql/rows.hpp"
#include "values/cause.hpp"
#include "values/job_replacing.hpp"

namespace postrider {
namespace client {
namespace {

constexpr int max_unique_key_tries = 10;

std::optional<JobId> first_job(store::Query& rows) {
  const auto ids = store::texts_of(rows).value();
  if (ids.empty()) return std::nullopt;
  return JobId(Uuid::parse(ids.front()).value());
}

struct JobRow {
  Uuid id;
  std::string payload;
};
POSTRIDER_STRUCT(JobRow, id, payload)

/// Writes jobs that have the options of one request. Each gets the id of its event.
class JobWriter {
 public:
  JobWriter(store::Session& session, const EnqueueRequest& request,
            SearchPath path = SearchPath::checked)
      : session_(session), request_(request), path_(path), policy_(stored_policy(request)) {}

  /// Requires: a request with a unique key has one event, and the caller undoes a failed write.
  void write(std::span<const NewEvent> events) {
    if (session_.dialect() == store::Dialect::postgres) return call_function(events);
    if (!policy_.unique_key.empty()) return write_unique(events);
    store::jobs::insert_routed_events(session_, events).value();
    store::jobs::insert_jobs(session_, request_, events).value();
  }

  /// The waiting job that has kept the unique key. It is also set if `write` has thrown `conflict`
  /// only to have its event undone.
  [[nodiscard]] const std::optional<JobId>& holder() const { return holder_; }

 private:
  void call_function(std::span<const NewEvent> events) {
    std::vector<JobRow> jobs;
    for (const auto& event : events)
      jobs.push_back({event.id->value(), event.payload});
    auto call = statement(session_, "write_jobs");
    call.bind(":jobs", encode_payload(jobs).value());
    if (path_ == SearchPath::trusted) call.bind(":is_trusted", 1);
    call.bind(":options", store::encode_enqueue_options(request_));
    if (call.next() && call.text(1) == "skipped") holder_ = store::id_in<JobId>(call, 0);
    check_written(call);
  }

  void write_unique(std::span<const NewEvent> event) {
    const bool is_mysql = session_.dialect() != store::Dialect::sqlite;
    if (is_mysql) {
      const auto name = policy_.job + " " + policy_.unique_key;
      statement(session_, "write_lock").bind_bytes(":name", name).run().value();
    }
    if (!take_key(is_mysql)) return;
    store::jobs::insert_routed_events(session_, event).value();
    for (int tries = 0; tries < max_unique_key_tries; ++tries) {
      const auto inserted =
          store::jobs::insert_jobs(session_, successor_ ? *successor_ : request_, event);
      if (inserted || inserted.error().code != ErrorCode::already_exists) return inserted.value();
      if (!take_key(false)) break;
    }
    throw Exception(
        session_.error(ErrorCode::conflict, Disposition::retry,
                       "another writer has taken the unique key. Repeat the whole transaction."));
  }

  /// Returns whether the unique key is free now. A search in MySQL's snapshot misses newer jobs.
  bool take_key(bool in_snapshot) {
    auto row =
        in_snapshot ? statement(session_, "job_lock_visible") : session_.named("jobs_find_unique");
    row.bind(":job", policy_.job).bind(":unique_key", policy_.unique_key);
    const auto found = row.first(store::jobs::read_key_holder).value();
    if (!found) return true;
    if (!found->has_begun && !request_.replace) {
      holder_ = JobId(found->id);
      return false;
    }
    const auto serial_key = stored_policy(successor_.emplace(as_successor(request_))).serial_key;
    if (!store::jobs::release_unique_key(session_, *found, request_.replace).value()) return true;
    auto join = session_.dialect() == store::Dialect::sqlite
                    ? session_.named("jobs_join_serial_key")
                    : statement(session_, "job_join_serial_key");
    join.bind_id(":id", found->id).bind(":serial_key", serial_key).run().value();
    return true;
  }

  store::Session& session_;
  const EnqueueRequest& request_;
  SearchPath path_;
  JobPolicy policy_;
  std::optional<EnqueueRequest> successor_;
  std::optional<JobId> holder_;
};

/// Returns the job of an earlier call with the key, or else takes the key for the event.
std::optional<JobId> earlier_job(store::Session& session, const RequestKey& key,
                                 const EventId& id) {
  const auto event = store::claim_key(session, key.key, key.hash, id).value();
  if (!event) return std::nullopt;
  auto row = statement(session, "job_of_event");
  return first_job(row.bind_id(":id", event->value())).value_or(JobId(event->value()));
}

}  // namespace

void write_job(store::Session& session, const EnqueueRequest& job, SearchPath path) {
  JobWriter(session, job, path).write({&job.event, 1});
}

}  // namespace client

Enqueued client_parts::enqueue(const Transaction& tx, const JobDefinition& job, std::string payload,
                               const JobOptions& options) {
  const auto chosen = client::with_defaults(options, job.defaults());
  auto request = client::request_of(job.name(), chosen);
  auto& event = request.event;
  event.payload = std::move(payload);
  // As in the other clients, an idempotency key does not cover the jitter.
  auto jitter = event.headers.extract(std::string(retry_jitter_header));
  const auto key =
      client::key_of(event, chosen.idempotency_scope.value_or("default"), chosen.idempotency_key);
  event.headers.insert(std::move(jitter));
  add_cause(event.headers, TraceScope::cause());
  client::complete(event, tx.limits());

  auto& session = client::session_of(tx);
  client::JobWriter writer(session, request);
  std::optional<JobId> earlier;
  try {
    client::atomically(session, [&] {
      if (key) earlier = client::earlier_job(session, *key, *event.id);
      if (!earlier) writer.write({&event, 1});
    });
  } catch (const Exception& failure) {
    if (!writer.holder() || failure.code() != ErrorCode::conflict) throw;
  }
  if (const auto& holder = writer.holder()) {
    auto row = client::statement(session, "job_first_id");
    earlier = client::first_job(row.bind_id(":id", holder->value())).value_or(*holder);
  }
  return {earlier.value_or(JobId(event.id->value())), earlier.has_value()};
}

std::vector<JobId> client_parts::enqueue_all(const Transaction& tx, const JobDefinition& job,
                                             std::vector<std::string> payloads,
                                             const JobOptions& options) {
  const auto chosen = client::with_defaults(options, job.defaults());
  if (chosen.unique_key || chosen.idempotency_key)
    client::refuse(
        "a batch cannot share a unique key or an idempotency key. Call enqueue for each job.");
  auto request = client::request_of(job.name(), chosen);
  TraceScope::inject(request.event.headers);
  add_cause(request.event.headers, TraceScope::cause());
  std::vector<NewEvent> events;
  std::vector<JobId> ids;
  for (auto& payload : payloads) {
    auto& event = events.emplace_back(request.event);
    event.payload = std::move(payload);
    client::complete(event, tx.limits());
    ids.emplace_back(event.id->value());
  }
  auto& session = client::session_of(tx);
  if (events.empty()) return ids;
  client::JobWriter writer(session, request);
  client::atomically(session,
                     [&] { client::in_parts(events, [&](auto part) { writer.write(part); }); });
  return ids;
}

}  // namespace postrider
