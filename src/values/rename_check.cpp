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

}  // namespace

std::string readable_name(const char* name) {
  int status = 0;
  const std::unique_ptr<char, decltype(&std::free)> readable(
      abi::__cxa_demangle(name, nullptr, nullptr, &status), &std::free);
  return readable ? readable.get() : name;
}

bool has_unknown_value(const FieldMembers& members, std::span<const std::string_view> known) {
  return std::ranges::any_of(members, [&](const FieldMember& each) {
    return each.value != FieldValue() && std::ranges::find(known, each.name) == known.end();
  });
}

RenameCheck::RenameCheck(Rule rule) : outer_(std::exchange(rename_rule, rule)) {}

RenameCheck::~RenameCheck() {
  rename_rule = outer_;
}

// The unknown names are a part of the payload, so they are not repeated.
Result<void> RenameCheck::report(const std::type_info& type, std::span<const Missing> missing,
                                 std::atomic<bool>& has_warned) {
  const bool is_refused =
      rename_rule == Rule::refuse || (rename_rule == Rule::refuse_unless_optional &&
                                      !std::ranges::all_of(missing, &Missing::is_optional));
  if (!is_refused && (!rename_rule || has_warned.exchange(true))) return {};
  std::string names;
  for (const auto& each : missing)
    names += fmt::format("{}'{}'", names.empty() ? "" : ", ", each.name);
  const auto problem = fmt::format(
      "lacks {}, and has members that {} does not know. Declare a former name with "
      "POSTRIDER_RENAMED, or add those members.",
      names, readable_name(type.name()));
  if (is_refused) return field_error(problem);
  const auto detail = "a payload " + problem;
  const auto* const writer = RenameWarnings::writer;
  if (writer == nullptr || !*writer || !(*writer)(detail))
    static_cast<void>(std::fputs(
        fmt::format("postrider: warning {}: {}\n", RenameWarnings::kind, detail).c_str(), stderr));
  return {};
}

}  // namespace postrider
