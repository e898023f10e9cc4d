#include "client/call.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <thread>

#include <postrider/handles.hpp>

#include "client_sql.hpp"
#include "values/name_check.hpp"

namespace postrider::client {
namespace {

constexpr std::size_t max_part_rows = 1000;
constexpr std::size_t max_part_bytes = 8U << 20U;
constexpr milliseconds first_poll_pause{10};
constexpr milliseconds max_poll_pause{500};

/// In the order in which stored_jobs.cpp reads them.
constexpr std::string_view job_info_source =
    "d.event_seq, d.route, d.attempts + d.generation - 1, {first_job_id}, d.job, d.queue, "
    "d.status, "
    "d.attempts, d.priority, d.failure_code, d.failure_detail, e.created_at, d.available_at, "
    "d.dispatched_at, d.finished_at, e.payload, r.result, d.percent, d.note";
/// It fails its statement if the search path puts a tenant's copy of the tables before those in
/// `public`, where workers look by default.
constexpr std::string_view has_one_set =
    "CASE WHEN '{schema}' <> '' OR current_schema() = 'public'"
    " OR NOT 'public' = ANY (current_schemas(false)) THEN true"
    " WHEN to_regclass('{prefix}outbox_events') <> to_regclass('public.{prefix}outbox_events')"
    " THEN current_setting('The search path has two sets of Postrider tables') = '' ELSE true END";
constexpr std::array client_words = {
    store::Placeholder{"{has_one_set}", "true", has_one_set, "true"},
    store::Placeholder{"{job_info}", job_info_source, job_info_source, job_info_source},
    store::Placeholder{"{inserted}", "excluded.@", "excluded.@", "VALUES(@)"}};

Result<void> check_open(store::Session& session) {
  auto* const borrowed = dynamic_cast<store::Borrowed*>(&session);
  if (borrowed == nullptr) return {};
  if (auto checked = borrowed->check_names(); !checked) return checked;
  return borrowed->check_transaction();
}

struct ThreadIds {
  pid_t process = getpid();
  std::unique_ptr<Random> random = system_random();
  IdGenerator generator{system_clock(), *random};
};

/// The destructor of a static object can still write, after its thread has lost its generator.
thread_local bool has_thread_ended = false;

struct ThreadEnd {
  ~ThreadEnd() { has_thread_ended = true; }
};

}  // namespace

void refuse(std::string message) {
  throw Exception(invalid_value(std::move(message)));
}

store::Session& session_of(const Transaction& tx) {
  auto& session = tx.session();
  check_open(session).value();
  return session;
}

Reading reading_of(const Transaction& tx) {
  auto& session = tx.session();
  const auto open = check_open(session);
  if (!open && open.error().code != ErrorCode::no_transaction) throw Exception(open.error());
  return {session, open.ok()};
}

bool poll(std::string_view caller, const Transaction& connection, milliseconds timeout,
          const std::function<bool(store::Session&)>& is_done) {
  const auto reading = reading_of(connection);
  if (reading.in_transaction)
    refuse(std::string(caller) +
           " cannot see a worker's progress from inside a transaction. Commit first.");
  const auto deadline = Deadline::after(std::min(timeout, JobPolicy::max_expires_after));
  for (auto pause = first_poll_pause; !is_done(reading.session);
       pause = std::min(pause * 3 / 2, max_poll_pause)) {
    if (deadline.passed()) return false;
    std::this_thread::sleep_for(std::min(pause, deadline.remaining()));
  }
  return true;
}

store::AnyQuery statement(store::Session& session, std::string_view name) {
  // It is never destroyed, because a global app still writes while the program exits.
  static const auto& texts = *new store::DialectTexts(sql::client::statements, client_words);
  const auto text = texts.at(name, session.dialect());
  return {session.prepare(name, text), text};
}

void check_written(const store::Query& call) {
  const auto result = call.result();
  constexpr std::string_view unknown_setting = "42704";
  if (result || result.error().native_code != unknown_setting) return result.value();
  throw Exception({ErrorCode::config_invalid, Disposition::stop,
                   "the search path has two sets of Postrider tables, so workers might never see "
                   "this. Name the schema in the Transaction or in the app's configuration.",
                   "postgres", result.error().native_code});
}

void atomically(store::Session& session, const std::function<void()>& body) {
  auto* const borrowed = dynamic_cast<store::Borrowed*>(&session);
  if (borrowed == nullptr || session.dialect() == store::Dialect::postgres) return body();
  const auto done = borrowed->all_or_nothing([&]() -> Result<void> {
    try {
      body();
      return {};
    } catch (const Exception& failure) {
      return failure.error();
    }
  });
  done.value();
}

Uuid next_id() {
  if (has_thread_ended) return ThreadIds().generator.next();
  thread_local ThreadIds ids;
  thread_local const ThreadEnd end;
  // A forked child would repeat its parent's random numbers.
  if (ids.process != getpid()) ids = ThreadIds();
  return ids.generator.next();
}

std::optional<DueTime> due_of(std::optional<milliseconds> delay,
                              std::optional<std::chrono::system_clock::time_point> at) {
  if (delay && at) refuse("both delay and at are set. Give one of them.");
  if (at) return DueTime{std::chrono::floor<Timestamp::duration>(*at)};
  if (!delay) return std::nullopt;
  const DueTime due{std::nullopt, std::max(*delay, milliseconds::zero())};
  check(due).value();
  return due;
}

void in_parts(std::span<const NewEvent> events,
              const std::function<void(std::span<const NewEvent>)>& write) {
  while (!events.empty()) {
    std::size_t rows = 0;
    std::size_t bytes = 0;
    while (rows < std::min(events.size(), max_part_rows) && bytes < max_part_bytes)
      bytes += events[rows++].payload.size();
    write(events.first(rows));
    events = events.subspan(rows);
  }
}

}  // namespace postrider::client

void postrider::client_parts::check_one_set(const Transaction& tx) {
  if (tx.session().dialect() != store::Dialect::postgres) return;
  auto call = client::statement(client::session_of(tx), "write_check");
  static_cast<void>(call.run());
  client::check_written(call);
}

void postrider::client_parts::refuse_handle() {
  client::refuse(
      "the connection is closed, or is to another kind of database than the template "
      "argument says. Open it, or correct the argument.");
}
