#include "features/verify/verify_report.hpp"

#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/json_text.hpp"
#include "cli/table.hpp"

namespace postrider::cli {

void VerifyReport::count(const checker::Record& record) {
  const auto* stored = std::get_if<checker::TableRecord>(&record);
  if (stored == nullptr) ++counts_["history_records"];
  const auto* event = std::get_if<checker::StoredEvent>(stored);
  if (event == nullptr) return;
  ++counts_[event->routed_at ? "events_routed" : "events_unrouted"];
  for (const auto& delivery : event->deliveries)
    ++counts_["deliveries_" + delivery.status];
  if (last_seq_ > 0 && event->seq > last_seq_ && event->seq - last_seq_ > 1)
    ++counts_["gaps_in_seq"];
  last_seq_ = event->seq;
}

void VerifyReport::add(const checker::Rule& rule, std::string what) {
  constexpr std::size_t most_examples = 20;
  auto& broken = broken_[rule.code];
  broken.rule = rule;
  ++broken.count;
  ++violations_;
  if (broken.examples.size() < most_examples) broken.examples.push_back(std::move(what));
}

void VerifyReport::add_loss(const integrity::Loss& loss) {
  add({"G2", loss.code, "Repair it as said above, or restore all tables from the same backup."},
      loss.what + " " + loss.fix);
}

std::string VerifyReport::text(const Console& console) const {
  Table table({{"checked"}, {"count", true}});
  for (const auto& [name, number] : counts_)
    table.add({{name}, {std::to_string(number)}});
  auto text = table.empty() ? "There are no events.\n\n" : table.text(console) + "\n";
  for (const auto& [code, broken] : broken_) {
    text += console.styled(Style::red, fmt::format("{} {}", broken.rule.guarantee, code)) + "\n";
    for (const auto& what : broken.examples)
      text += fmt::format("  {}\n", harmless(what));
    if (const auto more = broken.count - std::ssize(broken.examples); more > 0) {
      text += fmt::format("  and {} more\n", more);
    }
    text += fmt::format("  do: {}\n\n", broken.rule.fix);
  }
  for (const auto& name : skipped_)
    text += fmt::format("Not checked: {}, which this role cannot read.\n", name);
  return text + counted(violations_, "violation") + ".\n";
}

std::string VerifyReport::json() const {
  auto violations = nlohmann::ordered_json::array();
  for (const auto& [code, broken] : broken_) {
    violations.push_back({{"guarantee", broken.rule.guarantee},
                          {"code", code},
                          {"count", broken.count},
                          {"examples", broken.examples},
                          {"fix", broken.rule.fix}});
  }
  return printed({{"checked", counts_}, {"not_checked", skipped_}, {"violations", violations}});
}

}  // namespace postrider::cli
