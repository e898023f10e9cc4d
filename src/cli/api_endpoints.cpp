#include "cli/api_endpoints.hpp"

#include <algorithm>

#include "admin/http.hpp"
#include "cli/commands.hpp"
#include "cli/replay.hpp"
#include "cli/saga.hpp"

namespace postrider::cli {

const std::vector<Endpoint>& api_endpoints() {
  using enum admin::Role;
  using Kind = Endpoint::Kind;
  static const std::vector<std::string> dead_change{"ids",       "route",  "type",  "code",
                                                    "ambiguous", "limit",  "all",   "dry_run",
                                                    "yes",       "reason", "since", "until"};
  static const std::vector<std::string> dead_retry{
      "ids",     "route", "type",   "code",           "ambiguous", "limit", "all",
      "dry_run", "yes",   "reason", "current_policy", "since",     "until"};
  static const std::vector<std::string> saga_change{"dry_run", "reason"};
  static const std::vector<std::string> step_change{"step", "dry_run", "reason"};
  // clang-format off
  static const std::vector<Endpoint> all{
      {"GET", "/metrics", view, "", nullptr, {}, Kind::metrics, "Metrics for Prometheus"},
      {"GET", "/api/v1/openapi.json", view, "", nullptr, {}, Kind::openapi, "This document"},
      {"GET", "/api/v1/overview", view, "", nullptr, {}, Kind::overview,
       "Show the last sampled status with its history and open circuits, once or as a stream"},
      {"GET", "/api/v1/history", view, "", nullptr, {}, Kind::history,
       "Show the sampled history of each route"},
      {"GET", "/api/v1/status", view, "status", run_status},
      {"GET", "/api/v1/check", view, "check", run_check,
       {"max_unrouted_age", "max_due_age", "max_failed", "max_overdue", "allow_paused",
        "max_down_age", "max_stuck_sagas"}},
      {"GET", "/api/v1/version", view, "version", run_version},
      {"GET", "/api/v1/audit", view, "audit", run_audit, {"since", "until", "after", "limit"}},

      {"GET", "/api/v1/events", view, "events", run_events,
       {"id", "type", "aggregate", "state", "since", "until", "after", "limit", "search", "seq",
        "header", "above", "scan_timeout"}},
      {"GET", "/api/v1/events/index", view, "events index", run_events_index},
      {"POST", "/api/v1/events/emit", administer, "emit", run_emit,
       {"type", "aggregate", "aggregate_version", "payload", "content_type", "header", "id", "key",
        "available_at", "delay"}},
      {"POST", "/api/v1/events/match", operate, "route test", run_route_match,
       {"type", "aggregate", "header", "event"}, Kind::command,
       "Show which routes an event would take"},
      {"POST", "/api/v1/events/{id}/excerpts", operate, "events excerpts", run_events_excerpts},
      {"GET", "/api/v1/events/{id}", view, "events show", run_events_show},
      {"POST", "/api/v1/events/{id}/payload", operate, "events show", run_events_show, {},
       Kind::payload, "Show one event with its payload; each call is audited"},
      {"GET", "/api/v1/deliveries", view, "deliveries", run_deliveries,
       {"route", "status", "event", "aggregate", "due", "history", "after", "limit", "since",
        "until"}},
      {"GET", "/api/v1/deliveries/{id}", view, "deliveries show", run_deliveries_show},
      {"POST", "/api/v1/deliveries/{id}/discard", operate, "deliveries discard",
       run_deliveries_discard, {"reason"}},
      {"POST", "/api/v1/deliveries/{id}/retry", operate, "deliveries retry", run_deliveries_retry,
       {"reason"}},

      {"GET", "/api/v1/dead", view, "dead list", run_dead_list,
       {"route", "type", "code", "ambiguous", "limit", "since", "until", "after", "page"}},
      {"POST", "/api/v1/dead/retry", operate, "dead retry", run_dead_retry, dead_retry},
      {"POST", "/api/v1/dead/discard", operate, "dead discard", run_dead_discard, dead_change},
      {"GET", "/api/v1/dead/{id}", view, "dead show", run_dead_show},

      {"GET", "/api/v1/routes", view, "route list", run_route_list},
      {"POST", "/api/v1/routes/{name}/test", operate, "route test", run_route_test,
       {"type", "aggregate", "header", "event"}, Kind::command,
       "Connect to the destination of a route and check it, without sending"},
      {"POST", "/api/v1/routes/{name}/send-test", administer, "route test", run_route_send_test,
       {"type", "aggregate", "header", "payload", "content_type", "reason"}, Kind::command,
       "Send a test event to the destination of a route"},
      {"POST", "/api/v1/routes/{name}/pause", operate, "route pause", run_route_pause, {"reason"}},
      {"POST", "/api/v1/routes/{name}/resume", operate, "route resume", run_route_resume,
       {"reason"}},

      {"GET", "/api/v1/replays", view, "replay list", run_replay_list, {"route", "limit"}},
      {"POST", "/api/v1/replays/start", operate, "replay", run_replay,
       {"route", "since", "until", "type", "aggregate", "archive", "include_discarded",
        "include_empty", "skip_failed", "rate", "dry_run", "yes", "reason"}},
      {"GET", "/api/v1/replays/{id}", view, "replay show", run_replay_show},
      {"POST", "/api/v1/replays/{id}/cancel", operate, "replay cancel", run_replay_cancel,
       {"reason"}},
      {"POST", "/api/v1/replays/{id}/resume", operate, "replay resume", run_replay_resume,
       {"skip_failed", "reason"}},

      {"GET", "/api/v1/targets", view, "target list", run_target_list, {"limit"}},
      {"POST", "/api/v1/targets/revive", operate, "target revive", run_target_revive,
       {"destination", "target", "reason"}},

      {"GET", "/api/v1/inbox", view, "inbox list", run_inbox_list,
       {"consumer", "status", "since", "until", "after", "limit"}},
      {"GET", "/api/v1/inbox/status", view, "inbox status", run_inbox_status},
      {"POST", "/api/v1/inbox/retry", operate, "inbox retry", run_inbox_retry, {"ids", "reason"}},
      {"POST", "/api/v1/inbox/discard", operate, "inbox discard", run_inbox_discard,
       {"ids", "reason"}},
      {"GET", "/api/v1/inbox/{id}", view, "inbox show", run_inbox_show},

      {"GET", "/api/v1/jobs", view, "job list", run_job_list,
       {"queue", "job", "status", "after", "limit", "since", "until"}},
      {"POST", "/api/v1/jobs/enqueue", administer, "job enqueue", run_job_enqueue,
       {"name", "queue", "type", "payload", "content_type", "header", "aggregate", "id",
        "available_at", "delay", "retry_delays", "timeout", "timeout_limit", "priority",
        "serial_key", "serial_limit", "unique_key", "on_worker_death", "max_deaths",
        "completed_event", "retry_event", "failed_event", "death_event", "reason"}},
      {"GET", "/api/v1/jobs/{id}", view, "job show", run_job_show},
      {"POST", "/api/v1/jobs/{id}/cancel", operate, "job cancel", run_job_cancel, {"reason"}},
      {"POST", "/api/v1/jobs/{id}/reschedule", operate, "job reschedule", run_job_reschedule,
       {"available_at", "delay", "reason"}},
      {"GET", "/api/v1/workers", view, "worker list", run_worker_list, {"ended"}},

      {"GET", "/api/v1/queues", view, "queue list", run_queue_list},
      {"POST", "/api/v1/queues/{name}/pause", operate, "queue pause", run_queue_pause, {"reason"}},
      {"POST", "/api/v1/queues/{name}/resume", operate, "queue resume", run_queue_resume,
       {"reason"}},
      {"POST", "/api/v1/queues/{name}/limit", operate, "queue limit", run_queue_limit,
       {"rate", "reason"}},

      {"GET", "/api/v1/schedules", view, "schedule list", run_schedule_list},
      {"POST", "/api/v1/schedules/{name}/run", operate, "schedule run", run_schedule_run,
       {"reason"}},
      {"POST", "/api/v1/schedules/{name}/pause", operate, "schedule pause", run_schedule_pause,
       {"reason"}},
      {"POST", "/api/v1/schedules/{name}/resume", operate, "schedule resume", run_schedule_resume,
       {"reason"}},
      {"POST", "/api/v1/schedules/{name}/forget", administer, "schedule forget",
       run_schedule_forget, {"reason"}},

      {"GET", "/api/v1/sagas", view, "saga list", run_saga,
       {"saga", "key", "state", "stuck", "since", "until", "limit"}},
      {"GET", "/api/v1/sagas/versions", view, "saga versions", run_saga},
      {"GET", "/api/v1/sagas/graph", view, "saga graph", run_saga, {"name", "version"}},
      {"GET", "/api/v1/sagas/locks", view, "saga locks", run_saga, {"limit"}},
      {"POST", "/api/v1/sagas/purge", administer, "saga purge", run_saga, {"older_than"}},
      {"GET", "/api/v1/sagas/{id}", view, "saga show", run_saga},
      {"GET", "/api/v1/sagas/{id}/trace", view, "saga trace", run_saga},
      {"POST", "/api/v1/sagas/{id}/retry-step", operate, "saga retry-step", run_saga, step_change},
      {"POST", "/api/v1/sagas/{id}/skip-step", operate, "saga skip-step", run_saga, step_change},
      {"POST", "/api/v1/sagas/{id}/signal", operate, "saga signal", run_saga, step_change},
      {"POST", "/api/v1/sagas/{id}/answer", operate, "saga answer", run_saga,
       {"step", "outcome", "dry_run", "reason"}},
      {"POST", "/api/v1/sagas/{id}/resume", operate, "saga resume", run_saga, saga_change},
      {"POST", "/api/v1/sagas/{id}/cancel", operate, "saga cancel", run_saga, saga_change},
      {"POST", "/api/v1/sagas/{id}/compensate", operate, "saga compensate", run_saga, saga_change},
      {"POST", "/api/v1/sagas/{id}/abandon", administer, "saga abandon", run_saga, saga_change},
      {"POST", "/api/v1/sagas/{id}/migrate", administer, "saga migrate", run_saga,
       {"to", "dry_run", "reason"}},
      {"POST", "/api/v1/sagas/{id}/replies", participate, "saga reply", run_saga,
       {"command_id", "answer", "code", "payload"}},

      {"GET", "/api/v1/doctor", administer, "doctor", run_doctor, {"as"}},
      {"GET", "/api/v1/verify", administer, "verify", run_verify},
      {"POST", "/api/v1/erase", administer, "erase", run_erase,
       {"aggregate", "older_than", "discard_dead", "yes", "reason"}},
      {"POST", "/api/v1/migrate", administer, "migrate", run_migrate, {"status", "print"}},
      {"GET", "/api/v1/config", administer, "config show", run_config_show},
      {"POST", "/api/v1/purge", administer, "purge", run_purge,
       {"events", "keys", "receipts", "workers", "older_than", "dry_run", "reason"}},
  };
  // clang-format on
  return all;
}

const Endpoint* find_endpoint(std::string_view path) {
  const auto segments = admin::split(path, '/');
  const auto fits = [](const std::string& pattern, const std::string& segment) {
    return pattern.starts_with('{') ? !segment.empty() : pattern == segment;
  };
  for (const auto& endpoint : api_endpoints()) {
    if (std::ranges::equal(admin::split(endpoint.path, '/'), segments, fits)) return &endpoint;
  }
  return nullptr;
}

std::string option_name(std::string parameter) {
  std::ranges::replace(parameter, '_', '-');
  return parameter;
}

const OptionHelp& help_of(const Endpoint& endpoint, const std::string& parameter) {
  return command_help().at(endpoint.command).options.at(option_name(parameter));
}

}  // namespace postrider::cli
