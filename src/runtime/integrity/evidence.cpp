#include "runtime/integrity/evidence.hpp"

#include <algorithm>
#include <tuple>

#include <fmt/format.h>

#include "base/timestamp_text.hpp"
#include "runtime/routes/registry_tables.hpp"

namespace postrider::integrity {
namespace {

auto witness_columns(Witness& row) {
  return std::tie(row.subject, row.name, row.first_seq, row.last_seq, row.item, row.detail,
                  row.noted_at, row.is_lost);
}

}  // namespace

const Witness* Evidence::find(std::string_view subject, std::string_view name) const {
  const auto found = std::ranges::find_if(
      witnesses, [&](const Witness& each) { return each.subject == subject && each.name == name; });
  return found == witnesses.end() ? nullptr : &*found;
}

bool Evidence::is_accepted(std::string_view code, std::string_view name, std::int64_t seq,
                           Timestamp time) const {
  const auto* const row = find(std::string(accepted_prefix).append(code), name);
  return row != nullptr && row->first_seq <= seq && seq <= row->last_seq && time <= row->noted_at;
}

Result<runtime::AgedRoutes> Evidence::read_routes() {
  if (!may_read_routes) return runtime::AgedRoutes();
  return unless_unavailable(runtime::read_aged_routes(tables));
}

Result<runtime::AgedRoutes> Evidence::read_settled_routes() {
  if (!may_read_routes) return runtime::AgedRoutes();
  const auto registry = POSTRIDER_TRY(unless_unavailable(runtime::read_registry(tables)));
  return registry.transfers.empty() ? read_routes() : runtime::AgedRoutes();
}

Result<void> Evidence::confirm(Losses& losses) {
  if (std::ranges::all_of(losses, &std::string::empty, &Loss::route)) return {};
  const auto routes = POSTRIDER_TRY(read_settled_routes());
  std::erase_if(losses, [&](const Loss& loss) {
    const auto found = routes.find(loss.route);
    return !loss.route.empty() && (found == routes.end() || found->second.since > loss.route_since);
  });
  return {};
}

Result<Evidence> read_evidence(const runtime::Session& session, milliseconds timeout) {
  Evidence evidence{Tables(session.backend().database(), timeout)};
  const auto rows = POSTRIDER_TRY(unless_unavailable(
      evidence.tables.select<Timestamp, bool, bool, bool, bool, bool>("integrity_access")));
  if (rows.empty()) return evidence;
  std::tie(evidence.now, evidence.may_read_witnesses, evidence.may_read_events,
           evidence.may_read_routes, evidence.may_read_sagas, evidence.has_had_relay) =
      rows.front();
  if (evidence.may_read_witnesses) {
    auto listed = evidence.tables.select("witnesses_list", {}, witness_columns);
    evidence.may_read_witnesses = listed.ok();
    evidence.witnesses = POSTRIDER_TRY(unless_unavailable(std::move(listed)));
  }
  // A role that cannot see what has been accepted must not report it.
  if (!evidence.may_read_witnesses)
    evidence.may_read_events = evidence.may_read_routes = evidence.may_read_sagas = false;
  return evidence;
}

std::string replay_command(const std::string& route, Timestamp since, bool makes_jobs) {
  constexpr std::size_t whole_seconds = 19;
  return fmt::format("`postrider replay --route {} --since {}Z {}--yes`", route,
                     timestamp_text(since).substr(0, whole_seconds),
                     makes_jobs ? "--include-purged --out-of-order " : "");
}

}  // namespace postrider::integrity
