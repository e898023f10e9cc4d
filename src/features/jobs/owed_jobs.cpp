#include "features/jobs/owed_jobs.hpp"

#include <algorithm>
#include <set>
#include <string_view>
#include <tuple>

#include "cli/given.hpp"
#include "store/common/list_parameters.hpp"
#include "tables/backlog_tables.hpp"
#include "values/owed_deliveries.hpp"

namespace postrider::cli {
namespace {

struct OwedRow {
  std::int64_t seq = 0;
  std::string route;
  std::string event_id;
  std::string type;
  Aggregate aggregate;
  Timestamp created_at;
  Timestamp available_at;
  std::optional<Timestamp> reserved_at;
  std::string worker;
  std::string worker_name;
  std::string worker_host;
};

auto owed_row_columns(OwedRow& row) {
  return std::tie(row.seq, row.route, row.event_id, row.type, row.aggregate.type, row.aggregate.id,
                  row.created_at, row.available_at, row.reserved_at, row.worker, row.worker_name,
                  row.worker_host);
}

JobDetail owed_job_detail(const StoredSubscriber& subscriber, OwedRow row) {
  const auto event_id = Uuid::parse(row.event_id);
  OwedJob owed{row.seq, event_id ? EventId(*event_id) : EventId()};
  owed.created_at = row.created_at;
  JobDetail job;
  if (!row.aggregate.type.empty()) job.aggregate = std::move(row.aggregate);
  auto& delivery = job.delivery;
  job.first_id = delivery.id = id_of(subscriber, owed);
  delivery.event_seq = Seq(row.seq);
  delivery.event_id = owed.event_id.value();
  delivery.route = subscriber.route;
  delivery.status = row.reserved_at ? DeliveryStatus::dispatched : DeliveryStatus::pending;
  delivery.retry_delays = subscriber.retry_delays;
  delivery.timeout = subscriber.timeout;
  delivery.on_failed = subscriber.on_failed;
  delivery.available_at = row.available_at;
  if (const auto worker = Uuid::parse(row.worker); worker && row.reserved_at) {
    job.worker = WorkerId(*worker);
    delivery.dispatch_id = dispatch_of(delivery.id, *job.worker);
    delivery.dispatched_at = row.reserved_at;
    delivery.delivery_timeout_at = *row.reserved_at + subscriber.timeout;
  }
  job.job = subscriber.job;
  job.queue = subscriber.queue;
  if (auto key = serial_key_of(subscriber, job.aggregate); !key.empty()) {
    job.serial_key = std::move(key);
    job.serial_limit = 1;
  }
  job.on_worker_death = subscriber.on_worker_death;
  job.max_deaths = subscriber.max_deaths;
  job.timeout_limit = subscriber.timeout_limit;
  job.worker_name = std::move(row.worker_name);
  job.worker_host = std::move(row.worker_host);
  job.event_type = std::move(row.type);
  job.created_at = row.created_at;
  return job;
}

Result<std::vector<JobDetail>> read_owed_jobs(Tables& tables, std::string_view statement,
                                              SqlParameters parameters) {
  std::vector<JobDetail> jobs;
  auto rows = POSTRIDER_TRY(tables.select(statement, std::move(parameters), owed_row_columns));
  if (rows.empty()) return jobs;
  const auto subscribers = POSTRIDER_TRY(read_subscribers(tables));
  for (auto& row : rows) {
    const auto subscriber = std::ranges::find(subscribers, row.route, &StoredSubscriber::route);
    if (subscriber != subscribers.end())
      jobs.push_back(owed_job_detail(*subscriber, std::move(row)));
  }
  return jobs;
}

}  // namespace

Result<std::optional<std::pair<std::int64_t, std::int64_t>>> owed_bounds(Tables& tables) {
  const auto rows =
      POSTRIDER_TRY(tables.select<std::int64_t, std::optional<std::int64_t>>("owed_jobs_bounds"));
  const auto& [first, last] = rows.at(0);
  return last.transform([&](std::int64_t end) { return std::pair(first, end); });
}

Result<std::vector<JobDetail>> owed_jobs_in_slice(Tables& tables, std::int64_t low,
                                                  SqlParameters conditions) {
  conditions.push_back({":first_start", owed_row_of(low)});
  return read_owed_jobs(tables, "owed_jobs_slice", std::move(conditions));
}

Result<std::vector<JobDetail>> find_owed_jobs(Tables& tables, std::span<const DeliveryId> ids,
                                              SqlParameters conditions) {
  if (std::ranges::none_of(ids, is_id_of_owed_job)) return std::vector<JobDetail>();
  const auto bounds = POSTRIDER_TRY(owed_bounds(tables));
  std::vector<std::int64_t> seqs;
  for (const auto& id : bounds ? ids : ids.first(0))
    seqs.append_range(seqs_of_job_id(id, bounds->first, bounds->second));
  if (seqs.empty()) return std::vector<JobDetail>();
  std::vector<std::int64_t> starts(seqs.size());
  std::ranges::transform(seqs, starts.begin(), owed_row_of);
  const auto* const statement = conditions.empty() ? "owed_jobs_of_events" : "owed_jobs_matching";
  conditions.push_back(store::seq_list(seqs));
  conditions.push_back({":start_seq_list", store::seq_list(starts).value});
  auto jobs = POSTRIDER_TRY(read_owed_jobs(tables, statement, std::move(conditions)));
  const std::set wanted(ids.begin(), ids.end());
  std::erase_if(jobs, [&](const JobDetail& job) { return !wanted.contains(job.delivery.id); });
  return jobs;
}

Result<std::optional<JobDetail>> find_owed_job(Tables& tables, const DeliveryId& id) {
  auto jobs = POSTRIDER_TRY(find_owed_jobs(tables, {&id, 1}));
  return jobs.empty() ? std::nullopt : std::optional(std::move(jobs.front()));
}

Result<void> give_row_in_order(Tables& tables, const DeliveryId& id) {
  constexpr std::size_t max_earlier_jobs = 1000;
  if (!is_id_of_owed_job(id)) return {};
  const auto subscribers = POSTRIDER_TRY(end_all_reservations(tables));
  const auto job = POSTRIDER_TRY(find_owed_job(tables, id));
  if (!job) return {};
  const auto& route = job->delivery.route;
  std::vector seqs{job->delivery.event_seq.value()};
  if (job->serial_key && job->aggregate) {
    seqs = POSTRIDER_TRY(tables.values<std::int64_t>("owed_jobs_of_aggregate",
                                                     {{":route", route},
                                                      {":seq", seqs.front()},
                                                      {":aggregate_type", job->aggregate->type},
                                                      {":aggregate_id", job->aggregate->id}}));
  }
  const auto is_ready = [&](const auto& each) { return each.route == route && each.may_reserve; };
  if (seqs.size() > max_earlier_jobs || std::ranges::none_of(subscribers, is_ready)) {
    return bad_input(
        "the job waits in the backlog of a subscriber that is absent or changing, or behind over "
        "1,000 jobs of its key. Try again when a worker has caught up.");
  }
  return give_owed_jobs_rows(tables, {{route, std::move(seqs)}});
}

}  // namespace postrider::cli
