#include "runtime/routes/route_jobs.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "base/chunks.hpp"
#include "runtime/routes/route_places.hpp"
#include "store/common/event_row.hpp"
#include "store/common/list_parameters.hpp"

namespace postrider::runtime {
namespace {

auto route_job_columns(RouteJob& job) {
  return std::tie(job.seq, job.id, job.status, job.is_current);
}

struct KeyedJob {
  store::EventRow event;
  std::string key;
};

auto keyed_job_columns(KeyedJob& job) {
  auto& event = job.event;
  return std::tie(event.seq, event.id, event.aggregate_type, event.aggregate_id, event.type,
                  event.headers, job.key);
}

}  // namespace

RouteJobs::RouteJobs(const RouteRegistry& registry, const std::string& name) : names_{name} {
  auto found = registry.routes.find(name);
  if (found == registry.routes.end()) {
    found = std::ranges::find_if(
        registry.routes, [&](const auto& each) { return each.second.former_names.contains(name); });
  }
  if (found == registry.routes.end() || !found->second.route().job) return;
  names_ = {found->first};
  route_ = found->second.route();
  maker_.emplace(*route_);
  for (const auto& [former, target] : found->second.former_names) {
    if (!registry.routes.contains(former)) names_.push_back(former);
  }
}

std::string RouteJobs::order_key(const Event& event, const std::string& stored_key) const {
  if (!route_) return stored_key;
  if (route_->job->serial_limit != 1) return {};
  return maker_->delivery_of(event, DeliveryId()).job.value().policy.serial_key;
}

Result<std::vector<RouteJob>> RouteJobs::rows(Tables& tables, std::int64_t after,
                                              std::int64_t last) const {
  std::vector<RouteJob> all;
  for (const auto& each : names_) {
    const SqlParameters range{{":after", after},
                              {":last", last},
                              {":route", each},
                              {":job", route_ && each == name() ? route_->job->job : ""},
                              {":queue", route_ ? route_->job->queue : ""}};
    all.append_range(POSTRIDER_TRY(tables.select("route_jobs_rows", range, route_job_columns)));
  }
  const auto place = [](const RouteJob& job) { return std::tie(job.seq, job.id); };
  std::ranges::sort(all, {}, place);
  all.erase(std::ranges::unique(all, {}, place).begin(), all.end());
  return all;
}

Result<std::int64_t> RouteJobs::settled_seq(Tables& tables) const {
  // A transaction that is still open can have a lower number than the events that are visible.
  constexpr std::int64_t late_commits = 5000;
  auto first = POSTRIDER_TRY(tables.first<std::int64_t>("route_jobs_last_seq")).value_or(0);
  if (const auto unrouted = POSTRIDER_TRY(tables.first<std::int64_t>("registry_first_unrouted")))
    first = std::min(first, *unrouted);
  const auto owed = POSTRIDER_TRY(owed_extent(tables, name(), 0));
  return (owed.events > 0 ? std::min(first, owed.first_seq) : first) - late_commits;
}

Result<bool> RouteJobs::has_ordered_job(Tables& tables, std::int64_t after,
                                        const Condition& condition) const {
  constexpr std::int64_t events_per_read = 5000;
  const auto last = POSTRIDER_TRY(tables.first<std::int64_t>("route_jobs_last_seq")).value_or(0);
  while (after < last) {
    const auto range = POSTRIDER_TRY(
        tables.select<std::int64_t, std::int64_t>("places_delivery_range", {{":after", after}}));
    const auto first = std::get<0>(range.at(0));
    if (first == 0) break;
    after = first + events_per_read;
    for (const auto& each : names_) {
      auto jobs = POSTRIDER_TRY(
          tables.select("route_jobs_keyed", {{":first", first}, {":last", after}, {":route", each}},
                        keyed_job_columns));
      for (auto& job : jobs) {
        const auto event = store::read_event(std::move(job.event)).event;
        const auto key = order_key(*event, job.key);
        if (!key.empty() && condition(event->seq.value(), key)) return true;
      }
    }
  }
  return false;
}

Result<void> delete_jobs(Tables& tables, const std::vector<RouteJob>& rows) {
  for (const auto chunk : chunks_of(rows, max_page_events)) {
    const auto ids = chunk | std::views::transform(&RouteJob::id) | std::ranges::to<std::vector>();
    POSTRIDER_TRY(tables.execute_queued("route_jobs_delete", {store::id_list(ids)}));
  }
  return {};
}

}  // namespace postrider::runtime
