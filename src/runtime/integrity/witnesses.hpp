#pragma once
/// \file
/// Some work leaves no trace in another table. A *witness* names one of its rows, which cannot end
/// without leaving a trace. If the row and that trace are both missing, the table has lost rows.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/integrity/evidence.hpp"

namespace postrider::integrity {

namespace subject {
inline constexpr std::string_view deliveries = "deliveries";
inline constexpr std::string_view owed = "owed";
inline constexpr std::string_view messages = "messages";
inline constexpr std::string_view replays = "replays";
inline constexpr std::string_view schedules = "schedules";
/// The registry of routes writes this one when it finds its own row missing.
inline constexpr std::string_view routes = "routes";
}  // namespace subject

/// Returns the losses that the witnesses show, and sets their `is_lost`. With `records`, that is
/// stored too, if the role may, so that later work cannot hide the loss.
[[nodiscard]] Result<Losses> judge_witnesses(const runtime::Session& session, Evidence& evidence,
                                             bool records);

/// Returns the rows that are to be the witnesses of a subject now. Owed events have their own way.
[[nodiscard]] Result<std::vector<Witness>> choose_witnesses(const runtime::Session& session,
                                                            Tables& tables, std::string_view about);

/// Stores them, except in place of one that is lost. Requires: `judge_witnesses` has recorded.
[[nodiscard]] Result<void> store_witnesses(const runtime::Session& session,
                                           const Evidence& evidence,
                                           const std::vector<Witness>& chosen);

[[nodiscard]] Result<void> put_witness(Tables& tables, const Witness& witness);
[[nodiscard]] SqlParameters key_of(const Witness& witness);

}  // namespace postrider::integrity
