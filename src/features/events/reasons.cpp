#include "features/events/reasons.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/routes/places.hpp"
#include "features/common/halted_keys.hpp"
#include "features/common/readers.hpp"
#include "runtime/routes/registry_tables.hpp"
#include "runtime/routes/route_places.hpp"
#include "tables/backlog_tables.hpp"
#include "values/subscriber.hpp"

namespace postrider::inspect {
namespace {

// A worker that has been silent for this long does not count, even before it is declared dead.
constexpr std::chrono::minutes max_worker_silence{1};

/// An open row that is ahead of another one.
struct Blocker {
  std::string delivery_id;
  std::string event_id;
  std::int64_t seq = 0;
  std::string status;
  std::string failure_code;
};

auto blocker_columns(Blocker& row) {
  return std::tie(row.delivery_id, row.event_id, row.seq, row.status, row.failure_code);
}

Reason blocked_by(const Blocker& blocker, Reason reason) {
  reason.delivery_id = blocker.delivery_id;
  reason.event_id = blocker.event_id;
  return reason;
}

std::vector<std::string> dead_letter_commands(const std::string& id, bool is_job) {
  return {(is_job ? "postrider job retry " : "postrider dead retry ") + id,
          "postrider dead discard " + id};
}

/// Returns " (detail)", or nothing if `detail` is empty.
std::string in_brackets(const std::string& detail) {
  return detail.empty() ? "" : " (" + detail + ")";
}

Reason behind(const Blocker& head, bool is_job = false) {
  if (head.status == "failed") {
    return blocked_by(head, {"behind_dead_letter",
                             fmt::format("It waits behind dead letter {} of the earlier event {}, "
                                         "which failed with {}.",
                                         head.delivery_id, head.seq, head.failure_code),
                             dead_letter_commands(head.delivery_id, is_job)});
  }
  return blocked_by(head, {"behind_delivery",
                           fmt::format("It waits behind delivery {} of the earlier event {}.",
                                       head.delivery_id, head.seq),
                           {"postrider deliveries show " + head.delivery_id}});
}

std::string what_waits_for(const Delivery& delivery, const std::optional<JobDetail>& job) {
  if (job && cli::holds_up_its_key(*job)) {
    return fmt::format(" It holds up its serial key {}, so later jobs wait for it.",
                       job->serial_key.value_or(""));
  }
  const bool halts = delivery.ordering_key && delivery.on_failed == OnFailed::halt;
  return halts ? " Later events in its order wait for it." : "";
}

Reason dead_letter_reason(const Delivery& delivery, const std::optional<JobDetail>& job) {
  return {"dead_letter",
          fmt::format("It is a dead letter: it failed with {}{}.{}", delivery.failure_code,
                      in_brackets(delivery.failure_detail), what_waits_for(delivery, job)),
          dead_letter_commands(delivery.id.value().to_string(), job.has_value())};
}

Reason no_route_reason() {
  return {"no_route",
          "No subscriber and no route matches the event. Deploy one for it, or discard it unless "
          "it is a saga's reply.",
          {"postrider route list", "postrider events discard --type TYPE"}};
}

Reason pause_reason(const std::string& route, const std::string& state, const std::string& who,
                    const std::string& why, Timestamp paused_at) {
  const auto since = time_in_words(paused_at);
  const auto resume = "postrider route resume " + route;
  if (state == "stopped") {
    return {"route_stopped",
            fmt::format("Route {} was stopped at {} by a failed delivery.", route, since),
            {"postrider dead list --route " + route, resume}};
  }
  return {"route_paused",
          fmt::format("Route {} was paused at {} by {}{}.", route, since, who, in_brackets(why)),
          {resume}};
}

void add_stored_routes(RecordedRoutes& routes, const StoredRoutes& stored) {
  const auto name_of = [](const RecordedRoute& each) { return each.route.name; };
  for (const auto& [owner, group] : stored) {
    for (const auto& route : group.routes) {
      if (std::ranges::count(routes, route.name, name_of) == 0)
        routes.push_back({route, route.job ? "queue " + route.job->queue : "(" + owner + ")"});
    }
  }
}

void append_reasons(Reasons& reasons, const Reasons& more) {
  reasons.insert(reasons.end(), more.begin(), more.end());
}

}  // namespace

Result<Explainer> Explainer::read(Tables& tables, JobOperations& jobs, RecordedRoutes configured,
                                  milliseconds timeout) {
  Explainer explainer(tables, jobs, timeout);
  const auto now = POSTRIDER_TRY(tables.now());
  explainer.now_ = now;
  explainer.relay_running_ = POSTRIDER_TRY(is_relay_running(tables, now));
  explainer.configured_routes_ = std::move(configured);
  POSTRIDER_TRY(explainer.read_routes());
  return explainer;
}

Result<void> Explainer::read_routes() {
  const auto recorded = POSTRIDER_TRY(routes_at(*tables_, now_));
  const bool use_record = relay_running_ || configured_routes_.empty();
  current_routes_ = use_record ? recorded.value_or(configured_routes_) : configured_routes_;
  stored_routes_ = POSTRIDER_TRY(runtime::read_stored_routes(*tables_));
  add_stored_routes(current_routes_, stored_routes_);
  if (!configured_routes_.empty()) add_stored_routes(configured_routes_, stored_routes_);

  const auto paused =
      POSTRIDER_TRY(tables_->select<std::string, std::string, std::string, std::string, Timestamp>(
          "routes_paused"));
  for (const auto& [route, state, who, why, since] : paused)
    pauses_.emplace(route, pause_reason(route, state, who, why, since));

  const auto throttled =
      POSTRIDER_TRY(tables_->select<std::string, Timestamp>("routes_throttled", {{":now", now_}}));
  for (const auto& [route, until] : throttled)
    throttles_.emplace(route, until);

  health_ = POSTRIDER_TRY(read_route_health(*tables_));
  unserved_ = POSTRIDER_TRY(runtime::unserved_routes(*tables_));
  for (const auto& [owner, group] : stored_routes_) {
    if (relay_running_) std::ranges::copy(group.owed_jobs, std::back_inserter(unserved_));
  }
  for (const auto& subscriber : POSTRIDER_TRY(read_subscribers(*tables_))) {
    if (subscriber.may_reserve) std::erase(unserved_, subscriber.route);
  }
  if (unserved_.empty()) return {};
  const auto registry = POSTRIDER_TRY(runtime::read_registry(*tables_));
  for (const auto& name : core::routes_in_transfer(registry)) {
    const auto* const record = core::find_in_force(registry, name);
    if (record != nullptr && !record->is_absent()) std::erase(unserved_, name);
  }
  return {};
}

const RouteHealth* Explainer::health_of(const std::string& route) const {
  const auto found = std::ranges::find(health_, route, &RouteHealth::route);
  return found == health_.end() ? nullptr : &*found;
}

std::vector<std::string> Explainer::paused_routes() const {
  std::vector<std::string> names;
  for (const auto& [name, reason] : pauses_)
    names.push_back(name);
  return names;
}

Reasons Explainer::of_route(const std::string& route) const {
  Reasons reasons;
  if (const auto pause = pauses_.find(route); pause != pauses_.end()) {
    reasons.push_back(pause->second);
  }
  if (std::ranges::count(unserved_, route) > 0) {
    reasons.push_back({"route_unserved",
                       fmt::format("Route {} is absent, because no running process has it. Start "
                                   "one, or retire the route.",
                                   route),
                       {fmt::format("postrider route forget {} --discard", route)}});
  }
  const auto* health = health_of(route);
  if (const auto throttle = throttles_.find(route); throttle != throttles_.end()) {
    reasons.push_back(
        {"route_throttled",
         fmt::format("The destination of route {} has asked the relay to wait until {}.", route,
                     time_in_words(throttle->second)),
         {"postrider route resume " + route},
         throttle->second});
  } else if (health != nullptr) {
    reasons.push_back({"route_" + health->state,
                       describe_health(*health),
                       {"postrider route test " + route},
                       health->stale ? std::nullopt : health->next_probe_at});
  }
  return reasons;
}

Reasons Explainer::of_unrouted(const std::string& route) const {
  auto reasons = route.empty() ? Reasons{no_route_reason()} : of_route(route);
  add_missing_relay(reasons);
  if (reasons.empty()) {
    reasons.push_back({"queued",
                       "The relay has not recorded a result for this event yet.",
                       {"postrider status"}});
  }
  return reasons;
}

void Explainer::add_missing_relay(Reasons& reasons) const {
  if (relay_running_) return;
  const auto readers = cli::readers_of(!configured_routes_.empty(), stored_routes_);
  if (readers == cli::Readers::workers) {
    reasons.push_back({"no_relay", fmt::format("{} {}", cli::missing_reader_text(readers),
                                               cli::missing_reader_advice(readers))});
    return;
  }
  reasons.push_back({"no_relay", "No relay is running.", {"postrider relay --loop"}});
}

void Explainer::add_wait(const Delivery& delivery, bool is_job, Reasons& reasons) const {
  if (delivery.available_at <= now_) return;
  const auto id = delivery.id.value().to_string();
  const auto due = time_in_words(delivery.available_at);
  const auto give_up = (is_job ? "postrider job cancel " : "postrider deliveries discard ") + id;
  auto hurry = (is_job ? "postrider job retry " : "postrider deliveries retry ") + id;
  if (is_job && delivery.attempts == 0) hurry = "postrider job reschedule " + id + " --delay 0s";
  if (delivery.failure_code.empty()) {
    reasons.push_back({"delayed", fmt::format("It is delayed until {}.", due),
                       is_job ? std::vector{hurry, give_up} : std::vector{give_up},
                       delivery.available_at});
    return;
  }
  reasons.push_back({"retry_scheduled",
                     fmt::format("The last attempt failed with {}{}. The next one is due at {}.",
                                 delivery.failure_code, in_brackets(delivery.failure_detail), due),
                     {hurry, give_up},
                     delivery.available_at});
}

Result<Explanation> Explainer::explain(const ListedDelivery& listed) {
  const auto& delivery = listed.delivery;
  const auto detail = POSTRIDER_TRY(jobs_->job(delivery.id, Deadline::after(timeout_)));
  Explanation explanation{detail.has_value(), {}};
  if (delivery.status == DeliveryStatus::held) {
    explanation.reasons = of_unrouted("");
  } else if (delivery.status == DeliveryStatus::failed && listed.current) {
    explanation.reasons = {dead_letter_reason(delivery, detail)};
    append_reasons(explanation.reasons, of_route(delivery.route));
  } else if (delivery.status == DeliveryStatus::dispatched) {
    explanation.reasons = of_dispatched(delivery, explanation.is_job);
  } else if (delivery.status == DeliveryStatus::pending)
    explanation.reasons = POSTRIDER_TRY(detail ? of_pending_job(*detail) : of_pending(delivery));
  return explanation;
}

Reasons Explainer::of_dispatched(const Delivery& delivery, bool is_job) const {
  const auto deadline = delivery.delivery_timeout_at.value_or(now_);
  Reasons reasons;
  if (deadline >= now_) {
    reasons.push_back({"in_flight",
                       fmt::format("It has been {}. Its result is expected by {}.",
                                   is_job ? "handed out" : "sent", time_in_words(deadline)),
                       {},
                       deadline});
  } else {
    reasons.push_back({"overdue", fmt::format("Its result was due at {}. {} will count the "
                                              "attempt as timed out.",
                                              time_in_words(deadline),
                                              is_job ? "A worker or a relay" : "A relay")});
  }
  if (is_job) return reasons;
  append_reasons(reasons, of_route(delivery.route));
  add_missing_relay(reasons);
  return reasons;
}

Result<Reasons> Explainer::of_pending(const Delivery& delivery) {
  Reasons reasons;
  std::vector<Blocker> heads;
  if (delivery.ordering_key) {
    heads = POSTRIDER_TRY(tables_->select("deliveries_head",
                                          {{":route", delivery.route},
                                           {":ordering_key", *delivery.ordering_key},
                                           {":seq", delivery.event_seq.value()}},
                                          blocker_columns));
  }
  // A dead letter needs an operator. Any other head usually waits for the route's own reasons.
  const bool halted = !heads.empty() && heads.front().status == "failed";
  if (halted) reasons.push_back(behind(heads.front()));
  const auto is_its_route = [&](const auto& each) { return each.route.name == delivery.route; };
  if (!current_routes_.empty() && std::ranges::none_of(current_routes_, is_its_route)) {
    reasons.push_back({"route_removed",
                       fmt::format("Route {} is not configured. Add it, or discard the delivery.",
                                   delivery.route),
                       {"postrider deliveries discard " + delivery.id.value().to_string()}});
  }
  append_reasons(reasons, of_route(delivery.route));
  if (!heads.empty() && !halted) reasons.push_back(behind(heads.front()));
  add_wait(delivery, false, reasons);
  add_missing_relay(reasons);
  if (reasons.empty()) reasons.push_back({"queued", "It is due, and waits for its turn."});
  return reasons;
}

Result<Reasons> Explainer::of_pending_job(const JobDetail& job) {
  auto rows = POSTRIDER_TRY(
      tables_
          ->select<std::optional<Timestamp>, std::string, std::string, std::optional<std::int64_t>>(
              "queues_state", {{":queue", job.queue}}));
  rows.resize(1);  // A queue that nobody has paused or limited has no row.
  const auto& [paused_at, paused_by, why, rate_limit] = rows.front();
  Reasons reasons;
  if (paused_at) {
    reasons.push_back({"queue_paused",
                       fmt::format("Queue {} was paused at {} by {}{}.", job.queue,
                                   time_in_words(*paused_at), paused_by, in_brackets(why)),
                       {"postrider queue resume " + job.queue}});
  }
  if (const auto pause = pauses_.find(job.delivery.route);
      pause != pauses_.end() && pause->first.starts_with(subscriber_prefix))
    reasons.push_back(pause->second);
  if (job.delivery.failure_code == job_code::database_failed &&
      job.snoozes + job.interruptions > 2) {
    reasons.push_back({"released_repeatedly",
                       fmt::format("It keeps losing the database, and has been released {} times "
                                   "without using an attempt. Check the address that its handler "
                                   "connects to, and the limits of the database and its pooler.",
                                   job.snoozes + job.interruptions)});
  }
  add_wait(job.delivery, true, reasons);
  POSTRIDER_TRY(add_serial_key(job, reasons));
  if (job.transport == JobTransport::broker) {
    append_reasons(reasons, of_route(job.delivery.route));
    add_missing_relay(reasons);
  } else if (auto added = add_missing_worker(job, reasons); !added) {
    return added.error();
  }
  if (!reasons.empty()) return reasons;
  if (rate_limit) {
    return Reasons{Reason{"rate_limited",
                          fmt::format("It is due, and queue {} has a rate limit.", job.queue),
                          {fmt::format("postrider queue limit {} off", job.queue)}}};
  }
  return Reasons{
      Reason{"queued", "It is due, and waits for a free worker.", {"postrider worker list"}}};
}

Result<void> Explainer::add_serial_key(const JobDetail& job, Reasons& reasons) {
  if (!job.serial_key) return {};
  const auto halted = POSTRIDER_TRY(tables_->select("jobs_halted_by",
                                                    {{":queue", job.queue},
                                                     {":serial_key", *job.serial_key},
                                                     {":seq", job.delivery.event_seq.value()}},
                                                    blocker_columns));
  if (!halted.empty()) {
    reasons.insert(reasons.begin(), behind(halted.front(), true));
    return {};
  }
  const auto ahead = POSTRIDER_TRY(tables_->select("jobs_ahead",
                                                   {{":queue", job.queue},
                                                    {":serial_key", *job.serial_key},
                                                    {":seq", job.delivery.event_seq.value()},
                                                    {":id", job.delivery.id.value().to_string()},
                                                    {":limit", std::int64_t{job.serial_limit}}},
                                                   blocker_columns));
  if (ahead.empty() || std::ssize(ahead) < job.serial_limit) return {};
  const auto& holder = ahead.front();
  reasons.push_back(blocked_by(
      holder,
      {"serial_key_held",
       fmt::format("Its serial key {} is held by job {}, which is {}.", *job.serial_key,
                   holder.delivery_id, holder.status == "dispatched" ? "running" : "waiting"),
       {"postrider job show " + holder.delivery_id,
        "postrider job cancel " + holder.delivery_id}}));
  return {};
}

Result<void> Explainer::add_missing_worker(const JobDetail& job, Reasons& reasons) {
  const auto workers =
      POSTRIDER_TRY(jobs_->workers(false, std::nullopt, Deadline::after(timeout_)));
  const auto serves_queue = [&](const ListedWorker& worker) {
    return worker.info.state == WorkerState::running && worker.last_seen_age < max_worker_silence &&
           std::ranges::count(worker.info.queues, job.queue) > 0;
  };
  if (std::ranges::any_of(workers, serves_queue)) return {};
  if (job.delivery.route.starts_with(subscriber_prefix)) {
    reasons.push_back(
        {"no_worker",
         fmt::format(
             "No running worker serves queue {}. Start the worker that has this subscriber.",
             job.queue),
         {"postrider worker list"}});
    return {};
  }
  reasons.push_back({"no_worker",
                     fmt::format("No running worker serves queue {}.", job.queue),
                     {fmt::format("postrider worker --queue {} --exec COMMAND", job.queue)}});
  return {};
}

}  // namespace postrider::inspect
