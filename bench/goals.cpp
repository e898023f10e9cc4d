#include "bench/goals.hpp"

#include <algorithm>
#include <cstdio>

#include "bench/figures.hpp"

namespace postrider::bench {
namespace {

template <class... Values>
std::string format(const char* form, Values... values) {
  char text[512];
  std::snprintf(text, sizeof text, form, values...);
  return text;
}

std::string miss(const Goal& goal, const nlohmann::ordered_json& figure) {
  const std::string head = std::string(goal.name) + ": ";
  const std::string meaning = " (" + std::string(goal.meaning) + ")";
  if (goal.kind == Goal::Kind::value_below) {
    const double value = figure.at("product");
    if (value < goal.bound) return {};
    return head + format("%.3f is not below %.3f", value, goal.bound) + meaning;
  }
  if (!figure.contains("ratio")) return head + "has no ratio" + meaning;
  const double disagreement = figure.at("spread");
  if (disagreement > most_spread) {
    return head +
           format(
               "no ratio is reported, as pairs disagree by %.0f %% (at most %.0f %%); run it "
               "again on a quiet machine",
               disagreement * 100, most_spread * 100) +
           meaning;
  }
  const double ratio = figure.at("ratio");
  const bool at_least = goal.kind == Goal::Kind::ratio_at_least;
  if (at_least ? ratio >= goal.bound : ratio <= goal.bound) return {};
  return head + format("%.3f is not at %s %.3f", ratio, at_least ? "least" : "most", goal.bound) +
         meaning;
}

}  // namespace

const std::vector<Goal>& goals() {
  using Kind = Goal::Kind;
  static const std::vector<Goal> all = {
      {"P1", "rabbitmq_small", Kind::ratio_at_least, 0.95,
       "200,000 events into a quorum queue, against publishing alone"},
      {"P1", "rabbitmq_large", Kind::ratio_at_least, 0.95,
       "1,000,000 events into a quorum queue, against publishing alone"},
      {"P1", "cursor_http", Kind::ratio_at_least, 0.90,
       "a drain to HTTP with the cursor mark, against publishing alone"},
      {"P1", "cursor_http_64", Kind::ratio_at_least, 0.90, "the same over 64 connections"},
      {"P1", "cursor_kafka", Kind::ratio_at_least, 0.90,
       "a drain to Kafka with the cursor mark, against publishing alone"},
      {"P1", "cursor_nats", Kind::ratio_at_least, 0.90,
       "a drain to NATS with the cursor mark, against publishing alone"},
      {"P1", "cursor_rabbitmq", Kind::ratio_at_least, 0.95,
       "a drain to RabbitMQ with the cursor mark, against publishing alone"},
      {"P1", "cursor_redis", Kind::ratio_at_least, 0.95,
       "a drain to Redis with the cursor mark, against publishing alone"},
      {"P1", "publisher_http", Kind::ratio_at_least, 0.90,
       "the publisher alone, against bare libcurl"},
      {"P1", "publisher_kafka", Kind::ratio_at_least, 0.80,
       "the publisher alone, against librdkafka"},
      {"P1", "publisher_mail", Kind::ratio_at_least, 0.80,
       "the publisher alone, against bare libcurl"},
      {"P1", "publisher_sqs", Kind::ratio_at_least, 0.80,
       "the publisher alone, against bare libcurl with SigV4"},
      {"P1", "publisher_nats", Kind::ratio_at_least, 0.80,
       "the publisher alone, against bare libnats"},
      {"P1", "publisher_rabbitmq", Kind::ratio_at_least, 0.90,
       "the publisher alone, against bare rabbitmq-c"},
      {"P1", "publisher_redis", Kind::ratio_at_least, 0.90,
       "the publisher alone, against bare hiredis"},
      {"P2", "mysql_drain", Kind::ratio_at_least, 2.0,
       "a drain from MySQL, against a SKIP LOCKED poller that takes 100 rows at a time"},
      {"P2", "mariadb_drain", Kind::ratio_at_least, 2.0, "the same from MariaDB"},
      {"P2", "memory_small", Kind::ratio_at_least, 0.80,
       "200,000 events into memory, against a bare loop that reads and marks"},
      {"P2", "memory_large", Kind::ratio_at_least, 0.80,
       "1,000,000 events into memory, against a bare loop that reads and marks"},
      {"P2", "memory_delete", Kind::ratio_at_least, 0.80,
       "events into memory, against a bare loop that reads and deletes"},
      {"P2", "memory_cursor", Kind::ratio_at_least, 0.60,
       "events into memory, against a bare loop that only reads"},
      {"P2", "wal", Kind::ratio_at_least, 0.80,
       "a backlog in WAL mode, against a bare replication client"},
      {"P2", "wal_cursor", Kind::ratio_at_least, 0.80, "the same with the cursor mark"},
      {"P3", "latency_notify", Kind::ratio_at_most, 1.5,
       "median from commit to publisher, against LISTEN and SELECT"},
      {"P3", "latency_notify_p99", Kind::ratio_at_most, 3, "its 99th percentile"},
      {"P3", "latency_wal", Kind::ratio_at_most, 1.5, "that median in WAL mode"},
      {"P3", "latency_wal_p99", Kind::ratio_at_most, 3, "its 99th percentile"},
      {"P4", "latency_adaptive", Kind::value_below, 4, "that median with adaptive polling, in ms"},
      {"P4", "idle_cpu", Kind::value_below, 0.5,
       "an idle adaptive relay and its backends, in % of a core"},
      {"P5", "resident_mib", Kind::value_below, 24,
       "the most memory of any relay of this run, in MiB"},
      {"P6", "relay_cpu", Kind::value_below, 1, "processor time of the relay per event, in µs"},
      {"P7", "writer", Kind::ratio_at_least, 0.90,
       "business transactions with an event at 8 connections, against a bare insert"},
      {"P7", "writer_unordered", Kind::ratio_at_least, 0.97, "the same with ordering off"},
      {"P7", "writer_library_prepared", Kind::ratio_at_least, 0.90,
       "by the library and its preparing driver, against a bare insert"},
      {"P7", "writer_wakeup", Kind::ratio_at_least, 0.97,
       "with the trigger for wake-ups, against without"},
      {"P8", "held_snapshot", Kind::ratio_at_least, 0.95,
       "1,000,000 events while a session holds a snapshot, against the same without"},
      {"P8", "held_snapshot_tail", Kind::ratio_at_least, 0.90,
       "the last 100,000 of them, against the same without"},
      {"P8", "held_snapshot_idle_ms", Kind::value_below, 0.2,
       "a look that finds nothing after them, while the snapshot is held"},
      {"P8", "held_snapshot_idle", Kind::ratio_at_most, 1.5,
       "that look, against the same without the snapshot"},
      {"P8", "held_snapshot_cursor", Kind::ratio_at_least, 0.95,
       "held_snapshot with the cursor mark"},
      {"P9", "held_writer", Kind::ratio_at_least, 0.90,
       "200,000 events while a session holds an uncommitted event, against the same without"},
      {"P10", "growth", Kind::ratio_at_least, 0.90,
       "the last 100,000 of 1,000,000 events, against 200,000 alone"},
      {"P10", "backlog", Kind::ratio_at_least, 0.90, "the largest backlog, against the small one"},
      {"P10", "backlog_idle_ms", Kind::ratio_at_most, 1.5,
       "a look that finds nothing after each of them"},
      {"P10", "start_backlog", Kind::value_below, 50,
       "ms from start to first delivery, before that backlog"},
      {"P10", "start_history", Kind::value_below, 50, "the same after it"},
      {"P11", "wal_bytes_delete", Kind::ratio_at_most, 1.0, "log per event, against a bare DELETE"},
      {"P11", "wal_bytes_cursor", Kind::value_below, 5,
       "bytes of log per event with the cursor mark"},
      {"P12", "steady_cpu", Kind::ratio_at_most, 1.1,
       "processor time at the end of a trickle, against its start"},
      {"P12", "steady_p99", Kind::ratio_at_most, 1.1, "the same of the 99th percentile of latency"},
      {"P13", "takeover_killed", Kind::value_below, 2000,
       "ms from a SIGKILL to the standby's first delivery"},
      {"P13", "takeover_silent", Kind::value_below, 5200,
       "the same for a frozen relay with a lease of 5 s"},
      {"jobs", "jobs_1", Kind::ratio_at_least, 0.70,
       "20,000 jobs with an empty handler, one worker, against the same row changes"},
      {"jobs", "jobs_4", Kind::ratio_at_least, 0.70,
       "20,000 jobs with an empty handler, four workers, against the same row changes"},
      {"jobs", "global_limit_postgres", Kind::ratio_at_least, 0.90,
       "JT-21: jobs of 200 ms, four workers of 10 and a limit of 40, against no limit"},
      {"jobs", "global_limit_sqlite", Kind::ratio_at_least, 0.90, "JT-21: the same on SQLite"},
      {"jobs", "jobs_4_limited", Kind::ratio_at_least, 0.90,
       "empty jobs, four workers of 100 and a limit of 400, against no limit"},
      {"jobs", "jobs_4_rated", Kind::ratio_at_least, 0.90,
       "empty jobs and a rate that four workers do not reach, against no rate"},
  };
  return all;
}

std::optional<Goal> find_goal(std::string_view name) {
  const auto found = std::find_if(goals().begin(), goals().end(),
                                  [&](const Goal& goal) { return goal.name == name; });
  if (found == goals().end()) return std::nullopt;
  return *found;
}

nlohmann::ordered_json judge(const Goal& goal, const nlohmann::ordered_json& figure) {
  const auto* relation = goal.kind == Goal::Kind::ratio_at_least ? "≥" : "≤";
  return {{"group", goal.group},
          {"relation", goal.kind == Goal::Kind::value_below ? "<" : relation},
          {"bound", goal.bound},
          {"met", miss(goal, figure).empty()}};
}

std::vector<std::string> missed_goals(const nlohmann::ordered_json& results) {
  std::vector<std::string> missed;
  const auto& figures = results.at("figures");
  for (const auto& goal : goals()) {
    const auto figure = std::find_if(figures.begin(), figures.end(), [&](const auto& one) {
      return one.at("name").template get<std::string>() == goal.name;
    });
    const auto line = figure == figures.end() ? std::string(goal.name) + ": was not measured (" +
                                                    std::string(goal.meaning) + ")"
                                              : miss(goal, *figure);
    if (!line.empty()) missed.push_back(line);
  }
  return missed;
}

}  // namespace postrider::bench
