// `saga errors`: what the steps of a saga that is written as code have raised.

#include <string_view>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/session.hpp"
#include "features/common/error_view.hpp"
#include "features/sagas/code_steps.hpp"
#include "features/sagas/commands.hpp"
#include "tables/tables.hpp"

namespace postrider::cli {
namespace {

constexpr std::string_view error_row_prefix = "local/error/";

}  // namespace

ErrorText stored_error_of(const std::string& reply) {
  const auto object = nlohmann::json::parse(reply, nullptr, false);
  const auto field = [&](const char* name) {
    const auto found = object.find(name);
    return found != object.end() && found->is_string() ? found->get<std::string>() : "";
  };
  return ErrorText::of(field("type"), field("message"), field("stack"));
}

CommandResult run_saga_errors(const Call<SagaOptions>& options, Console& console) {
  const auto& id = options.flags.id;
  const auto session = POSTRIDER_TRY(open_session(options, console));
  const auto rows = POSTRIDER_TRY(
      tables_of(session).select<std::string, Timestamp, std::string>("saga_errors", {{":id", id}}));
  if (rows.empty())
    return Failure(ExitCode::data, "there is no such saga. `postrider saga list` shows them.");
  POSTRIDER_TRY(audit_error_view("saga " + id, options, console));
  std::vector<ShownError> errors;
  for (const auto& [row, failed_at, reply] : rows) {
    auto text = stored_error_of(reply);
    if (text.empty()) continue;
    const auto step = row.substr(error_row_prefix.size());
    errors.push_back({fmt::format("{} failed at {}:", step.empty() ? "The saga" : "Step " + step,
                                  text_if(failed_at)),
                      Fields().add("step", step).add("failed_at", failed_at), std::move(text)});
  }
  print_errors(id, errors, options.flags.format == "json", console);
  return ExitCode::ok;
}

}  // namespace postrider::cli
