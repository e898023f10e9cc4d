// One job, or several, as people and scripts see them.
#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "config/duration.hpp"
#include "features/common/halted_keys.hpp"
#include "features/events/delivery_view.hpp"
#include "features/jobs/job_view.hpp"

namespace postrider::cli {
namespace {

using Json = nlohmann::ordered_json;

struct HookName {
  const char* name;
  std::string JobHooks::*member;
};
constexpr std::array hook_names{
    HookName{"completed_event", &JobHooks::completed_event},
    HookName{"retry_event", &JobHooks::retry_event},
    HookName{"failed_event", &JobHooks::failed_event},
    HookName{"death_event", &JobHooks::death_event},
};

std::string status_of_job(const JobDetail& job) {
  std::string status(to_string(job.delivery.status));
  if (holds_up_its_key(job)) return status + " (holds up its key)";
  const bool asked =
      job.cancel_requested_at.has_value() && job.delivery.status == DeliveryStatus::dispatched;
  return asked ? status + " (cancel requested)" : status;
}

std::string worker_text(const JobDetail& job) {
  if (!job.worker) return "";
  const auto id = job.worker->value().to_string();
  return job.worker_name.empty()
             ? id
             : fmt::format("{} ({} on {})", id, job.worker_name, job.worker_host);
}

std::string delays_text(const std::vector<milliseconds>& delays) {
  if (delays.empty()) return "none";
  std::vector<std::string> texts;
  std::transform(delays.begin(), delays.end(), std::back_inserter(texts), config::duration_text);
  return fmt::format("{}", fmt::join(texts, ", "));
}

std::string hooks_text(const JobHooks& hooks) {
  std::vector<std::string> texts;
  for (const auto& [name, member] : hook_names) {
    if (!(hooks.*member).empty()) texts.push_back(fmt::format("{} = {}", name, hooks.*member));
  }
  return fmt::format("{}", fmt::join(texts, ", "));
}

Json hooks_json(const JobHooks& hooks) {
  Json json;
  for (const auto& [name, member] : hook_names)
    json[name] = (hooks.*member).empty() ? Json(nullptr) : Json(hooks.*member);
  return json;
}

/// What tells a job from others of its name.
std::string key_text(const JobDetail& job) {
  if (job.unique_key) return *job.unique_key;
  return job.aggregate ? aggregate_key(*job.aggregate) : job.serial_key.value_or("");
}

}  // namespace

Fields failure_fields(const JobFailure& failure) {
  Fields fields;
  fields.add("generation", failure.generation);
  fields.add("attempt", failure.attempt);
  fields.add("failed_at", failure.failed_at);
  fields.add("dispatch_id", failure.dispatch_id);
  fields.add("code", failure.code);
  fields.add("detail", failure.detail);
  fields.add("worker", failure.worker);
  return fields;
}

Fields job_fields(const JobDetail& job) {
  const auto& delivery = job.delivery;
  auto delays = Json::array();
  for (const auto delay : delivery.retry_delays)
    delays.push_back(delay.count());
  Fields fields;
  fields.add("id", job.first_id);
  fields.add("job", job.job);
  fields.add("queue", job.queue);
  fields.add("status", delivery.status)
      .shown_as(status_of_job(job))
      .styled(delivery.status == DeliveryStatus::failed ? Style::red : Style::plain);
  fields.add("event_id", delivery.event_id);
  fields.add("event_seq", delivery.event_seq).not_in_details();
  fields.add("event_type", job.event_type);
  fields.add_or_null("aggregate", job.aggregate ? aggregate_key(*job.aggregate) : "");
  fields.add("route", delivery.route);
  fields.add("transport", job.transport);
  fields.add("generation", delivery.generation).not_in_details();
  fields.add("delivery_id", delivery.id).not_in_details();
  fields.add("attempts", delivery.attempts);
  fields.add("retry_delays_ms", delays)
      .labelled("retry_delays")
      .shown_as(delays_text(delivery.retry_delays));
  fields.add("timeout_ms", delivery.timeout)
      .labelled("timeout")
      .shown_as(config::duration_text(delivery.timeout));
  fields.add("timeout_limit_ms", job.timeout_limit)
      .labelled("timeout_limit")
      .shown_as(config::duration_text(job.timeout_limit));
  fields.add("priority", job.priority);
  fields.add("serial_key", job.serial_key);
  fields.add("serial_limit", job.serial_limit).null_if(!job.serial_key);
  fields.add("on_failed", delivery.on_failed);
  if (delivery.on_failed != OnFailed::halt) fields.not_in_details();
  fields.add("holds_up", job.serial_key).null_if(!holds_up_its_key(job)).not_in_details();
  fields.add("unique_key", job.unique_key);
  fields.add("on_worker_death", job.on_worker_death);
  fields.add("max_deaths", job.max_deaths).not_in_details();
  fields.add("deaths", job.deaths).shown_as(fmt::format("{} of {}", job.deaths, job.max_deaths));
  fields.add("snoozes", job.snoozes);
  fields.add("interruptions", job.interruptions);
  fields.add("created_at", job.created_at);
  fields.add("available_at", delivery.available_at);
  fields.add("dispatched_at", delivery.dispatched_at);
  fields.add("delivery_timeout_at", delivery.delivery_timeout_at);
  fields.add("finished_at", delivery.finished_at);
  fields.add("dispatch_id", delivery.dispatch_id).not_in_details();
  fields.add("worker", job.worker).shown_as(job.worker_name).detailed_as(worker_text(job));
  fields.add("worker_name", job.worker_name).null_if(!job.worker).not_in_details();
  fields.add("percent", job.percent).shown_as(job.percent ? fmt::format("{}%", *job.percent) : "");
  fields.add("note", job.note);
  fields.add("checkpoint_bytes", job.checkpoint_bytes)
      .labelled("checkpoint")
      .shown_as(counted(job.checkpoint_bytes, "byte"));
  fields.add("cancel_requested_at", job.cancel_requested_at);
  fields.add("failure_code", delivery.failure_code);
  fields.add("failure_detail", delivery.failure_detail);
  fields.add("hooks", hooks_json(job.hooks)).shown_as(hooks_text(job.hooks));
  fields.add_column("key", key_text(job));
  fields.add_column("time", status_time_text(delivery));
  return fields;
}

std::string jobs_table(const std::vector<Fields>& rows, const Console& console) {
  return Fields::table(rows,
                       {"id", "queue", "job", "key", "status", "attempts", "percent AS progress",
                        "time AS due, deadline or finished", "worker", "failure_code AS code"},
                       console);
}

std::string jobs_text(const std::vector<JobDetail>& jobs, const Console& console) {
  std::vector<Fields> rows;
  std::ranges::transform(jobs, std::back_inserter(rows), job_fields);
  return jobs_table(rows, console);
}

namespace {

/// A list does not read the options that are added here.
Fields shown_job_fields(const JobDetail& job) {
  auto fields = job_fields(job);
  fields.add("fairness_key", job.fairness_key);
  fields.add("expires_at", job.expires_at);
  return fields;
}

}  // namespace

std::string job_text(const JobDetail& job, const Console& console) {
  auto text = shown_job_fields(job).details(console);
  if (job.failures.empty()) return text;
  if (job.delivery.generation > 1) {
    return text + "\n" +
           rows_table(job.failures, failure_fields,
                      {"generation", "attempt", "failed_at", "code", "detail", "worker"}, console);
  }
  return text + "\n" +
         rows_table(job.failures, failure_fields,
                    {"attempt", "failed_at", "code", "detail", "worker"}, console);
}

Json shown_job_json(const JobDetail& job) {
  auto json = shown_job_fields(job).json();
  json["failures"] = rows_json(job.failures, failure_fields);
  return json;
}

}  // namespace postrider::cli
