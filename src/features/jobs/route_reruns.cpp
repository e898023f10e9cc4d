#include "features/jobs/route_reruns.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/chunks.hpp"
#include "cli/given.hpp"
#include "core/routes/places.hpp"
#include "features/common/route_lookup.hpp"
#include "runtime/routes/registry_tables.hpp"
#include "runtime/routes/route_jobs.hpp"
#include "runtime/routes/route_places.hpp"
#include "store/common/event_row.hpp"
#include "store/common/list_parameters.hpp"
#include "values/subscriber.hpp"

namespace postrider::cli {
namespace {

/// Each is deleted, inserted and audited in one transaction.
constexpr std::size_t max_ordered_reruns = 1500;
constexpr int max_owed_pages = 40;

struct RoutedJob {
  std::string row;
  std::string first_id;
  std::string route;
  store::EventRow stored_event;
  bool is_erased = false;
  bool is_key_taken = false;
  std::string job, queue, transport, on_failed, retry_delays, on_worker_death;
  std::int64_t priority = 0, timeout_ms = 0, timeout_limit_ms = 0, max_deaths = 0;
  std::optional<std::string> serial_key, unique_key, fairness_key, hooks;
  std::optional<std::int64_t> serial_limit;

  std::int64_t seq = 0;
  std::string order_key;
};

auto routed_job_columns(RoutedJob& job) {
  auto& event = job.stored_event;
  return std::tie(job.row, job.first_id, job.route, event.seq, event.id, event.aggregate_type,
                  event.aggregate_id, event.type, event.headers, job.is_erased, job.is_key_taken,
                  job.job, job.queue, job.transport, job.on_failed, job.retry_delays,
                  job.on_worker_death, job.priority, job.timeout_ms, job.timeout_limit_ms,
                  job.max_deaths, job.serial_key, job.unique_key, job.fairness_key, job.hooks,
                  job.serial_limit);
}

SqlParameters new_job_columns(const RoutedJob& job, const std::string& id, Timestamp now) {
  return {{":id", id},
          {":seq", job.seq},
          {":route", job.route},
          {":status", std::string("pending")},
          {":available_at", now},
          {":finished_at", SqlValue()},
          {":failure_code", std::string()},
          {":failure_detail", std::string()},
          {":on_failed", job.on_failed},
          {":retry_delays", job.retry_delays},
          {":timeout_ms", job.timeout_ms},
          {":transport", job.transport},
          {":expires_at", SqlValue()},
          {":job", job.job},
          {":queue", job.queue},
          {":priority", job.priority},
          {":timeout_limit_ms", job.timeout_limit_ms},
          {":on_worker_death", job.on_worker_death},
          {":max_deaths", job.max_deaths},
          {":serial_key", value_or_null(job.serial_key)},
          {":serial_limit", value_or_null(job.serial_limit)},
          {":unique_key", value_or_null(job.unique_key)},
          {":fairness_key", value_or_null(job.fairness_key)},
          {":hooks", value_or_null(job.hooks)}};
}

Error rerun_refusal(const runtime::RouteJobs& of_route, std::string_view why) {
  if (!of_route.route())
    return bad_input(fmt::format("the route {} is ordered, and {}.", of_route.name(), why));
  const auto& route = *of_route.route();
  return bad_input(
      fmt::format("the {} is ordered, and {}. Run `postrider rebuild {} --since WHEN` to handle "
                  "its events again in order.",
                  route_in_words(route), why, shown_name(route)));
}

/// Finished jobs of routes, each with the name, queue and key that its route now gives it.
class RoutedJobs {
 public:
  RoutedJobs(Tables& tables, const RouteRegistry& registry)
      : tables_(tables), registry_(registry) {}

