#include "features/common/saga_work.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace postrider::cli {
namespace {

std::string string_field(const std::string& json, const char* name) {
  const auto parsed = nlohmann::json::parse(json, nullptr, false);
  const auto found = parsed.find(name);
  return found != parsed.end() && found->is_string() ? found->get<std::string>() : "";
}

}  // namespace

Result<std::optional<std::string>> unfinished_saga_of(Tables& tables, std::string_view name,
                                                      Seq event_seq) {
  const std::optional<std::string> none;
  if (!name.starts_with("saga.")) return none;
  const auto events = POSTRIDER_TRY(
      tables.select<std::string, std::string>("event_start", {{":seq", event_seq.value()}}));
  if (events.empty()) return none;
  // An event names its saga in a header, and the job of a turn or a timer in its payload.
  auto id = string_field(std::get<1>(events.front()), "saga-id");
  if (id.empty()) id = string_field(std::get<0>(events.front()), "id");
  if (!Uuid::parse(id)) return none;
  return tables.first<std::string>("saga_if_unfinished", {{":id", id}});
}

Result<void> check_no_saga_needs(Tables& tables, std::string_view name, Seq event_seq) {
  const auto saga = POSTRIDER_TRY(unfinished_saga_of(tables, name, event_seq));
  if (!saga) return {};
  return Error{ErrorCode::invalid_argument, Disposition::reject,
               fmt::format("it belongs to an unfinished saga, which may never continue without it. "
                           "Use `postrider saga cancel {}` instead.",
                           *saga),
               "cli", ""};
}

}  // namespace postrider::cli
