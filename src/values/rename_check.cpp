#include "values/rename_check.hpp"

#include <cxxabi.h>
#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>

#include <postrider/typed_event.hpp>

namespace postrider {
namespace {

thread_local std::optional<RenameCheck::Rule> rename_rule;

UnknownMembers* tally_for_rule() {
  auto* const tally = UnknownMembers::current;
  const bool applies =
      rename_rule == RenameCheck::Rule::refuse_unless_optional ||
      (rename_rule == RenameCheck::Rule::refuse && tally != nullptr && !tally->only_answers);
  return applies ? tally : nullptr;
}

// The unknown names are a part of the payload, so they are not repeated.
std::string describe_missing(const std::type_info* type,
                             std::span<const RenameCheck::Missing> missing) {
  std::string names;
  for (const auto& each : missing)
    names += fmt::format("{}'{}'", names.empty() ? "" : ", ", each.name);
  return fmt::format(
      "lacks {}, and has members that {} does not know. Declare a former name with "
      "POSTRIDER_RENAMED, or add those members.",
      names, type != nullptr ? readable_name(type->name()) : "its struct");
}

}  // namespace

std::string readable_name(const char* name) {
  int status = 0;
  const std::unique_ptr<char, decltype(&std::free)> readable(
      abi::__cxa_demangle(name, nullptr, nullptr, &status), &std::free);
  return readable ? readable.get() : name;
}

bool has_unknown_value(const FieldMembers& members, std::span<const std::string_view> known) {
  const auto count = std::ranges::count_if(members, [&](const FieldMember& each) {
    return each.value != FieldValue() && std::ranges::find(known, each.name) == known.end();
  });
  if (auto* const tally = tally_for_rule()) tally->count += count;
  return count > 0;
}

RenameCheck::RenameCheck(Rule rule) : outer_(std::exchange(rename_rule, rule)) {}

RenameCheck::~RenameCheck() {
  rename_rule = outer_;
}

Result<void> RenameCheck::report(const std::type_info* type, std::span<const Missing> missing,
                                 std::atomic<bool>& has_warned) {
  const bool is_refused =
      rename_rule == Rule::refuse || (rename_rule == Rule::refuse_unless_optional &&
                                      !std::ranges::all_of(missing, &Missing::is_optional));
  if (auto* const tally = tally_for_rule()) {
    if (is_refused && !missing.empty() && tally->problem.empty())
      tally->problem = describe_missing(type, missing);
    if (!tally->problem.empty() && tally->allowed && tally->count > *tally->allowed)
      return field_error(std::exchange(tally->problem, {}));
    if (is_refused) return {};
  }
  if (missing.empty() || (!is_refused && (!rename_rule || has_warned.exchange(true)))) return {};
  const auto problem = describe_missing(type, missing);
  if (is_refused) return field_error(problem);
  const auto detail = "a payload " + problem;
  const auto* const writer = RenameWarnings::writer;
  if (writer == nullptr || !*writer || !(*writer)(detail))
    static_cast<void>(std::fputs(
        fmt::format("postrider: warning {}: {}\n", RenameWarnings::kind, detail).c_str(), stderr));
  return {};
}

}  // namespace postrider
