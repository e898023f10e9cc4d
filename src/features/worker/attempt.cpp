// What a handler in any language asks and says of its attempt while it runs. The two ids come from
// the environment, where `worker --exec` puts them.

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <postrider/job_store.hpp>

#include "cli/given.hpp"
#include "cli/given_event.hpp"
#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "cli/table.hpp"
#include "daemon/attempt_socket.hpp"
#include "features/worker/commands.hpp"

namespace postrider::cli {
namespace {

/// An id from its option, or from the environment.
Result<Uuid> attempt_id(const std::string& given, const char* option, const char* variable) {
  const auto text = given.empty() ? environment(variable).value_or("") : given;
  if (text.empty()) {
    return bad_input(
        fmt::format("{} is not set and {} is missing. Run this command from a handler "
                    "that `postrider worker --exec` has started.",
                    variable, option));
  }
  if (const auto id = Uuid::parse(text)) return *id;
  return bad_input(
      fmt::format("'{}' is not a valid id. Pass {} exactly as the handler received it.",
                  harmless(text), variable));
}

Result<AttemptUpdate> attempt_update(const AttemptOptions& options) {
  const auto delivery =
      POSTRIDER_TRY(attempt_id(options.delivery, "--delivery", "POSTRIDER_DELIVERY_ID"));
  const auto dispatch =
      POSTRIDER_TRY(attempt_id(options.dispatch, "--dispatch", "POSTRIDER_DISPATCH_ID"));
  AttemptUpdate update;
  update.delivery_id = DeliveryId(delivery);
  update.dispatch_id = DispatchId(dispatch);
  return update;
}

std::string_view word_of(const AttemptState& state) {
  if (!state.current) return "stale";
  return state.cancel_requested ? "cancel" : "current";
}

std::string attempt_json(const AttemptState& state) {
  return printed({{"current", state.current},
                  {"cancel_requested", state.cancel_requested},
                  {"until_timeout_ms", state.current ? state.until_timeout.count() : 0}});
}

std::string attempt_text(const AttemptState& state) {
  if (!state.current) return fmt::format("{}\n", word_of(state));
  return fmt::format("{}, {} left\n", word_of(state), age_text(state.until_timeout));
}

ExitCode attempt_code(const AttemptState& state) {
  if (!state.current) return ExitCode::stale;
  return state.cancel_requested ? ExitCode::cancel : ExitCode::ok;
}

/// Asks the worker that started this command, unless an option names a database.
std::optional<Result<AttemptState>> touch_through_worker(const AttemptUpdate& update,
                                                         const DatabaseOptions& database) {
  const auto address = environment(attempt_socket_variable);
  if (!address || !database.config.empty() || !database.store.empty()) return std::nullopt;
  return ask_worker(*address, update, environment("POSTRIDER_STORE_NAME").value_or(""));
}

CommandResult touch(const AttemptUpdate& update, const Call<AttemptOptions>& options,
                    Console& console) {
  auto answer = touch_through_worker(update, options.database);
  if (!answer) {
    const auto session = POSTRIDER_TRY(open_session(options, console));
    answer.emplace(session.backend().job_store()->touch(update, session.deadline()));
  }
  const auto state = POSTRIDER_TRY(*std::move(answer));
  console.print(options.flags.json ? attempt_json(state) : attempt_text(state));
  return attempt_code(state);
}

}  // namespace

CommandResult run_attempt_current(const Call<AttemptOptions>& options, Console& console) {
  const auto update = POSTRIDER_TRY(attempt_update(options.flags));
  return touch(update, options, console);
}

CommandResult run_attempt_extend(const Call<AttemptOptions>& options, Console& console) {
  auto update = POSTRIDER_TRY(attempt_update(options.flags));
  update.extend = POSTRIDER_TRY(duration_of(options.flags.duration, "the extension"));
  return touch(update, options, console);
}

CommandResult run_attempt_progress(const Call<AttemptOptions>& options, Console& console) {
  auto update = POSTRIDER_TRY(attempt_update(options.flags));
  update.percent = options.flags.percent;
  update.note = options.flags.note;
  return touch(update, options, console);
}

CommandResult run_attempt_checkpoint(const Call<AttemptOptions>& options, Console& console) {
  auto update = POSTRIDER_TRY(attempt_update(options.flags));
  update.checkpoint = POSTRIDER_TRY(payload_of(options.flags.checkpoint));
  return touch(update, options, console);
}

}  // namespace postrider::cli