  Result<void> read(const std::vector<std::string>& ids, bool is_ordered) {
    for (const auto chunk : chunks_of(ids, runtime::max_page_events)) {
      auto rows = POSTRIDER_TRY(
          tables_.select("job_rerun_routed", {store::id_list(chunk)}, routed_job_columns));
      for (auto& job : rows) {
        follow_route(job);
        if (job.order_key.empty() != is_ordered) add(std::move(job));
      }
      if (jobs_.size() > max_ordered_reruns) {
        return rerun_refusal(
            routes_.at(jobs_.back().route),
            fmt::format("at most {} such jobs can be rerun at once", max_ordered_reruns));
      }
    }
    return {};
  }

  /// Looks at the jobs above `settled_seqs`, and returns where the next check can begin. Only a
  /// transaction can read the owed events.
  Result<std::map<std::string, std::int64_t>> check_order(
      const std::map<std::string, std::int64_t>& settled_seqs, bool reads_owed) {
    std::map<std::string, std::int64_t> next;
    for (const auto& [name, of_route] : routes_) {
      std::map<std::string, std::int64_t> first_seqs;
      std::set<std::int64_t> selected;
      for (const auto& job : jobs_) {
        if (job.route != name) continue;
        selected.insert(job.seq);
        auto& first = first_seqs.try_emplace(job.order_key, job.seq).first->second;
        first = std::min(first, job.seq);
      }
      if (selected.empty()) continue;
      const auto is_passed_over = [&](std::int64_t seq, const std::string& key) {
        return first_seqs.contains(key) && first_seqs.at(key) < seq && !selected.contains(seq);
      };
      next[name] = POSTRIDER_TRY(of_route.settled_seq(tables_));
      const auto after =
          std::max(*selected.begin(), settled_seqs.contains(name) ? settled_seqs.at(name) : 0);
      // An owed event can get its job in between, so the jobs come second.
      bool has_newer = false;
      if (reads_owed)
        has_newer = POSTRIDER_TRY(may_be_owed(of_route, *selected.begin(), is_passed_over));
      if (!has_newer)
        has_newer = POSTRIDER_TRY(of_route.has_ordered_job(tables_, after, is_passed_over));
      if (has_newer) {
        return rerun_refusal(of_route,
                             "these jobs would run after newer ones of their aggregate or serial "
                             "key, which are not selected or not finished");
      }
    }
    return next;
  }

  Result<void> replace(const Operator& who, JobChanges& changes) {
    changes.erased += erased_;
    changes.key_taken += key_taken_;
    const auto random = system_random();
    IdGenerator ids(system_clock(), *random);
    const auto now = POSTRIDER_TRY(tables_.now());
    for (const auto& job : jobs_) {
      if (core::is_in_transfer(registry_, job.route)) {
        return bad_input(fmt::format(
            "the work of the route {} is being moved. Let a relay or a worker finish that, and try "
            "again.",
            job.route));
      }
      const auto rows = POSTRIDER_TRY(routes_.at(job.route).rows(tables_, job.seq - 1, job.seq));
      const auto is_open = [](const runtime::RouteJob& row) {
        return row.status == "pending" || row.status == "dispatched";
      };
      if (!std::ranges::contains(rows, job.row, &runtime::RouteJob::id) ||
          std::ranges::any_of(rows, is_open))
        continue;
      const auto id = ids.next().to_string();
      POSTRIDER_TRY(runtime::delete_jobs(tables_, rows));
      POSTRIDER_TRY(tables_.execute_queued("places_add_job", new_job_columns(job, id, now)));
      POSTRIDER_TRY(tables_.audit(who, "job_rerun", job.first_id, id));
      ++changes.changed;
      changes.new_ids.push_back(id);
      changes.successors[job.row] = id;
    }
    const auto is_handed_out = [](const RoutedJob& job) { return job.transport == "broker"; };
    return std::ranges::any_of(jobs_, is_handed_out) ? tables_.execute_queued("partitions_bump")
                                                     : Result<void>();
  }

  /// Returns the ids of all rows that `read` has taken, also of those that cannot be rerun.
  [[nodiscard]] const std::vector<std::string>& ids() const { return ids_; }

