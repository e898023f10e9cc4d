// `saga values`: what the steps of a saga that is written as code were given, and have returned.

#include <algorithm>
#include <map>
#include <string_view>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/api_call.hpp"
#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "cli/table.hpp"
#include "core/sagas/code_saga.hpp"
#include "features/sagas/code_steps.hpp"
#include "features/sagas/commands.hpp"
#include "tables/tables.hpp"

namespace postrider::cli {
namespace {

using ValuesJson = nlohmann::ordered_json;

/// The rows of a journal by name. Values stay JSON text, so that no number loses digits.
class JournalRows {
 public:
  void add(const std::string& name, const std::string& code, const std::string& reply) {
    constexpr std::string_view step_prefix = "local/step/";
    replies_[name] = reply;
    auto entry = ValuesJson::parse(code, nullptr, false);
    if (name.starts_with(step_prefix) && !core::is_store_marker(name) &&
        name != core::rerun_marker_row && entry.is_object())
      steps_.emplace(entry["n"], std::pair(name.substr(step_prefix.size()), entry));
  }

  [[nodiscard]] ValuesJson text_of(const std::string& name) const {
    const auto found = replies_.find(name);
    return found == replies_.end() ? ValuesJson() : ValuesJson(found->second);
  }

  [[nodiscard]] ValuesJson steps() {
    auto rows = ValuesJson::array();
    for (auto& [position, step] : steps_) {
      auto& [name, entry] = step;
      // The input of children is a list of hashes.
      const bool has_input = entry["kind"] != "children";
      rows.push_back(
          {{"step", name},
           {"input", has_input ? text_of("local/input/" + name) : ValuesJson()},
           {"result", entry["status"] == "ok" ? text_of("local/step/" + name) : ValuesJson()},
           {"error", error_of(name)}});
    }
    return rows;
  }

 private:
  [[nodiscard]] ValuesJson error_of(const std::string& step) const {
    const auto found = replies_.find("local/error/" + step);
    const auto error = found == replies_.end() ? ErrorText() : stored_error_of(found->second);
    if (error.empty()) return nullptr;
    return error.type + (error.type.empty() || error.message.empty() ? "" : ": ") + error.message;
  }

  std::map<std::string, std::string> replies_;
  std::multimap<ValuesJson, std::pair<std::string, ValuesJson>> steps_;
};

std::string values_text(const ValuesJson& values, const Console& console) {
  std::string text;
  const auto add = [&](const ValuesJson& object, const char* field) {
    if (!object[field].is_string()) return;
    text += fmt::format("  {:<8}{}\n", field, harmless(object[field].get<std::string>()));
  };
  for (const auto& step : values["steps"]) {
    text += console.styled(Style::bold, "Step " + harmless(step["step"].get<std::string>())) + "\n";
    for (const auto* field : {"input", "result", "error"})
      add(step, field);
  }
  if (values["result"].is_string()) {
    text += console.styled(Style::bold, "The saga") + "\n";
    add(values, "result");
  }
  return text.empty() ? "No step of a saga that is written as code is stored.\n" : text;
}

}  // namespace

CommandResult run_saga_values(const Call<SagaOptions>& options, Console& console) {
  const auto& id = options.flags.id;
  const auto session = POSTRIDER_TRY(open_session(options, console));
  const auto rows = POSTRIDER_TRY(tables_of(session).select<std::string, std::string, std::string>(
      "saga_values", {{":id", id}}));
  if (rows.empty())
    return Failure(ExitCode::data, "there is no such saga. `postrider saga list` shows them.");
  if (!options.api_caller.empty())
    POSTRIDER_TRY(record_api_call("result_view", "saga " + id, options, console));
  JournalRows journal;
  for (const auto& [name, code, reply] : rows)
    journal.add(name, code, reply);
  const ValuesJson values{
      {"id", id}, {"result", journal.text_of("local/result")}, {"steps", journal.steps()}};
  console.print(options.flags.format == "json" ? printed(values) : values_text(values, console));
  return ExitCode::ok;
}

}  // namespace postrider::cli
