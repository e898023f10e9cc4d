#pragma once
/// \file
/// The flags and the functions of this feature's commands, which commands.cpp declares.

#include <cstddef>
#include <string>
#include <vector>

#include "cli/console.hpp"
#include "cli/feature.hpp"
#include "cli/options.hpp"
#include "features/common/paging.hpp"

namespace postrider::cli {

struct RouteOptions {
  std::string name;
  bool json = false;
  std::string reason;
  std::string operator_name;
  std::string in_advance;  ///< "route" or "subscriber", for a name that nothing has yet
  bool discard = false;
  bool dry_run = false;
  bool yes = false;
  std::vector<std::string> allowed_absent;
  std::string app;
  // These belong to `route test`.
  bool send = false;
  std::string timeout = "10s";
  EventOptions event;    ///< an event that is described by flags
  std::string event_id;  ///< or one that is stored
};

/// `target list` and `target revive`.
struct TargetOptions {
  std::string destination;
  std::string target;
  std::int64_t limit = 100;
  Paging paging;
  bool json = false;
  std::string reason;
  std::string operator_name;
};

CommandResult run_target_list(const Call<TargetOptions>& options, Console& console);
CommandResult run_target_revive(const Call<TargetOptions>& options, Console& console);
CommandResult run_route_test(const Call<RouteOptions>& options, Console& console);
/// With a name, it shows that route alone.
CommandResult run_route_list(const Call<RouteOptions>& options, Console& console);
CommandResult run_route_forget(const Call<RouteOptions>& options, Console& console);
CommandResult run_route_plan(const Call<RouteOptions>& options, Console& console);
CommandResult run_route_subscribe(const Call<RouteOptions>& options, Console& console);
CommandResult run_route_pause(const Call<RouteOptions>& options, Console& console);
CommandResult run_route_resume(const Call<RouteOptions>& options, Console& console);

/// For the admin API, which gives `route test --send` and the mere matching endpoints of their own.
CommandResult run_route_send_test(const Call<RouteOptions>& options, Console& console);
CommandResult run_route_match(const Call<RouteOptions>& options, Console& console);

[[nodiscard]] Result<std::vector<observe::Backlog>> read_route_backlogs(BacklogSource& source);
[[nodiscard]] Feature routes_feature();

}  // namespace postrider::cli