 private:
  void follow_route(RoutedJob& job) {
    if (!routes_.contains(job.route)) {
      const runtime::RouteJobs found(registry_, job.route);
      routes_.emplace(job.route, found);
      routes_.emplace(found.name(), found);
    }
    const auto& of_route = routes_.at(job.route);
    const auto event = store::read_event(std::move(job.stored_event)).event;
    job.seq = event->seq.value();
    job.order_key =
        of_route.order_key(*event, job.serial_limit == 1 ? job.serial_key.value_or("") : "");
    const auto former = std::exchange(job.route, of_route.name());
    if (!of_route.route()) return;
    if (is_subscriber(*of_route.route()) || former.starts_with(subscriber_prefix)) {
      job.job = of_route.route()->job->job;
      job.queue = of_route.route()->job->queue;
    }
    if (job.order_key.empty()) return;
    job.serial_key = job.order_key;
    job.serial_limit = 1;
  }

  void add(RoutedJob job) {
    ids_.push_back(job.row);
    if (job.is_erased) {
      ++erased_;
    } else if (job.unique_key &&
               (job.is_key_taken || !unique_keys_.emplace(job.job, *job.unique_key).second)) {
      ++key_taken_;
    } else {
      jobs_.push_back(std::move(job));
    }
  }

  Result<bool> may_be_owed(const runtime::RouteJobs& of_route, std::int64_t after,
                           const runtime::RouteJobs::Condition& condition) {
    Transfer position{transfer::MakeJobs{}, of_route.name(), {}, after};
    for (int pages = 0; pages < max_owed_pages; ++pages) {
      const auto page = POSTRIDER_TRY(runtime::read_waiting_events(tables_, position));
      for (const auto& each : page.events) {
        if (each.event && condition(each.seq, of_route.order_key(*each.event))) return true;
        position.after_seq = each.seq;
      }
      if (!page.has_more) return false;
    }
    return true;
  }

  Tables& tables_;
  const RouteRegistry& registry_;
  std::map<std::string, runtime::RouteJobs> routes_;  ///< by present and by former name
  std::vector<RoutedJob> jobs_;
  std::vector<std::string> ids_;
  std::set<std::pair<std::string, std::string>> unique_keys_;
  std::size_t erased_ = 0;
  std::size_t key_taken_ = 0;
};

}  // namespace

Result<void> RouteReruns::plan(std::span<const FoundJob> jobs) {
  std::vector<std::string> ids;
  ids.reserve(jobs.size());
  for (const auto& job : jobs)
    ids.push_back(job.row.value().to_string());
  auto tables = tables_of(session_);
  const auto registry = POSTRIDER_TRY(runtime::read_registry(tables));
  RoutedJobs routed(tables, registry);
  POSTRIDER_TRY(routed.read(ids, true));
  ordered_ = routed.ids();
  settled_seqs_ = POSTRIDER_TRY(routed.check_order({}, false));
  return {};
}

Result<JobChanges> RouteReruns::rerun_ordered(const Operator& who) {
  if (ordered_.empty()) return JobChanges();
  return transact(session_, [&](Tables& tables) -> Result<JobChanges> {
    POSTRIDER_TRY(tables.values<std::int64_t>("stored_routes_lock"));  // No event is routed now.
    const auto registry = POSTRIDER_TRY(runtime::read_registry(tables));
    RoutedJobs routed(tables, registry);
    POSTRIDER_TRY(routed.read(ordered_, true));
    POSTRIDER_TRY(routed.check_order(settled_seqs_, true));
    JobChanges changes;
    POSTRIDER_TRY(routed.replace(who, changes));
    return changes;
  });
}

Result<void> rerun_unordered(Tables& tables, const std::vector<std::string>& ids,
                             const Operator& who, JobChanges& changes) {
  const auto registry = POSTRIDER_TRY(runtime::read_registry(tables));
  RoutedJobs routed(tables, registry);
  POSTRIDER_TRY(routed.read(ids, false));
  return routed.replace(who, changes);
}

}  // namespace postrider::cli
