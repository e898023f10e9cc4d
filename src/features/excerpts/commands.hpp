#pragma once
/// \file
/// The flags and the functions of this feature's commands, which commands.cpp declares.

#include "cli/console.hpp"
#include "cli/feature.hpp"
#include "cli/options.hpp"
#include "features/events/commands.hpp"

namespace postrider::cli {

CommandResult run_events_excerpts(const Call<EventsOptions>& options, Console& console);

/// For the admin API, which records these calls in the audit log.
CommandResult run_excerpts_for_api(const Call<EventsOptions>& options, Console& console);

[[nodiscard]] Feature excerpts_feature();

}  // namespace postrider::cli
