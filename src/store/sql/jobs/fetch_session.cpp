#include "store/sql/jobs/fetch_session.hpp"

#include <chrono>

#include "store_sql_sql.hpp"

namespace postrider::store::jobs {
namespace {

Placeholder either_word(std::string_view word, bool condition, std::string_view if_true,
                        std::string_view if_false) {
  const auto text = condition ? if_true : if_false;
  return {word, text, text, text};
}

std::vector<sql::store_sql::Statement> fetch_statements() {
  std::vector<sql::store_sql::Statement> own;
  for (const auto& statement : sql::store_sql::statements) {
    if (statement.name.starts_with("fetch_")) own.push_back(statement);
  }
  return own;
}

// Whether a dead letter holds up the job that is the word's argument. PostgreSQL first asks, once
// for the statement, whether any key is halted. For BETWEEN, see its piece open_of_key. The
// coalesce of its index hides the status, or stale statistics would lead it to all dead letters.
constexpr Placeholder is_halted_by_index{
    "{is_halted}",
    R"(EXISTS (SELECT 1 FROM {prefix}outbox_deliveries AS x {only_by_index outbox_jobs_halted}
      WHERE x.serial_key = @.serial_key AND x.queue = @.queue AND {halts_its_key x}
        AND x.event_seq < @.event_seq))",
    R"(((SELECT true FROM {schema}{prefix}outbox_deliveries AS x
        WHERE coalesce(x.status = 'failed' AND x.on_failed = 'halt' AND x.current
          AND x.serial_key IS NOT NULL, false)
        ORDER BY x.serial_key LIMIT 1) IS TRUE
      AND (SELECT x.event_seq FROM {schema}{prefix}outbox_deliveries AS x
        WHERE x.serial_key BETWEEN @.serial_key AND @.serial_key AND x.queue = @.queue
          AND coalesce(x.status = 'failed' AND x.on_failed = 'halt' AND x.current
            AND x.serial_key IS NOT NULL, false)
        ORDER BY x.serial_key, x.queue, x.event_seq LIMIT 1) < @.event_seq) IS TRUE)",
    R"(((SELECT 1 FROM {prefix}outbox_deliveries AS x {only_by_index outbox_jobs_halted}
      WHERE x.halted_serial_key = @.serial_key AND x.queue = @.queue
        AND x.event_seq < @.event_seq
      LIMIT 1) IS NOT NULL))"};

constexpr std::string_view halts_its_key =
    "@.status = 'failed' AND @.current = {true} AND @.on_failed = 'halt'";

// Whether an open job counts among those of its serial key. That of a delayed event does so only
// once it is due, unless the event has a version.
constexpr std::string_view has_its_place = R"(CASE WHEN @.available_at > {fetch_time} THEN (
    SELECT {event_available_at} > {fetch_time} AND e.aggregate_version IS NULL
    FROM {schema}{prefix}outbox_events AS e {by_seq}
    WHERE e.seq = @.event_seq) IS NOT TRUE ELSE 1 = 1 END)";

}  // namespace

std::vector<Placeholder> fetch_words(bool for_broker) {
  return {is_halted_by_index,
          either_word("{halts_its_key}", true, halts_its_key, {}),
          either_word("{lane_transport}", for_broker, "'broker'", "'database'"),
          either_word("{lane_name}", for_broker, "d.route", "d.queue"),
          either_word("{and_priority}", for_broker, "", "AND d.priority = @"),
          either_word("{by_lane}", for_broker, "{only_by_index outbox_jobs_hand_out}",
                      "{only_by_index outbox_jobs_take}"),
          {"{fetch_time}", ":now", "coalesce(:now, {now})",
           "coalesce(CAST(:now AS DATETIME(6)), {now})"},
          either_word("{has_its_place}", true, has_its_place, {}),
          // PostgreSQL hashes the result of a subquery, but searches an array from its start.
          {"{in_long_list}", "{in @}", "IN (SELECT unnest(@))", "{in @}"}};
}

const DialectTexts& FetchSession::statements() const {
  static auto& all = *new FetchTexts(*new std::vector(fetch_statements()));
  return all.in(for_broker_);
}

// The default place stands for the front, even if a job was given a due time before 1970.
void FetchSession::bind_lane(Query& rows, const JobLane& lane, const JobPlace& from,
                             Timestamp now) const {
  rows.bind(":name", lane.name).bind(":now", now).bind_id(":from_id", from.id);
  if (!for_broker_) rows.bind(":priority", std::int64_t{lane.priority});
  if (from.available_at > Timestamp()) {
    rows.bind(":from_time", from.available_at);
  } else if (dialect() == Dialect::postgres) {
    rows.bind(":from_time", Timestamp(std::chrono::sys_days(std::chrono::year(0) / 1 / 1)));
  } else {
    rows.bind(":from_time", dialect() == Dialect::sqlite ? "" : "0000-01-01");
  }
}

}  // namespace postrider::store::jobs
