#pragma once
/// \file
/// The flags and the functions of this feature's commands, which commands.cpp declares.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/console.hpp"
#include "cli/feature.hpp"
#include "cli/options.hpp"

namespace postrider::cli {

struct EmitOptions : EventOptions {
  bool jsonl = false;
  bool json = false;
  std::int64_t from_line = 1;
  std::optional<std::string> key;  ///< "SCOPE/KEY"
};

/// `events` and `events show`.
struct EventsOptions {
  std::string id;
  std::string type;
  std::string aggregate;
  std::string state;
  std::string since;
  std::string until;
  std::string search;
  std::string header;  ///< "NAME=VALUE"
  std::string scan_timeout;
  std::optional<std::int64_t> seq;
  std::optional<std::int64_t> above;
  std::optional<std::int64_t> after;
  std::int64_t limit = 100;
  bool hide_jobs = false;
  bool follow = false;
  bool payload = false;
  bool json = false;
};

/// `events discard`.
struct HeldEventsOptions {
  std::vector<std::string> types;
  std::string reason;
  std::string operator_name;
  bool dry_run = false;
  bool yes = false;
  bool json = false;
};

/// All that begin with `deliveries`.
struct DeliveriesOptions {
  std::string id;
  std::string route;
  std::string status;
  std::string event;
  std::string aggregate;
  bool due = false;
  bool history = false;
  bool hide_jobs = false;
  std::string since;
  std::string until;
  std::string reason;
  std::string operator_name;
  std::string after;
  std::int64_t limit = 100;
  bool json = false;
};

CommandResult run_emit(const Call<EmitOptions>& options, Console& console);
CommandResult run_deliveries(const Call<DeliveriesOptions>& options, Console& console);
CommandResult run_deliveries_show(const Call<DeliveriesOptions>& options, Console& console);
CommandResult run_deliveries_discard(const Call<DeliveriesOptions>& options, Console& console);
CommandResult run_deliveries_retry(const Call<DeliveriesOptions>& options, Console& console);
CommandResult run_events(const Call<EventsOptions>& options, Console& console);
CommandResult run_events_show(const Call<EventsOptions>& options, Console& console);
CommandResult run_events_discard(const Call<HeldEventsOptions>& options, Console& console);
CommandResult run_events_index(const Call<EventsOptions>& options, Console& console);

/// For the admin API, which records these calls in the audit log.
CommandResult run_emit_for_api(const Call<EmitOptions>& options, Console& console);
CommandResult run_payload_for_api(const Call<EventsOptions>& options, Console& console);

[[nodiscard]] Feature events_feature();

}  // namespace postrider::cli
