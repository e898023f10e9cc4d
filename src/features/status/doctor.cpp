#include <algorithm>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/every_store.hpp"
#include "cli/finding_view.hpp"
#include "cli/json_text.hpp"
#include "cli/table.hpp"
#include "features/access/api_roles.hpp"
#include "features/access/grants.hpp"
#include "features/adoption/watch.hpp"
#include "features/config/config_findings.hpp"
#include "features/routes/route_probe.hpp"
#include "features/schema/order_trigger.hpp"
#include "features/status/commands.hpp"
#include "features/status/problem_view.hpp"
#include "features/status/sampling.hpp"
#include "features/status/sibling_stores.hpp"
#include "features/status/status_view.hpp"
#include "runtime/housekeeping/findings.hpp"
#include "runtime/integrity/losses.hpp"
#include "runtime/problems/assessment.hpp"
#include "runtime/routes/removed_routes.hpp"
#include "runtime/routes/stored_routes.hpp"
#include "tables/tables.hpp"
#include "values/subscriber.hpp"

namespace postrider::cli {
namespace {

/// How long the doctor may look; a deep look reads whole tables.
constexpr milliseconds doctor_patience = std::chrono::minutes(1);
constexpr milliseconds deep_patience = std::chrono::hours(4);
/// How many of the latest events are compared with the routes' patterns.
constexpr std::size_t sampled_events = 1000;

Purpose purpose_of(const std::string& word) {
  if (word == "writer") return Purpose::writer;
  if (word == "worker") return Purpose::worker;
  return word == "reader" ? Purpose::reader : Purpose::relay;
}

void append(std::vector<Finding>& findings, const std::vector<Finding>& more) {
  findings.insert(findings.end(), more.begin(), more.end());
}

Finding not_examined(std::string subject, const Error& error) {
  return {"not_examined",
          FindingSeverity::note,
          std::move(subject),
          error.message,
          "Problems in this area, if there are any, are not reported.",
          "Run `postrider doctor` with a role that can read Postrider's tables."};
}

void examine_patterns(const Session& session, const Status& status,
                      std::vector<Finding>& findings) {
  append(findings, runtime::diagnose_removed_routes(session, status));
  // An application with only subscribers, jobs or an inbox needs no route.
  auto tables = tables_of(session);
  const auto stored = runtime::read_stored_routes(tables);
  if ((stored && stored->contains(subscribers_owner)) ||
      (status.events.unrouted == 0 && !needs_relay(status, {})))
    std::erase_if(findings, [](const Finding& finding) { return finding.code == "no_route"; });
  EventFilter latest;
  latest.limit = sampled_events;
  const auto page =
      session.backend().operations()->events(latest, std::nullopt, session.deadline());
  if (page) append(findings, diagnose_patterns(session.settings(), page->events));
}

/// Adds the problems of `check`, unless a finding with the same remedy has described one already.
void examine_work(const Session& session, Purpose purpose, std::vector<Finding>& findings) {
  auto sample = count_open_work(session);
  if (!sample) return findings.push_back(not_examined("outbox", sample.error()));
  auto tables = tables_of(session);
  const auto gaps = add_figures(session, tables, *sample);
  if (!gaps.read) findings.push_back(not_examined("outbox", gaps.read.error()));
  for (const auto& feature : gaps.denied) {
    findings.push_back({"not_examined", FindingSeverity::note, feature,
                        "This role may not read its tables.",
                        "Problems in this area, if there are any, are not reported.",
                        "Run `postrider migrate --grants`, or use a role that can read them."});
  }
  const auto earlier = findings;
  const auto assessment = runtime::assess(*sample, runtime::Limits{session.settings().alerts});
  for (const auto& problem : assessment.problems) {
    if (!std::ranges::contains(earlier, problem.advice, &Finding::fix))
      findings.push_back(finding_of(problem));
  }
  if (purpose != Purpose::worker) examine_patterns(session, sample->status, findings);
}

void examine_housekeeping(const Session& session, std::vector<Finding>& findings) {
  const auto found = housekeeping::examine(session);
  if (!found) return findings.push_back(not_examined("housekeeping", found.error()));
  append(findings, *found);
}

void examine_privileges(const Session& session, std::vector<Finding>& findings) {
  const auto found = maintenance::find_open_tables(session);
  append(findings, found ? *found : std::vector{not_examined("privileges", found.error())});
}

void examine_order_trigger(const Session& session, std::vector<Finding>& findings) {
  const auto missing = maintenance::find_missing_order_trigger(session);
  if (!missing) return findings.push_back(not_examined("triggers", missing.error()));
  if (*missing) findings.push_back(**missing);
}

void examine_losses(const Session& session, bool deep, std::vector<Finding>& findings) {
  using integrity::Depth;
  const auto losses = integrity::find_losses(session, deep ? Depth::all : Depth::sample);
  if (!losses) return findings.push_back(not_examined("tables", losses.error()));
  for (const auto& loss : *losses)
    findings.push_back(loss.finding());
}

/// The slot or trigger of the configured source, and those that no relay uses.
void examine_source(const Session& session, Diagnosis& diagnosis) {
  const auto& backend = session.backend();
  const auto source = session.settings().read.source;
  const bool is_woken_by_log = source == EventSource::wal && backend.examine_log;
  if (!is_woken_by_log && !backend.source_setup) return;
  const auto found = is_woken_by_log ? backend.examine_log(session.deadline())
                                     : backend.source_setup()->examine(source, session.deadline());
  if (!found) return diagnosis.findings.push_back(not_examined("source", found.error()));
  diagnosis.facts.insert(diagnosis.facts.end(), found->facts.begin(), found->facts.end());
  append(diagnosis.findings, found->findings);
}

void examine_adopted_tables(const Session& session, Diagnosis& diagnosis) {
  const auto reader = session.backend().database();
  Tables reading(*reader, session.deadline());
  const auto found = adoption::examine_adoptions(reading);
  if (!found) return diagnosis.findings.push_back(not_examined("adopted tables", found.error()));
  diagnosis.facts.insert(diagnosis.facts.end(), found->facts.begin(), found->facts.end());
  append(diagnosis.findings, found->findings);
}

bool has_tables(const Diagnosis& diagnosis) {
  return std::none_of(diagnosis.findings.begin(), diagnosis.findings.end(),
                      [](const auto& finding) { return finding.code.starts_with("schema_"); });
}

std::string text_of(const Diagnosis& diagnosis, const Console& console) {
  Table table({{"fact"}, {"value"}});
  for (const auto& fact : diagnosis.facts)
    table.add({{fact.name}, {fact.value}});
  return table.text(console) + "\n" + findings_text(diagnosis.findings, console);
}

std::string json_of(const Diagnosis& diagnosis) {
  nlohmann::ordered_json json;
  json["facts"] = nlohmann::ordered_json::object();
  for (const auto& fact : diagnosis.facts)
    json["facts"][fact.name] = fact.value;
  json.update(findings_json(diagnosis.findings));
  return printed(json);
}

ExitCode print_diagnosis(const Diagnosis& diagnosis, const DoctorOptions& chosen,
                         Console& console) {
  console.print(chosen.json ? json_of(diagnosis) : text_of(diagnosis, console));
  const auto worst_found = worst(diagnosis.findings);
  const auto allowed = chosen.strict ? FindingSeverity::note : FindingSeverity::warning;
  return worst_found && *worst_found > allowed ? ExitCode::exceeded : ExitCode::ok;
}

CommandResult examine_grants(const Call<DoctorOptions>& options, const Session& session,
                             Console& console) {
  const auto& prefix = session.settings().security.role_prefix;
  const auto plan = POSTRIDER_TRY(maintenance::plan_grants(
      *session.backend().database(), session.settings().names, prefix, session.deadline()));
  return print_diagnosis({{Fact{"role_prefix", prefix}}, plan.findings}, options.flags, console);
}

CommandResult examine_one_store(const Call<DoctorOptions>& options, const SiblingStores& siblings,
                                const Session& session, Console& console) {
  const auto& chosen = options.flags;
  if (chosen.grants) return examine_grants(options, session, console);
  Examination examination;
  examination.purpose = purpose_of(chosen.as);
  examination.deep = chosen.deep;
  const bool relays = examination.purpose == Purpose::relay;
  examination.schedules = !session.settings().schedules.empty();
  examination.store_timeout = session.settings().relay.store_timeout;

  auto diagnosis = POSTRIDER_TRY(session.backend().doctor()->examine(
      examination, Deadline::after(chosen.deep ? deep_patience : doctor_patience)));
  siblings.drop_findings(session.settings(), diagnosis.findings);
  // The admin API has not looked up the secrets of routes, without which they cannot be judged.
  if (relays && options.database.inherited == nullptr)
    append(diagnosis.findings, diagnose_config(session.loaded(), session.path()));
  if (has_tables(diagnosis) && examination.purpose != Purpose::writer) {
    examine_privileges(session, diagnosis.findings);
    examine_order_trigger(session, diagnosis.findings);
    examine_housekeeping(session, diagnosis.findings);
    examine_losses(session, chosen.deep, diagnosis.findings);
    if (relays) examine_source(session, diagnosis);
    if (relays) examine_adopted_tables(session, diagnosis);
    examine_work(session, examination.purpose, diagnosis.findings);
  }
  if (relays && chosen.deep) examine_routes(session, diagnosis);
  return print_diagnosis(diagnosis, chosen, console);
}

}  // namespace

CommandResult run_doctor(const Call<DoctorOptions>& options, Console& console) {
  const auto& chosen = options.flags;
  const bool needs_routes = !chosen.grants && purpose_of(chosen.as) == Purpose::relay;
  const EveryStore how{.needs = needs_routes ? Needs::store_and_routes : Needs::store,
                       .json = chosen.json,
                       .checks_list = !chosen.grants};
  Session session(options.database);
  POSTRIDER_TRY(session.load(how.needs, console));
  return for_every_store(session, how, console,
                         std::bind_front(examine_one_store, options, SiblingStores(session)));
}

}  // namespace postrider::cli
