#include "features/adoption/adoption_view.hpp"

#include <cstddef>
#include <string_view>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/utf8.hpp"
#include "cli/table.hpp"

namespace postrider::cli {
namespace {

using adoption::AdoptionMethod;

constexpr std::size_t previewed_payload_bytes = 200;

std::string previewed_payload(const std::string& payload) {
  if (first_invalid_utf8(payload)) return fmt::format("{} bytes of binary data", payload.size());
  auto start = clean_text(payload, previewed_payload_bytes);
  if (payload.size() <= previewed_payload_bytes) return start;
  return fmt::format("{}... ({} bytes)", start, payload.size());
}

// Only the names of headers are shown, because their values may be credentials.
std::string previewed_event(const adoption::RowEvent& row, const adoption::AdoptionPlan& plan) {
  const auto& event = row.event;
  std::string text;
  const auto add = [&](std::string_view name, const std::string& value) {
    if (!value.empty()) text += fmt::format("  {:<14}{}\n", name, harmless(value));
  };
  const auto id = event.id.value_or(EventId()).value().to_string();
  // A derived id depends on the store's identity, which only the migrations create.
  const auto derived = plan.is_migrated ? id + ", which is derived" : "a derived one";
  const auto invented = plan.record.method == AdoptionMethod::trigger ? "a new one" : derived;
  add("id", row.has_own_id ? id : invented + ", because the row has no UUID");
  add("type", event.type);
  if (event.aggregate) add("aggregate", event.aggregate->type + "/" + event.aggregate->id);
  add("content type", event.content_type);
  std::vector<std::string_view> headers;
  for (const auto& header : event.headers)
    headers.emplace_back(header.first);
  add("headers", fmt::format("{}", fmt::join(headers, ", ")));
  add("payload", previewed_payload(event.payload));
  return text;
}

}  // namespace

std::string adoption_preview_text(const adoption::AdoptionPlan& plan,
                                  const adoption::AdoptionPreview& preview) {
  const auto method = plan.record.method;
  const bool by_trigger = method == AdoptionMethod::trigger;
  auto text = fmt::format("The columns of {}: {}\n", harmless(plan.record.table),
                          harmless(plan.record.mapping));
  text += by_trigger ? "A trigger turns each new row into an event.\n"
                     : fmt::format("The relay turns each unsent row into an event and {} it.\n",
                                   method == AdoptionMethod::mark ? "marks" : "deletes");
  text += harmless(preview.order) + "\n";
  for (const auto& note : preview.notes)
    text += harmless(note) + "\n";
  if (preview.example) {
    text += preview.rows_to_send > 0 ? "\nThe next row becomes this event:\n"
                                     : "\nAs an example, one row would become this event:\n";
    text += previewed_event(*preview.example, plan);
  }
  text += fmt::format("\nExisting rows that will be sent: {}\n", preview.rows_to_send);
  if (preview.rows_left_alone > 0) {
    text += fmt::format(
        "Existing unsent rows that will not be sent: {}. To send them, use --with-rows{}.\n",
        preview.rows_left_alone, plan.rows_to_send.empty() ? "" : " without --since");
  }
  return text;
}

std::string adoption_result_text(const adoption::AdoptionPlan& plan) {
  const char* result = "was adopted";
  if (plan.earlier) {
    const bool changed = *plan.earlier != plan.record || plan.installs_trigger;
    result = changed ? "was already adopted, and its adoption was updated" : "was already adopted";
  }
  auto text = fmt::format("{} {}.\n", harmless(plan.record.table), result);
  if (plan.record.method == AdoptionMethod::trigger) return text;
  return text +
         fmt::format(
             "The relay needs the privileges SELECT{} on the table. A running relay starts "
             "within 10 seconds.\n",
             plan.record.method == AdoptionMethod::mark ? " and UPDATE" : ", UPDATE and DELETE");
}

std::string adoption_index_text(const adoption::AdoptionPreview& preview) {
  if (preview.index_statements.empty()) return "";
  std::string text = "Each poll reads more rows than it sends until you add an index:\n";
  for (const auto& statement : preview.index_statements)
    text += fmt::format("  {};\n", harmless(statement));
  return text;
}

std::string adoption_script(SqlDialect dialect, const std::vector<std::string>& statements) {
  std::string script = "-- After the migrations.\nBEGIN;\n";
  for (const auto& statement : statements) {
    const bool is_compound = dialect == SqlDialect::mariadb && statement.ends_with("\nEND");
    script += is_compound ? fmt::format("DELIMITER //\n{}\n//\nDELIMITER ;\n", statement)
                          : statement + ";\n";
  }
  return script + "COMMIT;\n";
}

}  // namespace postrider::cli
