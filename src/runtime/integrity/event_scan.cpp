#include "runtime/integrity/event_scan.hpp"

#include <algorithm>
#include <chrono>
#include <set>
#include <tuple>

#include <fmt/format.h>

#include "store/common/event_row.hpp"

namespace postrider::integrity {
namespace {

constexpr std::string_view jobs_missing = "jobs_missing";
constexpr std::string_view route_jobs_missing = "route_jobs_missing";
/// How many numbers before and after an event tell what its type is.
constexpr std::int64_t type_context = 2000;

/// An event with one route that has a row for it, and one that is owed it.
struct TakenEvent {
  store::EventRow event;
  Timestamp routed_at;
  std::optional<std::string> stored_for;
  std::optional<std::string> owed_to;
};

auto taken_columns(TakenEvent& row) {
  auto& event = row.event;
  return std::tie(event.seq, event.id, event.aggregate_type, event.aggregate_id, event.type,
                  event.headers, event.created_at, row.routed_at, row.stored_for, row.owed_to);
}

/// History that was imported as routed has ids that were generated long after its times.
bool was_imported(const std::string& id, Timestamp created_at) {
  const auto uuid = Uuid::parse(id);
  if (!uuid || (uuid->bytes()[6] >> 4U) != 7) return false;
  std::int64_t generated_ms = 0;
  for (std::size_t i = 0; i < 6; ++i)
    generated_ms = generated_ms * 256 + uuid->bytes().at(i);
  return Timestamp(milliseconds(generated_ms)) - created_at > std::chrono::minutes(30);
}

/// An event under such a name was enqueued, is held, or waits aside, so no route is due to have it.
bool is_no_route(const std::string& place) {
  return place.empty() || place.find('@') != std::string::npos;
}

}  // namespace

bool is_job_of_saga(const std::string& name) {
  return name.starts_with("saga.");
}

Result<std::vector<LostJob>> EventScan::examine(std::int64_t after, std::int64_t last, Jobs jobs) {
  std::vector<LostJob> lost;
  if (!evidence_.may_read_events) return lost;
  const SqlParameters range{{":after", after}, {":last", last}};
  for (const auto find : {&EventScan::find_enqueued, &EventScan::find_routed}) {
    if (jobs == Jobs::of_routes && find != &EventScan::find_routed) continue;
    const auto done = (this->*find)(range, lost);
    if (!done && !is_table_unavailable(done.error())) return done.error();
  }
  std::ranges::stable_sort(lost, {}, &LostJob::seq);
  return lost;
}

Result<void> EventScan::find_enqueued(const SqlParameters& range, std::vector<LostJob>& lost) {
  const auto rows = POSTRIDER_TRY(
      evidence_.tables.select<std::int64_t, std::string, std::string, Timestamp, Timestamp>(
          "integrity_bare_events", range));
  for (const auto& [seq, id, type, created_at, routed_at] : rows) {
    if (was_imported(id, created_at) || evidence_.is_accepted(jobs_missing, type, seq, routed_at))
      continue;
    const bool is_job = POSTRIDER_TRY(is_name_of_job(type, seq));
    if (is_job) add({seq, type, true}, created_at, lost);
  }
  return {};
}

// A writer's own clock, or a relay within SQLite's millisecond, can make single events look like
// those of jobs. So the events of a type are judged together.
Result<bool> EventScan::is_name_of_job(const std::string& type, std::int64_t seq) {
  if (const auto known = job_names_.find(type); known != job_names_.end()) return known->second;
  using Count = std::int64_t;
  const auto rows = POSTRIDER_TRY(evidence_.tables.select<Count, Count, Count, Count, Count, Count>(
      "integrity_type",
      {{":type", type}, {":after", seq - type_context}, {":last", seq + type_context}}));
  const auto [all, jobs, unique_jobs, not_later, together, equal] = rows.at(0);
  const auto dialect = evidence_.tables.dialect();
  const auto are_nearly_all = [total = all](Count count) { return (total - count) * 10 <= count; };
  bool is_job = false;
  if (jobs > 0) {
    // A writer that loses the race for a unique key, and may not delete, leaves its event behind.
    is_job =
        are_nearly_all(jobs + not_later) && (dialect != SqlDialect::mariadb || unique_jobs == 0);
  } else {
    is_job = are_nearly_all(together) && (together >= 3 || !evidence_.has_had_relay ||
                                          (equal > 0 && dialect != SqlDialect::sqlite));
  }
  return job_names_[type] = is_job;
}

Result<void> EventScan::find_routed(const SqlParameters& range, std::vector<LostJob>& lost) {
  if (!job_routes_) {
    job_routes_ = POSTRIDER_TRY(evidence_.read_routes());
    std::erase_if(*job_routes_, [](const auto& each) { return !each.second.route.job; });
  }
  if (job_routes_->empty()) return {};
  auto rows =
      POSTRIDER_TRY(evidence_.tables.select("integrity_taken_events", range, taken_columns));
  for (auto row = rows.begin(); row != rows.end();) {
    auto& first = *row;
    std::set<std::string> takers;
    for (; row != rows.end() && row->event.seq == first.event.seq; ++row) {
      if (row->stored_for) takers.insert(*row->stored_for);
      if (row->owed_to) takers.insert(*row->owed_to);
    }
    const auto [event, malformed] = store::read_event(std::move(first.event));
    if (!malformed.empty() || std::ranges::any_of(takers, is_no_route)) continue;
    for (const auto& [name, aged] : *job_routes_) {
      if (!aged.route.match_headers.empty() && event->headers.empty()) continue;  // erased, or long
      if (first.routed_at > aged.since && !takers.contains(name) && matches(aged.route, *event) &&
          !evidence_.is_accepted(route_jobs_missing, name, event->seq.value(), first.routed_at))
        add({event->seq.value(), name, false}, event->created_at, lost);
    }
  }
  return {};
}

void EventScan::add(LostJob job, Timestamp created_at, std::vector<LostJob>& lost) {
  auto& tally = tallies_[{job.was_enqueued, job.name}];
  if (tally.count++ == 0) tally.first_seq = job.seq;
  tally.last_seq = job.seq;
  tally.oldest = std::min(tally.oldest, created_at);
  lost.push_back(std::move(job));
}

Losses EventScan::losses() const {
  Losses all;
  for (const auto& [key, tally] : tallies_) {
    const auto& [was_enqueued, name] = key;
    auto& loss = all.emplace_back(Loss{was_enqueued ? jobs_missing : route_jobs_missing, name, "",
                                       "", tally.first_seq, tally.last_seq});
    loss.what =
        fmt::format("Jobs {} {} are missing from outbox_deliveries: {} among the events {} to {}.",
                    was_enqueued ? "named" : "of the route", name, tally.count, tally.first_seq,
                    tally.last_seq);
    if (!was_enqueued) {
      loss.fix = fmt::format(
          "Run {} to make them again. Jobs that had finished then run again, also with `inbox`. To "
          "repeat fewer, choose a later --since, or add --until, --type or --aggregate. They can "
          "follow newer events, so use `postrider rebuild` for a read model.",
          replay_command(name, tally.oldest, true));
      loss.route = name;
      loss.route_since = job_routes_->at(name).since;
    } else if (is_job_of_saga(name)) {
      loss.fix = "Run `postrider saga resume` for each unfinished saga of that name.";
    } else {
      loss.fix =
          "Run `postrider verify --requeue QUEUE` to run them now, even those that had run or were "
          "cancelled.";
    }
  }
  return all;
}

}  // namespace postrider::integrity
