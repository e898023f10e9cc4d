#include "clients/cpp/requests.hpp"

#include <iostream>

#include <nlohmann/json.hpp>

#include <postrider/receiver_values.hpp>
#include <postrider/saga.hpp>
#include <postrider/webhook.hpp>

#include "store/sql/connection.hpp"

namespace actor {
namespace {

using namespace postrider;
using nlohmann::json;

struct Meeting {
  std::chrono::system_clock::time_point at;
};
POSTRIDER_STRUCT(Meeting, at)
struct FullRefund {
  std::int64_t order = 0;
};
POSTRIDER_EVENT(FullRefund, "refund.pay", order)

template <class T>
void take(const json& request, const char* name, std::optional<T>& option) {
  if (!request.contains(name)) return;
  if constexpr (std::same_as<T, milliseconds>) {
    option = milliseconds(request[name].get<std::int64_t>());
  } else if constexpr (std::same_as<T, std::chrono::system_clock::time_point>) {
    option = *timestamp_from({request[name].get<std::string>()});
  } else {
    option = request[name].get<T>();
  }
}

template <class Options>
Options common_options(const json& request) {
  Options options;
  take(request, "delay_ms", options.delay);
  take(request, "at", options.at);
  take(request, "idempotency_key", options.idempotency_key);
  options.idempotency_scope = request.value("idempotency_scope", "default");
  options.headers = request.value("headers", Headers());
  return options;
}

Uuid id_in(const json& request) {
  return *Uuid::parse(request["id"].get<std::string>());
}

AddOptions add_options(const json& request) {
  auto options = common_options<AddOptions>(request);
  const auto text = [](const json& part) { return part.is_null() ? "" : part.get<std::string>(); };
  if (request.contains("aggregate"))
    options.aggregate = {text(request["aggregate"][0]), text(request["aggregate"][1])};
  if (request.contains("id")) options.id = EventId(id_in(request));
  take(request, "version", options.version);
  return options;
}

JobOptions job_options(const json& request) {
  auto options = common_options<JobOptions>(request);
  take(request, "queue", options.queue);
  take(request, "priority", options.priority);
  take(request, "unique_key", options.unique_key);
  if (request.contains("on_failed")) options.on_failed = OnFailed::skip;
  take(request, "replace", options.replace);
  take(request, "serial_key", options.serial_key);
  take(request, "serial_limit", options.serial_limit);
  take(request, "fairness_key", options.fairness_key);
  take(request, "expires_after_ms", options.expires_after);
  take(request, "max_attempts", options.max_attempts);
  take(request, "timeout_ms", options.timeout);
  take(request, "timeout_limit_ms", options.timeout_limit);
  take(request, "max_deaths", options.max_deaths);
  options.on_worker_death = parse_on_worker_death(request.value("on_worker_death", ""));
  for (const auto& delay : request.value("retry_delays_ms", json::array()))
    options.retry_delays.emplace_back(delay.get<std::int64_t>());
  if (const auto given = request.value("backoff", json()); !given.is_null()) {
    options.backoff = {milliseconds(given.value("initial_ms", 0)), given["factor"],
                       milliseconds(given.value("maximum_ms", 0)), given["jitter"]};
  }
  auto hooks = request.value("hooks", Headers());
  options.hooks = {hooks["completed_event"], hooks["retry_event"], hooks["failed_event"],
                   hooks["death_event"]};
  return options;
}

JsonText payload_in(const json& request) {
  return {request.value("payload", json::object()).dump()};
}

NewEvent event_in(const json& request) {
  NewEvent event;
  event.type = request["name"];
  const auto hex = request.value("hex", "");
  for (std::size_t at = 0; at < hex.size(); at += 2)
    event.payload += static_cast<char>(std::stoi(hex.substr(at, 2), nullptr, 16));
  if (hex.empty()) {
    event.payload = payload_in(request).text;
  } else {
    event.content_type = request.value("content_type", "application/octet-stream");
  }
  return event;
}

template <class Id>
json texts_of(const std::vector<Id>& ids) {
  auto texts = json::array();
  for (const auto& id : ids)
    texts.push_back(id.value().to_string());
  return texts;
}

json emit_many(const Transaction& tx, const json& request) {
  std::vector<NewEvent> events;
  for (const auto& payload : request["payloads"])
    events.push_back(event_in({{"name", request["name"]}, {"payload", payload}}));
  return texts_of(add_all(tx, std::move(events), add_options(request)));
}

json enqueue_many(const Transaction& tx, const json& request) {
  std::vector<JsonText> payloads;
  for (const auto& payload : request["payloads"])
    payloads.push_back({payload.dump()});
  return texts_of(enqueue_all(tx, JobType<JsonText>(request["name"].get<std::string>()), payloads,
                              job_options(request)));
}

json try_enqueue(const Transaction& tx, const json& request) {
  const JobType<JsonText> job(request["name"].get<std::string>(),
                              job_options(request.value("defaults", json::object())));
  const auto [id, skipped] = enqueue(tx, job, payload_in(request), job_options(request));
  return {{"id", id.value().to_string()}, {"skipped", skipped}};
}

json describe_job(const std::optional<JobInfo>& job) {
  if (!job) return nullptr;
  auto errors = json::array();
  for (const auto& each : job->errors)
    errors.push_back(
        {each.attempt, each.code, each.error.type, each.error.message, each.error.stack});
  return {{"id", job->id.value().to_string()},
          {"name", job->name},
          {"queue", job->queue},
          {"status", to_string(job->status)},
          {"attempts", job->attempts},
          {"result", json::parse(job->result.value_or("null"))},
          {"error_code", job->error_code},
          {"percent", job->percent.value_or(0)},
          {"note", job->note},
          {"errors", errors},
          {"run_at", json::parse(*encode_payload(job->run_at))}};
}

json list_ids(const Transaction& tx, const json& filter) {
  JobQuery query{.status = parse_delivery_status(filter.value("status", "")),
                 .limit = filter.value("limit", 100)};
  // In C++ an unknown status would not compile.
  if (filter.contains("status") && !query.status) throw std::runtime_error("invalid");
  take(filter, "queue", query.queue);
  take(filter, "name", query.name);
  take(filter, "key", query.key);
  take(filter, "after", query.after);
  const auto page = list_jobs(tx, query);
  std::vector<JobId> ids;
  for (const auto& job : page.jobs)
    ids.push_back(job.id);
  return {{"ids", texts_of(ids)}, {"next", page.next.value_or("")}};
}

json webhook(const Transaction& tx, const json& request) {
  const auto keys = *WebhookKeys::parse(std::vector{request["secret"].get<std::string>()});
  const auto event =
      keys.receive(request.value("headers", Headers()), request["body"].get<std::string>());
  if (!event) return "forged";
  return {event->type, json::array({event->aggregate->type, event->aggregate->id}),
          json::parse(event->payload), claim(tx, "hook", *event)};
}

json start_refund(const Transaction& tx, const json& request) {
  const auto refund =
      saga<FullRefund>("refund", 1)
          .key([](const FullRefund& each) { return std::to_string(each.order); })
          .pivot(step<FullRefund>("pay").send([](const FullRefund& each) { return each; }))
          .build();
  return start_saga(tx, refund, {request.value("order", 0)});
}

json on_stored_job(const Transaction& tx, const std::string& op, const json& request) {
  const JobId id(id_in(request));
  const auto options = job_options(request);
  if (op == "get_job") return describe_job(get_job(tx, id));
  if (op == "cancel_job") return cancel_job(tx, id);
  if (op == "reschedule_job")
    return options.at ? reschedule_job(tx, id, *options.at)
                      : reschedule_job(tx, id, *options.delay);
  return json::parse(wait_for_job(tx, id, *options.timeout).result_as<JsonText>().text);
}

json call(const Transaction& tx, const json& request) {
  const std::string op = request["op"];
  const TraceScope trace(Headers{{"traceparent", request.value("trace", "")}});
  if (op == "emit") return add(tx, event_in(request), add_options(request)).value().to_string();
  if (op == "emit_many") return emit_many(tx, request);
  if (op == "enqueue") return try_enqueue(tx, request)["id"];
  if (op == "try_enqueue") return try_enqueue(tx, request);
  if (op == "enqueue_many") return enqueue_many(tx, request);
  if (op.ends_with("_job")) return on_stored_job(tx, op, request);
  // The tests also use an empty assertion to take a snapshot.
  if (op == "list_jobs" || op == "assert_events")
    return list_ids(tx, request.value("filter", json::object()));
  if (op == "webhook") return webhook(tx, request);
  if (op == "start_saga") return start_refund(tx, request);
  if (op == "delete_schedule") return delete_schedule(tx, request["name"]);
  if (op != "set_schedule") throw std::runtime_error("unknown request");
  set_schedule(tx, request["name"], {request["cron"], request.value("time_zone", "UTC")},
               JobType<JsonText>(request["job"].get<std::string>()), payload_in(request),
               job_options(request));
  return nullptr;
}

json collect(SqlDialect dialect, const json& request) {
  Statements statements(dialect);
  json collected{{"result", call({statements, outbox_options()}, request)}};
  for (const auto& each : statements)
    collected["statements"].push_back(json::array({each.sql, each.values}));
  return collected;
}

json rewrite(const json& request) {
  const std::string stored = request["json"];
  if (request["name"] == "Meeting") return *encode_payload(*decode_payload<Meeting>(stored));
  return *encode_payload(*decode_payload<FullRefund>(stored));
}

/// The test kit sees only what is committed. Unlike the others, it also lists a job that expires.
json run_committed_jobs(Connection& connection, const json& request, const RunJobs& run_jobs) {
  auto runs = json::array();
  std::map<JobId, int> attempts;
  for (const auto& job : list_jobs(connection.tx()).jobs)
    attempts[job.id] = job.attempts;
  connection.commit();
  using enum JobOutcome::Kind;
  const std::map<JobOutcome::Kind, std::string> words{
      {done, "done"}, {retry, "retry"}, {fail, "fail"}};
  for (const auto& run : run_jobs(milliseconds(request.value("advance_ms", 0)))) {
    if (run.status != DeliveryStatus::cancelled)
      runs.push_back({run.job, ++attempts[run.id], words.at(run.outcome.kind)});
  }
  connection.begin();
  return runs;
}

json answer(Connection& connection, const json& request, const RunJobs& run_jobs) {
  const std::string op = request["op"];
  if (op == "begin") {
    connection.begin();
  } else if (op == "commit") {
    connection.commit();
  } else if (op == "rollback") {
    connection.roll_back();
  } else if (op == "run_jobs") {
    return run_committed_jobs(connection, request, run_jobs);
  } else if (op == "rewrite") {
    return rewrite(request);
  } else if (request.contains("collected")) {
    return collect(connection.tx().session().sql_dialect(), request);
  } else {
    return call(connection.tx(), request);
  }
  return nullptr;
}

std::string refusal_of(const Error& error) {
  using enum ErrorCode;
  const std::map<ErrorCode, std::string> words{
      {invalid_argument, "invalid"},      {limit_exceeded, "invalid"},
      {no_transaction, "no_transaction"}, {key_reused, "key_reused"},
      {conflict, "content_conflict"},     {schema_mismatch, "schema_outdated"},
      {not_found, "job_failed"},          {timeout, "timeout"}};
  return words.contains(error.code) ? words.at(error.code) : describe(error);
}

}  // namespace

void serve_requests(Connection& connection, const RunJobs& run_jobs) {
  for (std::string line; std::getline(std::cin, line);) {
    json response;
    try {
      response["result"] = answer(connection, json::parse(line), run_jobs);
    } catch (const Exception& failure) {
      response["error"] = refusal_of(failure.error());
    } catch (const std::exception& failure) {
      response["error"] = failure.what();
    }
    std::cout << response << std::endl;
  }
}

}  // namespace actor
